/** Finds the message that blocks a partition. It may have had its effect already, and then is not stuck itself. */
import { shapeOf } from './failed-calls.ts';
import { eventsOf, type History } from './history.ts';

const ATTEMPTS_MIN = 3;

/** An earlier message of the same fetch, for which the service repeated one request and then did nothing else. */
export function blockerOf(history: History, id: string): string | undefined {
  const earlier = eventsOf(history, 'delivered').flatMap(({ records }) => {
    const ids = records.map((each) => each.id);
    return ids.includes(id) ? ids.slice(0, ids.indexOf(id)) : [];
  });
  const requests = eventsOf(history, 'request').filter(({ isFollowing }) => !isFollowing);
  if (requests.some(({ ids }) => ids.includes(id))) return undefined;
  const last = requests.findLast(({ ids }) => ids.some((each) => earlier.includes(each)));
  if (last === undefined) return undefined;
  const attempts = requests.filter(
    ({ label, ids }) => shapeOf(label) === shapeOf(last.label) && `${ids}` === `${last.ids}`,
  );
  return attempts.length >= ATTEMPTS_MIN ? last.ids.find((each) => earlier.includes(each)) : undefined;
}
