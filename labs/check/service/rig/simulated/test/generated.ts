/** Gives a generated correct service a default check, or a shard of one. */
import type { ServiceResult } from '../../../result.ts';
import { simulate } from '../simulate.ts';
import type { Bounds } from '../virtual-clock.ts';
import { optionsOf, scriptOf } from './correct-service.ts';
import type { Case } from './designs.ts';

/** The time limit of a default check is 30 minutes. */
const BOUNDS: Bounds = { msMax: 35 * 60_000, stepsMax: 3_000_000 };

/** At most this share of the checks may be inconclusive. */
export const INCONCLUSIVE_SHARE_MAX = 0.02;

/** @throws NoEndError or CheckSetupError */
export function checkOf({ design, conditions, check }: Case): Promise<ServiceResult> {
  return simulate(scriptOf(design), { ...optionsOf(design), ...check }, { ...conditions, ...BOUNDS });
}

export function describe({ verdict, reason, violations }: ServiceResult): string {
  const stories = violations.flatMap(({ kind, fault, story }) => [
    `${kind} under ${fault}`,
    ...story.map(({ text }) => `  ${text}`),
  ]);
  return [verdict, reason ?? [], stories].flat().join('\n  ');
}
