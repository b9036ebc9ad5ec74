/**
 * Sends that are recorded in the history with their outcome.
 *
 * Invariant: the record passes through unchanged. A send without a response is recorded as `info`.
 */
import type { Answer, OutgoingRecord, ProducerDriver, SendAnswer } from '../drivers/driver.ts';
import type { Call, Recorder } from '../history/history.ts';

type Sender = Pick<ProducerDriver, 'send'>;

/** Completes an operation with the outcome of its response. */
export function endCall(recorder: Recorder, call: Call, answer: Answer): void {
  if (answer.outcome === 'ok') recorder.ok(call);
  else recorder[answer.outcome](call, answer.error);
}

/** `transaction` is the name of the enclosing transaction in the history. */
export async function sendRecorded(
  producer: Sender,
  recorder: Recorder,
  process: string,
  record: OutgoingRecord,
  transaction?: string,
): Promise<SendAnswer> {
  const { topic, key, value } = record;
  const data = { type: 'send', topic, key, value, ...(transaction === undefined ? {} : { transaction }) } as const;
  const call = recorder.invoke(process, data);
  const answer = await producer.send(record);
  if (answer.outcome === 'ok') {
    const { outcome: _, ...place } = answer;
    recorder.ok(call, { ...data, ...place });
  } else recorder[answer.outcome](call, answer.error);
  return answer;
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
