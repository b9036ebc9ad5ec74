// The consumer group that `mqlab backlog` of release bb545f9c measured.
import { Admin, Producer } from 'mqlab';

/** Leaves the group `billing` without members, 300 records behind. Half of the records have one key. */
export async function createLaggingGroup(bootstrapServers: string): Promise<void> {
  const settings = { 'bootstrap.servers': bootstrapServers };
  const [admin, producer] = [new Admin(settings), new Producer(settings)];
  await admin.createTopics([{ name: 'orders', configs: { 'retention.ms': '86400000' } }]);
  await Promise.all(
    Array.from({ length: 400 }, (_, at) =>
      producer.send({ topic: 'orders', key: at % 2 ? 'hot' : `k${at}`, value: 'v' }),
    ),
  );
  await admin.alterConsumerGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 100 }]);
  await Promise.all([admin.close(), producer.close()]);
}
