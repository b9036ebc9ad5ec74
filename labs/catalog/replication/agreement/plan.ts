/**
 * Campaign plans: a cluster of three to five nodes, client and operator actions, and faults.
 *
 * Kafka does not protect a record that is only in the page caches of the ISR. So a plan without fsync cuts the power of
 * only one node, and removes no other node from the ISR.
 */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFault, type Fault, type FaultKind, faultsArbitrary } from '../../../kit/faults/plan.ts';

/** Faults and changes occur within this virtual time. */
export const SPAN_MS = 3000;
const BROKERS = [3, 4, 5] as const;

type ChangeKind = 'create' | 'delete' | 'reassign' | 'elect';

export interface Change {
  readonly kind: ChangeKind;
  readonly ms: number;
  readonly partition: number;
  /** For `reassign`: how many nodes the replicas are shifted by. */
  readonly shift: number;
}

interface Transaction {
  readonly records: number;
  readonly end: 'commit' | 'abort';
}

/**
 * `always`: fsync before each acknowledgement. `never`: no fsync, and one node may lose power. `none`: no fsync and no
 * power loss.
 */
type Flushing = 'always' | 'never' | 'none';

export interface AgreementPlan {
  readonly brokers: number;
  readonly flushing: Flushing;
  /** The one-way latency between nodes. It widens the window between append and commit. */
  readonly latencyMs: number;
  /** The records of the idempotent and of the acks=1 producer, each given as the pause after it. */
  readonly careful: readonly number[];
  readonly hasty: readonly number[];
  readonly transactions: readonly Transaction[];
  readonly changes: readonly Change[];
  /** The metadata log is on a separate disk. */
  readonly metadataApart?: boolean;
  readonly faults: readonly Fault[];
}

const PARTITIONS = 2;
const OF_NODES: readonly FaultKind[] = [
  'kill-broker',
  'pause-broker',
  'cut-nodes',
  'stop-broker',
  'slow-link',
  'clock-skew',
];
/** Repeated for weight, so that more power cuts hit a pending write. */
const POWER: readonly FaultKind[] = ['power-cut', 'power-cut', 'power-cut'];
/** Temporary faults. A broker hands over leadership, exits, and restarts when the fault ends. */
const SHORTAGES: readonly FaultKind[] = ['fill-disk', 'fail-disk', 'few-handles'];
const OF_CLIENTS: readonly FaultKind[] = ['crash-app', 'drop-response'];
const APPS = ['c1', 't1'] as const;

export const SKEW_MS_MAX = 60_000;

function faultsOf(flushing: Flushing, brokers: number): fc.Arbitrary<readonly Fault[]> {
  const numbers = Array.from({ length: brokers }, (_, at) => at + 1);
  const limits = { apps: APPS, msMax: SPAN_MS, durationMsMax: 1800 };
  const links = { skewMsMax: SKEW_MS_MAX, latencyMsMax: 150 };
  if (flushing === 'never') {
    return fc.integer({ min: 1, max: brokers }).chain((node) =>
      faultsArbitrary({
        ...limits,
        kinds: ['power-cut', 'clock-skew', ...OF_CLIENTS],
        countMax: 4,
        cluster: { nodes: [node], ...links },
      }),
    );
  }
  return faultsArbitrary({
    ...limits,
    kinds: [...OF_NODES, ...SHORTAGES, ...(flushing === 'always' ? POWER : []), ...OF_CLIENTS],
    countMax: 8,
    cluster: {
      nodes: ['leader', 'follower', 'controller', ...numbers, ...(flushing === 'always' ? (['all'] as const) : [])],
      peers: ['follower', 'controller', ...numbers],
      directions: ['both', 'out', 'in'],
      ...links,
    },
  });
}

const CHANGE: fc.Arbitrary<Change> = fc.record({
  kind: fc.constantFrom('elect', 'create', 'delete', 'reassign'),
  ms: fc.nat(SPAN_MS),
  partition: fc.nat(PARTITIONS - 1),
  shift: fc.nat(4),
});

// Generates large plans with many concurrent events. Shrinking finds the small ones.
export const agreementPlans: fc.Arbitrary<AgreementPlan> = fc.noBias(
  fc
    .record({ brokers: fc.constantFrom(...BROKERS), flushing: fc.constantFrom<Flushing>('none', 'always', 'never') })
    .chain(({ brokers, flushing }) =>
      fc.record({
        brokers: fc.constant(brokers),
        flushing: fc.constant(flushing),
        latencyMs: fc.constantFrom(0, 10, 40),
        careful: fc.array(fc.nat(120), { maxLength: 30, size: 'max' }),
        hasty: fc.array(fc.nat(120), { maxLength: 20, size: 'max' }),
        transactions: fc.array(
          fc.record({ records: fc.integer({ min: 1, max: 3 }), end: fc.constantFrom('commit', 'abort') }),
          { maxLength: 6 },
        ),
        changes: fc.array(CHANGE, { maxLength: 4 }).map((changes) => changes.toSorted((a, b) => a.ms - b.ms)),
        metadataApart: fc.boolean(),
        faults: faultsOf(flushing, brokers),
      }),
    ),
);

/** Leaders and controllers fail in succession under high latency. The mutation tests also use these plans. */
export const stormPlans: fc.Arbitrary<AgreementPlan> = fc.noBias(
  fc.record({
    brokers: fc.constant(3),
    flushing: fc.constant<Flushing>('always'),
    latencyMs: fc.constantFrom(20, 40),
    careful: fc.array(fc.nat(100), { minLength: 8, maxLength: 30, size: 'max' }),
    hasty: fc.array(fc.nat(100), { maxLength: 30, size: 'max' }),
    transactions: fc.array(
      fc.record({ records: fc.integer({ min: 1, max: 3 }), end: fc.constantFrom('commit', 'abort') }),
      {
        maxLength: 8,
        size: 'max',
      },
    ),
    changes: fc.array(CHANGE, { maxLength: 4 }).map((changes) => changes.toSorted((a, b) => a.ms - b.ms)),
    faults: faultsArbitrary({
      kinds: ['kill-broker', 'kill-broker', 'power-cut', 'cut-nodes', 'pause-broker', 'crash-app'],
      apps: APPS,
      msMax: SPAN_MS,
      durationMsMax: 900,
      countMin: 3,
      countMax: 10,
      cluster: {
        nodes: ['leader', 'leader', 'controller', 'follower', 'all', 1, 2, 3],
        peers: ['follower', 'controller', 1, 2, 3],
        directions: ['both', 'out', 'in'],
      },
    }),
  }),
);

const FLUSHING_TEXT: Readonly<Record<Flushing, string>> = {
  always: ', an fsync for every batch',
  never: ', no fsync',
  none: ', no fsync',
};

function changeText({ kind, ms, partition, shift }: Change): string {
  switch (kind) {
    case 'create':
      return `at ${ms} ms: another topic is created and written to`;
    case 'delete':
      return `at ${ms} ms: that topic is deleted`;
    case 'reassign':
      return `at ${ms} ms: partition ${partition} is reassigned to replicas starting at node ${shift + 1}`;
    case 'elect':
      return `at ${ms} ms: the preferred leader of partition ${partition} is elected`;
  }
}

export function describeAgreement(plan: AgreementPlan): readonly PlanOperation[] {
  const { brokers, flushing, latencyMs, careful, hasty, transactions, changes, metadataApart, faults } = plan;
  const operation = (text: string): PlanOperation => ({ kind: 'operation', text });
  return [
    operation(
      `${brokers} nodes${latencyMs === 0 ? '' : `, ${latencyMs} ms apart`}${FLUSHING_TEXT[flushing]}${metadataApart ? ', metadata on a separate disk' : ''}`,
    ),
    ...(careful.length === 0 ? [] : [operation(`p1 sends ${careful.length} records with acks=all, idempotent`)]),
    ...(hasty.length === 0 ? [] : [operation(`p2 sends ${hasty.length} records with acks=1`)]),
    ...transactions.map(({ records, end }) => operation(`t1 sends ${records} in a transaction: ${end}`)),
    ...changes.map((change) => operation(changeText(change))),
    ...faults.map(describeFault),
  ];
}

/** The largest forward clock skew in the plan. */
export function skewAheadMs({ faults }: AgreementPlan): number {
  return Math.max(0, ...faults.map(({ kind, skewMs = SKEW_MS_MAX }) => (kind === 'clock-skew' ? skewMs : 0)));
}
