import { expect, test } from 'vitest';
import { Admin } from '../client/admin/admin.ts';
import { Producer } from '../client/producer/producer.ts';
import type { SimRandom } from '../ports/sim/random.ts';
import { recordsOf } from '../protocol/record.ts';
import { type SimTestCluster, withCluster } from './test-cluster.ts';

/**
 * Under seeded faults of all kinds, no record acknowledged with acks=all is lost, and the cluster recovers. MQLAB_SEED
 * replays one plan, and MQLAB_PLANS sets the number of plans.
 */
const SEED = process.env.MQLAB_SEED;
const PLANS = Number(process.env.MQLAB_PLANS ?? 10);
const FAULTS = 25;
const PAUSE_MS_MAX = 700;
const PARTITIONS = 4;
const RECOVERY_MS_MAX = 60_000;
const SETTINGS = {
  'broker.session.timeout.ms': '2000',
  'broker.heartbeat.interval.ms': '500',
  // Fsync every write, so that a power loss cannot lose acknowledged records.
  'log.flush.interval.messages': '1',
};

type Fault = (cluster: SimTestCluster, id: number, random: SimRandom) => void;

const another = ({ ids }: SimTestCluster, id: number): number => ids[(ids.indexOf(id) + 1) % ids.length]!;

const KINDS: Readonly<Record<string, Fault>> = {
  kill: (cluster, id) => cluster.kill(id),
  // Not awaited, because neither completes while the disk or the quorum is unavailable.
  stop: (cluster, id) => void cluster.stop(id),
  start: (cluster, id) => void cluster.start(id).catch(() => {}),
  powerCut: (cluster, id) => cluster.powerCut(id),
  pause: (cluster, id) => cluster.pause(id),
  resume: (cluster, id) => cluster.resume(id),
  cut: (cluster, id) => cluster.cut(id, another(cluster, id)),
  slow: (cluster, id, random) => cluster.slow(id, another(cluster, id), { latencyMs: random.integer(300) }),
  mend: (cluster, id) => cluster.mend(id, another(cluster, id)),
  setClock: (cluster, id, random) => cluster.setClock(id, { skewMs: random.integer(20_000) - 10_000 }),
  fillDisk: (cluster, id) => cluster.fillDisk(id),
  failDisk: (cluster, id, random) => cluster.failDisk(id, (['logs', 'metadata', 'all'] as const)[random.integer(3)]!),
  limitHandles: (cluster, id, random) => cluster.limitHandles(id, random.integer(40)),
};

interface Acknowledged {
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
}

/** Sends to all partitions until it is stopped. */
class Writer {
  readonly acknowledged: Acknowledged[] = [];
  private isEnding = false;
  private readonly done: Promise<void>;

  constructor(cluster: SimTestCluster, random: SimRandom) {
    this.done = this.write(cluster, random);
  }

  end(): Promise<void> {
    this.isEnding = true;
    return this.done;
  }

  private async write({ ports, bootstrap, wait }: SimTestCluster, random: SimRandom): Promise<void> {
    const producer = new Producer(ports, { 'bootstrap.servers': bootstrap, 'linger.ms': 0 });
    for (let round = 0; !this.isEnding; round++) {
      const sends = Array.from({ length: PARTITIONS }, async (_, partition) => {
        const value = `${round}`;
        const { offset } = await producer.send({ topic: 't', partition, value });
        this.acknowledged.push({ partition, offset: Number(offset), value });
      });
      // A send fails if the cluster is unreachable for longer than delivery.timeout.ms.
      await Promise.allSettled(sends);
      await wait(random.integer(60));
    }
    await producer.close();
  }
}

function storedIn(cluster: SimTestCluster, partition: number): Map<number, string> {
  const found = new Map<number, string>();
  for (const id of cluster.ids) {
    const log = cluster
      .broker(id)
      .inspect()
      .partitions()
      .find((each) => each.topic === 't' && each.partition === partition && each.isLeader);
    for (const batch of log?.stored(0, log.logEndOffset) ?? []) {
      for (const { offset, value } of recordsOf(batch)) found.set(offset, String(value));
    }
  }
  return found;
}

async function run(seed: number): Promise<void> {
  const faults: string[] = [];
  const use = async (cluster: SimTestCluster): Promise<void> => {
    const random = cluster.world.random('faults');
    const admin = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
    const configs = { 'min.insync.replicas': '2' };
    await admin.createTopics([{ name: 't', partitions: PARTITIONS, replicationFactor: 3, configs }]);
    await admin.close();
    const writer = new Writer(cluster, cluster.world.random('writer'));
    const kinds = Object.keys(KINDS);
    for (let at = 0; at < FAULTS; at++) {
      await cluster.wait(random.integer(PAUSE_MS_MAX));
      const [kind, id] = [kinds[random.integer(kinds.length)]!, cluster.ids[random.integer(cluster.ids.length)]!];
      faults.push(`${cluster.world.timeMs.toFixed(0)} ${kind} ${id}`);
      KINDS[kind]!(cluster, id, random);
    }
    await cluster.recover(RECOVERY_MS_MAX);
    await writer.end();
    expect(writer.acknowledged.length).toBeGreaterThan(PARTITIONS);
    const stored = Array.from({ length: PARTITIONS }, (_, partition) => storedIn(cluster, partition));
    const lost = writer.acknowledged.filter(({ partition, offset, value }) => stored[partition]!.get(offset) !== value);
    expect(lost).toEqual([]);
  };
  // Every second plan has dedicated controllers.
  await withCluster(3, SETTINGS, use, { seed, controllers: seed % 2 === 0 ? 3 : 0 }).catch((error: unknown) => {
    const again = `MQLAB_SEED=${seed} npm test -- core/sim-cluster/any-faults`;
    throw new Error(`seed ${seed}: ${faults.join(', ')}; again with ${again}`, { cause: error });
  });
}

test('a cluster loses no acknowledged record and recovers under random faults', async () => {
  const seeds = SEED === undefined ? Array.from({ length: PLANS }, (_, at) => at + 1) : [Number(SEED)];
  for (const seed of seeds) await run(seed);
}, 600_000);
