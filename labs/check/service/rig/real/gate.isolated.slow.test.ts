// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the placeholders of Spring and of the shell.
// No test here starts a service or opens a connection.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import fc from 'fast-check';
import { expect, type TestContext, test } from 'vitest';
import type { ServiceCheck } from '../../options.ts';
import { CheckSetupError } from '../../result.ts';
import { settingsOf } from '../../setup/settings.ts';
import { directoryWith } from '../../test/checks.ts';
import { passGate, previewGate } from './gate.ts';

type Texts = Record<string, string>;

const RABBIT = { broker: 'rabbitmq' };
const COMPOSE = `include: [missing.yaml]
services:
  bus: { image: 'registry.invalid:5000/bitnami/rabbitmq:4@sha256:ab', ports: ['31001:5672', '31002:15672'] }
  log: { image: redpandadata/redpanda, ports: ['31003:19092'], profiles: [off], networks: { default: { aliases: [wal] } } }
  rabbitmq-consumer: { image: shop/rabbitmq-consumer, ports: ['9093:9093'] }`;

function settingsFor(context: TestContext, options: ServiceCheck, files: Texts = {}) {
  const cwd = directoryWith(context, { 'compose.yaml': COMPOSE, ...files });
  return settingsOf({ ...(options.services ? {} : { command: ['app'] }), isolate: false, ...options, cwd }, false);
}

async function envOf(context: TestContext, options: ServiceCheck, files: Texts, inherited: Texts = {}) {
  return (await passGate(settingsFor(context, options, files), inherited)).services[0]!.env;
}

test.for([
  ['amqp://app:p@ss/w@mq.invalid/shop?heartbeat=5', RABBIT, '{amqp}'],
  ['pyamqp://guest@localhost//', RABBIT, '{amqp}'],
  ['amqp://', RABBIT, '{amqp}'],
  ['amqp+ssl://a.invalid;amqp+ssl://b.invalid', RABBIT, '{amqp}'],
  ['amqp://{amqp.host}:5672', RABBIT, '{amqp}'],
  ['rabbitmq://bus/shop', RABBIT, 'rabbitmq://{amqp.host}:{amqp.port}/shop'],
  ['{"url":"amqp:\\/\\/mq.invalid\\/shop","n":1}', RABBIT, '{"url":"{amqp}","n":1}'],
  ['-Dbus=amqp://mq.invalid -Xmx1g', RABBIT, '-Dbus={amqp} -Xmx1g'],
  ['guest:guest@[::1]:31001', RABBIT, 'guest:guest@{amqp.host}:{amqp.port}'],
  ['127.1:31004', { broker: 'amqp://localhost:31004' }, '{amqp.host}:{amqp.port}'],
  ['http://localhost:31002/api', RABBIT, 'http://{closed}/api'],
  ['localhost:9092', RABBIT, '{closed}'],
  ['amqp://app:hunter2@mq.invalid/shop', {}, 'amqp://{closed}'],
  ['localhost:9092', {}, '{bootstrap}'],
  [':9092', {}, '{bootstrap}'],
  ['http://localhost:9092', {}, 'http://{bootstrap}'],
  ['["a.invalid:31009", "b.invalid:9094"]', {}, '["{bootstrap}"]'],
  ['PLAINTEXT://a.invalid:31009,PLAINTEXT://b.invalid:31009', {}, 'PLAINTEXT://{bootstrap}'],
  ['SASL_SSL://a.invalid:443', {}, '{bootstrap}'],
  ['kafka:orders?brokers=wal:31009&group=a', {}, 'kafka:orders?brokers={bootstrap}&group=a'],
  ['0.0.0.0:31003', {}, '{bootstrap}'],
  ['[::ffff:7f00:1]:31004', { bootstrapServer: 'a.invalid:443,127.0.0.1:31004' }, '{bootstrap}'],
  ['a.invalid:443', { bootstrapServer: 'a.invalid:443' }, '{bootstrap}'],
  ['redis://localhost:6379;localhost:9092', {}, 'redis://localhost:6379;{bootstrap}'],
  // These are not a real broker's.
  ['b.invalid:443', { bootstrapServer: 'a.invalid:443' }, undefined],
  ['localhost:9092', { port: 9092 }, undefined],
  ['amqp://localhost', { ...RABBIT, port: 5672 }, undefined],
  ['jdbc:h2:tcp://localhost:9092/shop', {}, undefined],
  ['http://localhost:9094/metrics', {}, undefined],
  ['ssl://mail.invalid:465', {}, undefined],
  ['rabbitmq-consumer:9093', {}, undefined],
  ['bus', RABBIT, undefined],
  ['Move RabbitMQ to port 5672', {}, undefined],
] as const)('the value %s with %j becomes %s', async ([value, options, expected], context) => {
  expect(await envOf(context, options, {}, { X: value })).toEqual({ X: expected });
});

test.for([
  ['A_HOST=mq.invalid\nA_PORT=5672', RABBIT, { A_HOST: '{amqp.host}', A_PORT: '{amqp.port}' }],
  ['A_HOST=localhost\nA_PORT=31001', {}, { A_HOST: '{closed.host}', A_PORT: '{closed.port}' }],
  ['Log__Server=wal\nLog__Port=1234', {}, { Log__Server: '{bootstrap.host}', Log__Port: '{bootstrap.port}' }],
  ['A=bus\nA_PORT=5672', RABBIT, { A: '{amqp.host}', A_PORT: '{amqp.port}' }],
  ['A=localhost:31009\nB=amqp://localhost:31009', RABBIT, { A: '{amqp.host}:{amqp.port}', B: '{amqp}' }],
  ['A_HOST=bus', {}, { A_HOST: '{closed}' }],
  ['A_PORT=31003', {}, { A_PORT: '{bootstrap.port}' }],
  ['KAFKA_BROKERS=a.invalid:31009', {}, { KAFKA_BROKERS: '{bootstrap}' }],
  ['RABBITMQ_HOST=bus', { ...RABBIT, port: 5672 }, { RABBITMQ_HOST: '{amqp.host}' }],
  ['H=mq.invalid\nU=amqp://${H}/shop', RABBIT, { U: '{amqp}' }],
  ['AMQP_URL=amqp://mq.invalid', { env: { AMQP_URL: '' } }, { AMQP_URL: '' }],
  ['SERVER_PORT=9092\nHOST=localhost\nPORT=9094\nRABBITMQ_VIRTUAL_HOST=shop', RABBIT, {}],
] as const)('the .env %j with %j gives %j', async ([dotenv, options, expected], context) => {
  expect(await envOf(context, options, { '.env': dotenv })).toEqual(expected);
});

const URL = 'amqp://app:hunter2@mq.invalid';

test.for([
  [
    /^--url in the command is an address of RabbitMQ.* Write \{amqp\} there/,
    { ...RABBIT, command: ['app', '--url', URL] },
  ],
  [/^-Dq\.port in the command|^Q_PORT in the command/, { ...RABBIT, command: 'java -Dq.port=5672 Main' }],
  [/^Argument 2 in the command has a port of Kafka/, { command: 'app localhost 9092' }],
  [/^--to in the command.* --port 9092 serves/, { command: 'app --to=localhost:9092' }],
  [/^-b in --send is an address of Kafka/, { send: 'echo {id} | kcat -b wal:19092' }],
  [/^X in --env .* this check uses Kafka.* --broker rabbitmq.* --env X= /, { env: { X: URL } }],
  [/^--dependency X is an address of RabbitMQ/, { dependencies: { X: URL } }],
  [/^--dependency X is an address of Kafka.* --env X=\{bootstrap\}/, { dependencies: { X: 'localhost:31003' } }],
  [/^P in .env has a port of RabbitMQ.* --env P=/, RABBIT, { '.env': 'H=localhost\nP=5672' }],
  [/^X in .env has a port of RabbitMQ/, RABBIT, { '.env': 'X=host=localhost;port=31001;password=hunter2' }],
  [/^X in .env is an address/, { ...RABBIT, command: 'set -a; . ./.env; app' }, { '.env': `X=${URL}` }],
  [
    /^X in .env is an address/,
    { ...RABBIT, command: 'python a.py' },
    { '.env': `X=${URL}`, 'a.py': 'load_dotenv(override=True)' },
  ],
  [
    /^bus\.url in c\.yaml .* --template/,
    { ...RABBIT, command: 'app --config c.yaml' },
    { 'c.yaml': `bus: { url: '${URL}' }` },
  ],
  [/^BUS in application\.properties/, RABBIT, { 'application.properties': `bus=${URL}` }],
  [
    /^rabbitmq\.host in the template c\.ini/,
    { ...RABBIT, command: 'app {dir}', template: 'c.ini' },
    { 'c.ini': '[rabbitmq]\nhost = mq.invalid' },
  ],
  [
    /SPRING_RABBITMQ_HOST in SPRING_APPLICATION_JSON/,
    RABBIT,
    { '.env': 'SPRING_APPLICATION_JSON={"spring":{"rabbitmq":{"host":"mq.invalid"}}}' },
  ],
] as [RegExp, ServiceCheck, Texts?][])('the service is not started: %s', async ([message, options, files], context) => {
  const error = await passGate(settingsFor(context, options, files), {}).catch((each: Error) => each);
  expect(error).toBeInstanceOf(CheckSetupError);
  expect((error as Error).message).toMatch(message);
  expect((error as Error).message).not.toContain('hunter2');
});

test.for([
  [{ command: 'app --brokers ${KAFKA_BOOTSTRAP_SERVERS:-localhost:9092} --port 9092' }],
  [{ command: 'app localhost:9092', port: 9092 }],
  [{ ...RABBIT, command: 'app --rabbit-host {amqp.host} -p {amqp.port} amqp://a:b@{amqp.host}:{amqp.port}/v' }],
  [{ ...RABBIT, command: 'app "$X"' }, { '.env': `X=${URL}` }],
  [{ dependencies: { PAYMENTS: 'localhost:9094', API: 'http://localhost:9092' } }],
  [{ bootstrapServer: 'localhost:9092', effects: 'kcat -b localhost:9092' }],
  [
    { command: 'app {dir}', template: 'c.yaml' },
    { 'c.yaml': '# a:9092\nkafka:\n  host: {bootstrap.host}\n  port: {bootstrap.port}' },
  ],
] as [ServiceCheck, Texts?][])('the harmless options %j pass', async ([options, files], context) => {
  await expect(passGate(settingsFor(context, options, files), {})).resolves.toBeDefined();
});

test("Spring's default address of the other broker is replaced", async (context) => {
  const files = { 'pom.xml': '<artifactId>spring-boot-starter-amqp</artifactId>' };
  expect(await envOf(context, { command: './mvnw' }, files)).toEqual({ SPRING_RABBITMQ_ADDRESSES: '{closed}' });
});

test('an address in a config file that the environment may override passes only while its port is free', async (context) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const files = { 'c.json': `{ "bus": "amqp://localhost:${(server.address() as AddressInfo).port}" }` };
  const settings = settingsFor(context, { ...RABBIT, command: 'app c.json' }, files);
  await expect(passGate(settings, {})).rejects.toThrow('bus in c.json');
  await once(server.close(), 'close');
  await expect(passGate(settings, {})).resolves.toBeDefined();
});

test('a host without a port passes only if the default port is free, or if the service reads the port', async (context) => {
  const files = { '.env': 'RABBITMQ_HOST=bus', 'a.py': 'os.getenv("RABBITMQ_PORT", 5672)' };
  const pass = async (options: ServiceCheck, isFree: boolean) =>
    (await passGate(settingsFor(context, { ...RABBIT, ...options }, files), {}, async () => isFree)).services[0]!.env;
  const both = { RABBITMQ_HOST: '{amqp.host}', RABBITMQ_PORT: '{amqp.port}' };
  expect(await pass({}, true)).toEqual(both);
  await expect(pass({}, false)).rejects.toThrow(/default port 5672.*--env RABBITMQ_PORT=\{amqp\.port\}/);
  expect(await pass({ env: { RABBITMQ_PORT: '{amqp.port}' } }, false)).toEqual(both);
  expect(await pass({ command: 'python a.py' }, false)).toEqual(both);
});

test('each replacement is reported, without its value', (context) => {
  const settings = settingsFor(context, {}, { '.env': `A=${URL}\nB=wal:1234\nKAFKA_BOOTSTRAP_SERVERS=wal:1234` });
  expect(previewGate(settings, {})).toEqual([
    'An address of RabbitMQ in A (.env). The service gets a closed port in its place. To check it on RabbitMQ, add --broker rabbitmq.',
    "An address of Kafka in B (.env). The service gets the proxy's in its place.",
  ]);
});

const REAL = /real\.invalid|hunter2|\b(9092|5672|3100[13]|bus|wal)\b/;
const address = fc.constantFrom(
  ...['amqp', 'amqps', 'pyamqp', 'kafka', 'PLAINTEXT'].map((scheme) => `${scheme}://app:hunter2@real.invalid:31009`),
  ...['real.invalid:9092', 'localhost:5672', '127.0.0.2:31001', '[::1]:31003', 'bus:1234', 'wal:1234'],
);
const wrapping = fc.constantFrom('#', '#,#', '["#"]', '{"a":{"b":"#"}}', '-Xmx1g -Da.b=#', 'failover:(#)');
const optionSet = fc.constantFrom<ServiceCheck>(
  {},
  { effects: 'cat done' },
  { effectsHttp: true },
  { sqlite: 'a.db' },
  { dependencies: { STORE_URL: 'redis://localhost:31010' } },
  { send: 'send {id}' },
  { soak: 60 },
  { services: { a: { command: 'a' }, b: { command: 'b' } } },
);
const SOURCES = ['shell', '--env', '.env', '.env.local', 'application.properties', 'argument'] as const;

test('whatever its name, its source and the options, the address of a broker is replaced or refused', async (context) => {
  const name = fc.stringMatching(/^[A-Z]{1,6}(_(URL|HOST|PORT|DB|PASSWORD|[A-Z]{1,4}))?$/);
  const broker = fc.constantFrom('kafka', 'rabbitmq');
  await fc.assert(
    fc.asyncProperty(
      name,
      address,
      wrapping,
      fc.constantFrom(...SOURCES),
      optionSet,
      broker,
      async (key, real, form, source, more, kind) => {
        const value = form.replaceAll('#', real);
        const files = {
          ...(source.startsWith('.env') && { [source]: `${key}='${value}'` }),
          ...(source === 'application.properties' && {
            [source]: `spring.main.banner-mode=off\n${key.toLowerCase()}=${value}`,
          }),
        };
        const options = {
          ...more,
          broker: kind,
          ...(source === '--env' && { env: { [key]: value } }),
          ...(source === 'argument' && { services: { a: { command: 'a' }, b: { command: ['b', value] } } }),
        };
        const inherited = source === 'shell' ? { [key]: value } : {};
        const result = await passGate(settingsFor(context, options, files), inherited).catch((error: Error) => error);
        const isOtherBroker = /amqp|5672|31001|bus/.test(real) !== (kind === 'rabbitmq');
        const mustRefuse = source === 'argument' || (source === '--env' && isOtherBroker);
        if (mustRefuse) return void expect(String(result)).toMatch(/^(?!.*hunter2)CheckSetupError.*was not started/s);
        if (result instanceof Error) throw result;
        for (const { env = {} } of [...result.services, result]) {
          expect(env[key]).toMatch(isOtherBroker ? /\{closed\}/ : /\{(amqp|bootstrap)/);
          expect(env[key]).not.toMatch(REAL);
        }
      },
    ),
    { numRuns: 100 },
  );
});
