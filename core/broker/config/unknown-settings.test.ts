import { expect, test } from 'vitest';
import { BrokerConfig } from './broker-config.ts';

const parse = (settings: Record<string, string>) => BrokerConfig.parse(new Map(Object.entries(settings)));
const errorsOf = (settings: Record<string, string>): string => {
  const parsed = parse(settings);
  return parsed.ok ? '' : parsed.errors.join('\n');
};

test.each([
  ['jmx.port', '9101'],
  ['create.topics', 'a:1:1'],
  ['confluent.license.topic.replication.factor', '3'],
  ['confluent.metrics.reporter.sasl.jaas.config', 'hunter2'],
  ['confluent.security.event.logger.enable', 'true'],
  ['kafka.rest.ssl.keystore.location', '/store'],
  ['max.request.size', '1000'],
  ['replication.factor', '1'],
  ['security.protocol', 'PLAINTEXT'],
  ['constructor', 'x'],
])('the unknown setting %s is ignored with a warning that omits its value', (name, value) => {
  const parsed = parse({ [name]: value });
  expect(parsed).toMatchObject({ ok: true, warnings: [expect.stringContaining(`${name} is ignored`)] });
  expect(JSON.stringify(parsed.ok && parsed.warnings)).not.toContain('hunter2');
});

test.each([
  ['log.retention.hour', 'log.retention.hours'],
  ['offset.topic.replication.factor', 'offsets.topic.replication.factor'],
  ['min.in.sync.replicas', 'min.insync.replicas'],
  ['lisetners', 'listeners'],
  ['numPartitions', 'num.partitions'],
  ['KAFKA_NUM_PARTITIONS', 'num.partitions'],
  ['kafka.authorizer.class.name', 'authorizer.class.name'],
  ['zookeper.connect', 'zookeeper.connect'],
])('%s is rejected as a typo of %s', (name, meant) => {
  expect(errorsOf({ [name]: '1' })).toBe(
    `Unknown configuration ${name}; did you mean ${meant}? If not, remove ${name}`,
  );
});

test.each([
  ['ssl.crl.location', '/revoked', 'security'],
  ['security.protocol', 'SASL_SSL', 'security'],
  ['enable.ssl', 'true', 'security'],
  ['sasl.password', 'hunter2', 'security'],
  ['flush.messages', '1', 'durability'],
  ['replication.factor', '3', 'durability'],
  ['offsets.topic.min.isr', '2', 'durability'],
])('the unknown setting %s=%s is rejected, because ignoring it would cost %s', (name, value, cost) => {
  expect(errorsOf({ [name]: value })).toContain(`${name}: it looks like a ${cost} setting`);
  expect(errorsOf({ [name]: value })).not.toContain('hunter2');
});

test("a client's security.protocol and sasl.mechanism are ignored if a listener provides them", () => {
  const sasl = { listeners: 'SASL_PLAINTEXT://127.0.0.1:9092', 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' };
  expect(errorsOf({ ...sasl, 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'SCRAM-SHA-256' })).toBe('');
  expect(errorsOf({ ...sasl, 'security.protocol': 'SASL_SSL' })).toContain('security setting');
});

test('strict parsing rejects every unknown name', () => {
  expect(BrokerConfig.parseStrictly(new Map([['jmx.port', '1']]))).toEqual({
    ok: false,
    errors: ['Unknown configuration jmx.port'],
  });
});

test("ZooKeeper's AclAuthorizer is replaced by the StandardAuthorizer, with a warning", () => {
  const parsed = parse({ 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' });
  expect(parsed.ok && parsed.config.text('authorizer.class.name')).toMatch(/\.StandardAuthorizer$/);
  expect(parsed.ok && parsed.warnings).toEqual([expect.stringContaining('ACLs in ZooKeeper are not read')]);
});

test('an advertised listener without a host advertises localhost', () => {
  const parsed = parse({ 'advertised.listeners': 'PLAINTEXT://:19092' });
  expect(parsed.ok && parsed.config.advertised.get('PLAINTEXT')).toMatchObject({ host: 'localhost', port: 19092 });
});
