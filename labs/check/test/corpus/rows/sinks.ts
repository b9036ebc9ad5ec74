// Sinks to the stores that speak HTTP, with their official clients.
import { AMOUNT, AT_LEAST_ONCE, CONSUMER, pair, type Service } from './row.ts';

export const SINKS: readonly Service[] = [
  ...pair('python-bulk-index', 'bulk_index.py', 'lost', {
    store: 'opensearch',
    flags: CONSUMER,
    quick: 'server-error',
    cause: 'unread-error',
    effects: ['orders_*'],
    isInCi: true,
  }),
  ...pair('python-generated-ids', 'generated_ids.py', 'duplicated', {
    store: 'opensearch',
    flags: CONSUMER,
    quick: 'lost-response',
    output: /"verdict":"pass"|as the _id/,
    isInCi: true,
  }),
  ...pair('python-scripted-counter', 'scripted_counter.py', 'duplicated', {
    store: 'opensearch',
    flags: [...CONSUMER, ...AMOUNT],
    quick: 'duplicate',
    output: /"verdict":"pass"|in the update script/,
  }),
  ...pair('python-object-per-order', 'object_per_order.py', 'duplicated', {
    store: 's3',
    flags: CONSUMER,
    quick: 'duplicate',
    output: /"verdict":"pass"|its id as the key/,
  }),
  ...pair('python-numbered-objects', 'numbered_objects.py', 'lost', {
    store: 's3',
    flags: [...CONSUMER, ...AT_LEAST_ONCE],
    quick: 'kill-after',
    cause: 'overwritten',
    effects: ['lake-*/orders/*.jsonl.gz'],
    isInCi: true,
  }),
  ...pair('python-multipart-upload', 'multipart_upload.py', 'lost', {
    store: 's3',
    flags: [...CONSUMER, ...AT_LEAST_ONCE],
    quick: 'server-error',
    cause: 'unread-error',
  }),
];
