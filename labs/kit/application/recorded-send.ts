/**
 * Sends that are recorded in the history with their outcome.
 *
 * Invariant: the record passes through unchanged. A send without a response is recorded as `info`.
 */
import type { OutgoingRecord, ProducerDriver, SendAnswer } from '../drivers/driver.ts';
import type { Recorder } from '../history/history.ts';
import { recordSend } from './recorded-clients.ts';

export { endCall } from './recorded-clients.ts';

type Sender = Pick<ProducerDriver, 'send'>;

/** `transaction` is the name of the enclosing transaction in the history. */
export function sendRecorded(
  producer: Sender,
  recorder: Recorder,
  process: string,
  record: OutgoingRecord,
  transaction?: string,
): Promise<SendAnswer> {
  return recordSend(producer, record, { recorder, process }, transaction === undefined ? {} : { transaction });
}

/**
 * Sends sequentially with a producer that no fault affects, so the order is known. Resolves with the end offset of each
 * partition that received a record.
 */
export async function sendInOrder(
  producer: Sender,
  recorder: Recorder,
  process: string,
  records: Iterable<OutgoingRecord>,
): Promise<ReadonlyMap<number, number>> {
  const ends = new Map<number, number>();
  for (const record of records) {
    const answer = await sendRecorded(producer, recorder, process, record);
    if (answer.outcome !== 'ok')
      throw new Error(`A send of ${process} failed with ${answer.error}, although no fault affects it`);
    const { partition, offset = ends.get(partition) ?? 0 } = answer;
    ends.set(partition, offset + 1);
  }
  return ends;
}
