// The contents of the data directory of release b5f3c82. `write` fills topics, and `read` prints the cluster's contents
// as JSON.
//
// node program.ts write|read HOST:PORT
import { Admin } from '../../client/admin/admin.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { stringDeserializer, stringSerializer } from '../../client/producer/serializers.ts';
import { realPorts } from '../../ports/real/ports.ts';

const BEGAN_MS = 1_767_225_600_000;
const HOUR_MS = 3_600_000;
const RECORDS = 40;
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

async function write(bootstrap: string): Promise<void> {
  const ports = realPorts();
  const admin = new Admin(ports, { 'bootstrap.servers': bootstrap });
  await admin.createTopics([
    {
      name: 'plain',
      partitions: 2,
      replicationFactor: 1,
      configs: { 'segment.ms': String(10 * HOUR_MS), 'retention.ms': '-1' },
    },
    { name: 'compacted', partitions: 1, replicationFactor: 1, configs: { 'cleanup.policy': 'compact' } },
    { name: 'transfers', partitions: 1, replicationFactor: 1, configs: { 'retention.ms': '-1' } },
  ]);
  const strings = { keySerializer: stringSerializer, valueSerializer: stringSerializer };
  for (const codec of CODECS) {
    const producer = new Producer(ports, { 'bootstrap.servers': bootstrap, 'compression.type': codec }, strings);
    for (let i = 0; i < RECORDS; i++) {
      const headers = [{ key: 'codec', value: codec }];
      const record = { key: `k${i % 7}`, value: `${codec} ${i}`, timestamp: BEGAN_MS + i * HOUR_MS, headers };
      await producer.send({ topic: 'plain', partition: i % 2, ...record });
      await producer.send({ topic: 'compacted', ...record });
    }
    await producer.close();
  }
  const transfers = new Producer(ports, { 'bootstrap.servers': bootstrap, 'transactional.id': 'bank' }, strings);
  await transfers.initTransactions();
  for (const outcome of ['committed', 'aborted', 'committed again']) {
    transfers.beginTransaction();
    for (let i = 0; i < 3; i++) {
      await transfers.send({ topic: 'transfers', key: 'account', value: `${outcome} ${i}`, timestamp: BEGAN_MS + i });
    }
    if (outcome === 'aborted') await transfers.abortTransaction();
    else await transfers.commitTransaction();
  }
  await transfers.close();
  await admin.alterConsumerGroupOffsets('readers', [{ topic: 'plain', partition: 1, offset: 33 }]);
  await admin.close();
}

async function read(bootstrap: string): Promise<unknown> {
  const ports = realPorts();
  const admin = new Admin(ports, { 'bootstrap.servers': bootstrap });
  const topics = [...(await admin.describeTopics(['plain', 'compacted', 'transfers']))];
  const partitions = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ index }) => ({ topic: name, partition: index })),
  );
  const config = {
    'bootstrap.servers': bootstrap,
    'group.id': 'readers',
    'isolation.level': 'read_committed',
    'enable.auto.commit': false,
  } as const;
  const options = { keyDeserializer: stringDeserializer, valueDeserializer: stringDeserializer };
  const consumer = new Consumer(ports, config, options);
  consumer.assign(partitions);
  consumer.seekToBeginning();
  const ends = await consumer.endOffsets(partitions);
  const records: string[] = [];
  const isRead = async (): Promise<boolean> => {
    for (const each of partitions) {
      if ((await consumer.position(each)) < ends.get(`${each.topic}-${each.partition}`)!) return false;
    }
    return true;
  };
  while (!(await isRead())) {
    for (const { topic, partition, offset, timestamp, key, value, headers } of await consumer.poll(200)) {
      const shown = headers.map((header) => `${header.key}=${Buffer.from(header.value ?? '')}`);
      records.push([`${topic}-${partition}@${offset}`, timestamp, key, value, ...shown].join(' '));
    }
  }
  const committed = [...(await consumer.committed(partitions))].map(([name, { offset }]) => `${name}@${offset}`);
  await consumer.close();
  await admin.close();
  return { topics: topics.map(({ name, topicId }) => `${name} ${topicId}`), committed, records: records.sort() };
}

const [command, bootstrap] = process.argv.slice(2);
if (command === 'write') await write(bootstrap!);
else process.stdout.write(`${JSON.stringify(await read(bootstrap!), null, 1)}\n`);
