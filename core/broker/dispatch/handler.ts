import type { Api, Fields, RequestOf, ResponseInput } from '../../protocol/schema.ts';
import type { AnyApi } from '../../rpc/request-codec.ts';
import type { RequestCall } from '../requests/request-call.ts';
import type { BrokerServices, NodeServices } from '../services.ts';

/** The result of a request that has no response. Used for Produce with acks=0, where an error closes the connection. */
export class NoResponse {
  /** Why the connection is to be closed, or null. */
  readonly closeReason: string | null;

  constructor(closeReason: string | null = null) {
    this.closeReason = closeReason;
  }
}

export type Answer<A> = ResponseInput<A> | NoResponse;

/**
 * The handler of an API. Byte views in the request are only valid until the first await, because the frame's memory is
 * reused. Copy anything that must outlive it.
 *
 * `Services` is what the handler depends on. Controllers run the handlers that need only `NodeServices`.
 */
export interface Handler<Services = BrokerServices> {
  readonly api: AnyApi;
  // biome-ignore lint/suspicious/noExplicitAny: typed where it is made, by handlerOf
  readonly handle: (node: Services, request: any, call: RequestCall) => any;
  /** Returns why this request must close the connection, on whichever node it arrives, or null. */
  // biome-ignore lint/suspicious/noExplicitAny: typed where it is made, by nodeHandlerOf
  readonly problemOf?: (request: any) => string | null;
  /** Brokers forward it to the active controller (KIP-590). */
  readonly isForwarded?: boolean;
  /** The feature that enables it (`feature-gates.ts`). */
  readonly feature?: GatingFeature;
  /** Handled, but not listed in ApiVersions. */
  readonly isUnadvertised?: boolean;
}

export type GatingFeature = 'group.version' | 'share.version';

type Handle<Services, Req extends Fields, Res extends Fields> = (
  node: Services,
  request: RequestOf<Api<Req, Res>>,
  call: RequestCall,
) => Answer<Api<Req, Res>> | Promise<Answer<Api<Req, Res>>>;

export function handlerOf<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  handle: Handle<BrokerServices, Req, Res>,
): Handler {
  return { api, handle };
}

/** Declares an API that both brokers and controllers handle. */
export function nodeHandlerOf<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  handle: Handle<NodeServices, Req, Res>,
  problemOf?: (request: RequestOf<Api<Req, Res>>) => string | null,
): Handler<NodeServices> {
  return problemOf === undefined ? { api, handle } : { api, handle, problemOf };
}

/**
 * Declares an API that brokers forward to the active controller. On timeout the client gets an error response
 * (`error-responses.ts`).
 */
export function forwardedHandlerOf<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  handle: Handle<NodeServices, Req, Res>,
  problemOf?: (request: RequestOf<Api<Req, Res>>) => string | null,
): Handler<NodeServices> {
  return { ...nodeHandlerOf(api, handle, problemOf), isForwarded: true };
}

/** Declares an API that is gated by a feature. */
export function featureHandlerOf<Req extends Fields, Res extends Fields>(
  feature: GatingFeature,
  api: Api<Req, Res>,
  handle: Handle<BrokerServices, Req, Res>,
): Handler {
  return { api, handle, feature };
}

export function unadvertised(handler: Handler): Handler {
  return { ...handler, isUnadvertised: true };
}
