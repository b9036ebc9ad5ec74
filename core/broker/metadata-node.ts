import { Controller } from '../controller/controller.ts';
import { type ControllerSettings, IDLE_CONTROLLER } from '../controller/controller-settings.ts';
import type { ClusterImage } from '../controller/image.ts';
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
  type NewMetadataRecord,
} from '../controller/records/metadata-record.ts';
import type { Log } from '../log/log.ts';
import { LogDirectoryError } from '../log/log-directory.ts';
import { addressText } from '../ports/address.ts';
import type { Clock } from '../ports/clock.ts';
import type { Files } from '../ports/files.ts';
import type { Address } from '../ports/network.ts';
import type { Ports } from '../ports/ports.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import { quorumSettingsOf } from '../quorum/quorum-settings.ts';
import type { LeaderAndEpoch } from '../quorum/raft-events.ts';
import type { CommittedBatch } from '../quorum/state-machine.ts';
import { NodeLinks } from '../rpc/node-links.ts';
import { readBootstrapFile } from './bootstrap-file.ts';
import type { Caller } from './caller.ts';
import { brokerConfigRules } from './config/alterations.ts';
import type { BrokerConfig } from './config/broker-config.ts';
import type { EndPoint } from './config/listeners.ts';
import {
  advertisedControllerListenersOf,
  bootstrapServersOf,
  controllerListenerNameOf,
  defaultControllerHostOf,
  isStandalone,
  votersOf,
} from './config/quorum-config.ts';
import type { Settings } from './config/settings.ts';
import { ControllerGateway } from './controller-link/controller-gateway.ts';
import { frameOf } from './controller-link/envelope.ts';
import { LeaderWatch } from './controller-link/leader-watch.ts';
import { VoterChanges } from './controller-link/voter-changes.ts';
import { VoterUpkeep } from './controller-link/voter-upkeep.ts';
import { Dispatch } from './dispatch/dispatch.ts';
import { FINALIZED_FEATURES } from './features.ts';
import { CONTROLLER_GUARDS } from './guards/all.ts';
import { guarded } from './guards/guard.ts';
import { CONTROLLER_HANDLERS, UNADVERTISED_APIS } from './handlers/all.ts';
import { type LogHolder, type LogView, logView } from './node-view.ts';
import { aloneWarning, quorumProblem, staticVotersOf } from './quorum-start.ts';
import { Quotas } from './quotas/quotas.ts';
import { THIS_NODE } from './security/authorizer.ts';
import { authorizerOf } from './security/authorizer-config.ts';
import { nodeSecurity } from './security/node-security.ts';
import type { NodeServices } from './services.ts';
import { ClientInformation } from './telemetry/client-information.ts';
import type { BrokerMetrics } from './telemetry/metrics.ts';

/**
 * The components of every node, whatever its roles: the quorum member, the metadata image, the controller (active while
 * this node leads the quorum), and the gateway to the active controller.
 *
 * Invariant: the image holds exactly the records below `quorum.lastAppliedOffset`. Listeners are notified after a
 * change is complete.
 */
interface MetadataNodeParts {
  readonly ports: Ports;
  readonly config: BrokerConfig;
  readonly settings: Settings;
  readonly image: ClusterImage;
  readonly metrics: BrokerMetrics;
  readonly clusterId: string;
  /** The id of the directory that holds the metadata log. */
  readonly directoryId: string;
  readonly logDir: string;
  readonly isClean: boolean;
  readonly onProblem: (message: string) => void;
  /** This node's own controller endpoints. */
  readonly endPoints: () => readonly EndPoint[];
  /** The metadata can no longer be stored or applied: this node must shut down. */
  readonly onFatal: (error: unknown) => void;
}

const LOOPBACK = { host: '127.0.0.1', port: 0 };
/** The caller of requests from this node to its own controller. */
const SELF: Caller = { remote: LOOPBACK, local: LOOPBACK, principal: THIS_NODE, whenClosed: () => () => {} };
/** The fixed id that Kafka uses. */
const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const OWN_LISTENER = 'CONTROLLER';

export class MetadataNode {
  readonly image: ClusterImage;
  readonly quorum: MetadataQuorum;
  readonly controller: Controller;
  readonly gateway: ControllerGateway;
  readonly services: NodeServices;
  readonly dispatch: Dispatch<NodeServices>;
  private readonly clock: Clock;
  private readonly files: Files;
  private readonly logDir: string;
  private readonly links: NodeLinks;
  private readonly onProblem: (message: string) => void;
  private readonly isAlone: boolean;
  /** The periodic tasks of a node without static voters. */
  private readonly tasks: (LeaderWatch | VoterUpkeep)[] = [];
  /** A live view of the local metadata log. */
  readonly view: LogView;
  private isTold = false;
  private wasLoaded = false;
  private asked = 0;
  private readonly listeners = new Set<() => void>();
  private controllerKnown: (problem?: string) => void = () => {};
  /** Resolves when an active controller is first known, or with the error that prevents this node from finding one. */
  readonly whenControllerKnown = new Promise<string | undefined>((resolve) => {
    this.controllerKnown = resolve;
  });

  constructor(parts: MetadataNodeParts) {
    const { ports, config, settings, image, clusterId, directoryId } = parts;
    const { clock, random, files } = ports;
    const { nodeId } = config;
    this.image = image;
    this.clock = clock;
    this.files = files;
    this.logDir = parts.logDir;
    this.onProblem = parts.onProblem;
    const toControllers = nodeSecurity(ports, settings, 'controllers');
    const timeoutMs = config.number('controller.socket.timeout.ms');
    const linksBy = (addressOf: (id: number) => Address | null): NodeLinks =>
      new NodeLinks(toControllers.ports, {
        login: toControllers.login,
        clientId: `mqlab-node-${nodeId}`,
        addressOf,
        requestTimeoutMs: timeoutMs,
      });
    this.links = linksBy((id) => this.quorum.addresses.addressOf(id));
    const listenerName = controllerListenerNameOf(config);
    const boundPort = (name: string): number => parts.endPoints().find((each) => each.name === name)?.port ?? 0;
    const isAlone = isStandalone(config);
    this.isAlone = isAlone;
    this.quorum = MetadataQuorum.open({
      clock,
      random,
      files,
      logDir: parts.logDir,
      isClean: parts.isClean,
      nodeId,
      clusterId,
      directoryId,
      voters: staticVotersOf(files, config, parts.logDir, clusterId),
      bootstrapServers: isAlone ? [] : bootstrapServersOf(config, { withoutItself: true }),
      listenerName,
      defaultHost: defaultControllerHostOf(config, ports.environment),
      listeners: advertisedControllerListenersOf(config).map((each) => ({
        ...each,
        port: each.port || boundPort(each.name),
      })),
      settings: quorumSettingsOf((name) => config.number(name)),
      send: async (peer, api, body, options) => {
        const answer = await this.links.send(peer, api, body, options);
        if ((answer as { errorCode?: number }).errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) this.isStranger(peer);
        return answer;
      },
      stateMachine: {
        apply: (batch) => this.apply(batch),
        reset: () => this.image.reset(),
        snapshot: () => this.snapshot(),
        leaderChanged: (leader, isLeader) => this.leaderChanged(leader, isLeader),
      },
      onProblem: parts.onProblem,
      onFatal: (error) => {
        // Another node becomes the active controller and takes over the leadership of partitions.
        if (!isAlone) this.controller.deactivate();
        parts.onFatal(error);
      },
    });
    const { quorum } = this;
    const problem = quorumProblem(config, quorum);
    if (problem !== null) {
      quorum.abandon();
      throw new LogDirectoryError(problem);
    }
    const log = new MetadataLogHolder(quorum, nodeId);
    this.view = logView(log);
    this.controller = new Controller({
      image,
      log,
      clock,
      random,
      clusterId,
      rules: brokerConfigRules(settings),
      settings: controllerSettingsOf(config, isAlone),
      isAlone,
      onProblem: parts.onProblem,
    });
    const { controller } = this;
    this.gateway = new ControllerGateway({
      timeoutMs,
      clock,
      nodeId,
      isAlone,
      leader: () => this.leaderToAsk(),
      isActiveHere: () => controller.isActive,
      handleHere: (frame, caller) => this.handleHere(frame, caller),
      links: this.links,
    });
    const hasStaticVoters = isAlone || votersOf(config).length > 0;
    if (!hasStaticVoters) this.tasks.push(new LeaderWatch(clock, quorum, parts.onProblem));
    if (!hasStaticVoters && config.isController) {
      const joinsAutomatically = config.boolean('controller.quorum.auto.join.enable');
      this.tasks.push(
        new VoterUpkeep({ ...parts, clock, random, nodeId, quorum, gateway: this.gateway, joinsAutomatically }),
      );
    }
    const linksTo = (address: Address): NodeLinks => linksBy(() => address);
    this.services = {
      nodeId,
      clusterId,
      clock,
      config,
      settings,
      image,
      controller,
      quorum,
      gateway: this.gateway,
      voterChanges: new VoterChanges({ clock, clusterId, quorum, listenerName, linksTo }),
      controllers: () => {
        const [own] = parts.endPoints();
        if (isAlone) return own === undefined ? [] : [{ nodeId, ...own }];
        return [...new Set([...quorum.voters.ids, quorum.leader.leaderId])].flatMap((id) => {
          const address = id < 0 ? null : quorum.addresses.addressOf(id);
          return address === null ? [] : [{ name: listenerName, nodeId: id, ...address }];
        });
      },
      handleForwarded: async (frame, from) => this.dispatch.handle(frame, from, OWN_LISTENER),
      authorizer: authorizerOf(config, image.accessRules, {
        isLoaded: () => this.isLoaded,
        onProblem: parts.onProblem,
      }),
      quotas: new Quotas(clock, image.clientQuotas, config),
      clientInformation: new ClientInformation(),
      metrics: parts.metrics,
      tlsProblem: ports.network.tlsProblem ?? null,
      onLog: parts.onProblem,
      apis: CONTROLLER_HANDLERS.filter(({ api }) => !UNADVERTISED_APIS.has(api.key)).map(({ api }) => api),
    };
    this.dispatch = new Dispatch(
      this.services,
      guarded(CONTROLLER_HANDLERS, CONTROLLER_GUARDS, this.services.authorizer),
    );
  }

  start(): void {
    const warning = aloneWarning(this.services.config, this.quorum);
    if (warning !== null) this.onProblem(warning);
    this.quorum.start();
    for (const task of this.tasks) task.start();
  }

  /** After its log fails, this node no longer learns the leader, so it tries the voters in turn. */
  private leaderToAsk(): LeaderAndEpoch {
    const { leader, isEnded } = this.quorum;
    if (!isEnded) return leader;
    const others = this.quorum.voters.except(this.services.nodeId);
    if (others.length === 0) return leader;
    return { ...leader, leaderId: others[this.asked++ % others.length]! };
  }

  /** Called when a voter reports that this node's cluster id differs from its own. */
  private isStranger(voter: number): void {
    const { clusterId } = this.services;
    const name = voter >= 0 ? voter : addressText(this.quorum.addresses.addressOf(voter)!);
    const text = `INCONSISTENT_CLUSTER_ID: controller ${name} does not belong to cluster ${clusterId}; cluster.id in meta.properties of log.dirs must match the controller's. Format an empty directory with: mqlab storage format --cluster-id ID --config FILE${voter < 0 ? ' --no-initial-controllers' : ''}`;
    if (!this.isTold) this.onProblem(text);
    this.isTold = true;
    this.controllerKnown(text);
  }

  /** Whether the image has all records that were committed when this node joined. */
  private get isLoaded(): boolean {
    const { highWatermark, lastAppliedOffset } = this.quorum;
    this.wasLoaded ||= highWatermark > 0 && lastAppliedOffset >= highWatermark;
    return this.wasLoaded;
  }

  /** Resolves when the condition holds after a change of the image, or after the timeout. */
  until(condition: () => boolean, timeoutMs = Number.POSITIVE_INFINITY): Promise<void> {
    if (condition()) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        this.listeners.delete(look);
        timer?.cancel();
        resolve();
      };
      const look = (): void => {
        if (condition()) end();
      };
      const timer = Number.isFinite(timeoutMs) ? this.clock.setTimer(timeoutMs, end) : null;
      this.listeners.add(look);
    });
  }

  /** Called after each change of the image. */
  whenReplayed(listener: () => void): void {
    this.listeners.add(listener);
  }

  /** Rejects if the metadata log could not be closed cleanly. The node is stopped either way. */
  async close(): Promise<void> {
    for (const task of this.tasks) task.stop();
    this.controller.deactivate();
    try {
      await this.quorum.close();
    } finally {
      this.links.close();
    }
  }

  /** Sends a request frame to this node's controller and returns the response frame. */
  private async handleHere(frame: Buffer, caller: Caller = SELF): Promise<Buffer> {
    const reply = await this.dispatch.handle(frame, caller, OWN_LISTENER);
    if (reply.kind !== 'send') throw new Error(`the controller did not respond: ${reply.kind}`);
    return frameOf(reply.parts);
  }

  private apply({ values }: CommittedBatch): void {
    let isChange = false;
    for (const value of values) {
      const record = decodeMetadataRecord(value);
      if (record === null || record.kind === 'noOp') continue;
      this.image.replay(record);
      isChange = true;
    }
    if (isChange) for (const listener of [...this.listeners]) listener();
  }

  private formattedWith(): NewMetadataRecord[] {
    try {
      return readBootstrapFile(this.files, this.logDir);
    } catch (error) {
      this.onProblem(
        `the cluster starts without the credentials and feature levels in bootstrap.checkpoint: ${(error as Error).message}`,
      );
      return [];
    }
  }

  private *snapshot(): Generator<Buffer> {
    for (const record of this.image.toRecords()) yield encodeMetadataRecord(record);
  }

  private leaderChanged({ leaderId, epoch }: LeaderAndEpoch, isLeader: boolean): void {
    if (!isLeader) {
      this.controller.deactivate();
      if (leaderId >= 0 && leaderId !== this.services.nodeId) this.controllerKnown();
      return;
    }
    if (!this.isAlone) this.onProblem(`controller ${leaderId} is active in epoch ${epoch}`);
    const { lastLeader } = this.quorum;
    this.controller.activate(lastLeader && { nodeId: lastLeader.leaderId, heardMs: lastLeader.heardMs });
    this.controllerKnown();
    const others = (): NewMetadataRecord[] => this.formattedWith();
    this.controller.bootstrap(FINALIZED_FEATURES, others).catch(() => {}); // If this node has lost leadership, the next controller bootstraps the cluster.
  }
}

/**
 * The metadata log, for views and for the controller. It reports this node as leader from its election on, even before
 * it has applied the whole log.
 */
class MetadataLogHolder implements LogHolder {
  readonly log: Log;
  readonly topicId = METADATA_TOPIC_ID;
  private readonly quorum: MetadataQuorum;
  private readonly nodeId: number;

  constructor(quorum: MetadataQuorum, nodeId: number) {
    this.log = quorum.metadataLog;
    this.quorum = quorum;
    this.nodeId = nodeId;
  }

  get isLeader(): boolean {
    return this.quorum.leader.leaderId === this.nodeId;
  }

  get leaderEpoch(): number {
    return this.quorum.leader.epoch;
  }

  get highWatermark(): number {
    return Math.max(0, this.quorum.highWatermark);
  }

  get logEndOffset(): number {
    return this.quorum.logEndOffset;
  }

  append(records: readonly NewMetadataRecord[]): Promise<{ readonly lastOffset: number }> {
    return this.quorum.append(records.map(encodeMetadataRecord));
  }
}

function controllerSettingsOf(config: BrokerConfig, isAlone: boolean): ControllerSettings {
  // A standalone broker has no other brokers to monitor and needs no no-op records.
  if (isAlone) return IDLE_CONTROLLER;
  const never = Number.POSITIVE_INFINITY;
  const idleMs = config.number('metadata.max.idle.interval.ms');
  return {
    brokerSessionTimeoutMs: config.number('broker.session.timeout.ms'),
    leaderImbalanceCheckIntervalMs: config.boolean('auto.leader.rebalance.enable')
      ? config.number('leader.imbalance.check.interval.seconds') * 1000
      : never,
    uncleanLeaderElectionIntervalMs: config.number('unclean.leader.election.interval.ms'),
    metadataMaxIdleIntervalMs: idleMs === 0 ? never : idleMs,
  };
}
