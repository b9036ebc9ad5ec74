import { afterEach, expect, test } from 'vitest';
import { addressText } from '../../ports/address.ts';
import { sleep } from '../../ports/clock.ts';
import type { Address, Connection, Listener } from '../../ports/network.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { Links } from './links.ts';

const ports = realPorts();
const links: Links[] = [];
const servers: Listener[] = [];
afterEach(async () => {
  for (const link of links.splice(0)) link.kill();
  for (const server of servers.splice(0)) await server.close();
});

/** Echoes each message, prefixed with its name. */
async function echo(name: string): Promise<Address> {
  const server = await ports.network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.start({
      onData: (chunk) => connection.send([Buffer.from(`${name}: ${chunk.toString()}`)]),
      onClose: () => {},
    });
  });
  servers.push(server);
  return server.address;
}

function newLink(): Links {
  const link = new Links(ports.clock);
  links.push(link);
  return link;
}

class EchoClient {
  received = '';
  isClosed = false;
  readonly #connection: Connection;

  private constructor(connection: Connection) {
    this.#connection = connection;
    connection.start({
      onData: (chunk) => {
        this.received += chunk.toString();
      },
      onClose: () => {
        this.isClosed = true;
      },
    });
  }

  static async with(link: Links, address: Address): Promise<EchoClient> {
    return new EchoClient(link.attach(await ports.network.connect(address, 2000), 'broker', addressText(address)));
  }

  write(text: string): void {
    this.#connection.send([Buffer.from(text)]);
  }
}

const QUIET_MS = 100;

test('a cut link stalls traffic on existing and new connections to that address, and heal() delivers it', async () => {
  const [one, other] = [await echo('one'), await echo('other')];
  const link = newLink();
  const toOne = await EchoClient.with(link, one);
  link.cut('to-app', addressText(one));
  link.cut('to-broker', addressText(other));
  const toOther = await EchoClient.with(link, other);
  toOne.write('a');
  toOther.write('b');
  await sleep(ports.clock, QUIET_MS);
  expect([toOne.received, toOther.received]).toEqual(['', '']);
  link.heal(addressText(one));
  await expect.poll(() => toOne.received).toBe('one: a');
  expect(toOther.received).toBe('');
  link.heal();
  await expect.poll(() => toOther.received).toBe('other: b');
});

test('dropNextResponse() drops the next response and closes its connection, and other connections keep working', async () => {
  const [one, other] = [await echo('one'), await echo('other')];
  const link = newLink();
  const [toOne, toOther] = [await EchoClient.with(link, one), await EchoClient.with(link, other)];
  link.dropNextResponse();
  toOther.write('b');
  await expect.poll(() => toOther.isClosed).toBe(true);
  toOne.write('a');
  await expect.poll(() => toOne.received).toBe('one: a');
  expect(toOther.received).toBe('');
});

test('after kill(), a link closes its connections for good, while after breakAll() it can reconnect', async () => {
  const address = await echo('one');
  const [dying, living] = [newLink(), newLink()];
  const [dead, alive] = [await EchoClient.with(dying, address), await EchoClient.with(living, address)];
  dying.kill();
  await expect.poll(() => dead.isClosed).toBe(true);
  expect([dying.isKilled, living.isKilled]).toEqual([true, false]);
  alive.write('a');
  await expect.poll(() => alive.received).toBe('one: a');
  living.breakAll();
  await expect.poll(() => alive.isClosed).toBe(true);
  const again = await EchoClient.with(living, address);
  again.write('b');
  await expect.poll(() => again.received).toBe('one: b');
});
