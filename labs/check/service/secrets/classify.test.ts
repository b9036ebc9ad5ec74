import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { classify, named } from './classify.ts';
import { extractSecrets } from './extract.ts';
import { resolveSecrets } from './resolve.ts';
import { leakIn, secrets } from './test/surroundings.ts';

test.each([
  ...[
    '',
    '8080',
    '0.75',
    '-1',
    '86400000',
    '2147483647',
    '104857600',
    'true',
    '30s',
    '1h30m',
    'PT5M',
    '512Mi',
    '3.7.0',
  ],
  ...[
    'orders',
    'INFO',
    'billing-v2',
    'orders.created.v1',
    'read_committed',
    'SCRAM-SHA-256',
    'en_US.UTF-8',
    'rabbitmq',
    'kafkajs',
  ],
  ...[
    'localhost',
    '127.0.0.1',
    '[::1]:5432',
    ':8080',
    'a:9092,b:9092',
    '["kafka:9092"]',
    'pkc-4r087.aws.confluent.cloud',
  ],
  ...['http://localhost:8080/api/v1', 'postgres://app@db/shop_3f9a8c7d?sslmode=disable', 'jdbc:sqlite:/tmp/a.db'],
  ...['/app/data/shop.db', './config/app.yaml', 'Europe/Berlin', '/tmp/tmp.Xk3j9aQ2pL', 'target/classes:lib/*'],
  ...[
    '{bootstrap}',
    '{http}/charges',
    '{DB.host}',
    'redis://{CACHE.host}:{CACHE.port}/0',
    'orders,payments',
    '-Xmx1g -XX:+UseG1GC -Dfile.encoding=UTF-8',
  ],
])('%j is harmless', (value) => {
  expect(classify(value, named('SETTING'))).toEqual({ secrets: [], isDeclared: false, isHarmless: true });
});

test.each([
  ...['hunter2', 'Summer2024', 's3cr3t', 'P@ssw0rd', 'leak!two', '83920174', 'AKIAIOSFODNN7EXAMPLE'],
  ...[
    'correct horse battery staple',
    'correct-horse-battery-staple',
    'correcthorsebatterystaple',
    'one.more.long.phrase.1234',
  ],
  ...['550e8400-e29b-41d4-a716-446655440000', 'A1B2-C3D4-E5F6', 'app:hunter2', 'redis://:postgres@localhost'],
  ...[
    'https://9f86d081884c7d65@sentry.example/1',
    'https://hooks.example/services/T0/B0/Xk3j9aQ2pL',
    '/hooks/Xk3j9aQ2pL',
  ],
  'https://api.example/v1?code=Xk3j9aQ2pL',
])('%j is not harmless, whatever its variable is called', (value) => {
  expect(classify(value, named('SETTING')).isHarmless).toBe(false);
});

test.each([
  ['DB_PASSWORD', 'postgres', false],
  ['DB_PASSWORD_READONLY', 'reader', false],
  ['DBPASS', '1234', false],
  ['SIGNING_KEY', 'changeme', false],
  ['TOKEN_URL', 'https://login.example/token', true],
  ['TOKEN_TTL', '15m', true],
  ['ROUTING_KEY', 'orders', true],
  ['type', 'OrderCancellation', true],
  ['__TypeId__', 'Shop.Contracts:SubmitOrderV2', true],
  ['ORDERS_QUEUE', 'order-events-dead-letter', true],
  ['SETTING', 'OrderPlacedEvent', true],
  ['SETTING', 'rabbitmqctl', true],
  ['type', 'Xk3j9aQ2pL', false],
  ['PASSWORD_DB', 'OrderPlacedEvent', false],
  ['DB', 'app:opensesame', false],
  ['CLIENT_NAME', 'FVrHB--=ur19', false],
  ['PWD', '/tmp', true],
])('the name %s decides whether %s is harmless: %s', (name, value, isHarmless) => {
  expect(classify(value, named(name)).isHarmless).toBe(isHarmless);
});

test.each([
  ['PYTHONPATH=/tmp/tmp.STR49Bfu6U/shop', false],
  ['CLASSPATH=classes:/tmp/tmp.STR49Bfu6U/lib', false],
  ['log.dirs=/tmp/tmp.STR49Bfu6U', false],
  ['--data=/tmp/tmp.STR49Bfu6U', false],
  ['LOG4J_DIR=/tmp/tmp.STR49Bfu6U', false],
  ['dataDir=/tmp/tmp.STR49Bfu6U', false],
  ['--log4j-dir=/tmp/tmp.STR49Bfu6U', false],
  ['DB_PASSWORD=/tmp/tmp.STR49Bfu6U', true],
  ['qzxkvbwjfphg=/tmp/shop', true],
  ['PARTNER=/zQ8xK2mW9p/L4vB7nR3tY', true],
  ['PARTNER=/tmp/shop:zQ8xK2mW9pL4vB7nR3tY', true],
  ['zQ8xK2mW9pL4vB7nR3tY=/tmp/shop', true],
])('the argument %s, which assigns a path, contains a secret: %s', (word, hasSecret) => {
  const { secrets } = classify(word, { kind: 'argument', path: ['command', '1'], before: ['env'] });
  expect(secrets.length > 0).toBe(hasSecret);
});

test('a config file has no part of a random secret under an ordinary name, and its references restore it', () => {
  fc.assert(
    fc.property(secrets(), (secret) => {
      const encoded = encodeURIComponent(secret);
      const checks: ServiceCheck[] = [
        { env: { PARTNER: secret } },
        { headers: { 'X-Partner': secret } },
        { command: ['billing', '--partner', secret] },
        { command: ['billing', `--partner=${secret}`] },
        { env: { HOOK: `https://hooks.example/in/${encoded}` } },
        { dependencies: { API: `http://localhost:8080/?code=${encoded}` } },
      ];
      for (const given of checks) {
        const { options, variables } = extractSecrets(given, {}, { outsideValues: [] });
        expect(leakIn(JSON.stringify(options), secret)).toBeUndefined();
        const env = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
        expect(resolveSecrets(options, env)).toMatchObject(given);
      }
    }),
  );
});

test.each([
  [['java', '-Xmx512m', '-XX:+UseG1GC', '-cp', 'build/app-3f9a8c7d.jar:lib/*', 'com.acme.billing.kafka.BillingMain']],
  [['./mvnw', 'spring-boot:run', '-Dspring-boot.run.profiles=local,kafka', '-DskipTests']],
  [['celery', '-A', 'shop.tasks:app', 'worker', '--concurrency=4', '--loglevel=INFO', '-n', 'worker1@%h']],
  [['node', '-e', "require('./billing.js').start({ maxInFlightRequests: 5 })"]],
  [['dotnet', 'bin/Debug/net8.0/Billing.dll', '--urls', 'http://127.0.0.1:{port}']],
  [
    `psql "$DATABASE_URL" -Atc "INSERT INTO users VALUES ('550e8400-e29b-41d4-a716-446655440000')" | grep -oE 'order-[0-9]+'`,
  ],
])('the command %j is written as it is', (command) => {
  expect(extractSecrets({ command }, {}, { outsideValues: [] })).toEqual({ options: { command }, variables: [] });
});
