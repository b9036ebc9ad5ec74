/**
 * One run: a group consumes two partitions while members join, leave, pause and crash. The topic is then read again.
 *
 * Invariant: members are real, or manually assigned if the scenario says so. Ownership is what the client reported to
 * the application. A revocation is recorded when the application releases the partition.
 */
import { finalRead } from '../../kit/application/finish-run.ts';
import { flightsOf } from '../../kit/application/flights.ts';
import { linkPoll } from '../../kit/application/linked-clients.ts';
import { type Life, Members } from '../../kit/application/members.ts';
import { endCall } from '../../kit/application/recorded-send.ts';
import { fillTopic } from '../../kit/application/send-flights.ts';
import { WorkInHand } from '../../kit/application/work-in-hand.ts';
import type { ConsumerDriver, ConsumerSettings } from '../../kit/drivers/driver.ts';
import type { SeenRecord, TopicPartition } from '../../kit/history/history.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { Application, Worker } from './app/team.ts';
import { PARTITIONS, type RebalancePlan } from './plan.ts';

const TOPIC = 'flights';
const GROUP = 'departures';

export const GOALS = {
  moved: 'a partition moved while its records were in hand',
  idle: 'a member without a partition',
  employed: 'an idle member got a partition',
  again: 'delivered again',
  refused: 'a commit was refused',
} as const;

interface Pace {
  readonly unitMs: number;
  readonly restartMs: number;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly maxPollIntervalMs: number;
  readonly quietMsMax: number;
}

const REAL: Pace = {
  unitMs: 100,
  restartMs: 20,
  sessionTimeoutMs: 4000,
  heartbeatIntervalMs: 100,
  maxPollIntervalMs: 1000,
  quietMsMax: 12_000,
};
export const PACES: Readonly<Record<RunContext['target']['kind'], Pace>> = {
  sim: { ...REAL, sessionTimeoutMs: 500, quietMsMax: 10_000 },
  local: REAL,
  external: { ...REAL, sessionTimeoutMs: 6000 },
};
export const DRAIN_MS_MAX = 60_000;
const LOOK_MS = 20;

type MakeApplication = (consumer: () => ConsumerDriver, worker: Worker) => Application;

export interface RunSettings {
  readonly application: MakeApplication;
  /** Manual assignment: a supervisor gives all partitions to one consumer, and to another if the first goes silent. */
  readonly byHand?: boolean;
}

export async function runRebalance(plan: RebalancePlan, settings: RunSettings, context: RunContext): Promise<void> {
  const { target, recorder, client, input } = context;
  const pace = PACES[target.kind];
  const topic = TOPIC;
  const flights = flightsOf(plan.records, input).map((flight, at) => {
    return { topic, partition: plan.records[at]!.partition, ...flight };
  });
  const ends = await fillTopic(context, topic, PARTITIONS, flights);

  const workMs = new Map(flights.map(({ value }, at) => [value, plan.records[at]!.units * pace.unitMs]));
  const group = new Group(context, { topic, group: GROUP, plan, byHand: settings.byHand === true });
  let hangMs = (plan.hangUnits ?? 0) * pace.unitMs;
  const members = new Members(context, {
    names: ['c1', 'c2', 'c3'],
    faults: plan.faults,
    stepsOf: 'run',
    restartMs: pace.restartMs,
    lookMs: LOOK_MS,
    holds: (life) => group.inHand.of(life).size > 0,
    standbyOf: (name) => (settings.byHand === true && name === 'c1' ? 'c2' : null),
    main: (life) => {
      const worker: Worker = {
        get isStopping() {
          return life.isStopping;
        },
        work: (record) => {
          const hangs = life.name === 'c1' ? hangMs : 0;
          hangMs -= hangs;
          return group.inHand.work(life, record, workMs.get(record.value)! + hangs);
        },
      };
      return group.join(life, (consumer) => settings.application(consumer, worker));
    },
  });
  members.start('c1');
  const isDone = (): boolean =>
    members.lives.length > 0 &&
    // A member that just joined may still get redelivered records.
    members.lives.every((life) => !life.isStopping && life.rounds >= 2 && !group.isBusy(life)) &&
    [...ends].every(([partition, end]) => (group.committed.get(partition) ?? 0) >= end);
  await members.finish(isDone, pace.quietMsMax, pace.quietMsMax);
  await finalRead(target, recorder, [topic], { client });
}

interface GroupSettings {
  readonly topic: string;
  readonly group: string;
  readonly plan: RebalancePlan;
  readonly byHand: boolean;
}

/** A member's view of its assignment. */
interface Place {
  owns: number;
  /** The last assignment was empty. */
  isWithout: boolean;
  readonly application: Application;
}

/** The group as its members see it. */
class Group {
  readonly #context: RunContext;
  readonly #settings: GroupSettings;
  readonly #places = new WeakMap<Life, Place>();
  readonly inHand: WorkInHand;
  /** By partition. */
  readonly committed = new Map<number, number>();
  #term = 0;

  constructor(context: RunContext, settings: GroupSettings) {
    this.#context = context;
    this.#settings = settings;
    this.inHand = new WorkInHand(context, () => this.#reach(GOALS.again));
  }

  isBusy(life: Life): boolean {
    return this.#places.get(life)?.application.isBusy ?? true;
  }

  /** Runs one incarnation of a member, from joining to its graceful shutdown. */
  async join(life: Life, make: (consumer: () => ConsumerDriver) => Application): Promise<void> {
    let consumer: ConsumerDriver | null = null;
    const application = make(() => consumer!);
    const place: Place = { owns: 0, isWithout: false, application };
    this.#places.set(life, place);
    const opened = await life.app.client(this.#context.client).consumer(this.#consumerSettings(life, place));
    consumer = this.#linked(opened, life);
    if (this.#settings.byHand) this.#assigned(life, place, this.#allPartitions(), ++this.#term);
    await application.run();
  }

  #reach(goal: string): void {
    this.#context.recorder.reach(goal);
  }

  #allPartitions(): TopicPartition[] {
    const { topic } = this.#settings;
    return Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition }));
  }

  #consumerSettings(life: Life, place: Place): ConsumerSettings {
    const { group, topic, plan, byHand } = this.#settings;
    const { target, client } = this.#context;
    const { sessionTimeoutMs, heartbeatIntervalMs, maxPollIntervalMs } = PACES[target.kind];
    const common = { group, fromBeginning: true, autoCommit: false, maxPollRecords: plan.pollRecordsMax };
    if (byHand) return { ...common, partitions: this.#allPartitions() };
    return {
      ...common,
      topics: [topic],
      // An idle fetch blocks heartbeats in kafkajs, so a shorter session would expire.
      ...(client === 'kafkajs' ? {} : { sessionTimeoutMs, heartbeatIntervalMs }),
      maxPollIntervalMs,
      assignor: plan.assignor,
      onAssigned: (partitions, generation) => this.#assigned(life, place, partitions, generation),
      onRevoked: (partitions, generation) => this.#revoked(life, place, partitions, generation),
    };
  }

  #assigned(life: Life, place: Place, partitions: readonly TopicPartition[], generation: number): void {
    if (!life.isCurrent) return;
    const { group } = this.#settings;
    this.#context.recorder.note(life.name, { type: 'assign', group, generation, partitions });
    place.owns += partitions.length;
    if (place.owns === 0) this.#reach(GOALS.idle);
    else if (place.isWithout) this.#reach(GOALS.employed);
    place.isWithout = place.owns === 0;
  }

  async #revoked(life: Life, place: Place, partitions: readonly TopicPartition[], generation: number): Promise<void> {
    if (!life.isCurrent) return;
    const inHand = this.inHand.of(life);
    const isGoing = ({ partition }: SeenRecord): boolean => partitions.some((one) => one.partition === partition);
    const going = [...inHand.values()].filter(isGoing);
    if (going.length > 0) this.#reach(GOALS.moved);
    await place.application.revoked(partitions);
    if (!life.isCurrent) return;
    place.owns -= partitions.length;
    for (const { value } of going) inHand.delete(value);
    const { group } = this.#settings;
    this.#context.recorder.note(life.name, { type: 'revoke', group, generation, partitions });
  }

  /** Records each commit with its generation, for the fencing checks. */
  #linked(consumer: ConsumerDriver, life: Life): ConsumerDriver {
    const { recorder } = this.#context;
    const { group } = this.#settings;
    return {
      ...consumer,
      get generation() {
        return consumer.generation;
      },
      poll: linkPoll((maxWaitMs) => consumer.poll(maxWaitMs), life, {
        recorder,
        onPolled: (records) => this.inHand.take(life, records),
      }),
      commit: async (offsets) => {
        const { generation } = consumer;
        const calls = offsets.map((at) => recorder.invoke(life.name, { type: 'commit', group, generation, ...at }));
        const answer = await consumer.commit(offsets);
        await life.goOn();
        for (const call of calls) endCall(recorder, call, answer);
        if (answer.outcome === 'fail') this.#reach(GOALS.refused);
        if (answer.outcome !== 'ok') return answer;
        for (const { partition, offset } of offsets) this.committed.set(partition, offset);
        await life.step();
        return answer;
      },
    };
  }
}
