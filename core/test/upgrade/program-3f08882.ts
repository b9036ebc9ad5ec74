// The contents of the data directory of release 3f08882. `write` creates a topic on brokers 1 and 2, with records, and
// a SCRAM user. `read` prints them as JSON, with the ISR and the eligible leader replicas.
//
//     node program-3f08882.ts write|read HOST:PORT
import { Admin } from '../../client/admin/admin.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { stringDeserializer, stringSerializer } from '../../client/producer/serializers.ts';
import { realPorts } from '../../ports/real/ports.ts';

const RECORDS = 3;
const [command, bootstrap] = process.argv.slice(2);
const ports = realPorts();
const config = { 'bootstrap.servers': bootstrap! };
const admin = new Admin(ports, config);

if (command === 'write') {
  const configs = { 'retention.ms': '-1', 'min.insync.replicas': '2' };
  await admin.createTopics([{ name: 'orders', assignments: [[1, 2]], configs }]);
  await admin.alterUserScramCredentials('alice', [
    { mechanism: 'SCRAM-SHA-512', password: 'alice-secret', iterations: 4096 },
  ]);
  const producer = new Producer(ports, { ...config, acks: 'all' }, { valueSerializer: stringSerializer });
  for (let at = 0; at < RECORDS; at++) await producer.send({ topic: 'orders', value: `order-${at}` });
  await producer.close();
} else {
  const consumer = new Consumer(
    ports,
    { ...config, 'auto.offset.reset': 'earliest' },
    { valueDeserializer: stringDeserializer },
  );
  consumer.assign([{ topic: 'orders', partition: 0 }]);
  const records: string[] = [];
  while (records.length < RECORDS)
    for (const { offset, value } of await consumer.poll(1000)) records.push(`${offset} ${value}`);
  await consumer.close();
  const [orders] = await admin.describeTopics(['orders']);
  const { leader, replicas, isr } = orders!.partitions[0]!;
  const eligible = (await admin.describeEligibleLeaders(['orders'])).get('orders')?.get(0);
  const users = await admin.describeUserScramCredentials();
  console.log(JSON.stringify({ records, leader, replicas, isr, ...eligible, users }, null, 2));
}
await admin.close();
