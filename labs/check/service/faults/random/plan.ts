/** A plan of overlapping faults. It is data without ids or addresses, so a replay token carries it whole. */

export interface Step {
  /** A kind that defines a `step`. */
  readonly kind: string;
  readonly atMs: number;
  readonly forMs: number;
  /** Selects the dependency, the instance, the error and the messages. */
  readonly choice: number;
}

export interface Plan {
  /** A service that cannot run twice gets one. */
  readonly instances: number;
  /** In the order in which they start. */
  readonly steps: readonly Step[];
}

/** The kind of every scenario that has a plan. */
export const RANDOM = 'random';
export const PLANS_PER_SEED = 3;
/** All times of a plan are multiples of this. */
export const PLAN_UNIT_MS = 100;
export const CHOICES = 36 ** 2;

export function durationOf({ steps }: Plan): number {
  return Math.max(0, ...steps.map(({ atMs, forMs }) => atMs + forMs));
}
