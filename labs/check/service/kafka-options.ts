/** The options that apply only to Kafka. */
import type { ServiceCheck } from './options.ts';

/** Each with its flag, and with the flag that RabbitMQ has in its place. */
export const KAFKA_OPTIONS: readonly (readonly [keyof ServiceCheck, string, string?])[] = [
  ['topic', '--topic', '--queue'],
  ['effectsTopic', '--effects-topic', '--effects-queue'],
  ['deadLetterTopic', '--dead-letter-topic', '--dead-letter-queue'],
  ['bootstrapServer', '--bootstrap-server', '--broker URL'],
  ['key', '--key', '--routing-key'],
  ['keyFormat', '--key-format'],
  ['topics', '--create-topic'],
  ['partitions', '--partitions'],
  ['existingGroup', '--existing-group'],
  ['commandConfig', '--command-config'],
  ['topicPrefix', '--topic-prefix'],
];
