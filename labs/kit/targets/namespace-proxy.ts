/**
 * A Kafka proxy that confines a lab to its own namespace on an external cluster.
 *
 *     lab's client ── "orders" ──▶ proxy on 127.0.0.1 ── "mqlab-1f3a9c0b7d42-orders" ──▶ broker
 *
 * Invariants:
 * - Every topic, group and transactional id gets the run's prefix, whichever client, thread or process sent it.
 * - Responses advertise only the proxy's addresses and list only the run's resources.
 * - A resource is recorded in `ClusterResources` before the request that creates it is forwarded.
 * - Each client connection has one broker connection, and they close together. Nothing is retried or reordered.
 * - After `close` no request reaches the cluster.
 *
 * The proxy does TLS and SASL towards the cluster. Its own listeners are plaintext.
 */
import type { ClusterResources } from '@mqlab/bench/cleanup/cluster-resources.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address, Listener, Network } from '@mqlab/core/ports/network.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import { NamespaceSession } from './namespace-session.ts';

const HOST = '127.0.0.1';

export interface NamespaceProxyOptions {
  /** For connections to the cluster, with its security settings. */
  readonly clusterPorts: Ports;
  /** For the proxy's listeners. */
  readonly network: Network;
  readonly resources: ClusterResources;
  /** Called when a client sends a request that labs may not send. The client's connection is closed. */
  readonly onRejected: (error: Error) => void;
}

export class NamespaceProxy {
  readonly #options: NamespaceProxyOptions;
  readonly #listeners = new Map<string, Promise<Listener>>();
  readonly #sessions = new Set<NamespaceSession>();
  #isClosed = false;

  constructor(options: NamespaceProxyOptions) {
    this.#options = options;
  }

  /** The local address that leads to a broker. */
  async addressFor({ host, port }: Address): Promise<Address> {
    if (this.#isClosed) throw new Error('The proxy is closed');
    const broker = { host, port };
    const key = addressText(broker);
    let listener = this.#listeners.get(key);
    if (listener === undefined) {
      listener = this.#options.network.listen({ host: HOST, port: 0 }, (connection) => {
        const session: NamespaceSession = new NamespaceSession(connection, {
          ...this.#options,
          broker,
          addressFor: (address) => this.addressFor(address),
          onClosed: () => this.#sessions.delete(session),
        });
        this.#sessions.add(session);
        if (this.#isClosed) session.abort();
      });
      this.#listeners.set(key, listener);
    }
    return { host: HOST, port: (await listener).address.port };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const session of this.#sessions) session.abort();
    const listeners = [...this.#listeners.values()];
    this.#listeners.clear();
    await Promise.allSettled(listeners.map(async (listener) => (await listener).close()));
  }
}
