/** What the search for a failure asks a grade to run, and what it learns from each run. */
import type { NodeName, Script } from './plan.ts';

export interface Trial {
  readonly script: Script;
  /** The steps whose moments and messages to report. `to` is exclusive. */
  readonly watch?: { readonly from: number; readonly to: number };
  /**
   * Before each step, delivers a copy of these earlier messages. One run thereby screens every time at which they could
   * arrive. The network of a stage makes no copies, so a failure is only a lead.
   */
  readonly copies?: 'all' | 'held';
  /** Its number among the random plans. */
  readonly random?: number;
}

/** Just before a command changes a disk, or the end of a step. The node has then promised the most with that disk. */
export interface Moment {
  readonly step: number;
  /** The crashes of that step that came before. */
  readonly crashes: number;
  readonly node: NodeName;
  /** The node's changes since the last of those, or since the start of the step. */
  readonly later: number;
}

export interface DiskMoment extends Moment {
  readonly leader: NodeName;
  readonly eligible: readonly NodeName[];
  /** The changes before and after it, without numbers. It stands for a line of the program. */
  readonly place: string;
  /** One of those two is a truncation or a deletion. */
  readonly isDiscarding: boolean;
  /** Their names, without numbers. */
  readonly unflushedFiles: readonly string[];
  /** Equal if the durable data, the other disks, the epoch and the number of promises are. */
  readonly durable: string;
  /** Equal if the node's unflushed files are. */
  readonly unflushed: string;
}

export interface SeenMessage {
  readonly step: number;
  readonly from: NodeName;
  readonly to: NodeName;
  /** The earlier messages of that link in that step. */
  readonly later: number;
  /** Equal for messages of one type. */
  readonly shape: string;
  readonly isDelivered: boolean;
}

export interface Observed {
  readonly moments: readonly DiskMoment[];
  /** Without those that repeat an earlier one. */
  readonly messages: readonly SeenMessage[];
  /** The first moment at which a node that may become leader seems to lack a committed record. */
  readonly doubt: Moment | undefined;
  /** The simulated time at which each step began. */
  readonly startsMs: readonly number[];
  /** Retention has deleted a record. */
  readonly hasExpired: boolean;
  readonly hasFailed: boolean;
  /** See `Simulation.work`. */
  readonly work: number;
}

/** Rejects if the program has failed, which ends the search. */
export type Run = (trial: Trial) => Promise<Observed>;

/** mqlab and a program take turns, so one plan keeps only one core busy. This is fixed, because it affects the order. */
const LANES = 3;

/** Takes the next item whenever an action has ended. */
export async function inLanes<T>(items: Iterable<T>, action: (item: T) => Promise<unknown>): Promise<void> {
  const iterator = items[Symbol.iterator]();
  const lane = async (): Promise<void> => {
    for (let next = iterator.next(); !next.done; next = iterator.next()) await action(next.value);
  };
  await Promise.all(Array.from({ length: LANES }, lane));
}

/** A scenario that has passed. */
export interface Baseline extends Pick<Observed, 'moments' | 'messages'> {
  readonly script: Script;
}

export async function baselineOf(run: Run, script: Script, from = 0, to = Infinity): Promise<Baseline & Observed> {
  return { script, ...(await run({ script, watch: { from, to: Math.min(to, script.steps.length) } })) };
}

/** The moments at places that no earlier scenario has reached. Where a step happens to end is no new place. */
export function newMoments({ moments }: Baseline, earlier: readonly Baseline[]): DiskMoment[] {
  const known = new Set(earlier.flatMap((each) => each.moments.map(({ place }) => place)));
  return moments.filter(({ place }) => !known.has(place) && !place.endsWith(', rest'));
}
