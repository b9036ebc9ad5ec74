/** Runs the user's application in one process, with the context that `define-lab.ts` promises. */
import { expected, object, oneOf, string } from '@mqlab/reports/schema.ts';
import * as v from 'valibot';
import { sendRecorded } from '../../application/recorded-send.ts';
import type { ProducerDriver } from '../../drivers/driver.ts';
import type { LabClock, LabContext, LabDefinition, LabProducer } from '../define-lab.ts';
import { DURATION_MS_MAX, integer, jsonText, recordKey, type Side, within } from '../file/definition.ts';
import { consumerOf } from './consumer.ts';
import { RequestError, type UserProcess } from './process.ts';
import { type StoreData, storeOf } from './store.ts';
import { toKafka } from './wire.ts';

const MESSAGE = v.object({ id: string, key: recordKey, value: jsonText }, expected('a record, or { id, key, value }'));
const SEND_ERROR = 'the send timed out';
const FAILING: Pick<ProducerDriver, 'send'> = { send: async () => ({ outcome: 'fail', error: SEND_ERROR }) };
const SLEEP = within(0, DURATION_MS_MAX);

/** Resolves after a graceful shutdown, and rejects with `Exit` if the process crashes. */
export async function runApplication(process: UserProcess, side: Side, topic: string, data: StoreData): Promise<void> {
  const { instance, life, run, exit } = process;
  const { consumer, close } = consumerOf(process, topic);
  const context: LabContext = {
    consumer,
    producer: producerOf(process),
    store: storeOf(process, data),
    clock: clockOf(process),
    parameters: run.setup.values,
    crash: () => new Promise(() => process.crash()),
  };
  const main = async (): Promise<void> => {
    await (instance.load() as LabDefinition)[side]!(context);
    if (!life.isStopping) instance.refuse(`${side} returned. It must poll in a loop: while (consumer.running) { … }`);
  };
  main().then(exit.resolve, (error) => process.onUncaught(error));
  await Promise.race([process.crashed.promise, exit.promise.then(close)]);
}

/** `send-error` rejects the record if it is armed before the request, and loses the acknowledgement otherwise. */
function producerOf(process: UserProcess): LabProducer {
  const { life, run } = process;
  const { topics } = run.setup;
  const topicName = oneOf(...topics.map(({ name }) => name));
  let opened: Promise<ProducerDriver> | undefined;
  return {
    send(topic, message, options = {}) {
      process.argument(topicName, topic, 'send: topic');
      const { partitions, deadLetters } = topics.find(({ name }) => name === topic)!;
      const place = process.argument(
        object({ partition: v.optional(integer(0, partitions - 1)) }),
        options,
        'send: options',
      );
      const record = { ...toKafka(topic, process.argument(MESSAGE, message, 'send: message')), ...place };
      return process.call(async () => {
        opened ??= life.app.client(run.client).producer();
        const producer = await opened;
        await life.step();
        const answer = await sendRecorded(
          process.fire('send-error') === undefined ? producer : FAILING,
          run.recorder,
          life.name,
          record,
        );
        if (answer.outcome !== 'ok') throw new RequestError(answer.error, process);
        if (deadLetters) run.activity.handle(record.value);
        await life.step();
        const delayMs = process.fire('rebalance');
        if (delayMs !== undefined) await life.sleep(delayMs);
        if (process.fire('send-error') !== undefined) throw new RequestError(SEND_ERROR, process);
      });
    },
  };
}

function clockOf(process: UserProcess): LabClock {
  return {
    now: process.now,
    sleep(ms) {
      // A loop of empty sleeps would stop simulated time.
      const waitMs = Math.max(1, process.argument(SLEEP, ms, 'sleep: ms'));
      return process.call(() => process.life.workFor(waitMs), waitMs);
    },
  };
}
