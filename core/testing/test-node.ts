/**
 * The entry point of a supervised broker's process, started by `test-process.ts`. It reads commands from stdin, replies
 * on stdout and logs to stderr.
 *
 * Invariant: when stdin closes, it deletes its temporary data and exits, however the parent ended. This also holds
 * while paused, because a pause blocks only on stdin.
 */

import { channel } from 'node:diagnostics_channel';
import { readSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { StringDecoder } from 'node:string_decoder';
import { Broker } from '../broker/broker.ts';
import { BrokerConfig } from '../broker/config/broker-config.ts';
import { addressText } from '../ports/address.ts';
import { realPorts } from '../ports/real/ports.ts';
import { removeScratch } from '../ports/real/scratch-directory.ts';
import { messageOf } from '../support/errors.ts';
import type { Order, Reply } from './control-protocol.ts';
import { FaultyNetwork } from './faulty-network.ts';
import { PowerLossFiles } from './power-loss-files.ts';
import { RemoteFaults } from './remote-faults.ts';

const PAUSE_STEP_MS = 2;
const STDIN = 0;
const ENDS_PAUSE: readonly Order['task'][] = ['resume', 'stop', 'power-off'];

const system = realPorts();
const files = new PowerLossFiles(system.files);
const network = new FaultyNetwork(system.network, system.clock);
const faults = new RemoteFaults(reply);
const decoder = new StringDecoder('utf8');
let broker: Broker | null = null;
let scratch: string | null = null;
let unread = '';
let unsent = '';

/** Entries for the request log are batched. Any other line sends them first. */
function reply(line: Reply): void {
  if ('record' in line && unsent === '') setImmediate(flush);
  unsent += `${JSON.stringify(line)}\n`;
  if (!('record' in line)) flush();
}

function flush(): void {
  if (unsent !== '') process.stdout.write(unsent);
  unsent = '';
}

function log(message: string): void {
  process.stderr.write(`${message}\n`);
}

/** Called when the parent process has exited. */
function end(): never {
  if (scratch !== null) removeScratch(scratch);
  process.exit(0);
}

async function start(order: Order & { readonly task: 'start' }): Promise<void> {
  scratch = order.scratch;
  faults.update(order.interest);
  const parsed = BrokerConfig.parse(new Map(Object.entries(order.properties)), system.environment);
  if (!parsed.ok) throw new Error(parsed.errors.join('; '));
  for (const warning of parsed.warnings) log(`warning: ${warning}`);
  broker = new Broker({
    ports: { ...system, files: files.files, network: network.network },
    config: parsed.config,
    faults,
    onLog: log,
    onEnded: () => process.exit(1),
  });
  reply({ address: addressText(await broker.start()) });
  // The start image saves its code cache now. This module may not import `cli/broker-ready.ts`.
  channel('mqlab.broker.ready').publish(null);
}

async function obey(order: Order): Promise<void> {
  switch (order.task) {
    case 'start':
      return start(order);
    case 'stop':
      return broker?.shutdown();
    case 'pause':
    case 'resume':
      return;
    case 'cut':
      return network.cut(order.ports);
    case 'heal':
      return network.heal();
    case 'interest':
      return faults.update(order.interest);
    case 'outcome':
      return faults.settle(order.decision, order.outcome);
    case 'power-off':
      files.powerOff();
      process.kill(process.pid, 'SIGKILL');
  }
}

function nextOrder(): Order | null {
  const at = unread.indexOf('\n');
  if (at < 0) return null;
  const order = JSON.parse(unread.slice(0, at)) as Order;
  unread = unread.slice(at + 1);
  return order;
}

function take(chunk: Buffer): void {
  unread += decoder.write(chunk);
  for (let next = nextOrder(); next !== null; next = nextOrder()) {
    const order = next.task === 'pause' ? pause(next) : next;
    obey(order).then(
      () => reply({ done: order.number }),
      (error: unknown) => {
        log(messageOf(error));
        process.exit(1);
      },
    );
  }
}

/**
 * Blocks the event loop, like SIGSTOP. The OS still accepts connections and data. Commands are acknowledged at once and
 * take effect when the pause ends. Returns the command that ended it.
 */
function pause(first: Order): Order {
  const deferred: Order[] = [];
  let order = first;
  for (; !ENDS_PAUSE.includes(order.task); order = waitForOrder()) {
    deferred.push(order);
    reply({ done: order.number });
  }
  if (order.task !== 'power-off') for (const each of deferred) void obey(each);
  return order;
}

function waitForOrder(): Order {
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  const chunk = Buffer.alloc(4096);
  while (!unread.includes('\n')) {
    try {
      const bytes = readSync(STDIN, chunk);
      if (bytes === 0) end();
      unread += decoder.write(chunk.subarray(0, bytes));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') end();
      Atomics.wait(sleeper, 0, 0, PAUSE_STEP_MS);
    }
  }
  return nextOrder()!;
}

process.stdin.on('data', take).on('end', end).on('error', end);
// Terminal signals are meant for the parent process.
process.on('SIGINT', () => {});
process.stdout.on('error', () => {});
process.stderr.on('error', () => {});
// Save the compile cache now, because a killed broker runs no exit handler.
flushCompileCache();
