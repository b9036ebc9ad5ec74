/** Denies, hides or breaks each thing that the check before a kill reads, on a simulated cluster. */
import { AUTHORIZER } from '@mqlab/core/broker/security/test/guarded-broker.ts';
import type { AclBinding } from '@mqlab/core/client/admin/acls.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { type SimTestCluster, withCluster } from '@mqlab/core/sim-cluster/test-cluster.ts';
import { expect, test } from 'vitest';
import { manualAcls } from '../../capacity/load-test/test/manual-acls.ts';
import { objectionTo, readReplication } from './kill-safety.ts';

/** By API, the response that replaces the broker's. */
type Responses = Readonly<Record<string, (response: never) => object>>;

const MANUAL = manualAcls('User:tester');
const ON_ALL_TOPICS = MANUAL.find(({ resourceName }) => resourceName === '*')!;
const jaas = (user: string): string =>
  `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="pw"`;
const loginOf = (user: string) =>
  ({ 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': `${jaas(user)};` }) as const;
const OPEN = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${jaas('admin')} user_admin="pw" user_tester="pw";`,
  'authorizer.class.name': AUTHORIZER,
  'super.users': 'User:ANONYMOUS;User:admin',
  'allow.everyone.if.no.acl.found': 'true',
};
const without = (name: string, operation: string): AclBinding[] =>
  MANUAL.filter((each) => each.resourceName !== name || each.operation !== operation);
const onTopic = (resourceName: string, more: Partial<AclBinding> = {}): AclBinding => ({
  ...ON_ALL_TOPICS,
  ...{ resourceName, operation: 'DESCRIBE', ...more },
});

/** Returns the objection to each broker of a healthy cluster that has the topic `payments`. */
async function objections(
  acls: readonly AclBinding[],
  responses: Responses = {},
  prepare = (_: SimTestCluster): void => {},
): Promise<(string | null)[]> {
  let found: (string | null)[] = [];
  await withCluster(3, OPEN, async (cluster) => {
    const servers = { 'bootstrap.servers': cluster.bootstrap, 'default.api.timeout.ms': 1000, ...loginOf('tester') };
    const admin = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap, ...loginOf('admin') });
    await admin.createTopics([{ name: 'payments', partitions: 1, replicationFactor: 3 }]);
    // This closes the cluster resource to a user without an ACL on it.
    const ofAnother = { ...MANUAL.find(({ resourceType }) => resourceType === 'CLUSTER')!, principal: 'User:shop' };
    if (acls.length > 0) await admin.createAcls([ofAnother, ...acls]);
    await cluster.wait(1000);
    prepare(cluster);
    const calls = new AdminCalls(cluster.ports, servers);
    const send = calls.at.bind(calls);
    calls.at = async (link, api, body, options) => {
      const response = await send(link, api, body, options);
      return (responses[api.name]?.(response as never) ?? response) as typeof response;
    };
    const replication = await readReplication(calls);
    found = cluster.ids.map((id) => objectionTo(id, replication));
    calls.close();
    await admin.close();
  });
  return found;
}

const toAll = (pattern: RegExp) => Array(3).fill(expect.stringMatching(pattern));
const unsupported = (): never => {
  throw new ClientError('UNSUPPORTED_VERSION', 'the broker does not support it');
};

test.each<[string, AclBinding[], Responses?]>([
  ["the manual's ACLs", MANUAL],
  ['no ACLs, on a cluster that needs none', []],
  [
    'ZooKeeper in place of a quorum',
    MANUAL,
    { DescribeQuorum: unsupported, ApiVersions: () => ({ apiKeys: [{ apiKey: 4 }] }) },
  ],
  [
    'a log that a deleted topic has left',
    MANUAL,
    {
      DescribeLogDirs: () => ({
        errorCode: 0,
        results: [{ errorCode: 0, topics: [{ name: 'old', partitions: [{}] }] }],
      }),
    },
  ],
])('with %s, any broker may be killed', async (_, acls, responses) => {
  expect(await objections(acls, responses)).toEqual([null, null, null]);
});

test.each<[string, AclBinding[], RegExp]>([
  ['no Describe on the cluster', without('kafka-cluster', 'DESCRIBE'), /quorum .*CLUSTER_AUTHORIZATION_FAILED/],
  ['no Describe on all topics', without('*', 'DESCRIBE'), /topic payments: TOPIC_AUTHORIZATION_FAILED/],
  ['no DescribeConfigs', without('*', 'DESCRIBE_CONFIGS'), /min.insync.replicas of topic payments/],
  ['Describe on each topic by name', [...without('*', 'DESCRIBE'), onTopic('payments')], /only some/],
  ['a DENY on a topic', [...MANUAL, onTopic('payments', { permission: 'DENY' })], /topic payments/],
  ['a DENY on a prefix', [...MANUAL, onTopic('pay', { permission: 'DENY', patternType: 'PREFIXED' })], /payments/],
  ['a DENY on the offsets topic', [...MANUAL, onTopic('__consumer_offsets', { permission: 'DENY' })], /offsets/],
  [
    "an open cluster on which another user's ACL closes a topic",
    [...MANUAL.filter(({ resourceName }) => resourceName !== '*'), onTopic('payments', { principal: 'User:shop' })],
    /topic payments/,
  ],
])('with %s, no broker may be killed, and the objection names the ACLs', async (_, acls, why) => {
  expect(await objections(acls)).toEqual(toAll(new RegExp(`${why.source}.* needs Describe on the cluster`)));
});

test.each<[string, Responses, RegExp]>([
  ['DescribeQuorum is unsupported', { DescribeQuorum: unsupported }, /cannot read the controller quorum/],
  ['DescribeQuorum times out', { DescribeQuorum: () => ({ errorCode: ErrorCode.REQUEST_TIMED_OUT }) }, /quorum/],
  ['DescribeLogDirs is unsupported', { DescribeLogDirs: unsupported }, /which partitions/],
  ['DescribeLogDirs is empty', { DescribeLogDirs: () => ({ errorCode: 0, results: [] }) }, /no log directory/],
  [
    'a log directory is offline',
    { DescribeLogDirs: () => ({ errorCode: 0, results: [{ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, topics: [] }] }) },
    /KAFKA_STORAGE_ERROR/,
  ],
  [
    'Metadata lists a topic without its partitions',
    {
      Metadata: (all: { topics: object[] }) => ({
        ...all,
        topics: all.topics.map((each) => ({ ...each, partitions: [] })),
      }),
    },
    /topic payments has an unlisted log/,
  ],
  [
    'the voters have no timestamps',
    {
      DescribeQuorum: () => {
        const currentVoters = [1, 2, 3].map((replicaId) => ({ replicaId, lastCaughtUpTimestamp: -1 }));
        return {
          errorCode: 0,
          topics: [{ partitions: [{ errorCode: 0, leaderId: 1, currentVoters, observers: [] }] }],
        };
      },
    },
    /no majority/,
  ],
])('no broker may be killed if %s', async (_, responses, why) => {
  expect(await objections(MANUAL, responses)).toEqual(toAll(why));
});

test('no broker may be killed if another one has just died, and is still in every ISR', async () => {
  const killFollower = (cluster: SimTestCluster): void => cluster.kill(cluster.controller === 3 ? 2 : 3);
  expect(await objections(MANUAL, {}, killFollower)).toEqual(toAll(/which partitions the brokers store/));
});
