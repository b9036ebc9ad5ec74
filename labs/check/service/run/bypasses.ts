/**
 * Reports the connections that did not go through a proxy. No fault reaches them, and no write on them is seen.
 * mqlab takes any unknown address for a database.
 */

import { addressText } from '@mqlab/core/ports/address.ts';
import { groupBy } from '@mqlab/core/support/lists.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { portOf } from '../discovery/connections.ts';
import type { Search } from '../faults/profile.ts';
import { isIgnored } from '../rig/expectations.ts';
import { addressIn, hardCodedHint, isAccepted, mayBypass, NOT_DATABASES, proxyAdvice } from '../rig/off-limits.ts';
import type { Rig } from '../rig/rig.ts';
import type { Dependency } from '../stores/address.ts';

const BLIND =
  'Neither lsof nor netstat shows the connections of the service on this system. mqlab cannot tell whether it reached a server without a proxy.';

/** Adds the warnings and notes to the profile. Returns why a pass is inconclusive, if it is. */
export function reportBypasses({ rig, profile }: Search): string | undefined {
  const { settings } = rig;
  const { service, dependencies } = settings;
  const open: string[] = [];
  const shown: string[] = [];
  const nameOf = (address: string): string | undefined =>
    dependencies.find((each) => hasPort(each, portOf(address)))?.name;
  if (rig.direct.isBlind) profile.gaps.push(BLIND);
  // One server can have several addresses, as for IPv4 and IPv6.
  for (const all of groupBy(addressesOf(rig).sort(), (each) => nameOf(each) ?? String(portOf(each) || each)).values()) {
    const name = nameOf(all[0]!);
    const addresses = all.filter(
      (each) => !isAccepted(addressIn(each), settings) && !isIgnored(name ?? each, settings),
    );
    const [address] = addresses;
    if (address === undefined) {
      const flag = settings.allow === undefined ? '--ignore' : '--allow or --ignore';
      profile.notes.push(
        `Faults at ${name ?? all.join(', ')}: the service reaches it without a proxy, which ${flag} accepts.`,
      );
      continue;
    }
    const what = name === undefined ? `${addresses.join(', ')} without a proxy` : `${name} without its proxy`;
    const flags = addresses.map((each) => `--ignore ${shellWord(each)}`).join(' ');
    const advice = settings.offLimits?.(addressIn(address))?.advice ?? (name && proxyAdvice(name, address));
    profile.warnings.push({
      kind: 'bypass',
      text: `${service} reaches ${what}, so no fault was injected there.`,
      fix:
        advice ??
        `Replace a real API or mail server with the stub {http} or {smtp}. For a test database, add --dependency NAME=${address.startsWith('/') ? 'HOST:PORT' : address}, where NAME is the variable from which the service reads that address.${hardCodedHint(address)} To accept it, add ${flags}`,
    });
    if (name === undefined ? NOT_DATABASES.includes(portOf(address)) : mayBypass(name, settings)) continue;
    if (advice === undefined) open.push(flags);
    shown.push(what);
  }
  if (shown.length === 0 || rig.direct.error) return undefined;
  const acceptance = open.length === 0 ? '' : ` If that does no harm, add ${open.join(' ')} to accept it.`;
  return `${service} reaches ${shown.join(' and ')}, so no fault was injected there.${acceptance}`;
}

function addressesOf({ settings: { dependencies }, conversation, stores, direct }: Rig): string[] {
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
  return [...new Set([...direct.addresses.map(declared), ...unseen.map(({ address }) => addressText(address))])];
}

function hasPort({ addresses }: Dependency, port: number): boolean {
  return addresses.some((each) => each.port === port);
}

/** The addresses that the service reaches without a proxy. */
export function bypassesOf({ rig }: Search): string[] {
  if (rig.machine.isolation !== undefined) return rig.direct.addresses;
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
