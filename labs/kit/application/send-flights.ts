/**
 * Fills a single-partition topic with input records, waiting for each acknowledgement.
 *
 * Invariant: the same input and plan give the same records. No fault affects the producer, so a failed send fails the
 * run.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { AdminDriver, OutgoingRecord, ProducerDriver, TransactionalDriver } from '../drivers/driver.ts';
import type { PlannedRecord } from '../faults/plan.ts';
import type { RunContext } from '../lab.ts';
import type { Target } from '../targets/target.ts';
import { flightsOf, type PlannedFlight } from './flights.ts';
import { sendInOrder } from './recorded-send.ts';

const IN_SYNC_MS_MAX = 60_000;
const LOOK_MS = 50;

interface TopicShape {
  readonly configs?: Readonly<Record<string, string>>;
  /** The replication factor. Default: the cluster's. */
  readonly replicas?: number;
}

/** Creates a topic. On an external cluster it also waits until every partition has a leader and a full ISR. */
export async function freshTopic(
  admin: AdminDriver,
  { target }: Pick<RunContext, 'target'>,
  topic: string,
  partitions: number,
  { configs, replicas }: TopicShape = {},
): Promise<void> {
  const created = admin.createTopic(topic, partitions, configs, replicas);
  if (target.kind !== 'external') return created;
  await created;
  await whenAllInSync(target, topic, partitions);
}

async function whenAllInSync(target: Target, topic: string, partitions: number): Promise<void> {
  for (let partition = 0; partition < partitions; partition++) await whenInSync(target, topic, partition);
}

/** Waits until a partition has a leader and a full ISR. */
export async function whenInSync(target: Target, topic: string, partition: number): Promise<void> {
  const { clock } = target;
  const began = clock.monotonic();
  for (;;) {
    const state = await target.partitionOf(topic, partition);
    const isWhole = state !== null && state.inSyncReplicas.length === state.replicas.length;
    if (isWhole && state.leader !== null && state.replicas.length > 0) return;
    if (clock.monotonic() - began > IN_SYNC_MS_MAX) {
      throw new Error(`The ISR of ${topic}-${partition} is still incomplete after ${IN_SYNC_MS_MAX} ms`);
    }
    await sleep(clock, LOOK_MS);
  }
}

/**
 * Creates a topic, fills it in a known order and closes its clients. Resolves with the end offset of each partition.
 */
export async function fillTopic(
  { target, recorder, client }: RunContext,
  topic: string,
  partitions: number,
  records: Iterable<OutgoingRecord>,
  prepare?: (admin: AdminDriver) => Promise<unknown>,
): Promise<ReadonlyMap<number, number>> {
  const driver = target.app('p1').client(client);
  const admin = await driver.admin();
  await admin.createTopic(topic, partitions);
  if (target.kind === 'external') await whenAllInSync(target, topic, partitions);
  await prepare?.(admin);
  await admin.close();
  const producer = await driver.producer({ lingerMs: 0 });
  const ends = await sendInOrder(producer, recorder, 'p1', records);
  await producer.close();
  return ends;
}

interface SentFlights {
  readonly admin: AdminDriver;
  readonly flights: readonly PlannedFlight[];
  /** The offset after the last record. A transaction marker may follow it. */
  readonly end: number;
}

/**
 * Creates and fills the topic. With `inTransactions`, each record has its own transaction, so no two offsets are
 * adjacent. The caller closes the admin client.
 */
export async function sendFlights(
  records: readonly PlannedRecord[],
  context: RunContext,
  topic: string,
  { inTransactions = false }: { readonly inTransactions?: boolean } = {},
): Promise<SentFlights> {
  const { target, recorder, client, input } = context;
  const flights = flightsOf(records, input);
  const driver = target.app('p1').client(client);
  const admin = await driver.admin();
  await freshTopic(admin, context, topic, 1);
  const producer = inTransactions
    ? await oneByOne(await driver.transactional({ transactionalId: `${topic}-source`, lingerMs: 0 }))
    : await driver.producer({ acks: -1, lingerMs: 0 });
  const outgoing = flights.map((flight) => ({ topic, partition: 0, ...flight }));
  const ends = await sendInOrder(producer, recorder, 'p1', outgoing);
  await producer.close();
  return { admin, flights, end: ends.get(0) ?? 0 };
}

function oneByOne(producer: TransactionalDriver): Pick<ProducerDriver, 'send' | 'close'> {
  return {
    send: async (record) => {
      await producer.begin();
      const answer = await producer.send(record);
      const ended = await producer.commit();
      return ended.outcome === 'ok' ? answer : ended;
    },
    close: () => producer.close(),
  };
}
