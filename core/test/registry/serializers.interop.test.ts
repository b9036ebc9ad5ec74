// Four third-party clients exchange Avro, Protobuf and JSON Schema records through the broker and its Schema Registry.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startBroker } from '../../testing/test-cluster.ts';
import { skipped } from '../foreign/harness.ts';
import { CLIENTS, SCHEMAS, startClient } from './clients.ts';

type Name = keyof typeof CLIENTS;

const NAMES = Object.keys(CLIENTS) as Name[];
const built = await Promise.all(NAMES.map((name) => CLIENTS[name]()));
const missing = built.find((each) => 'missing' in each)?.missing;
const commandOf = (name: Name) => (built[NAMES.indexOf(name)] as { command: string[] }).command;

/** Apicurio's client writes and reads through two versions of its API, and has no JSON Schema serde here. */
const timesOf = (name: Name, topic: string): number => (name !== 'java' ? 1 : topic === 'json' ? 0 : 2);

const orderOf = (writer: Name) => ({
  id: `order-${writer}`,
  customer: { name: 'Ada' },
  amount: 5_000_000_000,
  status: 'PAID',
  tags: { writer },
  note: 'fragile',
});

// The first client decides whether the others find a Protobuf schema that was registered as text or as a descriptor.
test.skipIf(missing !== undefined && skipped('Schema Registry clients', missing)).each([
  ['go', 'python', 'node', 'java'],
  ['python', 'go', 'node'],
] as Name[][])(
  "third-party clients read each other's Avro, Protobuf and JSON Schema records when the %s client registers the schemas",
  async (...names) => {
    const directory = mkdtempSync(join(tmpdir(), 'mqlab-registry-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const descriptors = join(directory, 'order.pb');
    execFileSync(commandOf('go')[0]!, ['compile', SCHEMAS, descriptors]);
    const topics = ['avro', 'protobuf', 'json'];
    await using kafka = await startBroker({ topics, registryPort: 0 });
    const clients = names.map((name) =>
      startClient([...commandOf(name), kafka.bootstrapServers, kafka.registryUrl!, SCHEMAS, descriptors]),
    );
    for (const client of clients) onTestFinished(client.kill);

    for (const [at, client] of clients.entries()) {
      await client.write(orderOf(names[at]!));
      if (names[at] === 'java') continue;
      for (const topic of topics) {
        const versions = await fetch(`${kafka.registryUrl}/subjects/${topic}-value/versions`);
        expect(await versions.json(), `${topic} after ${names[at]}`).toEqual([1]);
      }
    }

    const written = (topic: string) => names.flatMap((name) => Array(timesOf(name, topic)).fill(orderOf(name)));
    const counts = Object.fromEntries(topics.map((topic) => [topic, written(topic).length]));
    const results = await Promise.all(clients.map((client) => client.read(counts)));
    for (const [at, reader] of names.entries()) {
      for (const topic of topics) {
        const orders = results[at]!.filter((each) => each.topic === topic).map(({ order }) => order);
        // Protobuf's JSON has a 64-bit integer as a string.
        const read = orders.map((order) => ({ ...order, amount: Number(order.amount) }));
        expect(read, `${reader} reads ${topic}`).toEqual(Array(timesOf(reader, topic)).fill(written(topic)).flat());
      }
    }
  },
);
