// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose's interpolation has the same syntax.
// The expected values of interpolation, env files and numbers are those of `docker compose config`.
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { directoryWith } from '../test/checks.ts';
import { fromCompose } from './compose.ts';

const INFRASTRUCTURE = `services:
  postgres:
    image: postgres:16
    container_name: shop-db
    hostname: primary
    networks: { default: { aliases: [db] } }
    ports: ['\${PG_PORT:-15432}:5432']
  mysql: { image: 'mysql:8', ports: [{ target: 3306, published: 13306 }] }
  cache: { image: redis, ports: ['127.0.0.1:16378-16379:6378-6379/tcp'] }
  hidden: { image: mongo }
  random: { image: redis, ports: [6379] }
  kafka: { image: 'apache/kafka:4.0.0', environment: { UNUSED: '\${UNSET:?}' } }
  schemas: { image: confluentinc/cp-schema-registry }
  ui: { image: provectuslabs/kafka-ui, depends_on: [kafka] }
`;
const withApp = (fields: string) => ({ 'compose.yaml': `${INFRASTRUCTURE}  app: { build: ., ${fields} }\n` });
const withEnv = (env: object) => withApp(`environment: ${JSON.stringify(env)}`);

function compose(context: TestContext, files: Record<string, string>, options: ServiceCheck = {}, service?: string) {
  const top = directoryWith(context, files);
  return fromCompose(
    { command: 'run', ...options, cwd: join(top, options.cwd ?? '') },
    { service },
    { SET: 'v', EMPTY: '' },
  );
}

test.for([
  ['"$SET ${SET} $$SET $1"', 'v v $SET $1'],
  ['"${EMPTY-a}|${EMPTY:-b}|${NO-c}|${NO:-${NO:-$SET}}"', '|b|c|v'],
  ['"${EMPTY+a}|${EMPTY:+b}|${NO+c}|${SET:?why}"', 'a|||v'],
  ['010', '8'],
  ['"010"', '010'],
  ['1.10', '1.1'],
  ['12345678901234567890', '12345678901234567890'],
  ['yes', 'yes'],
])('the value %s reaches the service as %s', async ([source, expected], context) => {
  expect((await compose(context, withApp(`environment: { A: ${source} }`)))!.options.env).toEqual({ A: expected });
});

test.for([
  ['docker.elastic.co/elasticsearch/elasticsearch:8.15.0', 9200, { STORE: 'http://x:9200' }],
  ['opensearchproject/opensearch:3', 9200, { STORE_HOST: 'x', STORE_PORT: '9200' }],
  ['quay.io/minio/minio', 9000, { STORE: 'http://x:9000' }],
  ['localstack/localstack', 4566, { STORE_HOST: 'x', STORE_PORT: '4566' }],
] as const)('a container of %s is a store at its published port', async ([image, port, environment], context) => {
  const services = { x: { image, ports: [`17000:${port}`] }, app: { build: '.', environment } };
  const { options, found } = (await compose(context, { 'compose.yaml': JSON.stringify({ services }) }))!;
  expect(options.dependencies).toEqual({ STORE: 'http://127.0.0.1:17000' });
  expect(found.join()).not.toContain('stub');
});

test.for([
  ['postgres://postgres:postgres@postgres/postgres', 'postgres://postgres:postgres@127.0.0.1:15432/postgres'],
  ['jdbc:postgresql://shop-db:5432/shop', 'jdbc:postgresql://127.0.0.1:15432/shop'],
  ['host=primary dbname=shop', 'host=127.0.0.1 dbname=shop port=15432'],
  ['Host=db;Port=5432;Database=shop', 'Host=127.0.0.1;Port=15432;Database=shop'],
  ['app:pw@tcp(mysql:3306)/shop', 'app:pw@tcp(127.0.0.1:13306)/shop'],
  ['cache:6379', '127.0.0.1:16379'],
  ['redis://host.docker.internal:7000', 'redis://127.0.0.1:7000'],
])('%s becomes a dependency at its published port', async ([STORE, expected], context) => {
  const { dependencies, env } = (await compose(context, withEnv({ STORE })))!.options;
  expect({ dependencies, env }).toEqual({ dependencies: { STORE: expected } });
});

test('hosts and ports become placeholders, and other values that equal a service name stay', async (context) => {
  const rows = [
    ['DB_HOST', 'postgres', '{DB.host}'],
    ['DB_PORT', '5432', '{DB.port}'],
    ['DB_USER', 'postgres', 'postgres'],
    ['Cache__Host', 'cache', '{Cache__DEPENDENCY.host}'],
    ['Cache__Port', '6379', '{Cache__DEPENDENCY.port}'],
    ['KAFKA_HOST', 'kafka', '{bootstrap.host}'],
    ['KAFKA_PORT', '9092', '{bootstrap.port}'],
    ['BUS', 'kafka:9092,kafka:9093', '{bootstrap}'],
    ['KAFKA_BROKERS', '["kafka:9092"]', '["{bootstrap}"]'],
    ['BOOTSTRAP_SERVERS', 'elsewhere.invalid:9092', '{bootstrap}'],
    ['MESSAGE_BROKER', 'kafka', 'kafka'],
    ['SCHEMAS', 'http://schemas:8081', '{registry}'],
    ['PORT', '80', '{port}'],
    ['ASPNETCORE_URLS', 'http://+:80;http://+:81', 'http://+:{port};http://+:0'],
  ];
  const { options, found } = (await compose(context, withEnv({ ...Object.fromEntries(rows), PATH: '/app' })))!;
  expect(options.env).toEqual(Object.fromEntries(rows.map(([name, , expected]) => [name, expected])));
  expect(options.dependencies).toEqual({
    DB: 'postgres://127.0.0.1:15432',
    Cache__DEPENDENCY: 'redis://127.0.0.1:16379',
  });
  expect(found.join()).toContain('docker compose up -d postgres cache');
});

test('a database host with any name becomes a dependency, or gets a note if it has no port variable', async (context) => {
  const given = {
    DB_HOST_READ: 'mysql',
    DB_PORT_READ: '3306',
    ORDERS_HOST: 'db',
    ORDERS_PORT: '5432',
    REDIS_URL: 'cache',
  };
  const { options, found } = (await compose(context, withEnv(given)))!;
  expect(options.dependencies).toEqual({
    DB_HOST_READ_DEPENDENCY: 'mysql://127.0.0.1:13306',
    ORDERS: 'postgres://127.0.0.1:15432',
  });
  expect(options.env).toMatchObject({ DB_PORT_READ: '{DB_HOST_READ_DEPENDENCY.port}', ORDERS_HOST: '{ORDERS.host}' });
  expect(found.join()).toContain('REDIS_URL may name the container cache');
});

test('database URLs within other text lead to proxies, with or without a port', async (context) => {
  const { options } = (await compose(context, withEnv({ A: '--store postgres://app@db/shop --cache cache:6379' })))!;
  expect(options.dependencies).toEqual({
    A_DEPENDENCY: 'postgres://127.0.0.1:15432',
    A_DEPENDENCY_1: 'redis://127.0.0.1:16379',
  });
  expect(options.env!.A).toBe(
    '--store postgres://app@{A_DEPENDENCY.host}:{A_DEPENDENCY.port}/shop --cache {A_DEPENDENCY_1.host}:{A_DEPENDENCY_1.port}',
  );
});

test.for(['host.docker.internal', 'localhost'])(
  "the broker's published port on %s becomes the broker of the check",
  async (host, context) => {
    const own = { HOST: 'localhost', ADMIN: 'localhost:19091' };
    const files = {
      ...withEnv({
        KAFKA_HOST: host,
        KAFKA_PORT: '19092',
        Kafka__Servers: `${host}:19092`,
        BUS: `${host}:19092`,
        ...own,
      }),
      'compose.override.yaml': "services: { kafka: { ports: ['19092:9092'] } }",
    };
    expect((await compose(context, files))!.options.env).toEqual({
      KAFKA_HOST: '{bootstrap.host}',
      KAFKA_PORT: '{bootstrap.port}',
      Kafka__Servers: '{bootstrap}',
      BUS: '{bootstrap}',
      ...own,
    });
  },
);

test('a JSON list of brokers outside the project stays a JSON list', async (context) => {
  const { options } = (await compose(context, withEnv({ KAFKA_BROKERS: '["a.invalid:9092"]' })))!;
  expect(options.env).toEqual({ KAFKA_BROKERS: '["{bootstrap}"]' });
});

test('a database port in .env can be the published one', async (context) => {
  const { options } = (await compose(context, { ...withEnv({ PG_HOST: 'db' }), '.env': 'PG_PORT=6543' }))!;
  expect(options.dependencies).toEqual({ PG: 'postgres://127.0.0.1:6543' });
});

test("an alias that two containers share names the one in the service's network", async (context) => {
  const text = `services:
  one: { image: redis, networks: { a: { aliases: [store] } }, ports: ['1:6379'] }
  two: { image: redis, networks: { b: { aliases: [store] } }, ports: ['2:6379'] }
  app: { build: ., networks: [a], environment: { STORE: 'store:6379' } }`;
  expect((await compose(context, { 'compose.yaml': text }))!.options.dependencies).toEqual({ STORE: '127.0.0.1:1' });
});

test('notes name a database in depends_on that no setting points to, and the optional containers', async (context) => {
  const files = {
    ...withApp("depends_on: [postgres, mysql, cache, kafka], environment: { A: 'cache:6379', B: 'ui:8080' }"),
    'compose.override.yaml': "services: { ui: { ports: ['8080:8080'] } }",
    '.env': 'STORE=mysql://app@localhost:13306/shop',
  };
  const { found } = (await compose(context, files))!;
  expect(found.filter((line) => /depends on|also has/.test(line))).toEqual([
    expect.stringMatching(/^app depends on postgres, .* NAME=postgres:\/\/127.0.0.1:15432\.$/),
    expect.stringContaining('the address of ui.'),
  ]);
});

test('the environment merges include, extends, anchors, env_file, .env and the override file', async (context) => {
  const files = {
    'compose.yaml': `include: [infra/all.yaml]
x-common: &common { A: anchor, B: anchor }
services:
  app:
    build: .
    extends: { file: base/base.yaml, service: base }
    env_file: [{ path: none.env, required: false }]
    environment: { <<: *common, B: own, STORE: 'cache:6379', DB: 'db:5432' }`,
    'compose.override.yaml':
      "services:\n  app: { environment: [C=a=$DOT, DOT] }\n  cache: { ports: !override ['7:6379'] }",
    'infra/all.yaml': INFRASTRUCTURE,
    'infra/.env': 'PG_PORT=6',
    'base/base.yaml': 'services: { base: { env_file: base.env } }',
    'base/base.env': '\uFEFFA=file\r\nexport D = a#b # why\r\nE="$D\\n\\$D"\r\nF=\'$D\'',
    '.env': 'SET=hidden\nDOT=$SET',
  };
  const { env, dependencies } = (await compose(context, files))!.options;
  expect(env).toEqual({ A: 'anchor', B: 'own', C: 'a=v', D: 'a#b', E: 'a#b\n$D', F: '$D', DOT: 'v' });
  expect(dependencies).toEqual({ STORE: '127.0.0.1:7', DB: '127.0.0.1:6' });
});

test('an address in the Spring profile that Compose activates gets its published port', async (context) => {
  const files = {
    ...withEnv({ SPRING_PROFILES_ACTIVE: 'docker' }),
    'application-docker.properties': 'spring.datasource.url=jdbc:mysql://mysql/shop',
  };
  expect((await compose(context, files))!.options.dependencies).toEqual({
    SPRING_DATASOURCE_URL: 'jdbc:mysql://127.0.0.1:13306/shop',
  });
});

test('flags and exported variables override Compose, also where its value is incomplete', async (context) => {
  const given = { env: { A: 'flag' }, dependencies: { STORE: 'localhost:1' } };
  const { env, dependencies } = (await compose(
    context,
    withEnv({ A: '${NO:?}', STORE: 'mongodb://hidden', SET: 'x' }),
    given,
  ))!.options;
  expect({ env, dependencies }).toEqual(given);
});

test.for([
  [
    /STORE points to hidden:27017, but hidden does not publish port 27017/,
    withEnv({ STORE: 'mongodb://a:hunter2@hidden' }),
  ],
  [/random publishes 6379 on a random port/, withEnv({ STORE: 'random:6379' })],
  [/STORE of app needs DB_USER/, withEnv({ STORE: 'postgres://$DB_USER:hunter2@db' })],
  [/DB_PASSWORD of app needs h…/, withEnv({ DB_PASSWORD: 'a$hunter2' })],
  [/A of app has an invalid interpolation/, withEnv({ A: '${hunter2' })],
  [
    /STORE in compose.yaml is a database that is not on this machine/,
    withEnv({ STORE: 'redis://:hunter2@db.invalid' }),
  ],
  [/is .env, which does not exist. Create it from .env.example/, { ...withApp('env_file: .env'), '.env.example': '' }],
  [/a.env, line 2: expected NAME=VALUE/, { ...withApp('env_file: a.env'), 'a.env': 'A=1\nB="hunter2' }],
  [/environment of app, expected "NAME: value"/, withApp('environment: [A: hunter2]')],
  [/line 3: expected spaces as indentation/, { 'compose.yaml': 'services:\n  a:\n\tenvironment: { A: hunter2 }' }],
  [/app extends itself/, withApp('extends: app')],
  [/"include" names a.yaml, which does not exist/, { 'compose.yaml': 'include: [a.yaml]' }],
  [/includes itself/, { 'compose.yaml': 'include: [compose.yaml]' }],
  [
    /--compose-service with one of: a, b\./,
    { 'compose.yaml': `${INFRASTRUCTURE}  a: { build: . }\n  b: { build: . }` },
  ],
] as const)('the error %s names what is missing, and no password', async ([message, files], context) => {
  const error = String(await compose(context, files).catch(String));
  expect(error).toMatch(message);
  expect(error).not.toContain('hunter2');
});

test('the directory, the command or a flag selects the service, within the repository', async (context) => {
  const outside = {
    'docker-compose.yml': 'services: { a: { build: one }, b: { build: ., command: node work.js }, c: { build: . } }',
  };
  const files = { ...outside, '.git': '' };
  const chosen = async (options: ServiceCheck, name?: string) =>
    /service (\w)/.exec((await compose(context, files, options, name))!.found[0]!)![1];
  expect([await chosen({ cwd: 'one' }), await chosen({ command: 'node work.js' }), await chosen({}, 'c')]).toEqual([
    'a',
    'b',
    'c',
  ]);
  await expect(chosen({}, 'd')).rejects.toThrow('has no such service. It has a, b, c.');
  expect(await compose(context, { ...outside, 'one/.git': '' }, { cwd: 'one' })).toBeUndefined();
});

test('the command or the source directory selects a service whose name suggests a tool', async (context) => {
  const files = {
    '.git': '',
    'compose.yaml': `services:
  api: { build: . }
  db-init: { build: . }
  order-manager: { build: ., command: node orders.js }
  stock-exporter: { build: stock }`,
  };
  const chosen = async (options: ServiceCheck) =>
    /service (\S+)/.exec((await compose(context, files, options))!.found[0]!)![1];
  expect([await chosen({}), await chosen({ command: 'node orders.js' }), await chosen({ cwd: 'stock' })]).toEqual([
    'api',
    'order-manager',
    'stock-exporter',
  ]);
});

test('a Compose file with only infrastructure adds nothing', async (context) => {
  expect(
    await compose(context, { 'compose.yaml': INFRASTRUCTURE, '.env': 'REDIS_URL=redis://localhost' }),
  ).toBeUndefined();
});

const WITH_RABBITMQ = {
  'compose.yaml': `services:
  bus: { image: bitnami/rabbitmq, ports: ['31001:5672'] }
  app: { build: ., environment: { JOBS: 'amqp://app:hunter2@bus/shop', Q_HOST: bus, Q_PORT: 5672 } }`,
};

test('a project whose only broker is RabbitMQ selects that broker, and not its container', async (context) => {
  const { broker, env, dependencies } = (await compose(context, WITH_RABBITMQ))!.options;
  expect({ broker, env, dependencies }).toEqual({
    broker: 'rabbitmq',
    env: { JOBS: '{amqp}', Q_HOST: '{amqp.host}', Q_PORT: '{amqp.port}' },
  });
});

test("with --topic, the addresses of the project's RabbitMQ become a closed port", async (context) => {
  const { options, found } = (await compose(context, WITH_RABBITMQ, { topic: 'orders' }))!;
  expect(options.broker).toBeUndefined();
  expect(options.env).toEqual({ JOBS: 'amqp://{closed}', Q_HOST: '{closed.host}', Q_PORT: '{closed.port}' });
  expect(found.join()).toMatch(/JOBS \(Compose\).*--broker rabbitmq/);
});
