import type { Clock, Timer } from '../../ports/clock.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { Metadata } from '../../protocol/messages/03-metadata.ts';
import { DescribeCluster } from '../../protocol/messages/60-describe-cluster.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../../protocol/schema.ts';
import { backoffMs } from '../../rpc/backoff.ts';
import type { Link } from '../../rpc/link.ts';
import type { SendOptions } from '../../rpc/rpc-client.ts';
import { type AdminConfig, type AdminConfigInput, parseAdminConfig } from '../client-config.ts';
import { brokerError, ClientError, connectionError } from '../client-error.ts';
import { type ClientPorts, Connections } from '../connections.ts';
import { type CoordinatorKind, findCoordinators } from '../find-coordinator.ts';
import type { BrokerMetadata } from '../metadata.ts';
import { type ItemResult, type ItemResults, isUnsupported } from './parts.ts';

/** The brokers and the ID of a cluster. */
export interface ClusterDescription {
  readonly clusterId: string;
  readonly controllerId: number;
  readonly brokers: readonly (BrokerMetadata & { readonly isFenced: boolean })[];
}

interface Coordinator {
  readonly link: Link;
  readonly nodeId: number;
}

export interface CallOptions {
  /** The time limit of the call, including retries. Default: `default.api.timeout.ms`. */
  readonly timeoutMs?: number;
}

const BROKER_ENDPOINTS = 1;
const CONTROLLER_ENDPOINTS = 2;

export class AdminCalls {
  readonly config: AdminConfig;
  readonly connections: Connections;
  private readonly clock: Clock;
  private readonly ports: ClientPorts;
  private readonly coordinators = new Map<string, Coordinator>();
  private readonly timers = new Map<Timer, () => void>();
  private readonly isToControllers: boolean;
  private closed = false;

  /** Throws ConfigError. With `isToControllers`, the bootstrap servers are controllers (KIP-919). */
  constructor(ports: ClientPorts, config: AdminConfigInput, { isToControllers = false } = {}) {
    this.isToControllers = isToControllers;
    this.ports = ports;
    this.clock = ports.clock;
    this.config = parseAdminConfig(config, ports.environment);
    this.connections = new Connections(ports, this.config);
  }

  /** Throws the error for a non-zero code. An unknown topic is not retried, because the caller named it explicitly. */
  check(code: number, context: string, detail: string | null = null): void {
    const error = this.refusal(code, context, detail);
    if (error !== null) throw error;
  }

  /** Like `check`, but returns the error, or null for code 0. */
  refusal(code: number, context: string, detail: string | null = null): ClientError | null {
    if (code === ErrorCode.NONE) return null;
    const error = brokerError(code, context, code === ErrorCode.REQUEST_TIMED_OUT ? 'unknown' : 'failed', detail);
    if (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return error.withoutRetry();
    if (code === ErrorCode.REBOOTSTRAP_REQUIRED) this.connections.rebootstrap();
    else if (error.retriable || code !== ErrorCode.NOT_CONTROLLER) return error;
    return new ClientError(error.kind, error.message, { code, retriable: true });
  }

  async at<Req extends Fields, Res extends Fields>(
    link: Link,
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options?: SendOptions,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    try {
      return await link.request(api, body, options);
    } catch (error) {
      throw connectionError(error, api.name);
    }
  }

  atAny<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    // A controller forwards nothing, so the request must go to the active one.
    return this.isToControllers ? this.atController(api, body) : this.at(this.connections.any(), api, body);
  }

  /** Sends a request to the controller. Under KRaft, any broker forwards it. */
  async atController<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options?: SendOptions,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    const { controllerId } = await this.describeCluster();
    return this.at(this.connections.link(controllerId) ?? this.connections.any(), api, body, options);
  }

  async atBroker<Req extends Fields, Res extends Fields>(
    nodeId: number,
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options?: SendOptions,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    if (!this.connections.nodeIds().includes(nodeId)) await this.describeCluster();
    const link = this.connections.link(nodeId);
    if (link === null) throw new ClientError('BROKER_NOT_AVAILABLE', `there is no broker ${nodeId}`);
    return this.at(link, api, body, options);
  }

  async atCoordinator(
    kind: CoordinatorKind,
    id: string,
    action: (link: Link, nodeId: number) => Promise<void>,
  ): Promise<void> {
    const name = kind === 'group' ? `group ${id}` : `transactional id ${id}`;
    const key = `${kind}:${id}`;
    await this.retrying(name, async () => {
      const found = (await this.coordinatorsOf(kind, [id])).get(id)!;
      if (found instanceof ClientError) throw found;
      try {
        await action(found.link, found.nodeId);
      } catch (error) {
        this.coordinators.delete(key);
        throw error;
      }
    });
  }

  /**
   * Sends one request per coordinator for all its IDs, and retries the IDs with retriable errors. Rejects only with
   * CLOSED.
   */
  eachAtCoordinator<T>(
    kind: CoordinatorKind,
    ids: readonly string[],
    options: CallOptions,
    ask: (link: Link, ids: readonly string[], nodeId: number) => Promise<ItemResults<T>>,
  ): Promise<ItemResults<T>> {
    return this.each<T>(ids, options, async (left, settle) => {
      const groups = new Map<Link, { readonly nodeId: number; readonly ids: string[] }>();
      for (const [id, found] of await this.coordinatorsOf(kind, left)) {
        if (found instanceof ClientError) settle(id, found);
        else {
          const group = groups.get(found.link) ?? { nodeId: found.nodeId, ids: [] };
          groups.set(found.link, group);
          group.ids.push(id);
        }
      }
      const askOne = async (link: Link, nodeId: number, own: readonly string[]): Promise<void> => {
        for (const [id, answer] of await partsOf(own, () => ask(link, own, nodeId))) {
          if (answer instanceof ClientError) this.coordinators.delete(`${kind}:${id}`);
          settle(id, answer);
        }
      };
      await Promise.all([...groups].map(([link, group]) => askOne(link, group.nodeId, group.ids)));
    });
  }

  /** Looks up all uncached coordinators in one request. Rejects if no broker is reachable. */
  private async coordinatorsOf(
    kind: CoordinatorKind,
    ids: readonly string[],
  ): Promise<ReadonlyMap<string, ItemResult<Coordinator>>> {
    const result = new Map<string, ItemResult<Coordinator>>();
    const unknown = ids.filter((id) => !this.coordinators.has(`${kind}:${id}`));
    const nameOf = (id: string) => `coordinator of ${kind === 'group' ? 'group' : 'transactional id'} ${id}`;
    if (unknown.length > 0) {
      const found = await findCoordinators(this.connections, kind, unknown).catch((error) => {
        throw connectionError(error, unknown.length === 1 ? nameOf(unknown[0]!) : 'coordinators');
      });
      for (const [id, { errorCode, broker, detail }] of found) {
        const refusal = this.refusal(errorCode, nameOf(id), detail);
        if (refusal !== null) result.set(id, refusal);
        else {
          const link = this.connections.linkTo(broker, 'coordinator');
          this.coordinators.set(`${kind}:${id}`, { link, nodeId: broker.nodeId });
        }
      }
    }
    for (const id of ids) {
      const known = this.coordinators.get(`${kind}:${id}`);
      if (known !== undefined) result.set(id, known);
    }
    return result;
  }

  /** One attempt; callers retry. Only DescribeCluster v2 (Kafka 4.0) can list fenced brokers. */
  async describeCluster(includeFencedBrokers = false): Promise<ClusterDescription> {
    const link = this.connections.any();
    try {
      return await this.clusterByDescribeCluster(link, includeFencedBrokers);
    } catch (error) {
      if (includeFencedBrokers || !isUnsupported(error)) throw error;
      return this.clusterByMetadata(link);
    }
  }

  /** For brokers without DescribeCluster: Kafka before 2.8, and older Redpanda releases. */
  private async clusterByMetadata(link: Link): Promise<ClusterDescription> {
    const response = await this.at(link, Metadata, { topics: [], allowAutoTopicCreation: false });
    this.check(response.errorCode, 'cluster');
    this.connections.updateBrokers(response.brokers);
    const brokers = response.brokers.map((broker) => ({ ...broker, isFenced: false }));
    return { clusterId: response.clusterId ?? '', controllerId: response.controllerId, brokers };
  }

  private async clusterByDescribeCluster(link: Link, includeFencedBrokers: boolean): Promise<ClusterDescription> {
    const endpointType = this.isToControllers ? CONTROLLER_ENDPOINTS : BROKER_ENDPOINTS;
    const body = { includeClusterAuthorizedOperations: false, includeFencedBrokers, endpointType };
    const response = await this.at(link, DescribeCluster, body, {
      versionMin: includeFencedBrokers ? 2 : this.isToControllers ? 1 : 0,
    });
    this.check(response.errorCode, 'cluster', response.errorMessage);
    const brokers = response.brokers.map(({ brokerId, host, port, rack, isFenced }) => ({
      nodeId: brokerId,
      host,
      port,
      rack,
      isFenced,
    }));
    this.connections.updateBrokers(brokers.filter(({ isFenced }) => !isFenced));
    return { clusterId: response.clusterId, controllerId: response.controllerId, brokers };
  }

  async retrying<T>(
    what: string,
    attempt: () => Promise<T>,
    timeoutMs = this.config['default.api.timeout.ms'],
  ): Promise<T> {
    const deadlineMs = this.clock.monotonic() + timeoutMs;
    for (let failures = 1; ; failures++) {
      if (this.closed) throw closedError();
      try {
        return await attempt();
      } catch (error) {
        if (this.closed) throw closedError();
        if (!(error instanceof ClientError) || !error.retriable) throw error;
        const { 'retry.backoff.ms': base, 'retry.backoff.max.ms': max } = this.config;
        const delayMs = backoffMs(this.ports.random, base, max, failures);
        if (failures > this.config.retries) throw error;
        if (this.clock.monotonic() + delayMs >= deadlineMs) {
          const message = `${what}: not within ${timeoutMs} ms; last: ${error.message}`;
          throw new ClientError('TIMEOUT', message, { retriable: true, outcome: error.outcome, cause: error });
        }
        await this.pause(delayMs);
      }
    }
  }

  /**
   * Runs a multi-item call in rounds. Each round retries the items with retriable errors, until the deadline leaves
   * them with their last error. A failed item does not affect the others. Rejects only with CLOSED.
   */
  async each<T>(
    parts: Iterable<string>,
    options: CallOptions,
    round: (left: readonly string[], settle: (part: string, result: ItemResult<T>) => void) => Promise<void>,
  ): Promise<ItemResults<T>> {
    const deadlineMs = this.clock.monotonic() + (options.timeoutMs ?? this.config['default.api.timeout.ms']);
    const results = new Map<string, ItemResult<T>>();
    const all = [...new Set(parts)];
    const answers = (): ItemResults<T> => {
      const silent = (part: string) => new ClientError('TIMEOUT', `${part}: no response`, { retriable: true });
      return new Map(all.map((part) => [part, results.get(part) ?? silent(part)]));
    };
    let left: readonly string[] = all;
    const settle = (part: string, result: ItemResult<T>) => void results.set(part, result);
    for (let failures = 1; left.length > 0; failures++) {
      if (this.closed) throw closedError();
      const asked = left;
      const asking = round(asked, settle).catch((error) => {
        if (!(error instanceof ClientError)) throw error;
        for (const part of asked) settle(part, error);
      });
      const isLate = await this.isLate(asking, deadlineMs);
      if (this.closed) throw closedError();
      // Responses that arrive after the deadline do not change the returned results.
      if (isLate) break;
      left = left.filter((part) => {
        const result = results.get(part);
        return result === undefined || (result instanceof ClientError && result.retriable);
      });
      if (left.length === 0 || failures > this.config.retries) break;
      const { 'retry.backoff.ms': base, 'retry.backoff.max.ms': max } = this.config;
      const delayMs = backoffMs(this.ports.random, base, max, failures);
      if (this.clock.monotonic() + delayMs >= deadlineMs) break;
      await this.pause(delayMs);
    }
    return answers();
  }

  /** Waits for the task or the deadline, and returns true if the deadline came first. Rejects if the task rejects. */
  private async isLate(task: Promise<void>, deadlineMs: number): Promise<boolean> {
    let isDone = false;
    let timer: Timer | null = null;
    const timeout = new Promise<void>((resolve) => {
      timer = this.clock.setTimer(Math.max(0, deadlineMs - this.clock.monotonic()), resolve);
      this.timers.set(timer, resolve);
    });
    try {
      await Promise.race([task.then(() => void (isDone = true)), timeout]);
    } finally {
      timer!.cancel();
      this.timers.delete(timer!);
    }
    return !isDone;
  }

  /** Closes all connections. Calls in progress reject. */
  close(): void {
    this.closed = true;
    this.connections.close();
    for (const [timer, end] of this.timers) {
      timer.cancel();
      end();
    }
    this.timers.clear();
  }

  private pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.clock.setTimer(delayMs, () => {
        this.timers.delete(timer);
        resolve();
      });
      this.timers.set(timer, resolve);
    });
  }
}

/** If the whole request fails, every item gets its error. */
async function partsOf<T>(parts: readonly string[], ask: () => Promise<ItemResults<T>>): Promise<ItemResults<T>> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return new Map(parts.map((part) => [part, error]));
  }
}

function closedError(): ClientError {
  return new ClientError('CLOSED', 'the admin was closed');
}
