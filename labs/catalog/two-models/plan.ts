/** Plans: keyed messages with their processing time, and a consumer crash. */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFault, type Fault, type FaultLimits, faultsArbitrary } from '../../kit/faults/plan.ts';

interface PlannedMessage {
  readonly key: number;
  /** In time units. A key's first message may take longer than its next. */
  readonly work: number;
}

export interface ModelsPlan {
  readonly messages: readonly PlannedMessage[];
  readonly faults: readonly Fault[];
}

const MESSAGES_MAX = 6;
const KEYS_MAX = 3;
const WORK_MAX = 4;

export function planArbitrary(faults?: FaultLimits): fc.Arbitrary<ModelsPlan> {
  const message = fc.record({ key: fc.nat(KEYS_MAX - 1), work: fc.integer({ min: 1, max: WORK_MAX }) });
  return fc.record({
    messages: fc.array(message, { minLength: 1, maxLength: MESSAGES_MAX }),
    faults: faultsArbitrary(faults),
  });
}

export function describePlan({ messages, faults }: ModelsPlan): readonly PlanOperation[] {
  return [
    ...messages.map(
      ({ key, work }, at): PlanOperation => ({
        kind: 'operation',
        text: `message v${at}: key k${key}, ${work} units of work`,
      }),
    ),
    ...faults.map(describeFault),
  ];
}
