import { Broker } from '../broker/broker.ts';
import { BrokerConfig } from '../broker/config/broker-config.ts';
import type { Ports } from '../ports/ports.ts';

export interface NodeEvents {
  readonly onLog?: (message: string) => void;
  /** Called if the broker exits by itself. */
  readonly onEnded?: () => void;
}

export type StartNode = typeof startNode;

/**
 * Starts a broker or controller on the given ports, and resolves when it is ready. `properties` must include the
 * listeners.
 */
export async function startNode(
  ports: Ports,
  properties: Readonly<Record<string, string>>,
  events: NodeEvents = {},
): Promise<Broker> {
  const parsed = BrokerConfig.parseStrictly(new Map(Object.entries(properties)));
  if (!parsed.ok) throw new Error(`settings of the cluster: ${parsed.errors.join('; ')}`);
  const broker = new Broker({ ports, config: parsed.config, ...events });
  await broker.start();
  return broker;
}
