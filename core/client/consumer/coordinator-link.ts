import { ErrorCode } from '../../protocol/errors.ts';
import type { Link } from '../../rpc/link.ts';
import { brokerError } from '../client-error.ts';
import type { BrokerAddress, Connections } from '../connections.ts';
import { findGroupCoordinator } from '../find-coordinator.ts';

/** A separate connection, so that a long-polling fetch cannot delay heartbeats. */
const CHANNEL = 'coordinator';
/** For requests that must not queue behind a pending JoinGroup, which blocks its connection. */
const ASIDE_CHANNEL = 'goodbye';

/** Finds the group coordinator on first use, and again after `forget`. It makes one attempt, and the caller retries. */
export class CoordinatorLink {
  readonly groupId: string;
  private readonly connections: Connections;
  private current: Link | null = null;
  private broker: BrokerAddress | null = null;

  constructor(connections: Connections, groupId: string) {
    this.connections = connections;
    this.groupId = groupId;
  }

  /** Rejects with ClientError or RpcError. */
  async get(): Promise<Link> {
    if (this.current !== null) return this.current;
    const { errorCode, broker, detail } = await findGroupCoordinator(this.connections, this.groupId);
    if (errorCode !== ErrorCode.NONE) {
      throw brokerError(errorCode, `coordinator of group ${JSON.stringify(this.groupId)}`, 'failed', detail);
    }
    this.broker = broker;
    this.current = this.connections.linkTo(broker, CHANNEL);
    return this.current;
  }

  /** Returns the link if the coordinator is known. With `aside`, returns one that bypasses a pending JoinGroup. */
  known(aside: boolean): Link | null {
    if (this.current === null || this.broker === null) return null;
    return aside ? this.connections.linkTo(this.broker, ASIDE_CHANNEL) : this.current;
  }

  forget(): void {
    this.current = null;
  }
}
