import { expect, test } from 'vitest';
import { formatLogDir, votersText } from '../../local-cluster/cluster-layout.ts';
import type { SimProcess } from '../../ports/sim/process.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { startNode } from '../../sim-cluster/start-node.ts';
import { type SimTestCluster, withBroker, withCluster } from '../../sim-cluster/test-cluster.ts';

/** A misconfigured node fails to start with a message that names the cause, and other nodes are unaffected. */
const CLUSTER = { 'initial.broker.registration.timeout.ms': '4000' };
const STARTED = 'it started';
const STATE_FILE = '/data/__cluster_metadata-0/quorum-state';

/** Starts a broker that the test cluster did not create, and returns the outcome. */
function startOn(process: SimProcess, settings: Readonly<Record<string, string>>): Promise<string> {
  return new Promise((resolve) => {
    process.spawn((ports) =>
      startNode(ports, { listeners: `PLAINTEXT://${process.name}:9092`, 'log.dirs': '/data', ...settings }).then(
        () => resolve(STARTED),
        (error: Error) => resolve(error.message),
      ),
    );
  });
}

/** The same, for a broker with this cluster's id. */
function join(
  { world, layout }: SimTestCluster,
  host: string,
  id: number,
  clusterId = layout.clusterId,
): Promise<string> {
  const process = world.process(host);
  formatLogDir(process.ports.files, '/data', clusterId, id);
  const settings = { ...CLUSTER, 'node.id': String(id), 'process.roles': 'broker' };
  return startOn(process, { ...settings, 'controller.quorum.voters': votersText(layout) });
}

test('a broker with another cluster id fails to register with INCONSISTENT_CLUSTER_ID', async () => {
  await withCluster(3, CLUSTER, async (cluster) => {
    expect(await join(cluster, 'stranger', 7, 'AnotherClusterAltogethA')).toMatch(
      /broker 7 of cluster AnotherClusterAltogethA failed to register: INCONSISTENT_CLUSTER_ID/,
    );
  });
});

test('a second broker with the id of a live broker is rejected, and the first keeps running', async () => {
  await withCluster(3, CLUSTER, async (cluster) => {
    expect(await join(cluster, 'first', 4)).toBe(STARTED);
    expect(await join(cluster, 'second', 4)).toMatch(
      /broker 4 .* failed to register within 4000 ms.*DUPLICATE_BROKER_REGISTRATION: another broker is registered with node.id 4/,
    );
    expect(cluster.world.process('first').alive).toBe(true);
  });
});

test('CreateTopics with replication factor 4 on three brokers returns INVALID_REPLICATION_FACTOR and names both numbers', async () => {
  await withCluster(3, CLUSTER, async (cluster) => {
    for (const id of cluster.ids) {
      const client = await cluster.connect(id);
      const topics = [{ name: 'wide', numPartitions: 1, replicationFactor: 4, assignments: [], configs: [] }];
      const response = await client.send(CreateTopics, { topics, timeoutMs: 1000, validateOnly: false });
      expect(response.topics[0]).toMatchObject({ errorCode: ErrorCode.INVALID_REPLICATION_FACTOR });
      expect(response.topics[0]!.errorMessage).toMatch(/4.*3/);
      client.close();
    }
  });
});

test('a voter whose quorum state file is corrupt or lists other voters fails to start, and names the file', async () => {
  for (const [text, cause] of [
    ['{"leaderId":1,', /quorum-state/],
    [
      '{"leaderId":1,"leaderEpoch":3,"votedId":-1,"currentVoters":[{"voterId":8},{"voterId":9}],"data_version":0}',
      /voters are 8, 9/,
    ],
  ] as const) {
    await withCluster(3, {}, async (cluster) => {
      await cluster.stop(1);
      const { files } = cluster.node(1).process.restart();
      files.rename(STATE_FILE, '/kept');
      files.open(STATE_FILE, 'createNew').append([Buffer.from(text)]);
      const message = await cluster.start(1).then(
        () => STARTED,
        (error: Error) => error.message,
      );
      expect(message).toMatch(cause);
      expect(message).toContain(STATE_FILE);
      cluster.node(1).process.restart().files.rename('/kept', STATE_FILE);
      await cluster.start(1);
    });
  }
});

test('a second broker on the same log directory fails to start, and the error names the directory', async () => {
  await withBroker({}, async ({ world, nodes: [first] }) => {
    const second = world.process('second', { disk: first!.process.disk });
    expect(await startOn(second, {})).toMatch(/^\/data is in use by another broker/);
  });
});

test('a node that was down while a topic was created catches up on restart, and every topic has all of its replicas', async () => {
  await withCluster(3, CLUSTER, async (cluster) => {
    const { world } = cluster;
    const create = async (name: string): Promise<void> => {
      const client = await cluster.connect(2);
      const topics = [{ name, numPartitions: 1, replicationFactor: 2, assignments: [], configs: [] }];
      const response = await client.send(CreateTopics, { topics, timeoutMs: 5000, validateOnly: false });
      expect(response.topics[0]!.errorCode).toBe(0);
      client.close();
    };
    await create('before');
    await cluster.stop(1);
    await create('while-it-was-away');
    await cluster.start(1);
    const topicsOf = (id: number): string[] => [...cluster.broker(id).inspect().partitions()].map(({ topic }) => topic);
    await cluster.until(
      () =>
        cluster.broker(1).inspect().metadata!.highWatermark >= cluster.broker(2).inspect().metadata!.highWatermark - 1,
    );
    const held = cluster.ids.flatMap(topicsOf).sort();
    expect(held.filter((topic) => topic === 'before')).toHaveLength(2);
    expect(held.filter((topic) => topic === 'while-it-was-away')).toHaveLength(2);
    expect(world.failures).toEqual([]);
  });
});
