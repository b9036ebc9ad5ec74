/** Whether a sum is off because of a write that only a repeated message makes. */
import { shapeOf } from './failed-calls.ts';
import { eventsOf, finalReadOf, type History } from './history.ts';
import { NO_ROWS, redeliveredIdsIn } from './overlap.ts';
import type { Finding } from './verdict.ts';

type Case = { readonly finding: Finding; readonly id: string; readonly history: History };

const WRITE = /^(update|insert|h?(in|de)cr)/i;

/** No message changes that sum without a fault. */
export function isExtraWrite({ finding: { kind, effect, isAnonymous }, history }: Case): boolean {
  const sum = finalReadOf(history).effects.find(({ name }) => name === effect);
  const isUntouched = sum?.kind === 'total' && Object.values(sum.amounts).every((amount) => amount === 0);
  return kind === 'duplicated' && isAnonymous === true && isUntouched;
}

/** The first delivery changed the sum as usual. The repeat changed it with another statement, such as a refund. */
export function isUndone({ finding: { kind, effect, isAnonymous }, history, id }: Case): boolean {
  const again = redeliveredIdsIn(history);
  if (kind !== 'lost' || !isAnonymous || !again.has(id)) return false;
  const place = /\w+/.exec(effect!)?.[0] ?? effect!;
  const writes = eventsOf(history, 'request').filter(
    ({ label, outcome, isError }) =>
      WRITE.test(label) && label.includes(place) && outcome !== undefined && !isError && !NO_ROWS.test(outcome),
  );
  const usual = new Set(
    writes.flatMap(({ ids, label }) => (ids.some((each) => again.has(each)) ? [] : shapeOf(label))),
  );
  const own = writes.flatMap(({ ids, label }) => (ids.includes(id) ? usual.has(shapeOf(label)) : []));
  return own[0] === true && own.includes(false);
}
