/** A plan in a replay token. */
import { definitionOf, STEPS } from '../list.ts';
import { PLAN_UNIT_MS, type Plan, type Step } from './plan.ts';

const STEPS_MAX = 200;
/** In base 36, a step has one digit for its kind, and two for each number. */
const ENCODED = new RegExp(`^[12]([\\da-z]{7}){1,${STEPS_MAX}}$`);

export function encodePlan({ instances, steps }: Plan): string {
  const encoded = steps.flatMap(({ kind, atMs, forMs, choice }) => [
    definitionOf(kind)!.step!.code.toString(36),
    ...[atMs / PLAN_UNIT_MS, forMs / PLAN_UNIT_MS, choice].map((each) => each.toString(36).padStart(2, '0')),
  ]);
  return instances + encoded.join('');
}

export function decodePlan(text: string): Plan | undefined {
  if (!ENCODED.test(text)) return undefined;
  const steps = [...text.slice(1).matchAll(/(.)(..)(..)(..)/g)].map(([, ...digits]): Step => {
    const [code, at, length, choice] = digits.map((each) => Number.parseInt(each, 36));
    const kind = STEPS.find((each) => each.code === code)?.kind;
    return { kind: kind!, atMs: at! * PLAN_UNIT_MS, forMs: length! * PLAN_UNIT_MS, choice: choice! };
  });
  return steps.every(({ kind }) => kind !== undefined) ? { instances: Number(text[0]), steps } : undefined;
}
