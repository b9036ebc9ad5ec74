/** Judges C95 from what a monitor sees while a simulated consumer is stalled. */

import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';
import type { Look } from './monitor.ts';

interface Values {
  readonly stalled: Pick<Look, 'brokersUp' | 'replicasBehind' | 'members' | 'state' | 'trend' | 'warnings' | 'lag'>;
  /** At the end of the run. */
  readonly lastLag: number;
}

const BROKERS = 3;

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  {
    claim: 'C95',
    expected: ['confirmed'],
    judge: ({ stalled: { brokersUp, replicasBehind, members, state, trend, warnings, lag }, lastLag }) => {
      const isHealthy = brokersUp === BROKERS && replicasBehind === 0 && members === 1 && state === 'Stable';
      return {
        verdict: verdictIf(isHealthy && trend === 'stuck' && warnings.includes('stuck') && lastLag <= 1, 'confirmed'),
        scope:
          `while the consumer was stalled, mqlab console showed ${brokersUp} brokers, ${replicasBehind} replicas out ` +
          `of sync, group state ${state}, lag ${lag} and warnings: ${warnings.join(', ') || 'none'}; the final lag was ${lastLag}`,
      };
    },
  },
];
