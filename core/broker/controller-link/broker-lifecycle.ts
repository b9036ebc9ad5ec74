import type { FeatureRange } from '../../controller/registration.ts';
import { type Clock, sleep, type Timer } from '../../ports/clock.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { BrokerRegistration } from '../../protocol/messages/62-broker-registration.ts';
import { BrokerHeartbeat } from '../../protocol/messages/63-broker-heartbeat.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import { RpcError } from '../../rpc/rpc-error.ts';
import type { EndPoint } from '../config/listeners.ts';
import type { ControllerGateway } from './controller-gateway.ts';

/**
 * Manages a broker's registration, heartbeats, unfencing and controlled shutdown (KIP-631).
 *
 * Invariant: at most one heartbeat is in flight. Each carries the broker epoch, which identifies this incarnation. A
 * broker that cannot reach the controller keeps running, and leads its partitions until the metadata changes.
 */
interface BrokerLifecycleParts {
  readonly clock: Clock;
  readonly gateway: ControllerGateway;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly incarnationId: string;
  readonly rack: string | null;
  readonly features: () => readonly FeatureRange[];
  readonly endPoints: () => readonly EndPoint[];
  /** Returns Kafka's id for a listener's security protocol. */
  readonly protocolOf: (listener: string) => number;
  /** The ids of the online log directories. */
  readonly logDirs: () => readonly string[];
  /** The epoch of the previous incarnation if it shut down cleanly, otherwise −1. */
  readonly previousBrokerEpoch: number;
  /** The ids of the log directories that have failed since the registration. */
  readonly offlineLogDirs: () => readonly string[];
  /** The last metadata offset that this broker has applied. */
  readonly metadataOffset: () => number;
  readonly heartbeatIntervalMs: number;
  readonly sessionTimeoutMs: number;
  readonly registrationTimeoutMs: number;
  readonly onLog: (message: string) => void;
}

/** The registration was rejected or timed out. */
export class RegistrationError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'RegistrationError';
  }
}

const RETRY_MS = 100;
/** The heartbeat interval while a state change is pending. */
const EAGER_INTERVAL_MS = 50;
const SHUTDOWN_MS_MAX = 30_000;
/** When a whole cluster stops, the last nodes have no quorum that could approve their shutdown. */
const SHUTDOWN_UNANSWERED_MS_MAX = 3_000;

type HeartbeatAnswer = ResponseOf<typeof BrokerHeartbeat>;

export class BrokerLifecycle {
  private readonly parts: BrokerLifecycleParts;
  private epoch = -1;
  private fenced = true;
  /** Fenced after it had been unfenced. */
  private wasFenced = false;
  private mayEnd = false;
  private wantsFence = true;
  private wantsShutDown = false;
  private isClosed = false;
  private isAsking = false;
  /** When the controller stopped responding. Null if the last heartbeat succeeded. */
  private unansweredSinceMs: number | null = null;
  private timer: Timer | null = null;
  private listeners: (() => void)[] = [];

  constructor(parts: BrokerLifecycleParts) {
    this.parts = parts;
  }

  /** −1 until the broker is registered. */
  get brokerEpoch(): number {
    return this.epoch;
  }

  /**
   * Resolves with the broker epoch. Rejects with RegistrationError if the cluster rejects this broker or no controller
   * responds in time.
   */
  async register(): Promise<number> {
    const { clock, gateway, nodeId, clusterId, registrationTimeoutMs, onLog } = this.parts;
    const deadlineMs = clock.monotonic() + registrationTimeoutMs;
    let told = '';
    for (;;) {
      const problem = await this.registerOnce();
      if (problem === null) return this.epoch;
      if (!problem.isRetriable || clock.monotonic() + RETRY_MS >= deadlineMs || this.isClosed) {
        const wait = problem.isRetriable
          ? ` within ${registrationTimeoutMs} ms (initial.broker.registration.timeout.ms)`
          : '';
        throw new RegistrationError(
          `broker ${nodeId} of cluster ${clusterId} failed to register${wait}: ${problem.text}`,
        );
      }
      if (problem.text !== told) onLog(`retrying registration: ${problem.text}`);
      told = problem.text;
      await sleep(clock, gateway.isActiveHere ? RETRY_MS / 10 : RETRY_MS);
    }
  }

  private async registerOnce(): Promise<{ readonly text: string; readonly isRetriable: boolean } | null> {
    const { gateway, nodeId, clusterId, incarnationId, rack } = this.parts;
    const body = {
      brokerId: nodeId,
      clusterId,
      incarnationId,
      listeners: this.parts
        .endPoints()
        .map((each) => ({ ...each, securityProtocol: this.parts.protocolOf(each.name) })),
      features: this.parts.features(),
      rack,
      logDirs: this.parts.logDirs(),
      previousBrokerEpoch: this.parts.previousBrokerEpoch,
    };
    try {
      const { errorCode, brokerEpoch } = await gateway.ask(BrokerRegistration, body, { timeoutMs: 5_000 });
      if (errorCode === ErrorCode.NONE) {
        this.epoch = brokerEpoch;
        return null;
      }
      const text = `${errorOf(errorCode).name}: ${wordsOf(errorCode, nodeId) ?? errorOf(errorCode).message}`;
      return { text, isRetriable: !FINAL.has(errorCode) };
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return { text: error.message, isRetriable: true };
    }
  }

  /** Requests unfencing once the logs are open. Resolves when the broker is unfenced. */
  becomeReady(): Promise<void> {
    this.wantsFence = false;
    return this.until(() => !this.fenced);
  }

  /** Sends the next heartbeat immediately, to report a failed log directory. */
  heartbeatSoon(): void {
    this.schedule(0);
  }

  /** Asks the controller to move leadership to other brokers. Resolves when it has, or after the timeout. */
  async controlledShutdown(): Promise<void> {
    if (this.epoch < 0 || this.isClosed) return;
    this.wantsShutDown = true;
    let isOver = false;
    const timer = this.parts.clock.setTimer(SHUTDOWN_MS_MAX, () => {
      isOver = true;
      this.parts.onLog('controlled shutdown timed out');
      this.notify();
    });
    await this.until(() => this.mayEnd || isOver || this.unansweredMs > SHUTDOWN_UNANSWERED_MS_MAX);
    timer.cancel();
  }

  private get unansweredMs(): number {
    return this.unansweredSinceMs === null ? 0 : this.parts.clock.monotonic() - this.unansweredSinceMs;
  }

  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
    this.notify();
  }

  private until(condition: () => boolean): Promise<void> {
    if (condition() || this.isClosed) return Promise.resolve();
    this.schedule(0);
    return new Promise((resolve) => {
      const look = (): void => {
        if (!condition() && !this.isClosed) return;
        this.listeners = this.listeners.filter((each) => each !== look);
        resolve();
      };
      this.listeners.push(look);
    });
  }

  private notify(): void {
    for (const listener of [...this.listeners]) listener();
  }

  private schedule(delayMs: number): void {
    if (this.isClosed || this.isAsking) return;
    this.timer?.cancel();
    this.timer = this.parts.clock.setTimer(delayMs, () => void this.beat());
  }

  private async beat(): Promise<void> {
    if (this.isClosed || this.isAsking) return;
    this.isAsking = true;
    const answer = await this.askOnce();
    this.isAsking = false;
    if (answer !== null) this.unansweredSinceMs = null;
    else this.unansweredSinceMs ??= this.parts.clock.monotonic();
    if (answer !== null && answer.errorCode === ErrorCode.NONE) {
      if (this.fenced !== answer.isFenced) this.fencedChanged(answer.isFenced);
      this.mayEnd = answer.shouldShutDown;
    }
    this.notify();
    const isAwaited = this.listeners.length > 0;
    const { heartbeatIntervalMs } = this.parts;
    this.schedule(
      answer === null ? RETRY_MS : isAwaited ? Math.min(EAGER_INTERVAL_MS, heartbeatIntervalMs) : heartbeatIntervalMs,
    );
  }

  private fencedChanged(isFenced: boolean): void {
    this.fenced = isFenced;
    if (this.wantsShutDown) return;
    // The first unfencing is not logged.
    if (isFenced) this.parts.onLog('the controller has fenced this broker: it leads no partitions');
    else if (this.wasFenced) this.parts.onLog('the controller has unfenced this broker');
    this.wasFenced = isFenced;
  }

  private async askOnce(): Promise<HeartbeatAnswer | null> {
    const { gateway, nodeId, sessionTimeoutMs } = this.parts;
    const body = {
      brokerId: nodeId,
      brokerEpoch: this.epoch,
      currentMetadataOffset: this.parts.metadataOffset(),
      wantFence: this.wantsFence,
      wantShutDown: this.wantsShutDown,
      offlineLogDirs: this.parts.offlineLogDirs(),
    };
    try {
      // Times out after half a session, so that there is time for a retry.
      return await gateway.ask(BrokerHeartbeat, body, {
        timeoutMs: Math.max(100, sessionTimeoutMs / 2),
        channel: 'heartbeat',
      });
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return null;
    }
  }
}

/** Non-retriable errors. */
const FINAL: ReadonlySet<number> = new Set([
  ErrorCode.INCONSISTENT_CLUSTER_ID,
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.INVALID_REGISTRATION,
]);

function wordsOf(errorCode: number, nodeId: number): string | null {
  switch (errorCode) {
    case ErrorCode.INCONSISTENT_CLUSTER_ID:
      return "the controller belongs to another cluster; cluster.id in meta.properties of log.dirs must match the controller's";
    case ErrorCode.DUPLICATE_BROKER_REGISTRATION:
      return `another broker is registered with node.id ${nodeId} and its session has not expired (broker.session.timeout.ms)`;
    case ErrorCode.NOT_CONTROLLER:
      return 'no active controller';
    default:
      return null;
  }
}
