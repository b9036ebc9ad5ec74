import { message, uuid } from '../../protocol/schema.ts';

/** Deletes a topic and its partitions. */
export const RemoveTopicRecord = message(
  'RemoveTopicRecord',
  { versions: '0', flexible: '0+' },
  {
    topicId: uuid(),
  },
);
