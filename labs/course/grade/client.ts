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
}

/** How long a plan waits for something that is allowed not to happen. */
export const PATIENCE_MS = 120;
export const RETRY_MS = 20;

/**
 * Sends a request, and resolves with its reply. Resolves with null after a crash or an election, or if the node is
 * unable to reply. `judge` sees the reply whenever it comes, even after that.
 *
 * A missing reply, or an exception of `judge`, stops the run.
 */
export async function call<Of extends Request>(
  { simulation, cluster }: Context,
  node: Node,
  request: Of,
  judge: (reply: Reply<Of['type']>) => void,
): Promise<Reply<Of['type']> | null> {
  const { epoch } = cluster;
  const mustReply = cluster.isFollower(node) || (node === cluster.leader && cluster.isAvailable);
  let received: Reply<Of['type']> | null = null;
  if (request.type !== 'produce') simulation.record({ kind: 'call', node: node.name, request });
  node.machine.request(request, (reply) => {
    judge(reply);
    received = reply;
  });
  const isOver = await simulation.until(
    () => received !== null || cluster.epoch !== epoch,
    mustReply ? RESPONSE_MS_MAX : PATIENCE_MS,
  );
  if (mustReply && !isOver) simulation.stop(new Violation({ kind: 'no-reply', request: request.type }));
  return received;
}
