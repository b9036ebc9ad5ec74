/**
 * The service of `mqlab check --example`. It charges a customer for each order.
 *
 * It has a common bug: the handler starts the charge and does not wait for it. The automatic commit can then store the
 * offset of an order that has not been charged.
 */
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';

const consumer = new Consumer(realPorts(), {
  'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS!,
  'group.id': 'billing',
  'auto.offset.reset': 'earliest',
  'auto.commit.interval.ms': 1000,
});
consumer.subscribe(['orders']);

for (;;) {
  for (const { value } of await consumer.poll(200)) {
    const { id } = JSON.parse(String(value)) as { id: string };
    void fetch(`${process.env.PAYMENTS_URL}/charges`, {
      method: 'POST',
      headers: { 'Idempotency-Key': id },
      body: String(value),
    }).then((response) => {
      if (!response.ok) throw new Error(`Charging ${id} failed with HTTP ${response.status}`);
    });
  }
}
