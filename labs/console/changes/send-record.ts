/**
 * Sends each record with a new producer. A long-lived producer would keep requesting metadata for its topics, which
 * could auto-create a deleted topic again.
 */
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import type { RealPorts } from '@mqlab/core/ports/real/ports.ts';
import type { Sender } from './plans.ts';

export function recordSender(
  ports: RealPorts,
  settings: Readonly<Record<string, string>>,
): { readonly send: Sender; close(): Promise<void> } {
  const open = new Set<Producer>();
  return {
    send: async ({ topic, partition, key, value }) => {
      const producer = new Producer(ports, { ...settings, 'client.id': 'mqlab-console', acks: 'all' });
      const record = { topic, key: key === null ? null : Buffer.from(key), value: Buffer.from(value) };
      open.add(producer);
      try {
        return await producer.send(partition === undefined ? record : { ...record, partition });
      } finally {
        open.delete(producer);
        await producer.close();
      }
    },
    close: async () => void (await Promise.all([...open].map((producer) => producer.close()))),
  };
}
