import { expect, test } from 'vitest';
import { BrokerConfig } from './broker-config.ts';

const ZOOKEEPER = { 'broker.id': '2', 'zookeeper.connect': 'zk:2181' };
const ALONE = expect.arrayContaining([expect.stringContaining('RUNS ALONE')]);
const settingsOf = (settings: Record<string, string>) => new Map(Object.entries(settings));
const parse = (settings: Record<string, string>) => BrokerConfig.parse(settingsOf(settings));

test.each([
  'default.replication.factor',
  'offsets.topic.replication.factor',
  'transaction.state.log.min.isr',
  'min.insync.replicas',
])('zookeeper.connect with %s above 1 is rejected, with the KRaft settings to use', (name) => {
  expect(parse({ ...ZOOKEEPER, [name]: '2' })).toEqual({
    ok: false,
    errors: [expect.stringMatching(new RegExp(`${name}=2 needs several brokers.*controller.quorum.voters=2@`, 's'))],
  });
  expect(parse({ ...ZOOKEEPER, [name]: '1' })).toMatchObject({ ok: true, warnings: ALONE });
});

test('a node without a quorum warns that it runs alone if it has replication settings or a controller listener', () => {
  expect(parse({ 'default.replication.factor': '3' })).toMatchObject({ ok: true, warnings: ALONE });
  expect(parse({ listeners: 'PLAINTEXT://a:1,CONTROLLER://a:2' })).toMatchObject({ ok: true, warnings: ALONE });
});

test('a node with a controller quorum only ignores zookeeper.connect', () => {
  const quorum = { 'controller.quorum.voters': '1@a:2,2@b:2', listeners: 'PLAINTEXT://b:1,CONTROLLER://b:2' };
  expect(parse({ ...ZOOKEEPER, ...quorum, 'default.replication.factor': '2' })).toMatchObject({
    ok: true,
    warnings: ['zookeeper.connect is ignored: it was removed in Kafka 4'],
  });
});

test('a dynamic min.insync.replicas is accepted on a broker that started with zookeeper.connect', () => {
  expect(BrokerConfig.parseResolved(settingsOf({ ...ZOOKEEPER, 'min.insync.replicas': '2' })).ok).toBe(true);
});
