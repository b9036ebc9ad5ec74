import { CLUSTER_METADATA_TOPIC, isInternalTopic } from '../../controller/topic-name.ts';
import { CLUSTER_NAME } from '../../protocol/acl-codes.ts';
import { problemOf } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { Metadata } from '../../protocol/messages/03-metadata.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { DeleteTopics } from '../../protocol/messages/20-delete-topics.ts';
import { CreatePartitions } from '../../protocol/messages/37-create-partitions.ts';
import { DescribeTopicPartitions } from '../../protocol/messages/75-describe-topic-partitions.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import { ZERO_UUID } from '../../protocol/writer.ts';
import type { Access } from '../security/access.ts';
import type { NodeServices } from '../services.ts';
import { changed, type Guard, guardOf } from './guard.ts';

/** Authorization of the topic APIs. No response reveals whether a topic exists if the caller may not describe it. */
const TOPIC_REFUSED = problemOf(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
const { errorCode } = TOPIC_REFUSED;

type Asked = RequestOf<typeof Metadata>['topics'];

export const TOPIC_GUARDS: readonly Guard[] = [
  guardOf(
    Metadata,
    ['DESCRIBE TOPIC', 'DESCRIBE CLUSTER', 'CREATE CLUSTER', 'CREATE TOPIC'],
    (access, request, next, call, node) => {
      const { topics: asked, includeTopicAuthorizedOperations, includeClusterAuthorizedOperations } = request;
      const isForAll = asked === null || (call.apiVersion === 0 && asked.length === 0);
      const { allowed, refused } = isForAll ? { allowed: null, refused: [] } : split(access, request, node);
      // In v0, an empty list would mean all topics.
      const isNothingLeft = allowed !== null && allowed.length === 0 && call.apiVersion === 0;
      const answer = next(isNothingLeft ? request : { ...request, topics: allowed });
      return changed(answer, ({ topics: found, ...rest }) => {
        const seen = isForAll
          ? found.filter(({ name }) => access.may('DESCRIBE TOPIC', name ?? '', false))
          : isNothingLeft
            ? []
            : found;
        return {
          ...rest,
          topics: [
            ...(includeTopicAuthorizedOperations ? seen.map((topic) => withOperations(access, topic)) : seen),
            ...refused,
          ],
          clusterAuthorizedOperations: includeClusterAuthorizedOperations
            ? access.mayOnCluster('DESCRIBE CLUSTER')
              ? access.operationsOn('CLUSTER', CLUSTER_NAME)
              : 0
            : undefined,
        };
      });
    },
    'CREATE only to auto-create topics',
  ),

  guardOf(DescribeTopicPartitions, ['DESCRIBE TOPIC'], (access, request, next, _call, { image }) => {
    const isForAll = request.topics.length === 0;
    const from = request.cursor?.topicName ?? '';
    const asked = isForAll ? [...image.topics.keys()].map((name) => ({ name })) : request.topics;
    const isAllowed = ({ name }: { readonly name: string }) => access.may('DESCRIBE TOPIC', name, !isForAll);
    const topics = asked.filter(isAllowed);
    const refused = isForAll ? [] : asked.filter((each) => each.name >= from && !isAllowed(each));
    const told = refused.map(({ name }) => ({ errorCode, name, topicId: ZERO_UUID, isInternal: false }));
    // An empty list would mean all topics.
    if (topics.length === 0) return { topics: told, nextCursor: null };
    return changed(next({ ...request, topics }), ({ topics: found, ...rest }) => ({
      ...rest,
      topics: [...found.map((topic) => withOperations(access, topic)), ...told],
    }));
  }),

  guardOf(
    CreateTopics,
    ['CREATE CLUSTER', 'CREATE TOPIC', 'DESCRIBE_CONFIGS TOPIC'],
    (access, request, next) => {
      const isTwice = twiceIn(request.topics.map(({ name }) => name));
      const { allowed, refused } = access.mayOnCluster('CREATE CLUSTER', false)
        ? { allowed: request.topics, refused: [] }
        : access.split('CREATE TOPIC', request.topics, ({ name }) =>
            isTwice(name) || name === CLUSTER_METADATA_TOPIC ? undefined : name,
          );
      return changed(next({ ...request, topics: allowed }), ({ topics, ...rest }) => ({
        ...rest,
        topics: [
          ...topics.map((topic) =>
            topic.errorCode !== ErrorCode.NONE || access.may('DESCRIBE_CONFIGS TOPIC', topic.name, false)
              ? topic
              : { ...topic, topicConfigErrorCode: errorCode, numPartitions: -1, replicationFactor: -1, configs: [] },
          ),
          ...refused.map(({ name }) => ({ name, ...TOPIC_REFUSED, numPartitions: -1, replicationFactor: -1 })),
        ],
      }));
    },
    'CREATE on either one; DESCRIBE_CONFIGS to get the configs',
  ),

  guardOf(
    DeleteTopics,
    ['DELETE CLUSTER', 'DELETE TOPIC', 'DESCRIBE TOPIC'],
    (access, request, next, call, node) => {
      if (!node.config.boolean('delete.topic.enable')) return next(request);
      if (access.mayOnCluster('DELETE CLUSTER', false)) return next(request);
      const refused: { name: string | null; topicId: string }[] = [];
      /**
       * Whether the topic is passed to the handler. A rejection includes the name only if the caller sent it or may
       * describe it.
       */
      const isLeft = (name: string | null, topicId: string): boolean => {
        const isById = name === null;
        const known = isById ? node.image.topicById(topicId)?.name : name;
        if (known === undefined) return true;
        const isSeen = access.may('DESCRIBE TOPIC', known, false);
        // A caller that may describe the topic learns that it does not exist.
        if (!isById && isSeen && !node.image.topics.has(known)) return true;
        if ((isById || isSeen) && access.may('DELETE TOPIC', known)) return true;
        refused.push({ name: isById && !isSeen ? null : known, topicId: isById ? topicId : ZERO_UUID });
        return false;
      };
      const isTwice = twiceIn(
        call.apiVersion >= 6
          ? request.topics.map(({ name, topicId }) => (name === null ? `id ${topicId}` : `name ${name}`))
          : request.topicNames,
      );
      const topics = request.topics.filter(({ name, topicId }) => {
        const isOdd = (name === null) === (topicId === ZERO_UUID);
        return isOdd || isTwice(name === null ? `id ${topicId}` : `name ${name}`) || isLeft(name, topicId);
      });
      const topicNames = request.topicNames.filter((name) => isTwice(name) || isLeft(name, ZERO_UUID));
      return changed(next({ ...request, topics, topicNames }), ({ responses, ...rest }) => ({
        ...rest,
        responses: [...responses, ...refused.map((each) => ({ ...each, ...TOPIC_REFUSED }))],
      }));
    },
    'DELETE on either one; DESCRIBE to learn that a topic does not exist',
  ),

  guardOf(CreatePartitions, ['ALTER TOPIC'], (access, request, next) => {
    const isTwice = twiceIn(request.topics.map(({ name }) => name));
    const { allowed, refused } = access.split('ALTER TOPIC', request.topics, ({ name }) =>
      isTwice(name) ? undefined : name,
    );
    return changed(next({ ...request, topics: allowed }), ({ results, ...rest }) => ({
      ...rest,
      results: [...results, ...refused.map(({ name }) => ({ name, ...TOPIC_REFUSED }))],
    }));
  }),
];

/** Splits the topics into those for the handler and error results for the rest. */
function split(
  access: Access<'DESCRIBE TOPIC' | 'CREATE CLUSTER' | 'CREATE TOPIC'>,
  request: RequestOf<typeof Metadata>,
  { image, config }: NodeServices,
) {
  const makesTopics = request.allowAutoTopicCreation && config.boolean('auto.create.topics.enable');
  const refused: { errorCode: number; name: string | null; topicId: string; isInternal: boolean }[] = [];
  const allowed = (request.topics as NonNullable<Asked>).filter(({ name, topicId }) => {
    const isById = topicId !== ZERO_UUID;
    const known = isById ? image.topicById(topicId)?.name : (name ?? undefined);
    if (known === undefined) return true;
    if (!access.may('DESCRIBE TOPIC', known)) {
      // A topic id is not secret, but the topic's name is.
      refused.push({
        errorCode,
        name: isById ? null : known,
        topicId: isById ? topicId : ZERO_UUID,
        isInternal: false,
      });
      return false;
    }
    if (isById || !makesTopics || image.topics.has(known)) return true;
    if (access.mayOnCluster('CREATE CLUSTER', false) || access.may('CREATE TOPIC', known)) return true;
    refused.push({ errorCode, name: known, topicId: ZERO_UUID, isInternal: isInternalTopic(known) });
    return false;
  });
  return { allowed, refused };
}

function withOperations<T extends { readonly name?: string | null }>(access: Access, topic: T): T {
  const { name } = topic;
  if (name === undefined || name === null) return topic;
  return { ...topic, topicAuthorizedOperations: access.operationsOn('TOPIC', name) };
}

/** The handler rejects duplicate names. */
function twiceIn(names: readonly string[]): (name: string) => boolean {
  const seen = new Set<string>();
  const twice = new Set<string>();
  for (const name of names) (seen.has(name) ? twice : seen).add(name);
  return (name) => twice.has(name);
}
