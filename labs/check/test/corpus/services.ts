// The corpus: each service, the verdict that `mqlab check` must reach, and the flags that a user would pass.
import type { Language } from '../../harness/programs.ts';
import { POST_ORDER, type ViolationKind } from '../../harness/run-check.ts';

/** A server or file that the service writes to. `stores.ts` turns it into `--dependency` or `--env`. */
export type Store = 'redis-address' | 'redis-url' | 'postgres' | 'jdbc' | 'spring-datasource' | 'sqlite' | 'ledger';

export interface Service {
  readonly name: string;
  readonly language: Language;
  /** The file, Go command or main class, followed by its arguments. */
  readonly command: readonly [program: string, ...args: string[]];
  readonly expected: 'pass' | ViolationKind;
  /** Also supplies `--effects` and `--reset`, unless `flags` selects another source of effects. */
  readonly store?: Store;
  readonly flags: readonly string[];
}

const CONSUMER = ['--topic', 'orders'];
const COPIER = [...CONSUMER, '--effects-topic', 'invoices'];
const PRODUCER = ['--send', POST_ORDER, '--effects-topic', 'orders'];
const HTTP_EFFECTS = ['--effects-http', '--env', 'PAYMENTS_URL={http}'];
const PORT = ['--env', 'PORT={port}'];
const AT_LEAST_ONCE = ['--expect', 'at-least-once'];
/** For copiers without deduplication. Their bug must be found without writing the same message at two offsets. */
const PER_OFFSET = ['--faults=-duplicate'];

type Row = readonly [name: string, command: string, Service['expected'], Store | null, ...flags: (readonly string[])[]];

const TABLE: Readonly<Record<Language, readonly Row[]>> = {
  python: [
    ['auto-offset-store', 'auto_offset_store.py', 'lost', 'redis-address', CONSUMER, AT_LEAST_ONCE],
    ['setnx-then-write', 'setnx_then_write.py', 'lost', 'redis-url', CONSUMER, AT_LEAST_ONCE],
    ['thread-pool', 'thread_pool.py', 'lost', null, CONSUMER, HTTP_EFFECTS, AT_LEAST_ONCE],
    ['commit-on-sigterm', 'commit_on_sigterm.py', 'lost', 'redis-url', CONSUMER, AT_LEAST_ONCE],
    ['select-then-insert', 'select_then_insert.py', 'duplicated', 'postgres', CONSUMER],
    ['dedup-by-offset', 'dedup_by_offset.py', 'duplicated', 'sqlite', CONSUMER],
    ['insert-then-publish', 'insert_then_publish.py', 'lost', 'postgres', COPIER, AT_LEAST_ONCE],
    ['dual-write', 'dual_write.py {port}', 'lost', 'postgres', PRODUCER, AT_LEAST_ONCE],
    ['store-after-write', 'store_after_write.py', 'pass', 'redis-url', CONSUMER, ['--ordered']],
    ['outbox', 'outbox.py {port}', 'pass', 'postgres', PRODUCER, AT_LEAST_ONCE],
  ],
  node: [
    ['memory-dedup', 'memory-dedup.mjs', 'duplicated', null, CONSUMER, ['--effects-stdout', '^sent confirmation']],
    ['swallowed-error', 'swallowed-error.mjs', 'lost', 'ledger', CONSUMER],
    ['retry-at-end', 'retry-at-end.mjs', 'reordered', 'ledger', CONSUMER, ['--ordered']],
    ['no-reconnect', 'no-reconnect.mjs', 'stuck', 'postgres', CONSUMER, AT_LEAST_ONCE],
    ['copy-without-transaction', 'copy-without-transaction.mjs', 'duplicated', null, COPIER, PER_OFFSET],
    ['inbox', 'inbox.mjs', 'pass', 'postgres', CONSUMER, ['--ordered']],
    ['sqlite-inbox', 'sqlite-inbox.mjs', 'pass', 'sqlite', CONSUMER],
  ],
  go: [
    ['greedy-autocommit', 'greedy-autocommit', 'lost', 'redis-address', CONSUMER, AT_LEAST_ONCE],
    ['worker-pool', 'worker-pool', 'lost', null, CONSUMER, HTTP_EFFECTS, AT_LEAST_ONCE],
    ['outbox-delete-first', 'outbox-delete-first', 'lost', 'postgres', PRODUCER, PORT, AT_LEAST_ONCE],
    ['producer-retry', 'producer-retry', 'duplicated', null, PRODUCER, PORT],
    ['inbox', 'inbox', 'pass', 'postgres', CONSUMER],
    ['transact', 'transact', 'pass', null, COPIER],
  ],
  java: [
    ['commit-after-revoke', 'CommitAfterRevoke', 'lost', 'jdbc', CONSUMER, AT_LEAST_ONCE],
    ['offsets-outside-transaction', 'OffsetsOutsideTransaction', 'duplicated', null, COPIER, PER_OFFSET],
    ['transactional-copier', 'TransactionalCopier', 'pass', null, COPIER, ['--ordered']],
    ['static-member', 'StaticMember', 'pass', 'jdbc', CONSUMER, ['--env', 'POD_NAME=billing-0', '--ordered']],
    [
      'at-most-once',
      'AtMostOnce',
      'pass',
      null,
      CONSUMER,
      ['--effects-stdout', '^notified (.+)', '--expect', 'at-most-once'],
    ],
  ],
  spring: [
    ['async', 'async.AsyncApplication', 'lost', 'spring-datasource', CONSUMER, AT_LEAST_ONCE],
    ['inbox', 'inbox.InboxApplication', 'pass', 'spring-datasource', CONSUMER, ['--ordered']],
  ],
};

export const SERVICES: readonly Service[] = Object.entries(TABLE).flatMap(([language, rows]) =>
  rows.map(([name, command, expected, store, ...flags]) => ({
    name: `${language}-${name}`,
    language: language as Language,
    command: command.split(' ') as [string, ...string[]],
    expected,
    store: store ?? undefined,
    flags: flags.flat(),
  })),
);
