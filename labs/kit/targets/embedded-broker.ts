/** Starts a broker on the caller's ports. Simulated clusters use `core/sim-cluster` instead. */
import type { NodeView } from '@mqlab/core/broker/node-view.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import { startNode } from '@mqlab/core/sim-cluster/start-node.ts';

interface RunningBroker {
  /** A clean shutdown. */
  close(): Promise<void>;
  /** The node's current state. */
  readonly inspect: () => NodeView;
}

/** `properties` use Kafka's names and include the listeners. `onEnded` is called if the broker stops on its own. */
export async function startBrokerOn(
  ports: Ports,
  properties: Readonly<Record<string, string>>,
  onEnded: () => void = () => {},
): Promise<RunningBroker> {
  const broker = await startNode(ports, properties, { onEnded });
  return { close: () => broker.shutdown(), inspect: () => broker.inspect() };
}
