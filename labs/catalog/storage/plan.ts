/** Plans: timed writes to one partition, and the delay before it is read. */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';

interface PlannedWrite {
  readonly key: number;
  /** A tombstone. */
  readonly isDelete: boolean;
  /** The time since the previous write. */
  readonly gapMs: number;
}

export interface StoragePlan {
  readonly writes: readonly PlannedWrite[];
  /** The time from the last write to the read. */
  readonly waitMs: number;
}

export interface PlanLimits {
  readonly writesMax: number;
  readonly deletes?: boolean;
  readonly gapMsMax: number;
  readonly waitMs: { readonly min: number; readonly max: number };
}

export function planArbitrary({ writesMax, deletes = false, gapMsMax, waitMs }: PlanLimits): fc.Arbitrary<StoragePlan> {
  const isDelete = deletes ? fc.constantFrom(false, false, true) : fc.constant(false);
  return fc.record({
    writes: fc.array(fc.record({ key: fc.nat(1), isDelete, gapMs: fc.nat(gapMsMax) }), {
      minLength: 1,
      maxLength: writesMax,
    }),
    waitMs: fc.integer(waitMs),
  });
}

export function describePlan({ writes, waitMs }: StoragePlan): PlanOperation[] {
  let now = 0;
  return [
    ...writes.map(({ key, isDelete, gapMs }, at): PlanOperation => {
      now += gapMs;
      const what = isDelete ? `deletes airport ${key}` : `sets airport ${key} to v${at}`;
      return { kind: 'operation', text: `at ${now} ms: p1 ${what}` };
    }),
    { kind: 'operation', text: `${waitMs} ms later: c1 reads the topic from the beginning` },
  ];
}
