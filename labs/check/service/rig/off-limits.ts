/** The addresses that a service must not reach directly, and those for which the user has accepted that. */
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { isLocalHost } from '../discovery/brokers/known.ts';
import { portOf } from '../discovery/connections.ts';
import { allowedIn } from '../isolation/allowed.ts';
import { isIgnored } from './expectations.ts';
import type { Settings } from './setup.ts';

/** DNS, HTTP, HTTPS, OTLP, Datadog, Zipkin and Jaeger. */
export const NOT_DATABASES = [53, 80, 443, 4317, 4318, 8126, 9411, 14250, 14268];

/** @param text `HOST:PORT`. The path of a Unix socket has no port. */
export function addressIn(text: string): Address {
  return { host: text.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''), port: portOf(text) };
}

/**
 * mqlab resolves no name, and a socket shows only an IP address. So that address may be any name with its port, unless
 * most hosts have that port.
 */
export function mayBeSame(a: Address, b: Address): boolean {
  if (a.port !== b.port) return false;
  if (isLocalHost(a.host) || isLocalHost(b.host)) return isLocalHost(a.host) && isLocalHost(b.host);
  const isIp = ({ host }: Address): boolean => /^[\d.]+$|:/.test(host);
  return a.host.toLowerCase() === b.host.toLowerCase() || (isIp(a) !== isIp(b) && !NOT_DATABASES.includes(a.port));
}

/** The addresses in `--ignore` and `--allow`. */
export function acceptedIn(settings: Settings): Address[] {
  return [...settings.ignore.filter((each) => /:\d+$/.test(each)).map(addressIn), ...allowedIn(settings)];
}

export function isAccepted(address: Address, settings: Settings): boolean {
  return isIgnored(addressText(address), settings) || acceptedIn(settings).some((each) => mayBeSame(each, address));
}

/** `--faults=-dependency-error` also accepts the bypass of a declared dependency. */
export function mayBypass(dependency: string, settings: Settings): boolean {
  const { named, concerns } = settings.faults;
  return isIgnored(dependency, settings) || (named.length === 0 && !concerns.includes('failing dependencies'));
}

export function proxyAdvice(dependency: string, address: string): string {
  return `Pass {${dependency}}, or {${dependency}.host} and {${dependency}.port}, where it reads that address.${hardCodedHint(address, dependency)}`;
}

/** A sentence to append to the advice for a bypass, if a proxy can listen on that address. */
export function hardCodedHint(address: string, name = 'NAME'): string {
  const { host, port } = addressIn(address);
  if (!isLocalHost(host)) return '';
  return ` If the address is hard-coded, move the test server to another port, and add --dependency-port ${name}=${port}.`;
}
