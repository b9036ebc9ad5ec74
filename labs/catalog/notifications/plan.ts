/** Plans: a campaign, the login codes that are requested after its start, and faults of the campaign's worker. */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFault, type Fault, type FaultLimits, faultsArbitrary } from '../../kit/faults/plan.ts';

export interface MailPlan {
  /** The number of mails in the campaign. They are queued at once. */
  readonly campaign: number;
  /** The number of login codes. They are `CODE_GAP_MS` apart. */
  readonly codes: number;
  readonly faults: readonly Fault[];
}

/**
 * The codes fit into the part of the rate limit that a capped campaign leaves. Without the jitter, they would arrive in
 * phase with the provider's new tokens, and win them.
 */
export const CODE_GAP_MS = { min: 1_000, jitter: 200 } as const;

export const busyPlans: fc.Arbitrary<MailPlan> = fc.record({
  campaign: fc.integer({ min: 10, max: 60 }),
  codes: fc.integer({ min: 1, max: 6 }),
  faults: fc.constant([]),
});

export function faultyPlans(faults: FaultLimits): fc.Arbitrary<MailPlan> {
  return fc.record({ campaign: fc.integer({ min: 1, max: 3 }), codes: fc.nat(1), faults: faultsArbitrary(faults) });
}

export function describePlan({ campaign, codes, faults }: MailPlan): readonly PlanOperation[] {
  const texts = [`campaign mails: ${campaign}`, `login codes: ${codes}`];
  return [...texts.map((text): PlanOperation => ({ kind: 'operation', text })), ...faults.map(describeFault)];
}
