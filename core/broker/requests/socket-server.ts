import { addressText } from '../../ports/address.ts';
import type { Clock } from '../../ports/clock.ts';
import { type Connection, type Listener, type Network, NetworkError } from '../../ports/network.ts';
import { type Reply, ServerConnection } from '../../rpc/server-connection.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { type EndPoint, ipText, isWildcard } from '../config/listeners.ts';
import type { ConnectionQuota } from '../quotas/connection-quota.ts';
import type { ListenerSecurity } from '../security/listener-security.ts';
import type { BrokerMetrics } from '../telemetry/metrics.ts';

/**
 * The listeners of a node and their connections.
 *
 * Invariant: a request that arrives before the node is ready waits, one per connection. A connection beyond the limits
 * in `quotas/connection-quota.ts` is not read until another closes. After `drain`, no connection is open.
 */
interface ListenerRole {
  readonly endPoint: EndPoint;
  /** The advertised address. */
  readonly advertised: EndPoint | undefined;
  /** Null once requests can be handled. */
  readonly whenReady: () => Promise<unknown> | null;
  readonly handle: (frame: Buffer, connection: ServerConnection) => Reply | Promise<Reply>;
  /** The listener's TLS and SASL handling. */
  readonly security: Pick<ListenerSecurity, 'network' | 'accept'>;
  /** Shared by listeners whose connections count together. */
  readonly quota: ConnectionQuota;
}

/** A listener and its queue of connections that wait for a free slot. */
interface Binding {
  readonly role: ListenerRole;
  readonly waiting: ServerConnection[];
}

interface ConnectionEntry {
  readonly binding: Binding;
  readonly ip: string;
  state: 'waiting' | 'admitted' | 'throttled' | 'refused' | 'closed';
}

interface SocketServerParts {
  readonly clock: Clock;
  readonly config: BrokerConfig;
  readonly metrics: BrokerMetrics;
  readonly onLog: (message: string) => void;
}

/** A connection is not read while its unsent bytes exceed this. */
const SEND_QUEUE_BYTES_MAX = 1024 * 1024;
const LOCALHOST = 'localhost';
const WITHOUT_IPV6: ReadonlySet<string> = new Set(['EAFNOSUPPORT', 'EADDRNOTAVAIL', 'EINVAL']);
/** Beyond this many throttled connections, new ones are closed immediately. */
const THROTTLED_CONNECTIONS_MAX = 10_000;
const THROTTLED = 'throttled';
const REFUSED = 'refused';
/** With more waiting connections than this at a listener, further ones are closed. */
const WAITING_MAX = 1000;
const STOPPING = 'the broker is shutting down';
/** How long clients have to read their last responses when the broker stops. */
const SHUTDOWN_SEND_MS_MAX = 2000;

export class SocketServer {
  private readonly parts: SocketServerParts;
  private readonly connections = new Map<ServerConnection, ConnectionEntry>();
  private readonly bindings = new Map<Binding, Listener>();
  /** Connections beyond the creation rate of their address. They are closed after a delay. */
  private throttledConnections = 0;
  private nextConnectionId = 0;
  private isStopped = false;
  /** The listeners that `openDeferred` opens. Null after that. */
  private deferred: ListenerRole[] | null = [];

  constructor(parts: SocketServerParts) {
    this.parts = parts;
  }

  /** Returns the advertised address. Rejects with NetworkError when the port is taken. */
  async listen(role: ListenerRole): Promise<EndPoint> {
    const binding: Binding = { role, waiting: [] };
    const listener = await this.bind(role, (connection) => this.accept(connection, binding));
    this.bindings.set(binding, listener);
    if (this.isStopped) await listener.close();
    return advertisedAddress(role, listener);
  }

  /**
   * Like `listen`, but connections are refused until `openDeferred`, so that clients try another broker. The port is
   * bound once now, to report a port that is in use early. As in Kafka, port 0 stays open: binding chooses its number.
   */
  async listenDeferred(role: ListenerRole): Promise<EndPoint> {
    if (this.deferred === null || role.endPoint.port === 0) return this.listen(role);
    const probe = await this.bind(role, (connection) => connection.destroy());
    await probe.close();
    this.deferred.push(role);
    return advertisedAddress(role, probe);
  }

  /** Must not overlap with `listenDeferred`. Rejects with NetworkError when a port has been taken in the meantime. */
  async openDeferred(): Promise<void> {
    const roles = this.deferred ?? [];
    this.deferred = null;
    for (const role of roles) if (!this.isStopped) await this.listen(role);
  }

  private bind(role: ListenerRole, accept: (connection: Connection) => void): Promise<Listener> {
    const { host, port } = role.endPoint;
    const network = role.security.network();
    return isWildcard(host) ? this.listenEverywhere(network, port, accept) : network.listen({ host, port }, accept);
  }

  /** One socket for IPv6 and IPv4, as in Kafka for a wildcard address; IPv4 only on machines without IPv6. */
  private async listenEverywhere(
    network: Network,
    port: number,
    accept: (connection: Connection) => void,
  ): Promise<Listener> {
    try {
      return await network.listen({ host: '::', port }, accept);
    } catch (error) {
      if (!(error instanceof NetworkError) || !WITHOUT_IPV6.has(error.code)) throw error;
      return network.listen({ host: '0.0.0.0', port }, accept);
    }
  }

  private accept(connection: Connection, binding: Binding): void {
    const { clock, config, onLog } = this.parts;
    const { role, waiting } = binding;
    if (this.isStopped || waiting.length >= WAITING_MAX) {
      if (!this.isStopped)
        onLog(
          `${ipText(connection.remote.host)}: rejected, ${waiting.length} connections are already waiting for a slot`,
        );
      connection.destroy();
      return;
    }
    const accept = role.security.accept(connection, role.handle);
    if (accept === null) {
      onLog(
        `${ipText(connection.remote.host)}: rejected, no rule in ssl.principal.mapping.rules matches its certificate`,
      );
      connection.destroy();
      return;
    }
    const { handle, principal, login } = accept;
    const limits = {
      ...(login === undefined ? {} : { loginFrameBytesMax: login.frameBytesMax }),
      frameBytesMax: config.number('socket.request.max.bytes'),
      idleMsMax: config.number('connections.max.idle.ms'),
      sendQueueBytesMax: SEND_QUEUE_BYTES_MAX,
    };
    const entry: ConnectionEntry = { binding, ip: ipText(connection.remote.host), state: 'waiting' };
    const server = new ServerConnection(
      this.nextConnectionId++,
      connection,
      clock,
      limits,
      (frame, from) => {
        const ready = role.whenReady();
        if (ready === null) return handle(frame, from);
        const kept = Buffer.from(frame);
        return ready.then(() => handle(kept, from));
      },
      { onClose: (closed, reason) => this.onClosed(entry, closed, reason) },
    );
    if (server.isClosed) return;
    server.principal = principal;
    login?.watch.add(server, () => role.whenReady() === null);
    this.connections.set(server, entry);
    if (waiting.length === 0 && role.quota.hasPlace(role.endPoint.name)) {
      this.admit(server, entry);
      return;
    }
    server.hold();
    waiting.push(server);
  }

  /**
   * Called when the broker and listener limits allow another connection. The per-address limits may still reject it.
   */
  private admit(server: ServerConnection, entry: ConnectionEntry): void {
    const { clock, metrics, onLog } = this.parts;
    const { quota, endPoint } = entry.binding.role;
    const admission = quota.admit(entry.ip, clock.monotonic(), endPoint.name);
    if (admission.kind === 'accept') {
      entry.state = 'admitted';
      metrics.connectionsAccepted++;
      server.release(admission.waitMs);
      this.closeExcess();
      return;
    }
    onLog(`${entry.ip}: rejected, ${admission.reason}`);
    entry.state = 'refused';
    if (admission.waitMs === 0 || this.throttledConnections >= THROTTLED_CONNECTIONS_MAX) {
      server.close(REFUSED);
      return;
    }
    entry.state = 'throttled';
    this.throttledConnections++;
    server.hold();
    clock.setTimer(admission.waitMs, () => server.close(THROTTLED));
  }

  /** The limits were altered. */
  limitsChanged(): void {
    this.closeExcess();
    this.admitWaiting();
  }

  private admitWaiting(): void {
    for (const { role, waiting } of this.bindings.keys()) {
      while (waiting.length > 0 && !this.isStopped && role.quota.hasPlace(role.endPoint.name)) {
        const server = waiting.shift()!;
        if (!server.isClosed) this.admit(server, this.connections.get(server)!);
      }
    }
  }

  /** As in Kafka, the longest-idle connection is closed to make space for an inter-broker connection. */
  private closeExcess(): void {
    for (const { role } of this.bindings.keys()) {
      while (role.quota.isExceeded(role.endPoint.name)) {
        let idlest: ServerConnection | null = null;
        for (const [server, { binding, state }] of this.connections) {
          if (binding.role !== role || state !== 'admitted') continue;
          if (idlest === null || server.idleMs > idlest.idleMs) idlest = server;
        }
        if (idlest === null) break;
        idlest.close('max.connections exceeded');
      }
    }
  }

  private onClosed(entry: ConnectionEntry, connection: ServerConnection, reason: string): void {
    const { metrics, onLog } = this.parts;
    const { state, binding, ip } = entry;
    entry.state = 'closed';
    this.connections.delete(connection);
    metrics.connectionsClosed++;
    if (!isOrdinary(reason)) onLog(`${addressText(connection.remote)}: closed: ${reason}`);
    if (state === 'throttled') this.throttledConnections--;
    if (state === 'waiting') {
      const at = binding.waiting.indexOf(connection);
      if (at >= 0) binding.waiting.splice(at, 1);
    }
    if (state !== 'admitted') return;
    binding.role.quota.closed(ip, binding.role.endPoint.name);
    this.admitWaiting();
  }

  /** Closes a listener and its connections. */
  async close(name: string): Promise<void> {
    this.deferred &&= this.deferred.filter(({ endPoint }) => endPoint.name !== name);
    for (const [binding, listener] of [...this.bindings]) {
      if (binding.role.endPoint.name !== name) continue;
      await listener.close();
      for (const [connection, entry] of [...this.connections]) if (entry.binding === binding) connection.end(STOPPING);
      this.bindings.delete(binding);
    }
  }

  /** Refuses new connections. Idempotent. */
  async stopListening(): Promise<void> {
    this.isStopped = true;
    for (const listener of this.bindings.values()) await listener.close();
  }

  /** Sends the queued responses and closes every connection. */
  async drain(): Promise<void> {
    const { clock } = this.parts;
    const deadlineMs = clock.monotonic() + SHUTDOWN_SEND_MS_MAX;
    // Wait one tick, so that responses that were just released are queued.
    await new Promise<void>((resolve) => clock.defer(resolve));
    while ([...this.connections.keys()].some((each) => each.queuedBytes > 0) && clock.monotonic() < deadlineMs) {
      await new Promise<void>((resolve) => clock.setTimer(10, resolve));
    }
    for (const connection of [...this.connections.keys()]) connection.end(STOPPING);
  }
}

function advertisedAddress({ endPoint: { name, host }, advertised }: ListenerRole, listener: Listener): EndPoint {
  return {
    name,
    host: advertised?.host ?? (isWildcard(host) ? LOCALHOST : host),
    port: advertised?.port || listener.address.port,
  };
}

function isOrdinary(reason: string): boolean {
  return (
    reason === 'closed by the peer' ||
    reason === STOPPING ||
    reason === THROTTLED ||
    reason === REFUSED ||
    reason === 'ECONNRESET' ||
    reason === 'EPIPE'
  );
}
