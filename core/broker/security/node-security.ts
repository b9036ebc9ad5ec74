import { secured } from '../../ports/network.ts';
import type { LinkPorts } from '../../rpc/link.ts';
import type { SaslLogin } from '../../security/sasl-login.ts';
import { listenerTo, mechanismTo, nodeLogin } from '../config/node-login.ts';
import { isStandalone } from '../config/quorum-config.ts';
import { hasSasl, hasTls, listenerLookup, protocolOf } from '../config/security-settings.ts';
import type { Settings } from '../config/settings.ts';
import { tlsSourceOf } from './listener-security.ts';

/**
 * The security settings for a node's connections to other nodes. As in Kafka, they are those of the target listener.
 * The node's credentials are in the same JAAS entry as that listener's users.
 */
interface NodeSecurity {
  readonly ports: LinkPorts;
  readonly login: SaslLogin | undefined;
}

export function nodeSecurity(ports: LinkPorts, settings: Settings, to: 'brokers' | 'controllers'): NodeSecurity {
  const config = settings.atStart;
  const listener = listenerTo(config, to);
  const protocol = protocolOf(config, listener) ?? 'PLAINTEXT';
  // A standalone broker makes no outgoing connections.
  if (protocol === 'PLAINTEXT' || isStandalone(config)) return { ports, login: undefined };
  const source = tlsSourceOf(() => listenerLookup(settings.current(), listener));
  const network = hasTls(protocol) ? secured(ports.network, source) : ports.network;
  const parsed = hasSasl(protocol) ? nodeLogin(config, listener, mechanismTo(config, to), ports) : null;
  if (parsed?.ok === false) throw new Error(parsed.problem);
  return { ports: { clock: ports.clock, random: ports.random, network }, login: parsed?.login };
}
