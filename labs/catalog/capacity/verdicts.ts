/** The claims of the lab and their expected verdicts. C80 to C84 are about the example, C85 to C87 about the model. */
import type { Figures } from '@mqlab/bench/capacity/estimate/figures.ts';
import type { CapacityInputs } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { type Case, errorOf, errorText, GOALS, meetsGoal } from '@mqlab/bench/capacity/validation/cases.ts';
import type { ClaimVerdict } from '@mqlab/reports/run-data.ts';
import type { MeasuredClaim } from '../../kit/measured-claim.ts';
import { judgeClaims } from './conclusions.ts';
import type { Validation } from './validation.ts';

/** A claim is judged only if its values are present. */
interface Values {
  /** The results of a load test. Empty to plan with the recorded costs of Apache Kafka. */
  readonly figures?: Readonly<Figures>;
  /** Default: the workload of the claims. */
  readonly inputs?: CapacityInputs;
  readonly validation?: Validation;
}

const EXPECTED: Readonly<Record<string, readonly ClaimVerdict[]>> = {
  C80: ['conditional'],
  C81: ['conditional'],
  C82: ['conditional'],
  C83: ['conditional'],
  // Throughput grows with partitions only if there are spare cores.
  C84: ['confirmed', 'conditional'],
};
const INGRESS_CASES_MIN = 4;

/** A few misses are tolerated if enough cases agree, one of them with a broker down, and none is far off. */
function mostlyAgree(cases: readonly Case[]): boolean {
  const met = cases.filter(meetsGoal);
  return (
    met.length >= INGRESS_CASES_MIN &&
    met.some(({ setup }) => setup.down > 0) &&
    cases.every((each) => Math.abs(errorOf(each)) <= 2 * GOALS.ingress)
  );
}

function predictionClaim(
  claim: string,
  quantities: readonly string[],
  expected: ClaimVerdict[],
): MeasuredClaim<Values> {
  return {
    claim,
    expected,
    judge({ validation }) {
      if (validation === undefined) return null;
      const cases = validation.cases.filter(({ setup }) => quantities.includes(setup.quantity));
      if (!quantities.every((quantity) => cases.some(({ setup }) => setup.quantity === quantity)))
        return { verdict: 'inconclusive', scope: `The run has no case for ${quantities.join(' or ')}.` };
      const misses = cases.filter((each) => !meetsGoal(each));
      const errors = (some: readonly Case[]): string =>
        some.map((each) => `${each.name}: ${errorText(each)}.`).join(' ');
      const met = `The prediction is within the goal in ${cases.length - misses.length} of ${cases.length} cases.`;
      const rule =
        `The verdict is conditional if at least ${INGRESS_CASES_MIN} cases meet it, one of them with a broker down, ` +
        `and no error exceeds ${2 * GOALS.ingress * 100} %.`;
      return {
        verdict: misses.length === 0 ? 'confirmed' : mostlyAgree(cases) ? 'conditional' : 'refuted',
        scope:
          cases.length < INGRESS_CASES_MIN
            ? errors(cases)
            : met + (misses.length === 0 ? '' : ` These cases miss it. ${errors(misses)} ${rule}`),
        basis: validation.basis,
        runs: cases.length,
      };
    },
  };
}

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  ...Object.entries(EXPECTED).map(
    ([claim, expected]): MeasuredClaim<Values> => ({
      claim,
      expected,
      variant: 'before',
      isTimed: claim === 'C84',
      judge: ({ figures, inputs }) =>
        figures === undefined ? null : judgeClaims(figures, inputs).find((each) => each.claim === claim)!,
    }),
  ),
  predictionClaim('C85', ['ingress'], ['confirmed', 'conditional']),
  predictionClaim('C86', ['rebuild', 'drain'], ['confirmed']),
  predictionClaim('C87', ['disk'], ['confirmed']),
];
