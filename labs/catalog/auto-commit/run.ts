/**
 * One run: fills a topic, runs the consumer under faults, and reads the topic again.
 *
 * The commits in the history are those that the broker stored. In the simulator, the client keeps its default interval
 * of 5 s.
 */
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { type CommitWatch, watchCommits } from '../../kit/application/commit-watch.ts';
import { finalRead } from '../../kit/application/finish-run.ts';
import { flightsOf } from '../../kit/application/flights.ts';
import { linkPoll, type PollLink } from '../../kit/application/linked-clients.ts';
import { type Life, Members } from '../../kit/application/members.ts';
import { fillTopic } from '../../kit/application/send-flights.ts';
import { WorkInHand } from '../../kit/application/work-in-hand.ts';
import type { ConsumerDriver, ConsumerSettings } from '../../kit/drivers/driver.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { CommittingConsumer } from './app/commit-calls.ts';
import type { Pace, Worker } from './app/worker.ts';
import type { CommitPlan } from './plan.ts';

const TOPIC = 'flights';
const GROUP = 'departures';

export const GOALS = {
  held: 'ended with records in hand',
  early: 'the broker stored a commit of records without effect',
  again: 'delivered again',
  lostCall: 'a commit call failed',
} as const;

interface RunPace extends Pace {
  readonly unitMs: number;
  readonly restartMs: number;
  /** Omitted settings keep the client's defaults. */
  readonly client: Pick<ConsumerSettings, 'autoCommitIntervalMs' | 'sessionTimeoutMs' | 'heartbeatIntervalMs'>;
  readonly quietMsMax: number;
}

export const PACES: Readonly<Record<RunContext['target']['kind'], RunPace>> = {
  sim: {
    unitMs: 1000,
    pollMs: 1000,
    restartMs: 100,
    // Default auto-commit. The short session timeout only speeds up the restart.
    client: { sessionTimeoutMs: 2000, heartbeatIntervalMs: 600 },
    quietMsMax: 120_000,
  },
  local: {
    unitMs: 60,
    pollMs: 50,
    restartMs: 10,
    client: { autoCommitIntervalMs: 150, sessionTimeoutMs: 800, heartbeatIntervalMs: 200 },
    quietMsMax: 15_000,
  },
  external: {
    unitMs: 60,
    pollMs: 50,
    restartMs: 10,
    client: { autoCommitIntervalMs: 150, sessionTimeoutMs: 6000, heartbeatIntervalMs: 500 },
    quietMsMax: 30_000,
  },
};
export const DRAIN_MS_MAX = 240_000;
const LOOK_UNITS = 1 / 6;

/** `driven` runs on any client. `calling` needs commitSync and commitAsync of the mqlab client. */
export type Application =
  | {
      readonly kind: 'driven';
      readonly autoCommit: boolean;
      readonly main: (consumer: ConsumerDriver, worker: Worker, pace: Pace) => Promise<void>;
    }
  | {
      readonly kind: 'calling';
      readonly main: (consumer: CommittingConsumer, worker: Worker, pace: Pace) => Promise<void>;
    };

export async function runAutoCommit(plan: CommitPlan, application: Application, context: RunContext): Promise<void> {
  const { target, recorder, client } = context;
  const pace = PACES[target.kind];
  const inHand = new WorkInHand(context, () => recorder.reach(GOALS.again));
  const noteHeld = (life: Life): void => {
    if (inHand.of(life).size > 0) recorder.reach(GOALS.held);
  };
  const workMs = new Map<string, number>();
  let committed = 0;

  const members = new Members(context, {
    names: ['c1'],
    faults: plan.faults,
    stepsOf: 'run',
    restartMs: pace.restartMs,
    lookMs: pace.unitMs * LOOK_UNITS,
    holds: (life) => inHand.of(life).size > 0 || committed < inHand.polledCount,
    on: { 'crash-app': noteHeld },
    ended: (life, how) => {
      if (how !== 'stopped') return;
      noteHeld(life);
      recorder.note(life.name, { type: 'store', text: 'ended in order' });
    },
    main: async (life) => {
      const worker: Worker = {
        get isStopping() {
          return life.isStopping;
        },
        work: (record) => inHand.work(life, record, workMs.get(record.value)!),
      };
      const link: PollLink = { recorder, onPolled: (records) => inHand.take(life, records) };
      if (application.kind === 'driven') {
        const consumer = await openDriven(plan, context, life, application.autoCommit);
        const poll = linkPoll((maxWaitMs) => consumer.poll(maxWaitMs), life, link);
        await application.main({ ...consumer, poll }, worker, pace);
      } else {
        await application.main(
          openCalling(plan, context, life, link, () => recorder.reach(GOALS.lostCall)),
          worker,
          pace,
        );
      }
    },
  });

  const flights = flightsOf(plan.records, context.input);
  for (const [at, { value }] of flights.entries()) workMs.set(value, plan.records[at]!.units * pace.unitMs);
  const records = flights.map((flight) => ({ topic: TOPIC, partition: 0, ...flight }));
  // An offset fetch creates the offsets topic before it is watched.
  const ends = await fillTopic(context, TOPIC, 1, records, (admin) => admin.committed(GROUP, TOPIC));
  const end = ends.get(0)!;
  const watch = await watchStored(context, (offset) => {
    committed = Math.max(committed, offset);
    const held = members.lives.flatMap((life) => [...inHand.of(life).values()]);
    if (held.some((record) => record.offset < offset)) recorder.reach(GOALS.early);
    members.step();
  });

  members.start('c1');
  /** The application has finished everything that it will ever receive. */
  const isDone = (): boolean => {
    const [life] = members.lives;
    if (life === undefined || life.isStopping || inHand.of(life).size > 0) return false;
    return inHand.doneCount === plan.records.length || committed >= end;
  };
  await members.finish(isDone, pace.quietMsMax, pace.quietMsMax);
  await watch.close();
  await finalRead(target, recorder, [TOPIC], { client });
}

/** Records all commits of the group. */
function watchStored({ target, recorder }: RunContext, onCommit: (offset: number) => void): Promise<CommitWatch> {
  // A separate host, which no fault affects.
  const { ports } = target.app('broker log');
  return watchCommits(ports, target.bootstrap, ({ group, topic, partition, offset }) => {
    if (group !== GROUP || topic !== TOPIC) return;
    recorder.note('broker', { type: 'commit', group, topic, partition, offset });
    onCommit(offset);
  });
}

function openDriven(
  { pollRecordsMax }: CommitPlan,
  { target, client }: RunContext,
  life: Life,
  autoCommit: boolean,
): Promise<ConsumerDriver> {
  const { autoCommitIntervalMs, ...session } = PACES[target.kind].client;
  return life.app.client(client).consumer({
    group: GROUP,
    topics: [TOPIC],
    fromBeginning: true,
    maxPollRecords: pollRecordsMax,
    ...session,
    // Auto-commit is every client's default, so only disabling it is explicit.
    ...(autoCommit ? (autoCommitIntervalMs === undefined ? {} : { autoCommitIntervalMs }) : { autoCommit: false }),
  });
}

/** Uses the mqlab consumer directly. Simulator only, where a crash closes its connections. */
function openCalling(
  { pollRecordsMax }: CommitPlan,
  { target, recorder }: RunContext,
  life: Life,
  link: PollLink,
  onFailed: () => void,
): CommittingConsumer {
  const { sessionTimeoutMs, heartbeatIntervalMs } = PACES[target.kind].client;
  const text = (_topic: string, data: Buffer): string => data.toString();
  const consumer = new Consumer<string, string>(
    life.app.ports,
    {
      'bootstrap.servers': target.bootstrap,
      'group.id': GROUP,
      'enable.auto.commit': false,
      'auto.offset.reset': 'earliest',
      'max.poll.records': pollRecordsMax,
      'session.timeout.ms': sessionTimeoutMs,
      'heartbeat.interval.ms': heartbeatIntervalMs,
    },
    { keyDeserializer: text, valueDeserializer: text },
  );
  consumer.subscribe([TOPIC]);
  const poll = async (timeoutMs: number) =>
    (await consumer.poll(timeoutMs)).map(({ topic, partition, offset, key, value }) => {
      return { topic, partition, offset, key, value: value ?? '' };
    });
  return {
    poll: linkPoll(poll, life, link),
    commitSync: async (offsets) => {
      const call = recorder.invoke('c1', { type: 'store', text: `commitSync(${offsets?.[0]?.offset ?? ''})` });
      await life.step();
      try {
        await consumer.commitSync(offsets);
        recorder.ok(call);
      } catch (error) {
        recorder.info(call, (error as Error).message);
        onFailed();
      }
    },
    commitAsync: () => {
      const call = recorder.invoke('c1', { type: 'store', text: 'commitAsync()' });
      consumer.commitAsync(null, (error) => {
        if (error === null) recorder.ok(call);
        else {
          recorder.info(call, error.kind);
          onFailed();
        }
        void life.step();
      });
      void life.step();
    },
    close: () => consumer.close(),
  };
}
