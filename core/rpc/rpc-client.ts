import { addressText } from '../ports/address.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import { type Address, type Connection, type Network, NetworkError, type Part } from '../ports/network.ts';
import { withoutStack } from '../ports/without-stack.ts';
import { ApiVersions } from '../protocol/messages/18-api-versions.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../protocol/schema.ts';
import { WireError } from '../protocol/wire-error.ts';
import { SaslError, type SaslLogin } from '../security/sasl-login.ts';
import { messageOf } from '../support/errors.ts';
import { FrameAssembler, type Ownership } from './frame-assembler.ts';
import { logIn } from './login.ts';
import { type AnyApi, decodeResponse, encodeRequest, RESPONSE_BYTES_MIN, readCorrelationId } from './request-codec.ts';
import { RpcError } from './rpc-error.ts';
import { SOFTWARE_VERSION } from './software-version.ts';

/**
 * The client side of one connection to one broker.
 *
 * Invariants:
 * - Responses arrive in request order. An unexpected correlation ID closes the connection.
 * - Every call settles exactly once: with the response, or with an RpcError that says whether the outcome is known.
 * - A timeout closes the connection, because a late response would be mistaken for the next one. The other requests in
 *   flight fail with `connection-lost`.
 * - With SASL, no request is sent before authentication. Before the session expires (KIP-368), new requests wait until
 *   those in flight complete and the connection has reauthenticated.
 * - An instance serves one connection. The caller reconnects and retries.
 *
 * Responses own their frame, so views of their record data stay valid. `onResponse` and `isResponseLeased` are the
 * exceptions.
 *
 * Connection and timeout messages can appear in lab histories. Rewording them changes the hashes in replay tokens.
 */
export interface RpcClientOptions {
  readonly clientId: string | null;
  readonly connectTimeoutMs: number;
  readonly requestTimeoutMs: number;
  /** The timeout of the initial ApiVersions request. Default: `requestTimeoutMs`. */
  readonly versionsTimeoutMs?: number | undefined;
  /** The maximum requests in flight. Further requests are queued. */
  readonly inFlightMax: number;
  /** The maximum queued requests. Further requests fail with `busy`. */
  readonly pendingMax: number;
  readonly frameBytesMax: number;
  readonly softwareName: string;
  readonly softwareVersion: string;
  /** The SASL login, for a listener that requires one. */
  readonly login?: SaslLogin | undefined;
  /** Set if the broker closed the last connections without serving a request. Errors then name the likely cause. */
  readonly isRepeatedlyDropped?: boolean;
}

export const RPC_CLIENT_DEFAULTS: RpcClientOptions = {
  clientId: 'mqlab',
  connectTimeoutMs: 10_000,
  requestTimeoutMs: 30_000,
  inFlightMax: 5,
  pendingMax: 10_000,
  frameBytesMax: 1024 * 1024 * 1024,
  softwareName: 'mqlab',
  softwareVersion: SOFTWARE_VERSION,
};

export interface SendOptions<Response = unknown> {
  /** Overrides the client's `requestTimeoutMs`. */
  readonly timeoutMs?: number;
  /** The highest version to use, for requests whose meaning depends on the version. */
  readonly versionMax?: number;
  /** The lowest version to use, for requests with fields that older versions lack. */
  readonly versionMin?: number;
  /**
   * The response is received into reused memory, and its views are valid only until the next response on this
   * connection. The caller must be the connection's only user, and be done with them before its next request.
   */
  readonly isResponseLeased?: boolean;
  /**
   * Called with the response while it is still in the receive buffer, which saves a copy. Its views are valid only during
   * this call. If it throws, the request rejects with that error.
   */
  readonly onResponse?: ((response: Response) => void) | undefined;
}

interface VersionRange {
  readonly minVersion: number;
  readonly maxVersion: number;
}

const UNSUPPORTED_VERSION = 35;
/** The fraction of the session lifetime after which to reauthenticate. It is the Java client's lower bound. */
const SESSION_PART = 0.85;
const TLS_PROBLEM = 'ETLS';

interface Call {
  readonly api: AnyApi;
  readonly version: number;
  readonly correlationId: number;
  readonly parts: readonly Part[];
  readonly timeoutMs: number;
  readonly ownership: Ownership;
  deadlineMs: number;
  complete(frame: Buffer): void;
  fail(error: RpcError): void;
}

export class RpcClient {
  readonly address: Address;
  private readonly clock: Clock;
  private readonly options: RpcClientOptions;
  private readonly connection: Connection;
  private readonly frames: { frameBytesMin: number; frameBytesMax: number; ownership: Ownership };
  private readonly assembler: FrameAssembler;
  /** By API key. */
  private readonly versions: (VersionRange | undefined)[] = [];
  private readonly inFlight: Call[] = [];
  private readonly pending: Call[] = [];
  private nextCorrelationId = 0;
  private timer: Timer | null = null;
  /** When the timer fires. Never later than the earliest deadline in flight. */
  private timerDueMs = Number.POSITIVE_INFINITY;
  private closedBy: RpcError | null = null;
  private closeListeners = new Set<(error: RpcError) => void>();
  private readonly drainListeners = new Set<() => void>();
  /** Whether ApiVersions has succeeded. */
  private hasVersions = false;
  /** Whether a response other than that to the initial ApiVersions has arrived. */
  hasServed = false;
  /** When to reauthenticate. */
  private renewAtMs = Number.POSITIVE_INFINITY;
  private isRenewing = false;
  /** One-way requests that are held during reauthentication. */
  private heldBack: (readonly Part[])[] = [];
  /** The finalized feature levels from ApiVersions, by name. */
  readonly finalizedFeatures = new Map<string, number>();

  private constructor(clock: Clock, connection: Connection, address: Address, options: RpcClientOptions) {
    this.clock = clock;
    this.connection = connection;
    this.address = address;
    this.options = options;
    this.frames = { frameBytesMin: RESPONSE_BYTES_MIN, frameBytesMax: options.frameBytesMax, ownership: 'owned' };
    this.assembler = new FrameAssembler(this.frames, (frame) => {
      this.onFrame(frame);
      return 'continue';
    });
    connection.start({
      onData: (chunk) => this.onData(chunk),
      onDrain: () => this.onDrain(),
      onClose: (error) => this.onClosed(error),
    });
  }

  /** Connects, negotiates API versions and authenticates. Rejects with RpcError. */
  static async connect(
    ports: { readonly clock: Clock; readonly network: Network; readonly login?: SaslLogin | undefined },
    address: Address,
    options: Partial<RpcClientOptions> = {},
  ): Promise<RpcClient> {
    const complete = { ...RPC_CLIENT_DEFAULTS, ...options, login: options.login ?? ports.login };
    let connection: Connection;
    try {
      connection = await ports.network.connect(address, complete.connectTimeoutMs);
    } catch (error) {
      const message = `no connection to ${addressText(address)}: ${messageOf(error)}`;
      throw new RpcError(isRefusal(error) ? 'authentication-failed' : 'connect-failed', 'not-sent', message, error);
    }
    const client = new RpcClient(ports.clock, connection, address, complete);
    await client.negotiate();
    await client.logIn();
    return client;
  }

  get isClosed(): boolean {
    return this.closedBy !== null;
  }

  /** The number of queued and in-flight requests. */
  get openCount(): number {
    return this.inFlight.length + this.pending.length;
  }

  /** The bytes that the OS has not accepted yet. This is the only backpressure on one-way requests. */
  get queuedBytes(): number {
    return this.connection.queuedBytes;
  }

  /** Called once, when `queuedBytes` falls to zero or the connection ends. */
  whenDrained(listener: () => void): void {
    this.drainListeners.add(listener);
  }

  private onDrain(): void {
    const listeners = [...this.drainListeners];
    this.drainListeners.clear();
    for (const listener of listeners) listener();
  }

  private get where(): string {
    return addressText(this.address);
  }

  /** The highest version that both sides have, or null. */
  versionOf(api: AnyApi, versionMax = 0x7fff, versionMin = 0): number | null {
    const theirs = this.versions[api.key];
    if (theirs === undefined) return null;
    const version = Math.min(theirs.maxVersion, api.request.versionMax, versionMax);
    return version >= Math.max(theirs.minVersion, api.request.versionMin, versionMin) ? version : null;
  }

  /** Calls the listener once when the connection closes, with the error that pending calls received. */
  whenClosed(listener: (error: RpcError) => void): void {
    if (this.closedBy !== null) listener(this.closedBy);
    else this.closeListeners.add(listener);
  }

  /** Sends a request and resolves with its response. Rejects with RpcError; Kafka's error codes are in the response. */
  send<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options: SendOptions<ResponseOf<Api<Req, Res>>> = {},
  ): Promise<ResponseOf<Api<Req, Res>>> {
    const version = this.versionOf(api as AnyApi, options.versionMax, options.versionMin);
    if (version === null) return Promise.reject(this.unsupported(api as AnyApi, options.versionMin));
    return this.call(api, version, body, options, (frame) => decodeResponse(api, version, frame));
  }

  /** Sends a request that has no response (produce with acks=0). Its outcome is never known; throws RpcError when it could not be sent. */
  sendOneWay<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options: SendOptions = {},
  ): void {
    const version = this.versionOf(api as AnyApi, options.versionMax);
    if (version === null) throw this.unsupported(api as AnyApi);
    if (this.closedBy !== null) throw this.refused();
    const parts = encodeRequest(api, version, this.correlate(), this.options.clientId, body);
    if (this.clock.monotonic() >= this.renewAtMs && this.inFlight.length === 0) this.renew();
    if (this.isRenewing) this.heldBack.push(parts);
    else this.connection.send(parts);
  }

  /** Closes the connection. Pending calls fail with `closed`. */
  close(): void {
    const closed = (): RpcError => new RpcError('closed', 'unknown', `the client of ${this.where} was closed`);
    this.end(this.openCount === 0 ? withoutStack(closed) : closed());
  }

  private async negotiate(): Promise<void> {
    const body = {
      clientSoftwareName: this.options.softwareName,
      clientSoftwareVersion: this.options.softwareVersion,
    };
    let answer = await this.askVersions(ApiVersions.request.versionMax, body);
    if (answer.errorCode === UNSUPPORTED_VERSION) {
      const range = answer.apiKeys.find((each) => each.apiKey === ApiVersions.key);
      answer = await this.askVersions(Math.min(range?.maxVersion ?? 0, ApiVersions.request.versionMax), body);
    }
    if (answer.errorCode !== 0) {
      const error = new RpcError(
        'unsupported-version',
        'not-sent',
        `${this.where} rejected ApiVersions with error ${answer.errorCode}`,
      );
      this.end(error);
      throw error;
    }
    this.hasVersions = true;
    for (const each of answer.apiKeys) if (each.apiKey >= 0) this.versions[each.apiKey] = each;
    for (const each of answer.finalizedFeatures) this.finalizedFeatures.set(each.name, each.maxVersionLevel);
  }

  private async logIn(): Promise<void> {
    const { login } = this.options;
    if (login === undefined) return;
    try {
      const lifetimeMs = await logIn((api, body) => this.ask(api, body), login);
      this.renewAtMs = lifetimeMs > 0 ? this.clock.monotonic() + lifetimeMs * SESSION_PART : Number.POSITIVE_INFINITY;
    } catch (error) {
      if (error instanceof RpcError) throw error;
      const isRefused = error instanceof SaslError;
      const what = isRefused
        ? `SASL authentication with ${this.where} failed`
        : `cannot authenticate with ${this.where}`;
      const message = `${what}: ${(error as Error).message}`;
      const refusal = new RpcError(isRefused ? 'authentication-failed' : 'connect-failed', 'not-sent', message, error);
      this.end(refusal);
      throw refusal;
    }
  }

  /** Sends a request ahead of the queued ones. */
  private ask<Req extends Fields, Res extends Fields>(api: Api<Req, Res>, body: RequestInput<Api<Req, Res>>) {
    const version = this.versionOf(api as AnyApi);
    if (version === null) return Promise.reject(this.unsupported(api as AnyApi));
    return this.call(api, version, body, {}, (frame) => decodeResponse(api, version, frame), true);
  }

  /** Reauthenticates once nothing is in flight. Queued requests then continue, or fail with the connection. */
  private renew(): void {
    this.isRenewing = true;
    this.renewAtMs = Number.POSITIVE_INFINITY;
    void this.logIn()
      .catch(() => {}) // The failure has already closed the connection.
      .finally(() => {
        this.isRenewing = false;
        for (const parts of this.heldBack.splice(0)) if (this.closedBy === null) this.connection.send(parts);
        if (this.closedBy === null) this.pump();
      });
  }

  private askVersions(version: number, body: RequestInput<typeof ApiVersions>) {
    return this.call(ApiVersions, version, body, { timeoutMs: this.options.versionsTimeoutMs }, (frame) => {
      // The error code comes first in every version. UNSUPPORTED_VERSION means that the rest is v0.
      const refused = frame.length >= 6 && frame.readInt16BE(4) === UNSUPPORTED_VERSION;
      return decodeResponse(ApiVersions, refused ? 0 : version, frame);
    });
  }

  private call<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    version: number,
    body: RequestInput<Api<Req, Res>>,
    { timeoutMs, isResponseLeased, onResponse }: SendOptions<ResponseOf<Api<Req, Res>>>,
    decode: (frame: Buffer) => ResponseOf<Api<Req, Res>>,
    isFirst = false,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    return new Promise((resolve, reject) => {
      if (this.closedBy !== null) return reject(this.refused());
      if (this.pending.length >= this.options.pendingMax) {
        return reject(
          new RpcError('busy', 'not-sent', `${this.pending.length} requests are already queued for ${this.where}`),
        );
      }
      const correlationId = this.correlate();
      const call: Call = {
        api: api as AnyApi,
        version,
        correlationId,
        parts: encodeRequest(api, version, correlationId, this.options.clientId, body),
        timeoutMs: timeoutMs ?? this.options.requestTimeoutMs,
        ownership: onResponse !== undefined ? 'borrowed' : isResponseLeased ? 'leased' : 'owned',
        deadlineMs: Number.POSITIVE_INFINITY,
        complete: (frame) => {
          const response = decode(frame);
          try {
            onResponse?.(response);
            resolve(response);
          } catch (error) {
            reject(error);
          }
        },
        fail: reject,
      };
      if (isFirst) this.sendNow(call);
      else {
        this.pending.push(call);
        this.pump();
      }
    });
  }

  private correlate(): number {
    const id = this.nextCorrelationId;
    this.nextCorrelationId = (id + 1) & 0x7fff_ffff;
    return id;
  }

  /** Sends queued requests up to the in-flight limit. A request's timeout starts here. */
  private pump(): void {
    if (this.isRenewing) return;
    while (this.inFlight.length < this.options.inFlightMax) {
      if (this.pending.length === 0) return;
      if (this.renewAtMs !== Number.POSITIVE_INFINITY && this.clock.monotonic() >= this.renewAtMs) {
        if (this.inFlight.length === 0) this.renew();
        return;
      }
      this.sendNow(this.pending.shift()!);
    }
  }

  private sendNow(call: Call): void {
    call.deadlineMs = this.clock.monotonic() + call.timeoutMs;
    this.inFlight.push(call);
    this.expectResponse();
    this.connection.send(call.parts);
    if (call.deadlineMs < this.timerDueMs) this.armTimer();
  }

  /** The next frame is the response to the oldest request in flight. */
  private expectResponse(): void {
    this.frames.ownership = this.inFlight[0]?.ownership ?? 'owned';
  }

  private armTimer(): void {
    let dueMs = Number.POSITIVE_INFINITY;
    for (const call of this.inFlight) dueMs = Math.min(dueMs, call.deadlineMs);
    this.disarmTimer();
    if (dueMs === Number.POSITIVE_INFINITY) return;
    this.timerDueMs = dueMs;
    this.timer = this.clock.setTimer(Math.max(0, dueMs - this.clock.monotonic()), () => this.onTimer());
  }

  private disarmTimer(): void {
    this.timer?.cancel();
    this.timer = null;
    this.timerDueMs = Number.POSITIVE_INFINITY;
  }

  private onTimer(): void {
    this.disarmTimer();
    const nowMs = this.clock.monotonic();
    const late = this.inFlight.find((call) => call.deadlineMs <= nowMs);
    if (late === undefined) return this.armTimer();
    this.inFlight.splice(this.inFlight.indexOf(late), 1);
    late.fail(
      new RpcError('timeout', 'unknown', `${nameOf(late)} to ${this.where}: no answer within ${late.timeoutMs} ms`),
    );
    this.fail(`connection to ${this.where} given up: ${nameOf(late)} timed out`);
  }

  private onData(chunk: Buffer): void {
    if (this.closedBy !== null) return;
    try {
      this.assembler.push(chunk);
    } catch (error) {
      this.end(new RpcError('bad-response', 'unknown', `${this.where}: ${(error as Error).message}`, error));
    }
  }

  private onFrame(frame: Buffer): void {
    if (this.closedBy !== null) return;
    const call = this.inFlight[0];
    const correlationId = readCorrelationId(frame);
    if (call === undefined || call.correlationId !== correlationId) {
      throw new WireError(`expected correlation ID ${call?.correlationId ?? 'none'}, got ${correlationId}`);
    }
    call.complete(frame); // throws on a malformed response, which fails the call and the connection
    this.inFlight.shift();
    this.expectResponse();
    this.hasServed = this.hasVersions;
    if (this.inFlight.length === 0) {
      this.disarmTimer();
    }
    this.pump();
  }

  private onClosed(error: NetworkError | undefined): void {
    if (isRefusal(error)) {
      this.end(new RpcError('authentication-failed', 'unknown', `${this.where}: ${error!.message}`, error));
      return;
    }
    const why = error === undefined ? '' : `: ${error.code}`;
    this.fail(`connection to ${this.where} lost${why}${this.hasServed ? '' : this.earlyCloseHint}`);
  }

  /** A broker closes the connection without an error if the security protocol is wrong. One close may be a crash. */
  private get earlyCloseHint(): string {
    const { isRepeatedlyDropped, login } = this.options;
    const isTls = this.connection.certificateName !== undefined;
    if (this.hasVersions) {
      if (!isRepeatedlyDropped || login !== undefined) return '';
      const protocol = isTls ? 'SASL_SSL' : 'SASL_PLAINTEXT';
      return `; the listener probably requires SASL: set security.protocol=${protocol}, sasl.mechanism and credentials`;
    }
    if (isTls) return ' before the first response; the broker may have rejected the client certificate';
    return isRepeatedlyDropped
      ? ' before the first response; the listener may require TLS: check security.protocol'
      : ' before its first answer: is security.protocol that of its listener?';
  }

  private fail(message: string): void {
    this.end(withoutStack(() => new RpcError('connection-lost', 'unknown', message)));
  }

  private end(error: RpcError): void {
    if (this.closedBy !== null) return;
    this.closedBy = error;
    this.disarmTimer();
    this.connection.destroy();
    const sent = this.inFlight.splice(0);
    const unsent = this.pending.splice(0);
    for (const call of sent) call.fail(new RpcError(error.kind, 'unknown', `${nameOf(call)}: ${error.message}`, error));
    for (const call of unsent)
      call.fail(new RpcError(error.kind, 'not-sent', `${nameOf(call)}: ${error.message}`, error));
    const listeners = [...this.closeListeners];
    this.closeListeners.clear();
    for (const listener of listeners) listener(error);
    this.onDrain();
  }

  private refused(): RpcError {
    const cause = this.closedBy!;
    return new RpcError(cause.kind, 'not-sent', cause.message, cause);
  }

  private unsupported(api: AnyApi, versionMin = api.request.versionMin): RpcError {
    const theirs = this.versions[api.key];
    const range =
      theirs === undefined
        ? 'does not support this API'
        : `supports versions ${theirs.minVersion} to ${theirs.maxVersion}`;
    return new RpcError(
      'unsupported-version',
      'not-sent',
      `${api.name} v${versionMin}–${api.request.versionMax}: ${this.where} ${range}`,
    );
  }
}

function nameOf({ api, version }: Call): string {
  return `${api.name} v${version}`;
}

/** Whether either side rejected the other in the TLS handshake. */
function isRefusal(error: unknown): boolean {
  return error instanceof NetworkError && error.code === TLS_PROBLEM;
}
