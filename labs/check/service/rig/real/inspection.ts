/** What the parts of the gate find in a program's configuration. */
import type { Address } from '@mqlab/core/ports/network.ts';
import { isLocalHost } from '../../discovery/brokers/known.ts';
import type { Candidate } from '../../discovery/brokers/sources.ts';
import type { Replaced } from './replaced.ts';

export interface Problem {
  readonly text: string;
  /** What the service could do. Default: reach a real broker. */
  readonly risk?: string;
  /** That takes a connection past the proxies, which isolation blocks. */
  readonly isDirect?: boolean;
  /** It is harmless while no server has these ports of this machine. */
  readonly unlessVacant?: readonly number[] | undefined;
}

export interface Inspection {
  /** The program's variables, with the overrides. */
  readonly env: Readonly<Record<string, string>>;
  readonly found: readonly string[];
  readonly problems: readonly Problem[];
  readonly replaced: readonly Replaced[];
}

/** Such a file often has a default for development, which the environment overrides. */
export function harmlessIfVacant(mention: { setting: Candidate; addresses: readonly Address[] }): number[] | undefined {
  const { setting, addresses } = mention;
  const isLocal = addresses.length > 0 && addresses.every(({ host }) => isLocalHost(host));
  return setting.isUncertain && isLocal ? addresses.map(({ port }) => port) : undefined;
}
