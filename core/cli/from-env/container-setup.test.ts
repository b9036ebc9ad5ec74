import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { BrokerConfig } from '../../broker/config/broker-config.ts';
import { readMetaProperties } from '../../log/log-directory.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { readInitialVoters } from '../../quorum/initial-voters.ts';
import { parseJaas } from '../../security/jaas.ts';
import { type ContainerOptions, containerSetupOf } from './container-setup.ts';
import { prepareStorage } from './storage.ts';
import { withVariable } from './variables.ts';

type Texts = Record<string, string>;

const directory = mkdtempSync(join(tmpdir(), 'mqlab-from-env-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function file(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const mapOf = (texts: Texts) => new Map(Object.entries(texts));

/** Also validates the result, as the broker would. */
function setupOf(variables: Texts, options: Partial<ContainerOptions> = {}) {
  const defaults = {
    file: mapOf({}),
    overrides: mapOf({}),
    port: undefined,
    isTemporary: false,
    keepsAddresses: false,
  };
  const setup = containerSetupOf(variables, { ...defaults, ...options });
  const parsed = BrokerConfig.parse(setup.settings);
  if (!parsed.ok) throw new Error(parsed.errors.join('\n'));
  return { ...setup, config: parsed.config, values: Object.fromEntries(setup.settings) };
}

function jaasOptions(text: string | undefined): Texts {
  const parsed = parseJaas(text ?? '');
  return parsed.ok ? Object.fromEntries(parsed.config.options) : {};
}

const KRAFT: Texts = {
  KAFKA_NODE_ID: '1',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@queue:29093',
  KAFKA_LISTENERS: 'INSIDE://queue:29092,CONTROLLER://queue:29093,HOST://0.0.0.0:9092',
  KAFKA_ADVERTISED_LISTENERS: 'INSIDE://queue:29092,HOST://localhost:19092',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT',
};
const SASL: Texts = { KAFKA_ADVERTISED_LISTENERS: 'SASL_PLAINTEXT://localhost:9092' };
const PLAIN_JAAS = 'listener.name.sasl_plaintext.plain.sasl.jaas.config';
const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

describe('names and precedence', () => {
  test('one, two and three underscores are a dot, an underscore and a hyphen', () => {
    expect(setupOf({ KAFKA_VENDOR_A__B___C: 'x' }).values['vendor.a_b-c']).toBe('x');
  });

  test.each(['SASL__PLAINTEXT_SCRAM___SHA___256', 'SASL_PLAINTEXT_SCRAM_SHA_256', 'SASL_PLAINTEXT_SCRAM-SHA-256'])(
    'the prefix %s names a listener and a mechanism',
    (prefix) => {
      const variables = { [`KAFKA_LISTENER_NAME_${prefix}_CONNECTIONS_MAX_REAUTH_MS`]: '5' };
      const { values } = setupOf({ ...SASL, KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256', ...variables });
      expect(values['listener.name.sasl_plaintext.scram-sha-256.connections.max.reauth.ms']).toBe('5');
    },
  );

  test('variables of the JVM, empty ones and service links are not settings', () => {
    const { values } = setupOf({
      KAFKA_HEAP_OPTS: '-Xmx1G',
      KAFKA_JMX_PORT: '9101',
      KAFKA_LOG4J_LOGGERS: 'kafka=WARN',
      KAFKA_NUM_PARTITIONS: '',
      KAFKA_PORT: 'tcp://10.0.0.1:9094',
      KAFKA_SERVICE_HOST: '10.0.0.1',
      NUM_PARTITIONS: '2',
    });
    expect(values).toEqual({ listeners: 'PLAINTEXT://127.0.0.1:9092' });
  });

  test("the command line overrides the variables, which override the file, which overrides an image's default", () => {
    const { values } = setupOf(
      { KAFKA_CFG_NUM_PARTITIONS: '2', KAFKA_NUM_PARTITIONS: '9', KAFKA_BROKER_RACK: 'variable' },
      {
        file: mapOf({ 'num.partitions': '1', 'offsets.topic.replication.factor': '2' }),
        overrides: mapOf({ 'broker.rack': 'flag' }),
      },
    );
    expect(values).toMatchObject({
      'num.partitions': '2',
      'broker.rack': 'flag',
      'offsets.topic.replication.factor': '2',
      'transaction.state.log.replication.factor': '1',
    });
  });

  test('KAFKA_CREATE_TOPICS lists partitions, replicas and a cleanup policy, with any separator', () => {
    const variables = { KAFKA_CREATE_TOPICS: 'a:3:1;b:1:1:compact,delete', KAFKA_CREATE_TOPICS_SEPARATOR: ';' };
    expect(setupOf(variables).topics).toEqual([
      { name: 'a', partitions: 3, replicationFactor: 1 },
      { name: 'b', partitions: 1, replicationFactor: 1, configs: { 'cleanup.policy': 'compact,delete' } },
    ]);
  });

  test('a command in a variable is never run, and one that computes the quorum is an error', () => {
    expect(setupOf({ HOSTNAME_COMMAND: 'hostname' }).warnings).toContain('HOSTNAME_COMMAND is not run');
    expect(() => setupOf({ KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND: 'echo' })).toThrow('is not run');
  });
});

describe('addresses', () => {
  test('every listener moves to its advertised port on loopback, and the one for the host comes first', () => {
    expect(setupOf(KRAFT).values).toMatchObject({
      listeners: 'HOST://127.0.0.1:19092,INSIDE://127.0.0.1:29092,CONTROLLER://127.0.0.1:29093',
      'advertised.listeners': 'HOST://localhost:19092',
      'controller.quorum.voters': '1@127.0.0.1:29093',
      'inter.broker.listener.name': 'INSIDE',
    });
  });

  test('listeners that advertise the same port on different hosts get different ports', () => {
    const advertised = { KAFKA_ADVERTISED_LISTENERS: 'INSIDE://queue:9092,HOST://localhost:9092' };
    expect(setupOf({ ...KRAFT, ...advertised }).config.endPoints.map(({ port }) => port)).toEqual([9092, 29092]);
  });

  test('--keep-addresses changes no address, and derives listeners as the images do', () => {
    const keep = { keepsAddresses: true };
    expect(setupOf(KRAFT, keep).values.listeners).toBe(KRAFT.KAFKA_LISTENERS);
    expect(setupOf({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://queue:1' }, keep).values.listeners).toBe(
      'PLAINTEXT://0.0.0.0:1',
    );
    expect(setupOf({ KAFKA_ADVERTISED_HOST_NAME: 'queue', KAFKA_PORT: '2' }, keep).values).toEqual({
      listeners: 'PLAINTEXT://:2',
      'advertised.listeners': 'PLAINTEXT://queue:2',
    });
  });

  test("--port and --temporary change ports, and keep the listeners' security protocols", () => {
    const sasl = { ...SASL, KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-512' };
    expect(setupOf(sasl, { port: 7 }).values.listeners).toBe('SASL_PLAINTEXT://127.0.0.1:7');
    expect(setupOf(KRAFT, { isTemporary: true }).values.listeners).toBe('HOST://127.0.0.1:0,INSIDE://127.0.0.1:0');
  });

  const { KAFKA_CONTROLLER_QUORUM_VOTERS: _, ...WITHOUT_VOTERS } = KRAFT;
  const DYNAMIC = { ...WITHOUT_VOTERS, KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'queue:29093' };
  const INITIAL = '1@queue:29093:bXFsYWItZGlyZWN0b3J5MQ';

  test.each([
    ['its only bootstrap server', DYNAMIC],
    ['its only voter and bootstrap server', { ...KRAFT, ...DYNAMIC }],
    ['its only initial controller', { ...DYNAMIC, KAFKA_INITIAL_CONTROLLERS: INITIAL }],
  ])('a temporary broker that is %s has no fixed port', (_, variables) => {
    const { values, initialControllers } = setupOf(variables, { isTemporary: true });
    expect([values.listeners, initialControllers]).toEqual(['HOST://127.0.0.1:0,INSIDE://127.0.0.1:0', undefined]);
  });

  test.each([
    ['a bootstrap server', { KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'queue:29093,other:29094' }, {}],
    ['an initial controller', { KAFKA_INITIAL_CONTROLLERS: `${INITIAL},2@other:29094:bXFsYWItZGlyZWN0b3J5Mg` }, {}],
    ['--set', {}, { 'controller.quorum.bootstrap.servers': '127.0.0.1:29093' }],
  ])('a temporary broker keeps its controller port for %s', (_, variables, overrides) => {
    const { values } = setupOf({ ...DYNAMIC, ...variables }, { isTemporary: true, overrides: mapOf(overrides) });
    expect(values.listeners).toContain('CONTROLLER://127.0.0.1:29093');
  });

  test('controllers that would share a port on this machine are rejected', () => {
    const voters = { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:29093,2@b:29093' };
    expect(() => setupOf({ ...KRAFT, ...voters })).toThrow('a and b both use port 29093');
  });
});

describe('security', () => {
  const plain = { ...SASL, KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN' };
  const withJaas = (text: string): Texts => ({
    KAFKA_OPTS: `-Xss1m -Djava.security.auth.login.config=${file('jaas.conf', text)}`,
  });

  test("a JAAS file supplies a listener's users, from its own section before KafkaServer", () => {
    const common = `Client{a.B required;};\n// Users\nKafkaServer {\n${PLAIN_MODULE}\n user_ann="a;}\\"b";\n};`;
    expect(jaasOptions(setupOf({ ...plain, ...withJaas(common) }).values[PLAIN_JAAS])).toEqual({ user_ann: 'a;}"b' });
    const own = withJaas(`${common} sasl_plaintext.KafkaServer { ${PLAIN_MODULE} user_bob=b; };`);
    expect(jaasOptions(setupOf({ ...plain, ...own }).values[PLAIN_JAAS])).toEqual({ user_bob: 'b' });
  });

  test('a JAAS file that is missing, malformed or has a custom module is rejected without its passwords', () => {
    expect(() => setupOf({ ...plain, KAFKA_OPTS: '-Djava.security.auth.login.config=absent' })).toThrow('absent');
    const broken = withJaas(`KafkaServer { ${PLAIN_MODULE} user_ann="hunter2" };`);
    expect(() => setupOf({ ...plain, ...broken })).toThrow(/^(?!.*hunter2).*semicolon/);
    const custom = withJaas('KafkaServer { com.example.Ldap required; };');
    expect(() => setupOf({ ...plain, ...custom })).toThrow('PLAIN needs PlainLoginModule');
  });

  test('users without a SASL listener are rejected, and credentials for ZooKeeper are not', () => {
    expect(() => setupOf(withJaas(`KafkaServer { ${PLAIN_MODULE} user_a=b; };`))).toThrow('no listener uses SASL');
    expect(() => setupOf({ KAFKA_CLIENT_USERS: 'a', KAFKA_CLIENT_PASSWORDS: 'b' })).toThrow('no listener uses SASL');
    expect(() => setupOf(withJaas('Client { a.B required; };'))).not.toThrow();
  });

  test("Bitnami's users become PLAIN and SCRAM users, and its default user exists only without them", () => {
    const given = setupOf({ ...SASL, KAFKA_CLIENT_USERS: 'ann,bob', KAFKA_CLIENT_PASSWORDS_FILE: file('p', 'a;b\n') });
    expect(jaasOptions(given.values[PLAIN_JAAS])).toEqual({ user_ann: 'a', user_bob: 'b' });
    expect(given.scramUsers).toContainEqual({ name: 'bob', password: 'b', mechanism: 'SCRAM-SHA-512' });
    const byDefault = setupOf({ ...SASL, KAFKA_CFG_NODE_ID: '0' });
    expect(jaasOptions(byDefault.values[PLAIN_JAAS])).toEqual({ user_user: 'bitnami' });
    expect(byDefault.warnings.join()).toContain('default password');
    const own = { KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG: `${PLAIN_MODULE} \\\n user_c="d";` };
    expect(setupOf({ ...SASL, ...own }).scramUsers).toEqual([]);
  });

  /** Every listener uses SASL, and every user has the default name of the clients' and brokers' user. */
  const bitnami = (mechanism: string, passwords: Texts) =>
    setupOf({
      KAFKA_CFG_NODE_ID: '0',
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@queue:9093',
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CFG_LISTENERS: 'CLIENT://:9092,INTERNAL://:9094,CONTROLLER://:9093',
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
        'CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: mechanism,
      KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: mechanism,
      KAFKA_CONTROLLER_USER: 'user',
      ...passwords,
    });
  const jaasOfListener = (values: Texts, listener: string, mechanism: string): Texts =>
    jaasOptions(values[`listener.name.${listener}.${mechanism.toLowerCase()}.sasl.jaas.config`]);

  test("Bitnami's default password does not replace a client's, with PLAIN or SCRAM", () => {
    const { values, scramUsers } = bitnami('PLAIN', { KAFKA_CLIENT_PASSWORDS: 'tcp://mine' });
    expect(scramUsers.map(({ password }) => password)).toEqual(['tcp://mine', 'tcp://mine']);
    expect(jaasOfListener(values, 'internal', 'PLAIN')).toMatchObject({
      password: 'tcp://mine',
      user_user: 'tcp://mine',
    });
  });

  test.each(['KAFKA_CLIENT_PASSWORDS', 'KAFKA_INTER_BROKER_PASSWORD', 'KAFKA_CONTROLLER_PASSWORD'])(
    'a SCRAM user that several roles share has the password in %s, and the node authenticates with it',
    (variable) => {
      const mechanism = 'SCRAM-SHA-512';
      const { values, scramUsers } = bitnami(mechanism, { [variable]: 'mine' });
      expect(scramUsers.filter((user) => user.mechanism === mechanism)).toMatchObject([{ password: 'mine' }]);
      for (const listener of ['internal', 'controller'])
        expect(jaasOfListener(values, listener, mechanism)).toEqual({ username: 'user', password: 'mine' });
    },
  );

  test("brokers that use PLAIN get no SCRAM user, which would let clients in with the image's default password", () => {
    const { scramUsers } = bitnami('PLAIN', { KAFKA_CLIENT_USERS: 'ann', KAFKA_CLIENT_PASSWORDS: 'a' });
    expect(scramUsers.map(({ name }) => name)).toEqual(['ann', 'ann']);
  });

  test('two passwords for one SCRAM user are rejected without showing them', () => {
    const passwords = { KAFKA_CLIENT_PASSWORDS: 'hunter2', KAFKA_INTER_BROKER_PASSWORD: 'hunter3' };
    expect(() => bitnami('SCRAM-SHA-256', passwords)).toThrow(
      /^(?!.*hunter).*different passwords for the SCRAM-SHA-256/,
    );
    expect(jaasOfListener(bitnami('PLAIN', passwords).values, 'client', 'PLAIN')).toEqual({ user_user: 'hunter2' });
  });

  test("the TLS variables name the stores and their password files, and Bitnami's require a client certificate", () => {
    const tls = { KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:9093' };
    const stores = { KAFKA_SSL_KEYSTORE_FILENAME: 'k.jks', KAFKA_SSL_KEYSTORE_CREDENTIALS: file('creds', 'pw\n') };
    expect(setupOf({ ...tls, ...stores }).values).toMatchObject({
      'ssl.keystore.location': expect.stringMatching(/secrets.k\.jks$/),
      'ssl.keystore.password': 'pw',
    });
    expect(setupOf({ ...tls, KAFKA_CFG_NODE_ID: '0', KAFKA_CERTS_DIR: directory }).values).toMatchObject({
      'ssl.keystore.location': join(directory, 'kafka.keystore.jks'),
      'ssl.client.auth': 'required',
    });
  });
});

describe('log directories', () => {
  const ports = realPorts();
  const prepare = (variables: Texts, options?: Partial<ContainerOptions>): Promise<void> => {
    const setup = setupOf(variables, options);
    return prepareStorage(setup, setup.config, ports);
  };

  test.each(['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'])(
    '%s formats a new directory, which then rejects another cluster id',
    async (name) => {
      const data = join(directory, name);
      await prepare({ KAFKA_LOG_DIRS: data, [name]: 'first' });
      await prepare({ KAFKA_LOG_DIRS: data, [name]: 'first' });
      expect(readMetaProperties(ports.files, data)?.clusterId).toBe('first');
      await expect(prepare({ KAFKA_LOG_DIRS: data, [name]: 'other' })).rejects.toThrow('belongs to cluster first');
    },
  );

  test('KAFKA_INITIAL_CONTROLLERS formats a controller with those voters, on loopback', async () => {
    const data = join(directory, 'initial');
    const [own, other] = ['bXFsYWItZGlyZWN0b3J5MQ', 'bXFsYWItZGlyZWN0b3J5Mg'];
    const variables = {
      KAFKA_LOG_DIRS: data,
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'one:9093,two:9094',
      KAFKA_INITIAL_CONTROLLERS: `1@one:9093:${own},2@two:9094:${other}`,
    };
    await expect(prepare(variables)).rejects.toThrow('requires KAFKA_CLUSTER_ID');
    await prepare({ ...variables, KAFKA_CLUSTER_ID: 'a' });
    expect(readMetaProperties(ports.files, data)?.directoryId).toBe(own);
    expect(readInitialVoters(ports.files, data)?.addressOf(2)).toEqual({ host: '127.0.0.1', port: 9094 });
  });

  test('a directory in a variable is left untouched if it has other files, or if --data overrides it', async () => {
    const [used, unused, data] = ['used', 'unused', 'data'].map((name) => join(directory, name)) as [
      string,
      string,
      string,
    ];
    mkdirSync(join(used, 'orders-0'), { recursive: true });
    await expect(prepare({ KAFKA_LOG_DIRS: `${unused},${used}`, CLUSTER_ID: 'a' })).rejects.toThrow('did not create');
    const overrides = mapOf({ 'log.dirs': data });
    await prepare({ KAFKA_LOG_DIRS: used, KAFKA_METADATA_LOG_DIR: unused, CLUSTER_ID: 'a' }, { overrides });
    expect([readdirSync(used), existsSync(unused), existsSync(data)]).toEqual([['orders-0'], false, true]);
  });
});

test('an error about a setting names its variable', () => {
  const variables = ['HOME', 'KAFKA_NODE_ID', 'KAFKA_CFG_NUM_PARTITONS'];
  const typo = 'Unknown configuration num.partitons; did you mean num.partitions?';
  expect(withVariable(typo, variables)).toBe(`KAFKA_CFG_NUM_PARTITONS: ${typo}`);
  expect(withVariable(typo, ['HOME'])).toBe(typo);
});
