/**
 * Leads an instance's connections to a store with queues through its guard, if that address is not a dependency.
 *
 * Invariants:
 * - mqlab connects to such a store only after the service has.
 * - An isolated service gets no way to a store that `--allow` does not name.
 * - These connections get no faults and are not observed, so they are still reported as bypasses.
 */
import type { Socket } from 'node:net';
import { addressText } from '@mqlab/core/ports/address.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { isLoopbackHost } from '../discovery/addresses.ts';
import { allowedIn } from '../isolation/allowed.ts';
import { isIsolated } from '../isolation/availability.ts';
import type { Network } from '../network.ts';
import { type Dependency, parseDependency } from '../stores/address.ts';
import { SERVERS } from '../stores/list.ts';
import { Conversation } from './conversation.ts';
import { DependencyProxy } from './dependency-proxy.ts';
import type { Instance } from './instance.ts';
import { Messages } from './messages.ts';
import type { Settings } from './setup.ts';
import type { TaskQueues } from './task-queues.ts';

const WITH_QUEUES = SERVERS.filter(({ openQueueGuard }) => openQueueGuard !== undefined);
const URL = new RegExp(String.raw`\b(?:${WITH_QUEUES.map(({ urlScheme }) => urlScheme).join('|')})://[^\s"';]+`, 'g');

interface Parts {
  readonly settings: Settings;
  readonly conversation: Conversation;
  readonly network: Network;
  readonly tasks: TaskQueues;
  readonly instance: Instance;
}

export class Detours {
  readonly #parts: Parts;
  readonly #proxies: DependencyProxy[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async command(command: string | readonly string[]): Promise<string | string[]> {
    return typeof command === 'string' ? this.#text(command) : Promise.all(command.map((word) => this.#text(word)));
  }

  /** The service may not load its `.env`, so only a local address is taken from there. */
  async environment(given: NodeJS.ProcessEnv): Promise<NodeJS.ProcessEnv> {
    const inFiles = (this.#parts.settings.configured ?? []).filter(({ origin }) => /^\.env[\w.]*$/.test(origin));
    const certain = inFiles.filter(
      ({ name, value, origin }) =>
        origin === '.env' && inFiles.every((each) => each.name !== name || each.value === value),
    );
    const all = { ...Object.fromEntries(certain.map(({ name, value }) => [name, value])), ...given };
    const env = { ...given };
    for (const [name, value = ''] of Object.entries(all)) {
      const replaced = await this.#text(value, name, name in given);
      if (replaced !== value) env[name] = replaced;
      const portName = name.replace(/HOST$/, 'PORT');
      const server = portName !== name && all[portName] && WITH_QUEUES.find(({ mentions }) => mentions.test(name));
      // Nothing says whether a remote host needs TLS, and with it its name.
      const route = server && (await this.#open(`${server.urlScheme}://${value}:${all[portName]}`, name, false));
      if (route) Object.assign(env, { [name]: '127.0.0.1', [portName]: String(route.port) });
    }
    return env;
  }

  close(): void {
    for (const proxy of this.#proxies) proxy.close();
  }

  async #text(text: string, variable?: string, mayBeRemote = true): Promise<string> {
    const replaced: string[] = [];
    for (const [url] of text.matchAll(URL)) {
      const route = await this.#open(url, variable, mayBeRemote);
      replaced.push((route && attempt(() => route.dependency.withPorts([route.port]))) ?? url);
    }
    return text.replace(URL, () => replaced.shift()!);
  }

  async #open(
    url: string,
    variable: string | undefined,
    mayBeRemote: boolean,
  ): Promise<{ dependency: Dependency; port: number } | undefined> {
    const { settings, conversation: shared, network, tasks, instance } = this.#parts;
    const dependency = attempt(() => parseDependency('STORE', url));
    if (dependency === undefined || dependency.requiresTls || dependency.addresses.length > 1) return undefined;
    const { address } = dependency;
    const isNamed = ({ host, port }: typeof address): boolean =>
      port === address.port && (host === address.host || [host, address.host].every(isLoopbackHost));
    if (isIsolated(settings) && !allowedIn(settings).some(isNamed)) return undefined;
    const isRemoteHost = mayBeRemote && /^[\w.:-]+$/.test(address.host);
    if (isLoopbackHost(address.host) ? instance.ports.has(address.port) : !isRemoteHost) return undefined;
    const name = variable === undefined ? addressText(address) : `${variable} (${addressText(address)})`;
    tasks.add(name, dependency);
    const conversation = new Conversation(await Messages.open(settings), settings.partitions, [], shared.clock);
    conversation.guards = shared.guards;
    const connect: Network['connect'] = (...args) => {
      const socket = network.connect(...args) as Socket;
      return socket.once('connect', () =>
        instance.detours.add(addressText({ ...address, host: socket.remoteAddress! })),
      );
    };
    const proxy = await DependencyProxy.open({
      name,
      address,
      instance,
      conversation,
      network: { ...network, connect },
    });
    this.#proxies.push(proxy);
    instance.ports.add(proxy.port);
    return { dependency, port: proxy.port };
  }
}
