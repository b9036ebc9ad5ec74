/**
 * The application: reads departures, writes two results for each (a notice and a receipt, to two partitions), and commits its offsets with them.
 *
 * `Setup` names its decisions. The defaults are the right ones; each scenario takes one of them away.
 */

import { must } from '../../../kit/application/members.ts';
import { nextOffsets } from '../../../kit/application/next-offsets.ts';
import type { CommitOffset, ConsumerDriver, ProducerDriver, TransactionalDriver } from '../../../kit/drivers/driver.ts';
import type { SeenRecord } from '../../../kit/history/history.ts';

export const SOURCE = 'departures';
export const RESULTS = 'results';
export const NOTICES = 0;
export const RECEIPTS = 1;
export const GROUP = 'processor';
export const POLL_MS = 50;

export interface Setup {
  /** Whose offsets the transaction stores: the member's at its generation, or the group's, whoever asks. */
  readonly offsets: 'as-member' | 'group-only';
  /** What follows an abort: go back to what the group has committed, or take the next records. */
  readonly afterAbort: 'seek-back' | 'go-on';
  /** An effect outside Kafka, made while the transaction is open. */
  readonly mails: boolean;
  /** Looks at what the results topic already holds before it commits. */
  readonly looksBack: boolean;
}

export interface Application {
  readonly consumer: ConsumerDriver;
  /** The transactional producer; opened by the first call, and the same from then on. */
  readonly producer: () => Promise<TransactionalDriver>;
  readonly mail: (record: SeenRecord) => Promise<void>;
  readonly lookBack: () => Promise<void>;
  /** Makes the text of a result: the number of the attempt makes each different. */
  readonly stamp: (kind: string, record: SeenRecord) => string;
}

export interface PlainApplication extends Pick<Application, 'consumer' | 'stamp'> {
  readonly plain: ProducerDriver;
}

/** The work itself went wrong (a service was down, a record could not be read): the producer is sound, the transaction is to be thrown away. */
export class WorkFailed extends Error {}

// #excerpt read-process-write
export async function readProcessWrite(application: Application, setup: Setup): Promise<never> {
  const { consumer } = application;
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    if (records.length === 0) continue;
    const producer = await application.producer();
    must(await producer.begin());
    try {
      for (const record of records) await process(record, producer, application, setup);
      must(await producer.sendOffsets(nextOffsets(records), consumer, { groupOnly: setup.offsets === 'group-only' }));
      must(await producer.commit());
    } catch (error) {
      if (!(error instanceof WorkFailed)) throw error;
      must(await producer.abort());
      if (setup.afterAbort === 'seek-back') await seekBack(consumer, records);
    }
  }
}
// #end

async function process(
  record: SeenRecord,
  producer: TransactionalDriver,
  application: Application,
  setup: Setup,
): Promise<void> {
  const { key } = record;
  if (setup.mails) await application.mail(record);
  const notice = application.stamp('notice', record);
  must(await producer.send({ topic: RESULTS, partition: NOTICES, key, value: notice }));
  if (setup.looksBack) await application.lookBack();
  const receipt = application.stamp('receipt', record);
  must(await producer.send({ topic: RESULTS, partition: RECEIPTS, key, value: receipt }));
}

/** An abort takes the offsets back, and not the consumer's position. */
// #excerpt seek-back
async function seekBack(consumer: ConsumerDriver, records: readonly SeenRecord[]): Promise<void> {
  for (const first of firstOffsets(records)) await consumer.seek(first);
}
// #end

// #excerpt plain
/** The same without a transaction: an idempotent producer, and the offset committed behind it. */
export async function readProcessWritePlainly(application: PlainApplication): Promise<never> {
  const { consumer, plain: producer } = application;
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    for (const record of records) {
      const { key } = record;
      must(
        await producer.send({ topic: RESULTS, partition: NOTICES, key, value: application.stamp('notice', record) }),
      );
      must(
        await producer.send({ topic: RESULTS, partition: RECEIPTS, key, value: application.stamp('receipt', record) }),
      );
    }
    if (records.length > 0) must(await consumer.commit(nextOffsets(records)));
  }
}
// #end

function firstOffsets(records: readonly SeenRecord[]): CommitOffset[] {
  const first = new Map<string, CommitOffset>();
  for (const { topic, partition, offset } of records) {
    if (!first.has(`${topic}-${partition}`)) first.set(`${topic}-${partition}`, { topic, partition, offset });
  }
  return [...first.values()];
}
