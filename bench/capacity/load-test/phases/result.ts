/** The results of the phases, and their verdicts. The fields are part of `--json`. */
import type { Shortfall as StepShortfall } from '../../../engine/judge.ts';
import type { Outcome } from '../steps.ts';

export type Shortfall = Exclude<StepShortfall, 'throttled'>;
type Verdict = Outcome['verdict'];

/** A part of a phase. Rates are in records. */
export interface Stage {
  readonly name: 'warm-up' | 'before' | 'backlog' | 'drain' | 'failover' | 'down' | 'recovery';
  readonly seconds: number;
  readonly acknowledgedPerSecond: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  readonly maxMs: number;
  /** At its end. */
  readonly lagSeconds: number;
  readonly error: string | null;
  readonly shortfall: Shortfall | null;
  /** Set if the generator may have caused the shortfall. */
  readonly overload: string | null;
  /** The sum of the throttle times that the brokers reported because of a quota. */
  readonly throttleMs?: number;
  /** The utilization of the generator's busiest consumer thread or of its cores, from 0 to 1. */
  readonly consumersBusy: number;
}

export interface Phase<Measured> {
  readonly verdict: Verdict;
  /** Why the verdict is not `held`, as a clause. */
  readonly reason: string | null;
  readonly stages: readonly Stage[];
  /** Null if the phase did not get that far. */
  readonly measured: Measured | null;
}

/** Sizes are payload, and count a record once, however many groups read it. */
export interface Drain {
  readonly backlogBytes: number;
  readonly seconds: number;
  /** The rate at which the backlog shrank. Consumers read the peak on top of it. */
  readonly bytesPerSecond: number;
  readonly isDrained: boolean;
  /** If so, the rate is a lower bound for the cluster. */
  readonly isLimitedByGenerator: boolean;
}

export interface Outage {
  readonly broker: number;
  /** The test's partitions that it led. */
  readonly leaders: number;
  /** From the kill command until it had left every ISR of the test. */
  readonly failoverSeconds: number;
  /** From the kill command to the start command. */
  readonly downSeconds: number;
  /** Both from the start command. Null if it did not happen in time. */
  readonly rejoinSeconds: number | null;
  readonly fullIsrSeconds: number | null;
}

export interface Point {
  readonly seconds: number;
  readonly acknowledgedPerSecond: number;
  readonly consumedPerSecond: number;
  readonly p99Ms: number | null;
  readonly lagSeconds: number;
}

export type EventName = 'pause' | 'resume' | 'drained' | 'kill' | 'failover' | 'start' | 'full-isr';

export interface Timeline {
  readonly points: readonly Point[];
  readonly events: readonly { readonly name: EventName; readonly seconds: number }[];
}

/** A refutation stands, whatever else is unknown. */
export function worstOf(verdicts: readonly Verdict[]): Verdict {
  return (['not-held', 'inconclusive'] as const).find((each) => verdicts.includes(each)) ?? 'held';
}

const WHEN: Readonly<Record<Stage['name'], string>> = {
  'warm-up': 'during the warm-up',
  before: 'before the phase began',
  backlog: 'while the consumers were paused',
  drain: 'during the drain',
  failover: 'after the kill',
  down: 'while the broker was down',
  recovery: 'while the broker recovered',
};

function reasonOf({ name, shortfall, error, p99Ms, overload, throttleMs }: Stage): string {
  const what = {
    error: `a client failed (${error})`,
    throughput: 'producers fell behind',
    lag: name === 'drain' ? 'the backlog did not shrink' : 'consumers fell behind',
    latency: `a p99 of ${Math.round(p99Ms ?? 0)} ms missed the goal`,
  }[shortfall!];
  if (throttleMs) return `${what} ${WHEN[name]}, while a quota throttled the clients`;
  return `${what} ${WHEN[name]}${overload === null ? '' : `, but the load generator was the limit (${overload})`}`;
}

/**
 * The cluster is blamed only for a shortfall that began with the phase, and that the generator cannot have caused.
 *
 * @param doubt Why the phase is incomplete, as a clause.
 */
export function phaseOf<Measured>(
  stages: readonly Stage[],
  measured: Measured | null,
  doubt: string | null = null,
): Phase<Measured> {
  const short = stages.filter(({ shortfall }) => shortfall !== null);
  const refuting = short.find(({ name, overload }) => name !== 'before' && overload === null);
  const cause = refuting ?? short[0];
  const reason = [cause && reasonOf(cause), doubt].filter(Boolean).join(', and ') || null;
  return { verdict: refuting ? 'not-held' : reason === null ? 'held' : 'inconclusive', reason, stages, measured };
}
