import type { Controller } from '../../controller/controller.ts';
import type { MutationGate } from '../../controller/decision.ts';
import type { ClusterImage } from '../../controller/image.ts';
import type { CreatedTopic, TopicDefaults, TopicToCreate } from '../../controller/topic-decisions.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import type { ControllerGateway } from './controller-gateway.ts';
import type { TopicCreator } from './topic-creation.ts';

/**
 * Creates topics through the active controller, with this broker's own principal.
 *
 * After a creation, it waits briefly for the topic to reach this broker's metadata, so that the client can see it. It
 * does not wait long for a slow controller: the creation continues, and clients retry.
 */
interface ClusterTopicCreatorParts {
  readonly controller: Controller;
  readonly gateway: ControllerGateway;
  readonly image: ClusterImage;
  /** Resolves when the condition holds, or after the timeout. */
  readonly until: (condition: () => boolean, timeoutMs: number) => Promise<void>;
}

const TIMEOUT_MS = 10_000;
const SEEN_MS_MAX = 2_000;
/** How long a Metadata request waits for the creation of a topic. */
const PATIENCE_MS = 1_000;

export class ClusterTopicCreator implements TopicCreator {
  private readonly parts: ClusterTopicCreatorParts;

  constructor(parts: ClusterTopicCreatorParts) {
    this.parts = parts;
  }

  createTopics(
    topics: readonly TopicToCreate[],
    defaults: TopicDefaults,
    options: { readonly validateOnly: boolean; readonly mutations?: MutationGate },
  ): Promise<readonly CreatedTopic[]> {
    const late = this.parts
      .until(() => false, PATIENCE_MS)
      .then(() => Promise.reject(new Error(`the controller did not respond within ${PATIENCE_MS} ms`)));
    return Promise.race([this.create(topics, defaults, options), late]);
  }

  private async create(
    topics: readonly TopicToCreate[],
    defaults: TopicDefaults,
    options: { readonly validateOnly: boolean; readonly mutations?: MutationGate },
  ): Promise<readonly CreatedTopic[]> {
    const { controller, gateway, image, until } = this.parts;
    if (gateway.isActiveHere) return controller.createTopics(topics, defaults, options);
    const answer = await gateway.askUntil(
      CreateTopics,
      {
        topics: topics.map(({ name, partitionCount, replicationFactor, assignments, configs }) => ({
          name,
          numPartitions: partitionCount,
          replicationFactor,
          assignments,
          configs,
        })),
        timeoutMs: TIMEOUT_MS,
        validateOnly: options.validateOnly,
      },
      TIMEOUT_MS,
    );
    const { NONE, TOPIC_ALREADY_EXISTS } = ErrorCode;
    const made = answer.topics.filter(({ errorCode }) => errorCode === NONE || errorCode === TOPIC_ALREADY_EXISTS);
    await until(() => made.every(({ name }) => image.topics.has(name)), SEEN_MS_MAX);
    return answer.topics.map((each) => ({
      name: each.name,
      topicId: each.topicId,
      errorCode: each.errorCode,
      errorMessage: each.errorMessage,
      partitionCount: each.numPartitions,
      replicationFactor: each.replicationFactor,
      configs: new Map(),
    }));
  }
}
