/** The addresses of `--allow`. */
import type { Address } from '@mqlab/core/ports/network.ts';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';

const ADDRESS = /^(?:\[([\da-f:.]+)\]|([\w.-]+)):(\d+)$/i;
/** A listener there would accept the connections to every host. */
const WILDCARD = /^[0.:]+$/;

/** @throws CheckSetupError */
export function allowedIn({ allow = [], isolate }: Pick<ServiceCheck, 'allow' | 'isolate'>): Address[] {
  const texts = [allow].flat().flatMap((each) => each.split(','));
  if (texts.length > 0 && isolate === undefined)
    throw new CheckSetupError('--allow needs --isolate. Without isolation, the service can reach every address.');
  return [...new Set(texts.map((each) => each.trim()))].map((text) => {
    const [, ipv6, host = ipv6, digits] = ADDRESS.exec(text) ?? [];
    const port = Number(digits);
    if (host !== undefined && !WILDCARD.test(host) && port >= 1 && port <= 65_535) return { host, port };
    // A URL can have a password.
    const shown = /[@?=]/.test(text) ? '' : ` ${text}`;
    throw new CheckSetupError(
      `--allow${shown}: expected one HOST:PORT, such as auth.example.com:443 or localhost:8200`,
    );
  });
}
