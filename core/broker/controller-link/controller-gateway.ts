import { NotControllerError } from '../../controller/decision-queue.ts';
import { type Clock, sleep } from '../../ports/clock.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { readRequestHeader, requestHeaderVersion } from '../../protocol/header.ts';
import { Envelope } from '../../protocol/messages/58-envelope.ts';
import { Reader } from '../../protocol/reader.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../../protocol/schema.ts';
import type { LeaderAndEpoch } from '../../quorum/raft-events.ts';
import type { NodeLinks } from '../../rpc/node-links.ts';
import { type AnyApi, decodeResponse, encodeRequest } from '../../rpc/request-codec.ts';
import { RpcError } from '../../rpc/rpc-error.ts';
import type { Caller } from '../caller.ts';
import { frameOf, hostBytes, principalBytes } from './envelope.ts';

/**
 * Sends requests to the active controller, in-process if it is on this node and otherwise over the network.
 *
 * The broker's own requests are sent directly. Client requests are wrapped in an Envelope (KIP-590). If no controller
 * is known, or it returns NOT_CONTROLLER, the gateway retries until the timeout.
 */
interface ControllerGatewayParts {
  readonly clock: Clock;
  readonly nodeId: number;
  /** There are no other controllers. */
  readonly isAlone: boolean;
  readonly leader: () => LeaderAndEpoch;
  /** This node's controller is the active one. */
  readonly isActiveHere: () => boolean;
  /**
   * Handles a request frame with this node's controller, and returns the response frame without its size. Without a
   * caller the request is this node's own.
   */
  readonly handleHere: (frame: Buffer, caller?: Caller) => Promise<Buffer>;
  readonly links: NodeLinks;
  /** controller.socket.timeout.ms: how long a request may take, retries included. */
  readonly timeoutMs: number;
}

const RETRY_BACKOFF_MS = 50;
const CLIENT_ID = 'mqlab-broker';

export class ControllerGateway {
  private readonly parts: ControllerGatewayParts;

  constructor(parts: ControllerGatewayParts) {
    this.parts = parts;
  }

  get isActiveHere(): boolean {
    return this.parts.isActiveHere();
  }

  /**
   * Makes one attempt. Rejects with RpcError if no controller responds. Controller errors are returned in the response.
   */
  async ask<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options: { readonly timeoutMs?: number; readonly channel?: string } = {},
  ): Promise<ResponseOf<Api<Req, Res>>> {
    if (this.parts.isActiveHere()) return this.askHere(api, body);
    return this.parts.links.send(this.leaderElsewhere(), api, body, options);
  }

  /** Retries until there is a response other than NOT_CONTROLLER. Rejects with RpcError after the timeout. */
  async askUntil<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    timeoutMs = this.parts.timeoutMs,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    const { clock } = this.parts;
    const deadlineMs = clock.monotonic() + (this.parts.isAlone ? 0 : timeoutMs);
    for (;;) {
      const leftMs = deadlineMs - clock.monotonic();
      try {
        const answer = await this.ask(api, body, { timeoutMs: Math.max(1, leftMs) });
        if (!isNotController(answer)) return answer;
        if (deadlineMs - clock.monotonic() <= RETRY_BACKOFF_MS) return answer;
      } catch (error) {
        if (!(error instanceof RpcError) || error.kind === 'closed') throw error;
        if (deadlineMs - clock.monotonic() <= RETRY_BACKOFF_MS) throw error;
      }
      await sleep(clock, RETRY_BACKOFF_MS);
    }
  }

  /**
   * Forwards a client's request as received (header and body, without the size); the bytes must stay valid. Resolves
   * with the response frame, or null when no controller has responded in time.
   */
  async forward(frame: Buffer, api: AnyApi, caller: Caller, timeoutMs = this.parts.timeoutMs): Promise<Buffer | null> {
    const { clock } = this.parts;
    const { apiVersion } = readRequestHeader(new Reader(frame), (_, version) => requestHeaderVersion(api, version));
    const deadlineMs = clock.monotonic() + (this.parts.isAlone ? 0 : timeoutMs);
    let isOpen = true;
    const stop = caller.whenClosed(() => {
      isOpen = false;
    });
    try {
      while (isOpen) {
        const answer = await this.forwardOnce(frame, caller, Math.max(1, deadlineMs - clock.monotonic()));
        if (answer !== null && !isNotController(decodeResponse(api, apiVersion, answer))) return answer;
        if (clock.monotonic() + RETRY_BACKOFF_MS >= deadlineMs) return null;
        await sleep(clock, RETRY_BACKOFF_MS);
      }
      return null;
    } finally {
      stop();
    }
  }

  /** Like `forward`, for a request that this broker builds itself. Resolves with null on timeout. */
  async askFor<Req extends Fields, Res extends Fields>(
    caller: Caller,
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
  ): Promise<ResponseOf<Api<Req, Res>> | null> {
    const version = api.request.versionMax;
    const answer = await this.forward(frameOf(encodeRequest(api, version, 0, CLIENT_ID, body)), api, caller);
    return answer === null ? null : decodeResponse(api, version, answer);
  }

  private async forwardOnce(frame: Buffer, caller: Caller, timeoutMs: number): Promise<Buffer | null> {
    if (this.parts.isActiveHere()) {
      try {
        return await this.parts.handleHere(frame, caller);
      } catch (error) {
        if (!(error instanceof NotControllerError)) throw error;
        return null;
      }
    }
    const body = {
      requestData: frame,
      requestPrincipal: principalBytes(caller.principal),
      clientHostAddress: hostBytes(caller.remote.host),
    };
    try {
      const answer = await this.parts.links.send(this.leaderElsewhere(), Envelope, body, { timeoutMs });
      return answer.errorCode === ErrorCode.NONE ? answer.responseData : null;
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return null;
    }
  }

  private leaderElsewhere(): number {
    const { leaderId } = this.parts.leader();
    // The quorum leader is not the active controller until it has replayed its log.
    if (leaderId < 0 || leaderId === this.parts.nodeId) {
      throw new RpcError('connect-failed', 'not-sent', 'no active controller is known');
    }
    return leaderId;
  }

  /** Encodes and decodes, as between two nodes: defaults are filled in, and no objects are shared. */
  private async askHere<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    const version = api.request.versionMax;
    const frame = frameOf(encodeRequest(api, version, 0, CLIENT_ID, body));
    try {
      return decodeResponse(api, version, await this.parts.handleHere(frame));
    } catch (error) {
      if (!(error instanceof NotControllerError)) throw error;
      throw new RpcError('connection-lost', 'unknown', 'this node is no longer the active controller', error);
    }
  }
}

/** Whether the response or any part of it has NOT_CONTROLLER. */
function isNotController(answer: unknown): boolean {
  if (typeof answer !== 'object' || answer === null || Buffer.isBuffer(answer)) return false;
  if ((answer as { errorCode?: number }).errorCode === ErrorCode.NOT_CONTROLLER) return true;
  return Object.values(answer).some((each) => Array.isArray(each) && each.some(isNotController));
}
