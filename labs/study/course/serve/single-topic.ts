/**
 * The topic APIs for a program with only one log.
 *
 * Invariant: at most one topic is ever created, with one partition. Requests that can create one run one at a time.
 */
import { type Handler, handlerOf } from '@mqlab/core/broker/dispatch/handler.ts';
import { metadataHandler } from '@mqlab/core/broker/handlers/03-metadata.ts';
import { createTopicsHandler } from '@mqlab/core/broker/handlers/19-create-topics.ts';
import type { ClusterImage } from '@mqlab/core/controller/image.ts';
import { isInternalTopic } from '@mqlab/core/controller/topic-name.ts';
import { errorResponseWith, type Problem } from '@mqlab/core/protocol/error-responses.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import { CreateTopics } from '@mqlab/core/protocol/messages/19-create-topics.ts';
import { DeleteTopics } from '@mqlab/core/protocol/messages/20-delete-topics.ts';
import { CreatePartitions } from '@mqlab/core/protocol/messages/37-create-partitions.ts';
import { MESSAGES, type Report } from './messages.ts';

export function singleTopicHandlers(report: Report): Handler[] {
  let last: Promise<unknown> = Promise.resolve();
  const serialized = ({ api, handle }: Handler): Handler => ({
    api,
    handle: (...call) => (last = last.catch(() => {}).then(() => handle(...call))),
  });
  const reject = (image: ClusterImage): Problem => {
    const message = MESSAGES.singleLog(topicOf(image));
    report(message);
    return { errorCode: ErrorCode.POLICY_VIOLATION, errorMessage: message.en };
  };

  const metadata = handlerOf(Metadata, async (broker, request, call) => {
    if (request.topics === null || !request.allowAutoTopicCreation)
      return metadataHandler.handle(broker, request, call);
    const named = request.topics.filter(({ name }) => name && !isInternalTopic(name));
    const only = topicOf(broker.image) ?? named[0]?.name;
    const others = new Set(named.filter(({ name }) => name !== only));
    const topics = request.topics.filter((each) => !others.has(each));
    const response = await metadataHandler.handle(broker, { ...request, topics }, call);
    if (others.size > 0) reject(broker.image);
    // Metadata has no error message, and this is a code that producers do not retry.
    const errorCode = ErrorCode.INVALID_TOPIC_EXCEPTION;
    const rejected = [...others].map((each) => ({ ...each, errorCode, partitions: [] }));
    return { ...response, topics: [...response.topics, ...rejected] };
  });

  const createTopics = handlerOf(CreateTopics, async (broker, request, call) => {
    const small = request.topics.filter((each) => each.numPartitions <= 1 && each.assignments.length <= 1);
    const only = topicOf(broker.image) ?? small[0]?.name;
    const topics = small.filter(({ name }) => name === only);
    const response = await createTopicsHandler.handle(broker, { ...request, topics }, call);
    const others = request.topics.filter((each) => !topics.includes(each));
    return { topics: [...response.topics, ...others.map(({ name }) => ({ name, ...reject(broker.image) }))] };
  });

  const rejected = [DeleteTopics, CreatePartitions].map(
    (api): Handler => ({
      api,
      handle: ({ image }, request, { apiVersion }) => errorResponseWith(api.key, request, apiVersion, reject(image)),
    }),
  );
  return [serialized(metadata), serialized(createTopics), ...rejected];
}

function topicOf(image: ClusterImage): string | undefined {
  return [...image.topics.keys()].find((name) => !isInternalTopic(name));
}
