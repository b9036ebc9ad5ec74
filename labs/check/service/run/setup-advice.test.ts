import { expect, test } from 'vitest';
import { settingsOf } from '../setup/settings.ts';
import { firstErrorIn } from '../text/first-error.ts';
import { startAdvice } from './setup-advice.ts';

const URL = 'postgres://app@127.0.0.1:5/shop';
const adviceFor = (output: string, options: object = { dependencies: { DATABASE_URL: URL } }) => {
  const lines = output.split('\n');
  return startAdvice(
    settingsOf({ command: ['app'], topic: 'orders', ...options }),
    firstErrorIn(lines),
    lines,
    'BROKER',
  );
};

test.for([
  ['Error: connect ECONNREFUSED 127.0.0.1:5432', /\{DATABASE_URL\.host\}.*--dependency-port DATABASE_URL=/],
  ['redis.exceptions.ConnectionError: Error -2 connecting to cache:6380. Name or service not known.', /its database/],
  ['FATAL: password authentication failed for user "app"', /the password/],
  ['psycopg.errors.UndefinedTable: relation "orders" does not exist', /migrations/],
  [
    'Traceback (most recent call last):\n  File "a.py"\nModuleNotFoundError: No module named \'kafka\'',
    /its libraries/,
  ],
  ['a.MessagingException: STARTTLS is required but host does not support STARTTLS', /\{smtp\.jks\}/],
  ['Error: listen EADDRINUSE: address already in use :::3000', /\{port\}/],
  ["KeyError: 'STRIPE_KEY'", /--env NAME=VALUE/],
  [
    "ERROR Error creating bean 'kafkaListener'\nCaused by: org.postgresql.util.PSQLException: Connection refused",
    /its database/,
  ],
] as const)('a service that exits with %j gets no advice about the broker', ([output, advice]) => {
  expect(adviceFor(output)).toMatch(advice);
  expect(adviceFor(output)).not.toContain('BROKER');
});

test.for(['', 'kafka.errors.NoBrokersAvailable', "KeyError: 'BROKERS'", 'panic: dial tcp :9092: connection refused'])(
  'a service that exits with %j is told how to get the address of the broker',
  (output) => expect(adviceFor(output)).toBe('BROKER'),
);

test.for([
  [
    { dependencies: { DB_HOST: URL } },
    `Error: getaddrinfo ENOTFOUND ${URL}`,
    "--dependency DB=ADDRESS --env 'DB_HOST={DB.host}'",
  ],
  [{ dependencies: { PGHOST: URL } }, 'bad host', "'PGPORT={PG.port}'"],
  [{ dependencies: { DB: URL }, env: { DB_PORT: '{DB}' } }, 'ValueError: invalid literal', "'DB_PORT={DB.port}'"],
  [{ env: { MQ_HOST: '{bootstrap}' } }, 'Error: no such host', "'MQ_HOST={bootstrap.host}'"],
] as const)('with %j, the advice names the placeholders for a host and a port', ([options, output, advice]) => {
  expect(adviceFor(output, options)).toContain(advice);
});

test.for([
  [
    'INFO ready\nERROR Listener failed\na.b.ListenerException: x\n\tat a.b\nCaused by: a.B: y\nCaused by: a.C: z\nERROR next',
    [1, 5],
  ],
  ['Traceback (most recent call last):\n  File "a.py"\n    raise KeyError()\nKeyError: 1\nKeyError: 2', [3]],
  ['ERROR:root:dropped\nTraceback (most recent call last):\n  File "a.py"\nshop.models.Order.DoesNotExist: no', [0, 3]],
  ['WARN could not find a cache\nERROR no database', [1]],
  ['INFO 0 failed', []],
] as const)('the first error in %j is in the lines %j', ([output, numbers]) => {
  const lines = output.split('\n');
  expect(firstErrorIn(lines)).toEqual(numbers.map((at) => lines[at]));
});
