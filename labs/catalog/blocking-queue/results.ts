/** What the schedules of `QueueTest.java` observe. */

/** The steps of `fillAndAck`. */
export const STEPS = [
  'Consumers A and B call take',
  'Producer P puts an order, A gets it',
  'P puts another: full',
  'A acknowledges',
] as const;

export interface Results {
  /** The threads that are blocked after each step. */
  readonly blocked: Readonly<Record<'notify' | 'conditions', readonly (readonly string[])[]>>;
  /** How many of two idle consumers received a message that is never acknowledged, by the call in `put`. */
  readonly deliveries: Readonly<Record<'signal' | 'signalAll', number>>;
}
