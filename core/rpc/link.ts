import { addressText } from '../ports/address.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import type { Environment } from '../ports/environment.ts';
import type { Address, Network } from '../ports/network.ts';
import type { Random } from '../ports/random.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../protocol/schema.ts';
import type { SaslLogin } from '../security/sasl-login.ts';
import { backoffMs } from './backoff.ts';
import { RpcClient, type SendOptions } from './rpc-client.ts';
import { RpcError } from './rpc-error.ts';

/** The ports needed to open connections. */
export interface LinkPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Network;
  /** For config providers, OAuth endpoints and DNS. Absent in the simulator. */
  readonly environment?: Environment | undefined;
  /** The SASL login to use if the options have none. */
  readonly login?: SaslLogin | undefined;
}

export interface LinkOptions {
  readonly clientId: string;
  readonly inFlightMax: number;
  readonly requestTimeoutMs: number;
  readonly reconnectBackoffMs: number;
  readonly reconnectBackoffMsMax: number;
  /** The connection timeout. It grows with consecutive failures, up to `setupTimeoutMsMax`. */
  readonly setupTimeoutMs: number;
  readonly setupTimeoutMsMax: number;
  /** The timeout of the initial ApiVersions request. Default: `requestTimeoutMs`. */
  readonly versionsTimeoutMs?: number;
  /** A connection that was idle this long is reopened before use. -1 disables this. */
  readonly idleMsMax: number;
  /** The SASL login, for a listener that requires one. */
  readonly login?: SaslLogin | undefined;
}

/** The maximum queued requests per link, beyond those in flight. Callers stay far below it. */
const PENDING_MAX = 10_000;
/** A crash explains one or two connections that close before any request is served, but not a third. */
const EARLY_CLOSES_BEFORE_HINT = 2;

/**
 * A reconnecting link to one broker. It has at most one connection, which is opened on demand.
 *
 * Invariant: after a failed attempt, the next waits for an exponential backoff with jitter. A request is never retried
 * here, because only the caller knows whether that is safe.
 */
export class Link {
  readonly address: Address;
  private readonly ports: LinkPorts;
  private readonly options: LinkOptions;
  private connection: RpcClient | null = null;
  private attempt: Promise<RpcClient> | null = null;
  private failures = 0;
  /** Consecutive connections that the broker closed before it served a request. */
  private earlyCloses = 0;
  private retryAtMs = 0;
  private usedAtMs = 0;
  private waitTimer: Timer | null = null;
  private endWait: (() => void) | null = null;
  private closed = false;

  constructor(ports: LinkPorts, address: Address, options: LinkOptions) {
    this.ports = ports;
    this.options = options;
    this.address = address;
  }

  /** The open connection, or null. */
  get ready(): RpcClient | null {
    const connection = this.connection;
    return connection !== null && !connection.isClosed ? connection : null;
  }

  /** Milliseconds until a new attempt is allowed. */
  get backoffLeftMs(): number {
    return Math.max(0, this.retryAtMs - this.ports.clock.monotonic());
  }

  /** Whether the connection failed or was lost, and has not been reestablished. */
  get isDown(): boolean {
    return this.ready === null && this.retryAtMs > 0;
  }

  get openCount(): number {
    return this.connection?.openCount ?? 0;
  }

  /** Returns the connection, opening it if needed. Rejects with RpcError. */
  connect(): Promise<RpcClient> {
    const ready = this.fresh();
    if (ready !== null) return Promise.resolve(ready);
    this.attempt ??= this.open().finally(() => {
      this.attempt = null;
    });
    return this.attempt;
  }

  async request<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options?: SendOptions<ResponseOf<Api<Req, Res>>>,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    const connection = this.fresh() ?? (await this.connectWithin(options?.timeoutMs));
    return connection.send(api, body, options);
  }

  /** The request's timeout also limits connecting. The attempt itself continues for later callers. */
  private connectWithin(timeoutMs: number | undefined): Promise<RpcClient> {
    if (timeoutMs === undefined) return this.connect();
    return new Promise((resolve, reject) => {
      const timer = this.ports.clock.setTimer(timeoutMs, () => {
        const { host, port } = this.address;
        reject(
          new RpcError(
            'connect-failed',
            'not-sent',
            `no connection to ${addressText({ host, port })} within ${timeoutMs} ms`,
          ),
        );
      });
      this.connect()
        .finally(() => timer.cancel())
        .then(resolve, reject);
    });
  }

  close(): void {
    this.closed = true;
    this.waitTimer?.cancel();
    this.endWait?.();
    this.connection?.close();
    this.connection = null;
  }

  /** Returns the open connection, unless it was idle so long that the broker may be closing it. */
  private fresh(): RpcClient | null {
    const ready = this.ready;
    if (ready === null) return null;
    const nowMs = this.ports.clock.monotonic();
    const { idleMsMax } = this.options;
    if (idleMsMax >= 0 && ready.openCount === 0 && nowMs - this.usedAtMs > idleMsMax) {
      ready.close();
      this.connection = null;
      return null;
    }
    this.usedAtMs = nowMs;
    return ready;
  }

  private async open(): Promise<RpcClient> {
    if (this.backoffLeftMs > 0) await this.wait(this.backoffLeftMs);
    if (this.closed) throw this.closedError();
    const { clock, random } = this.ports;
    const { clientId, requestTimeoutMs, versionsTimeoutMs, inFlightMax, reconnectBackoffMs, reconnectBackoffMsMax } =
      this.options;
    try {
      const connection = await RpcClient.connect(this.ports, this.address, {
        clientId,
        connectTimeoutMs: this.setupTimeoutMs(),
        requestTimeoutMs,
        versionsTimeoutMs,
        inFlightMax,
        pendingMax: PENDING_MAX,
        login: this.options.login,
        isRepeatedlyDropped: this.earlyCloses >= EARLY_CLOSES_BEFORE_HINT,
      });
      if (this.closed) {
        connection.close();
        throw this.closedError();
      }
      this.failures = 0;
      this.usedAtMs = clock.monotonic();
      this.connection = connection;
      // Back off after a disconnect too, so that a connection that closes immediately cannot cause a busy loop.
      connection.whenClosed((error) => {
        this.countClose(error, connection.hasServed);
        this.retryAtMs = clock.monotonic() + backoffMs(random, reconnectBackoffMs, Number.MAX_VALUE, 1);
      });
      return connection;
    } catch (error) {
      this.failures++;
      this.countClose(error, false);
      this.retryAtMs = clock.monotonic() + backoffMs(random, reconnectBackoffMs, reconnectBackoffMsMax, this.failures);
      throw error;
    }
  }

  private countClose(error: unknown, hasServed: boolean): void {
    const isEarly = !hasServed && error instanceof RpcError && error.kind === 'connection-lost';
    this.earlyCloses = isEarly ? this.earlyCloses + 1 : 0;
  }

  private setupTimeoutMs(): number {
    const { setupTimeoutMs, setupTimeoutMsMax } = this.options;
    return backoffMs(this.ports.random, setupTimeoutMs, setupTimeoutMsMax, this.failures + 1);
  }

  private wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.endWait = resolve;
      this.waitTimer = this.ports.clock.setTimer(delayMs, resolve);
    });
  }

  private closedError(): RpcError {
    return new RpcError('closed', 'not-sent', `the client of ${addressText(this.address)} was closed`);
  }
}
