// After any mix of group, offset and transaction operations, a restart changes nothing that clients can see.
// MQLAB_SEED replays one plan, and MQLAB_PLANS sets the number of plans.
import { expect, test } from 'vitest';
import { SimWorld } from '../../ports/sim/world.ts';
import { IncrementalAlterConfigs } from '../../protocol/messages/44-incremental-alter-configs.ts';
import { type SimTestCluster, withCluster } from '../../sim-cluster/test-cluster.ts';
import { Coordinators, TOPICS } from './coordinators.ts';
import { CLASSIC_REBALANCE_TIMEOUT_MS, SESSION_TIMEOUT_MS } from './members.ts';
import { OPERATION_NAMES, type OperationName, Operations } from './operations.ts';
import { type VisibleState, visibleState } from './visible-state.ts';

const SEED = process.env.MQLAB_SEED;
const PLANS = Number(process.env.MQLAB_PLANS ?? 12);
const RESTARTS = 6;
const BURSTS_PER_RESTART = 10;
const TOPIC_RESOURCE = 2;

/**
 * Every expiry check has this interval, counted from the broker's start. Operations take a fraction of it and a sleep
 * takes exactly one, so nothing expires between the two states that are compared.
 */
const PERIOD_MS = 60_000;

function settingsOf(brokers: number): Record<string, string> {
  const settings = {
    'offsets.topic.num.partitions': 1,
    'offsets.topic.replication.factor': brokers,
    'transaction.state.log.num.partitions': 1,
    'transaction.state.log.replication.factor': brokers,
    'share.coordinator.state.topic.num.partitions': 1,
    'offsets.retention.minutes': 1,
    'offsets.retention.check.interval.ms': PERIOD_MS,
    'transactional.id.expiration.ms': PERIOD_MS,
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': PERIOD_MS,
    'transaction.remove.expired.transaction.cleanup.interval.ms': PERIOD_MS,
    'group.consumer.session.timeout.ms': SESSION_TIMEOUT_MS,
    'group.share.session.timeout.ms': SESSION_TIMEOUT_MS,
    'group.initial.rebalance.delay.ms': 0,
    'log.cleaner.backoff.ms': 500,
  };
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]));
}

async function compactEagerly(coordinators: Coordinators): Promise<void> {
  const eager = { 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '1000' };
  const configs = Object.entries(eager).map(([name, value]) => ({ name, value, configOperation: 0 }));
  const resources = ['__consumer_offsets', '__transaction_state'].map((resourceName) => ({
    resourceType: TOPIC_RESOURCE,
    resourceName,
    configs,
  }));
  const { responses } = await coordinators.send('group', IncrementalAlterConfigs, { resources, validateOnly: false });
  expect(responses.map(({ errorCode }) => errorCode)).toEqual([0, 0]);
}

async function restart(cluster: SimTestCluster, how: 'stop' | 'kill'): Promise<void> {
  if (how === 'stop') await cluster.stopAll();
  else for (const id of cluster.ids) cluster.kill(id);
  await cluster.startAll();
}

function stored({ groups, offsets, transactions }: VisibleState, transient: readonly string[]) {
  return { groups: Object.entries(groups).filter(([groupId]) => !transient.includes(groupId)), offsets, transactions };
}

async function runPlan(seed: number, cluster: SimTestCluster): Promise<ReadonlySet<OperationName>> {
  const coordinators = new Coordinators(cluster);
  const operations = new Operations(coordinators, new SimWorld({ seed }).random('operations'));
  const { history } = operations;
  for (const name of TOPICS) await operations.createTopic(name);
  await visibleState(coordinators);
  if (operations.pick([true, false])) await compactEagerly(coordinators);
  for (let restarts = 0; restarts < RESTARTS; restarts++) {
    const sleepAt = operations.pick([-1, -1, -1, BURSTS_PER_RESTART / 2, BURSTS_PER_RESTART - 1]);
    for (let burst = 0; burst < BURSTS_PER_RESTART; burst++) {
      await Promise.all(Array.from({ length: operations.pick([1, 1, 2, 4]) }, () => operations.runOne()));
      history.push(burst === sleepAt ? 'sleep' : '');
      if (burst === sleepAt) await cluster.wait(PERIOD_MS);
    }
    // Rebalances, markers and compaction complete.
    await cluster.wait(5 * CLASSIC_REBALANCE_TIMEOUT_MS);
    const before = await visibleState(coordinators);
    const how = operations.pick(['stop', 'kill']);
    history.push(how);
    await restart(cluster, how);
    const after = await visibleState(coordinators);
    const replay = `replay: MQLAB_SEED=${seed} npm test -- core/test/restart`;
    expect(stored(after, before.transient), `${history.join('\n')}\n${replay}\n`).toEqual(
      stored(before, before.transient),
    );
  }
  return operations.succeeded;
}

test('groups, offsets and transactions are the same after a restart as before it', async () => {
  const succeeded = new Set<OperationName>();
  for (const seed of SEED === undefined ? Array.from({ length: PLANS }, (_, at) => at + 1) : [Number(SEED)]) {
    // With replicas, a record is committed some time after its append, and other requests arrive in between.
    const brokers = seed % 3 === 0 ? 3 : 1;
    const run = async (cluster: SimTestCluster): Promise<void> => {
      for (const name of await runPlan(seed, cluster)) succeeded.add(name);
    };
    await withCluster(brokers, settingsOf(brokers), run, { seed });
  }
  if (SEED === undefined) expect([...succeeded].sort()).toEqual([...OPERATION_NAMES].sort());
}, 3_600_000);
