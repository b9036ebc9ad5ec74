/** `KAFKA_CREATE_TOPICS` of the wurstmeister image: `NAME:PARTITIONS:REPLICAS[:CLEANUP_POLICY],…`. */
import type { NewTopic } from '../../client/admin/admin.ts';
import { startTopicOf } from '../kit/fixture-flags.ts';
import type { Variables } from './variables.ts';

const TOPICS = 'KAFKA_CREATE_TOPICS';

export function takeTopics(variables: Variables): NewTopic[] {
  const separator = variables.take(`${TOPICS}_SEPARATOR`) ?? ',';
  // As with the shell's IFS, each character separates. Compose files write a line break as $'\n'.
  const marks = separator.includes('\\n') ? ['\n'] : [...separator, '\n'];
  let entries = [variables.take(TOPICS) ?? ''];
  for (const mark of marks) entries = entries.flatMap((text) => text.split(mark));
  return entries
    .flatMap((text) => text.trim().split(/\s+/))
    .filter((text) => text !== '')
    .map((text) => {
      const parts = text.split(':');
      const topic = startTopicOf(TOPICS, parts.slice(0, 3).join(':'));
      return parts[3] ? { ...topic, configs: { 'cleanup.policy': parts[3] } } : topic;
    });
}
