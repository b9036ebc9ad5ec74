// A program against the public API of release 3dd8182. It is never changed. `write` creates a topic, an ACL and a SCRAM
// user, and `read` prints them as JSON.
//
//     node program-3dd8182.ts write|read HOST:PORT
import { Admin, Consumer, Producer, realPorts, stringDeserializer, stringSerializer } from '@mqlab/core';

const RECORDS = 3;
const [command, bootstrap] = process.argv.slice(2);
const ports = realPorts();
const config = { 'bootstrap.servers': bootstrap! };
const admin = new Admin(ports, config);

if (command === 'write') {
  await admin.createTopics([
    { name: 'orders', partitions: 1, replicationFactor: 1, configs: { 'retention.ms': '-1' } },
  ]);
  await admin.alterScramCredentials('alice', [
    { mechanism: 'SCRAM-SHA-256', password: 'alice-secret', iterations: 4096 },
  ]);
  await admin.createAccessRules([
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
  const [acls, users] = [await admin.describeAccessRules(), await admin.describeScramCredentials()];
  console.log(JSON.stringify({ records, acls, users }, null, 2));
}
await admin.close();
