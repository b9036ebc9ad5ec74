// Services whose effects are named by a flag. `npm run corpus -- --state` checks them without `--effects` and `--reset`.
import type { Store } from '../stores.ts';
import {
  AT_LEAST_ONCE,
  CONSUMER,
  COPIER,
  HTTP_EFFECTS,
  ORDERED,
  PORT,
  PRODUCER,
  pair,
  row,
  type Service,
} from './row.ts';

const using = (store: Store, ...flags: (readonly string[])[]) => ({ store, isListed: true, flags: flags.flat() });
const NO_LOSS = [...CONSUMER, ...AT_LEAST_ONCE];
/** For copiers without deduplication. Their bug must be found without writing the same message at two offsets. */
const PER_OFFSET = { flags: COPIER, faults: '-duplicate' };

export const LISTED: readonly Service[] = [
  row('python-auto-offset-store', 'auto_offset_store.py', 'lost', {
    ...using('redis-address', NO_LOSS),
    quick: 'hold-then-kill',
  }),
  ...pair('python-setnx-then-write', 'setnx_then_write.py', 'lost', {
    ...using('redis-url', NO_LOSS),
    quick: 'kill-before',
    cause: 'marked-early',
    isInCi: true,
  }),
  row('python-thread-pool', 'thread_pool.py', 'lost', {
    flags: [...NO_LOSS, ...HTTP_EFFECTS],
    quick: 'hold-then-kill',
  }),
  row('python-commit-on-sigterm', 'commit_on_sigterm.py', 'lost', {
    ...using('redis-url', NO_LOSS),
    quick: 'sigterm',
  }),
  row('python-select-then-insert', 'select_then_insert.py', 'duplicated', {
    ...using('postgres', CONSUMER),
    quick: 'zombie',
  }),
  row('python-dedup-by-offset', 'dedup_by_offset.py', 'duplicated', {
    ...using('sqlite', CONSUMER),
    quick: 'duplicate',
  }),
  row('python-insert-then-publish', 'insert_then_publish.py', 'lost', {
    ...using('postgres', COPIER, AT_LEAST_ONCE),
    quick: 'kill-before',
  }),
  row('python-dual-write', 'dual_write.py {port}', 'lost', {
    ...using('postgres', PRODUCER, AT_LEAST_ONCE),
    quick: 'kill-before',
  }),
  row('python-store-after-write', 'store_after_write.py', 'pass', {
    ...using('redis-url', CONSUMER, ORDERED),
  }),
  row('python-outbox', 'outbox.py {port}', 'pass', {
    ...using('postgres', PRODUCER, AT_LEAST_ONCE),
    quick: 'hold-then-kill,kill-before',
  }),

  row('node-memory-dedup', 'memory-dedup.mjs', 'duplicated', {
    flags: [...CONSUMER, '--effects-stdout', '^sent confirmation'],
    quick: 'kill-before',
  }),
  row('node-swallowed-error', 'swallowed-error.mjs', 'lost', {
    ...using('ledger', CONSUMER),
    quick: 'dependency-error',
  }),
  row('node-retry-at-end', 'retry-at-end.mjs', 'reordered', {
    ...using('ledger', CONSUMER, ORDERED),
    quick: 'dependency-error',
    isInCi: true,
  }),
  row('node-no-reconnect', 'no-reconnect.mjs', 'stuck', { ...using('postgres', NO_LOSS), quick: 'dependency-error' }),
  row('node-copy-without-transaction', 'copy-without-transaction.mjs', 'duplicated', {
    ...PER_OFFSET,
    quick: 'kill-after',
  }),
  row('node-inbox', 'inbox.mjs', 'pass', {
    ...using('postgres', CONSUMER, ORDERED),
    quick: 'duplicate,kill-after,zombie',
  }),
  row('node-sqlite-inbox', 'sqlite-inbox.mjs', 'pass', {
    ...using('sqlite', CONSUMER),
    quick: 'duplicate,kill-before',
  }),

  row('go-greedy-autocommit', 'greedy-autocommit', 'lost', {
    ...using('redis-address', NO_LOSS),
    quick: 'hold-then-kill',
  }),
  ...pair('go-worker-pool', 'worker-pool', 'lost', {
    flags: [...NO_LOSS, ...HTTP_EFFECTS],
    quick: 'hold-then-kill',
    cause: 'out-of-order-commit',
  }),
  row('go-outbox-delete-first', 'outbox-delete-first', 'lost', {
    ...using('postgres', PRODUCER, PORT, AT_LEAST_ONCE),
    quick: 'kill-before',
  }),
  row('go-producer-retry', 'producer-retry', 'duplicated', {
    flags: [...PRODUCER, ...PORT],
    quick: 'lost-response',
    isInCi: true,
  }),
  row('go-inbox', 'inbox', 'pass', { ...using('postgres', CONSUMER), quick: 'duplicate,kill-after,zombie' }),
  row('go-transact', 'transact', 'pass', { flags: COPIER, quick: 'kill-after,lost-response,zombie', isInCi: true }),

  row('java-commit-after-revoke', 'CommitAfterRevoke', 'lost', { ...using('jdbc', NO_LOSS), quick: 'join' }),
  ...pair('java-offsets-outside-transaction', 'OffsetsOutsideTransaction', 'duplicated', {
    ...PER_OFFSET,
    quick: 'kill-before',
    cause: 'no-transaction',
    advice: 'java-transaction',
  }),
  row('java-transactional-copier', 'TransactionalCopier', 'pass', {
    flags: [...COPIER, ...ORDERED],
    quick: 'kill-before,zombie',
    isInCi: true,
  }),
  row('java-static-member', 'StaticMember', 'pass', {
    ...using('jdbc', CONSUMER, ORDERED, ['--env', 'POD_NAME=billing-0']),
    quick: 'kill-after,zombie',
  }),
  row('java-at-most-once', 'AtMostOnce', 'pass', {
    flags: [...CONSUMER, '--effects-stdout', '^notified (.+)', '--expect', 'at-most-once'],
    quick: 'kill-before',
  }),

  ...pair('spring-async', 'async.AsyncApplication', 'lost', {
    ...using('spring-datasource', NO_LOSS),
    quick: 'dependency-error',
    advice: 'spring-listener',
  }),
  row('spring-inbox', 'inbox.InboxApplication', 'pass', {
    ...using('spring-datasource', CONSUMER, ORDERED),
    quick: 'duplicate,dependency-error,outage',
  }),
];
