/**
 * One run: the shop sends the events of one hot merchant, and one consumer per partition applies them.
 *
 * Invariant: the history's key is the entity whose events must stay in order. The record's own key is the one under
 * test, and the producer's default partitioner places it.
 */
import { finalRead } from '../../kit/application/finish-run.ts';
import { linkPoll } from '../../kit/application/linked-clients.ts';
import { Members } from '../../kit/application/members.ts';
import { sendRecorded } from '../../kit/application/recorded-send.ts';
import type { OutgoingRecord } from '../../kit/drivers/driver.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { KeyOf, OrderEvent } from './app/keys.ts';
import { type HotPlan, PARTITIONS } from './plan.ts';

export interface Way {
  readonly keyOf: KeyOf;
  /** The entity whose events must be applied in order. */
  readonly orderedBy: keyof OrderEvent;
}

/** A key that sends everything to one partition keeps any order, and proves nothing about spreading the load. */
export const SPREAD = 'the events reached several partitions';
const TOPIC = 'orders';
const POLL_MS = 100;
const WORK_MS = 10;
const SLOW_WORK_MS = 200;
const DRAIN_MS_MAX = 30_000;

export async function runHot(plan: HotPlan, context: RunContext, { keyOf, orderedBy }: Way): Promise<void> {
  const { target, recorder, client } = context;
  const admin = await target.app('operator').client(client).admin();
  await admin.createTopic(TOPIC, PARTITIONS);
  await admin.close();
  const events = new Map(plan.events.map((order, at) => [`v${at}`, { merchant: 'acme', order: `order-${order}` }]));

  const names = Array.from({ length: PARTITIONS }, (_, partition) => `c${partition}`);
  let applied = 0;
  const members = new Members(context, {
    names,
    faults: [],
    main: async (life) => {
      const partition = names.indexOf(life.name);
      const settings = { partitions: [{ topic: TOPIC, partition }], fromBeginning: true, autoCommit: false };
      const consumer = await life.app.client(client).consumer(settings);
      const poll = linkPoll((maxWaitMs) => consumer.poll(maxWaitMs), life, { recorder });
      for (;;) {
        for (const { value } of await poll(POLL_MS)) {
          await life.workFor(partition === plan.slow ? SLOW_WORK_MS : WORK_MS);
          const key = events.get(value)![orderedBy];
          recorder.note(life.name, { type: 'effect', key, value, topic: TOPIC, partition, generation: -1 });
          applied++;
        }
      }
    },
  });
  for (const name of names) members.start(name);

  const producer = await target.app('shop').client(client).producer({ lingerMs: 0 });
  const used = new Set<number>();
  for (const [sent, [value, event]] of [...events].entries()) {
    const keyed = { send: (record: OutgoingRecord) => producer.send({ ...record, key: keyOf(event, sent, true) }) };
    const answer = await sendRecorded(keyed, recorder, 'shop', { topic: TOPIC, key: event[orderedBy], value });
    if (answer.outcome === 'ok') used.add(answer.partition);
  }
  if (used.size > 1) recorder.reach(SPREAD);
  await members.finish(() => applied === events.size, DRAIN_MS_MAX);
  await producer.close();
  await finalRead(target, recorder, [TOPIC], { client });
}
