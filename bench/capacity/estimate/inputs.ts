import { DAY_SECONDS } from '@mqlab/core/support/units.ts';

/** The workload to plan for. */
export interface CapacityInputs {
  readonly users: number;
  /** Per day. */
  readonly messagesPerUser: number;
  /** The size of one message. */
  readonly recordBytes: number;
  /** The peak rate divided by the daily average. */
  readonly peakFactor: number;
  readonly replicas: number;
  /** Cores per machine. Null means those of the measured machine. */
  readonly cores: number | null;
  readonly retentionSeconds: number;
  /** The share of the sustained rate to use at peak, from 0 to 1. The rest is headroom. */
  readonly targetUtilization: number;
  /** Consumer groups that each read every message. */
  readonly consumerGroups: number;
  /** Processing time per record. If null, only the cost of fetching counts. */
  readonly consumerMsPerRecord: number | null;
  /** The consumer lag that the page cache must cover. */
  readonly lagSeconds: number;
  /** The producers' compression type, which is also the format on disk. */
  readonly compression: string;
}

/** The usual interview example. Inputs that it does not specify have the planner's defaults. */
export const EXAMPLE_INPUTS: CapacityInputs = {
  users: 1e6,
  messagesPerUser: 100,
  recordBytes: 1024,
  peakFactor: 20,
  replicas: 2,
  cores: null,
  retentionSeconds: 3 * DAY_SECONDS,
  targetUtilization: 0.6,
  consumerGroups: 1,
  consumerMsPerRecord: null,
  lagSeconds: 300,
  compression: 'none',
};

/** The default inputs: the example with three replicas, so that acknowledged records survive a broker failure. */
export const PLAN_INPUTS: CapacityInputs = { ...EXAMPLE_INPUTS, replicas: 3 };

/** The inputs that the example specifies. */
export const EXAMPLE_INPUT_NAMES = [
  'users',
  'messagesPerUser',
  'recordBytes',
  'peakFactor',
  'replicas',
  'retentionSeconds',
] as const satisfies readonly (keyof CapacityInputs)[];
