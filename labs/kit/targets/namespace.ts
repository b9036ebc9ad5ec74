/**
 * Confines a lab to its own namespace on an external cluster, as the translator of a Kafka proxy.
 *
 *     lab's client ── "orders" ──▶ proxy on 127.0.0.1 ── "mqlab-1f3a9c0b7d42-orders" ──▶ broker
 *
 * Invariants:
 * - Every topic, group and transactional id gets the run's prefix, whichever client, thread or process sent it.
 * - Responses list only the run's resources.
 * - A resource is recorded in `ClusterResources` before the request that creates it is forwarded.
 */
import type { ClusterResources } from '@mqlab/bench/common/cleanup/cluster-resources.ts';
import type { Message, Translator } from '@mqlab/core/faults/proxy/translator.ts';
import { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import { CreateTopics } from '@mqlab/core/protocol/messages/19-create-topics.ts';
import { apiOf } from '@mqlab/core/protocol/messages/all.ts';
import type { RequestOf, ResponseOf } from '@mqlab/core/protocol/schema.ts';
import { API_RULES, addPrefix, stripPrefix } from './namespace-rules.ts';

/** Older versions always create missing topics. */
const METADATA_VERSION_MIN = 4;
const CREATES_GROUP = ['JoinGroup', 'OffsetCommit', 'TxnOffsetCommit', 'ConsumerGroupHeartbeat'];

/** `onRejected` is called when a client sends a request that labs may not send. */
export function namespaceTranslator(resources: ClusterResources, onRejected: (error: Error) => void): Translator {
  return {
    allows: ({ key }, version) => API_RULES.has(key) && (key !== Metadata.key || version >= METADATA_VERSION_MIN),
    onRejected: (apiKey, version) => {
      const name = apiOf(apiKey)?.name ?? `API ${apiKey}`;
      onRejected(new Error(`A lab may not send ${name} v${version} to an external cluster`));
    },
    onRequest: (api, request, response) => {
      addPrefix(API_RULES.get(api.key)!, request, resources.prefix);
      if (CREATES_GROUP.includes(api.name)) resources.trackGroup(request.groupId as string);
      if (api.name === 'InitProducerId' && request.transactionalId !== null) {
        resources.trackTransactionalId(request.transactionalId as string);
      }
      if (api.key === CreateTopics.key) trackCreation(resources, request as RequestOf<typeof CreateTopics>, response);
    },
    onResponse: (api, response) => stripPrefix(API_RULES.get(api.key)!, response, resources.prefix),
  };
}

function trackCreation(
  resources: ClusterResources,
  { topics, validateOnly }: RequestOf<typeof CreateTopics>,
  response: () => Promise<Message>,
): void {
  const names = validateOnly ? [] : topics.map(({ name }) => name);
  resources.checkCreation(names);
  // Without a response the topics stay recorded, and the client loses its connection.
  resources.trackCreation(names, () => response() as Promise<ResponseOf<typeof CreateTopics>>).catch(() => {});
}
