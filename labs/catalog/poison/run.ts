/**
 * One run: a consumer applies its strategy to a temporarily failing message, and may crash meanwhile.
 *
 * Invariant: processing is idempotent by message id, so redelivery is harmless. Messages in the DLQ are not replayed.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead } from '../../kit/application/finish-run.ts';
import { haveCaughtUp, Places } from '../../kit/application/group-progress.ts';
import { memberOf } from '../../kit/application/group-settings.ts';
import { joinGroup, openProducer } from '../../kit/application/linked-clients.ts';
import { type Life, Members } from '../../kit/application/members.ts';
import { sendRecorded } from '../../kit/application/recorded-send.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { Application, Message, Parked } from './app/application.ts';
import { DEAD, ORDERS } from './app/retry-topics.ts';
import { failingOf, type PoisonPlan } from './plan.ts';

/** The application's processes by name, each with its topic (null if it reads only the table) and its loop. */
export type Way = Readonly<
  Record<string, { readonly topic: string | null; readonly main: (application: Application) => Promise<never> }>
>;

/** A run without a failure proves nothing. */
export const WORK_FAILED = 'the work failed';
export const GROUP = 'billing';
const SESSION_MS = { sim: 300, local: 1_500, external: 6_000 } as const;
const WORK_MS = 20;
const TABLE_MS = 1;
const PUT_AT = 'put-at';
const DRAIN_MS_MAX = 60_000;
/**
 * On real processes, a first send can take longer than a short failure. There the failure starts with the first
 * attempt and lasts this much longer, so that a slow consumer still overtakes the retry.
 */
const REAL_EXTRA_MS = 700;

/** `gapMs` is the interval between messages. */
export async function runPoison(plan: PoisonPlan, context: RunContext, way: Way, gapMs = 0): Promise<void> {
  const { target, recorder, client } = context;
  const { clock } = target;
  const names = Object.keys(way);
  const readers = names.filter((name) => way[name]!.topic !== null);
  const topics = [...new Set([ORDERS, ...readers.map((name) => way[name]!.topic!)])];
  const admin = await target.app('operator').client(client).admin();
  for (const topic of topics.length > 1 ? [...topics, DEAD] : topics) await admin.createTopic(topic, 1);

  const troubled = failingOf(plan);
  const done = new Set<string>();
  let worksAgainAt = Number.POSITIVE_INFINITY;
  const work = async (life: Life, { key, value }: Message): Promise<void> => {
    await life.workFor(WORK_MS);
    // Skip a redelivered message.
    if (done.has(value)) return;
    const effect = { type: 'effect', key, value, generation: -1, topic: ORDERS } as const;
    if (value === troubled && worksAgainAt === Number.POSITIVE_INFINITY)
      worksAgainAt = clock.monotonic() + plan.failsMs + REAL_EXTRA_MS;
    if (value === troubled && clock.monotonic() < worksAgainAt) {
      recorder.fail(recorder.invoke(life.name, effect), 'it cannot be worked on');
      recorder.reach(WORK_FAILED);
      throw new Error(`${value} cannot be worked on`);
    }
    done.add(value);
    recorder.note(life.name, effect);
    await life.step();
  };

  const rows: Message[] = [];
  const places = new Places();
  const members = new Members(context, {
    names,
    faults: plan.faults,
    main: async (life) => {
      const { topic, main } = way[life.name]!;
      const { ports } = life.app;
      const log = (text: string, { value }: Message): void => recorder.note(life.name, { type: 'store', text, value });
      // A consumer that never polls never joins the group.
      const settings = memberOf(GROUP, [topic ?? ORDERS], SESSION_MS[target.kind]);
      const consumer = await joinGroup(life, context, { ...settings, onAssigned: places.noteOf(life.name) });
      const producer = await openProducer(life, context);
      await main({
        consumer,
        work: (message) => work(life, message),
        send: async (to, { key, value }) => {
          const answer = await producer.send({ topic: to, key, value, headers: { [PUT_AT]: `${ports.clock.now()}` } });
          if (answer.outcome !== 'ok') throw new Error(`${value} was not stored in ${to}: ${answer.error}`);
          if (to === DEAD) recorder.note(life.name, { type: 'dead-letter', value });
        },
        parked: parkedIn(rows, life, log),
        log,
        wait: (ms) => sleep(ports.clock, ms),
        ageMs: ({ headers }) => ports.clock.now() - Number(headers?.[PUT_AT] ?? 0),
      });
    },
  });
  for (const name of names) members.start(name);
  // The failure window starts at the send, so the consumers must be ready first.
  await places.until(clock, () => readers.every((name) => places.of(name) > 0));

  const producer = await target.app('p1').client(client).producer({ lingerMs: 0 });
  for (const [at, { key }] of plan.messages.entries()) {
    const value = `v${at}`;
    if (value === troubled && target.kind === 'sim') worksAgainAt = clock.monotonic() + plan.failsMs;
    await sendRecorded(producer, recorder, 'p1', { topic: ORDERS, key: `k${key}`, value });
    await sleep(clock, gapMs);
  }
  await members.finish(() => rows.length === 0 && haveCaughtUp(admin, topics, [GROUP]), DRAIN_MS_MAX);
  await producer.close();
  await finalRead(target, recorder, topics, { client });
  await admin.close();
}

/** One incarnation's view of the table. Each query is a step. */
function parkedIn(rows: Message[], life: Life, log: Application['log']): Parked {
  const query = async <T>(answer: () => T): Promise<T> => {
    await life.workFor(TABLE_MS);
    return answer();
  };
  return {
    has: (key) => query(() => rows.some((row) => row.key === key)),
    add: (message) =>
      query(() => {
        if (rows.some(({ value }) => value === message.value)) return;
        rows.push(message);
        log('parked', message);
      }),
    oldest: () => query(() => rows.filter(({ key }, at) => rows.findIndex((row) => row.key === key) === at)),
    remove: (message) => query(() => void rows.splice(rows.indexOf(message), 1)),
  };
}
