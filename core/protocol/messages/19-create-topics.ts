import { api, array, bool, int8, int16, int32, string, uuid } from '../schema.ts';

/**
 * CreateTopics: creates topics from counts or from a manual assignment, in which case both counts are −1.
 *
 * v4 accepts −1 for the broker's defaults (KIP-464), v5 returns counts and configs (KIP-525), v6 adds throttling
 * (KIP-599), and v7 returns the topic id (KIP-516).
 */
export const CreateTopics = api(
  19,
  'CreateTopics',
  { versions: '2-7', flexible: '5+' },
  {
    topics: array({
      name: string(),
      numPartitions: int32(),
      replicationFactor: int16(),
      assignments: array({
        partitionIndex: int32(),
        brokerIds: array(int32()),
      }),
      configs: array({
        name: string(),
        value: string('0+', { nullable: '0+' }),
      }),
    }),
    timeoutMs: int32('0+', { default: 60000 }),
    validateOnly: bool('1+'),
  },
  {
    throttleTimeMs: int32('2+'),
    topics: array({
      name: string(),
      topicId: uuid('7+'),
      errorCode: int16(),
      errorMessage: string('1+', { nullable: '0+', default: null }),
      topicConfigErrorCode: int16('5+', { tag: 0 }),
      numPartitions: int32('5+', { default: -1 }),
      replicationFactor: int16('5+', { default: -1 }),
      configs: array(
        {
          name: string(),
          value: string('5+', { nullable: '5+' }),
          readOnly: bool(),
          configSource: int8('5+', { default: -1 }),
          isSensitive: bool(),
        },
        '5+',
        { nullable: '5+' },
      ),
    }),
  },
);
