/** The names and timeouts that the scenarios' consumers use. */
import type { ReaderSettings } from './app/reader.ts';
import type { OrderingPlan } from './plan.ts';

/** The timing of a target. */
export interface Pace {
  readonly unitMs: number;
  readonly pollWaitMs: number;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly restartMs: number;
  /** The maximum time from the sends to the end of the fault phase. */
  readonly quietMsMax: number;
  readonly drainMsMax: number;
}

export const SIM_PACE: Pace = {
  unitMs: 4,
  pollWaitMs: 8,
  sessionTimeoutMs: 300,
  heartbeatIntervalMs: 60,
  restartMs: 20,
  quietMsMax: 4000,
  drainMsMax: 10_000,
};

export const REAL_PACE: Pace = {
  unitMs: 15,
  pollWaitMs: 20,
  sessionTimeoutMs: 1000,
  heartbeatIntervalMs: 200,
  restartMs: 10,
  quietMsMax: 8000,
  drainMsMax: 20_000,
};

export const GROUP = 'flight-board';
const TOPIC = 'flights';

export function namesOf({ topic }: OrderingPlan): Pick<ReaderSettings, 'topic' | 'group'> {
  return topic === undefined ? { topic: TOPIC, group: GROUP } : { topic, group: `${topic}-workers` };
}

export function readerSettings(plan: OrderingPlan, pace: Pace): ReaderSettings {
  const { pollWaitMs, sessionTimeoutMs, heartbeatIntervalMs } = pace;
  return { ...namesOf(plan), pollRecordsMax: plan.pollRecordsMax, pollWaitMs, sessionTimeoutMs, heartbeatIntervalMs };
}
