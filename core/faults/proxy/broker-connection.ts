/**
 * The proxy's connection to a broker on behalf of one client. It authenticates, and forwards requests.
 *
 * Invariant: nothing is retried or reordered. When the broker closes, the client is closed after the last response.
 */
import type { Clock } from '../../ports/clock.ts';
import type { Connection } from '../../ports/network.ts';
import type { Api } from '../../protocol/schema.ts';
import { type Ask, logIn } from '../../rpc/login.ts';
import { decodeResponse, encodeRequest } from '../../rpc/request-codec.ts';
import type { SaslLogin } from '../../security/sasl-login.ts';
import { type PipeEvents, ResponsePipe } from './response-pipe.ts';
import type { Message } from './translator.ts';

const CLIENT_ID = 'mqlab-proxy';
/** SaslHandshake and SaslAuthenticate have version 1 since Kafka 2.2. */
const SASL_VERSION = 1;
/** The fraction of the SASL session's lifetime after which to reauthenticate (KIP-368). */
const SESSION_FRACTION = 0.85;
/** The time limit for a response that the proxy itself waits for. */
const AWAITED_MS_MAX = 30_000;

export interface AwaitedResponse {
  readonly promise: Promise<Message>;
  resolve(response: Message): void;
}

export class BrokerConnection {
  readonly connection: Connection;
  readonly responses: ResponsePipe;
  isClosed = false;
  private readonly clock: Clock;
  private readonly login: SaslLogin | undefined;
  private loginDueMs: number;
  /** Each rejects the promise of an awaited response. */
  private readonly awaited = new Set<(error: Error) => void>();
  private afterAwaited: (() => void) | null = null;

  constructor(
    ports: { readonly clock: Clock; readonly login?: SaslLogin | undefined },
    connection: Connection,
    client: Connection,
    events: PipeEvents,
  ) {
    this.clock = ports.clock;
    this.login = ports.login;
    this.loginDueMs = ports.login === undefined ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY;
    this.connection = connection;
    this.responses = new ResponsePipe(connection, client, events);
    connection.start({
      onData: (chunk) => this.responses.push(chunk),
      onDrain: events.onProgress,
      onClose: (error) => {
        this.isClosed = true;
        for (const fail of [...this.awaited]) fail(error ?? new Error('the broker closed the connection'));
        this.responses.finish(() => client.end());
        events.onProgress();
      },
    });
  }

  get needsLogin(): boolean {
    return this.login !== undefined && this.clock.monotonic() >= this.loginDueMs;
  }

  /** Authenticates or reauthenticates. No other request may be sent until it resolves. */
  async logIn(): Promise<void> {
    const ask = (api: Api, body: Message): Promise<Message> => {
      const { promise, resolve } = this.awaitResponse();
      this.responses.add({
        correlationId: 0,
        rewrite: (frame) => {
          resolve(decodeResponse(api, SASL_VERSION, Buffer.from(frame)));
          return [];
        },
      });
      this.connection.send(encodeRequest(api, SASL_VERSION, 0, CLIENT_ID, body));
      return promise;
    };
    const lifetimeMs = await logIn(ask as unknown as Ask, this.login!);
    this.loginDueMs =
      lifetimeMs > 0 ? this.clock.monotonic() + lifetimeMs * SESSION_FRACTION : Number.POSITIVE_INFINITY;
  }

  /** Keeps the connection open until `resolve` is called. The promise rejects on a timeout or a disconnect. */
  awaitResponse(): AwaitedResponse {
    let resolve: AwaitedResponse['resolve'] = () => {};
    const promise = new Promise<Message>((fulfill, reject) => {
      const settle = (): void => {
        timer.cancel();
        if (this.awaited.delete(fail) && this.awaited.size === 0) this.afterAwaited?.();
      };
      const fail = (error: Error): void => {
        reject(error);
        settle();
      };
      const late = (): void => fail(new Error(`no response from the broker within ${AWAITED_MS_MAX} ms`));
      const timer = this.clock.setTimer(this.isClosed ? 0 : AWAITED_MS_MAX, late);
      this.awaited.add(fail);
      resolve = (response) => {
        fulfill(response);
        settle();
      };
    });
    return { promise, resolve };
  }

  /** `end` first sends the queued requests, and `destroy` drops them. Both wait for awaited responses. */
  close(how: 'end' | 'destroy'): void {
    this.afterAwaited = () => this.connection[how]();
    this.responses.updateFlow();
    if (this.awaited.size === 0) this.afterAwaited();
  }
}
