// The contents of the data directory of release b052cdd. `write` creates a topic and fills the Schema Registry. `read`
// prints both as JSON, and registers one more schema, which must not reuse a deleted id or version.
//
//     node program-b052cdd.ts write|read HOST:PORT REGISTRY_URL
import { Admin } from '../../client/admin/admin.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { stringDeserializer, stringSerializer } from '../../client/producer/serializers.ts';
import { realPorts } from '../../ports/real/ports.ts';

const RECORDS = 3;
const [command, bootstrap, registry] = process.argv.slice(2);
const ports = realPorts();
const config = { 'bootstrap.servers': bootstrap! };

async function call(method: string, path: string, body?: object): Promise<unknown> {
  const response = await fetch(`${registry}${path}`, { method, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
  return response.json();
}

const record = (name: string, ...fields: object[]): string => JSON.stringify({ type: 'record', name, fields });
const user = (field: string): object => ({ schema: record('User', { name: field, type: 'string', default: '' }) });
/** The type, the name of the reference, the referenced schema, and the schema that refers to it. */
const SCHEMAS = [
  [
    'AVRO',
    'Money',
    record('Money', { name: 'cents', type: 'long' }),
    record('Order', { name: 'total', type: 'Money' }),
  ],
  [
    'PROTOBUF',
    'money.proto',
    'syntax = "proto3";\n\nmessage Money {\n  int64 cents = 1;\n}\n',
    'syntax = "proto3";\n\nimport "money.proto";\n\nmessage Order {\n  Money total = 1;\n}\n',
  ],
  ['JSON', 'money.json', '{"type":"integer"}', '{"type":"object","properties":{"total":{"$ref":"money.json"}}}'],
] as const;

async function registerOrders(): Promise<unknown[]> {
  const ids: unknown[] = [];
  for (const [schemaType, name, money, schema] of SCHEMAS) {
    const references = [{ name, subject: `money-${schemaType}`, version: 1 }];
    ids.push(await register(`money-${schemaType}`, { schemaType, schema: money }));
    ids.push(await register(`order-${schemaType}`, { schemaType, schema, references }));
  }
  return ids;
}

async function register(subject: string, schema: object): Promise<number> {
  return ((await call('POST', `/subjects/${subject}/versions`, schema)) as { id: number }).id;
}

if (command === 'write') {
  const admin = new Admin(ports, config);
  await admin.createTopics([
    { name: 'orders', partitions: 1, replicationFactor: 1, configs: { 'retention.ms': '-1' } },
  ]);
  await admin.close();
  const producer = new Producer(ports, config, { valueSerializer: stringSerializer });
  for (let at = 0; at < RECORDS; at++) await producer.send({ topic: 'orders', value: `order-${at}` });
  await producer.close();
  await registerOrders();
  await call('PUT', '/config', { compatibility: 'FULL' });
  await call('PUT', '/config/user', { compatibility: 'FORWARD_TRANSITIVE' });
  for (const field of ['name', 'email', 'phone']) await register('user', user(field));
  for (const version of ['2', '2?permanent=true', '3']) await call('DELETE', `/subjects/user/versions/${version}`);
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
  const ids = [...(await registerOrders()), await register('user', user('city'))];
  const responses: Record<string, unknown> = {};
  for (const path of [
    '/subjects',
    '/config',
    '/config/user',
    '/subjects/user/versions',
    '/subjects/user/versions?deleted=true',
    ...SCHEMAS.flatMap(([type]) => [
      `/subjects/order-${type}/versions/1`,
      `/subjects/money-${type}/versions/1/referencedby`,
    ]),
  ])
    responses[path] = await call('GET', path);
  console.log(JSON.stringify({ records, ids, responses }, null, 2));
}
