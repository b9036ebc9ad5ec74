import { expect, test } from 'vitest';
import { parseJavaProperties } from '../../support/java-properties.ts';
import { BrokerConfig } from './broker-config.ts';
import { controllerEndPointsOf, votersOf } from './quorum-config.ts';
import { protocolNumber } from './security-settings.ts';

function parse(settings: Record<string, string>) {
  return BrokerConfig.parse(new Map(Object.entries(settings)));
}

function errorsOf(settings: Record<string, string>): string {
  const parsed = parse(settings);
  return parsed.ok ? '' : parsed.errors.join('\n');
}

test('an empty broker config is valid, and defaults to node 1, 127.0.0.1:9092 and ./data', () => {
  const parsed = parse({});
  expect(parsed).toMatchObject({ ok: true, warnings: [] });
  if (!parsed.ok) return;
  expect(parsed.config.endPoints).toEqual([{ name: 'PLAINTEXT', host: '127.0.0.1', port: 9092 }]);
  expect(parsed.config.logDirs).toEqual(['./data']);
  expect(parsed.config.nodeId).toBe(1);
});

test.each([
  [{ 'num.partition': '1' }, 'did you mean num.partitions?'],
  [{ 'num.partitions': '0' }, 'at least 1'],
  [{ 'num.partitions': 'many' }, 'num.partitions'],
  [{ 'auto.create.topics.enable': 'yes' }, 'true or false'],
  [{ 'compression.type': 'rar' }, 'one of uncompressed, zstd, lz4, snappy, gzip, producer'],
  [{ 'log.cleanup.policy': 'delete,burn' }, 'a list of compact, delete'],
  [{ 'log.segment.bytes': '1000' }, 'at least 1048576'],
  [{ 'log.retention.ms': '0' }, 'log.retention.ms: an integer (long), at least -1, but not 0'],
  [{ 'log.retention.minutes': '0' }, '0 for configuration log.retention.minutes: it must be at least 1, or -1'],
  [{ 'log.retention.hours': '0' }, '0 for configuration log.retention.hours: it must be at least 1, or -1'],
  [{ 'log.roll.ms': '0' }, 'log.roll.ms'],
  [{ listeners: 'here' }, 'NAME://HOST:PORT'],
  [{ listeners: 'SASL_SSL://:9093' }, 'ssl.keystore.location'],
  [{ listeners: 'SASL_PLAINTEXT://:9093' }, 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER'],
  [
    { listeners: 'A://:9093', 'listener.security.protocol.map': 'A:TLS' },
    'expected one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL',
  ],
  [{ listeners: 'INSIDE://:9093' }, 'listener.security.protocol.map'],
  [{ listeners: 'CONTROLLER://:9093' }, 'at least one client listener is required'],
  [{ listeners: 'PLAINTEXT://:70000' }, 'NAME://HOST:PORT'],
  [{ 'advertised.listeners': 'OUTSIDE://example:9092' }, 'OUTSIDE is not in listeners'],
  [{ 'process.roles': 'controller' }, 'it is required when process.roles='],
  [{ 'process.roles': 'butler' }, 'broker, controller'],
  [{ 'authorizer.class.name': 'org.example.Guard' }, 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
  [{ 'super.users': 'alice' }, 'TYPE:NAME'],
  [{ 'group.coordinator.rebalance.protocols': 'consumer' }, 'must include classic'],
  [{ 'node.id': '1', 'broker.id': '2' }, 'it must be the same as node.id (1)'],
  [{ listeners: 'PLAINTEXT://0.0.0.0:9092' }, 'Set advertised.listeners for PLAINTEXT'],
  [{ 'log.retention.ms': '9223372036854775808' }, 'Invalid value 9223372036854775808'],
  [{ 'replica.fetch.wait.max.ms': '30001' }, 'it must be at most replica.socket.timeout.ms (30000)'],
  [{ 'replica.lag.time.max.ms': '400' }, 'it must be at most replica.lag.time.max.ms (400)'],
  [{ 'max.connections.per.ip': '0' }, 'only allowed if max.connections.per.ip.overrides is set'],
  [{ 'listener.name.plaintext.max.connections': '0' }, 'at least 1'],
  [{ 'connections.max.idle.ms': '100' }, 'it must be less than connections.max.idle.ms'],
  [{ 'queued.max.request.bytes': '1000' }, 'it must be at least socket.request.max.bytes'],
  [{ 'log.cleaner.threads': '200' }, 'more than 1 MiB for each of log.cleaner.threads'],
  [{ 'cordoned.log.dirs': '/none' }, '/none must be in log.dirs'],
])('the broker config %j is rejected with the message %s', (settings, message) => {
  expect(errorsOf(settings)).toContain(message);
});

test('unlimited retention is accepted, and log.retention.minutes overrides log.retention.hours', () => {
  expect(errorsOf({ 'log.retention.hours': '-1' })).toBe('');
  expect(errorsOf({ 'log.retention.hours': '0', 'log.retention.minutes': '5' })).toBe('');
});

test('a ZooKeeper-era config file is accepted, with a warning for each setting that Kafka 4 removed', () => {
  const parsed = parse({
    'broker.id': '0',
    'zookeeper.connect': 'localhost:2181',
    'zookeeper.connection.timeout.ms': '18000',
    'inter.broker.protocol.version': '2.8',
    'log.message.format.version': '2.8',
    port: '9092',
  });
  expect(parsed.ok && parsed.config.nodeId).toBe(0);
  expect(parsed.ok && parsed.warnings).toEqual([
    'zookeeper.connect is ignored: it was removed in Kafka 4',
    'zookeeper.connection.timeout.ms is ignored: it was removed in Kafka 4',
    'inter.broker.protocol.version is ignored: it was removed in Kafka 4',
    'log.message.format.version is ignored: it was removed in Kafka 4',
    'port is ignored: it was removed in Kafka 4; see listeners',
    expect.stringContaining('broker 0 RUNS ALONE'),
  ]);
});

test('two listeners may share a port only if one is IPv4 and the other IPv6', () => {
  const map = { 'listener.security.protocol.map': 'A:PLAINTEXT,B:PLAINTEXT' };
  expect(errorsOf({ ...map, listeners: 'A://127.0.0.1:9092,B://[::1]:9092' })).toBe('');
  expect(errorsOf({ ...map, listeners: 'A://127.0.0.1:9092,B://127.0.0.2:9092' })).toContain(
    'the port is already used by A',
  );
});

test('all config errors are reported, not only the first', () => {
  expect(errorsOf({ 'num.partitions': '0', 'node.id': '-5' }).split('\n')).toHaveLength(2);
});

test("Kafka's server.properties is accepted, and settings without effect are listed", () => {
  const text = [
    '# the usual',
    'process.roles=broker,controller',
    'node.id = 3',
    'controller.quorum.voters=3@localhost:9093',
    'listeners=PLAINTEXT://:9092,CONTROLLER://:9093',
    'advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
    'controller.listener.names=CONTROLLER',
    'listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'num.network.threads=3',
    'num.io.threads=16',
    'log.dirs=/tmp/a,\\',
    '         /tmp/b',
    'log.retention.hours=168',
  ].join('\n');
  const parsed = BrokerConfig.parse(parseJavaProperties(text));
  expect(parsed).toMatchObject({ ok: true });
  if (!parsed.ok) return;
  expect(parsed.config.nodeId).toBe(3);
  expect(parsed.config.logDirs).toEqual(['/tmp/a', '/tmp/b']);
  expect(parsed.config.endPoints.map((each) => each.name)).toEqual(['PLAINTEXT']);
  expect(parsed.warnings).toEqual(['num.io.threads is accepted but has no effect']);
  expect(votersOf(parsed.config)).toEqual([{ nodeId: 3, host: 'localhost', port: 9093 }]);
  expect(controllerEndPointsOf(parsed.config).map((each) => each.name)).toEqual(['CONTROLLER']);
});

test('broker.id is an alias of node.id, and values above 2^53 mean unlimited', () => {
  const parsed = parse({ 'broker.id': '7', 'log.flush.interval.messages': '9223372036854775807' });
  expect(parsed.ok && parsed.config.nodeId).toBe(7);
  expect(parsed.ok && parsed.config.number('log.flush.interval.messages')).toBe(Number.MAX_SAFE_INTEGER);
});

test('Java properties are parsed with separators, comments, escapes and continuation lines', () => {
  const text = [
    'a=1',
    'b: 2',
    'c 3',
    '! no',
    '  # no',
    'd\\ e = x\\ty',
    'f=\\u00e9',
    'g=one\\',
    '   two',
    'h',
    'a=last',
  ];
  expect([...parseJavaProperties(text.join('\r\n'))]).toEqual([
    ['a', 'last'],
    ['b', '2'],
    ['c', '3'],
    ['d e', 'x\ty'],
    ['f', 'é'],
    ['g', 'onetwo'],
    ['h', ''],
  ]);
});

test('process.roles, controller.quorum.voters and listeners that contradict each other are rejected with an explanation', () => {
  const cluster = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.voters': '1@a:9093,2@b:9093,3@c:9093',
    listeners: 'PLAINTEXT://a:9092,CONTROLLER://a:9093',
  };
  expect(errorsOf(cluster)).toBe('');
  expect(errorsOf({ ...cluster, 'node.id': '4' })).toContain('node 4 has the controller role and must be a voter');
  expect(errorsOf({ ...cluster, 'process.roles': 'broker' })).toContain(
    'does not have the controller role and must not be a voter',
  );
  expect(errorsOf({ ...cluster, 'process.roles': 'broker', 'node.id': '4' })).toContain(
    'CONTROLLER is a controller listener',
  );
  const broker = { ...cluster, 'process.roles': 'broker', 'node.id': '4', listeners: 'PLAINTEXT://d:9092' };
  expect(errorsOf(broker)).toBe('');
  expect(errorsOf({ ...broker, 'controller.quorum.voters': '' })).toContain('it is required when process.roles=');
  expect(errorsOf({ ...cluster, 'process.roles': 'controller', listeners: 'CONTROLLER://a:9093' })).toBe('');
  expect(errorsOf({ ...cluster, listeners: 'PLAINTEXT://a:9092' })).toContain('a controller needs one of CONTROLLER');
  expect(errorsOf({ ...cluster, 'controller.quorum.voters': '1@a:9093,2@b' })).toContain('expected ID@HOST:PORT');
  expect(errorsOf({ ...cluster, 'controller.quorum.voters': '1@a:1,1@b:2' })).toContain('duplicate node id');
  expect(errorsOf({ ...broker, 'inter.broker.listener.name': 'NONE' })).toContain(
    'inter.broker.listener.name: expected one of',
  );
});

test('the inter-broker listener is chosen by name, then by security protocol, then as PLAINTEXT or the first', () => {
  const given = {
    listeners: 'A://127.0.0.1:1,B://127.0.0.1:2,C://127.0.0.1:3',
    'listener.security.protocol.map': 'A:PLAINTEXT,B:SASL_PLAINTEXT,C:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  };
  const chosen = (more: Record<string, string>): string => {
    const parsed = BrokerConfig.parse(new Map(Object.entries({ ...given, ...more })));
    return parsed.ok ? parsed.config.interBrokerListener : parsed.errors.join();
  };
  expect(chosen({})).toBe('A');
  const map = 'listener.security.protocol.map';
  const last = { listeners: `${given.listeners},PLAINTEXT://127.0.0.1:4`, [map]: `${given[map]},PLAINTEXT:PLAINTEXT` };
  expect(chosen(last)).toBe('PLAINTEXT');
  const plain = BrokerConfig.parse(new Map(Object.entries(given)));
  expect(plain.ok && ['A', 'B'].map((name) => protocolNumber(plain.config, name))).toEqual([0, 2]);
  expect(chosen({ 'inter.broker.listener.name': 'c' })).toBe('C');
  expect(chosen({ 'security.inter.broker.protocol': 'SASL_PLAINTEXT' })).toBe('B');
  const quorum = {
    'controller.quorum.voters': '1@127.0.0.1:4,2@127.0.0.1:5',
    'security.inter.broker.protocol': 'SASL_PLAINTEXT',
  };
  const controller = { listeners: `${given.listeners},CONTROLLER://127.0.0.1:4` };
  expect(chosen({ ...quorum, ...controller })).toMatch(
    /sasl.mechanism.inter.broker.protocol.*Kerberos \(GSSAPI\) is not supported/,
  );
  expect(chosen({ ...quorum, ...controller, 'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512' })).toMatch(
    /listener.name.b.scram-sha-512.sasl.jaas.config, which this node uses to authenticate to other brokers/,
  );
});

test('equal settings are validated once, and a later change to the given map does not affect the result', () => {
  const settings = new Map([['num.partitions', '7']]);
  const first = BrokerConfig.parseResolved(settings);
  settings.set('num.partitions', '0');
  expect(BrokerConfig.parseResolved(settings).ok).toBe(false);
  expect(BrokerConfig.parseResolved(new Map([['num.partitions', '7']]))).toBe(first);
  expect(first.ok && first.config.text('num.partitions')).toBe('7');
});

test('recently validated settings are not validated again, however many others came before them', () => {
  const parse = (partitions: number) => BrokerConfig.parseResolved(new Map([['num.partitions', String(partitions)]]));
  for (let partitions = 1; partitions <= 600; partitions++) {
    const first = parse(partitions);
    parse(partitions + 1);
    expect(parse(partitions)).toBe(first);
  }
});
