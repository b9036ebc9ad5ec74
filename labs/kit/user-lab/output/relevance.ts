/**
 * Selects the steps that explain a finding: its evidence, the faults, and the steps of its records and their
 * partitions, until the outcome is decided. Other steps fill a story only while it is short. Pure.
 */
import type { Finding } from '../../checkers/finding.ts';
import type { CompleteCall } from '../../checkers/index-history.ts';
import type { OperationType, TopicPartition } from '../../history/history.ts';
import type { ClusterEvent } from '../run/cluster-watch.ts';
import type { Remark } from '../run/remarks.ts';

const STEPS = { short: 12, max: 30 } as const;
/** A loop is clear after this many rounds. */
const REPEATS_MAX = 3;
const FAILURES_MAX = 6;
/** This many steps of a client show what it did about a fault of its connection. */
const REACTIONS = 4;
/** The requests that only find something out. */
const LOOKUP = /^(Metadata|FindCoordinator|ListOffsets|OffsetFetch|Fetch$|Heartbeat|Add\w+ToTxn)/;
const ADMIN_CHANGE = /^(addPartitions|deleteRecords|abortTransaction of) /;
const CHANGES_ROWS = /^\s*(DELETE|UPDATE)\b.* → [1-9]\d* rows?$/is;
const ENDS_TRANSACTION = /^(COMMIT|ROLLBACK|tx\.commit)/;
/** A lower rank is more likely to explain the finding. */
const RANK = { cause: 0, link: 1, context: 2, otherRecord: 3, repeat: 4, none: 5 } as const;

/** A call of the application, or an event in the cluster. */
export interface Step {
  /** The index of the operation at which it took effect. An event lies between two. */
  readonly position: number;
  readonly time: number;
  readonly process: string;
  readonly text: string;
  /** The records that it is about. */
  readonly ids: readonly string[];
  readonly partitions: readonly TopicPartition[];
  readonly type: OperationType | ClusterEvent['type'] | Remark['type'] | 'throws' | 'block';
  readonly call?: CompleteCall;
  readonly event?: ClusterEvent;
  /** The line of a step that is no call. `step-lines.ts` finds the others. */
  readonly line?: number;
  /** The process that it removes from a group, against its will. */
  readonly member?: string;
  /** A fault of one connection. */
  readonly isOfConnection?: boolean;
  /** The story leaves out steps of the finding's records between this step and its next one. */
  readonly precedesGap?: boolean;
}

export const overlaps = (a: readonly TopicPartition[], b: readonly TopicPartition[]): boolean =>
  a.some((one) => b.some(({ topic, partition }) => one.topic === topic && one.partition === partition));

const isThrow = ({ type }: Step): boolean => type === 'throws' || type === 'rethrown' || type === 'uncaught';

/** A finding that names no record is about all of them. */
const isAboutAny = ({ ids }: Step, named: readonly string[]): boolean =>
  ids.some((id) => named.length === 0 || named.includes(id));

export function relevantSteps(steps: readonly Step[], finding: Finding): Step[] {
  const ranks = ranksOf(steps, finding);
  const causes = [0, ...[...ranks.keys()].filter((at) => ranks[at] === RANK.cause).slice(0, STEPS.max)];
  const distances = steps.map((_, at) => Math.min(...causes.map((cause) => Math.abs(cause - at))));
  // If the finding names no record, any step can be the one that matters.
  const short = finding.values.length === 0 ? STEPS.max : STEPS.short;
  const ranked = [...steps.keys()].filter((at) => ranks[at]! < RANK.repeat);
  // Some of the other records would look like all of them.
  const limits = [STEPS.max, STEPS.max, short, ranked.length > short ? 0 : short];
  const shown = ranked
    .sort((a, b) => ranks[a]! - ranks[b]! || distances[a]! - distances[b]!)
    .filter((at, count) => count < limits[ranks[at]!]!)
    .sort((a, b) => a - b);
  const isMissed = (at: number): boolean => ranks[at] !== RANK.none && isAboutAny(steps[at]!, finding.values);
  const missed = [...steps.keys()].filter(isMissed);
  return shown.map((at, count) => {
    const next = shown[count + 1] ?? steps.length;
    return { ...steps[at]!, precedesGap: missed.some((other) => at < other && other < next) };
  });
}

function ranksOf(steps: readonly Step[], { name, values, operations, places }: Finding): number[] {
  const isAbout = (step: Step): boolean => isAboutAny(step, values);
  const isEvidence = ({ call }: Step): boolean => operations.some((at) => at === call?.start || at === call?.end);
  const isLoss = name === 'EFFECT-LOSS';
  const own = steps.filter((step) => isAbout(step) && step.type !== 'final-read');
  const visited = own.flatMap((step) => step.partitions).map((at) => [`${at.topic}-${at.partition}`, at] as const);
  const onItsWay = [...places, ...new Map(visited).values()];
  const hasNoFault = steps.every(({ type }) => type !== 'fault' && type !== 'crash' && type !== 'revoke');
  const lastAt = steps.findLastIndex((step) => {
    const { type } = step;
    if (values.length === 0 && operations.length === 0) return true;
    if (name === 'USER-CHECK') return type !== 'final-read' && isAbout(step);
    if (!isLoss && operations.length > 0) return isEvidence(step);
    if (!isLoss) return isAbout(step) && ['append', 'send', 'transaction', 'abort'].includes(type);
    return type === 'commit' ? overlaps(step.partitions, onItsWay) : type !== 'final-read' && isAbout(step);
  });
  // A record that is committed and not applied is lost only when an exception ends its process.
  const holder = own.findLast(({ type }) => type === 'poll')?.process;
  const exitAt = steps.findIndex(
    ({ type, process }, at) => at > lastAt && type === 'crash' && process === holder && isThrow(steps[at - 1]!),
  );
  // What a check function misses may be missing because of a fault after the record's last step.
  const faultAt = name === 'USER-CHECK' ? steps.findLastIndex(({ type }) => type === 'fault') : -1;
  const decidedAt = Math.max(lastAt, isLoss ? exitAt : faultAt);
  // An acknowledgement tells where a record is, unless the brokers have more to say about it.
  const acknowledged = new Set(
    own.flatMap(({ call }) => (call?.data.type === 'send' ? `${call.data.value} ${call.data.offset}` : [])),
  );
  const isSilent = ({ value, offset }: ClusterEvent['records'][number]): boolean =>
    values.includes(value) && !acknowledged.has(`${value} ${offset}`);
  const dropped = own.filter((step) => ['truncate', 'unflushed', 'rejoin', 'election'].includes(step.type));
  const eventful = [...dropped, ...own.filter(({ event }) => event?.type === 'append' && event.records.some(isSilent))];
  const isIn = (some: readonly Step[], step: Step): boolean =>
    isAbout(step) && some.some((other) => overlaps(other.partitions, step.partitions));
  const consumed = new Set(steps.flatMap((step) => (step.type === 'assign' ? step.partitions[0]!.topic : [])));
  const removed = new Set(steps.map(({ member }) => member));
  const hasSends = steps.some(({ type }) => type === 'send');
  const assigned: TopicPartition[] = [];
  const repeats = new Map<string, number>();
  /** By process, how many of its next steps are reactions. */
  const reactions = new Map<string, number>();
  let failures = 0;
  let [hasFault, hasPolled] = [false, false];
  return steps.map((step, at) => {
    const { type } = step;
    const line = `${step.process} ${step.text}`;
    repeats.set(line, (repeats.get(line) ?? 0) + 1);
    hasFault ||= type === 'fault';
    hasPolled ||= type === 'poll';
    const causeIf = (holds: boolean): number => (holds ? RANK.cause : RANK.none);
    const linkIf = (holds: boolean): number => (holds ? RANK.link : RANK.none);
    const data = step.call?.data;
    const isRequest = data?.type === 'store' && data.isOnWire === true;
    const left = reactions.get(step.process) ?? 0;
    reactions.set(
      step.process,
      step.isOfConnection ? REACTIONS : left - Number(isRequest || step.partitions.length > 0),
    );
    if (type === 'fault' || isEvidence(step)) return RANK.cause;
    if (type === 'final-read') {
      const isOutput = !consumed.has(step.partitions[0]!.topic) && (isLoss || hasSends);
      return causeIf(isOutput && (isLoss || name === 'USER-CHECK' || overlaps(step.partitions, places)));
    }
    if (at > decidedAt) return RANK.none;
    if (repeats.get(line)! > REPEATS_MAX) return RANK.repeat;
    // If the finding names no record, the first failures are its best explanation.
    const hasFailed = step.call !== undefined && step.call.outcome !== 'ok' && repeats.get(line) === 1;
    if (hasFailed && values.length === 0 && failures++ < FAILURES_MAX) return RANK.cause;
    if (type === 'offsets-expired' || (type === 'store' && ADMIN_CHANGE.test(step.text))) return RANK.cause;
    if (type === 'append') return causeIf(isIn(eventful, step));
    if (type === 'isr' && isLoss && step.position > (dropped[0]?.position ?? step.position)) return RANK.none;
    if (type === 'replicate') return linkIf(isIn(dropped, step));
    if (step.event !== undefined && step.ids.length > 0 && isAbout(step)) return RANK.cause;
    if (step.event !== undefined) return linkIf(overlaps(step.partitions, onItsWay));
    if (isAbout(step) || type === 'crash') return RANK.link;
    // Whether a write of the record took effect.
    if (type === 'store' && ENDS_TRANSACTION.test(step.text) && isAbout(steps[at - 1] ?? step)) return RANK.link;
    const isFirst = type === 'assign' && !overlaps(step.partitions, assigned);
    if (isFirst) assigned.push(...step.partitions);
    if (step.call !== undefined && step.call.outcome !== 'ok') return RANK.link;
    if (isThrow(step) || ['caught', 'late-error', 'continues', 'block'].includes(type)) return RANK.link;
    if ((type === 'sleep' || type === 'timer') && removed.has(step.process)) return RANK.link;
    // Any member that is removed has held up a rebalance.
    if (type === 'expired' || type === 'late') return RANK.link;
    // Another record may have got its sequence number.
    if (data?.type === 'send' && data.batch && hasFault && overlaps(step.partitions, onItsWay)) return RANK.link;
    if (left > 0 && (isRequest || type === 'assign' || type === 'transaction')) return RANK.link;
    if (isRequest && step.partitions.length === 0 && (!hasFault || LOOKUP.test(step.text))) return RANK.none;
    if (step.ids.length > 0) return RANK.otherRecord;
    // A cleanup names no record, and can still have changed this one's row.
    if (type === 'store' && CHANGES_ROWS.test(step.text)) return RANK.link;
    // A background program needs no poll to start its work.
    if (type === 'store' && name === 'USER-CHECK') return RANK.context;
    if (type === 'transaction' || (!hasFault && (isFirst || !hasPolled))) return RANK.none;
    if (step.partitions.length === 0) return RANK.context;
    // A committed offset skips a record, or decides where a consumer resumes.
    if (type === 'commit' && hasNoFault && !isLoss && values.length > 0) return RANK.none;
    return linkIf(values.length === 0 || overlaps(step.partitions, onItsWay));
  });
}
