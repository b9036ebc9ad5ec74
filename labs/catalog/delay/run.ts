/**
 * One run: the shop sends a timeout for each order, and the scheduler cancels the order when the timeout is due.
 *
 * Invariant: every cancellation is recorded, including a repeated one. The history also records when each order is due,
 * so the checkers need no plan.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead } from '../../kit/application/finish-run.ts';
import { haveCaughtUp, Places } from '../../kit/application/group-progress.ts';
import { memberOf } from '../../kit/application/group-settings.ts';
import { joinGroup } from '../../kit/application/linked-clients.ts';
import { Members } from '../../kit/application/members.ts';
import { sendRecorded } from '../../kit/application/recorded-send.ts';
import type { RunContext } from '../../kit/lab.ts';
import { DUE_AT, type Scheduler } from './app/scheduler.ts';
import type { DelayPlan } from './plan.ts';

export interface Way {
  readonly main: (scheduler: Scheduler) => Promise<never>;
  /** The delay levels in seconds, ascending. Each has a topic, and a delay is rounded up to the next level. */
  readonly levels?: readonly number[];
}

export const SCHEDULER = 'scheduler';
/** The text of the operation that marks the end of an order's delay. */
export const dueText = (order: string | undefined): string => `${order} is due`;
/** Kafka's default is five minutes. Like the delays, it is scaled down to seconds. */
export const MAX_POLL_INTERVAL_MS = 8_000;
export const SESSION_MS = 1_000;
const TOPIC = 'timeouts';
const GAP_MS = 250;
const DRAIN_MS_MAX = 60_000;

export async function runDelay(plan: DelayPlan, context: RunContext, { main, levels }: Way): Promise<void> {
  const { target, recorder, client } = context;
  const { clock } = target;
  const topicOf = (level: number): string => (levels === undefined ? TOPIC : `${TOPIC}-${level}s`);
  const topics = levels?.map(topicOf) ?? [TOPIC];
  const admin = await target.app('operator').client(client).admin();
  for (const topic of topics) await admin.createTopic(topic, 1);

  const places = new Places();
  const members = new Members(context, {
    names: [SCHEDULER],
    faults: plan.faults,
    lookMs: GAP_MS,
    // A waiting timeout is at risk even while the process is idle.
    holds: () => pending > 0,
    main: async (life) => {
      const consumer = await joinGroup(life, context, {
        ...memberOf(SCHEDULER, topics, SESSION_MS),
        maxPollIntervalMs: MAX_POLL_INTERVAL_MS,
        onAssigned: places.noteOf(SCHEDULER),
      });
      await main({
        consumer,
        now: () => life.app.ports.clock.now(),
        sleep: life.sleep,
        cancelIfUnpaid: async ({ key, value, topic }) => {
          recorder.note(SCHEDULER, { type: 'effect', key, value, topic, generation: -1 });
          await life.step();
        },
      });
    },
  });
  /** The number of orders that are not yet due. */
  let pending = 0;
  members.start(SCHEDULER);
  await places.until(clock, () => places.of(SCHEDULER) > 0);

  const producer = await target.app('shop').client(client).producer({ lingerMs: 0 });
  let lastDueMs = 0;
  for (const [at, seconds] of plan.delays.entries()) {
    const value = `v${at}`;
    const level = levels?.find((each) => each >= seconds) ?? seconds;
    // Rounded up, because the wall clock has whole milliseconds.
    const headers = { [DUE_AT]: `${Math.ceil(clock.now()) + 1 + level * 1_000}` };
    lastDueMs = Math.max(lastDueMs, clock.monotonic() + level * 1_000);
    pending++;
    clock.setTimer(seconds * 1_000, () => {
      pending--;
      recorder.note('clock', { type: 'store', text: dueText(value), value });
    });
    await sendRecorded(producer, recorder, 'shop', { topic: topicOf(level), key: `k${at}`, value, headers });
    await sleep(clock, GAP_MS);
  }
  // A wheel that commits early has caught up long before its timers expire.
  await sleep(clock, Math.max(0, lastDueMs - clock.monotonic()) + SESSION_MS);
  await members.finish(() => haveCaughtUp(admin, topics, [SCHEDULER]), DRAIN_MS_MAX);
  await producer.close();
  await finalRead(target, recorder, topics, { client });
  await admin.close();
}
