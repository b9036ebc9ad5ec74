/** The `--topic-prefix` flag of labs and benchmarks. */
import { UsageError } from '@mqlab/core/support/usage-error.ts';

export const TOPIC_PREFIX_DEFAULT = 'mqlab-';
export const TOPIC_PREFIX_HELP = `Prefix of the topics, groups and transactional ids (default: ${TOPIC_PREFIX_DEFAULT})`;

/** Kafka allows 249 characters. The rest is for the run's id and the topic's own name. */
const PREFIX_CHARACTERS_MAX = 150;

/** @throws UsageError if a topic name cannot start with the text. */
export function checkedTopicPrefix(prefix: string): string {
  if (/^[\w.-]+$/.test(prefix) && prefix.length <= PREFIX_CHARACTERS_MAX) return prefix;
  throw new UsageError(
    `--topic-prefix ${JSON.stringify(prefix)}: expected 1 to ${PREFIX_CHARACTERS_MAX} ASCII letters, digits, '.', '_' or '-'`,
  );
}
