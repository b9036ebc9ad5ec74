/**
 * Rewrites the variables of a container for a process on the host. A database becomes a dependency at its published
 * port, and a Schema Registry becomes `{registry}`. The addresses of brokers have been replaced before.
 *
 * Invariant: a bare word is a host only if its variable's name says so. `DB_USER=postgres` stays as it is.
 */
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { type Dependency, parseDependency } from '../../stores/address.ts';
import { isLoopbackHost, meaningOf } from '../addresses.ts';
import type { Network } from './network.ts';
import { productIn, type Role, roleOf } from './roles.ts';

const HOST_VARIABLE = /(host(_?name)?|server|addr(ess)?|broker|endpoint)s?$/i;
/** Within a name, as in `DB_HOST_READ`, these words only suggest an address. */
const ADDRESS_WORD = /(?<![a-z])(host(_?name)?|addr(ess)?|endpoint|ur[li])s?(?![a-z])/i;
const URL_WITHOUT_PORT = /(\w+):\/\/(?:[^\s/@]*@)?([\w.-]+)(?![\w.:@-])/g;
const HOST_AND_PORT = /(?<![\w.-])(https?:\/\/)?([\w.-]+):(\d{2,5})(?![\w@])/g;

export class Translation {
  readonly env: Record<string, string>;
  readonly dependencies: Record<string, string> = {};
  /** The services that must be running. */
  readonly needed = new Set<string>();
  /** The services whose published ports are used. Includes the optional ones. */
  readonly mentioned = new Set<string>();
  readonly notes: string[] = [];
  readonly problems: string[] = [];
  readonly #network: Network;
  /** The name of the dependency at each address of the project's network. */
  readonly #names = new Map<string, string>();

  constructor(network: Network, env: Readonly<Record<string, string>>) {
    this.#network = network;
    this.env = { ...env };
  }

  /** Returns false if the text is not an address in the project's network. */
  addDependency(name: string, text: string): boolean {
    const dependency = parsed(text) ?? parsed(`${text}:${this.#network.defaultPort(text)}`);
    const [, host = ''] = /^(?:[\w+:]+\/\/(?:[^/]*@)?)?([\w.-]+)(?:[/?]|$)/.exec(text) ?? [];
    if (dependency === undefined && this.#network.serviceAt(host) && this.#network.defaultPort(host) === undefined) {
      this.problems.push(`${name} names ${host} without a port. Add the port, or --dependency ${name}=ADDRESS.`);
      return true;
    }
    if (!dependency?.addresses.every(({ host }) => this.#network.has(host))) return false;
    this.#names.set(addressText(dependency.address), name);
    delete this.env[name];
    const published = this.#rewritten(name, dependency, this.problems);
    if (published === undefined) return true;
    this.dependencies[name] = published;
    for (const address of dependency.addresses) {
      const service = this.#network.serviceBehind(address);
      if (service !== undefined) this.needed.add(service.name);
    }
    return true;
  }

  translate(name: string): void {
    const value = this.env[name];
    if (value === undefined) return;
    if (this.#network.has(value) || isLoopbackHost(value)) return this.#translateHost(name, value);
    const whole = parsed(value);
    const role = whole && this.#roleAt(whole.address);
    if (whole === undefined || !this.#network.has(whole.address.host) || role === 'broker' || role === 'registry') {
      this.env[name] = this.#withAddresses(name, value);
    } else if (role === 'database') this.addDependency(name, value);
    else {
      // The service may never call it, so a port that is not published does not stop the setup.
      const published = this.#rewritten(name, whole, this.notes);
      this.env[name] = published ?? value;
      if (meaningOf(name, value) === undefined) return;
      if (published !== undefined) this.addDependency(name, value);
      if (whole.product === 'http') this.notes.push(`${name} is an HTTP API. To use a stub, add --env ${name}={http}.`);
    }
  }

  /** A host whose port is in a variable of its own, such as `Db__Host` and `Db__Port`. */
  #translateHost(name: string, host: string): void {
    const word = [HOST_VARIABLE, ADDRESS_WORD].find((each) => each.test(name));
    if (word === undefined) return;
    const portName = Object.keys(this.env).find((each) =>
      [name.replace(word, 'port'), `${name}_port`].some((form) => form.toLowerCase() === each.toLowerCase()),
    );
    const port = Number(this.env[portName ?? '']) || this.#network.defaultPort(host);
    const role = this.#roleAt({ host, port: port ?? 0 });
    if (isLoopbackHost(host) || role === 'broker') return;
    if (word === ADDRESS_WORD && portName === undefined)
      return void this.notes.push(
        `${name} may name the container ${host}. If so, replace it with an address on this machine.`,
      );
    const set = (target: string): void => {
      this.env[name] = `{${target}.host}`;
      if (portName !== undefined) this.env[portName] = `{${target}.port}`;
      else this.noteMissingPort(name, target);
    };
    if (role === 'registry') return set(role);
    if (port === undefined)
      return void this.notes.push(`${name} names ${host} without a port. Replace it with an address on this machine.`);
    const address = addressText({ host, port });
    if (role === 'database') {
      // The reader of the dependency ORDERS finds ORDERS_USER. Beside Db__Host, Db would replace the section.
      const stem = name.replace(word, '');
      const prefix = /^(.*[^_])_$/.exec(stem)?.[1];
      const isFree = prefix !== undefined && !(prefix in this.env || prefix in this.dependencies);
      this.#addDatabase(word === ADDRESS_WORD ? `${name}_DEPENDENCY` : isFree ? prefix : `${stem}DEPENDENCY`, {
        host,
        port,
      });
    }
    if (this.#names.has(address)) return set(this.#names.get(address)!);
    const published = this.#published(name, { host, port }, this.notes);
    if (published === undefined) return;
    this.env[name] = published.host;
    if (portName !== undefined) this.env[portName] = String(published.port);
  }

  #addDatabase(name: string, address: Address): void {
    const text = addressText(address);
    if (this.#names.has(text)) return;
    const scheme = productIn(this.#network.serviceBehind(address)!)?.scheme;
    this.addDependency(name, scheme ? `${scheme}://${text}` : text);
  }

  noteMissingPort(variable: string, target: string): void {
    const flag = `--dependency-port ${target}=PORT`;
    const fix =
      target === 'registry' ? 'Pass {registry.port} to the service.' : `If the port is hard-coded, add ${flag}.`;
    this.notes.push(`Compose sets ${variable} without a port. ${fix}`);
  }

  /** For addresses within other text, such as a JSON list or JVM options. */
  #withAddresses(name: string, text: string): string {
    const withPorts = text.replace(URL_WITHOUT_PORT, (all, scheme: string, host: string) => {
      if (!this.#network.has(host)) return all;
      const port = parsed(`${scheme}://${host}`)?.address.port ?? this.#network.defaultPort(host);
      return port === undefined ? all : `${all}:${port}`;
    });
    const replaced = withPorts.replace(HOST_AND_PORT, (all, scheme: string | undefined, host: string, port: string) => {
      const address = { host, port: Number(port) };
      const role = this.#roleAt(address);
      if (!this.#network.has(host)) return all;
      // Redpanda's broker also serves a registry.
      if (role === 'registry' || (role === 'broker' && scheme && /registry/i.test(name)))
        return scheme ? '{registry}' : '{registry.host}:{registry.port}';
      if (role === 'broker') return all;
      if (role === 'database' && typeof this.#network.published(address) !== 'string') {
        const unique = `${name}_DEPENDENCY` in this.dependencies ? `_${this.#names.size}` : '';
        this.#addDatabase(`${name}_DEPENDENCY${unique}`, address);
      }
      const known = this.#names.get(`${host}:${port}`);
      if (known !== undefined) return `${scheme ?? ''}{${known}.host}:{${known}.port}`;
      const published = this.#published(name, address, this.notes);
      return published === undefined ? all : (scheme ?? '') + addressText(published);
    });
    return replaced.replace(/(\{bootstrap\})(\s*,\s*\1)+/g, '$1');
  }

  #rewritten(name: string, dependency: Dependency, problems: string[]): string | undefined {
    const addresses = dependency.addresses.flatMap((each) => this.#published(name, each, problems) ?? []);
    if (addresses.length < dependency.addresses.length) return undefined;
    const { host } = addresses[0]!;
    return dependency
      .withPorts(addresses.map(({ port }) => port))
      .replaceAll('127.0.0.1', host.includes(':') ? `[${host}]` : host);
  }

  #published(name: string, address: Address, problems: string[]): Address | undefined {
    const published = this.#network.published(address);
    if (typeof published !== 'string') {
      const service = this.#network.serviceBehind(address);
      if (service !== undefined) this.mentioned.add(service.name);
      return published;
    }
    problems.push(`${name} points to ${addressText(address)}, but ${published}.`);
    return undefined;
  }

  #roleAt(address: Address): Role | undefined {
    // On loopback, the same port can be one of the service's own.
    if (isLoopbackHost(address.host)) return undefined;
    const service = this.#network.serviceBehind(address);
    return service && roleOf(service);
  }
}

function parsed(text: string): Dependency | undefined {
  return attempt(() => parseDependency('', text));
}
