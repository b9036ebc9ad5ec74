/** The candidates for shrinking a plan. Each run starts processes, so the largest reductions come first. */
import * as v from 'valibot';
import { PLAN, type Plan, type Step } from './plan.ts';

/** These have a smallest value. Other numbers only name something. */
const SIZES: readonly string[] = ['batches', 'records', 'rounds'];
/** Without these, a crash that elects a node would strike elsewhere, which does not make its story simpler. */
const AIMS: readonly string[] = ['nodes', 'at', 'later'];

/** For one failure. The caller asks for another candidate only if the last one has passed. */
export class SmallerPlans {
  readonly #needed = new WeakSet<Step>();
  readonly #simplest = new WeakSet<Step>();

  *of(plan: Plan): Generator<Plan> {
    const { steps } = plan;
    const without = (at: number, count: number): Plan => ({ ...plan, steps: steps.toSpliced(at, count) });
    const maySpare = (at: number, count: number): boolean =>
      !steps.slice(at, at + count).some((step) => this.#needed.has(step));
    // A plan ends at its failure, and the cause is usually near.
    for (let kept = 2; kept < steps.length; kept *= 2) {
      if (maySpare(0, steps.length - kept)) yield without(0, steps.length - kept);
    }
    for (const [at, step] of steps.entries()) {
      if (steps.length > 8 && maySpare(at, 4)) yield without(at, 4);
      if (maySpare(at, 1)) yield without(at, 1);
      this.#needed.add(step);
    }
    for (const [at, step] of steps.entries()) {
      for (const simpler of this.#simplest.has(step) ? [] : simplerValues(step)) {
        const candidate = { ...plan, steps: steps.with(at, simpler as Step) };
        if (v.is(PLAN, candidate)) yield candidate;
      }
      this.#simplest.add(step);
    }
    // A step may have been needed only for one that is gone now.
    for (const at of steps.keys()) yield without(at, 1);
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
      if (field === undefined || ('leader' in value && AIMS.includes(name))) continue;
      yield { ...value, [name]: undefined };
      if (SIZES.includes(name) && field > 1) yield { ...value, [name]: Math.ceil(field / 2) };
      for (const simpler of simplerValues(field)) yield { ...value, [name]: simpler };
    }
  }
}
