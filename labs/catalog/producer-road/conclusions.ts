import type { Figure } from '@mqlab/reports/run-data.ts';
import type { Conclusion } from '../../kit/verdict.ts';
import type { Simulated } from './simulate.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

/** @deprecated Use `MEASURED_CLAIMS` in `verdicts.ts`. */
export function conclude(simulated: Simulated, rates: Readonly<Record<string, Figure>>): Conclusion[] {
  const values = { simulated, rates: { 'rate.memory-32': rates['rate.callback']!, ...rates } };
  return MEASURED_CLAIMS.map(({ claim, judge }) => ({ claim, ...judge(values)! }));
}
