/**
 * Sends that are written into the history, with their outcome.
 *
 * Invariant: the record goes through unchanged. A send that got no answer may have arrived or not, and the history says so.
 */
import type { Answer, OutgoingRecord, ProducerDriver, SendAnswer } from '../drivers/driver.ts';
import type { Call, Recorder } from '../history/history.ts';

type Sender = Pick<ProducerDriver, 'send'>;

/** Ends an operation as its answer says. */
export function endCall(recorder: Recorder, call: Call, answer: Answer): void {
  if (answer.outcome === 'ok') recorder.ok(call);
  else recorder[answer.outcome](call, answer.error);
}

/** `transaction`: the one that it is part of, by the history's name. */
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

/** Sends one after the other, by a producer that no fault touches: their order is certain. Resolves with the end offset of each partition that got a record. */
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
