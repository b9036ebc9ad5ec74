/** Rewrites the responses that carry broker addresses or API versions, and learns topic ids from them. */
import type { Part } from '../../ports/network.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { Metadata } from '../../protocol/messages/03-metadata.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { apiOf } from '../../protocol/messages/all.ts';
import type { Api } from '../../protocol/schema.ts';
import { ZERO_UUID } from '../../protocol/writer.ts';
import { decodeResponse, encodeResponse, readCorrelationId } from '../../rpc/request-codec.ts';
import { BoundedMap } from '../../support/bounded-map.ts';
import type { Body } from '../request-subjects.ts';
import { type AdvertisedApi, carriesAddresses, endpointsIn, limitVersions } from './addresses.ts';
import type { BrokerRoutes } from './broker-routes.ts';
import type { Message, Translator } from './translator.ts';

/** Beyond this many topic ids, the one that was seen longest ago is forgotten. */
const TOPIC_IDS_MAX = 100_000;
/** An ApiVersions response has its error code right after the correlation id, in every version. */
const ERROR_CODE_POSITION = 4;

/** The frame to send in place of the broker's, or null to send that one. */
export type Rewritten = readonly Part[] | null;

export class ResponseRewriter {
  private readonly routes: BrokerRoutes;
  private readonly translator: Translator | undefined;
  private readonly topicNames = new BoundedMap<string, string>(TOPIC_IDS_MAX);

  constructor(routes: BrokerRoutes, translator: Translator | undefined) {
    this.routes = routes;
    this.translator = translator;
  }

  readonly topicNameOf = (topicId: string): string | undefined => this.topicNames.get(topicId);

  /** Whether the response must be passed to `rewrite`. Other responses are streamed. */
  mustSee(api: Api, version: number): boolean {
    return this.translator !== undefined || api.key === ApiVersions.key || carriesAddresses(api, version);
  }

  /** `frame` is valid only during the call. Returns a promise while a listener for a new broker opens. */
  rewrite(api: Api, version: number, frame: Buffer, amend?: (response: Body) => Body): Rewritten | Promise<Rewritten> {
    const isApiVersions = api.key === ApiVersions.key;
    if (isApiVersions && frame.readInt16BE(ERROR_CODE_POSITION) !== ErrorCode.NONE) return null;
    // Record data stays a view of the frame. The usual Produce or Fetch response has no addresses and ends here.
    const isChanged = isApiVersions || amend !== undefined || this.translator !== undefined;
    if (!isChanged && endpointsIn(decodeResponse(api, version, frame)).length === 0) return null;

    const correlationId = readCorrelationId(frame);
    const response: Message = decodeResponse(api, version, Buffer.from(frame));
    this.translator?.onResponse(api, response);
    if (isApiVersions) response.apiKeys = this.advertised(response.apiKeys as AdvertisedApi[]);
    const encode = (): Part[] => encodeResponse(api, version, correlationId, amend?.(response) ?? response);
    const opening = this.replaceAddresses(api, response);
    return opening === null ? encode() : opening.then(encode);
  }

  /** Changes the response in place. Returns a promise if that must wait for a listener. */
  replaceAddresses(api: Api, response: Message): Promise<unknown> | null {
    const endpoints = endpointsIn(response);
    const opening = endpoints.flatMap((endpoint) => {
      const { nodeId, brokerId, host, port } = endpoint;
      const address = this.routes.addressFor((nodeId ?? brokerId)!, { host, port });
      if (address instanceof Promise) return address.then((opened) => Object.assign(endpoint, opened));
      Object.assign(endpoint, address);
      return [];
    });
    if (api.key === Metadata.key) {
      if (endpoints.length > 0) this.routes.setLive(endpoints.map(({ nodeId }) => nodeId!));
      this.learnTopics(response.topics as { name: string | null; topicId: string }[]);
    }
    return opening.length === 0 ? null : Promise.all(opening);
  }

  private learnTopics(topics: readonly { readonly name: string | null; readonly topicId: string }[]): void {
    for (const { name, topicId } of topics) if (name && topicId !== ZERO_UUID) this.topicNames.set(topicId, name);
  }

  private advertised(apis: readonly AdvertisedApi[]): AdvertisedApi[] {
    const allowed = apis.filter(({ apiKey }) => {
      const api = apiOf(apiKey);
      return (
        this.translator === undefined || (api !== undefined && this.translator.allows(api, api.request.versionMax))
      );
    });
    return limitVersions(allowed, (api) => this.mustSee(api, api.request.versionMax));
  }
}
