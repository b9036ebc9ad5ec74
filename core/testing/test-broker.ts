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

export type AnswerOf = keyof typeof APIS;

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

export class TestBroker {
  readonly id: number;
  /** `host:port` of this broker: where it was, also after it died. */
  readonly address: string;
  /** Its data, in Kafka's format. */
  readonly folder: string;
  readonly #place: BrokerPlace;
  readonly #process: TestProcess;
  #dropped = 0;

  /** For `startBroker` and `startCluster`. */
  constructor(place: BrokerPlace) {
    this.#place = place;
    this.id = place.id;
    this.address = `${place.host}:${place.port}`;
    this.folder = place.folder;
    this.#process = new TestProcess(`broker ${place.id}`, () => void this.#dropped++);
  }

  get isRunning(): boolean {
    return this.#process.isRunning;
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /** After it was killed, shut down or without power: the same broker, on the same address, with the data that it still has. */
  async start(): Promise<void> {
    if (this.isRunning) return;
    await this.#process.start(this.#place.properties, this.#place.scratch);
  }

  /** kill −9: what it wrote is there when it starts again, what it had in memory is not. */
  kill(): Promise<void> {
    return this.#process.kill();
  }

  /** The machine loses its power: of each file what was not flushed is gone too. Kafka flushes seldom; copies on other brokers are what protects from it. */
  powerOff(): Promise<void> {
    return this.#process.powerOff();
  }

  /** An orderly end, as SIGTERM asks for: in a cluster it hands its partitions over first. */
  async shutDown(): Promise<void> {
    if (!this.isRunning) return;
    await this.#process.order({ task: 'stop' });
    await this.#process.kill();
  }

  /** It stands still until `resume`, as in a long pause of its machine: connections stay, nobody gets an answer. */
  pause(): Promise<void> {
    return this.#process.order({ task: 'pause' });
  }

  resume(): Promise<void> {
    return this.#process.order({ task: 'resume' });
  }

  /** Its network is cut until `heal`: bytes stop, and nobody is told. */
  cut(): Promise<void> {
    return this.#process.order({ task: 'cut', ports: 'all' });
  }

  heal(): Promise<void> {
    return this.#process.order({ task: 'heal' });
  }

  /** Where it listens: to clients, and to other controllers. */
  get ports(): number[] {
    return [...this.#place.properties.listeners!.matchAll(/:(\d+)(?:,|$)/g)].map((match) => Number(match[1]));
  }

  /** The folder of all that were started together. */
  get scratch(): string {
    return this.#place.scratch;
  }

  /** Of the network only what leads from here to these ports. */
  cutFrom(ports: readonly number[]): Promise<void> {
    return this.#process.order({ task: 'cut', ports });
  }

  /** It will do what the next request of this kind asks for, and the answer is lost with the connection: whoever sent it cannot know, and sends again. */
  async dropNextAnswer(to: AnswerOf = 'Produce'): Promise<void> {
    const apiKey = APIS[to];
    if (apiKey === undefined) {
      throw new TypeError(`dropNextResponse: unknown API "${to}"; expected one of ${Object.keys(APIS).join(', ')}`);
    }
    await this.#process.order({ task: 'drop-answer', apiKey });
  }

  /** How many answers were lost by `dropNextAnswer`. */
  get answersDropped(): number {
    return this.#dropped;
  }
}
