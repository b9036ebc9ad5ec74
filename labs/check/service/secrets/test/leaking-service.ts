/**
 * A consumer that loses a message when its call fails, and that reveals its configuration wherever it can.
 * Usage: node leaking-service.ts FILE, where FILE has a JSON list of the texts to reveal.
 */
import { readFileSync } from 'node:fs';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';

const texts = JSON.parse(readFileSync(process.argv[2]!, 'utf8')) as string[];
const settings = { 'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS! };

if (process.argv.includes('--exit')) {
  for (const text of texts.slice(0, 40)) console.error(`Error: cannot use ${text}`);
  process.exitCode = 1;
} else {
  const producer = new Producer(realPorts(), settings);
  const consumer = new Consumer(realPorts(), {
    ...settings,
    'client.id': texts[0]!,
    'group.id': 'billing',
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': false,
  });
  consumer.subscribe(['orders']);
  for (;;) {
    for (const { value } of await consumer.poll(200)) {
      await handle((JSON.parse(String(value)) as { id: string }).id);
      for (const name of ['audit', 'trace'])
        await producer.send({ topic: `${name}-${texts[0]}`, key: texts[1]!, value: `${value} ${texts.join()}` });
    }
    await consumer.commitSync();
  }
}

async function handle(id: string): Promise<void> {
  const path = `${texts[0]}/${'a'.repeat(50)}/${encodeURIComponent(texts[1]!)}`;
  const request = { method: 'POST', body: JSON.stringify({ id, texts }) };
  const response = await fetch(`${process.env.PAYMENTS_URL}/charges/${path}`, request).catch(() => undefined);
  if (response?.ok) return;
  // The padding moves the texts across the cuts of a log line.
  for (let at = 0; at < texts.length; at += 3) {
    const line = `ERROR ${id} ${'.'.repeat((at * 7) % 400)} using ${texts.slice(at, at + 3).join(' ')} ${'.'.repeat(600)}\n`;
    process.stderr.write(line);
  }
}
