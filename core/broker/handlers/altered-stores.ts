import type { TlsSettings } from '../../ports/tls.ts';
import { tlsSettingsOf } from '../../security/tls-settings.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { hasTls, protocolOf, tlsLookup } from '../config/security-settings.ts';
import type { NodeServices } from '../services.ts';

/**
 * Validates changed keystores and truststores before the change is accepted, as Kafka does, so that the client sees a
 * wrong path or password. Returns the error or null. `altered` holds all dynamic settings of this broker or of the
 * cluster.
 */
export async function alteredStoreProblem(
  node: NodeServices,
  altered: ReadonlyMap<string, string>,
  isForAll: boolean,
): Promise<string | null> {
  const { settings, tlsProblem } = node;
  if (tlsProblem === null || ![...altered.keys()].some((name) => name.includes('ssl.'))) return null;
  const [own, ofAll] = settings.layers();
  const parsed = settings.withChanges(isForAll ? [altered, own!.values] : [ofAll!.values, altered]);
  if (!parsed.ok) return null;
  const before = settings.current();
  for (const { name } of parsed.config.endPoints) {
    const wanted = storesOf(parsed.config, name);
    const previous = before.endPoints.some((each) => each.name === name) ? storesOf(before, name) : null;
    if (wanted === null || JSON.stringify(wanted) === JSON.stringify(previous)) continue;
    const problem = await tlsProblem(wanted, previous ?? undefined);
    if (problem !== null) return `Listener ${name}: ${problem}`;
  }
  return null;
}

function storesOf(config: BrokerConfig, listener: string): TlsSettings | null {
  const protocol = protocolOf(config, listener);
  return protocol !== null && hasTls(protocol) ? tlsSettingsOf(tlsLookup(config, listener)) : null;
}
