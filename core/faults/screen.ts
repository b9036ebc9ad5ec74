/**
 * Applies the rules to one request frame and returns a plan. The broker and the proxy each carry out the plan.
 *
 * Invariants:
 * - A frame that cannot be decoded is served unchanged.
 * - A plan that refers to the original frame is valid only as long as that frame. A promised plan has its own copy.
 */
import type { Part } from '../ports/network.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { type RequestHeader, readRequestHeader, requestHeaderVersion } from '../protocol/header.ts';
import { Produce } from '../protocol/messages/00-produce.ts';
import { Fetch } from '../protocol/messages/01-fetch.ts';
import { ApiVersions } from '../protocol/messages/18-api-versions.ts';
import { Reader } from '../protocol/reader.ts';
import type { Api } from '../protocol/schema.ts';
import { WireError } from '../protocol/wire-error.ts';
import { encodeRequest, encodeResponse, unsupportedApiVersions } from '../rpc/request-codec.ts';
import { clientApiOf } from './client-apis.ts';
import {
  type FaultInterest,
  type FaultSource,
  matches,
  type Outcome,
  type RequestContext,
  type SeenRequest,
} from './fault-source.ts';
import { joinFrame } from './frames.ts';
import { failureOf } from './injected-errors.ts';
import { type Body, subjectsOf, type TopicNameOf, transactionalIdsOf } from './request-subjects.ts';
import type { Rule } from './rule.ts';

/** `stall` keeps the connection open, and ignores all its further requests. */
export type Ending = 'close' | 'stall';

export type Plan =
  | {
      readonly kind: 'serve';
      readonly frame: Buffer;
      readonly amend?: (response: Body) => Body;
      /** Takes the place of the response. */
      readonly ending?: Ending;
    }
  | { readonly kind: 'respond'; readonly parts: readonly Part[] }
  | { readonly kind: Ending };

/** The connection on which a request arrived. */
export interface Site extends Pick<SeenRequest, 'broker' | 'connection'>, Pick<RequestContext, 'whenClosed'> {
  readonly topicNameOf: TopicNameOf;
  /** Identifies other brokers, whose requests are exempt. */
  isNode?(clientId: string | null): boolean;
}

/** The most array elements in a request, as in the broker. */
const ELEMENTS_MAX = 500_000;
const SESSIONLESS_EPOCH = -1;

export function isIdle({ rules, recording }: FaultInterest): boolean {
  return rules.length === 0 && recording === 'off';
}

/** If false, `screen` reads only the header and returns the frame unchanged. */
export function needsBody({ rules, recording }: FaultInterest, api: Api): boolean {
  if (recording === 'full' || rules.some((rule) => (rule.api ?? api.name) === api.name)) return true;
  return recording === 'brief' && api.key !== Produce.key && api.key !== Fetch.key;
}

/** @param bytes The size of the whole frame. Unless `needsBody`, `frame` may be only its beginning. */
export function screen(source: FaultSource, frame: Buffer, site: Site, bytes = frame.length): Plan | Promise<Plan> {
  const { interest } = source;
  const decoded = decode(frame, interest);
  if (decoded === null || site.isNode?.(decoded.header.clientId)) return { kind: 'serve', frame };
  const { api, header, body } = decoded;
  const seen: SeenRequest = {
    broker: site.broker,
    connection: site.connection,
    api: api.name,
    apiVersion: header.apiVersion,
    correlationId: header.correlationId,
    clientId: header.clientId,
    bytes,
    subjects: body === undefined ? [] : subjectsOf(api, header.apiVersion, body, site.topicNameOf),
    transactionalIds: body === undefined ? [] : transactionalIdsOf(body),
  };
  // An incremental fetch omits its partitions (KIP-227). While a rule needs them, the client gets no fetch session.
  const declinesSession = api.key === Fetch.key && interest.rules.some((rule) => needsPartitions(rule, seen));
  const isIncremental = declinesSession && (body!.sessionEpoch as number) > 0;
  const isMatch = !isIncremental && interest.rules.some((rule) => matches(rule, seen));
  if (!isMatch && interest.recording !== 'off') source.record(seen, body);
  if (isIncremental) return respond(api, header, { errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND });
  if (declinesSession) frame = frameOf(api, header, { ...body, sessionEpoch: SESSIONLESS_EPOCH });
  if (!isMatch) return { kind: 'serve', frame };

  const outcome = source.decide(seen, { body, whenClosed: (listener) => site.whenClosed(listener) });
  if (!(outcome instanceof Promise)) return planFor(outcome, frame, site);
  const kept = Buffer.from(frame);
  return outcome.then((settled) => planFor(settled, kept, site));
}

function needsPartitions(rule: Rule, request: SeenRequest): boolean {
  const { topic, partition, ...others } = rule;
  return (topic !== undefined || partition !== undefined || rule.action === 'error') && matches(others, request);
}

function planFor(outcome: Outcome, frame: Buffer, site: Site): Plan {
  if (outcome.action === 'pass') return { kind: 'serve', frame };
  if (outcome.action === 'drop-request') return { kind: 'stall' };
  if (outcome.action !== 'drop-response' && outcome.action !== 'error') return { kind: 'close' };
  const { api, header, body } = decode(frame, { rules: [], recording: 'full' })!;
  const isOneWay = api.key === Produce.key && body!.acks === 0;
  if (outcome.action === 'drop-response') {
    return isOneWay ? { kind: 'serve', frame } : { kind: 'serve', frame, ending: outcome.close ? 'close' : 'stall' };
  }
  if (api.key === ApiVersions.key && outcome.error === 'UNSUPPORTED_VERSION') {
    return { kind: 'respond', parts: unsupportedApiVersions(header.correlationId) };
  }
  const failure = failureOf(api, header.apiVersion, body!, outcome, site.topicNameOf);
  // With acks=0, Kafka reports an error by closing the connection.
  if ('response' in failure) return isOneWay ? { kind: 'close' } : respond(api, header, failure.response);
  const remainder = frameOf(api, header, failure.remainder);
  return { kind: 'serve', frame: remainder, ...(isOneWay ? { ending: 'close' } : { amend: failure.amend }) };
}

function decode(
  frame: Buffer,
  interest: FaultInterest,
): { readonly api: Api; readonly header: RequestHeader; readonly body: Body | undefined } | null {
  const api = clientApiOf(frame.readInt16BE(0));
  const version = frame.readInt16BE(2);
  if (api === undefined || version < api.request.versionMin || version > api.request.versionMax) return null;
  const reader = new Reader(frame);
  reader.elementsLeft = ELEMENTS_MAX;
  try {
    const header = readRequestHeader(reader, () => requestHeaderVersion(api, version));
    return { api, header, body: needsBody(interest, api) ? api.request.read(reader, version) : undefined };
  } catch (error) {
    if (error instanceof WireError) return null;
    throw error;
  }
}

function respond(api: Api, { apiVersion, correlationId }: RequestHeader, response: Body): Plan {
  return { kind: 'respond', parts: encodeResponse(api, apiVersion, correlationId, response) };
}

function frameOf(api: Api, { apiVersion, correlationId, clientId }: RequestHeader, request: Body): Buffer {
  return joinFrame(encodeRequest(api, apiVersion, correlationId, clientId, request));
}
