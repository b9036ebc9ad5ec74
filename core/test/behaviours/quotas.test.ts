// Quotas over the wire protocol. The enforced rates are measured in virtual time, in
// core/broker/quotas/enforcement.slow.test.ts.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { DescribeClientQuotas } from '../../protocol/messages/48-describe-client-quotas.ts';
import { AlterClientQuotas } from '../../protocol/messages/49-alter-client-quotas.ts';
import { eventually, type ForeignBroker, freshName, startBroker } from '../foreign/harness.ts';
import { batchOf, createTopic, fetchBody, produceBody, Wire } from './wire.ts';

type Entity = Readonly<Record<string, string | null>>;
const [EXACT, DEFAULT, ANY] = [0, 1, 2];
/** The client id of every request of `Wire`. */
const SELF = { 'client-id': 'wire' };

describe('quotas', () => {
  let broker: ForeignBroker;
  let wire: Wire;

  beforeAll(async () => {
    broker = await startBroker({ set: { 'quota.window.num': 2, 'controller.quota.window.num': 2 } });
    wire = await Wire.open(broker);
  });
  afterAll(async () => {
    wire?.close();
    await broker?.dispose();
  });

  async function alter(entity: Entity, ops: Readonly<Record<string, number | null>>, validateOnly = false) {
    const parts = Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }));
    const changes = Object.entries(ops).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null }));
    const entries = [{ entity: parts, ops: changes }];
    return (await wire.request(AlterClientQuotas, 1, { entries, validateOnly })).entries[0]!.errorCode;
  }

  async function found(
    filters: readonly [string, number | undefined, (string | null)?][],
    strict: boolean,
    version = 1,
  ) {
    const components = filters.map(([entityType, matchType, match]) => ({
      entityType,
      matchType: matchType!,
      match: match ?? null,
    }));
    const { errorCode, entries } = await wire.request(DescribeClientQuotas, version, { components, strict });
    if (errorCode !== 0) return errorCode;
    return entries!.flatMap(({ values }) => values.map(({ key, value }) => `${key}=${value}`)).sort();
  }

  // Behaviors: W56
  test('quotas can be set for entities and defaults, and described with strict and non-strict filters', async () => {
    const [user, id] = [freshName('user'), freshName('id')];
    expect(await alter({ user }, { producer_byte_rate: 1000, request_percentage: 12.5 })).toBe(0);
    expect(await alter({ user, 'client-id': id }, { consumer_byte_rate: 5000 })).toBe(0);
    expect(await alter({ 'client-id': null }, { consumer_byte_rate: 1e9 })).toBe(0);
    expect(await alter({ ip: '10.1.2.3' }, { connection_creation_rate: 7 })).toBe(0);
    expect(await alter({ user }, { producer_byte_rate: 5 }, true)).toBe(0);
    const own = ['producer_byte_rate=1000', 'request_percentage=12.5'];
    await eventually('the IP quota is visible', async () => (await found([['ip', ANY]], true)).toString() !== '');
    for (const version of [0, 1]) expect(await found([['user', EXACT, user]], true, version)).toEqual(own);
    expect(await found([['user', EXACT, user]], false)).toEqual(['consumer_byte_rate=5000', ...own]);
    expect(
      await found(
        [
          ['user', ANY],
          ['client-id', EXACT, id],
        ],
        true,
      ),
    ).toEqual(['consumer_byte_rate=5000']);
    expect(await found([['client-id', DEFAULT]], true)).toEqual(['consumer_byte_rate=1000000000']);
    expect(await found([['ip', EXACT, '10.1.2.3']], true)).toEqual(['connection_creation_rate=7']);
    expect(await alter({ user }, { producer_byte_rate: null, request_percentage: null })).toBe(0);
    await eventually('it is gone', async () => (await found([['user', EXACT, user]], true)).toString() === '');
    expect(await alter({ 'client-id': null }, { consumer_byte_rate: null })).toBe(0);
    expect(await alter({ ip: '10.1.2.3' }, { connection_creation_rate: null })).toBe(0);
  });

  // Behaviors: W56
  test('AlterClientQuotas and DescribeClientQuotas reject invalid entities, keys, values and filters', async () => {
    expect(await alter({ user: 'u' }, { colour: 1 })).toBe(42);
    expect(await alter({ user: 'u' }, { producer_byte_rate: -1 })).toBe(42);
    expect(await alter({ user: 'u' }, { producer_byte_rate: 0.5 })).toBe(42);
    expect(await alter({ user: 'u' }, { connection_creation_rate: 1 })).toBe(42);
    expect(await alter({ ip: '1.2.3.4' }, { producer_byte_rate: 1 })).toBe(42);
    expect(await alter({ ip: '1.2.3.444' }, { connection_creation_rate: 1 })).toBe(42);
    expect(await alter({ ip: '1.2.3.4', user: 'u' }, { producer_byte_rate: 1 })).toBe(42);
    expect(await alter({ planet: 'u' }, { producer_byte_rate: 1 })).toBe(42);
    expect(await alter({ user: '' }, { producer_byte_rate: 1 })).toBe(42);
    expect(await alter({}, { producer_byte_rate: 1 })).toBe(42);
    expect(await found([['planet', ANY]], false)).toBe(35);
    expect(await found([['user', EXACT]], false)).toBe(42);
    expect(await found([['user', ANY, 'u']], false)).toBe(42);
    expect(await found([['user', 9]], false)).toBe(42);
    expect(
      await found(
        [
          ['user', ANY],
          ['user', ANY],
        ],
        false,
      ),
    ).toBe(42);
    expect(
      await found(
        [
          ['user', ANY],
          ['ip', ANY],
        ],
        false,
      ),
    ).toBe(42);
  });

  // Behaviors: W40
  test('over quota, a produce is accepted and its connection is muted, and a fetch returns no data with a throttle time', async () => {
    const topic = freshName('quota');
    await createTopic(wire, topic);
    const records = batchOf([{ key: 'k', value: Buffer.alloc(60_000) }]);
    // The time counts from the request, because this process may read the response late.
    let sentMs = 0;
    const quiet = async () => {
      await wire.request(DescribeClientQuotas, 1, { components: [], strict: true });
      return performance.now() - sentMs;
    };
    expect(await alter(SELF, { producer_byte_rate: 50_000 })).toBe(0);
    const produced = await eventually('a producer is throttled', async () => {
      sentMs = performance.now();
      const response = await wire.request(Produce, 9, produceBody(topic, records));
      expect(response.responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
      return response.throttleTimeMs > 100 ? response : undefined;
    });
    expect(await quiet()).toBeGreaterThan(produced.throttleTimeMs * 0.7);
    expect(await alter(SELF, { producer_byte_rate: null, consumer_byte_rate: 50_000 })).toBe(0);
    const fetched = await eventually('a consumer is throttled', async () => {
      const response = await wire.request(Fetch, 12, fetchBody([{ topic, offset: 0 }], { partitionMaxBytes: 1000 }));
      return response.throttleTimeMs > 0 ? response : undefined;
    });
    expect(fetched).toMatchObject({ errorCode: 0, responses: [] });
    expect(await alter(SELF, { consumer_byte_rate: null })).toBe(0);
  });

  // Behaviors: W56
  test('CreateTopics returns THROTTLING_QUOTA_EXCEEDED and a throttle time once controller_mutation_rate is exceeded', async () => {
    expect(await alter(SELF, { controller_mutation_rate: 1 })).toBe(0);
    // A separate connection, because it is muted for seconds.
    const creator = await Wire.open(broker);
    const create = async () => {
      const topics = [
        { name: freshName('many'), numPartitions: 6, replicationFactor: 1, assignments: [], configs: [] },
      ];
      return creator.request(CreateTopics, 7, { topics });
    };
    const rejected = await eventually('CreateTopics is throttled', async () => {
      const response = await create();
      return response.topics[0]!.errorCode === 0 ? undefined : response;
    });
    expect(rejected.topics[0]!.errorCode).toBe(89);
    expect(rejected.throttleTimeMs).toBeGreaterThan(0);
    creator.close();
    expect(await alter(SELF, { controller_mutation_rate: null })).toBe(0);
  });
});
