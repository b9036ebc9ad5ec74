/** What a result and an error say about the addresses that the service could reach. */

import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { type BlockedAddress, CheckSetupError, type ServiceResult, type Warning } from '../result.ts';
import type { Footprint } from '../rig/footprint.ts';
import { BLOCKED_CONNECTIONS } from '../rig/visit.ts';
import { dataLines } from './existing-data.ts';

type Reported = Pick<ServiceResult, 'network'>;

const BLOCKED_SHOWN_MAX = 5;
const IF_UNNEEDED = `If the service does not need those connections, add --ignore ${BLOCKED_CONNECTIONS}.`;

export function networkLines({ network }: Reported): string[] {
  if (network === undefined) return [];
  const { isIsolated, reason, dependencies = [], allowed = [], hidesSockets } = network;
  const reach = ['mqlab', ...dependencies, ...allowed].join(', ');
  if (isIsolated)
    return [
      `Isolated: the service could reach only ${reach}${hidesSockets ? ' and files' : ', files and Unix sockets'}.`,
    ];
  if (reason !== undefined) return [`Not isolated, because ${reason}.`];
  return ['Not isolated: the service could reach any address.'];
}

export function blockedWarnings({ network }: Reported): Warning[] {
  const blocked = network?.blocked?.filter(({ isIgnored }) => !isIgnored) ?? [];
  if (blocked.length === 0) return [];
  const text = `${blockedText(blocked)} The verdict is for a service that cannot connect there.`;
  return [{ kind: 'bypass', text, fix: [...fixesOf(blocked), IF_UNNEEDED].join(' ') }];
}

/** The end of every command that has started the service, as labels and sentences. */
export function closingLines({ result }: Footprint): (readonly [string, string])[] {
  return [
    ...networkLines(result).map((text) => ['Network', text] as const),
    ...dataLines(result).map((text) => ['Data', text] as const),
  ];
}

/** An error of `work` opens with the blocked connections, which may have caused it, and ends with the closing lines. */
export async function withFootprint<T>(footprint: Footprint, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const { network } = footprint.result;
    if (!(error instanceof Error) || network === undefined) throw error;
    const mayBeCause = network.isIsolated && error instanceof CheckSetupError;
    const blocked = mayBeCause ? (network.blocked ?? []) : [];
    const cause = [`${blockedText(blocked)} That may have caused the error below.`, ...fixesOf(blocked), ''];
    const hint = mayBeCause ? ' --allow HOST:PORT adds an address.' : '';
    const message = [
      ...(blocked.length > 0 ? cause : []),
      error.message,
      ...closingLines(footprint).map(([label, text]) => `${label}: ${text}${label === 'Network' ? hint : ''}`),
    ].join('\n');
    error.stack &&= error.stack.replace(error.message, () => message);
    throw Object.defineProperty(error, 'message', { value: message });
  }
}

/**
 * A blocked connection is a fault too. So a service that fails without any other is not known to have a bug.
 * @throws CheckSetupError
 */
export function requireUnhindered({ violations, network }: ServiceResult): void {
  const faultless = violations.find(({ fault }) => fault === 'none');
  if (faultless === undefined || blockedWarnings({ network }).length === 0) return;
  const log = faultless.log.map((line) => `  | ${line}`);
  throw new CheckSetupError([`${faultless.headline}.`, ...log, IF_UNNEEDED].join('\n'));
}

function blockedText(blocked: readonly BlockedAddress[]): string {
  const shown = blocked.slice(0, BLOCKED_SHOWN_MAX).map(({ address }) => address);
  const more = blocked.length > shown.length ? ` and ${blocked.length - shown.length} more` : '';
  return `Isolation blocked connections to ${shown.join(', ')}${more}.`;
}

function fixesOf(blocked: readonly BlockedAddress[]): string[] {
  const shown = blocked.slice(0, BLOCKED_SHOWN_MAX);
  const flags = shown.flatMap(({ address, fix }) => (fix === undefined ? `--allow ${shellWord(address)}` : []));
  const general = `Let the service read that address from a variable. Then name a test database with --dependency NAME=ADDRESS, or stub an API with --env NAME={http}. To use the real server, add ${flags.join(' ')}.`;
  return [...shown.flatMap(({ fix }) => fix ?? []), ...(flags.length > 0 ? [general] : [])];
}
