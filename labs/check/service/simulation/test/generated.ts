/** Gives a generated correct service a default check, or a shard of one. */
import type { ServiceResult } from '../../result.ts';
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

/** A correct service has no avoidable duplicate, so that warning counts as a failure. */
export function outcomeOf({ verdict, warnings }: ServiceResult): ServiceResult['verdict'] {
  return warnings.some(({ kind }) => kind === 'avoidable-duplicate') ? 'fail' : verdict;
}

export function describe(result: ServiceResult): string {
  const { reason, violations, warnings } = result;
  const stories = [...violations, ...warnings].flatMap(({ kind, causeId, story, ...rest }) =>
    story === undefined
      ? []
      : [
          `${kind} ${'fault' in rest ? `under ${rest.fault}` : `by ${causeId}`}`,
          ...story.map(({ text }) => `  ${text}`),
        ],
  );
  return [outcomeOf(result), reason ?? [], stories].flat().join('\n  ');
}
