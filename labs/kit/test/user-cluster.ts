/** A cluster with a user's topics, groups and an open transaction, named like those of the labs. */
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startCluster } from '@mqlab/core/testing/test-cluster.ts';

const TOPICS = ['departures', 'flights', 'orders', 'results'];
export const USER_TRANSACTION = 'departures-source';

export interface UserCluster {
  readonly bootstrap: string;
  readonly admin: Admin;
  /** Topics with their ids and end offsets, groups with their offsets, and open transactions. */
  state(): Promise<unknown>;
  stop(): Promise<void>;
}

export async function startUserCluster(brokers: number): Promise<UserCluster> {
  const cluster = await startCluster({ brokers, topics: TOPICS });
  const servers = { 'bootstrap.servers': cluster.bootstrapServers };
  const admin = new Admin(realPorts(), servers);
  const producer = new Producer<string, string>(realPorts(), {
    ...servers,
    'transactional.id': USER_TRANSACTION,
    'transaction.timeout.ms': 900_000,
  });
  await producer.initTransactions();
  producer.beginTransaction();
  await Promise.all(TOPICS.map((topic) => producer.send({ topic, value: 'mine' })));
  await admin.alterConsumerGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 1 }]);
  const state = async (): Promise<unknown> => {
    const topics = await admin.describeTopics(await admin.listTopics());
    const groups = (await admin.listGroups()).map(({ groupId }) => groupId);
    return {
      topics: topics.map(({ name, topicId }) => [name, topicId]),
      ends: await admin.listOffsets(TOPICS.map((topic) => ({ topic, partition: 0, timestamp: -1 }))),
      groups,
      offsets: await admin.listConsumerGroupOffsets('billing'),
      transactions: (await admin.listTransactions()).filter(({ state }) => state === 'Ongoing'),
    };
  };
  return {
    bootstrap: cluster.bootstrapServers,
    admin,
    state,
    stop: async () => {
      await producer.abortTransaction();
      await Promise.all([producer.close(), admin.close()]);
      await cluster.stop();
    },
  };
}
