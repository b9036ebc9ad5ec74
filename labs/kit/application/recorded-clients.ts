/**
 * Records a client's sends, polls, commits and assignments in the history. `linked-clients.ts` adds fault points.
 *
 * Invariant: calls pass through unchanged. A call that a crash interrupts stays open, with an unknown outcome.
 */

import type {
  Answer,
  ClientDriver,
  CommitOffset,
  ConsumerDriver,
  ConsumerSettings,
  OutgoingRecord,
  PolledRecord,
  ProducerDriver,
  SendAnswer,
} from '../drivers/driver.ts';
import type { Call, Recorder, SeenRecord, SendData, TopicPartition } from '../history/history.ts';
import { withGetter } from '../with-getter.ts';

interface Watch {
  readonly recorder: Recorder;
  /** The caller's name in the history. */
  readonly process: string;
  /** The consumer reads with `read_committed`. */
  readonly committedOnly?: boolean;
  /** Commits are recorded with the consumer's group generation. */
  readonly withGeneration?: boolean;
  /** Reports whether the process holds polled records, which it does until its next poll. */
  readonly onHolding?: (isHolding: boolean) => void;
  /** Called after a poll that returned records has been recorded. */
  readonly onPolled?: (records: readonly SeenRecord[]) => void;
}

/** Completes an operation with the outcome of its response. */
export function endCall(recorder: Recorder, call: Call, answer: Answer): void {
  if (answer.outcome === 'ok') recorder.ok(call);
  else recorder[answer.outcome](call, answer.error);
}

/** Sends the record. The invocation has its topic, key and value, and the `details`. */
export async function recordSend(
  producer: Pick<ProducerDriver, 'send'>,
  record: OutgoingRecord,
  { recorder, process }: Watch,
  details: Pick<SendData, 'partition' | 'transaction'>,
): Promise<SendAnswer> {
  const { topic, key, value } = record;
  const data: SendData = { type: 'send', topic, key, value, ...details };
  const call = recorder.invoke(process, data);
  const answer = await producer.send(record);
  if (answer.outcome === 'ok') {
    const { outcome: _, ...place } = answer;
    recorder.ok(call, { ...data, ...place });
  } else endCall(recorder, call, answer);
  return answer;
}

/** Records the result of a poll, unless it is empty. */
export function recordPoll(polled: readonly PolledRecord[], watch: Watch): void {
  if (polled.length === 0) return;
  const { recorder, process, committedOnly } = watch;
  const records = polled.map(({ topic, partition, offset, key, value }) => ({ topic, partition, offset, key, value }));
  watch.onHolding?.(true);
  recorder.note(process, { type: 'poll', records, ...(committedOnly === undefined ? {} : { committedOnly }) });
  watch.onPolled?.(records);
}

/** Adds a rebalance listener that records assignments and revocations. */
export function withRecordedAssignments(settings: ConsumerSettings, { recorder, process }: Watch): ConsumerSettings {
  const group = settings.group ?? '';
  const listener =
    (type: 'assign' | 'revoke', next: ConsumerSettings['onAssigned']) =>
    (partitions: readonly TopicPartition[], generation: number): void => {
      if (partitions.length > 0) recorder.note(process, { type, group, generation, partitions });
      next?.(partitions, generation);
    };
  return {
    ...settings,
    onAssigned: listener('assign', settings.onAssigned),
    onRevoked: listener('revoke', settings.onRevoked),
  };
}

/** The same consumer with some methods replaced. Unlike a spread, it keeps `generation` current. */
export function overrideConsumer(
  consumer: ConsumerDriver,
  methods: Partial<Pick<ConsumerDriver, 'poll' | 'commit' | 'seek'>>,
): ConsumerDriver {
  return withGetter('generation', () => consumer.generation, {
    native: consumer.native,
    poll: (maxWaitMs) => consumer.poll(maxWaitMs),
    commit: (offsets) => consumer.commit(offsets),
    seek: (at) => consumer.seek(at),
    pause: (partitions) => consumer.pause(partitions),
    resume: (partitions) => consumer.resume(partitions),
    close: () => consumer.close(),
    ...methods,
  } satisfies Omit<ConsumerDriver, 'generation'>);
}

export function recordedConsumer(consumer: ConsumerDriver, group: string, watch: Watch): ConsumerDriver {
  const { recorder, process } = watch;
  const invokeCommit = (at: CommitOffset): Call => {
    const generation = watch.withGeneration === true ? { generation: consumer.generation } : {};
    return recorder.invoke(process, { type: 'commit', group, ...generation, ...at });
  };
  return overrideConsumer(consumer, {
    poll: async (maxWaitMs) => {
      watch.onHolding?.(false);
      const records = await consumer.poll(maxWaitMs);
      recordPoll(records, watch);
      return records;
    },
    commit: async (offsets) => {
      // Each partition is a separate operation.
      const calls = offsets.map(invokeCommit);
      const answer = await consumer.commit(offsets);
      for (const call of calls) endCall(recorder, call, answer);
      return answer;
    },
    seek: async (at) => {
      const { topic, partition, offset } = at;
      recorder.note(process, { type: 'seek', topic, partition, offset });
      await consumer.seek(at);
    },
  });
}

function recordedProducer(producer: ProducerDriver, watch: Watch): ProducerDriver {
  return {
    send: (record) => {
      const { partition } = record;
      return recordSend(producer, record, watch, partition === undefined ? {} : { partition });
    },
    flush: () => producer.flush(),
    close: () => producer.close(),
  };
}

/** A client whose producers and consumers are recorded. For transactions, see `linkTransactional`. */
export function recordedClient(client: ClientDriver, watch: Watch): ClientDriver {
  return {
    name: client.name,
    version: client.version,
    defaults: client.defaults,
    admin: () => client.admin(),
    transactional: (settings) => client.transactional(settings),
    producer: async (settings) => recordedProducer(await client.producer(settings), watch),
    consumer: async (settings) =>
      recordedConsumer(await client.consumer(withRecordedAssignments(settings, watch)), settings.group ?? '', watch),
  };
}
