/**
 * Runs one storage plan (`storage-plan.ts`) on a simulated cluster, and checks after each outage:
 *
 * | violation | meaning |
 * |---|---|
 * | LOST-WRITE | a replica lacks an acknowledged record that was not in a damaged segment |
 * | OFFSET-REUSED | an offset was acknowledged twice |
 * | UNREADABLE | a segment has a partial or corrupt batch |
 * | LIVENESS | the cluster does not recover |
 *
 * The invariants of `cluster-invariants.ts` are checked after every step too.
 */
import { Admin } from '../client/admin/admin.ts';
import { Producer } from '../client/producer/producer.ts';
import { ELR_FEATURE } from '../controller/eligible-leaders.ts';
import { scanBatches } from '../log/batch-scan.ts';
import { SimWorld } from '../ports/sim/world.ts';
import { recordsOf } from '../protocol/record.ts';
import { messageOf } from '../support/errors.ts';
import { INVARIANT_NAMES } from './cluster-invariants.ts';
import type { OffsetRange } from './disk-damage.ts';
import { drawStoragePlan, type Episode, type Policy, type StoragePlan } from './storage-plan.ts';
import { type SimTestCluster, withCluster } from './test-cluster.ts';

interface StorageViolation {
  readonly name: string;
  readonly text: string;
}

const TOPIC = 't';
const RECORDS_PER_EPISODE = 24;
const RECORD_INTERVAL_MS = 30;
/** Overwritten again and again, so that compaction leaves gaps. Every other key is written once. */
const HOT_KEY = 'hot';
const CLEANING_MS = 400;
const SETTINGS = {
  'broker.session.timeout.ms': '1500',
  'broker.heartbeat.interval.ms': '400',
  'log.cleaner.backoff.ms': '100',
  'log.retention.check.interval.ms': '200',
};
const TOPIC_CONFIGS = { 'segment.ms': '150', 'index.interval.bytes': '100', 'min.cleanable.dirty.ratio': '0.01' };
const VIOLATION_NAMES = ['LOST-WRITE', 'OFFSET-REUSED', 'UNREADABLE', ...INVARIANT_NAMES];

export function storagePlanOf(seed: number): StoragePlan {
  return drawStoragePlan(new SimWorld({ seed }).random('storage plan'));
}

/** The first violation in the plan of this seed; null if there is none. */
export async function searchStorage(seed: number): Promise<StorageViolation | null> {
  const plan = storagePlanOf(seed);
  const use = (cluster: SimTestCluster): Promise<void> => new StorageRun(cluster, plan).run();
  try {
    await withCluster(plan.brokers, SETTINGS, use, { seed, controllers: plan.controllers });
    return null;
  } catch (error) {
    const text = messageOf(error);
    const name = VIOLATION_NAMES.find((each) => text.startsWith(`${each}:`));
    return { name: name ?? (text.startsWith('the cluster does not recover') ? 'LIVENESS' : 'ERROR'), text };
  }
}

class StorageRun {
  readonly #cluster: SimTestCluster;
  readonly #plan: StoragePlan;
  readonly #brokers: readonly number[];
  /** The key of each acknowledged offset. */
  readonly #acknowledged = new Map<number, string>();
  readonly #destroyed: OffsetRange[] = [];
  #wasCompacted = false;

  constructor(cluster: SimTestCluster, plan: StoragePlan) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#brokers = cluster.ids.slice(0, plan.brokers);
  }

  async run(): Promise<void> {
    const { minInSync, isElrEnabled, episodes } = this.#plan;
    await this.#administer(async (admin) => {
      if (!isElrEnabled) await admin.updateFeatures([{ name: ELR_FEATURE, level: 0, type: 'safe-downgrade' }]);
      const configs = { ...TOPIC_CONFIGS, 'min.insync.replicas': String(minInSync) };
      await admin.createTopics([{ name: TOPIC, assignments: [this.#brokers], configs }]);
    });
    for (const episode of episodes) {
      await this.#setPolicy(episode.policies[0]);
      await this.#write(RECORDS_PER_EPISODE);
      await this.#setPolicy(episode.policies[1]);
      await this.#write(1);
      await this.#cluster.recover();
      await this.#bringDown(episode);
      await this.#damage(episode);
      await this.#bringUp(episode);
      await this.#write(1);
      await this.#cluster.wait(CLEANING_MS);
      await this.#cluster.recover();
      for (const id of this.#brokers) this.#check(id);
    }
  }

  async #administer(use: (admin: Admin) => Promise<unknown>): Promise<void> {
    const admin = new Admin(this.#cluster.ports, { 'bootstrap.servers': this.#cluster.bootstrap });
    await use(admin);
    await admin.close();
  }

  async #setPolicy(value: Policy): Promise<void> {
    this.#wasCompacted ||= value === 'compact';
    const changes = [{ name: 'cleanup.policy', operation: 'set', value }] as const;
    await this.#administer((admin) => admin.incrementalAlterConfigs([{ type: 'topic', name: TOPIC, changes }]));
  }

  async #write(count: number): Promise<void> {
    const { ports, bootstrap, wait } = this.#cluster;
    const producer = new Producer(ports, { 'bootstrap.servers': bootstrap, 'linger.ms': 0 });
    for (let at = 0; at < count; at++) {
      const key = ports.random.integer(2) === 0 ? HOT_KEY : `k${this.#acknowledged.size}`;
      const offset = Number((await producer.send({ topic: TOPIC, key, value: 'v' })).offset);
      if (this.#acknowledged.has(offset)) throw new Error(`OFFSET-REUSED: offset ${offset} was acknowledged twice`);
      this.#acknowledged.set(offset, key);
      await wait(RECORD_INTERVAL_MS);
    }
    await producer.close();
  }

  async #bringDown({ outage, victim }: Episode): Promise<void> {
    const cluster = this.#cluster;
    const others = this.#brokers.filter((id) => id !== victim);
    switch (outage) {
      case 'stop':
        return cluster.stop(victim);
      case 'kill':
        return cluster.kill(victim);
      case 'power-cut':
        return cluster.powerCut(victim);
      case 'stop-all':
        return cluster.stopAll();
      case 'kill-all':
        for (const id of cluster.ids) cluster.kill(id);
        return;
      case 'stop-all-lagging':
        await cluster.stop(others[0]);
        await this.#write(RECORDS_PER_EPISODE / 4);
        return cluster.stopAll();
      case 'last-standing':
        for (const id of others) await cluster.stop(id);
        return cluster.powerCut(victim);
    }
  }

  async #damage({ victim, damage }: Episode): Promise<void> {
    if (damage === 'none') return;
    if (damage === 'empty-disk') return this.#cluster.replaceDisk(victim);
    const range = await this.#cluster.damageLog(victim, `${TOPIC}-0`, damage);
    // A follower fetches only what follows its log end offset, so a hole in an old segment stays.
    if (damage.endsWith('old-segment')) this.#destroyed.push(range);
    else if (this.#plan.brokers === 1) this.#destroyed.push({ ...range, until: Math.min(range.until, this.#end) });
  }

  get #end(): number {
    return Math.max(...this.#acknowledged.keys()) + 1;
  }

  async #bringUp({ outage, victim }: Episode): Promise<void> {
    const cluster = this.#cluster;
    if (outage === 'last-standing') await cluster.start(victim);
    await Promise.all(
      cluster.ids.map(async (id) => {
        await cluster.wait(cluster.ports.random.integer(1500));
        await cluster.start(id);
      }),
    );
    await cluster.recover();
  }

  #check(id: number): void {
    const { files } = this.#cluster.node(id).process.ports;
    const directory = `/data/${TOPIC}-0`;
    const stored = new Map<number, string>();
    for (const { name } of files.list(directory).filter((entry) => entry.name.endsWith('.log'))) {
      const file = files.open(`${directory}/${name}`, 'read');
      const { problem } = scanBatches(file, 0, 0, (batch) => {
        for (const { offset, key } of recordsOf(batch)) stored.set(offset, String(key));
      });
      file.close();
      if (problem !== null) throw new Error(`UNREADABLE: ${name} on broker ${id}: ${problem}`);
    }
    for (const [offset, key] of this.#acknowledged) {
      if (stored.get(offset) === key || (key === HOT_KEY && this.#wasCompacted)) continue;
      if (this.#destroyed.some(({ from, until }) => offset >= from && offset < until)) continue;
      throw new Error(`LOST-WRITE: broker ${id} lacks offset ${offset}\n${this.#cluster.lastLines()}`);
    }
  }
}
