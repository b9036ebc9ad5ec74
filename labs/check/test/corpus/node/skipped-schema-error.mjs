// Bug: loses orders while the Schema Registry is down, because it takes every error of the decoder for a bad record.
// Fix: skip only the records that are malformed.
import avro from 'avsc';
import { exit, kafka, safe, subscribe } from './lib/service.mjs';

class RegistryError extends Error {}

const types = new Map();
async function typeOf(id) {
  if (types.has(id)) return types.get(id);
  const response = await fetch(new URL(`/schemas/ids/${id}`, process.env.SCHEMA_REGISTRY_URL)).catch(() => null);
  if (response === null || response.status >= 500) throw new RegistryError(`cannot get schema ${id}`);
  return types.set(id, avro.Type.forSchema(JSON.parse((await response.json()).schema))).get(id);
}

async function decode(value) {
  try {
    return (await typeOf(value.readInt32BE(1))).fromBuffer(value.subarray(5));
  } catch (error) {
    if (safe && error instanceof RegistryError) exit(error);
    console.error(`skipping a bad record: ${error.message}`);
    return null;
  }
}

const producer = kafka.producer();
await producer.connect();
const consumer = await subscribe('invoicing');
await consumer.run({
  async eachMessage({ message }) {
    const order = await decode(message.value);
    if (order) await producer.send({ topic: 'invoices', messages: [{ value: JSON.stringify(order) }] }).catch(exit);
  },
});
