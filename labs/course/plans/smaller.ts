/** The candidates for shrinking a plan. Each run starts processes, so the largest reductions come first. */
import * as v from 'valibot';
import { PLAN, type Plan } from './plan.ts';

/** These have a smallest value. Other numbers only name something. */
const SIZES: readonly string[] = ['batches', 'records', 'rounds'];

export function* smallerPlans(plan: Plan): Generator<Plan> {
  const { steps } = plan;
  for (let size = Math.ceil(steps.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < steps.length; at += size) yield { ...plan, steps: steps.toSpliced(at, size) };
  }
  for (const simpler of simplerValues(steps)) {
    const candidate = { ...plan, steps: simpler };
    if (v.is(PLAN, candidate)) yield candidate;
  }
}

/** The value with one element or field removed, or one size halved, at any depth. */
function* simplerValues(value: unknown): Generator<unknown> {
  if (Array.isArray(value)) {
    for (const [at, item] of value.entries()) {
      if (value.length > 1) yield value.toSpliced(at, 1);
      for (const simpler of simplerValues(item)) yield value.with(at, simpler);
    }
  } else if (typeof value === 'object' && value !== null) {
    for (const [name, field] of Object.entries(value)) {
      if (field === undefined) continue;
      yield { ...value, [name]: undefined };
      if (SIZES.includes(name) && field > 1) yield { ...value, [name]: Math.ceil(field / 2) };
      for (const simpler of simplerValues(field)) yield { ...value, [name]: simpler };
    }
  }
}
