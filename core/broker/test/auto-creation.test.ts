import { expect, test } from 'vitest';
import { ErrorCode } from '../../protocol/errors.ts';
import { Metadata } from '../../protocol/messages/03-metadata.ts';
import { FindCoordinator } from '../../protocol/messages/10-find-coordinator.ts';
import { withBroker } from '../../sim-cluster/test-cluster.ts';

const { NONE, UNKNOWN_TOPIC_OR_PARTITION, COORDINATOR_NOT_AVAILABLE } = ErrorCode;

test.each([
  { wait: 'true', topic: [NONE, 1], coordinator: NONE },
  { wait: 'false', topic: [UNKNOWN_TOPIC_OR_PARTITION, 0], coordinator: COORDINATOR_NOT_AVAILABLE },
])('the first response for an auto-created topic with mqlab.auto.create.topics.wait=$wait', async (first) => {
  await withBroker(
    { 'mqlab.auto.create.topics.wait': first.wait, 'offsets.topic.num.partitions': '1' },
    async (cluster) => {
      const client = await cluster.connect();
      const topic = async (): Promise<number[]> => {
        const { topics } = await client.send(Metadata, { topics: [{ name: 'new' }], allowAutoTopicCreation: true });
        return [topics[0]!.errorCode, topics[0]!.partitions.length];
      };
      const coordinator = async (): Promise<number> =>
        (await client.send(FindCoordinator, { keyType: 0, coordinatorKeys: ['g'] })).coordinators[0]!.errorCode;
      expect([await topic(), await topic()]).toEqual([first.topic, [NONE, 1]]);
      expect([await coordinator(), await coordinator()]).toEqual([first.coordinator, NONE]);
    },
  );
});
