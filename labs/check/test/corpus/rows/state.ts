// Services whose effects mqlab finds in their store. In each bug, a list of the stored ids would look right.
import { AMOUNT, CONSUMER, pair, row, type Service } from './row.ts';

const flags = [...CONSUMER, ...AMOUNT];

export const STATE: readonly Service[] = [
  ...pair('node-postgres-counter', 'postgres-counter.mjs', 'duplicated', {
    store: 'postgres',
    flags,
    quick: 'kill-after',
    cause: 'redelivered',
    effects: ['inbox', 'accounts.balance'],
    isInCi: true,
  }),
  ...pair('node-mariadb-child-rows', 'mariadb-child-rows.mjs', 'duplicated', {
    store: 'mariadb',
    flags,
    quick: 'duplicate',
    cause: 'no-deduplication',
    isInCi: true,
  }),
  ...pair('node-redis-counter', 'redis-counter.mjs', 'duplicated', {
    store: 'redis-url',
    flags,
    quick: 'lost-response',
    cause: 'repeated-call',
    isInCi: true,
  }),
  row('node-cold-counter', 'redis-counter.mjs', 'duplicated', {
    store: 'redis-url',
    flags: [...flags, '--env', 'WARM_UP_MS=9000'],
    quick: 'duplicate',
    isInCi: true,
  }),
  ...pair('node-mongodb-upsert', 'mongodb-upsert.mjs', 'duplicated', {
    store: 'mongodb',
    flags,
    quick: 'kill-after',
    cause: 'redelivered',
    isInCi: true,
  }),
  ...pair('node-clickhouse-retry', 'clickhouse-retry.mjs', 'duplicated', {
    store: 'clickhouse-http',
    flags,
    quick: 'server-error',
    cause: 'repeated-call',
  }),
  ...pair('python-clickhouse-skipped-batch', 'clickhouse_skipped_batch.py', 'lost', {
    store: 'clickhouse-native',
    flags,
    quick: 'server-error',
    cause: 'unawaited-failure',
  }),
  ...pair('node-sqlite-upsert', 'sqlite-upsert.mjs', 'duplicated', {
    store: 'sqlite',
    flags,
    quick: 'duplicate',
    cause: 'no-deduplication',
    isInCi: true,
  }),
  row('node-offsets-table', 'offsets-table.mjs', 'pass', {
    store: 'postgres',
    flags,
    quick: 'duplicate,kill-after',
    checks: 2,
  }),
  row('node-emptied-outbox', 'emptied-outbox.mjs', 'pass', { store: 'mariadb', flags, quick: 'duplicate,kill-after' }),
  row('node-expiring-keys', 'expiring-keys.mjs', 'pass', { store: 'redis-url', flags }),
];
