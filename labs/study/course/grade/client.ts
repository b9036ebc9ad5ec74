/** What the producers, the consumer and the groups of a run share. */
import type { Reply, Request } from '../host/protocol.ts';
import type { Cluster } from '../sim/cluster.ts';
import type { Node } from '../sim/node.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { Ledger } from './ledger.ts';
import { RESPONSE_MS_MAX, Violation } from './violation.ts';

export interface Context {
  readonly simulation: Simulation;
  readonly cluster: Cluster;
  readonly ledger: Ledger;
  /** How long to wait for something that is allowed not to happen. */
  readonly patienceMs: number;
}

export const RETRY_MS = 20;

/** Until what began at `sinceMs` must have succeeded. The time starts again with each role and lost message. */
export function msLeft({ simulation, cluster }: Context, sinceMs: number): number {
  return Math.max(sinceMs, cluster.network.disturbedAtMs) + RESPONSE_MS_MAX - simulation.world.timeMs;
}

/**
 * Sends a request, and resolves with its reply. Resolves with null after a crash or an election, or if the node is
 * unable to reply. `judge` sees the reply whenever it comes, even after that.
 *
 * A missing reply, or an exception of `judge`, stops the run.
 */
export async function call<Of extends Request>(
  context: Context,
  node: Node,
  request: Of,
  judge: (reply: Reply<Of['type']>) => void,
): Promise<Reply<Of['type']> | null> {
  const { simulation, cluster, patienceMs } = context;
  const [{ epoch }, sentMs] = [cluster, simulation.world.timeMs];
  simulation.prompt();
  const mustReply = cluster.mustRedirect(node) || (node === cluster.leader && cluster.isAvailable);
  let received: Reply<Of['type']> | null = null;
  if (request.type !== 'produce') simulation.record({ kind: 'call', node: node.name, request });
  node.machine.request(request, (reply) => {
    judge(reply);
    received = reply;
  });
  const isOver = (): boolean => received !== null || cluster.epoch !== epoch;
  await simulation.until(isOver, mustReply ? RESPONSE_MS_MAX : patienceMs);
  if (mustReply && !isOver()) await simulation.until(isOver, msLeft(context, sentMs));
  if (mustReply && !isOver()) simulation.stop(new Violation({ kind: 'no-reply', request: request.type }));
  return received;
}
