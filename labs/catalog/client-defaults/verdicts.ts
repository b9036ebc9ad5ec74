/** Judges C117–C119 from the recorded outcomes. A claim is conditional if it holds for only some of the clients. */
import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';
import type { Anomaly, ClientOutcomes } from './outcomes.ts';

function neverHappens(claim: string, anomaly: Anomaly, what: string): MeasuredClaim<readonly ClientOutcomes[]> {
  return {
    claim,
    expected: ['conditional'],
    judge: (clients) => {
      const known = clients.filter((each) => each[anomaly] !== 'unknown');
      const affected = known.filter((each) => each[anomaly] === 'yes').length;
      if (known.length === 0) return { verdict: 'not measurable here', scope: 'no client is recorded' };
      return {
        verdict: verdictIf(affected < known.length, affected === 0 ? 'confirmed' : 'conditional'),
        scope: `with default settings, ${affected} of ${known.length} clients ${what}`,
        basis: 'recorded',
        runs: known.length,
      };
    },
  };
}

export const MEASURED_CLAIMS: readonly MeasuredClaim<readonly ClientOutcomes[]>[] = [
  neverHappens('C117', 'consumerLoses', 'lost a message in the consumer'),
  neverHappens('C118', 'producerLoses', 'lost a message after a successful send'),
  neverHappens('C119', 'producerDuplicates', 'wrote a duplicate'),
];
