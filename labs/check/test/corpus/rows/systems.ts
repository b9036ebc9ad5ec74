// Binary formats, sequences, several services and Kafka Streams.
import { CONSUMER, PAYMENTS, pair, type Service } from './row.ts';

const LONG_KEY = [...CONSUMER, '--message', '{"amount":5}', '--key', '{id}', '--key-format', 'long'];

export const SYSTEMS: readonly Service[] = [
  ...pair('node-avro', 'avro-invoices.mjs', 'lost', {
    config: 'avro.yaml',
    quick: 'hold-then-kill',
    cause: 'unawaited-produce',
    isInCi: true,
  }),
  ...pair('node-skipped-schema-error', 'skipped-schema-error.mjs', 'lost', {
    config: 'avro.yaml',
    quick: 'outage',
    cause: 'failed-schema-lookup',
  }),
  ...pair('node-protobuf', 'protobuf-payments.mjs', 'duplicated', {
    store: 'postgres',
    config: 'protobuf.yaml',
    quick: 'kill-after',
    cause: 'redelivered',
  }),
  ...pair('node-long-key', 'long-key.mjs', 'duplicated', {
    store: 'redis-url',
    flags: LONG_KEY,
    quick: 'duplicate',
    cause: 'no-deduplication',
  }),
  ...pair('node-order-status', 'order-status.mjs', 'reordered', {
    store: 'postgres',
    config: 'status.yaml',
    quick: 'duplicate',
    cause: 'stale-overwrite',
  }),
  ...pair('node-shipment-status', 'shipment-status.mjs', 'reordered', {
    store: 'postgres',
    config: 'shipment.yaml',
    quick: 'duplicate',
    cause: 'stale-overwrite',
    isInCi: true,
  }),
  ...pair('node-saga', '', 'lost', {
    store: 'postgres',
    config: 'saga.yaml',
    quick: 'lost-response',
    cause: 'marked-early',
    isInCi: true,
  }),
  ...pair('node-pending-saga', '', 'lost', {
    store: 'postgres',
    config: 'pending-saga.yaml',
    quick: 'dependency-error',
  }),
  ...pair('node-parked-outbox', 'parked-outbox.mjs', 'lost', {
    store: 'postgres',
    flags: [...CONSUMER, ...PAYMENTS],
    quick: 'dependency-error',
  }),
  ...pair('java-streams-count', 'StreamsCount {dir}', 'duplicated', {
    flags: CONSUMER,
    faults: '-duplicate',
    quick: 'kill-before',
    advice: 'streams-exactly-once',
  }),
];
