// Quota enforcement as clients observe it, in virtual time.
import { expect, test } from 'vitest';
import { ErrorCode } from '../../protocol/errors.ts';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { SaslHandshake } from '../../protocol/messages/17-sasl-handshake.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { SaslAuthenticate } from '../../protocol/messages/36-sasl-authenticate.ts';
import { AlterClientQuotas } from '../../protocol/messages/49-alter-client-quotas.ts';
import { buildBatch } from '../../protocol/record-batch-builder.ts';
import { encodeRequest } from '../../rpc/request-codec.ts';
import type { RpcClient } from '../../rpc/rpc-client.ts';
import { BROKER_ADDRESS, type SimTestCluster, withBroker } from '../../sim-cluster/test-cluster.ts';

const BATCH = buildBatch({
  records: Array.from({ length: 10 }, () => ({ timestamp: 1_767_225_600_000, key: 'k', value: Buffer.alloc(20_000) })),
});
const BY_TOPIC_NAME = { versionMax: 12 };

function create(client: RpcClient, name: string, numPartitions = 1, versionMax = 7) {
  const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }];
  return client.send(CreateTopics, { topics, timeoutMs: 1000 }, { versionMax });
}

async function setQuota(
  client: RpcClient,
  entity: Readonly<Record<string, string | null>>,
  key: string,
  value: number,
) {
  const parts = Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }));
  const ops = [{ key, value, remove: false }];
  const { entries } = await client.send(AlterClientQuotas, { entries: [{ entity: parts, ops }], validateOnly: false });
  expect(entries[0]!.errorCode).toBe(ErrorCode.NONE);
}

function produceBody(acks: number) {
  return { acks, timeoutMs: 1000, topicData: [{ name: 't', partitionData: [{ index: 0, records: BATCH }] }] };
}

function produce(client: RpcClient) {
  return client.send(Produce, produceBody(-1), BY_TOPIC_NAME);
}

function fetch(client: RpcClient, offset: number) {
  const partitions = [{ partition: 0, fetchOffset: offset, partitionMaxBytes: 300_000 }];
  return client.send(
    Fetch,
    { maxWaitMs: 0, minBytes: 1, topics: [{ topic: 't', partitions }], forgottenTopicsData: [] },
    BY_TOPIC_NAME,
  );
}

/** Returns bytes per second of virtual time. */
async function measure({ ports }: SimTestCluster, durationMs: number, step: () => Promise<number>): Promise<number> {
  const startMs = ports.clock.monotonic();
  let bytes = 0;
  while (ports.clock.monotonic() - startMs < durationMs) bytes += await step();
  return (bytes * 1000) / (ports.clock.monotonic() - startMs);
}

// Behaviors: W56
test('a producer is throttled to the producer_byte_rate of its client id, and other client ids are not throttled', async () => {
  await withBroker({}, async (cluster) => {
    const client = await cluster.connect(1, { clientId: 'loud' });
    await create(client, 't');
    await setQuota(client, { 'client-id': 'loud' }, 'producer_byte_rate', 2_000_000);
    let throttled = 0;
    // Two whole windows: an idle client may burst one window's allowance, and again once that burst has aged out.
    const rate = await measure(cluster, 22_000, async () => {
      const { responses, throttleTimeMs } = await produce(client);
      expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
      if (throttleTimeMs > 0) throttled++;
      return BATCH.length;
    });
    expect(rate).toBeGreaterThan(1_600_000);
    expect(rate).toBeLessThan(2_400_000);
    expect(throttled).toBeGreaterThan(10);
    const quiet = await cluster.connect(1, { clientId: 'quiet' });
    const free = await measure(cluster, 100, async () => {
      expect((await produce(quiet)).throttleTimeMs).toBe(0);
      return BATCH.length;
    });
    expect(free).toBeGreaterThan(4_000_000);
  });
});

// Behaviors: W40
test('a fetch over quota gets an immediate empty response, and the connection is muted for the throttle time', async () => {
  await withBroker({ 'quota.window.num': '3' }, async (cluster) => {
    const { clock } = cluster.ports;
    const client = await cluster.connect(1, { clientId: 'reader' });
    await create(client, 't');
    for (let i = 0; i < 5; i++) await produce(client);
    await setQuota(client, { user: null }, 'consumer_byte_rate', 200_000);
    let empty = 0;
    const rate = await measure(cluster, 20_000, async () => {
      const sentMs = clock.monotonic();
      const { errorCode, responses, throttleTimeMs } = await fetch(client, 0);
      const respondedMs = clock.monotonic();
      expect(errorCode).toBe(ErrorCode.NONE);
      if (throttleTimeMs === 0) return responses[0]!.partitions[0]!.records!.length;
      empty++;
      expect(responses).toEqual([]);
      expect(respondedMs - sentMs).toBeLessThan(100);
      await fetch(client, 1000);
      // Minus the transit time of the first response.
      expect(clock.monotonic() - respondedMs).toBeGreaterThan(throttleTimeMs - 5);
      return 0;
    });
    expect(empty).toBeGreaterThan(3);
    expect(rate).toBeGreaterThan(140_000);
    expect(rate).toBeLessThan(240_000);
  });
});

// Behaviors: W56
test('a produce over quota with acks=0 gets no response, but the connection is still muted', async () => {
  await withBroker({ 'quota.window.num': '2' }, async (cluster) => {
    const client = await cluster.connect();
    await create(client, 't');
    await setQuota(client, { 'client-id': null }, 'producer_byte_rate', 100_000);
    const { clock, network } = cluster.ports;
    const connection = await network.connect(BROKER_ADDRESS, 1000);
    const startMs = clock.monotonic();
    const respondedMs = await new Promise<number>((resolve) => {
      connection.start({ onData: () => resolve(clock.monotonic()), onClose: () => resolve(0) });
      connection.send(encodeRequest(Produce, 12, 1, 'silent', produceBody(0)));
      connection.send(encodeRequest(ApiVersions, 0, 2, 'silent', {}));
    });
    expect(respondedMs - startMs).toBeGreaterThan(500);
  });
});

// Behaviors: W56
test('CreateTopics above controller_mutation_rate returns THROTTLING_QUOTA_EXCEEDED, but v5 succeeds with a throttle time', async () => {
  await withBroker({ 'controller.quota.window.num': '2' }, async (cluster) => {
    const client = await cluster.connect();
    await setQuota(client, { user: 'ANONYMOUS' }, 'controller_mutation_rate', 1);
    const first = await create(client, 'a', 5);
    expect([first.topics[0]!.errorCode, first.throttleTimeMs]).toEqual([ErrorCode.NONE, 0]);
    const second = await create(client, 'b', 1);
    expect(second.topics[0]!.errorCode).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    expect(second.throttleTimeMs).toBeGreaterThan(2500);
    expect(second.throttleTimeMs).toBeLessThanOrEqual(3000);
    // This request is handled after the throttle time, when the bucket has refilled.
    expect((await create(client, 'b', 5)).topics[0]!.errorCode).toBe(ErrorCode.NONE);
    const old = await create(client, 'c', 1, 5);
    expect([old.topics[0]!.errorCode, old.throttleTimeMs > 0]).toEqual([ErrorCode.NONE, true]);
  });
});

// Behaviors: W56
test('connections above connection_creation_rate are closed after a delay', async () => {
  await withBroker({ 'quota.window.num': '2' }, async (cluster) => {
    const first = await cluster.connect();
    await setQuota(first, { ip: null }, 'connection_creation_rate', 3);
    const { clock } = cluster.ports;
    const startMs = clock.monotonic();
    const outcomes = await Promise.all(
      Array.from({ length: 8 }, () =>
        cluster.connect().then(
          () => 'open',
          () => clock.monotonic() - startMs,
        ),
      ),
    );
    expect(outcomes.filter((each) => each === 'open')).toHaveLength(3);
    for (const each of outcomes) if (each !== 'open') expect(each).toBeGreaterThan(100);
    await cluster.wait(5000);
    await cluster.connect();
  });
});

test("a user's producer_byte_rate throttles the client that authenticated as that user, and no other", async () => {
  const sasl = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': 'PlainLoginModule required user_alice="p" user_bob="p";',
  };
  await withBroker(sasl, async ({ connect }) => {
    const authenticate = async (user: string): Promise<RpcClient> => {
      const client = await connect();
      await client.send(SaslHandshake, { mechanism: 'PLAIN' });
      const { errorCode } = await client.send(SaslAuthenticate, { authBytes: Buffer.from(`\0${user}\0p`) });
      expect(errorCode).toBe(ErrorCode.NONE);
      return client;
    };
    const [alice, bob] = [await authenticate('alice'), await authenticate('bob')];
    await create(bob, 't');
    await setQuota(bob, { user: 'alice' }, 'producer_byte_rate', 10_000);
    for (const client of [alice, bob]) await produce(client);
    expect((await produce(bob)).throttleTimeMs).toBe(0);
    expect((await produce(alice)).throttleTimeMs).toBeGreaterThan(1000);
    alice.close();
    bob.close();
  });
});
