/**
 * A process that runs brokers one after another, without starting Node.js and loading the broker for each. It reads
 * orders from stdin, responds on stdout and logs to stderr (`host-lines.ts`).
 *
 * Invariant: one broker at a time, with no state left for the next (`life-ports.ts`). The process exits when stdin
 * closes, or on any error that would end `mqlab broker`.
 */
import { existsSync } from 'node:fs';

import { flushCompileCache } from 'node:module';
import { createInterface } from 'node:readline';
import { Broker } from '@mqlab/core/broker/broker.ts';
import { BrokerConfig } from '@mqlab/core/broker/config/broker-config.ts';
import { brokerReady } from '@mqlab/core/cli/broker-ready.ts';
import { realEnvironment } from '@mqlab/core/ports/real/environment.ts';
import { fullWhile } from '@mqlab/core/ports/real/full-disk.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { messageOf } from '@mqlab/core/support/errors.ts';
import type { HostAnswer, HostOrder } from './host-lines.ts';
import { Life, portsOf } from './life-ports.ts';

const PAUSE_POLL_MS = 5;

const parentPid = process.ppid;
const system = realPorts();
let life = new Life();
let broker: Broker | null = null;

function answer(line: HostAnswer): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

function log(message: string): void {
  process.stderr.write(`${new Date().toISOString()} ${message}\n`);
}

async function start(properties: Readonly<Record<string, string>>, fullDiskFile: string | null): Promise<void> {
  const parsed = BrokerConfig.parseStrictly(new Map(Object.entries(properties)), realEnvironment());
  if (!parsed.ok) throw new Error(parsed.errors.join('; '));
  for (const warning of parsed.warnings) log(`warning: ${warning}`);
  life = new Life();
  const own = portsOf(life, system);
  const ports = fullDiskFile === null ? own : { ...own, files: fullWhile(own.files, fullDiskFile) };
  const started = new Broker({
    ports,
    config: parsed.config,
    onLog: log,
    onFatal: (error) => {
      log(`Fatal error: ${messageOf(error)}`);
      void started.shutdown().finally(() => process.exit(1));
    },
  });
  broker = started;
  await started.start();
  brokerReady.publish(null);
}

async function stop(): Promise<void> {
  await broker?.shutdown();
  drop();
}

function drop(): void {
  life.end();
  broker = null;
}

/** As after SIGSTOP, no JavaScript runs, while the kernel still accepts connections and data. */
function pauseWhileExists(file: string): void {
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  while (existsSync(file)) {
    // Throws if the parent has exited, which makes this process exit too.
    process.kill(parentPid, 0);
    Atomics.wait(sleeper, 0, 0, PAUSE_POLL_MS);
  }
}

async function obey(order: HostOrder): Promise<void> {
  switch (order.task) {
    case 'start':
      return start(order.properties, order.fullDiskFile);
    case 'stop':
      return stop();
    case 'drop':
      return drop();
    case 'pause':
      return pauseWhileExists(order.file);
  }
}

createInterface({ input: process.stdin })
  .on('line', (line) => {
    const order = JSON.parse(line) as HostOrder;
    obey(order).then(
      () => answer({ done: order.number }),
      (error: unknown) => {
        log(messageOf(error));
        process.exit(1);
      },
    );
  })
  .on('close', () => process.exit(0));
// Terminal signals are handled by the parent.
process.on('SIGINT', () => {});

answer({ done: 0 });
// Flush now, because a killed host cannot do it on exit.
flushCompileCache();
