import { message, string, uuid } from '../../protocol/schema.ts';

/** Creates a topic. Its partitions follow as separate records. */
export const TopicRecord = message(
  'TopicRecord',
  { versions: '0', flexible: '0+' },
  {
    name: string(),
    topicId: uuid(),
  },
);
