/**
 * The fault plans of `checkConsumer`. A run without faults yields the fault points: before and after each record, after
 * each commit, and wherever the handler adds one. Every single fault is planned before any pair, so the first plan that
 * fails has no fault to spare.
 */
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';

/** In the order in which they are tried. `delay` precedes `error`, because it reveals the calls that are not awaited. */
export const FAULT_KINDS = ['crash', 'pause', 'short pause', 'duplicate', 'delay', 'error', 'lost response'] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];

export interface PlannedFault {
  /** The index of the fault point in the run, from 0. For `duplicate`, the index of the record. */
  readonly at: number;
  readonly kind: FaultKind;
  /** The pause follows a synchronous call whose result the handler awaits. */
  readonly awaited?: true;
}

export interface Point {
  /** For the trace, such as `after insert`. */
  readonly where: string;
  /** Set if the point is outside the handler. */
  readonly isOuter?: true;
  /** Set if the point is next to a call, such as `insert`. */
  readonly call?: string;
  readonly side?: 'before' | 'after';
  /** Whether the handler cannot be suspended here. Before a call, it is final only when the call has returned. */
  isSync: boolean;
  /** Whether an error can be injected. */
  readonly canFail: boolean;
  /** The call's arguments. */
  readonly args?: readonly unknown[];
}

/** The points that one record passed in the run without faults. */
export interface RecordPoints {
  /** Equal for records that the handler treated alike. */
  readonly shape: string;
  readonly points: readonly { readonly at: number; readonly point: Point }[];
}

/** Up to this many records, faults are injected at every record. The work grows with the square of this number. */
export const EXHAUSTIVE_RECORDS_MAX = 100;
/** The second fault of a pair is at most this many points after the first, so that it hits the recovery. */
const PAIR_DISTANCE_MAX = 24;

export function appliesAt(kind: FaultKind, { side, isSync, canFail }: Point): boolean {
  switch (kind) {
    case 'crash':
    case 'pause':
      return true;
    case 'short pause':
      return !isSync;
    case 'delay':
      return side === 'before' && !isSync;
    case 'error':
      return side === 'before' && canFail;
    case 'lost response':
      return side === 'after' && canFail && !isSync;
    case 'duplicate':
      return false;
  }
}

/** Lists the single faults. The first and the last record of each shape come first, so a bug is found early. */
export function singleFaults(records: readonly RecordPoints[], kinds: readonly FaultKind[]): PlannedFault[] {
  const shapes = records.map(({ shape }) => shape);
  const indexes = [...records.keys()];
  const first = new Map(indexes.toReversed().map((index) => [shapes[index], index]));
  const last = new Map(indexes.map((index) => [shapes[index], index]));
  const typical = new Set([...first.values(), ...last.values()]);
  const rounds = [indexes.filter((index) => typical.has(index))];
  if (records.length <= EXHAUSTIVE_RECORDS_MAX) rounds.push(indexes.filter((index) => !typical.has(index)));

  const faultsOf = (kind: FaultKind, index: number): PlannedFault[] => {
    if (kind === 'duplicate') return [{ at: index, kind }];
    return records[index]!.points.flatMap(({ at, point }) => [
      ...(kind === 'pause' && point.isSync && point.side === 'after' ? [{ at, kind, awaited: true as const }] : []),
      ...(appliesAt(kind, point) ? [{ at, kind }] : []),
    ]);
  };
  return rounds.flatMap((round) => kinds.flatMap((kind) => round.flatMap((index) => faultsOf(kind, index))));
}

/** Yields every single fault, then each failing call with a failing retry, then seeded random pairs without end. */
export function* plansOf(singles: readonly PlannedFault[], seed: number): Generator<readonly PlannedFault[]> {
  for (const fault of singles) yield [fault];
  for (const fault of singles) {
    if (fault.kind === 'error') yield [fault, { at: fault.at + 1, kind: 'error' }];
  }
  const random = new SimRandom(seed, 'pairs of faults');
  const firsts = singles.filter(({ kind, awaited }) => kind !== 'delay' && !awaited);
  const seconds = firsts.filter(({ kind }) => kind !== 'duplicate');
  const pick = (faults: readonly PlannedFault[]): PlannedFault => faults[random.integer(faults.length)]!;
  while (seconds.length > 0) {
    const [first, second] = [pick(firsts), pick(seconds)];
    const from = first.kind === 'duplicate' ? second.at : first.at + 1;
    yield [first, { at: from + random.integer(PAIR_DISTANCE_MAX), kind: second.kind }];
  }
}
