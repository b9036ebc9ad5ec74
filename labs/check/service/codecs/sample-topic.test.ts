import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import { expect, onTestFinished, test } from 'vitest';
import { sampleFrom } from './sample-topic.ts';
import { suggestTemplates } from './suggest.ts';

const UUIDS = ['7c9e6679-7425-40de-944b-e07fc1f90ae7', '16fd2706-8baf-433b-82eb-8c7fada847da'];
const suggest = (...records: [key: string | Buffer | null, value: string | Buffer][]) =>
  suggestTemplates(
    'orders',
    records.map(([key, value]) => ({
      key: key === null ? null : Buffer.from(key),
      value: Buffer.from(value),
      headers: [],
    })),
  );

test('sampleFrom() builds message, key and header templates from the newest record, and creates no group or topic', async () => {
  await using kafka = await startBroker({ topics: [{ name: 'orders', partitions: 3 }, 'empty'] });
  const config = { 'bootstrap.servers': kafka.bootstrapServers };
  const producer = new Producer(realPorts(), config);
  const send = (n: number, value: string | null) => {
    const headers = [
      { key: 'type', value: 'OrderPlaced' },
      { key: 'order', value: `INV-${n}` },
      { key: 'Authorization', value: 'Bearer x' },
    ];
    const [key, bytes] = [Buffer.from(`INV-${n}`), value === null ? null : Buffer.from(value)];
    return producer.send({ topic: 'orders', partition: n % 2, timestamp: Date.now() + n, key, value: bytes, headers });
  };
  for (let n = 1; n <= 50; n++) await send(n, `{"tenantId":"t","orderId":"INV-${n}","total":${n}0000000000000000001}`);
  await send(51, null);
  await producer.close();

  expect(await sampleFrom(kafka.bootstrapServers, 'orders')).toEqual({
    message: '{"tenantId":"t","orderId":"{id}","total":500000000000000000001}',
    key: '{id}',
    keyFormat: 'string',
    headers: { type: 'OrderPlaced', order: '{id}' },
    idFormat: 'INV-{n}',
    notes: [expect.stringContaining('"orderId"'), expect.stringContaining('"Authorization"')],
  });
  await expect(sampleFrom(kafka.bootstrapServers, 'empty')).rejects.toThrow('the topic empty has no records');
  await expect(sampleFrom(kafka.bootstrapServers, 'other')).rejects.toThrow('the topic other does not exist');
  const admin = new Admin(realPorts(), config);
  onTestFinished(() => admin.close());
  expect([...(await admin.listTopics({ includeInternal: true }))].sort()).toEqual(['empty', 'orders']);
});

test('suggestTemplates() picks a field with unique values as the message id, instead of an "id" field that repeats', () => {
  const [first, second] = UUIDS.map((uuid) => `{"id":7,"data":{"ref":"${uuid}"}}`);
  expect(suggest([null, first!], [null, second!])).toMatchObject({
    message: '{"id":7,"data":{"ref":"{id}"}}',
    idFormat: 'uuid',
    key: undefined,
  });
});

test('suggestTemplates() leaves a numeric id unquoted, and detects an 8-byte key as a long', () => {
  expect(suggest([Buffer.from('0000000000000005', 'hex'), '{"count":5,"order_id":5}'])).toMatchObject({
    message: '{"count":5,"order_id":{id}}',
    idFormat: 'number',
    key: '{id}',
    keyFormat: 'long',
  });
});

test.each([
  ['000000002a026f', '/schemas/ids/42/schema'],
  ['0a016f1005', 'look like Protobuf'],
  ['ff00ff', '--encode'],
])('for the binary value %s, suggestTemplates() gives a hint about its format instead of a template', (hex, note) => {
  const { message, notes } = suggest([null, Buffer.from(hex, 'hex')]);
  expect([message, notes]).toEqual([undefined, [expect.stringContaining(note)]]);
});
