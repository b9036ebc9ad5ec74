/**
 * Runs an Apache Kafka cluster on this machine, for the labs to run against. The nodes outlive this script.
 *
 *   kafka-cluster.ts up DIR [BROKERS]   formats and starts the nodes, and prints a `mqlab lab run` command for them
 *   kafka-cluster.ts start DIR ID       restarts a node that was killed
 *   kafka-cluster.ts down DIR           stops the nodes and deletes their files
 *
 * Invariant: a signal is sent only to a pid that this script wrote to DIR and that still runs that node's configuration.
 */

import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { posixWord } from '@mqlab/core/support/shell-word.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { kafkaClasspath } from './classpath.ts';
import { configOf, createNodes, dataOf, deleteNodes, logOf, ownNodes, pidFileOf, pidOf } from './cluster-directory.ts';
import { formatStorage, nodeAddresses, nodeSettings, SMALL_CLEANER, SMALL_JVM, STARTED, serverArgs } from './node.ts';

const BROKERS_DEFAULT = 3;
/** Shorter than the labs' timeout for `--start-broker`. */
const START_MS_MAX = 110_000;
const POLL_MS = 200;

/**
 * The timeouts are shorter than Kafka's defaults for a quick failover, but long enough for nodes that share a few
 * cores.
 */
const SETTINGS: Readonly<Record<string, string>> = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'replica.lag.time.max.ms': '2000',
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'offsets.topic.replication.factor': '3',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.min.isr': '2',
  'transaction.state.log.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'auto.leader.rebalance.enable': 'false',
  'auto.create.topics.enable': 'false',
};

function nodesIn(dir: string): readonly number[] {
  const ids = ownNodes(dir);
  if (ids.length === 0) throw new UsageError(`${dir} holds no cluster created by this script. Create one with \`up\`.`);
  return ids;
}

async function configure(dir: string, brokers: number): Promise<readonly number[]> {
  const found = kafkaClasspath();
  if ('missing' in found) throw new UsageError(found.missing);
  const nodes = nodeAddresses(await freePorts(2 * brokers));
  const settings = nodes.map((node) => ({
    ...nodeSettings(node, nodes, dataOf(dir, node.id)),
    ...SMALL_CLEANER,
    ...SETTINGS,
  }));
  createNodes(dir, new Map(nodes.map(({ id }, i) => [id, settings[i]!])));
  for (const { id } of nodes) formatStorage(configOf(dir, id), dataOf(dir, id));
  return nodes.map(({ id }) => id);
}

/** Resolves when the node logs that it has started. */
async function start(dir: string, id: number): Promise<void> {
  if (pidOf(dir, id) !== null) return;
  const log = openSync(logOf(dir, id), 'w');
  const child = spawn('java', serverArgs(configOf(dir, id), SMALL_JVM, 'info'), {
    detached: true,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  child.unref();
  writeFileSync(pidFileOf(dir, id), String(child.pid));
  const deadline = performance.now() + START_MS_MAX;
  while (!readFileSync(logOf(dir, id), 'utf8').includes(STARTED)) {
    if (child.exitCode !== null || child.signalCode !== null || performance.now() > deadline) {
      throw new Error(`Node ${id} did not start:\n${readFileSync(logOf(dir, id), 'utf8').slice(-3000)}`);
    }
    await wait(POLL_MS);
  }
}

/** The node's files are deleted next, so it needs no controlled shutdown. */
async function stop(dir: string, id: number): Promise<void> {
  const pid = pidOf(dir, id);
  if (pid === null) return;
  process.kill(pid, 'SIGKILL');
  while (pidOf(dir, id) !== null) await wait(POLL_MS);
}

function bootstrapOf(dir: string): string {
  const addresses = nodesIn(dir).map(
    (id) => /PLAINTEXT:\/\/([^,]+)/.exec(readFileSync(configOf(dir, id), 'utf8'))![1]!,
  );
  return addresses.join(',');
}

/** The printed commands send signals with `kill`, which is faster than starting this script. */
function printCommands(dir: string): void {
  const signal = (name: string): string =>
    `kill -${name} $(cat ${posixWord(pidFileOf(dir, 0)).replace(/-0(?=\.[^/]*$)/, '-{id}')})`;
  const self = (action: string): string =>
    [process.execPath, fileURLToPath(import.meta.url), action, dir].map(posixWord).join(' ');
  const flags = [
    `--bootstrap-server ${bootstrapOf(dir)}`,
    `--kill-broker ${posixWord(signal('KILL'))}`,
    `--start-broker ${posixWord(`${self('start')} {id}`)}`,
    `--pause-broker ${posixWord(signal('STOP'))}`,
    `--resume-broker ${posixWord(signal('CONT'))}`,
    '--allow-outage',
  ];
  for (const id of nodesIn(dir)) console.log(`node ${id}: pid ${pidOf(dir, id) ?? '(exited)'}`);
  console.log(`\nnpx mqlab lab run acks \\\n  ${flags.join(' \\\n  ')}\n\n${self('down')}`);
}

async function main([command, folder, argument]: readonly string[]): Promise<void> {
  if (folder === undefined) throw new UsageError('Usage: kafka-cluster.ts up DIR [BROKERS] | start DIR ID | down DIR');
  const missing = platformLacks('pause-signals', 'sigterm', 'posix-shell');
  if (missing !== null) throw new UsageError(`Cannot control Apache Kafka nodes: ${missing}`);
  const dir = resolve(folder);
  switch (command) {
    case 'up': {
      const brokers = Number(argument ?? BROKERS_DEFAULT);
      if (!Number.isInteger(brokers) || brokers < 3)
        throw new UsageError(`Expected 3 or more brokers, got ${argument}`);
      const isNew = ownNodes(dir).length === 0;
      const ids = isNew ? await configure(dir, brokers) : nodesIn(dir);
      // No node becomes ready without a majority, so they start together.
      await Promise.all(ids.map((id) => start(dir, id)));
      printCommands(dir);
      return;
    }
    case 'start':
      if (!nodesIn(dir).includes(Number(argument))) throw new UsageError(`There is no node ${argument} in ${dir}`);
      await start(dir, Number(argument));
      return;
    case 'down':
      await Promise.all(nodesIn(dir).map((id) => stop(dir, id)));
      deleteNodes(dir);
      return;
    default:
      throw new UsageError(`Unknown command ${command}. Expected up, start or down.`);
  }
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  console.error(error instanceof UsageError ? error.message : error);
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
