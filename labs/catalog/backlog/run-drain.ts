/**
 * One run: produces a backlog, drains it through a temporary topic under crashes, switches back, and processes late
 * records.
 *
 * `drained` is recorded only when both topics have no lag.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead, healAll } from '../../kit/application/finish-run.ts';
import { Places } from '../../kit/application/group-progress.ts';
import { type Life, Members } from '../../kit/application/members.ts';
import { recordedClient } from '../../kit/application/recorded-clients.ts';
import type { RunContext } from '../../kit/lab.ts';
import { consume } from './app/consumer.ts';
import { type CutBack, type Layout, untilNoLag } from './app/cut-back.ts';
import type { Dispatch } from './app/dispatcher.ts';
import type { Environment } from './app/environment.ts';
import { Store } from './app/store.ts';
import { type BacklogPlan, type Flight, flightsOf } from './plan.ts';

/** The parts of the application under test. */
export interface Strategy {
  readonly dispatch: Dispatch;
  readonly repeats: 'applied' | 'dropped';
  readonly cutBack: (layout: Layout, how: CutBack) => Promise<void>;
}

const SOURCE = 'flights';
const TEMPORARY = 'flights-drain';
const LAYOUT: Layout = {
  source: { topic: SOURCE, group: 'billing' },
  temporary: { topic: TEMPORARY, group: 'billing-drain' },
};
const SOURCE_PARTITIONS = 1;
/** The most that a plan uses, so that it takes milliseconds. */
export const TEMPORARY_PARTITIONS = 4;
export const DISPATCHER = 'd1';
export const WORKERS: readonly string[] = ['w1', 'w2'];
const OLD_CONSUMER = 'c1';

export const SESSION_MS = { sim: 200, local: 1500, external: 6000 } as const;
/** Real processes react more slowly, so their work is longer and a plan has the same races. */
const WORK_UNIT_MS = { sim: 8, local: 50, external: 50 } as const;
const POLL_MS = 20;
const CHECK_MS = { sim: 10, local: 20, external: 20 } as const;
/** Small, so that the dispatcher has several rounds in which it can be killed. */
const POLL_RECORDS = 2;
const DRAIN_MS_MAX = 30_000;
const RESTART_MS = 20;

export async function runDrain(
  plan: BacklogPlan,
  context: RunContext,
  strategy: Strategy,
  partitions = TEMPORARY_PARTITIONS,
): Promise<void> {
  const { target, recorder, input } = context;
  const sessionTimeoutMs = SESSION_MS[target.kind];
  const backlog = flightsOf(plan.backlog, input, 0);
  const late = flightsOf(plan.late, input, backlog.length);
  const unitMs = WORK_UNIT_MS[target.kind];
  const workMs = new Map([...backlog, ...late].map(({ value, work }) => [value, work * unitMs]));
  // The simulator can reorder records of equal work by network jitter alone. Real processes rarely do, so there the
  // first record takes one unit longer.
  const [first] = backlog;
  if (target.kind !== 'sim' && first !== undefined) workMs.set(first.value, (first.work + 1) * unitMs);
  const store = new Store(
    (process, { key, value, topic, partition }) =>
      recorder.note(process, { type: 'effect', key, value, generation: -1, topic, partition }),
    (process) => recorder.note(process, { type: 'reach', goal: 'repeat dropped' }),
  );
  const mains = new Map<string, (env: Environment) => Promise<void>>();
  const members = new Members(context, {
    names: [DISPATCHER, ...WORKERS, OLD_CONSUMER],
    faults: plan.faults,
    restartMs: RESTART_MS,
    main: (life) => mains.get(life.name)!(environmentOf(life, context)),
  });
  const start = (name: string, main: (env: Environment) => Promise<void>): void => {
    mains.set(name, main);
    members.start(name);
  };
  const operator = target.app('operator');
  const admin = await operator.client(context.client).admin();
  const wait = (ms: number): Promise<void> => sleep(target.clock, ms);

  await admin.createTopic(SOURCE, SOURCE_PARTITIONS);
  await admin.createTopic(TEMPORARY, partitions);
  const producing = target.app('p1');
  const producer = await recordedClient(producing.client(context.client), { recorder, process: 'p1' }).producer();
  const produce = async (flights: readonly Flight[]): Promise<void> => {
    for (const { key, value } of flights) await producer.send({ topic: SOURCE, key, value });
  };
  await produce(backlog);

  const settings = { sessionTimeoutMs, heartbeatIntervalMs: sessionTimeoutMs / 4, pollMs: POLL_MS };
  const places = new Places();
  const startConsumer = (process: string, at: Layout['source']): void => {
    start(process, (env) =>
      consume(env, { ...settings, ...at, onAssigned: places.noteOf(process) }, async (record) => {
        await env.wait(workMs.get(record.value) ?? 0);
        if (strategy.repeats === 'dropped') store.applyOnce(process, record);
        else store.apply(process, record);
      }),
    );
  };
  const workers = WORKERS.slice(0, partitions);
  for (const worker of workers) startConsumer(worker, LAYOUT.temporary);
  const hasShare = (worker: string): boolean => Math.abs(places.of(worker) - partitions / workers.length) < 1;
  await places.until(target.clock, () => workers.every(hasShare), POLL_MS / 2);
  start(DISPATCHER, (env) =>
    strategy.dispatch(
      env,
      { ...settings, ...LAYOUT.source, maxPollRecords: POLL_RECORDS },
      { topic: TEMPORARY, partitions },
    ),
  );

  const checkMs = CHECK_MS[target.kind];
  const drain = async (): Promise<void> => {
    let arriving: Promise<void> = Promise.resolve();
    await strategy.cutBack(LAYOUT, {
      admin,
      wait,
      checkMs,
      stopDispatcher: () => members.stop(DISPATCHER),
      stopWorkers: async () => {
        await Promise.all(workers.map((worker) => members.stop(worker)));
      },
      startOldConsumers: () => {
        startConsumer(OLD_CONSUMER, LAYOUT.source);
        arriving = produce(late);
      },
    });
    await arriving;
  };
  await drain();
  noteGoals(context, backlog, late);
  await members.stopFaults();
  await healAll(target, recorder);
  // Set when the temporary topic is drained and its consumers have stopped.
  let isDrained = false;
  const draining = untilNoLag({ admin, wait, checkMs }, LAYOUT.source).then(() => {
    isDrained = true;
  });
  await Promise.race([draining, wait(DRAIN_MS_MAX)]);
  if (isDrained) recorder.note(OLD_CONSUMER, { type: 'drained' });
  await members.stop(OLD_CONSUMER);
  await producer.close();
  await finalRead(target, recorder, [SOURCE, TEMPORARY], { client: context.client });
  await admin.close();
}

/** The environment of one incarnation of an application process. */
function environmentOf(life: Life, { recorder, client }: RunContext): Environment {
  const onHolding = (isHolding: boolean): void => {
    life.isBusy = isHolding;
  };
  return {
    client: recordedClient(life.app.client(client), { recorder, process: life.name, onHolding }),
    wait: (ms) => life.sleep(ms),
    step: () => life.step(),
    get isStopping() {
      return life.isStopping;
    },
  };
}

/** Records the goals that the plan reached. */
function noteGoals({ recorder }: RunContext, backlog: readonly Flight[], late: readonly Flight[]): void {
  const keys = new Set(backlog.map(({ key }) => key));
  if (keys.size < backlog.length) recorder.reach('one key twice in the backlog');
  if (late.some(({ key }) => keys.has(key))) recorder.reach('late record of a key of the backlog');
  const partitionOf = new Map<string, number>();
  for (const { data, phase } of recorder.operations) {
    if (data.type !== 'send' || phase !== 'ok' || data.topic !== TEMPORARY || data.key === null) continue;
    const { key, partition = -1 } = data;
    const known = partitionOf.get(key) ?? partition;
    if (known !== partition) return recorder.reach('one key in two partitions');
    partitionOf.set(key, partition);
  }
}
