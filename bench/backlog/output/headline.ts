/** The first paragraph of the answer: the status, and every assumption or error that can reverse it. */

import { largest } from '@mqlab/core/support/lists.ts';
import { type Forecast, isRabbitMq } from '../forecast.ts';
import { WARNINGS } from '../history/findings.ts';
import { nameOf } from '../model/backlog.ts';
import { losesTombstones } from '../model/compaction.ts';
import { produceRateOf, utilizationOf, workOf } from '../model/consumer.ts';
import { OMISSIONS, omissionsOf } from '../omissions.ts';
import type { Note, NoteKind } from '../situation.ts';
import { noteText, sentences } from './facts.ts';
import { isLevel, isUnchanged, trafficCaveats } from './history.ts';
import type { Words } from './words.en.ts';

/** These notes are not repeated below the answer. */
export const IN_HEADLINE: readonly NoteKind[] = [
  ...OMISSIONS,
  ...WARNINGS,
  'not-consuming',
  'age-in-minutes',
  'rate-from-age',
  'no-producers',
  'delay-topic',
  'no-assignment',
];

/** A narrower range is within the accuracy of the model. */
const RANGE_RATIO_MIN = 1.25;
const EQUAL_SHARE = 1e-6;

export function headline(forecast: Forecast, words: Words): string {
  const { status, loss, notes, repair, slowest, history, backlog } = forecast;
  const isOneOfMany = history?.saved?.hasRates === false && backlog.partitions.length > 1;
  const leftOutLag = history?.saved?.leftOut.lag ?? 0;
  const { decidedBy } = isRabbitMq(forecast) ? words.history.queues : words.history;
  const waiting = noteOf(forecast, 'waiting')?.names ?? [];
  const ignored = (noteOf(forecast, 'ignored') ?? noteOf(forecast, 'no-lag'))?.names?.length ?? 0;
  const omissions: readonly Note[] = omissionsOf(forecast);
  const others = notes.filter((note) => IN_HEADLINE.includes(note.kind) && !omissions.includes(note));
  return sentences(
    words,
    statusText(forecast, words),
    ...omissions.map((note) => noteText(note, words)),
    leftOutLag > 0 && words.omitted.size(leftOutLag),
    forecast.withheld === 'draining' && words.omitted.rest(forecast.current.seconds),
    isOneOfMany && slowest && decidedBy(nameOf(slowest[0]!.partition!)),
    repair && words.history.slow(words.list(repair.members.map(({ member }) => member))),
    ...others.map((note) => noteText(note, words)),
    reversalText(forecast, words),
    ...trafficCaveats(forecast, words),
    status === 'draining' && waiting.length > 0 && words.unlessStuck(words.list(waiting)),
    ignored > 0 && omissions.length === 0 && words.without(ignored),
    (forecast.withheld ?? status) === 'draining' && loss && words.losesFirst,
    status === 'draining' && forecast.compaction.some(losesTombstones) && words.losesTombstones,
    status === 'draining' && forecast.current.rateLimit !== null && words.withRateLimit,
    rangeText(forecast, words),
  );
}

const noteOf = ({ notes }: Forecast, kind: NoteKind): Note | undefined => notes.find((each) => each.kind === kind);

/** What happens if a missing number is not as assumed. */
function reversalText(forecast: Forecast, words: Words): string | false {
  const { status, current, slowest, backlog } = forecast;
  if (slowest === null) return false;
  if (noteOf(forecast, 'rate-from-age')) return words.ifStopped(largest(current.consumers, workOf));
  if (status !== 'draining') return false;
  if (noteOf(forecast, 'no-producers')) {
    const produceRate = 1 / backlog.partitions.length;
    const most = largest(current.consumers, (each) => utilizationOf(each.map((load) => ({ ...load, produceRate }))));
    return words.neverFrom(1 / most);
  }
  if (isRabbitMq(forecast)) return false;
  if (noteOf(forecast, 'even-partitions') || forecast.history?.saved?.hasPartitions === false)
    return words.history.hidesSkew;
  const isEven = noteOf(forecast, 'even-keys') !== undefined && !forecast.sampled?.seconds;
  return isEven && produceRateOf(backlog.partitions) >= slowest[0]!.consumeRate && words.ifEven;
}

function rangeText(forecast: Forecast, words: Words): string | false {
  const { range, history } = forecast;
  if (range === null || range[1] <= range[0] * RANGE_RATIO_MIN || isLevel(forecast, EQUAL_SHARE)) return false;
  if (noteOf(forecast, 'concurrent')) return sentences(words, words.range(...range), words.seeNotes);
  const isUnsteady = [...(history?.arrivals.values() ?? [])].some(
    (each) => each.pattern !== 'steady' || each.usualRate,
  );
  return history?.saved || isUnsteady
    ? words.history.range(...range)
    : sentences(words, words.range(...range), words.narrower);
}

function statusText(forecast: Forecast, words: Words): string {
  const { status, sampled, current, history } = forecast;
  const queues = isRabbitMq(forecast) ? words.history.queues : null;
  const group = queues?.subject(history!.saved!.topic) ?? words.group((history?.saved ?? sampled)?.group ?? null);
  switch (status) {
    case 'caught-up':
      return words.caughtUp(group);
    case 'delayed':
      return words.history.delayed(group, Math.max(...history!.delays.values()));
    case 'draining':
      return words.draining(group, current.seconds);
    case 'never':
      return isLevel(forecast, EQUAL_SHARE) && !isUnchanged(forecast)
        ? words.history.keepsPace(group)
        : words.never(group);
    case 'stuck': {
      const causes = new Set(sampled?.stalls.map(({ cause }) => cause) ?? ['stuck']);
      if (causes.has('stuck') || causes.has('open-transaction')) return words.stuck(group);
      return causes.has('member-left') ? words.crashing(group) : (queues ?? words).probablyStuck(group);
    }
    case 'no-members':
      return (queues ?? words).noMembers(group);
    case 'unknown':
      return sampled!.doubt ? words.doubts[sampled!.doubt](group, sampled!.seconds) : words.omitted.withheld(group);
  }
}
