// Whole nodes in a dynamic quorum (KIP-853). Node 1 is its own only bootstrap server, so it is the first voter.
import { expect, test } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeCluster } from '../../protocol/messages/60-describe-cluster.ts';
import { RpcClient } from '../../rpc/rpc-client.ts';
import { type SimTestCluster, withCluster } from '../../sim-cluster/test-cluster.ts';

const DYNAMIC = { 'controller.quorum.voters': '', 'controller.quorum.bootstrap.servers': 'broker-1:9093' };
const EVERY_NODE = 'broker-1:9093,broker-2:9093,broker-3:9093';
const OTHER_DIRECTORY = 'bXFsYWItZGlyZWN0b3J5MQ';

function withQuorum(
  settings: Readonly<Record<string, string>>,
  use: (cluster: SimTestCluster, operator: Operator) => Promise<void>,
): Promise<string> {
  return withCluster(3, settings, async (cluster) => {
    const operator = new Operator(cluster);
    await use(cluster, operator);
    await operator.admin.close();
  });
}

class Operator {
  readonly admin: Admin;

  constructor(cluster: SimTestCluster) {
    this.admin = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
  }

  async voters(): Promise<number[]> {
    return (await this.admin.describeQuorum()).voters.map(({ replicaId }) => replicaId);
  }

  async voter(nodeId: number, port = 9093) {
    const { voters, observers } = await this.admin.describeQuorum();
    const { directoryId } = [...voters, ...observers].find(({ replicaId }) => replicaId === nodeId)!;
    return { nodeId, directoryId, listeners: [{ name: 'CONTROLLER', host: `broker-${nodeId}`, port }] };
  }

  async add(...ids: number[]): Promise<void> {
    for (const id of ids) await this.admin.addRaftVoter(await this.voter(id));
  }

  async remove(id: number): Promise<void> {
    await this.admin.removeRaftVoter(await this.voter(id));
  }
}

test('a quorum grows from one voter to three, removes its leader, and keeps its voters across a power loss', () =>
  withQuorum(DYNAMIC, async (cluster, operator) => {
    const { admin } = operator;
    expect(await operator.voters()).toEqual([1]);
    expect((await admin.describeFeatures()).finalized.get('kraft.version')).toEqual({ min: 1, max: 1 });
    await admin.createTopics([{ name: 'before', partitions: 1, replicationFactor: 3 }]);
    await operator.add(2, 3);
    await operator.remove(1);
    await admin.createTopics([{ name: 'after', partitions: 1, replicationFactor: 3 }]);
    expect(cluster.controller).not.toBe(1);
    cluster.powerCut([1, 2, 3]);
    await cluster.startAll();
    expect(await operator.voters()).toEqual([2, 3]);
    expect((await admin.describeTopics(null)).map(({ name }) => name).sort()).toEqual(['after', 'before']);
  }));

test('a controller lists every registered controller, and DescribeQuorum has the endpoints of the voters only', () =>
  withQuorum(DYNAMIC, async (cluster, operator) => {
    await operator.add(2);
    await cluster.wait(3000);
    for (const id of cluster.ids) {
      const client = await RpcClient.connect(cluster.ports, { host: `broker-${id}`, port: 9093 }, { clientId: 'test' });
      const { brokers } = await client.send(DescribeCluster, {
        endpointType: 2,
        includeClusterAuthorizedOperations: false,
      });
      client.close();
      expect(brokers.map(({ brokerId, host, port }) => `${brokerId}@${host}:${port}`)).toEqual(
        cluster.ids.map((each) => `${each}@broker-${each}:9093`),
      );
    }
    expect((await operator.admin.describeQuorum()).nodes.map(({ nodeId }) => nodeId)).toEqual([1, 2]);
  }));

test('a change that is invalid, or would leave the quorum without a majority, is rejected with its reason', () =>
  withQuorum(DYNAMIC, async (cluster, operator) => {
    const { admin } = operator;
    const rejects = (change: Promise<void>, code: number, message: RegExp) =>
      expect(change).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
    const two = await operator.voter(2);
    await rejects(operator.remove(1), ErrorCode.VOTER_NOT_FOUND, /Node 1 is the only voter/);
    await rejects(operator.remove(2), ErrorCode.VOTER_NOT_FOUND, /Node 2 .* is not a voter/);
    await rejects(operator.add(1), ErrorCode.DUPLICATE_VOTER, /already a voter/);
    await rejects(admin.addRaftVoter({ ...two, listeners: [] }), ErrorCode.INVALID_REQUEST, /listener CONTROLLER/);
    await rejects(admin.addRaftVoter(await operator.voter(2, 9092)), ErrorCode.INVALID_REQUEST, /not a controller/);
    await rejects(admin.addRaftVoter(await operator.voter(2, 1)), ErrorCode.REQUEST_TIMED_OUT, /not reachable/);
    const stranger = admin.addRaftVoter({ ...two, directoryId: OTHER_DIRECTORY });
    await rejects(stranger, ErrorCode.REQUEST_TIMED_OUT, /not an observer/);
    await operator.add(2, 3);
    cluster.kill(3);
    await cluster.wait(15_000);
    await rejects(operator.remove(2), ErrorCode.REQUEST_TIMED_OUT, /no majority.* offline: 3/);
    await operator.remove(3);
    expect(await operator.voters()).toEqual([1, 2]);
  }));

test('a voter with a new disk is an observer, until it replaces the voter that it was', () =>
  withQuorum(DYNAMIC, async (cluster, operator) => {
    await operator.add(2, 3);
    const before = await operator.voter(3);
    await cluster.stop(3);
    await cluster.replaceDisk(3);
    await cluster.start(3);
    const { voters, observers } = await operator.admin.describeQuorum();
    expect(voters.at(-1)).toMatchObject({ replicaId: 3, directoryId: before.directoryId });
    expect(observers).toMatchObject([{ replicaId: 3 }]);
    const again = operator.admin.addRaftVoter({ ...before, directoryId: observers[0]!.directoryId });
    await expect(again).rejects.toThrow(`with directory id ${before.directoryId}. If that disk is lost, remove`);
    expect(cluster.logged.join()).not.toContain('no leader');
    // Nodes 1 and 3 are not a majority.
    cluster.kill(2);
    await cluster.wait(20_000);
    expect(cluster.lastLines()).toMatch(
      / 1: the quorum has no leader. It needs 2 of the voters 1 .*A node with a new dir/,
    );
    expect(() => cluster.controller).toThrow('no controller is active');
    await cluster.start(2);
    cluster.node(3).settings = { 'controller.quorum.auto.join.enable': 'true' };
    await cluster.restart(3);
    const replaced = async () => (await operator.admin.describeQuorum()).voters[2]?.directoryId;
    await cluster.until(async () => (await replaced()) === observers[0]!.directoryId);
  }));

test('with controller.quorum.auto.join.enable, controllers add themselves', () =>
  withQuorum({ ...DYNAMIC, 'controller.quorum.auto.join.enable': 'true' }, async (cluster, operator) => {
    await cluster.until(async () => (await operator.voters()).length === 3);
  }));

test('a voter that restarts on another port reports it, and can lead there', () =>
  withQuorum(DYNAMIC, async (cluster, operator) => {
    await operator.add(2);
    cluster.node(2).settings = { listeners: 'PLAINTEXT://broker-2:9092,CONTROLLER://broker-2:9099' };
    await cluster.stop(2);
    await cluster.start(2);
    await cluster.until(async () => (await operator.admin.describeQuorum()).nodes[1]!.listeners[0]!.port === 9099);
    await operator.remove(1);
    await operator.admin.createTopics([{ name: 't', partitions: 1, replicationFactor: 3 }]);
    expect(cluster.controller).toBe(2);
  }));

test('a static quorum becomes dynamic by upgrading kraft.version while all voters are online', () =>
  withQuorum({}, async (cluster, operator) => {
    const { admin } = operator;
    const upgrade = () => admin.updateFeatures([{ name: 'kraft.version', level: 1 }]);
    await expect(operator.remove(3)).rejects.toThrow(/kraft.version is 0/);
    const follower = cluster.ids.find((id) => id !== cluster.controller)!;
    const bootstrapped = { ...DYNAMIC, 'controller.quorum.bootstrap.servers': EVERY_NODE };
    await cluster.stop(follower);
    await expect(upgrade()).rejects.toThrow(`Node ${follower} at broker-${follower}:9093 is not reachable`);
    cluster.node(follower).settings = bootstrapped;
    await expect(cluster.start(follower)).rejects.toThrow(/static quorum with the voters 1, 2, 3/);
    cluster.node(follower).settings = {};
    await cluster.start(follower);
    await upgrade();
    const downgrade = admin.updateFeatures([{ name: 'kraft.version', level: 0, type: 'safe-downgrade' }]);
    await expect(downgrade).rejects.toThrow(/cannot become static/);
    for (const node of cluster.nodes) {
      node.settings = bootstrapped;
      await cluster.stop(node.id);
      await cluster.start(node.id);
    }
    await operator.remove(3);
    expect(await operator.voters()).toEqual([1, 2]);
  }));

test('a member of a dynamic quorum does not start as a standalone broker', () =>
  withQuorum(DYNAMIC, async (cluster) => {
    await cluster.stop(2);
    cluster.node(2).settings = { 'controller.quorum.bootstrap.servers': '' };
    await expect(cluster.start(2)).rejects.toThrow(/belongs to a cluster with other controllers/);
    cluster.node(2).settings = {};
  }));

test('the only voter warns if its configuration names other controllers', () =>
  withQuorum(DYNAMIC, async (cluster) => {
    expect(cluster.lastLines()).not.toContain('only voter');
    cluster.node(1).settings = { 'controller.quorum.bootstrap.servers': EVERY_NODE };
    await cluster.restart(1);
    expect(cluster.lastLines()).toContain('node 1 is the only voter of its quorum, and does not connect to broker-2');
  }));
