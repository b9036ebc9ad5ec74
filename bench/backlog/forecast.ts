/** Applies the drain model to a situation. Everything that `mqlab backlog` prints comes from this result. */
import { type Advice, adviceFor, consumersToKeepUp, type Goal, longerRetention, type Remedy } from './model/advice.ts';
import type { Partition } from './model/backlog.ts';
import { type CompactionRisk, compactionRisks } from './model/compaction.ts';
import { type Consumer, secondsOf, slowestOf } from './model/consumer.ts';
import { isPredictable, loadOf } from './model/layouts.ts';
import { type HotKey, hottestKey, type Outcome, outcomeOf } from './model/remedies.ts';
import { expiredAt, type LongerRetention, type Loss, lossOf } from './model/retention.ts';
import { omissionsOf } from './omissions.ts';
import { type Range, rangeOf } from './range.ts';
import { type Note, noteOn, type Situation, STANDSTILLS } from './situation.ts';
import { type Repair, repairOf } from './slow-members.ts';

type Status = 'caught-up' | 'delayed' | 'draining' | 'never' | 'stuck' | 'no-members' | 'unknown';

const REASSURING: readonly Status[] = ['caught-up', 'delayed', 'draining'];

export interface Forecast extends Situation {
  readonly status: Status;
  /** The reassuring status of what was read, if an omission makes that of the group `unknown`. */
  readonly withheld: Status | null;
  readonly goal: Goal;
  readonly current: Outcome;
  /** The drain times that the errors of the sample allow. Null for given numbers. */
  readonly range: Range | null;
  /** Null unless a member is much slower than the others. */
  readonly repair: Repair | null;
  /** The member that catches up last, without the stalled partitions. Null if none is behind at a known rate. */
  readonly slowest: Consumer | null;
  /** The fewest consumers that keep up with the producers. Null if none do, or their speed is unknown. */
  readonly consumersNeeded: number | null;
  /** If the status is `unknown`, this assumes that the members without a known rate process nothing. */
  readonly loss: Loss | null;
  /** For the group as it is. */
  readonly compaction: readonly CompactionRisk[];
  readonly retention: readonly LongerRetention[];
  /** Null if scaling is not the answer, or the speed of a consumer is unknown. */
  readonly advice: Advice | null;
  /** The remedy that gets the steps and the rehearsal: the chosen, the recommended or else the fastest one. */
  readonly plan: Remedy | null;
  readonly hotKey: HotKey | null;
}

export const memberOf = (consumer: Consumer): string | null => consumer[0]!.partition!.member;

export function forecastOf(observed: Situation, wanted: Omit<Goal, 'freeDiskBytes'>): Forecast {
  const situation = wanted.chosen === null ? withoutDelays(observed, wanted.withinSeconds) : observed;
  const { backlog, sampled } = situation;
  const goal = { ...wanted, freeDiskBytes: sampled?.freeDiskBytes ?? Infinity };
  // A measured rate already includes any limit.
  const current = outcomeOf(
    backlog,
    'wait',
    backlog.consumers,
    sampled === null ? goal : { ...goal, downstreamRate: Infinity },
  );
  const seen = statusOf(situation, current);
  const withheld = REASSURING.includes(seen) && omissionsOf(situation).length > 0 ? seen : null;
  const status = withheld === null ? seen : 'unknown';
  const isBehind = seen === 'draining' || seen === 'never';
  const repair = isBehind ? repairOf(situation, goal.withinSeconds) : null;
  const canScale =
    isComplete(situation) &&
    (isBehind || status === 'no-members') &&
    backlog.partitions.every(({ consumeRate }) => consumeRate > 0);
  const sized = canScale && (goal.chosen !== null || !repair?.isEnough) ? adviceFor(backlog, current, goal) : null;
  // If a part of the group needs a remedy, so does the whole. That a part needs none proves nothing.
  const advice = withheld !== null && (sized?.recommended ?? sized?.fastest)?.name === 'wait' ? null : sized;
  const plan =
    advice && (advice.remedies.find(({ name }) => name === goal.chosen?.name) ?? advice.recommended ?? advice.fastest);
  const loss = lossOf(isComplete(situation) ? current.readers : []);
  const behind = current.consumers.filter((each) => each[0]!.consumeRate > 0 && secondsOf(each) > 0);
  return {
    ...situation,
    notes: [...situation.notes, ...(advice === null ? [] : adviceNotes(situation, current, advice, goal))],
    ...(seen === 'delayed' && observed),
    status,
    withheld,
    repair,
    goal,
    current,
    range: sampled !== null && isBehind && withheld === null ? rangeOf(situation, behind) : null,
    slowest: behind.length === 0 || status === 'unknown' ? null : slowestOf(behind),
    consumersNeeded: advice && consumersToKeepUp(backlog, goal),
    loss,
    compaction: compactionRisks(backlog, current.readers, 0, 0),
    retention: longerRetention(backlog, loss, plan),
    advice,
    plan,
    hotKey: advice !== null ? hottestKey(backlog) : null,
  };
}

export const isRabbitMq = ({ history }: Situation): boolean => history?.saved?.system === 'rabbitmq';

/** Saved readings may lack what the remedies and the retention depend on. */
export const isComplete = ({ history }: Situation): boolean =>
  !history?.saved || (history.saved.hasRates && history.saved.hasPartitions);

/**
 * The lag of a delay topic is no work for the consumers, and their waiting says nothing about their speed. It remains a
 * backlog if it is older than the deadline, or if it would expire at twice its age.
 */
function withoutDelays(situation: Situation, withinSeconds: number | null): Situation {
  const { backlog, history, notes } = situation;
  const isHarmless = (partition: Partition): boolean => {
    const age = history?.delays.get(partition.topic.name);
    if (age === undefined || partition.member === null) return false;
    return age <= (withinSeconds ?? Infinity) && expiredAt(loadOf(partition), age) < 1;
  };
  const topics = [...Map.groupBy(backlog.partitions, ({ topic }) => topic.name)].filter(([, own]) =>
    own.every(isHarmless),
  );
  const delayed = new Set(topics.flatMap(([, own]) => own));
  if (![...delayed].some(({ lag }) => lag > 0)) return situation;
  const partitions = backlog.partitions.map((each) =>
    delayed.has(each) ? { ...each, lag: 0, produceRate: 0, written: [], logStart: undefined } : each,
  );
  return {
    ...situation,
    backlog: { ...backlog, partitions },
    notes: [...notes, ...noteOn('delay-topic', new Map(topics).keys())],
  };
}

function statusOf({ backlog, sampled, notes }: Situation, { seconds }: Outcome): Status {
  if (sampled?.doubt) return 'unknown';
  if (sampled !== null && sampled.stalls.length > 0) return 'stuck';
  if (seconds === 0) return notes.some(({ kind }) => kind === 'delay-topic') ? 'delayed' : 'caught-up';
  if (notes.some(({ kind }) => STANDSTILLS.includes(kind))) return 'stuck';
  if (backlog.consumers === 0) return 'no-members';
  return seconds < Infinity ? 'draining' : 'never';
}

function adviceNotes({ backlog }: Situation, current: Outcome, { remedies }: Advice, goal: Goal): Note[] {
  const more = remedies[1]!;
  const notes: Note[] = [];
  if (goal.downstreamRate === Infinity) notes.push({ kind: 'no-downstream-limit' });
  if (!isPredictable(backlog.assignor) && more.size < backlog.partitions.length)
    notes.push({ kind: 'sticky', names: [backlog.assignor] });
  if (current.callsPerSecond > goal.downstreamRate) notes.push({ kind: 'above-limit', value: current.callsPerSecond });
  return notes;
}
