/**
 * Starts an instance behind its own proxies for Kafka and for each dependency. Separate proxies tell whose request is
 * whose, whatever client ids the service uses.
 *
 * Invariant: an instance that ends is removed from its groups, and its transactions are aborted. The next instance
 * therefore never waits for a session or transaction timeout.
 */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaProxy } from '@mqlab/core/faults/proxy/kafka-proxy.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import type { Settings } from '../settings.ts';
import type { Cluster } from './cluster.ts';
import type { Conversation } from './conversation.ts';
import { DependencyProxy } from './dependency-proxy.ts';
import { environmentOf, substitute, usesPort } from './environment.ts';
import { Instance } from './instance.ts';
import { KafkaFaults } from './kafka-faults.ts';
import { KafkaTap } from './kafka-tap.ts';
import type { Processes } from './processes.ts';

/** The name of the service that `--effects-http` provides. */
const HTTP_CHANNEL = 'downstream';
const OUTPUT_LINES_KEPT = 40;
const LINE_CHARACTERS_MAX = 64 * 1024;
/** Lets the proxies forward what the process sent before it ended. */
const DRAIN_MS = 20;
const PORT_POLL_MS = 30;

export interface Surroundings {
  readonly settings: Settings;
  readonly cluster: Cluster;
  readonly conversation: Conversation;
  readonly processes: Processes;
  readonly httpPort: number | undefined;
  readonly running: readonly Instance[];
  onOutput(line: string): void;
}

export async function launch(name: string, around: Surroundings): Promise<Instance> {
  const { settings, cluster, processes } = around;
  const instance = new Instance(name, cluster, processes);
  const proxies = await openProxies(instance, around);
  const { addresses } = instance;
  const { command } = settings;
  try {
    instance.child = processes.start(
      typeof command === 'string' ? substitute(command, addresses) : command.map((word) => substitute(word, addresses)),
      environmentOf(settings, addresses),
    );
  } catch (error) {
    await proxies.close();
    throw error;
  }
  instance.ended = watch(instance, around).then(async () => {
    await sleep(DRAIN_MS);
    await proxies.close();
    if (instance.isAbandoned) return;
    await Promise.all(proxies.writes);
    await instance.leave(around.running);
  });
  if (settings.send !== undefined) void awaitPort(instance, around);
  return instance;
}

/** Sets the addresses of the instance. */
async function openProxies(
  instance: Instance,
  { settings, cluster, conversation, httpPort }: Surroundings,
): Promise<{ readonly writes: ReadonlySet<Promise<unknown>>; close(): Promise<void> }> {
  const ports = realPorts();
  const faults = new KafkaFaults(ports.clock, instance, conversation, settings.send ? undefined : settings.topic);
  const tap = new KafkaTap({ settings, cluster, conversation, instance, faults });
  const { bootstrap, ports: clusterPorts } = cluster;
  const kafka = await KafkaProxy.start({ ports, clusterPorts, bootstrap, engine: faults.engine, translator: tap });
  const http = httpPort === undefined ? [] : [{ name: HTTP_CHANNEL, address: { host: '127.0.0.1', port: httpPort } }];
  const proxies = await Promise.all(
    [...settings.dependencies, ...http].map(({ name, address }) =>
      DependencyProxy.open({ name, address, instance, conversation }),
    ),
  );
  instance.addresses = {
    bootstrap: addressText(kafka.address),
    port: String((await freePorts(1))[0]),
    ...(httpPort === undefined ? {} : { http: `http://127.0.0.1:${proxies.at(-1)!.port}` }),
    ...Object.fromEntries(settings.dependencies.map((each, at) => [each.name, each.withPort(proxies[at]!.port)])),
  };
  const close = async (): Promise<void> => {
    for (const proxy of proxies) proxy.close();
    await kafka.close();
  };
  return { writes: tap.writes, close };
}

/** Resolves when the process and its children have ended, and all their output has been read. */
function watch(instance: Instance, around: Surroundings): Promise<void> {
  const { child, name, output } = instance;
  const onLine = (line: string): void => {
    if (output.push(line) > OUTPUT_LINES_KEPT) output.shift();
    around.onOutput(line);
  };
  for (const stream of [child.stdout, child.stderr]) if (stream) readLines(stream, onLine);
  child.once('error', (error) => {
    instance.exit = `could not be started (${error.message})`;
  });
  child.once('exit', (code, signal) => {
    // After SIGTERM, a wrapper such as npm can exit before the service has shut down.
    if (instance.isSignaled) return;
    instance.exit = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
    around.conversation.noteFault(name, 'exit', `${name} ${instance.exit}.`);
    around.processes.kill(child);
  });
  return new Promise((resolve) => {
    child.once('close', () => {
      instance.isAlive = false;
      resolve();
    });
  });
}

function readLines(stream: NodeJS.ReadableStream, onLine: (line: string) => void): void {
  let rest = '';
  stream.setEncoding('utf8');
  stream.on('data', (text: string) => {
    const lines = (rest + text).split(/\r?\n/);
    rest = lines.pop()!.slice(0, LINE_CHARACTERS_MAX);
    lines.forEach(onLine);
  });
  stream.on('end', () => rest !== '' && onLine(rest));
}

/** Without `{port}`, only a successful `--send` command shows that the service is up. */
async function awaitPort(instance: Instance, { settings, conversation }: Surroundings): Promise<void> {
  const isOpen = (): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect({ host: 'localhost', port: Number(instance.addresses.port), autoSelectFamily: true });
      socket.on('error', () => resolve(false)).on('connect', () => resolve(Boolean(socket.destroy())));
    });
  while (instance.isAlive && usesPort(settings) && !(await isOpen())) await sleep(PORT_POLL_MS);
  if (instance.isAlive) conversation.ready(instance);
}
