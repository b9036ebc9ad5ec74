/**
 * Watches for connections that do not go through a proxy. No fault reaches them, and no write on them is seen.
 *
 * Invariant: mqlab never probes such an address. It therefore takes any unknown one for a database.
 */

import { shellWord } from '@mqlab/bench/cleanup/shell-word.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { isLoopbackHost } from '../discovery/addresses.ts';
import { type Connections, portOf } from '../discovery/connections.ts';
import type { Search } from '../faults/profile.ts';
import { groupBy } from '../group-by.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Instance } from '../rig/instance.ts';
import type { Dependency } from '../stores/address.ts';
import { BYPASS_INTERVAL_MS, STEP_MS } from '../timing.ts';

/** DNS, HTTP, HTTPS, OTLP, Datadog, Zipkin and Jaeger. */
const NOT_DATABASES = [53, 80, 443, 4317, 4318, 8126, 9411, 14250, 14268];
/** The pause after a look, as a multiple of the time that it took. */
const PAUSE_FACTOR = 3;
/** After the baseline. A look reads the machine's whole table of sockets, which a backlog can make very long. */
const LATER_PAUSE_FACTOR = 100;

export class Bypasses {
  /** Looks as often as it can while the service handles messages. */
  #isEager: boolean;
  readonly #search: Search;
  readonly #watched = new Map<Instance, Connections>();
  readonly #paths = new Set<string>();
  #cancel: (() => void) | undefined;
  #lookedAtMs = 0;

  constructor(search: Search, isEager = true) {
    this.#isEager = isEager;
    this.#search = search;
  }

  start(): void {
    const { clock, machine, conversation } = this.#search.rig;
    if (machine.connectionsOf === undefined) return;
    const [beganMs, realMs] = [clock.now(), clock.real()];
    const isBusy = this.#isEager && beganMs - conversation.activeAtMs < STEP_MS;
    const isDue = beganMs - this.#lookedAtMs > BYPASS_INTERVAL_MS;
    if (isDue || isBusy) this.#look(isDue && !isBusy && this.#isEager);
    const lookMs = clock.real() - realMs;
    if (!this.#isEager) this.#pause(Math.max(LATER_PAUSE_FACTOR * lookMs, BYPASS_INTERVAL_MS));
    else if (isBusy) this.#pause(Math.min(PAUSE_FACTOR * lookMs, 10));
    else {
      this.#pause(Math.max(1, this.#lookedAtMs + BYPASS_INTERVAL_MS - clock.now()));
      conversation.onActive = () => this.#pause(0);
    }
  }

  #pause(ms: number): void {
    this.stop();
    this.#cancel = this.#search.rig.clock.after(ms, () => this.start());
  }

  /** Takes a complete look, and looks less often from now on. */
  endBaseline(): void {
    this.#isEager = false;
    this.#look(true);
    for (const each of this.#watched.values()) for (const path of each.databaseSockets()) this.#paths.add(path);
  }

  stop(): void {
    this.#cancel?.();
    this.#search.rig.conversation.onActive = undefined;
  }

  /** Adds the warnings and notes to the profile. Returns why a pass is inconclusive, if it is. */
  report(): string | undefined {
    const { rig, profile } = this.#search;
    const { settings } = rig;
    const { service, dependencies, faults } = settings;
    const open: string[] = [];
    const shown: string[] = [];
    const nameOf = (address: string): string | undefined =>
      dependencies.find((each) => hasPort(each, portOf(address)))?.name;
    // One server can have several addresses, as for IPv4 and IPv6.
    for (const all of groupBy(
      this.#addresses().sort(),
      (each) => nameOf(each) ?? String(portOf(each) || each),
    ).values()) {
      const name = nameOf(all[0]!);
      const addresses = all.filter((each) => !isIgnored(each, settings) && !isIgnored(name ?? each, settings));
      const [address] = addresses;
      if (address === undefined) {
        profile.notes.push(
          `Faults at ${name ?? all.join(', ')}: the service reaches it without a proxy, which --ignore accepts.`,
        );
        continue;
      }
      const what = name === undefined ? `${addresses.join(', ')} without a proxy` : `${name} without its proxy`;
      const flags = addresses.map((each) => `--ignore ${shellWord(each)}`).join(' ');
      const fix =
        name === undefined
          ? `Add --dependency NAME=${address.startsWith('/') ? 'HOST:PORT' : address}, where NAME is the variable from which the service reads that address.`
          : `Pass {${name}}, or {${name}.host} and {${name}.port}, where it reads that address.`;
      profile.warnings.push({
        kind: 'bypass',
        text: `${service} reaches ${what}, so no fault was injected there.`,
        fix: `${fix}${hardCodedHint(address, name)} To accept it, add ${flags}`,
      });
      // `--faults=-dependency-error` also accepts the bypass of a declared dependency.
      const isWaived = faults.named.length === 0 && !faults.concerns.includes('failing dependencies');
      if (name === undefined ? NOT_DATABASES.includes(portOf(address)) : isWaived) continue;
      open.push(flags);
      shown.push(what);
    }
    if (open.length === 0) return undefined;
    return `${service} reaches ${shown.join(' and ')}, so no fault was injected there. Add ${open.join(' ')} to accept that.`;
  }

  #look(findsChildren: boolean): void {
    const { clock, machine, running } = this.#search.rig;
    this.#lookedAtMs = clock.now();
    for (const instance of running) {
      const connections = this.#watched.get(instance) ?? machine.connectionsOf?.(instance.child);
      connections?.look(findsChildren);
      if (connections !== undefined) this.#watched.set(instance, connections);
    }
  }

  #addresses(): string[] {
    const { settings, conversation, stores } = this.#search.rig;
    const { dependencies } = settings;
    const own = new Set([
      ...[...this.#watched].flatMap(([{ ports, addresses }, { listening }]) => [
        ...ports,
        Number(addresses.port),
        ...listening,
      ]),
      settings.port,
    ]);
    const seen = [...this.#watched]
      .flatMap(([{ detours }, { remotes }]) => [...remotes, ...detours])
      .filter((each) => !own.has(portOf(each)));
    const isProxied = ({ address }: Dependency): boolean =>
      dependencies.some((each) => hasPort(each, address.port) && conversation.traits.protocols.has(each.name));
    const isWritten = ({ name }: Dependency): boolean =>
      (stores?.latest.collections ?? []).some(
        ({ store, entries }) => store === name && entries.some(({ ids }) => ids.length > 0),
      );
    // Its rows show a connection that was too brief to be seen.
    const unseen = dependencies.filter((each) => !isProxied(each) && isWritten(each));
    const declared = (each: string): string => {
      const address = dependencies.flatMap(({ addresses }) => addresses).find(({ port }) => port === portOf(each));
      return address?.host === 'localhost' && /^(127\.|\[::1])/.test(each) ? addressText(address) : each;
    };
    return [...new Set([...seen.map(declared), ...unseen.map(({ address }) => addressText(address)), ...this.#paths])];
  }
}

function hasPort({ addresses }: Dependency, port: number): boolean {
  return addresses.some((each) => each.port === port);
}

/** The addresses that the service reaches without a proxy. */
export function bypassesOf({ rig }: Search): string[] {
  const own = rig.running.flatMap(({ ports, addresses }) => [...ports, Number(addresses.port)]);
  const allowed = new Set([...own, rig.settings.port ?? 0]);
  return [
    ...new Set(
      rig.running.flatMap(({ child, detours }) => [
        ...(rig.machine.connectionsOf?.(child)?.bypassing(allowed) ?? []),
        ...detours,
      ]),
    ),
  ];
}

/** A sentence to append to the advice for a bypass, if a proxy can listen on that address. */
export function hardCodedHint(address: string, name = 'NAME'): string {
  const [, host = '', port] = /^(.*):(\d+)$/.exec(address) ?? [];
  if (!isLoopbackHost(host)) return '';
  return ` If the address is hard-coded, move the test database to another port, and add --dependency-port ${name}=${port}.`;
}
