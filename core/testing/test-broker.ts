/** A broker for tests, with fault injection. */
import { Control } from '../faults/control/control.ts';
import type { BrokerAction } from '../faults/control/fault-host.ts';
import { ProcessHost } from './process-host.ts';
import type { TestProcess } from './test-process.ts';

/** The APIs of `dropNextResponse`. A rule can drop the response of any API. */
const APIS = [
  'Produce',
  'Fetch',
  'OffsetCommit',
  'JoinGroup',
  'Heartbeat',
  'SyncGroup',
  'InitProducerId',
  'EndTxn',
  'TxnOffsetCommit',
] as const;

/** An API whose response {@link TestBroker.dropNextResponse} can drop. */
export type DroppableApi = (typeof APIS)[number];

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
  /** Fault rules, leader moves and evictions. All brokers of a cluster share the same rules. */
  readonly control: Control;
  readonly #place: BrokerPlace;
  readonly #host: ProcessHost;
  readonly #process: TestProcess;
  /** The ID of the rule that `dropNextResponse` added last. */
  #dropRule = 0;

  /** Use `startBroker` or `startCluster` instead. */
  constructor(place: BrokerPlace, host = new ProcessHost()) {
    this.#place = place;
    this.id = place.id;
    this.address = `${place.host}:${place.port}`;
    this.logDir = place.folder;
    this.control = new Control(host);
    this.#host = host;
    this.#process = host.add({ ...place, address: this.address });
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
  start(): Promise<void> {
    return this.#act('start');
  }

  /** Kills the process with SIGKILL. Data that was written to the page cache survives. */
  kill(): Promise<void> {
    return this.#act('kill');
  }

  /**
   * Simulates a power loss: kills the process and discards all data that was not fsynced. Like Kafka, the broker rarely
   * calls fsync, so only replication protects acknowledged records.
   */
  powerOff(): Promise<void> {
    return this.#act('power-off');
  }

  /** Shuts the broker down cleanly and keeps its data. In a cluster, it transfers leadership first. */
  shutdown(): Promise<void> {
    return this.#act('shutdown');
  }

  /**
   * Freezes the process until `resume`, like a long GC pause. Connections stay open, but get no responses.
   *
   * @throws Error if the broker is not running.
   */
  pause(): Promise<void> {
    return this.#act('pause');
  }

  /** Resumes a paused broker. */
  resume(): Promise<void> {
    return this.#act('resume');
  }

  /**
   * Cuts the broker off from all clients and brokers until `heal`. Traffic stalls, and no connection is closed.
   *
   * @throws Error if the broker is not running.
   */
  isolate(): Promise<void> {
    return this.#act('isolate');
  }

  /** Restores the broker's network, and resumes it if it is paused. Stalled traffic continues in order. */
  async heal(): Promise<void> {
    await this.#act('heal');
    await this.#act('resume');
  }

  /** The ports of the broker's listeners. */
  get ports(): number[] {
    return this.#process.ports;
  }

  /** The temporary directory of the whole cluster. For `TestCluster`. */
  get scratch(): string {
    return this.#place.scratch;
  }

  /** Blocks this broker's outgoing connections to the given ports. */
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
    if (!APIS.includes(api)) {
      throw new TypeError(`dropNextResponse: unknown API "${api}"; expected one of ${APIS.join(', ')}`);
    }
    this.#host.engine.remove(this.#dropRule);
    this.#dropRule = (await this.control.addRule({ api, broker: this.id, action: 'drop-response' })).id;
  }

  /** The number of responses that this broker has dropped, for `dropNextResponse` or a rule. */
  get droppedResponses(): number {
    return this.#process.droppedResponses;
  }

  async #act(action: BrokerAction): Promise<void> {
    await this.control.act(this.id, action);
  }
}
