/** The responses that tell a client where to connect, and the API versions that the proxy may therefore advertise. */
import { apiOf } from '../../protocol/messages/all.ts';
import type { Api } from '../../protocol/schema.ts';
import type { Body } from '../request-subjects.ts';

/** A broker's address within a decoded response. The proxy overwrites it in place. */
interface Endpoint {
  readonly nodeId?: number;
  readonly brokerId?: number;
  host: string;
  port: number;
}

/**
 * By API name, the first version whose response carries addresses. DescribeQuorum is not listed: it shows the
 * listeners of controllers to operators, and no client connects to them as a result.
 */
const ADDRESSES_SINCE: Readonly<Record<string, number>> = {
  Produce: 10,
  Fetch: 16,
  Metadata: 0,
  FindCoordinator: 0,
  DescribeCluster: 0,
  ShareFetch: 0,
  ShareAcknowledge: 0,
};

export function carriesAddresses(api: Api, version: number): boolean {
  return version >= (ADDRESSES_SINCE[api.name] ?? Number.POSITIVE_INFINITY);
}

export function endpointsIn(response: Body): Endpoint[] {
  const { brokers = [], coordinators = [], nodeEndpoints = [] } = response as Record<string, Body[] | undefined>;
  const candidates = [response, ...brokers, ...coordinators, ...nodeEndpoints];
  return candidates.filter(({ host, port }) => host && (port as number) > 0) as unknown as Endpoint[];
}

export interface AdvertisedApi {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/**
 * Limits the APIs that the proxy must decode to the versions that it can. The lowest versions stay as the broker
 * reports them, because librdkafka detects features by them.
 */
export function limitVersions(apis: readonly AdvertisedApi[], mustDecode: (api: Api) => boolean): AdvertisedApi[] {
  return apis.flatMap((each) => {
    const api = apiOf(each.apiKey);
    if (api === undefined || !mustDecode(api)) return each;
    const maxVersion = Math.min(each.maxVersion, api.request.versionMax);
    return maxVersion < each.minVersion ? [] : { ...each, maxVersion };
  });
}
