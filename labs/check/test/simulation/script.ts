/** What a script can do. A script is the code of one process of a service. */
import { Channel, type ChannelOptions } from './amqp/channel.ts';
import { Connection } from './connection.ts';
import { HttpClient } from './http-client.ts';
import { Consumer, type ConsumerOptions } from './kafka/consumer.ts';
import { Producer, type ProducerOptions } from './kafka/producer.ts';
import type { Process } from './process.ts';
import { writeBlock } from './store/blocks.ts';
import { DatabaseClient } from './store/client.ts';
import type { Row } from './store/database.ts';

/** The process exits with 0 when the script returns, and with 1 on an exception or an unhandled rejection. */
export type Script = (service: Service) => Promise<unknown>;

/** The `send` option for a script that calls `serve`. */
export const SEND = 'send {port} {id}';

export class Service {
  /** The dependency `DB`. */
  readonly db: DatabaseClient;
  /** The stub at `{http}`. */
  readonly http: HttpClient;
  readonly env: NodeJS.ProcessEnv;
  readonly #process: Process;

  constructor(process: Process) {
    this.#process = process;
    this.env = process.env;
    this.db = new DatabaseClient(process, () => process.env.DB!);
    this.http = new HttpClient(process, () => process.env.DOWNSTREAM_URL!);
  }

  consumer(options: ConsumerOptions = {}): Consumer {
    return new Consumer(this.#process, options);
  }

  producer(options: ProducerOptions = {}): Producer {
    return new Producer(this.#process, options);
  }

  /** Writes to `DB` in a protocol that mqlab cannot decode. */
  writeBlock(table: string, rows: readonly Row[], options?: Parameters<typeof writeBlock>[3]): Promise<void> {
    return writeBlock(this.#process, table, rows, options);
  }

  /** Opens a connection to RabbitMQ. */
  channel(options: ChannelOptions = {}): Channel {
    return new Channel(this.#process, options);
  }

  /** Handles the callers of `SEND`, and never returns. A caller has its acknowledgement unless the handler throws. */
  async serve(handle: (id: string) => Promise<unknown>): Promise<never> {
    await this.#process.listen(Number(this.#process.env.PORT), (socket) => {
      const respond = (text: string): unknown => socket.writable && socket.end(text);
      socket.on('error', () => {});
      socket.once('data', (id: Buffer) =>
        Promise.resolve(String(id))
          .then(handle)
          .then(() => 'OK', String)
          .then(respond),
      );
    });
    return new Promise(() => {});
  }

  now(): number {
    return this.#process.now();
  }

  /** As `Date.now()`, whereas `now` begins at 0. */
  wall(): number {
    return Math.floor(this.#process.wall());
  }

  /** From 0 up to 1, determined by the seed. */
  random(): number {
    return this.#process.random.float();
  }

  sleep(ms: number): Promise<void> {
    return this.#process.sleep(ms);
  }

  /** Runs the work in the background, with this pause before each run. */
  async every(ms: number, work: () => unknown): Promise<never> {
    for (;;) await this.sleep(ms).then(work);
  }

  /** Without a handler, the signal ends the process. */
  onSignal(signals: readonly ('SIGTERM' | 'SIGINT')[], handle: () => unknown): void {
    for (const signal of signals) this.#process.signalHandlers.set(signal, handle);
  }

  log(line: string): void {
    this.#process.log(line);
  }

  exit(code = 0): Promise<never> {
    return this.#process.exit(code);
  }
}

/** The program `send`. */
export async function send(process: Process, [port, id]: readonly string[]): Promise<void> {
  const response = await new Connection(process, process.connect(port!), String).request(id);
  if (response !== 'OK') throw new Error(response);
}
