/**
 * The service of `billing.ts`, fixed. It waits for each charge and commits afterward. If a call fails it exits, and the
 * next instance gets the order again. The idempotency key makes that safe. A record that is not an order is logged and
 * skipped, because it would fail again after every restart.
 */
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';

const consumer = new Consumer(realPorts(), {
  'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS!,
  'group.id': 'billing',
  'auto.offset.reset': 'earliest',
  'enable.auto.commit': false,
  'heartbeat.interval.ms': 500,
});
consumer.subscribe(['orders']);

for (;;) {
  const records = await consumer.poll(200);
  for (const { value, partition, offset } of records) {
    const id = orderIdOf(String(value));
    if (id === undefined) {
      console.error(`Skipped the invalid record at offset ${offset} of orders-${partition}`);
      continue;
    }
    // On Node.js 20, the first call of a process hangs if the server closes the connection at once.
    const signal = AbortSignal.timeout(7000);
    const request = { method: 'POST', headers: { 'Idempotency-Key': id }, body: String(value), signal };
    const response = await fetch(`${process.env.PAYMENTS_URL}/charges`, request);
    if (!response.ok) throw new Error(`Charging ${id} failed with HTTP ${response.status}`);
  }
  if (records.length > 0) await consumer.commitSync();
}

function orderIdOf(json: string): string | undefined {
  try {
    const { id } = JSON.parse(json) as { id?: unknown };
    return typeof id === 'string' ? id : undefined;
  } catch {
    return undefined;
  }
}
