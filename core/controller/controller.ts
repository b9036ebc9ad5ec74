import type { Clock } from '../ports/clock.ts';
import type { Random } from '../ports/random.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { type AclFilter, createAcls, type DeletedAcls, deleteAcls } from './acl-decisions.ts';
import type { Acl } from './acls.ts';
import { type AlteredPartitions, alterPartitions, type PartitionsToAlter } from './alter-partition-decisions.ts';
import { type UncleanAllowed, uncleanAllowed } from './broker-facts.ts';
import { type AlteredResource, alterConfigs, type BrokerConfigRules, type ResourceChange } from './config-decisions.ts';
import type { ControllerSettings } from './controller-settings.ts';
import { ControllerTasks } from './controller-tasks.ts';
import { type Decision, type MutationGate, type Outcome, refused } from './decision.ts';
import { DecisionQueue, type MetadataLogWriter, NotControllerError } from './decision-queue.ts';
import {
  createToken,
  expireToken,
  renewToken,
  type TokenChange,
  type TokenOutcome,
  type TokenSettings,
  type TokenToCreate,
} from './delegation-tokens.ts';
import { type AssignedDirectories, assignReplicasToDirs, type DirectoriesToAssign } from './directory-decisions.ts';
import {
  balanceLeaders,
  type ElectedTopic,
  type ElectionType,
  electLeaders,
  electUncleanLeaders,
  type TopicPartitions,
} from './election.ts';
import { MIN_IN_SYNC } from './eligible-leaders.ts';
import { type FeatureUpdate, featureRecords, type SupportedFeature, updateFeatures } from './feature-decisions.ts';
import {
  fenceBroker,
  type Heartbeat,
  type HeartbeatResult,
  heartbeat,
  refusedHeartbeat,
} from './heartbeat-decisions.ts';
import { type FormerController, Heartbeats } from './heartbeats.ts';
import type { ClusterImage } from './image.ts';
import { type AlteredQuotas, alterClientQuotas, type QuotaAlteration } from './quota-decisions.ts';
import { type PartitionToReassign, type ReassignedPartition, reassignPartitions } from './reassignment-decisions.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';
import {
  type BrokerToRegister,
  type ControllerToRegister,
  type RegisteredBroker,
  registerBroker,
  registerController,
  unregisterBroker,
} from './registration-decisions.ts';
import { type AlteredUser, alterScramCredentials, type ScramDeletion, type ScramUpsertion } from './scram-decisions.ts';
import {
  type CreatedTopic,
  createPartitions,
  createTopics,
  type DeletedTopic,
  type Draws,
  deleteTopics,
  type TopicDefaults,
  type TopicToCreate,
  type TopicToDelete,
  type TopicToGrow,
} from './topic-decisions.ts';

/**
 * This node's controller, which is active while the node leads the metadata quorum. It runs a pure decision, waits
 * until its records are committed and replayed into the image, and then responds. It also tracks broker sessions.
 *
 * Invariant: decisions are serialized, and each sees the records of the previous one.
 *
 * If the node is not the leader, or loses leadership before the commit, requests from nodes get NOT_CONTROLLER and
 * client requests reject with NotControllerError. The sender then retries with the new controller.
 */
interface ControllerOptions {
  readonly image: ClusterImage;
  readonly log: MetadataLogWriter;
  readonly clock: Clock;
  readonly random: Random;
  readonly rules: BrokerConfigRules;
  /** Null skips the cluster id check. Used when the only broker is this node. */
  readonly clusterId: string | null;
  readonly settings: ControllerSettings;
  /** This node is a standalone broker. */
  readonly isAlone?: boolean;
  readonly onProblem?: (message: string) => void;
}

/** Kafka's block size for producer ids. */
const PRODUCER_ID_BLOCK = 1000;
const PRODUCER_ID_MAX = Number.MAX_SAFE_INTEGER;

export interface ProducerIdBlock {
  readonly first: number;
  readonly count: number;
}

export class Controller {
  private readonly image: ClusterImage;
  private readonly log: MetadataLogWriter;
  private readonly clock: Clock;
  private readonly clusterId: string | null;
  private readonly isAlone: boolean;
  private readonly rules: BrokerConfigRules;
  private readonly uncleanAllowed: UncleanAllowed;
  private readonly newId: () => string;
  private readonly draws: Draws;
  private readonly heartbeats: Heartbeats;
  private readonly tasks: ControllerTasks;
  private readonly queue: DecisionQueue;
  private readonly onProblem: (message: string) => void;

  constructor(options: ControllerOptions) {
    const { image, clock, random, rules, settings } = options;
    this.image = image;
    this.log = options.log;
    this.clock = clock;
    this.clusterId = options.clusterId;
    this.isAlone = options.isAlone ?? false;
    this.rules = rules;
    this.uncleanAllowed = uncleanAllowed(image, rules);
    this.onProblem = options.onProblem ?? (() => {});
    this.newId = newId.bind(null, random);
    this.draws = { topicId: this.newId, integer: (bound) => random.integer(bound) };
    this.heartbeats = new Heartbeats(settings.brokerSessionTimeoutMs);
    this.queue = new DecisionQueue(options.log, () => this.tasks.appended());
    this.tasks = new ControllerTasks(clock, settings, {
      nextExpiryMs: () => this.heartbeats.nextExpiryMs(image, clock.monotonic()),
      renewSessions: () => this.renewSessions(),
      fenceSilentBrokers: () => this.fenceSilentBrokers(),
      balanceLeaders: () => this.byItself(() => balanceLeaders(image)),
      electUncleanLeaders: () => this.byItself(() => electUncleanLeaders(image, this.uncleanAllowed)),
      writeNoOp: () => this.byItself(() => ({ records: [{ kind: 'noOp' }], response: undefined })),
    });
  }

  get isActive(): boolean {
    return this.queue.isActive;
  }

  /** Called when the node leads the quorum and has replayed all committed records. `former` is the previous leader. */
  activate(former: FormerController | null = null): void {
    this.queue.open();
    this.heartbeats.activate(this.image, this.clock.monotonic(), former);
    this.tasks.start();
  }

  /** Pending requests are rejected. */
  deactivate(): void {
    this.queue.close();
    this.tasks.stop();
  }

  /**
   * Writes the first records of a new cluster. `others` are those it was formatted with; their feature levels override
   * `features`.
   */
  bootstrap(
    features: ReadonlyMap<string, number>,
    others: () => readonly NewMetadataRecord[] = () => [],
  ): Promise<void> {
    return this.commit(() => {
      // The levels of an existing cluster change only through UpdateFeatures, never through a software upgrade.
      if (this.image.features.size > 0) return { records: [], response: undefined };
      const levels = new Map(features);
      const formatted = others();
      for (const each of formatted) if (each.kind === 'featureLevel') levels.set(each.name, each.featureLevel);
      const records = featureRecords(this.image, levels, this.rules.valueOf(MIN_IN_SYNC));
      records.push(...formatted.filter(({ kind }) => kind !== 'featureLevel'));
      return { records, response: undefined };
    });
  }

  /**
   * Registers a new broker incarnation, which starts fenced. Its old partitions get other leaders, or stay offline
   * until it is unfenced.
   */
  registerBroker(broker: BrokerToRegister): Promise<RegisteredBroker> {
    const { brokerId } = broker;
    const registered = this.queue.commit(
      () =>
        registerBroker(this.image, this.uncleanAllowed, broker, {
          clusterId: this.clusterId,
          nextEpoch: this.log.logEndOffset,
          hasSession: this.heartbeats.hasSession(brokerId, this.clock.monotonic()),
          isAlone: this.isAlone,
        }),
      {
        whenCommitted: ({ errorCode, brokerEpoch }) => {
          if (errorCode === 0) this.heartbeats.heard(brokerId, brokerEpoch, this.clock.monotonic());
        },
      },
    );
    return orNotController(registered, (outcome) => ({ ...outcome, brokerEpoch: -1 }));
  }

  /** Renews a broker's session, applies the state that it requests, and returns its resulting state. */
  heartbeat(request: Heartbeat): Promise<HeartbeatResult> {
    const { brokerId, brokerEpoch } = request;
    // Renew immediately, so that a backlog of decisions does not expire the session.
    if (this.isActive && this.image.brokers.get(brokerId)?.brokerEpoch === brokerEpoch) {
      this.heartbeats.heard(brokerId, brokerEpoch, this.clock.monotonic());
    }
    const decided = this.queue.commit(
      (isContinued) =>
        heartbeat(this.image, this.uncleanAllowed, request, {
          lowestActiveOffset: this.heartbeats.lowestActiveOffset(this.image),
          shutdownOffset: this.heartbeats.shutdownOffset(brokerId),
          isContinued,
        }),
      { whenCommitted: (answer, lastOffset) => this.noteHeartbeat(request, answer, lastOffset) },
    );
    return orNotController(decided, ({ errorCode }) => refusedHeartbeat(errorCode));
  }

  private noteHeartbeat(request: Heartbeat, answer: HeartbeatResult, lastOffset: number | null): void {
    const { brokerId, currentMetadataOffset } = request;
    if (answer.errorCode !== 0) return;
    this.heartbeats.applied(brokerId, currentMetadataOffset);
    if (answer.shouldShutDown) this.heartbeats.forget(brokerId);
    if (answer.isFenced || this.image.brokers.get(brokerId)?.isInControlledShutdown !== true) return;
    // All active brokers must learn the new leaders first. For moves by a previous controller, only the log end is a
    // safe bound.
    const isKnown = this.heartbeats.shutdownOffset(brokerId) !== null;
    if (lastOffset === null && isKnown) return;
    this.heartbeats.setShutdownOffset(brokerId, lastOffset ?? this.log.logEndOffset - 1);
  }

  unregisterBroker(brokerId: number): Promise<Outcome> {
    return this.queue.commit(() => unregisterBroker(this.image, this.uncleanAllowed, brokerId), {
      whenCommitted: ({ errorCode }) => {
        if (errorCode === 0) this.heartbeats.forget(brokerId);
      },
    });
  }

  registerController(controller: ControllerToRegister): Promise<Outcome> {
    return orNotController(
      this.commit(() => registerController(controller)),
      (outcome) => outcome,
    );
  }

  /** Handles AlterPartition. */
  alterPartitions(request: PartitionsToAlter): Promise<AlteredPartitions> {
    return orNotController(
      this.commit(() => alterPartitions(this.image, this.uncleanAllowed, request)),
      ({ errorCode }) => ({ errorCode, topics: [] }),
    );
  }

  electLeaders(type: ElectionType, partitions: readonly TopicPartitions[] | null): Promise<readonly ElectedTopic[]> {
    return this.commit(() => electLeaders(this.image, type, partitions));
  }

  reassignPartitions(
    partitions: readonly PartitionToReassign[],
    options: { readonly allowReplicationFactorChange: boolean },
  ): Promise<readonly ReassignedPartition[]> {
    const { allowReplicationFactorChange } = options;
    return this.commit(() =>
      reassignPartitions(this.image, this.uncleanAllowed, partitions, allowReplicationFactorChange),
    );
  }

  updateFeatures(
    controllerId: number,
    supported: readonly SupportedFeature[],
    updates: readonly FeatureUpdate[],
    options: { readonly validateOnly: boolean },
  ): Promise<Outcome> {
    return this.commit(
      () => updateFeatures(this.image, controllerId, supported, updates, this.rules.valueOf(MIN_IN_SYNC)),
      options.validateOnly,
    );
  }

  /** Handles AssignReplicasToDirs. */
  assignReplicasToDirs(request: DirectoriesToAssign): Promise<AssignedDirectories> {
    return orNotController(
      this.commit(() => assignReplicasToDirs(this.image, this.uncleanAllowed, request)),
      ({ errorCode }) => ({ errorCode, directories: [] }),
    );
  }

  createTopics(
    topics: readonly TopicToCreate[],
    defaults: TopicDefaults,
    options: { readonly validateOnly: boolean; readonly mutations?: MutationGate },
  ): Promise<readonly CreatedTopic[]> {
    const { validateOnly, mutations } = options;
    const complete = { ...defaults, inherited: this.rules.inheritedByTopics };
    return this.commit(() => createTopics(this.image, topics, complete, this.draws, mutations), validateOnly);
  }

  deleteTopics(topics: readonly TopicToDelete[], mutations?: MutationGate): Promise<readonly DeletedTopic[]> {
    return this.commit(() => deleteTopics(this.image, topics, mutations));
  }

  createPartitions(
    topics: readonly TopicToGrow[],
    options: { readonly validateOnly: boolean; readonly mutations?: MutationGate },
  ): Promise<readonly (Outcome & { readonly name: string })[]> {
    const { validateOnly, mutations } = options;
    return this.commit(() => createPartitions(this.image, topics, this.draws, mutations), validateOnly);
  }

  async alterConfigs(
    resources: readonly ResourceChange[],
    mode: 'incremental' | 'replace',
    options: { readonly validateOnly: boolean },
  ): Promise<readonly AlteredResource[]> {
    const altered = await this.commit(
      () => alterConfigs(this.image, resources, this.rules, mode),
      options.validateOnly,
    );
    // The change may have enabled unclean election for an offline partition.
    if (!options.validateOnly) await this.byItself(() => electUncleanLeaders(this.image, this.uncleanAllowed));
    return altered;
  }

  alterClientQuotas(
    alterations: readonly QuotaAlteration[],
    options: { readonly validateOnly: boolean },
  ): Promise<readonly AlteredQuotas[]> {
    return this.commit(() => alterClientQuotas(this.image.clientQuotas, alterations), options.validateOnly);
  }

  alterScramCredentials(
    deletions: readonly ScramDeletion[],
    upsertions: readonly ScramUpsertion[],
  ): Promise<readonly AlteredUser[]> {
    return this.commit(() => alterScramCredentials(this.image.scramCredentials, deletions, upsertions));
  }

  createToken(settings: TokenSettings, wish: TokenToCreate): Promise<TokenOutcome> {
    const drawn = { tokenId: this.newId(), nowMs: this.clock.now() };
    return this.commit(() => createToken(this.image.delegationTokens, settings, wish, drawn));
  }

  renewToken(settings: TokenSettings, change: TokenChange): Promise<TokenOutcome> {
    return this.commit(() => renewToken(this.image.delegationTokens, settings, change, this.clock.now()));
  }

  expireToken(settings: TokenSettings, change: TokenChange): Promise<TokenOutcome> {
    return this.commit(() => expireToken(this.image.delegationTokens, settings, change, this.clock.now()));
  }

  createAccessRules(rules: readonly Acl[]): Promise<readonly Outcome[]> {
    return this.commit(() => createAcls(this.image.accessRules, rules, this.newId));
  }

  deleteAccessRules(filters: readonly AclFilter[]): Promise<readonly DeletedAcls[]> {
    return this.commit(() => deleteAcls(this.image.accessRules, filters));
  }

  /** Allocates a block of producer ids. The epoch is omitted for the broker on this node. */
  allocateProducerIds(
    brokerId: number,
    brokerEpoch?: number,
  ): Promise<ProducerIdBlock & { readonly errorCode: number }> {
    const none = (errorCode: number) => ({ errorCode, first: 0, count: 0 });
    const allocated = this.commit<ProducerIdBlock & { readonly errorCode: number }>(() => {
      const first = this.image.nextProducerId;
      const epoch = this.image.brokers.get(brokerId)?.brokerEpoch ?? -1;
      if (brokerEpoch !== undefined && (epoch !== brokerEpoch || epoch === -1)) {
        return { records: [], response: none(ErrorCode.STALE_BROKER_EPOCH) };
      }
      if (first > PRODUCER_ID_MAX - PRODUCER_ID_BLOCK) {
        return { records: [], response: none(ErrorCode.UNKNOWN_SERVER_ERROR) };
      }
      const nextProducerId = first + PRODUCER_ID_BLOCK;
      return {
        records: [{ kind: 'producerIds', brokerId, brokerEpoch: epoch, nextProducerId }],
        response: { errorCode: 0, first, count: PRODUCER_ID_BLOCK },
      };
    });
    return orNotController(allocated, ({ errorCode }) => none(errorCode));
  }

  private commit<Response>(decide: () => Decision<Response>, validateOnly = false): Promise<Response> {
    return this.queue.commit(decide, { validateOnly });
  }

  /** Runs a background decision. If this node is no longer the controller, the next one makes it. */
  private async byItself(decide: () => Decision<unknown>): Promise<void> {
    try {
      await this.queue.commit(decide);
    } catch (error) {
      if (!(error instanceof NotControllerError)) this.onProblem(`a controller task failed: ${String(error)}`);
    }
  }

  private renewSessions(): void {
    this.onProblem('the controller was paused: renewing all broker sessions');
    this.heartbeats.renewAll(this.clock.monotonic());
  }

  /** Fences one broker at a time, so that each decision sees the previous one. */
  private fenceSilentBrokers(): Promise<void> {
    return this.byItself(() => {
      const brokerId = this.heartbeats.silentBroker(this.image, this.clock.monotonic());
      if (brokerId === null) return { records: [], response: undefined };
      this.onProblem(`fencing broker ${brokerId}: its session expired`);
      return { ...fenceBroker(this.image, this.uncleanAllowed, brokerId), isPartial: true };
    });
  }
}

/** Converts NotControllerError into a NOT_CONTROLLER response. */
async function orNotController<Response>(
  decided: Promise<Response>,
  refusal: (outcome: Outcome) => Response,
): Promise<Response> {
  try {
    return await decided;
  } catch (error) {
    if (!(error instanceof NotControllerError)) throw error;
    return refusal(refused(error.errorCode, error.message));
  }
}

/** A random id. Like Kafka, avoids ids that start with '-', which command lines would parse as options. */
export function newId(random: Random): string {
  for (;;) {
    const id = random.uuid().toString('base64url');
    if (!id.startsWith('-')) return id;
  }
}
