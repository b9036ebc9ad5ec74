/**
 * Starts an instance behind its own proxies for the broker and for each dependency. Separate proxies tell whose request is
 * whose, whatever client ids the service uses.
 *
 * Invariant: an instance that ends is removed from its groups, and its transactions are aborted. The next instance
 * therefore never waits for a session or transaction timeout. Only a fault delays that, with `Instance.keepSession`.
 */

import { stripVTControlCharacters } from 'node:util';
import type { Address } from '@mqlab/core/ports/network.ts';
import { MAIL_STUB } from '../discovery/mail/servers.ts';
import { REGISTRY } from '../judge/history.ts';
import { fillCommand } from '../shell/fill-command.ts';
import { DRAIN_MS, PROCESS_SILENCE_MS, READ_INTERVAL_MS_MIN } from '../timing.ts';
import type { Broker, BrokerProxy } from './broker.ts';
import type { Processes } from './child.ts';
import { Conversation } from './conversation.ts';
import { DependencyProxy } from './dependency-proxy.ts';
import { Detours } from './detours.ts';
import {
  addressesOf,
  environmentOf,
  placeholdersOf,
  QUICK_JVM_START,
  substitute,
  uses,
  usesPort,
} from './environment.ts';
import { Instance } from './instance.ts';
import type { Machine } from './machine.ts';
import type { MailStub } from './mail.ts';
import { Messages } from './messages.ts';
import { openRelay, type Relay } from './relay.ts';
import type { Service, Settings } from './setup.ts';
import type { TaskQueues } from './task-queues.ts';

/** The name of the dependency at `{http}`. */
export const HTTP_CHANNEL = 'downstream';
const OUTPUT_LINES_KEPT = 200;
const LINE_CHARACTERS_MAX = 16 * 1024;

export interface Surroundings {
  readonly settings: Settings;
  readonly broker: Broker;
  readonly conversation: Conversation;
  readonly machine: Machine;
  readonly processes: Processes;
  readonly existingData?: { readonly tasks: TaskQueues };
  readonly httpPort: number | undefined;
  readonly mail?: MailStub | undefined;
  /** A port that resets every connection, in place of a broker that the check does not use. */
  readonly closedPort?: number | undefined;
  readonly registryUrl?: string | undefined;
  readonly running: readonly Instance[];
  onOutput(line: string): void;
  /** An instance exited without a signal from mqlab. */
  onExit?(): void;
}

type Proxies = Pick<BrokerProxy, 'writes' | 'close'>;

export async function launch(
  name: string,
  around: Surroundings,
  service: Service = around.settings.services[0]!,
): Promise<Instance> {
  const { settings, broker, processes } = around;
  const instance = new Instance(name, broker, processes, service.name, around.conversation.clock);
  const proxies = await openProxies(instance, service, around);
  const { addresses } = instance;
  const { command } = service;
  const { conversation, machine } = around;
  const tasks = settings.ownsStores ? undefined : around.existingData?.tasks;
  const detours = tasks && new Detours({ settings, conversation, network: machine.network, tasks, instance });
  try {
    const filled =
      typeof command === 'string'
        ? fillCommand(command, addresses)
        : { command: command.map((word) => substitute(word, addresses)), env: {} };
    const env = { ...environmentOf(settings, addresses, service, machine.env), ...filled.env };
    const line = (await detours?.command(filled.command)) ?? filled.command;
    const variables = (await detours?.environment(env)) ?? env;
    instance.child = processes.start(machine.isolation?.enter(line, service.cwd) ?? line, variables, service.cwd);
  } catch (error) {
    detours?.close();
    await proxies.close();
    throw error;
  }
  instance.ended = watch(instance, around).then(async () => {
    await instance.clock.sleep(DRAIN_MS);
    detours?.close();
    await proxies.close();
    if (instance.isAbandoned) return;
    await Promise.all(proxies.writes);
    await instance.leave(around.running);
  });
  if (settings.send !== undefined && service === settings.services[0]) void awaitPort(instance, service, around);
  else if (settings.services.length > 1) void awaitSilence(instance, around);
  return instance;
}

/**
 * The way to the broker for `--seed`, `--capture` and the like. It translates and creates what an instance's proxy
 * does. Their traffic gets no faults and is not the service's, so it reports to a separate conversation.
 */
export async function openCommandProxy(around: Surroundings): Promise<BrokerProxy> {
  const { settings, broker, processes } = around;
  const conversation = new Conversation(await Messages.open(settings), settings.partitions, []);
  if (settings.producer) conversation.onPublished = (each) => around.conversation.onPublished?.(each, true);
  conversation.strays = around.conversation.strays;
  conversation.shift = around.conversation.shift;
  return broker.openProxy(new Instance('Command', broker, processes), conversation);
}

/** Sets the addresses of the instance. */
async function openProxies(instance: Instance, service: Service, around: Surroundings): Promise<Proxies> {
  const { settings, conversation, machine, httpPort, mail, closedPort, registryUrl } = around;
  const { network } = machine;
  const broker = await around.broker.openProxy(instance, conversation);
  const proxies: (Relay & { readonly name: string })[] = [];
  const portFor = async (name: string, address: Address): Promise<number> => {
    proxies.push(await DependencyProxy.open({ name, address, instance, conversation, network }));
    return proxies.at(-1)!.port;
  };
  const addresses: Record<string, string> = { ...broker.addresses, port: String(await machine.freePort()) };
  for (const dependency of settings.dependencies) {
    const own: number[] = [];
    for (const address of dependency.addresses) own.push(await portFor(dependency.name, address));
    Object.assign(addresses, addressesOf(dependency, own));
  }
  if (httpPort !== undefined) {
    addresses.http = `http://127.0.0.1:${await portFor(HTTP_CHANNEL, { host: '127.0.0.1', port: httpPort })}`;
  }
  if (mail !== undefined) {
    const own = await mail.portsFor(await portFor(MAIL_STUB, { host: '127.0.0.1', port: mail.port }), instance);
    proxies.push(...own.listeners.map((each) => ({ ...each, name: MAIL_STUB, disconnect: () => {} })));
    Object.assign(addresses, own.addresses);
  }
  if (registryUrl !== undefined) {
    // Clients cache its responses, so its requests are neither fault points nor effects.
    const { host } = new URL(registryUrl);
    const relay = await openRelay(network, () => {
      conversation.noteFailure(REGISTRY, instance);
      return conversation.outageOf(REGISTRY, instance) ? undefined : host;
    });
    proxies.push({ ...relay, name: REGISTRY });
    Object.assign(addresses, placeholdersOf('registry', `http://127.0.0.1:${relay.port}`));
  }
  if (closedPort !== undefined) {
    Object.assign(addresses, placeholdersOf('closed', `127.0.0.1:${closedPort}`));
    instance.ports.add(closedPort);
  }
  const directory = uses('dir', service) ? await machine.newDirectory() : undefined;
  if (directory !== undefined) addresses.dir = directory.path;
  for (const [name, text] of Object.entries(service.templates ?? {}))
    await directory!.write(name, substitute(text, addresses));
  instance.addresses = addresses;
  for (const port of [...broker.ports, ...proxies.map((each) => each.port)]) instance.ports.add(port);
  for (const port of Object.values(settings.dependencyPorts ?? {})) instance.ports.add(port);
  instance.accept = (channel, socket) =>
    channel === conversation.broker
      ? broker.accept!(socket)
      : proxies
          .filter((each) => each instanceof DependencyProxy)
          .find(({ name }) => name === channel)!
          .accept(socket);
  instance.disconnect = (channel) => {
    if (channel === conversation.broker) broker.disconnect();
    for (const proxy of proxies) if (proxy.name === channel) proxy.disconnect();
  };
  const close = async (): Promise<void> => {
    for (const proxy of proxies) proxy.close();
    await instance.keepSession?.();
    await broker.close();
    await directory?.remove();
  };
  return { writes: broker.writes, close };
}

/** Resolves when the process and its children have ended, and all their output has been read. */
function watch(instance: Instance, around: Surroundings): Promise<void> {
  const { child, name, output } = instance;
  const onLine = (line: string): void => {
    if (line === `Picked up JAVA_TOOL_OPTIONS: ${QUICK_JVM_START}`) return;
    const plain = stripVTControlCharacters(line);
    const masked = around.conversation.mask(plain);
    if (output.push(masked) > OUTPUT_LINES_KEPT) output.shift();
    instance.signAtMs = instance.clock.now();
    around.conversation.noteLog(name, plain, masked);
    around.onOutput(line);
  };
  for (const stream of [child.stdout, child.stderr]) if (stream) readLines(stream, onLine);
  child.once('error', (error) => {
    instance.startError = error.message;
    instance.exit = `could not be started (${error.message})`;
  });
  child.once('exit', (code, signal) => {
    // After SIGTERM, a wrapper such as npm can exit before the service has shut down.
    if (instance.isSignaled) return;
    instance.exit = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
    around.onExit?.();
    around.conversation.noteFault(name, 'exit', { type: 'exited', code, signal });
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

export function isListening({ addresses }: Instance, { network, isolation }: Machine): Promise<boolean> {
  if (isolation !== undefined) return isolation.isListening(Number(addresses.port));
  return new Promise((resolve) => {
    const socket = network.connect({ host: 'localhost', port: Number(addresses.port) });
    socket.on('error', () => resolve(false)).on('connect', () => resolve(Boolean(socket.destroy())));
  });
}

/** Without `{port}`, only a successful `--send` command shows that the service is up. */
async function awaitPort(instance: Instance, service: Service, { conversation, machine }: Surroundings): Promise<void> {
  while (instance.isAlive && usesPort(service) && !(await isListening(instance, machine)))
    await instance.clock.sleep(READ_INTERVAL_MS_MIN);
  if (instance.isAlive) conversation.ready(instance);
}

/** Among several services, one that is known to consume is ready only when it fetches. */
async function awaitSilence(instance: Instance, { conversation }: Surroundings): Promise<void> {
  const isUp = (): boolean =>
    instance.clock.now() - Math.min(instance.signAtMs, instance.startedAtMs + 10 * PROCESS_SILENCE_MS) >
    PROCESS_SILENCE_MS;
  while (instance.isAlive && !isUp()) await instance.clock.sleep(READ_INTERVAL_MS_MIN);
  const { consumers, members } = conversation.traits;
  if (instance.isAlive && !consumers.has(instance.service) && !members.has(instance.service))
    conversation.ready(instance);
}
