// A correct sink that writes each record under a name. Its arguments are the store, the naming and the address.
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import type { StoreKind } from '../../test/generated/cases.ts';
import { CLIENTS } from './clients.ts';
import { NAMINGS, type Naming } from './namings.ts';

const [store, naming, address] = process.argv.slice(2) as [StoreKind, Naming, string];
const client = await CLIENTS[store](address);
const consumer = new Consumer(realPorts(), {
  'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS!,
  'group.id': 'sink',
  'auto.offset.reset': 'earliest',
  'enable.auto.commit': false,
});
consumer.subscribe(['orders']);
for (;;) {
  const records = await consumer.poll(100);
  for (const { value, partition, offset } of records) {
    const id = String(JSON.parse(String(value)).id);
    await client.put(NAMINGS[naming]({ id, partition, offset }), id);
    console.log('stored', id);
  }
  if (records.length > 0) await consumer.commitSync();
}
