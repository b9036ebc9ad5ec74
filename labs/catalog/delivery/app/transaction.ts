/**
 * Consume-transform-produce in a Kafka transaction, which commits the result and the offset atomically.
 *
 * Any error exits the process. The next instance has the same transactional.id, and `initTransactions` aborts the open
 * transaction.
 */
import { must } from '../../../kit/application/members.ts';
import { nextOffsets } from '../../../kit/application/next-offsets.ts';
import { type Application, POLL_MS, RESULTS } from './application.ts';

// #excerpt transaction
export async function transaction({ consumer, transactional }: Application): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    if (records.length === 0) continue;
    must(await transactional.begin());
    for (const { key, value } of records) must(await transactional.send({ topic: RESULTS, key, value }));
    must(await transactional.sendOffsets(nextOffsets(records), consumer));
    must(await transactional.commit());
  }
}
// #end

// #excerpt transaction-mail
export async function transactionWithMail({ consumer, transactional, mailbox }: Application): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    if (records.length === 0) continue;
    must(await transactional.begin());
    for (const record of records) {
      await mailbox.send(record);
      must(await transactional.send({ topic: RESULTS, key: record.key, value: record.value }));
    }
    must(await transactional.sendOffsets(nextOffsets(records), consumer));
    must(await transactional.commit());
  }
}
// #end

/** The result is in a transaction, but the offset is committed after it. */
// #excerpt transaction-apart
export async function transactionApart({ consumer, transactional }: Application): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    if (records.length === 0) continue;
    must(await transactional.begin());
    for (const { key, value } of records) must(await transactional.send({ topic: RESULTS, key, value }));
    must(await transactional.commit());
    must(await consumer.commit(nextOffsets(records)));
  }
}
// #end
