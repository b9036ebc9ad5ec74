/** Judges C170 and C171 from the threads that stay blocked although they have work. */
import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';
import type { Observed } from '../../kit/recorded-lab.ts';
import type { Results } from './results.ts';

export const MEASURED_CLAIMS: readonly MeasuredClaim<Observed<Results>>[] = [
  {
    claim: 'C170',
    expected: ['refuted'],
    judge({ result: { blocked }, basis }) {
      const [notify, conditions] = [blocked.notify, blocked.conditions].map((steps) => steps.at(-1)!.length);
      const scope = `after the acknowledgement, ${notify} threads stayed blocked with notify(), and ${conditions} with two conditions`;
      return { verdict: verdictIf(notify === 0, 'confirmed'), scope, basis };
    },
  },
  {
    claim: 'C171',
    expected: ['refuted'],
    judge({ result: { deliveries }, basis }) {
      const scope = `a message that was never acknowledged reached ${deliveries.signal} of 2 idle consumers with signal(), and ${deliveries.signalAll} with signalAll()`;
      return { verdict: verdictIf(deliveries.signal > 1, 'confirmed'), scope, basis };
    },
  },
];
