/** The installed versions of the clients under test. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageFolder } from '@mqlab/bench/common/programs/package-folder.ts';
import type { ClientSettings } from '@mqlab/reports/run-data.ts';
import type { ClientName } from './driver.ts';

function installedVersion(name: string): string {
  const manifest = JSON.parse(readFileSync(join(packageFolder(name), 'package.json'), 'utf8')) as { version: string };
  return manifest.version;
}

function ownVersion(): string {
  const manifest = fileURLToPath(new URL('../../package.json', import.meta.url));
  return (JSON.parse(readFileSync(manifest, 'utf8')) as { version: string }).version;
}

const known = new Map<ClientName, string>();

export function clientVersion(name: ClientName): string {
  let version = known.get(name);
  if (version === undefined) known.set(name, (version = readVersion(name)));
  return version;
}

function readVersion(name: ClientName): string {
  switch (name) {
    case 'mqlab':
      return ownVersion();
    case 'kafkajs':
      return installedVersion('kafkajs');
    case 'platformatic':
      return installedVersion('@platformatic/kafka');
  }
}

function packageOf(name: ClientName): string {
  return name === 'platformatic' ? '@platformatic/kafka' : name;
}

/** The name in verdicts, such as `kafkajs 2.2.4`. */
export function clientTitle(name: ClientName): string {
  return `${packageOf(name)} ${clientVersion(name)}`;
}

/** The client and its settings, as a report lists them. */
export function usedClient(name: ClientName, settings: Readonly<Record<string, string>>): ClientSettings {
  return { name: packageOf(name), version: clientVersion(name), settings };
}
