/** A producer and the group `billing` on a simulated broker. No result depends on the machine's speed. */
import { Admin, type NewTopic } from '@mqlab/core/client/admin/admin.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { type SimTestCluster, withCluster } from '@mqlab/core/sim-cluster/test-cluster.ts';
import { QUICK_TRANSACTIONS } from '@mqlab/labs/kit/application/group-settings.ts';
import { nextOffsets } from '@mqlab/labs/kit/application/next-offsets.ts';
import { type Forecast, forecastOf } from '../forecast.ts';
import { type Reading, readGroup } from '../live/read-group.ts';
import { NO_GOAL, NOTHING_GIVEN } from './inputs.ts';

interface Behavior {
  /** The time per record, by topic. */
  readonly ms: Readonly<Record<string, number>>;
  readonly settings?: Readonly<Record<string, string | number>>;
  /** What it does with the key `poison`. Default: it hangs. */
  readonly pausesAtPoison?: boolean;
  /** It processes no record before it has this age. */
  readonly delayMs?: number;
  readonly restartsAtPoison?: boolean;
  readonly assigned?: readonly number[];
}

type Fields = (at: number) => { key?: string; value?: string; partition?: number; timestamp?: number };

export class SimulatedGroup {
  readonly cluster: SimTestCluster;
  readonly admin: Admin;
  readonly servers: { 'bootstrap.servers': string };
  produced = 0;
  processed = 0;
  isOver = false;
  readonly #producer: Producer<string, string>;

  constructor(cluster: SimTestCluster) {
    this.cluster = cluster;
    this.servers = { 'bootstrap.servers': cluster.bootstrap };
    this.admin = new Admin(cluster.ports, this.servers);
    this.#producer = new Producer(cluster.ports, this.servers);
  }

  async produce(topic: string, length: number, fields: Fields = () => ({}), producer = this.#producer): Promise<void> {
    await Promise.all(
      Array.from({ length }, (_, at) =>
        producer.send({ topic, key: `k${this.produced++}`, value: 'v', ...fields(at) }),
      ),
    );
  }

  async keepProducing(topic: string, perSecond: number, fields?: Fields): Promise<void> {
    for (; !this.isOver; await this.cluster.wait(1000)) void this.produce(topic, perSecond, fields);
  }

  async transactional(): Promise<Producer<string, string>> {
    const producer = new Producer<string, string>(this.cluster.ports, { ...this.servers, 'transactional.id': 'shop' });
    await producer.initTransactions();
    return producer;
  }

  /** Resolves once they have joined. */
  async start(count: number, behavior: Behavior): Promise<void> {
    for (let started = 0; started < count; started++) void this.#consume(behavior);
    await this.cluster.wait(3000);
  }

  async forecast(reading: Partial<Reading> = {}): Promise<Forecast> {
    const all = {
      ...NOTHING_GIVEN,
      group: 'billing',
      sampleSeconds: 15,
      mayExtend: false,
      onProgress() {},
      ...reading,
    };
    return forecastOf(await readGroup({ admin: this.admin, clock: this.cluster.ports.clock }, all), NO_GOAL);
  }

  /** Lets the group catch up, and returns the forecast's relative error. */
  async errorOf({ current, sampled }: Forecast): Promise<number> {
    const seconds = (): number => (this.cluster.ports.clock.now() - sampled!.endedAtMs) / 1000;
    while (this.produced > this.processed && seconds() < 500) await this.cluster.wait(130);
    return Math.abs(current.seconds / seconds() - 1);
  }

  async #consume(behavior: Behavior): Promise<void> {
    const { ms, settings, pausesAtPoison, restartsAtPoison, assigned } = behavior;
    const consumer = new Consumer(this.cluster.ports, {
      ...this.servers,
      'group.id': 'billing',
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': false,
      'isolation.level': 'read_committed',
      'max.poll.records': 50,
      ...settings,
    });
    if (assigned === undefined) consumer.subscribe(Object.keys(ms));
    else consumer.assign(assigned.map((partition) => ({ topic: Object.keys(ms)[0]!, partition })));
    while (!this.isOver) {
      const polled = await consumer.poll(1000);
      const poison = polled.find(({ key }) => key?.toString() === 'poison');
      const records = polled.filter(
        ({ partition, offset }) => partition !== poison?.partition || offset < poison.offset,
      );
      await this.cluster.wait(records.reduce((all, { topic }) => all + ms[topic]!, 0));
      if (behavior.delayMs !== undefined && records.length > 0)
        await this.cluster.wait(
          Math.max(0, records.at(-1)!.timestamp + behavior.delayMs - this.cluster.ports.clock.now()),
        );
      this.processed += records.length;
      if (records.length > 0) await consumer.commitSync(nextOffsets(records)).catch(() => {});
      if (poison !== undefined && restartsAtPoison) {
        await this.cluster.wait(4000);
        await consumer.close();
        return this.#consume(behavior);
      }
      if (poison !== undefined && !pausesAtPoison) return;
      if (poison !== undefined) consumer.pause([poison]);
    }
  }
}

export async function withGroup(
  topics: readonly NewTopic[],
  use: (group: SimulatedGroup) => Promise<void>,
): Promise<void> {
  const settings = {
    ...QUICK_TRANSACTIONS,
    'group.initial.rebalance.delay.ms': '200',
    'log.retention.check.interval.ms': '1000',
    'log.initial.task.delay.ms': '0',
    'log.cleaner.backoff.ms': '1000',
  };
  await withCluster(1, settings, async (cluster) => {
    const group = new SimulatedGroup(cluster);
    await group.admin.createTopics(topics);
    await use(group);
    group.isOver = true;
  });
}

/** Without the note that all remedies have. */
export const noteKinds = ({ notes }: Forecast): string[] =>
  notes.map(({ kind }) => kind).filter((kind) => kind !== 'no-downstream-limit');
