/** The addresses and the Unix sockets of `--allow`. */
import type { Address } from '@mqlab/core/ports/network.ts';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';

type Allowed = Pick<ServiceCheck, 'allow'>;

const ADDRESS = /^(?:\[([\da-f:.]+)\]|([\w.-]+)):(\d+)$/i;
/** A listener there would accept the connections to every host. */
const WILDCARD = /^[0.:]+$/;

export function allowedTexts({ allow = [] }: Allowed): string[] {
  return [...new Set([allow].flat().flatMap((each) => each.split(',').map((text) => text.trim())))];
}

export function allowedSockets(options: Allowed): string[] {
  return allowedTexts(options).filter((text) => text.startsWith('/'));
}

/** @throws CheckSetupError */
export function allowedIn(options: Allowed): Address[] {
  return allowedTexts(options).flatMap((text) => {
    if (text.startsWith('/')) return [];
    const [, ipv6, host = ipv6, digits] = ADDRESS.exec(text) ?? [];
    const port = Number(digits);
    if (host !== undefined && !WILDCARD.test(host) && port >= 1 && port <= 65_535) return { host, port };
    // A URL can have a password.
    const shown = /[@?=]/.test(text) ? '' : ` ${text}`;
    throw new CheckSetupError(
      `--allow${shown}: expected one HOST:PORT, such as auth.example.com:443, or the absolute path of a Unix socket`,
    );
  });
}
