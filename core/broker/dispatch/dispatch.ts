import { NotControllerError } from '../../controller/decision-queue.ts';
import { type RequestHeader, readRequestHeader, requestHeaderVersion } from '../../protocol/header.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { Reader } from '../../protocol/reader.ts';
import { encodeResponse, unsupportedApiVersions } from '../../rpc/request-codec.ts';
import type { Reply } from '../../rpc/server-connection.ts';
import type { Caller } from '../caller.ts';
import { RequestThrottle } from '../quotas/quotas.ts';
import type { RequestCall } from '../requests/request-call.ts';
import { timeoutResponse } from '../requests/timeout-response.ts';
import type { NodeServices } from '../services.ts';
import { type Handler, NoResponse } from './handler.ts';

/**
 * The most array elements in one request. Decoded as objects, the elements of a 100 MiB frame could exhaust the heap.
 */
const ELEMENTS_MAX = 500_000;
const NONE: ReadonlySet<number> = new Set();
const SIZE_BYTES = 4;

/**
 * Decodes request frames, calls their handlers, and encodes the responses.
 *
 * Invariants:
 * - A request with an unsupported key or version closes the connection. The exception is ApiVersions: an unknown
 *   version gets a v0 response, so that the client can choose another.
 * - Every response carries the client's throttle time, and the connection is muted for that long afterward.
 * - A malformed request closes the connection (WireError). Trailing bytes are ignored, as in Kafka, because librdkafka
 *   2.16 sends three with Metadata v13.
 * - Controller requests are forwarded to the active controller, whose response is returned unchanged. On timeout the
 *   client gets REQUEST_TIMED_OUT (`timeout-response.ts`).
 */
export class Dispatch<Services extends NodeServices> {
  private readonly node: Services;
  private readonly handlers: ReadonlyMap<number, Handler<Services>>;
  private readonly forwarded: ReadonlySet<number>;

  /** `forwarded` holds the API keys that are forwarded to the active controller. */
  constructor(node: Services, handlers: readonly Handler<Services>[], forwarded: ReadonlySet<number> = NONE) {
    this.node = node;
    this.handlers = new Map(handlers.map((each) => [each.api.key, each]));
    this.forwarded = forwarded;
  }

  handle(frame: Buffer, connection: Caller, listenerName: string): Reply | Promise<Reply> {
    const reader = new Reader(frame);
    const header = readRequestHeader(reader, (apiKey, apiVersion) => {
      const api = this.handlers.get(apiKey)?.api;
      if (api === undefined || apiVersion < api.request.versionMin || apiVersion > api.request.versionMax) return;
      return requestHeaderVersion(api, apiVersion);
    });
    const { apiKey, apiVersion, correlationId } = header;
    const handler = this.handlers.get(apiKey);
    if (handler === undefined) return this.refuse(`unknown API key ${apiKey}`);
    const { api } = handler;
    if (apiVersion < api.request.versionMin || apiVersion > api.request.versionMax) {
      if (apiKey === ApiVersions.key) return { kind: 'send', parts: unsupportedApiVersions(correlationId) };
      return this.refuse(`unsupported version ${apiVersion} of ${api.name}`);
    }
    reader.elementsLeft = ELEMENTS_MAX;
    const request = api.request.read(reader, apiVersion);
    const problem = handler.problemOf?.(request) ?? null;
    if (problem !== null) return this.refuse(problem);
    this.count(api.name);
    this.node.metrics.tally?.note(apiKey, apiVersion, header.clientId, connection, request as object);
    if (this.forwarded.has(apiKey))
      return this.decided(Buffer.from(frame), handler, request, header, connection, listenerName);
    return this.answer(handler, request, header, { connection, listenerName, frameBytes: frame.length });
  }

  /** Handles a request on the active controller, which may be on this node or may have moved in the meantime. */
  private async decided(
    frame: Buffer,
    handler: Handler<Services>,
    request: unknown,
    header: RequestHeader,
    from: Caller,
    listenerName: string,
  ): Promise<Reply> {
    const { gateway } = this.node;
    if (gateway.isActiveHere) {
      try {
        return await this.answer(handler, request, header, {
          connection: from,
          listenerName,
          frameBytes: frame.length,
        });
      } catch (error) {
        if (!(error instanceof NotControllerError)) throw error;
      }
    }
    const answer = await gateway.forward(frame, handler.api, from);
    if (answer !== null) return { kind: 'send', parts: [withSize(answer)] };
    const { apiVersion, correlationId } = header;
    const response = timeoutResponse(handler.api.key, request, apiVersion);
    return { kind: 'send', parts: encodeResponse(handler.api, apiVersion, correlationId, response as never) };
  }

  private answer(
    handler: Handler<Services>,
    request: unknown,
    { apiVersion, correlationId, clientId }: RequestHeader,
    from: Pick<RequestCall, 'connection' | 'listenerName' | 'frameBytes'>,
  ): Reply | Promise<Reply> {
    const { api } = handler;
    const { clock, quotas } = this.node;
    const throttle = new RequestThrottle(quotas, clock, from.connection.principal, clientId);
    // A single literal without spread, because this runs for every request.
    const { connection, listenerName, frameBytes } = from;
    const call: RequestCall = { connection, listenerName, frameBytes, apiVersion, clientId, throttle };
    const answer = handler.handle(this.node, request, call);
    const reply = (body: unknown): Reply => {
      throttle.chargeTime();
      const muteMs = throttle.throttleMs;
      if (body instanceof NoResponse) {
        return body.closeReason === null ? { kind: 'nothing', muteMs } : { kind: 'close', reason: body.closeReason };
      }
      const told = muteMs > 0 ? { ...(body as object), throttleTimeMs: muteMs } : body;
      return { kind: 'send', parts: encodeResponse(api, apiVersion, correlationId, told as never), muteMs };
    };
    if (!(answer instanceof Promise)) return reply(answer);
    throttle.waits();
    return answer.then(reply);
  }

  private count(name: string): void {
    const { requests } = this.node.metrics;
    requests.set(name, (requests.get(name) ?? 0) + 1);
  }

  private refuse(reason: string): Reply {
    this.node.metrics.requestsRefused++;
    return { kind: 'close', reason };
  }
}

function withSize(answer: Buffer): Buffer {
  const frame = Buffer.allocUnsafe(SIZE_BYTES + answer.length);
  frame.writeInt32BE(answer.length, 0);
  answer.copy(frame, SIZE_BYTES);
  return frame;
}
