/** The real environment port. HTTP, DNS and cryptography are loaded on first use, to keep the broker's start fast. */

import { existsSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { isAbsolute, normalize, sep } from 'node:path';
import type { Environment } from '../environment.ts';
import { readUserText } from './user-files.ts';

export function realEnvironment(variables: Readonly<Record<string, string | undefined>> = process.env): Environment {
  return {
    variable: (name) => (Object.hasOwn(variables, name) ? (variables[name] ?? null) : null),
    readText,
    exists: (path) => existsSync(path),
    pathComponents: (path) => (isAbsolute(path) ? normalize(path).split(sep).filter(Boolean) : null),
    request: async (request) => (await import('./http.ts')).sendRequest(request),
    canonicalNames,
    hostName: hostname,
    decryptKey: async (key, passphrase) => {
      const { createPrivateKey } = await import('node:crypto');
      const parsed = createPrivateKey({ key, passphrase: passphrase ?? '' });
      return parsed.export({ type: 'pkcs8', format: 'pem' }) as string;
    },
  };
}

function readText(location: string | URL): string {
  const stat = statSync(location, { throwIfNoEntry: false });
  if (stat === undefined) throw new Error(`${location} does not exist`);
  if (!stat.isFile()) throw new Error(`${location} is not a regular file`);
  return readUserText(location, 'settings');
}

async function canonicalNames(host: string): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [host];
  const { lookup, lookupService } = await import('node:dns/promises');
  const addressesOf = async (name: string): Promise<string[]> =>
    (await lookup(name, { all: true })).map(({ address }) => address);
  // As in Java, a reverse lookup counts only if the name resolves to the same address again.
  const nameOf = async (address: string): Promise<string> => {
    const { hostname } = await lookupService(address, 0);
    return (await addressesOf(hostname)).includes(address) ? hostname : address;
  };
  const addresses = await addressesOf(host);
  return [...new Set(await Promise.all(addresses.map((address) => nameOf(address).catch(() => address))))];
}
