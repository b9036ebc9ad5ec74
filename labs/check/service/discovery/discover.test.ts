// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the placeholders of Spring and dotenv.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { zipSync } from 'fflate';
import { expect, onTestFinished, test } from 'vitest';
import { discover as discoverOptions } from '../setup/discover.ts';
import { discoverDependencies, requireLoopback } from './discover.ts';

async function discover(command: string, files: Record<string, string | Uint8Array>, env: Record<string, string> = {}) {
  const cwd = mkdtempSync(join(tmpdir(), 'mqlab-discovery-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), content);
  }
  const found = await discoverDependencies({ command, cwd, env });
  return { ...found, cwd, list: found.dependencies.map(({ name, text, origin }) => `${name}=${text} (${origin})`) };
}

function jar(files: Record<string, string>): Uint8Array {
  return zipSync(Object.fromEntries(Object.entries(files).map(([name, text]) => [name, Buffer.from(text)])));
}

test('discoverDependencies() takes database addresses from the environment, and ignores HTTP URLs, proxies and build caches', async () => {
  const { list, notes } = await discover(
    'node app.js',
    {},
    {
      DATABASE_URL: 'postgres://localhost/shop',
      REDIS_ADDR: '127.0.0.1:6379',
      HTTPS_PROXY: 'http://localhost:3128',
      npm_config_registry: 'http://localhost:4873',
      SCCACHE_REDIS: 'redis://cache.example',
      PAYMENTS_URL: 'http://localhost:9000',
      DISPLAY: 'localhost:10',
      DBUS_SESSION_BUS_ADDRESS: 'unix:path=/run/bus',
    },
  );
  expect([list, notes]).toEqual([
    ['DATABASE_URL=postgres://localhost/shop (the environment)', 'REDIS_ADDR=127.0.0.1:6379 (the environment)'],
    [],
  ]);
});

test('discoverDependencies() finds databases, HTTP services and Kafka settings in .env, and variables that the script reads', async () => {
  const dotenv = `\uFEFF# Settings\r\nexport DB_HOST=localhost\r\nDB_PORT=5432 # default\nDB_USER=app\nDB_PASSWORD='a#$b'\nDB_NAME=shop
    CACHE="redis://\${DB_HOST}:\${CACHE_PORT:-6380}"\nKAFKA_BROKERS=kafka:9092\nSCHEMA_REGISTRY_URL=http://registry:8081\nPORT=3000
    PAYMENTS_URL=http://localhost:9000\nMAIL_URL=https://key:hunter2@mail.example\nAPP_URL=http://localhost:3000\nSTATE_DB=data/state.db`;
  const found = await discover('python app.py', { '.env': dotenv, 'app.py': 'os.environ.get("BOOTSTRAP_SERVERS")' });
  expect(found.list).toEqual([
    'DB=postgres://localhost:5432/shop (.env)',
    'CACHE=redis://localhost:6380 (.env)',
    'PAYMENTS_URL=http://localhost:9000 (.env)',
  ]);
  expect(found.env).toEqual({
    DB_HOST: '{DB.host}',
    DB_PORT: '{DB.port}',
    KAFKA_BROKERS: '{bootstrap}',
    BOOTSTRAP_SERVERS: '{bootstrap}',
    SCHEMA_REGISTRY_URL: '{registry}',
    PORT: '{port}',
  });
  expect(found.readerEnv).toMatchObject({ DB_USER: 'app', DB_PASSWORD: 'a#$b' });
  expect(found.sqlite).toEqual([join(found.cwd, 'data/state.db')]);
  expect(found.notes).toEqual([expect.stringMatching(/^MAIL_URL in .env points to mail.example, /)]);
});

test.for([
  ['["a:9092", "b:9092"]', '["{bootstrap}"]'],
  ['[a:9092,b:9092]', '[{bootstrap}]'],
  ['kafka://a:9092', 'kafka://{bootstrap}'],
  ['SASL_SSL://a:9092', '{bootstrap}'],
  ['[::1]:9092', '{bootstrap}'],
])('the broker list %s in .env becomes %s', async ([value, KAFKA_BROKERS]) => {
  expect((await discover('app', { '.env': `KAFKA_BROKERS=${value}` })).env).toEqual({ KAFKA_BROKERS });
});

test('the name of a PostgreSQL database that ends in .db is not an SQLite file', async () => {
  expect((await discover('app', { '.env': 'POSTGRES_DB=shop.db' })).sqlite).toEqual([]);
});

const SPRING = {
  'BOOT-INF/classes/application.yml': `spring:
  datasource: { url: 'jdbc:postgresql://\${DB_HOST:localhost}:5432/shop', username: app, password: '\${DB_PASSWORD:0123}' }
  kafka.bootstrapServers: \${BROKERS:localhost:9092}
  kafka.properties: { '[schema.registry.url]': 'http://localhost:8081' }
---
spring.config.activate.on-profile: prod & !local
spring.datasource.url: jdbc:postgresql://db.example/shop?password=hunter2`,
  'BOOT-INF/classes/application-local.properties': 'spring.datasource.url = jdbc\\:mysql://localhost/\\\n  shop',
  'BOOT-INF/lib/spring-data-redis-3.4.0.jar': '',
  'BOOT-INF/lib/tomcat-embed-core-10.1.0.jar': '',
};

test.for(['', '#!/bin/bash\nexit 0\n'])(
  'finds the datasource, Kafka settings and default Redis of a Spring Boot jar with the launch script %j',
  async (script) => {
    const files = { 'target/app.jar': Buffer.concat([Buffer.from(script), jar(SPRING)]) };
    const found = await discover('java -jar target/*.jar', files, { DB_HOST: '127.0.0.1' });
    expect(found.list).toEqual([
      'SPRING_DATASOURCE_URL=jdbc:postgresql://127.0.0.1:5432/shop (application.yml in app.jar)',
      "REDIS=redis://localhost:6379 (Spring's defaults)",
    ]);
    expect(found.readerEnv).toEqual({ SPRING_DATASOURCE_USERNAME: 'app', SPRING_DATASOURCE_PASSWORD: '0123' });
    expect(found.env).toMatchObject({
      SPRING_KAFKA_BOOTSTRAP_SERVERS: '{bootstrap}',
      SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL: '{registry}',
      SPRING_DATA_REDIS_HOST: '{REDIS.host}',
      SPRING_DATA_REDIS_PORT: '{REDIS.port}',
      SERVER_PORT: '{port}',
    });
  },
);

test('Spring profiles, external config files and environment variables override the datasource URL in Spring’s order of precedence', async () => {
  const urlOf = async (flags: string, files = {}, env = {}) =>
    (await discover(`java -jar app.jar ${flags}`, { 'app.jar': jar(SPRING), ...files }, env)).dependencies[0]!.text;
  const outer = { 'config/application.yaml': 'spring.datasource.url: jdbc:mariadb://localhost/outer' };
  expect(await urlOf('--spring.profiles.active=prod')).toContain('db.example');
  expect(await urlOf('', {}, { SPRING_PROFILES_ACTIVE: 'prod,local' })).toBe('jdbc:mysql://localhost/shop');
  expect(await urlOf('--spring.profiles.active=local', outer)).toContain('outer');
  expect(await urlOf('', outer, { SPRING_DATASOURCE_URL: 'jdbc:mysql://localhost/variable' })).toContain('variable');
});

test('finds application.properties through the class path of a Java @argfile, and in a Maven project', async () => {
  const files = {
    'src/main/resources/application.properties': 'spring.data.mongodb.uri=mongodb://localhost/shop',
    args: '-cp "lib/*:src/main/resources"',
  };
  for (const command of ['java @args shop.Main', './mvnw spring-boot:run']) {
    expect((await discover(command, files)).list).toEqual([
      'SPRING_DATA_MONGODB_URI=mongodb://localhost/shop (src/main/resources/application.properties)',
    ]);
  }
});

test('finds the datasource of the prod profile in a Quarkus jar, and ignores the dev profile', async () => {
  const properties = `quarkus.datasource.jdbc.url=jdbc:h2:mem:shop\n%prod.quarkus.datasource.jdbc.url=jdbc:postgresql://localhost/shop
    %dev.quarkus.redis.hosts=redis://localhost\nkafka.bootstrap.servers=localhost:9092`;
  const files = {
    'q/quarkus-run.jar': jar({ 'META-INF/MANIFEST.MF': '' }),
    'q/app/shop.jar': jar({ 'application.properties': properties }),
  };
  const found = await discover('java -jar q/quarkus-run.jar', files);
  expect(found.list).toEqual([
    'QUARKUS_DATASOURCE_JDBC_URL=jdbc:postgresql://localhost/shop (application.properties in shop.jar)',
  ]);
  expect(found.env).toEqual({ KAFKA_BOOTSTRAP_SERVERS: '{bootstrap}', QUARKUS_HTTP_PORT: '{port}' });
});

test.for([
  'DATABASE_URL=postgres://app:hunter2@db.example/shop',
  'DATABASE_URL=postgres://app:hunter2@localhost,db.example/shop',
  'DATABASE_URL=postgres://app:hunter2@localhost.db.example/shop',
  'DATABASE_URL=postgres://app:hunter2@localhost/shop?host=db.example',
  'STORE=mongodb+srv://app:hunter2@cluster.example',
  'STORE=Server=db.example;Database=shop;Password=hunter2',
  'ELASTICSEARCH_URL=https://app:hunter2@search.example',
  'PGHOST=10.0.0.5',
  'DB_HOST=db',
])('requireLoopback() rejects the remote database in %s, without showing its password', async (line) => {
  const found = await discover('node app.js', { '.env': line });
  expect(() => requireLoopback(found.dependencies)).toThrow(
    /^(?![\s\S]*hunter2)\w+ in .env is a database that is not on this machine[\s\S]*--dependency \w+=ADDRESS/,
  );
});

test('discovery warns about an unreadable jar, invalid YAML, a -D property, an embedded database and an unset variable', async () => {
  const files = {
    'app.jar': 'no zip',
    'application.yml': 'a: [',
    'application.properties': 'a.url=jdbc:h2:mem:x\nb.url=jdbc:mysql://${HOST}/x',
  };
  const found = await discover('java -Dc.url=redis://localhost -jar app.jar', files);
  expect(found.notes.join('\n')).toMatch(
    /not a readable jar[\s\S]*not valid YAML[\s\S]*Write \{C_URL\} there[\s\S]*embedded[\s\S]*not set/,
  );
  expect(() => requireLoopback(found.dependencies)).not.toThrow();
});

test('a variable overrides a Spring property with or without underscores for its dashes', async () => {
  const files = {
    'application.properties': 'shop.paymentsUrl=http://localhost:1\nshop.orders-db=postgres://prod/shop',
  };
  const env = { SHOP_PAYMENTSURL: '{http}', SHOP_ORDERSDB: 'postgres://localhost/test' };
  const { list } = await discover('java -jar app.jar', files, env);
  expect(list).toEqual(['SHOP_ORDERSDB=postgres://localhost/test (the environment)']);
});

test('a web server without Spring does not get SERVER_PORT', async () => {
  const { env } = await discover('java -cp lib/* Main', { 'lib/jetty-server-12.0.1.jar': jar({}) });
  expect(env).toEqual({});
});

test('a JSON list of brokers in KAFKA_BOOTSTRAP_SERVERS replaces the bare address that mqlab sets', async () => {
  const { cwd } = await discover('app', { '.env': 'KAFKA_BOOTSTRAP_SERVERS=["a:9092"]' });
  const { added } = await discoverOptions({ command: 'app', topic: 'orders', cwd, dependencies: {} });
  expect(added.env).toEqual({ KAFKA_BOOTSTRAP_SERVERS: '["{bootstrap}"]' });
});

test.for([
  ['POSTGRES_HOST=db', 'POSTGRES'],
  ['POSTGRES_HOST=db\nPOSTGRES=true', 'POSTGRES_SERVER'],
] as const)('the flag that the error for %j asks for replaces the host and the port', async ([dotenv, name]) => {
  const { cwd } = await discover('app', { '.env': dotenv });
  const options = { command: 'app', topic: 'orders', cwd };
  await expect(discoverOptions(options)).rejects.toThrow(`--dependency ${name}=ADDRESS`);
  const { added } = await discoverOptions({ ...options, dependencies: { [name]: 'postgres://127.0.0.1:5432/test' } });
  expect(added.env).toEqual({ POSTGRES_HOST: `{${name}.host}`, POSTGRES_PORT: `{${name}.port}` });
});

test.for([':', 'localhost:'])('a listening address that starts with "%s" keeps its form', async (host) => {
  expect((await discover('./app', { '.env': `HTTP_PORT=${host}8080` })).env).toEqual({ HTTP_PORT: `${host}{port}` });
});
