/**
 * Plans: departures that are sent without waiting, and link faults between sends.
 *
 * `gapMs` is the interval between sends. Without a gap, records share a batch, which is never reordered.
 */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFlights } from '../../kit/application/flights.ts';
import { type PlannedRecord, recordsArbitrary } from '../../kit/faults/plan.ts';

const LINK_FAULTS = ['break-link', 'drop-response', 'lose-answers', 'kill-broker', 'kill-leader'] as const;
export type LinkFaultKind = (typeof LINK_FAULTS)[number];

export interface LinkFault {
  readonly kind: LinkFaultKind;
  /** The fault starts before this send. */
  readonly step: number;
  /** How long requests are dropped before the connection fails. Not used by `drop-response`. */
  readonly deadMs: number;
}

export interface ReorderPlan {
  readonly records: readonly PlannedRecord[];
  readonly gapMs: number;
  readonly faults: readonly LinkFault[];
}

export interface PlanLimits {
  readonly kinds: readonly LinkFaultKind[];
  readonly recordsMin: number;
  readonly recordsMax: number;
  readonly faultsMax: number;
  readonly gapMsMax?: number;
  /** Faults begin before the first record. */
  readonly atStart?: boolean;
}

const KEYS_MAX = 2;
const GAP_MS_MAX = 4;
const DEAD_MS_MAX = 20;

export function planArbitrary(limits: PlanLimits): fc.Arbitrary<ReorderPlan> {
  const { kinds, recordsMin, recordsMax, faultsMax, gapMsMax = GAP_MS_MAX, atStart = false } = limits;
  const fault = fc.record({
    kind: fc.constantFrom(...kinds),
    step: fc.nat(atStart ? 0 : recordsMax - 1),
    deadMs: fc.integer({ min: 3, max: DEAD_MS_MAX }),
  });
  return fc
    .record({
      records: recordsArbitrary(recordsMax, KEYS_MAX, recordsMin),
      gapMs: fc.integer({ min: 1, max: gapMsMax }),
      faults: fc.array(fault, { minLength: 1, maxLength: faultsMax }),
    })
    .map(({ records, gapMs, faults }) => ({
      records,
      gapMs,
      // Each fault precedes an existing record, in send order.
      faults: faults
        .map((one) => ({ ...one, step: one.step % records.length }))
        .toSorted((one, other) => one.step - other.step),
    }));
}

export function describePlan({ records, gapMs, faults }: ReorderPlan): readonly PlanOperation[] {
  return [
    ...describeFlights(records, (_, at) => (at === 0 ? '' : `, ${gapMs} ms after the previous one`)),
    ...faults.map((fault): PlanOperation => ({ kind: 'fault', text: `before v${fault.step}: ${textOf(fault)}` })),
  ];
}

function textOf({ kind, deadMs }: LinkFault): string {
  switch (kind) {
    case 'break-link':
      return `the link stalls for ${deadMs} ms, then its connections drop`;
    case 'drop-response':
      return 'the next response is lost and the connection drops';
    case 'lose-answers':
      return `responses are lost for ${deadMs} ms while requests arrive, then the connections drop`;
    case 'kill-broker':
      return `the link stalls for ${deadMs} ms, then the broker is killed and restarted`;
    case 'kill-leader':
      return `the link stalls for ${deadMs} ms, then the leader is killed and restarts after the election`;
  }
}
