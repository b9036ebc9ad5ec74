import net from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { LocalNetwork } from './local-network.ts';

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

/** Echoes its input in uppercase. */
async function listen(port: number): Promise<void> {
  const server = net.createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (chunk) => socket.write(chunk.toString().toUpperCase()));
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  closers.push(() => new Promise((resolve) => server.close(resolve)));
}

function dial(port: number): { send: (text: string) => void; received: () => string } {
  let received = '';
  const socket = net.connect(port, '127.0.0.1');
  socket.on('error', () => {});
  socket.on('data', (chunk) => (received += chunk));
  closers.push(() => socket.destroy());
  return { send: (text) => socket.write(text), received: () => received };
}

const settle = (ms = 60): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

async function openNetwork(): Promise<LocalNetwork> {
  const network = await LocalNetwork.open({ brokers: 3, controllers: 0 }, 'c2ltdWxhdGVkLWNsdXN0ZQ');
  closers.push(() => network.close());
  return network;
}

function propertiesOf(network: LocalNetwork, id: number): Record<string, string> {
  return network.propertiesOf(network.layout.nodes.find((node) => node.id === id)!, '/d');
}

/** Where node `from` finds the controller, and the broker, of node `to`. */
function controllerPort(network: LocalNetwork, from: number, to: number): number {
  const voters = propertiesOf(network, from)['controller.quorum.voters']!.split(',');
  return Number(voters.find((voter) => voter.startsWith(`${to}@`))!.split(':')[1]);
}

function brokerPort(network: LocalNetwork, from: number, to: number): number {
  const name = propertiesOf(network, from)['inter.broker.listener.name']!;
  const advertised = propertiesOf(network, to)['advertised.listeners']!.split(',');
  return Number(
    advertised
      .find((each) => each.startsWith(`${name}://`))!
      .split(':')
      .at(-1),
  );
}

function listenerPort(network: LocalNetwork, id: number, name: string): number {
  const own = propertiesOf(network, id).listeners!.split(',');
  return Number(
    own
      .find((each) => each.startsWith(`${name}://`))!
      .split(':')
      .at(-1),
  );
}

test('each pair of nodes has its own controller and broker links, and a node connects to itself directly', async () => {
  const network = await openNetwork();
  const linkPorts = [1, 2, 3].flatMap((from) =>
    [1, 2, 3].flatMap((to) => [controllerPort(network, from, to), brokerPort(network, from, to)]),
  );
  expect(new Set(linkPorts).size).toBe(linkPorts.length);
  const two = network.layout.nodes[1]!;
  expect(controllerPort(network, 2, 2)).toBe(two.controllerPort);
  expect(brokerPort(network, 2, 2)).toBe(listenerPort(network, 2, 'NODE_2'));
});

test('a cut between two nodes blocks only their links, and a one-way cut blocks one direction', async () => {
  const network = await openNetwork();
  await listen(network.layout.nodes[1]!.controllerPort);
  await listen(listenerPort(network, 2, 'NODE_1'));
  const asController = dial(controllerPort(network, 1, 2));
  const asBroker = dial(brokerPort(network, 1, 2));
  const ofOther = dial(controllerPort(network, 3, 2));
  const all = [asController, asBroker, ofOther];
  for (const each of all) each.send('a');
  for (const each of all) await expect.poll(each.received).toBe('A');
  network.cut(2, 1, 'both');
  for (const each of all) each.send('b');
  await expect.poll(ofOther.received).toBe('AB');
  await settle();
  expect([asController.received(), asBroker.received()]).toEqual(['A', 'A']);
  network.heal(1, 2);
  for (const each of all) await expect.poll(each.received).toBe('AB');

  // Traffic from node 2 is dropped, so requests arrive but responses do not.
  network.cut(1, 2, 'b-to-a');
  asController.send('c');
  await settle();
  expect(asController.received()).toBe('AB');
  network.healAll();
  await expect.poll(asController.received).toBe('ABC');
});

test('a link with 100 ms of injected latency delays a round trip by about 200 ms', async () => {
  const network = await openNetwork();
  await listen(network.layout.nodes[1]!.controllerPort);
  const dialled = dial(controllerPort(network, 1, 2));
  dialled.send('a');
  await expect.poll(dialled.received).toBe('A');
  network.slow(1, 2, { latencyMs: 100 });
  const began = performance.now();
  dialled.send('b');
  dialled.send('c');
  await expect.poll(dialled.received, { interval: 5 }).toBe('ABC');
  expect(performance.now() - began).toBeGreaterThan(190);
});
