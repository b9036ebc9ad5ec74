/**
 * Free ports of the loopback address, for processes that are about to start.
 *
 * A port is unbound until its broker serves, and again while that broker is down. So that no other thread or process of mqlab
 * is given the same port meanwhile, ports come from blocks, and a thread owns a block while it listens on the first port.
 */
import net from 'node:net';

/** Below the ephemeral range, where a client could get a killed broker's port and connect to itself. */
const PORT_MIN = 15_000;
const BLOCKS = 265;
const PORTS_PER_BLOCK = 64;
/** Older blocks are released. */
const BLOCKS_OWNED_MAX = 12;

const owned: net.Server[] = [];
let nextBlock = Math.floor(Math.random() * BLOCKS);
/** The unused ports of the newest block. */
let unused: number[] = [];
let lastCall: Promise<unknown> = Promise.resolve();

/** Resolves with `count` ports, each of which is given out once. */
export function freePorts(count: number): Promise<number[]> {
  const ports = lastCall.then(() => findPorts(count));
  lastCall = ports.catch(() => {});
  return ports;
}

async function findPorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  for (let tried = 0; ports.length < count;) {
    const port = unused.shift();
    if (port === undefined) {
      if (tried++ === BLOCKS)
        throw new Error(
          `cannot find ${count} free ports between ${PORT_MIN} and ${PORT_MIN + BLOCKS * PORTS_PER_BLOCK}`,
        );
      unused = await claimBlock(PORT_MIN + (nextBlock++ % BLOCKS) * PORTS_PER_BLOCK);
      continue;
    }
    const probe = await listenOn(port);
    if (probe === null) continue;
    await new Promise((resolve) => probe.close(resolve));
    ports.push(port);
  }
  return ports;
}

/** The other ports of the block; none if it has an owner. */
async function claimBlock(first: number): Promise<number[]> {
  const marker = await listenOn(first);
  if (marker === null) return [];
  owned.push(marker.unref());
  if (owned.length > BLOCKS_OWNED_MAX) owned.shift()!.close();
  return Array.from({ length: PORTS_PER_BLOCK - 1 }, (_, at) => first + 1 + at);
}

/** null if the port is in use. */
function listenOn(port: number): Promise<net.Server | null> {
  return new Promise((resolve) => {
    const server = net.createServer((socket) => socket.destroy());
    server.on('error', () => resolve(null));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
