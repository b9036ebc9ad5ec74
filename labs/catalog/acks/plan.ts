/**
 * Plans with a few records, pauses, and broker faults between them.
 *
 * Step n is just before record n. Later steps fire after the last record. A fault lasts for its duration or until the
 * final heal.
 */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import type { NodeRef } from '../../kit/faults/node-faults.ts';
import { describeFault, type Fault, type FaultKind, faultsArbitrary } from '../../kit/faults/plan.ts';

interface PlannedSend {
  /** The pause before the record, in which the ISR can change and leaders are elected. */
  readonly pauseMs: number;
}

export interface AcksPlan {
  readonly sends: readonly PlannedSend[];
  readonly faults: readonly Fault[];
}

/** Some faults of these kinds. */
export interface FaultGroup {
  readonly kinds: readonly FaultKind[];
  readonly nodes: readonly NodeRef[];
  /** The other ends of cut and delayed links. */
  readonly peers?: readonly NodeRef[];
  readonly countMin?: number;
  readonly countMax?: number;
  /** The range of steps at which they fire. */
  readonly stepMin?: number;
  readonly stepMax?: number;
  /** Lasts until the other nodes have failed over. */
  readonly isLong?: boolean;
}

export interface PlanLimits {
  readonly groups: readonly FaultGroup[];
  readonly sendsMin?: number;
  readonly sendsMax?: number;
  readonly pausesMs?: readonly number[];
}

/** Longer than replica.lag.time.max.ms and than a broker's session: see `cluster.ts`. */
export const LONG_MS = 1500;
const SENDS_MAX = 4;
/** One duration ends before it is detected, and the other after the failover. */
const DURATIONS_MS = [400, 3000] as const;
const LATENCIES_MS = [100, 400] as const;

export function planArbitrary(limits: PlanLimits): fc.Arbitrary<AcksPlan> {
  const { groups, sendsMin = 1, sendsMax = SENDS_MAX, pausesMs = [0, 20, LONG_MS] } = limits;
  const faults = fc
    .tuple(...groups.map((group) => groupArbitrary(group, sendsMax)))
    .map((lists) => lists.flatMap((list, at) => list.map((fault) => completed(fault, groups[at]!.isLong === true))));
  return fc.record({
    sends: fc.array(fc.record({ pauseMs: fc.constantFrom(...pausesMs) }), { minLength: sendsMin, maxLength: sendsMax }),
    faults,
  });
}

function groupArbitrary(group: FaultGroup, sendsMax: number): fc.Arbitrary<readonly Fault[]> {
  const { kinds, nodes, peers, countMin = 1, countMax = 1, stepMin = 0, stepMax = sendsMax } = group;
  return faultsArbitrary({
    kinds,
    stepMax: stepMax - stepMin,
    countMin,
    countMax,
    durationMsMax: DURATIONS_MS.length,
    cluster: { nodes, latencyMsMax: LATENCIES_MS.length, ...(peers === undefined ? {} : { peers }) },
  }).map((faults) => faults.map((fault) => ({ ...fault, at: { step: stepOf(fault, sendsMax) + stepMin } })));
}

/** Durations and latencies are indexes into a few meaningful values, which keeps shrinking short. */
function completed(fault: Fault, isLong: boolean): Fault {
  const { durationMs, latencyMs } = fault;
  return {
    ...fault,
    ...(durationMs === undefined ? {} : { durationMs: DURATIONS_MS[isLong ? 1 : durationMs - 1]! }),
    ...(latencyMs === undefined ? {} : { latencyMs: LATENCIES_MS[latencyMs - 1]! }),
  };
}

export function describePlan({ sends, faults }: AcksPlan): readonly PlanOperation[] {
  const lines: PlanOperation[] = [];
  for (let step = 0; step <= sends.length; step++) {
    for (const fault of faults) {
      if (stepOf(fault, sends.length) !== step) continue;
      const { text } = describeFault(fault);
      lines.push({ kind: 'fault', text: text.replace(/^at step \d+: /, '') });
    }
    const send = sends[step];
    if (send === undefined) continue;
    const pause = send.pauseMs === 0 ? '' : ` after ${send.pauseMs} ms`;
    lines.push({ kind: 'operation', text: `p1 sends order v${step}${pause}` });
  }
  return lines;
}

/** A step beyond the last record fires after it. */
function stepOf({ at }: Fault, last: number): number {
  return 'step' in at ? Math.min(at.step, last) : -1;
}

/** The faults, each at a step that occurs. */
export function faultsOf({ sends, faults }: AcksPlan): readonly Fault[] {
  return faults.map((fault) => ({ ...fault, at: { step: stepOf(fault, sends.length) } }));
}
