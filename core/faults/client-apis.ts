/** Distinguishes the requests of clients from those between nodes, to which rules never apply. */
import { ALL_APIS } from '../protocol/messages/all.ts';
import type { Api } from '../protocol/schema.ts';

const BETWEEN_NODES: ReadonlySet<string> = new Set([
  'Vote',
  'BeginQuorumEpoch',
  'EndQuorumEpoch',
  'AlterPartition',
  'Envelope',
  'FetchSnapshot',
  'BrokerRegistration',
  'BrokerHeartbeat',
  'AllocateProducerIds',
  'ControllerRegistration',
  'AssignReplicasToDirs',
  'UpdateRaftVoter',
  'InitializeShareGroupState',
  'ReadShareGroupState',
  'WriteShareGroupState',
  'DeleteShareGroupState',
  'ReadShareGroupStateSummary',
]);

/** Authentication completes before a request reaches the rules. */
const AUTHENTICATION: ReadonlySet<string> = new Set(['SaslHandshake', 'SaslAuthenticate']);

/** The APIs that a rule can match. */
export const CLIENT_APIS: readonly Api[] = ALL_APIS.filter(
  ({ name }) => !BETWEEN_NODES.has(name) && !AUTHENTICATION.has(name),
);

const BY_KEY: ReadonlyMap<number, Api> = new Map(CLIENT_APIS.map((api) => [api.key, api]));

export function clientApiOf(apiKey: number): Api | undefined {
  return BY_KEY.get(apiKey);
}
