/**
 * The application consumes orders, writes a notice and a receipt to two partitions, and commits its offsets in the
 * same transaction.
 *
 * The defaults in `Setup` are correct, and each scenario changes one.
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
  /** Whether offsets are sent with the member id and generation, or with the group id only. */
  readonly offsets: 'as-member' | 'group-only';
  /** After an abort, either seek back to the committed offset or continue. */
  readonly afterAbort: 'seek-back' | 'go-on';
  /** Sends an e-mail while the transaction is open. */
  readonly mails: boolean;
  /** Reads the result topic before it commits. */
  readonly looksBack: boolean;
}

interface Application {
  readonly consumer: ConsumerDriver;
  /** The transactional producer, opened on the first call. */
  readonly producer: () => Promise<TransactionalDriver>;
  readonly mail: (record: SeenRecord) => Promise<void>;
  readonly lookBack: () => Promise<void>;
  /** Creates the text of a result. The attempt number makes it unique. */
  readonly stamp: (kind: string, record: SeenRecord) => string;
}

interface PlainApplication extends Pick<Application, 'consumer' | 'stamp'> {
  readonly plain: ProducerDriver;
}

/**
 * Processing failed, for example because a service was down. The producer is still usable, and the transaction must be
 * aborted.
 */
export class WorkFailed extends Error {}

export async function readProcessWrite(application: Application, setup: Setup): Promise<never> {
  const { consumer } = application;
  const options = { groupOnly: setup.offsets === 'group-only' };
  const rewind = setup.afterAbort === 'seek-back' ? seekBack : async (): Promise<void> => {};
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    if (records.length === 0) continue;
    const producer = await application.producer();
    // #excerpt read-process-write
    must(await producer.begin());
    try {
      for (const record of records) await process(record, producer, application, setup);
      must(await producer.sendOffsets(nextOffsets(records), consumer, options));
      must(await producer.commit());
    } catch (error) {
      if (!(error instanceof WorkFailed)) throw error;
      must(await producer.abort());
      await rewind(consumer, records);
    }
    // #end
  }
}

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

/** An abort discards the offsets but does not reset the consumer's position. */
// #excerpt seek-back
async function seekBack(consumer: ConsumerDriver, records: readonly SeenRecord[]): Promise<void> {
  for (const first of firstOffsets(records)) await consumer.seek(first);
}
// #end

/** The same without a transaction: an idempotent producer, and then an offset commit. */
export async function readProcessWritePlainly(application: PlainApplication): Promise<never> {
  const { consumer, plain: producer } = application;
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    // #excerpt plain
    for (const record of records) await sendResults(record, producer, application);
    if (records.length > 0) must(await consumer.commit(nextOffsets(records)));
    // #end
  }
}

async function sendResults(record: SeenRecord, producer: ProducerDriver, { stamp }: PlainApplication): Promise<void> {
  const { key } = record;
  must(await producer.send({ topic: RESULTS, partition: NOTICES, key, value: stamp('notice', record) }));
  must(await producer.send({ topic: RESULTS, partition: RECEIPTS, key, value: stamp('receipt', record) }));
}

function firstOffsets(records: readonly SeenRecord[]): CommitOffset[] {
  const first = new Map<string, CommitOffset>();
  for (const { topic, partition, offset } of records) {
    if (!first.has(`${topic}-${partition}`)) first.set(`${topic}-${partition}`, { topic, partition, offset });
  }
  return [...first.values()];
}
