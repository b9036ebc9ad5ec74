/**
 * Plans: the departures sent during an outage, its length, and the processing time.
 *
 * A plan never deletes a record. These times decide whether retention overtakes the consumer.
 */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeStrike, type Fault, faultsArbitrary } from '../../kit/faults/plan.ts';

export type Retention = 'ms' | 'bytes';

interface PlannedDeparture {
  readonly key: number;
  /** The time since the previous departure. */
  readonly gapMs: number;
}

export interface ExpiryPlan {
  readonly retention: Retention;
  readonly departures: readonly PlannedDeparture[];
  readonly outageMs: number;
  /** The processing time per departure. */
  readonly workMs: number;
  readonly faults: readonly Fault[];
}

export interface PlanLimits {
  readonly retention: readonly Retention[];
  readonly crashes?: boolean;
  readonly outageMsMin?: number;
  /** Must be below the interval of the ongoing traffic, or the consumer never catches up. */
  readonly workMs?: readonly number[];
}

/** Topic and broker retention settings. */
export const RETENTION_MS = 400;
export const RETENTION_BYTES = 150;
export const CHECK_MS = 50;
const OUTAGE_MS_MAX = 1200;

export function planArbitrary({
  retention,
  crashes = false,
  outageMsMin = 0,
  workMs = [0, 0, 80],
}: PlanLimits): fc.Arbitrary<ExpiryPlan> {
  return fc.record({
    retention: fc.constantFrom(...retention),
    departures: fc.array(fc.record({ key: fc.nat(1), gapMs: fc.nat(300) }), { minLength: 1, maxLength: 5 }),
    outageMs: fc.integer({ min: outageMsMin, max: OUTAGE_MS_MAX }),
    workMs: fc.constantFrom(...workMs),
    faults: crashes
      ? faultsArbitrary({
          kinds: ['crash-app'],
          apps: ['c1'],
          stepMax: 14,
          countMin: 1,
          countMax: 2,
          durationMsMax: 50,
        })
      : fc.constant([]),
  });
}

export function describePlan({ retention, departures, outageMs, workMs, faults }: ExpiryPlan): PlanOperation[] {
  const limit = retention === 'ms' ? `retention.ms=${RETENTION_MS}` : `retention.bytes=${RETENTION_BYTES}`;
  let now = 0;
  return [
    { kind: 'operation', text: `a topic with ${limit}; the group is at its beginning` },
    { kind: 'fault', text: `c1 is down for ${outageMs} ms` },
    ...departures.map(({ key, gapMs }, index): PlanOperation => {
      now += gapMs;
      return { kind: 'operation', text: `at ${now} ms: p1 sends departure v${index} of airport ${key}` };
    }),
    {
      kind: 'operation',
      text: `c1 restarts and takes ${workMs} ms per record; p1 keeps sending until c1 receives one`,
    },
    ...faults.map((fault) => describeStrike(fault, `it is killed and restarts after ${fault.durationMs ?? 0} ms`)),
  ];
}
