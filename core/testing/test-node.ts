/**
 * The entry point of a test broker's process, started by `test-process.ts`. It reads commands from stdin, replies on
 * stdout and logs to stderr.
 *
 * Invariant: when stdin closes, it deletes its data and exits, however the parent ended. This also holds while paused,
 * because a pause blocks only on stdin.
 */
import { readSync, rmSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { Broker } from '../broker/broker.ts';
import { BrokerConfig } from '../broker/config/broker-config.ts';
import { realPorts } from '../ports/real/ports.ts';
import type { Order, Reply } from './control-protocol.ts';
import { FaultyNetwork } from './faulty-network.ts';
import { PowerLossFiles } from './power-loss-files.ts';

const PAUSE_STEP_MS = 2;
const STDIN = 0;

const system = realPorts();
const files = new PowerLossFiles(system.files);
let network: FaultyNetwork | null = null;
let broker: Broker | null = null;
let scratch: string | null = null;
let unread = '';

function reply(line: Reply): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

function log(message: string): void {
  process.stderr.write(`${message}\n`);
}

/** Called when the parent process has exited. */
function end(): never {
  if (scratch !== null) rmSync(scratch, { recursive: true, force: true });
  process.exit(0);
}

async function start(order: Order & { readonly task: 'start' }): Promise<void> {
  scratch = order.scratch;
  const parsed = BrokerConfig.parse(new Map(Object.entries(order.properties)), system.environment);
  if (!parsed.ok) throw new Error(parsed.errors.join('; '));
  for (const warning of parsed.warnings) log(`warning: ${warning}`);
  const clientPort = Number(/:(\d+)(?:,|$)/.exec(order.properties.listeners ?? '')?.[1]);
  network = new FaultyNetwork(system.network, system.clock, clientPort);
  const started = new Broker({
    ports: { ...system, files: files.files, network: network.network },
    config: parsed.config,
    onLog: log,
    onEnded: () => process.exit(1),
  });
  broker = started;
  await started.start();
}

async function obey(order: Order): Promise<void> {
  switch (order.task) {
    case 'start':
      return start(order);
    case 'stop':
      return broker?.shutdown();
    case 'pause':
      return pause();
    case 'resume':
      return;
    case 'cut':
      return network?.cut(order.ports);
    case 'heal':
      return network?.heal();
    case 'drop-response':
      return network?.dropNextResponse(order.apiKey, () => reply({ dropped: order.apiKey }));
    case 'power-off':
      files.powerOff();
      process.kill(process.pid, 'SIGKILL');
  }
}

function take(text: string): void {
  unread += text;
  for (let at = unread.indexOf('\n'); at >= 0; at = unread.indexOf('\n')) {
    const order = JSON.parse(unread.slice(0, at)) as Order;
    unread = unread.slice(at + 1);
    // Reply first, because a paused process cannot.
    if (order.task === 'pause') reply({ done: order.number });
    obey(order).then(
      () => reply({ done: order.number }),
      (error: unknown) => {
        log(error instanceof Error ? error.message : String(error));
        process.exit(1);
      },
    );
  }
}

/** Blocks the event loop, like SIGSTOP. The OS still accepts connections and data. */
function pause(): void {
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  const chunk = Buffer.alloc(4096);
  while (!unread.includes('\n')) {
    try {
      const bytes = readSync(STDIN, chunk);
      if (bytes === 0) end();
      unread += chunk.toString('utf8', 0, bytes);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') end();
      Atomics.wait(sleeper, 0, 0, PAUSE_STEP_MS);
    }
  }
}

process.stdin.setEncoding('utf8').on('data', take).on('end', end).on('error', end);
// Terminal signals are meant for the parent process.
process.on('SIGINT', () => {});
process.stdout.on('error', () => {});
reply({ done: 0 });
// Save the compile cache now, because a killed broker runs no exit handler.
flushCompileCache();
