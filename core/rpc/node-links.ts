import type { Address } from '../ports/network.ts';
import { numberedName } from '../protocol/numbered-name.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../protocol/schema.ts';
import { Link, type LinkOptions, type LinkPorts } from './link.ts';
import type { SendOptions } from './rpc-client.ts';
import { RpcError } from './rpc-error.ts';

/**
 * A node's connections to the other nodes, by node ID. The address is looked up for each request, because it changes
 * when a node registers again.
 *
 * Invariants: there is one connection per node and channel, so that a long poll cannot delay urgent requests. Requests
 * are never retried here, because only the caller knows whether that is safe.
 */
interface NodeLinksOptions extends Partial<LinkOptions> {
  /** Returns null if the address is unknown. */
  readonly addressOf: (nodeId: number) => Address | null;
}

const DEFAULTS: LinkOptions = {
  clientId: 'mqlab-node',
  inFlightMax: 100,
  requestTimeoutMs: 30_000,
  reconnectBackoffMs: 50,
  reconnectBackoffMsMax: 500,
  setupTimeoutMs: 2_000,
  setupTimeoutMsMax: 5_000,
  versionsTimeoutMs: 2_000,
  idleMsMax: 300_000,
};

export class NodeLinks {
  private readonly ports: LinkPorts;
  private readonly options: LinkOptions;
  private readonly addressOf: (nodeId: number) => Address | null;
  private readonly links = new Map<string, Link>();
  private closed = false;

  constructor(ports: LinkPorts, { addressOf, ...options }: NodeLinksOptions) {
    this.ports = ports;
    this.options = { ...DEFAULTS, ...options };
    this.addressOf = addressOf;
  }

  /** Rejects with RpcError, also if the node's address is unknown. */
  send<Req extends Fields, Res extends Fields>(
    nodeId: number,
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options: SendOptions<ResponseOf<Api<Req, Res>>> & { readonly channel?: string } = {},
  ): Promise<ResponseOf<Api<Req, Res>>> {
    const link = this.link(nodeId, options.channel ?? 'main');
    if (link === null) {
      const message = this.closed ? 'the links of this node are closed' : `the address of node ${nodeId} is unknown`;
      return Promise.reject(new RpcError(this.closed ? 'closed' : 'connect-failed', 'not-sent', message));
    }
    return link.request(api, body, options);
  }

  /** Closes the connections to a node and fails their requests. The next request reconnects. */
  drop(nodeId: number): void {
    for (const [key, link] of this.links) {
      if (!key.startsWith(`${nodeId}:`)) continue;
      link.close();
      this.links.delete(key);
    }
  }

  close(): void {
    this.closed = true;
    for (const link of this.links.values()) link.close();
    this.links.clear();
  }

  private link(nodeId: number, channel: string): Link | null {
    const address = this.addressOf(nodeId);
    if (address === null || this.closed) return null;
    const key = numberedName(channel, nodeId);
    const existing = this.links.get(key);
    if (existing !== undefined) {
      if (existing.address.host === address.host && existing.address.port === address.port) return existing;
      existing.close();
    }
    const link = new Link(this.ports, address, this.options);
    this.links.set(key, link);
    return link;
  }
}
