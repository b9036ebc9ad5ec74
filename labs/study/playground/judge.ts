/**
 * Applies the labs' checkers to a session that is still running.
 *
 * The leaders' current logs replace the final read of a finished run, so a partition without a leader causes no
 * finding. A record that a live consumer is still processing is not lost.
 */
import type { Harm, RecordSnapshot } from '@mqlab/reports/cluster-view/snapshot.ts';
import { applyChecks } from '../../kit/checkers/check.ts';
import { duplicate } from '../../kit/checkers/duplicate.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import type { CheckerName, Finding } from '../../kit/checkers/finding.ts';
import { keyOrder } from '../../kit/checkers/key-order.ts';
import { lostWrite } from '../../kit/checkers/lost-write.ts';
import { sendOrder } from '../../kit/checkers/send-order.ts';
import type { History, Operation, OperationData } from '../../kit/history/history.ts';
import { GROUP } from './consumer-app.ts';
import { ORDERS_MAX, TOPIC } from './producer-app.ts';
import type { Counts } from './snapshot.ts';

const LOG_CHECKS = [lostWrite, duplicate, sendOrder];
const APPLICATION_CHECKS = [effectCount(), keyOrder];
const HARMS: Partial<Readonly<Record<CheckerName, Harm>>> = {
  'LOST-WRITE': 'lost',
  UNSEEN: 'lost',
  'EFFECT-LOSS': 'unpaid',
  DUPLICATE: 'stored-twice',
  'EFFECT-DUPLICATE': 'paid-twice',
  'NONMONOTONIC-SEND': 'overtaken',
  'KEY-ORDER': 'overtaken',
};

export interface Judgement {
  readonly counts: Counts;
  readonly harmed: ReadonlyMap<string, readonly Harm[]>;
  readonly findings: readonly Finding[];
  /** The orders with a final outcome: paid, sent to the dead-letter queue, lost or skipped. */
  readonly settled: ReadonlySet<string>;
}

/** The current state of the cluster and its consumers. */
interface Held {
  /** The leader's log for each partition, or null if it has no leader. */
  readonly logs: readonly (readonly RecordSnapshot[] | null)[];
  /** The committed offset by partition. */
  readonly committed: ReadonlyMap<number, number>;
  /** The orders that a live consumer is processing. */
  readonly inHand: ReadonlySet<string>;
}

export function judge(history: History, { logs, committed, inHand }: Held): Judgement {
  const whole = withNow(history.operations, logs, committed);
  // A record that was consumed and then truncated is still lost, because another group cannot read it.
  const unread = withNow(
    history.operations.filter(({ data }) => data.type === 'send'),
    logs,
  );
  const keyOf = new Map<string, string | null>();
  const outcomes = { sent: 0, acknowledged: 0, refused: 0 };
  const paid = new Set<string>();
  const deadLetters: string[] = [];
  for (const { data, phase } of history.operations) {
    if (data.type === 'effect') paid.add(data.value);
    if (data.type === 'dead-letter') deadLetters.push(data.value);
    if (data.type !== 'send') continue;
    keyOf.set(data.value, data.key);
    if (phase === 'invoke') outcomes.sent++;
    else if (phase === 'ok') outcomes.acknowledged++;
    else if (phase === 'fail') outcomes.refused++;
  }
  const harmed = new Map<string, Harm[]>();
  const inLog = new Set(logs.flatMap((records) => records?.map(({ value }) => value) ?? []));
  const findings = [
    ...applyChecks(LOG_CHECKS, unread, ORDERS_MAX),
    ...applyChecks(APPLICATION_CHECKS, whole, ORDERS_MAX),
  ]
    .flatMap((result) => result.findings)
    .filter(({ name, certain, legal, values }) => {
      const harm = HARMS[name];
      if (harm === undefined || !certain || legal) return false;
      // Later orders reuse the offset of a lost one. That is neither a skip by the consumer nor a reordering.
      if ((harm === 'unpaid' || name === 'NONMONOTONIC-SEND') && !values.every((value) => inLog.has(value)))
        return false;
      if (harm === 'unpaid' && inHand.has(values[0]!)) return false;
      // Order is guaranteed only per key.
      return harm !== 'overtaken' || keyOf.get(values[0]!) === keyOf.get(values[1]!);
    });
  for (const { name, values } of findings) {
    const harm = HARMS[name]!;
    const value = values[0]!;
    const known = harmed.get(value);
    if (known === undefined) harmed.set(value, [harm]);
    else if (!known.includes(harm)) known.push(harm);
  }
  const withHarm = (...harms: readonly Harm[]): string[] =>
    [...harmed].filter(([, each]) => each.some((harm) => harms.includes(harm))).map(([value]) => value);
  const lost = withHarm('lost', 'unpaid');
  return {
    counts: {
      ...outcomes,
      paid: paid.size,
      lost: lost.length,
      doubled: withHarm('stored-twice', 'paid-twice').length,
      overtaken: withHarm('overtaken').length,
    },
    harmed,
    findings,
    settled: new Set([...paid, ...deadLetters, ...lost]),
  };
}

/** Renumbers the operations, and appends the leaders' logs as final reads and the committed offsets as commits. */
function withNow(
  operations: readonly Operation[],
  logs: Held['logs'],
  committed: Held['committed'] = new Map(),
): History {
  const indexOf = new Map(operations.map(({ index }, at) => [index, at]));
  const all: Operation[] = operations.map((operation, index) => ({
    ...operation,
    index,
    ...(operation.invoked === undefined ? {} : { invoked: indexOf.get(operation.invoked)! }),
  }));
  const time = operations.at(-1)?.time ?? 0;
  const note = (data: OperationData): void => {
    all.push({ index: all.length, time, process: 'kit', phase: 'ok', data });
  };
  for (const [partition, records] of logs.entries()) {
    if (records === null) continue;
    const logEndOffset = (records.at(-1)?.offset ?? -1) + 1;
    const seen = records.map((record) => ({ topic: TOPIC, partition, ...record }));
    note({ type: 'final-read', topic: TOPIC, partition, logStartOffset: 0, logEndOffset, records: seen });
  }
  for (const [partition, offset] of committed) note({ type: 'commit', group: GROUP, topic: TOPIC, partition, offset });
  return { operations: all, overflowed: false };
}
