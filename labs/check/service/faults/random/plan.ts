/** A plan of overlapping faults. It is data without ids or addresses, so a replay token carries it whole. */

/** Each has the name of the single fault that it resembles. A token refers to their positions, so only append. */
export const STEP_KINDS = [
  'server-error',
  'lasting-error',
  'dependency-error',
  'lost-response',
  'slow-call',
  'latency',
  'outage',
  'retriable-error',
  'broker-outage',
  'duplicate',
  'backlog',
  'kill-after',
  'sigterm',
  'zombie',
  'evict',
  'nack',
  'connection-close',
  'cancel',
] as const;

export type StepKind = (typeof STEP_KINDS)[number];

export interface Step {
  readonly kind: StepKind;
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

export const PLANS_PER_SEED = 3;
/** All times of a plan are multiples of this. */
export const PLAN_UNIT_MS = 100;
export const CHOICES = 36 ** 2;
const STEPS_MAX = 200;
/** In base 36, a step has one digit for its kind, and two for each number. */
const ENCODED = new RegExp(`^[12]([\\da-z]{7}){1,${STEPS_MAX}}$`);

export function durationOf({ steps }: Plan): number {
  return Math.max(0, ...steps.map(({ atMs, forMs }) => atMs + forMs));
}

export function encodePlan({ instances, steps }: Plan): string {
  const encoded = steps.flatMap(({ kind, atMs, forMs, choice }) => [
    STEP_KINDS.indexOf(kind).toString(36),
    ...[atMs / PLAN_UNIT_MS, forMs / PLAN_UNIT_MS, choice].map((each) => each.toString(36).padStart(2, '0')),
  ]);
  return instances + encoded.join('');
}

export function decodePlan(text: string): Plan | undefined {
  if (!ENCODED.test(text)) return undefined;
  const steps = [...text.slice(1).matchAll(/(.)(..)(..)(..)/g)].map(([, ...digits]): Step => {
    const [kind, at, length, choice] = digits.map((each) => Number.parseInt(each, 36));
    return { kind: STEP_KINDS[kind!]!, atMs: at! * PLAN_UNIT_MS, forMs: length! * PLAN_UNIT_MS, choice: choice! };
  });
  return steps.every(({ kind }) => kind !== undefined) ? { instances: Number(text[0]), steps } : undefined;
}
