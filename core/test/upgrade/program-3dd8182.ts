// The contents of the data directory of release 3dd8182. `write` creates a topic, an ACL and a SCRAM user, and `read`
// prints them as JSON.
//
//     node program-3dd8182.ts write|read HOST:PORT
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
  await admin.createTopics([
    { name: 'orders', partitions: 1, replicationFactor: 1, configs: { 'retention.ms': '-1' } },
  ]);
  await admin.alterUserScramCredentials('alice', [
    { mechanism: 'SCRAM-SHA-256', password: 'alice-secret', iterations: 4096 },
  ]);
  await admin.createAcls([
    {
      resourceType: 'TOPIC',
      resourceName: 'orders',
      patternType: 'LITERAL',
      principal: 'User:alice',
      host: '*',
      operation: 'READ',
      permission: 'ALLOW',
    },
  ]);
  const producer = new Producer(ports, config, { valueSerializer: stringSerializer });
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
  const [acls, users] = [await admin.describeAcls(), await admin.describeUserScramCredentials()];
  console.log(JSON.stringify({ records, acls, users }, null, 2));
}
await admin.close();
