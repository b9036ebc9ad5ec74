// Situations from public bug reports, and services that are easy to misjudge.
import { AMOUNT, AT_LEAST_ONCE, CONSUMER, ORDERED, PAYMENTS, PORT, PRODUCER, pair, row, type Service } from './row.ts';

const CHARGES = [...CONSUMER, ...PAYMENTS];
const ONCE = [...CHARGES, '--expect', 'exactly-once'];
const SENDS = [...PRODUCER, ...PORT, ...AT_LEAST_ONCE];
/** For a service whose own timers are longer than the short timeouts. */
const DEFAULT_TIMEOUTS = { quickTimeouts: [] };

export const INCIDENTS: readonly Service[] = [
  row('node-outbox-lease', 'outbox-lease.mjs', 'pass', {
    store: 'postgres',
    flags: SENDS,
    quick: 'kill-before',
    ...DEFAULT_TIMEOUTS,
  }),
  row('node-retry-topic', 'retry-topic.mjs', 'pass', {
    flags: ONCE,
    quick: 'dependency-error,lost-response',
    ...DEFAULT_TIMEOUTS,
    isInCi: true,
  }),
  row('node-dead-letter', 'dead-letter.mjs', 'pass', {
    flags: ONCE,
    quick: 'dependency-error,poison,tombstone',
    hasDeadLetters: true,
    isInCi: true,
  }),
  row('python-batch-flush', 'batch_flush.py', 'pass', {
    store: 'postgres',
    flags: CONSUMER,
    quick: 'kill-before,sigterm',
    isInCi: true,
  }),
  row('node-fixed-port', 'fixed-port.mjs', 'pass', {
    flags: ONCE,
    quick: 'duplicate,zombie,join',
    output: /zombie, join(, leave)?: A second instance exited.*EADDRINUSE/,
  }),
  row('node-all-rejected', 'all-rejected.mjs', 'error', { flags: CHARGES, output: /orders\.DLT/, isInCi: true }),
  row('node-slow-relay', 'slow-relay.mjs', 'error', {
    flags: SENDS,
    ...DEFAULT_TIMEOUTS,
    output: /[Rr]aise --(stuck|late)-timeout/,
  }),

  ...pair('go-consume-once', 'consume-once', 'stuck', {
    flags: CHARGES,
    quick: 'evict',
    cause: 'stopped-after-rebalance',
    advice: 'sarama-consume-loop',
  }),
  ...pair('go-broken-loop', 'broken-loop', 'stuck', {
    flags: [...CHARGES, '--outage', '15'],
    quick: 'broker-outage',
    ...DEFAULT_TIMEOUTS,
    cause: 'stopped',
  }),
  ...pair('go-unclosed-producer', 'unclosed-producer', 'lost', {
    flags: SENDS,
    faults: 'sigterm,sigint',
    quick: 'sigterm',
    cause: 'unflushed-shutdown',
    advice: 'sarama-close',
    isInCi: true,
  }),
  ...pair('python-capped-poll', 'capped_poll.py', 'lost', { flags: CHARGES, quick: 'backlog', cause: 'skipped' }),
  ...pair('python-kept-buffer', 'kept_buffer.py', 'duplicated', {
    flags: ONCE,
    faults: 'join,leave',
    cause: 'kept-buffer',
    advice: 'python-on-revoke',
  }),
  ...pair('python-raising-deserializer', 'raising_deserializer.py', 'stuck', {
    flags: CHARGES,
    faults: 'poison',
    cause: 'poison',
    advice: 'aiokafka-deserializer',
  }),
  ...pair('python-commit-first', 'commit_first.py', 'lost', {
    flags: CHARGES,
    quick: 'kill-before',
    cause: 'commit-first',
  }),
  ...pair('python-read-uncommitted', 'read_uncommitted.py', 'aborted', {
    flags: CHARGES,
    faults: 'aborted',
    cause: 'read-uncommitted',
    isInCi: true,
  }),
  ...pair('python-overtaken-retry', 'overtaken_retry.py', 'reordered', {
    flags: [...CONSUMER, ...ORDERED],
    quick: 'retriable-error',
    cause: 'overtaken-produce',
  }),
  ...pair('python-left-paused', 'left_paused.py', 'stuck', {
    flags: CHARGES,
    quick: 'outage,join',
    cause: 'left-paused',
  }),
  ...pair('node-no-heartbeat', 'no-heartbeat.mjs', 'stuck', {
    flags: CHARGES,
    quick: 'backlog',
    cause: 'poll-interval',
    advice: 'kafkajs-heartbeat',
  }),
  ...pair('node-off-by-one', 'off-by-one.mjs', 'duplicated', {
    flags: [...CHARGES, '--expect', 'at-most-once'],
    quick: 'kill-after',
    cause: 'off-by-one',
  }),
  ...pair('node-shared-batch', 'shared-batch.mjs', 'lost', {
    flags: SENDS,
    quick: 'concurrent',
    cause: 'overlapping-sends',
  }),
  ...pair('node-limited-retries', 'limited-retries.mjs', 'lost', {
    flags: CHARGES,
    quick: 'outage',
    cause: 'gave-up',
  }),
  row('node-unawaited-dead-letter', 'unchecked-dead-letter.mjs unawaited', 'lost', {
    flags: CHARGES,
    quick: 'lasting-error,hold-then-kill',
    cause: 'failed-fallback',
  }),
  ...pair('node-swallowed-dead-letter', 'unchecked-dead-letter.mjs', 'lost', {
    flags: CHARGES,
    quick: 'lasting-error,denied',
    cause: 'failed-fallback',
    isInCi: true,
  }),
  ...pair('node-silent-crash', 'silent-crash.mjs', 'stuck', {
    flags: CHARGES,
    quick: 'broker-outage',
    ...DEFAULT_TIMEOUTS,
    cause: 'stopped',
    advice: 'kafkajs-crash',
  }),
  ...pair('node-offset-as-key', 'offset-as-key.mjs', 'lost', {
    flags: CHARGES,
    quick: 'duplicate',
    cause: 'key-reused',
  }),
  ...pair('node-left-batch', 'left-batch.mjs', 'lost', {
    flags: CHARGES,
    quick: 'sigterm',
    cause: 'skipped-on-shutdown',
    advice: 'kafkajs-auto-resolve',
  }),
  ...pair('node-nest-handler', 'nest-handler.mjs', 'lost', {
    flags: CHARGES,
    quick: 'dependency-error',
    cause: 'unawaited-failure',
    advice: 'nest-handlers',
  }),
  ...pair('node-unawaited-relay', 'unawaited-relay.mjs', 'lost', {
    store: 'postgres',
    flags: SENDS,
    quick: 'hold-then-kill',
    cause: 'unawaited-relay',
  }),
  ...pair('node-cursor-relay', 'cursor-relay.mjs', 'lost', {
    store: 'postgres',
    flags: SENDS,
    quick: 'concurrent',
    cause: 'late-commit',
    isInCi: true,
  }),
  ...pair('node-wedged-producer', 'wedged-producer.mjs', 'stuck', {
    flags: SENDS,
    quick: 'lost-response',
    cause: 'stopped-producer',
  }),
  ...pair('python-rewind-committed', 'rewind.py committed', 'lost', {
    flags: CHARGES,
    quick: 'new-group',
    cause: 'no-offset',
    isInCi: true,
  }),
  ...pair('python-rewind-partition', 'rewind.py partition', 'lost', {
    flags: CHARGES,
    quick: 'dependency-error',
    cause: 'dropped-poll',
  }),
  ...pair('python-unchecked-delivery', 'unchecked_delivery.py', 'lost', {
    flags: CONSUMER,
    faults: 'denied',
    cause: 'failed-produce',
  }),
  ...pair('python-skipped-commit', 'skipped_commit.py', 'lost', {
    flags: CONSUMER,
    faults: 'denied',
    cause: 'failed-produce',
  }),
  ...pair('python-mark-then-count', 'mark_then_count.py', 'lost', {
    store: 'redis-url',
    flags: [...CONSUMER, ...AMOUNT],
    // The sum must stay short over several runs.
    quick: 'kill-before,sigint',
    cause: 'marked-early',
  }),
  row('python-mail-then-record', 'mail_then_record.py', 'duplicated', {
    store: 'redis-url',
    flags: [...CONSUMER, '--env', 'MAIL={smtp}', '--expect', 'exactly-once'],
    quick: 'lost-response',
    cause: 'repeated-call',
    output: /smtp=at-most-once/,
  }),
  row('python-mail-then-record-fixed', 'mail_then_record.py', 'pass', {
    store: 'redis-url',
    flags: [...CONSUMER, '--env', 'MAIL={smtp}', '--expect', 'smtp=at-most-once', '--env', 'SAFE=1'],
    quick: 'lost-response,dependency-error',
  }),
  ...pair('node-two-groups', 'two-groups.mjs', 'lost', {
    flags: CONSUMER,
    quick: 'hold-then-kill',
    cause: 'unawaited-produce',
  }),
  ...pair('spring-default-handler', 'handler.DefaultHandlerApplication', 'lost', {
    flags: CHARGES,
    quick: 'outage',
    ...DEFAULT_TIMEOUTS,
    cause: 'gave-up',
    advice: 'spring-error-handler',
  }),

  ...['http2', 'deflate', 'graphql'].flatMap((calls) =>
    pair(`node-${calls}`, `ignored-status.mjs ${calls}`, 'lost', {
      flags: CHARGES,
      quick: 'dependency-error',
      cause: 'unawaited-failure',
    }),
  ),
  ...pair('node-binary-uuid', 'ignored-commit.mjs', 'lost', {
    store: 'postgres',
    flags: [...CONSUMER, '--id-format', 'uuid'],
    quick: 'dependency-error',
    cause: 'unawaited-failure',
  }),
  ...pair('node-mariadb-note', 'mariadb-note.mjs', 'duplicated', {
    store: 'mariadb',
    flags: CONSUMER,
    quick: 'lost-response',
    cause: 'redelivered',
  }),
];
