/** What a user knows of the load to come: the inputs of a plan, and those of the interview's notes. */
export interface CapacityInputs {
  readonly users: number;
  /** Of each user in a day. */
  readonly messagesPerUser: number;
  /** Of one message. */
  readonly recordBytes: number;
  /** Peak over the average of the day. */
  readonly peakFactor: number;
  readonly replicas: number;
  /** Of each machine; null: as many as the machine has that was measured. */
  readonly cores: number | null;
  readonly retentionSeconds: number;
  /** Of what a broker was measured to do: the rest is for the unforeseen. */
  readonly targetUtilization: number;
  /** Consumer groups that each read everything. */
  readonly consumerGroups: number;
  /** What one consumer takes to process one record; null: nothing is said, so only what reading costs counts. */
  readonly consumerMsPerRecord: number | null;
  /** How far behind a consumer may be and still read from memory. */
  readonly lagSeconds: number;
  /** As stored: producers compress. */
  readonly compression: string;
}

export const DAY_SECONDS = 86_400;

/** The example of the notes; what the notes do not say stands at this tool's defaults. */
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

/** The same load, planned so that an acknowledged record survives the loss of a broker: three replicas, as the lab `acks` found. */
export const PLAN_INPUTS: CapacityInputs = { ...EXAMPLE_INPUTS, replicas: 3 };

/** Which of them the notes name. */
export const EXAMPLE_INPUT_NAMES = [
  'users',
  'messagesPerUser',
  'recordBytes',
  'peakFactor',
  'replicas',
  'retentionSeconds',
] as const satisfies readonly (keyof CapacityInputs)[];
