/** A replay token contains its plan, so it survives changes to the stages' plans and to the shrinker. */
import * as v from 'valibot';
import { decodeToken, encodeToken, ReplayTokenError } from '../../../kit/engine/replay-token.ts';
import { PLAN, type Plan } from './plan.ts';

const PREFIX = 'course1.';

export function tokenOf(plan: Plan): string {
  return encodeToken(PREFIX, plan);
}

/** @throws ReplayTokenError */
export function planOfToken(token: string): Plan {
  const parsed = v.safeParse(PLAN, decodeToken(PREFIX, token));
  if (!parsed.success)
    throw new ReplayTokenError(
      'it has no plan that this release can run. To find the failure again, run the check without --replay',
    );
  return parsed.output;
}
