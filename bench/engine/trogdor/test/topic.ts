import type { CreatedTopic } from '../../generator.ts';

/** A topic of 1,000 records of 1,000 bytes per second. */
export function topicWith(fields: Partial<CreatedTopic> = {}): CreatedTopic {
  return {
    name: 'orders',
    topic: 'run-0',
    partitions: 6,
    replicas: 3,
    recordsPerSecond: 1000,
    recordBytes: 1000,
    producers: 10,
    batchBytes: 16_384,
    lingerMs: 5,
    isKeyed: false,
    compression: 'none',
    diskRatio: 1,
    consumerGroups: 1,
    consumers: 2,
    ...fields,
  };
}
