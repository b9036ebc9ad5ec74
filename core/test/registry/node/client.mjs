// Writes and reads orders with @confluentinc/schemaregistry. See ../clients.ts for the arguments and the output.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Consumer } from '../../../client/consumer/consumer.ts';
import { Producer } from '../../../client/producer/producer.ts';
import { realPorts } from '../../../ports/real/ports.ts';

const [packages, bootstrap, url, schemas, descriptors] = process.argv.slice(2);
const require = createRequire(join(packages, 'package.json'));
const confluent = require('@confluentinc/schemaregistry');
const buf = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const nextJson = async () => JSON.parse((await lines.next()).value);
const read = (name) => readFileSync(join(schemas, name), 'utf8');
const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
const { VALUE } = confluent.SerdeType;
const types = buf.createFileRegistry(buf.fromBinary(FileDescriptorSetSchema, readFileSync(descriptors)));
const Order = types.getMessage('shop.Order');
const order = await nextJson();

// These two serializers would derive a schema from the object, so the schemas are registered first.
await client.register('shop.Customer', { schema: read('customer.avsc') });
const references = [{ name: 'shop.Customer', subject: 'shop.Customer', version: 1 }];
const avroId = await client.register('avro-value', { schema: read('order.avsc'), references });
await client.register('json-value', { schemaType: 'JSON', schema: read('order.json') });
const protobuf = new confluent.ProtobufSerializer(client, VALUE, { autoRegisterSchemas: true });
protobuf.registry.add(Order);
const values = {
  avro: await new confluent.AvroSerializer(client, VALUE, { useSchemaId: avroId }).serialize('avro', order),
  protobuf: await protobuf.serialize('protobuf', buf.fromJson(Order, order)),
  json: await new confluent.JsonSerializer(client, VALUE, { useLatestVersion: true }).serialize('json', order),
};
const producer = new Producer(realPorts(), { 'bootstrap.servers': bootstrap });
for (const [topic, value] of Object.entries(values)) await producer.send({ topic, value });
await producer.close();
console.log('written');

const counts = await nextJson();
const deserializers = {
  avro: new confluent.AvroDeserializer(client, VALUE, {}),
  protobuf: new confluent.ProtobufDeserializer(client, VALUE, {}),
  json: new confluent.JsonDeserializer(client, VALUE, {}),
};
const consumer = new Consumer(realPorts(), { 'bootstrap.servers': bootstrap, 'auto.offset.reset': 'earliest' });
consumer.assign(Object.keys(counts).map((topic) => ({ topic, partition: 0 })));
for (let left = Object.values(counts).reduce((a, b) => a + b); left > 0;) {
  for (const { topic, value } of await consumer.poll(1000)) {
    const message = await deserializers[topic].deserialize(topic, Buffer.from(value));
    console.log(topic, JSON.stringify(topic === 'protobuf' ? buf.toJson(Order, message) : message));
    left--;
  }
}
await consumer.close();
client.close();
