import { expect, test } from 'vitest';
import {
  addressOf,
  parseAdminConfig,
  parseConsumerConfig,
  parseProducerConfig,
  withoutEffect,
} from './client-config.ts';
import { ConfigError } from './settings.ts';

const servers = { 'bootstrap.servers': 'localhost:9092' };

test('the default producer and consumer configs match those of the Java client', () => {
  const config = parseProducerConfig(servers);
  expect(config).toMatchObject({
    acks: 'all',
    'enable.idempotence': true,
    'linger.ms': 5,
    'batch.size': 16_384,
    'buffer.memory': 33_554_432,
    'delivery.timeout.ms': 120_000,
    'max.in.flight.requests.per.connection': 5,
    retries: 2_147_483_647,
  });
  expect(parseConsumerConfig({ ...servers, 'group.id': 'g' })).toMatchObject({
    'auto.offset.reset': 'latest',
    'enable.auto.commit': true,
    'session.timeout.ms': 45_000,
    'partition.assignment.strategy': ['range', 'cooperative-sticky'],
  });
});

test('numeric, boolean and acks config values given as strings are converted', () => {
  const config = parseProducerConfig({ ...servers, 'linger.ms': '20', 'enable.idempotence': 'false', acks: '-1' });
  expect(config).toMatchObject({ 'linger.ms': 20, 'enable.idempotence': false, acks: 'all' });
});

test.each([
  [{ 'linger.m': 5 }, /unknown setting "linger.m"; did you mean linger.ms/],
  [{ nonsense: 5 }, /unknown setting "nonsense"; known settings: acks/],
  [{ 'partitioner.class': 'com.example.Mine' }, /expected org\.apache\S+RoundRobinPartitioner, or an empty value/],
  [{ 'transaction.two.phase.commit.enable': true }, /expected false$/],
  [{ acks: '2' }, /acks: invalid value "2"; expected one of all, -1, 0, 1/],
  [{ 'linger.ms': -1 }, /linger.ms: invalid value -1; expected an integer from 0/],
  [{ 'batch.size': '1k' }, /batch.size/],
  [{ 'bootstrap.servers': 'localhost' }, /bootstrap.servers: invalid value "localhost"; expected HOST:PORT/],
  [{ 'bootstrap.servers': '' }, /bootstrap.servers/],
  [{ 'enable.idempotence': true, acks: '1' }, /idempotence requires acks=all/],
  [{ 'enable.idempotence': true, 'max.in.flight.requests.per.connection': 6 }, /from 1 to 5, not 6/],
  [{ 'max.in.flight.requests.per.connection': 6 }, /from 1 to 5, not 6/],
  [{ 'compression.gzip.level': 0 }, /compression.gzip.level: invalid value 0; expected an integer from 1 to 9, or -1/],
  [{ 'compression.zstd.level': 23 }, /from -131072 to 22/],
  [{ 'compression.lz4.level': 18 }, /from 1 to 17/],
  [{ 'security.protocol': 'TLS' }, /one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL/],
  [{ 'sasl.mechanism': 'GSSAPI' }, /one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER/],
  [{ 'sasl.jaas.config': {} }, /sasl.jaas.config: invalid value \(hidden\)/],
  [{ 'metadata.recovery.strategy': 'wait' }, /one of rebootstrap, none/],
  [{ 'delivery.timeout.ms': 1000 }, /delivery.timeout.ms: 1000 is below/],
])('a producer rejects %j', (input, message) => {
  expect(() => parseProducerConfig({ ...servers, ...input })).toThrow(ConfigError);
  expect(() => parseProducerConfig({ ...servers, ...input })).toThrow(message);
});

test('acks=1 disables idempotence, a long request.timeout.ms raises delivery.timeout.ms, and no group.id disables auto-commit', () => {
  expect(parseProducerConfig({ ...servers, acks: '1' })['enable.idempotence']).toBe(false);
  expect(parseProducerConfig({ ...servers, 'request.timeout.ms': 200_000 })['delivery.timeout.ms']).toBe(200_005);
  expect(parseConsumerConfig(servers)['enable.auto.commit']).toBe(false);
});

test.each([
  [{ 'auto.offset.reset': 'first' }, /one of earliest, latest, none, or by_duration/],
  [{ 'auto.offset.reset': 'by_duration' }, /by_duration/],
  [{ 'auto.offset.reset': 'by_duration:-PT1H' }, /by_duration/],
  [{ 'auto.offset.reset': 'by_duration:1h' }, /by_duration/],
  [{ 'group.remote.assignor': 'uniform' }, /group.remote.assignor: cannot be set with group.protocol=classic/],
  [{ 'group.protocol': 'consumer', 'session.timeout.ms': 6000 }, /session.timeout.ms: cannot be set/],
  [{ 'group.id': 'g', 'heartbeat.interval.ms': 45_000 }, /heartbeat.interval.ms/],
  [{ 'partition.assignment.strategy': 'best' }, /range, roundrobin, sticky, cooperative-sticky/],
  [{ 'enable.auto.commit': true }, /requires a group.id/],
])('a consumer rejects %j', (input, message) => {
  expect(() => parseConsumerConfig({ ...servers, ...input })).toThrow(message);
});

test('Java client properties are accepted, and key.serializer and metric.reporters are reported as having no effect', () => {
  const file = {
    ...servers,
    'key.serializer': 'org.apache.kafka.common.serialization.StringSerializer',
    'metric.reporters': '',
    'security.protocol': 'plaintext',
    'metadata.recovery.strategy': 'REBOOTSTRAP',
    'compression.zstd.level': '9',
  };
  const config = parseProducerConfig(file);
  expect(config).toMatchObject({ 'metadata.recovery.strategy': 'rebootstrap', 'compression.zstd.level': 9 });
  expect(withoutEffect(file)).toEqual(['key.serializer', 'metric.reporters']);
  expect(parseAdminConfig(servers)['connections.max.idle.ms']).toBe(300_000);
});

test('reconnect.backoff.ms does not grow when it is set without a maximum', () => {
  expect(parseAdminConfig({ ...servers, 'reconnect.backoff.ms': 200 })['reconnect.backoff.max.ms']).toBe(200);
});

test('partition.assignment.strategy accepts the Java class name of an assignor', () => {
  const strategy = 'org.apache.kafka.clients.consumer.CooperativeStickyAssignor';
  const config = parseConsumerConfig({ ...servers, 'partition.assignment.strategy': strategy });
  expect(config['partition.assignment.strategy']).toEqual(['cooperative-sticky']);
});

test('bootstrap addresses are parsed with host names, IPv6 or a protocol prefix, and a port above 65535 is rejected', () => {
  expect(addressOf('a.b:1')).toEqual({ host: 'a.b', port: 1 });
  expect(addressOf('[::1]:9092')).toEqual({ host: '::1', port: 9092 });
  expect(addressOf('PLAINTEXT://h:9092')).toEqual({ host: 'h', port: 9092 });
  expect(() => addressOf('h:70000')).toThrow(ConfigError);
});
