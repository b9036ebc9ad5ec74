// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose's interpolation has the same syntax.
// The expected values of interpolation, env files and numbers are those of `docker compose config`.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import type { ServiceCheck } from '../../options.ts';
import { directoryFor } from '../../test/checks.ts';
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
  const top = directoryFor(context);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(top, name)), { recursive: true });
    writeFileSync(join(top, name), text);
  }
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

test('a Compose file with only infrastructure adds nothing', async (context) => {
  expect(
    await compose(context, { 'compose.yaml': INFRASTRUCTURE, '.env': 'REDIS_URL=redis://localhost' }),
  ).toBeUndefined();
});
