import type { LinkPorts } from '../../rpc/link.ts';
import { loginOf } from '../../security/login-settings.ts';
import { controllerListenerNameOf, isStandalone } from './quorum-config.ts';
import { hasSasl, jaasName, listenerLookup, protocolOf } from './security-settings.ts';
import type { ConfigValues } from './values.ts';

/** How a node authenticates to other nodes: with the configured mechanism and the settings of the target listener. */
export interface NodeConfig extends ConfigValues {
  readonly interBrokerListener: string;
}

const OF_BROKERS = 'sasl.mechanism.inter.broker.protocol';
const OF_CONTROLLERS = 'sasl.mechanism.controller.protocol';

export function listenerTo(config: NodeConfig, to: 'brokers' | 'controllers'): string {
  return to === 'brokers' ? config.interBrokerListener : controllerListenerNameOf(config);
}

export const mechanismTo = (config: ConfigValues, to: 'brokers' | 'controllers'): string =>
  config.text(to === 'brokers' ? OF_BROKERS : OF_CONTROLLERS) ?? '';

export function nodeLogin(config: NodeConfig, listener: string, mechanism: string, ports: LinkPorts) {
  return loginOf(listenerLookup(config, listener, mechanism), mechanism, ports);
}

/** Validates the node's own credentials at startup, rather than at its first connection. */
export function checkNodeSecurity(config: NodeConfig, errors: string[]): void {
  if (isStandalone(config)) return;
  for (const to of ['brokers', 'controllers'] as const) {
    if (to === 'brokers' && !config.isBroker) continue;
    const listener = listenerTo(config, to);
    const protocol = protocolOf(config, listener);
    if (protocol === null || !hasSasl(protocol)) continue;
    const mechanism = mechanismTo(config, to);
    const parsed = nodeLogin(config, listener, mechanism, NO_PORTS);
    if (parsed.ok) continue;
    const name = parsed.setting === 'sasl.mechanism' ? (to === 'brokers' ? OF_BROKERS : OF_CONTROLLERS) : null;
    errors.push(
      `Invalid value for configuration ${name ?? jaasName(listener, mechanism)}, which this node uses to authenticate to other ${to}: ${parsed.problem}`,
    );
  }
}

/** For validation only, which needs no ports. */
const NO_PORTS = {} as LinkPorts;
