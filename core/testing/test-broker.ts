/** A broker for tests, with fault injection. */
import { TestProcess } from './test-process.ts';

/** The APIs whose responses can be dropped, and their keys. */
const APIS = {
  Produce: 0,
  Fetch: 1,
  OffsetCommit: 8,
  JoinGroup: 11,
  Heartbeat: 12,
  SyncGroup: 14,
  InitProducerId: 22,
  EndTxn: 26,
  TxnOffsetCommit: 28,
} as const;

/** An API whose response {@link TestBroker.dropNextResponse} can drop. */
export type DroppableApi = keyof typeof APIS;
/** @deprecated Use DroppableApi. */
export type AnswerOf = DroppableApi;

/** The identity, directories and settings of a broker, which stay the same across restarts. */
export interface BrokerPlace {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly folder: string;
  /** The temporary directory of the whole cluster. The broker deletes it if the parent process exits first. */
  readonly scratch: string;
  readonly properties: Readonly<Record<string, string>>;
}

/** A broker process started by `startBroker` or `startCluster`, with methods that inject faults. */
export class TestBroker {
  /** The broker ID. */
  readonly id: number;
  /** The broker's `host:port`. It stays the same across restarts. */
  readonly address: string;
  /** The broker's data directory, in Kafka's format. */
  readonly logDir: string;
  readonly #place: BrokerPlace;
  readonly #process: TestProcess;
  #dropped = 0;

  /** Use `startBroker` or `startCluster` instead. */
  constructor(place: BrokerPlace) {
    this.#place = place;
    this.id = place.id;
    this.address = `${place.host}:${place.port}`;
    this.logDir = place.folder;
    this.#process = new TestProcess(`broker ${place.id}`, () => void this.#dropped++);
  }

  /** Whether the process is running. A paused broker counts as running. */
  get isRunning(): boolean {
    return this.#process.isRunning;
  }

  /** The process ID, or undefined while the broker is stopped. */
  get pid(): number | undefined {
    return this.#process.pid;
  }

  /**
   * Restarts the broker with the same address and its remaining data. Does nothing if it is running.
   *
   * @throws Error with the broker's last log lines, if it fails to start.
   */
  async start(): Promise<void> {
    if (this.isRunning) return;
    await this.#process.start(this.#place.properties, this.#place.scratch);
  }

  /** Kills the process with SIGKILL. Data that was written to the page cache survives. */
  kill(): Promise<void> {
    return this.#process.kill();
  }

  /**
   * Simulates a power loss: kills the process and discards all data that was not fsynced. Like Kafka, the broker rarely
   * calls fsync, so only replication protects acknowledged records.
   */
  powerOff(): Promise<void> {
    return this.#process.powerOff();
  }

  /** Shuts the broker down cleanly and keeps its data. In a cluster, it transfers leadership first. */
  async shutdown(): Promise<void> {
    if (!this.isRunning) return;
    await this.#process.order({ task: 'stop' });
    await this.#process.kill();
  }

  /**
   * Freezes the process until `resume`, like a long GC pause. Connections stay open, but get no responses.
   *
   * @throws Error if the broker is not running.
   */
  pause(): Promise<void> {
    return this.#process.order({ task: 'pause' });
  }

  /** Resumes a paused broker. */
  resume(): Promise<void> {
    return this.#process.order({ task: 'resume' });
  }

  /**
   * Cuts the broker off from all clients and brokers until `heal`. Traffic stalls, and no connection is closed.
   *
   * @throws Error if the broker is not running.
   */
  isolate(): Promise<void> {
    return this.#process.order({ task: 'cut', ports: 'all' });
  }

  /** Restores the broker's network. Stalled traffic continues in order. */
  heal(): Promise<void> {
    return this.#process.order({ task: 'heal' });
  }

  /** The ports of the broker's listeners. */
  get ports(): number[] {
    return [...this.#place.properties.listeners!.matchAll(/:(\d+)(?:,|$)/g)].map((match) => Number(match[1]));
  }

  /** The temporary directory of the whole cluster. For `TestCluster`. */
  get scratch(): string {
    return this.#place.scratch;
  }

  /** Blocks this broker's outgoing connections to the given ports. For `TestCluster`. */
  cutFrom(ports: readonly number[]): Promise<void> {
    return this.#process.order({ task: 'cut', ports });
  }

  /**
   * Makes the broker execute the next request of an API, then close the connection instead of responding. The client
   * cannot tell whether the request succeeded. A producer without idempotence retries and writes a duplicate.
   *
   * @param api The API name. Default: `Produce`.
   * @throws TypeError if responses of that API cannot be dropped.
   * @example
   * await kafka.dropNextResponse('Produce');
   * await producer.send({ topic: 'orders', value: 'order-1' });
   */
  async dropNextResponse(api: DroppableApi = 'Produce'): Promise<void> {
    const apiKey = APIS[api];
    if (apiKey === undefined) {
      throw new TypeError(`dropNextResponse: unknown API "${api}"; expected one of ${Object.keys(APIS).join(', ')}`);
    }
    await this.#process.order({ task: 'drop-response', apiKey });
  }

  /** The number of responses that `dropNextResponse` has dropped. */
  get droppedResponses(): number {
    return this.#dropped;
  }

  /** @deprecated Use {@link TestBroker.dropNextResponse}. */
  dropNextAnswer(api?: DroppableApi): Promise<void> {
    return this.dropNextResponse(api);
  }

  /** @deprecated Use {@link TestBroker.droppedResponses}. */
  get answersDropped(): number {
    return this.droppedResponses;
  }

  /** @deprecated Use {@link TestBroker.shutdown}. */
  shutDown(): Promise<void> {
    return this.shutdown();
  }

  /** @deprecated Use {@link TestBroker.isolate}. */
  cut(): Promise<void> {
    return this.isolate();
  }

  /** @deprecated Use {@link TestBroker.logDir}. */
  get folder(): string {
    return this.logDir;
  }
}
