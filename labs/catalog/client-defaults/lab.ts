/**
 * The lab `client-defaults`: whether common Kafka clients lose or duplicate messages with their default settings
 * (C117–C119).
 *
 * It starts no client. It judges the runs of `mqlab check` that `labs/check/test/defaults/` has recorded.
 */
import type { Lab } from '../../kit/lab.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

export const lab: Lab = {
  name: 'client-defaults',
  title: 'The default settings of Kafka clients',
  question: 'Do my client’s defaults lose messages?',
  claims: ['C117', 'C118', 'C119'],
  scenarios: [],
  conclusions: [],
  measuredClaims: MEASURED_CLAIMS,
  figures: async () => (await import('./figures.ts')).defaultsFigures(),
  limits: [
    'All results are recorded. In a checkout, npm run client-defaults runs the clients again.',
    'A result applies to one small program, one version of its client, and the faults that were tried.',
    'The consumer groups have committed before, so auto.offset.reset does not apply.',
  ],
};
