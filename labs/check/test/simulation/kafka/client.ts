/** One connection of a script to Kafka. It connects again for the next request after a failure. */
import { ErrorCode, errorOf } from '@mqlab/core/protocol/errors.ts';
import { Connection, ConnectionError } from '../connection.ts';
import type { Process } from '../process.ts';
import type { ApiName, RequestOf, ResponseOf } from './server.ts';

const REQUEST_TIMEOUT_MS = 30_000;
const BACKOFF_MS = { first: 100, max: 1000 };

export class KafkaError extends Error {
  readonly code: ErrorCode;

  constructor(code: ErrorCode) {
    super(errorOf(code).name);
    this.code = code;
  }
}

export function isRetriable(error: unknown): boolean {
  return error instanceof ConnectionError || (error instanceof KafkaError && errorOf(error.code).retriable);
}

export class KafkaClient {
  readonly #process: Process;
  #connection: Connection<{ readonly errorCode?: ErrorCode }> | undefined;

  constructor(process: Process) {
    this.#process = process;
  }

  /** Returns the response, whatever its error code. @throws ConnectionError */
  exchange<A extends ApiName>(
    api: A,
    body: RequestOf<A>,
    timeoutMs = REQUEST_TIMEOUT_MS,
  ): Promise<ResponseOf<A> & { readonly errorCode?: ErrorCode }> {
    return this.#open().request({ api, body }, timeoutMs) as never;
  }

  /** @throws KafkaError or ConnectionError */
  async request<A extends ApiName>(api: A, body: RequestOf<A>): Promise<ResponseOf<A>> {
    const response = await this.exchange(api, body);
    if ((response.errorCode ?? ErrorCode.NONE) !== ErrorCode.NONE) throw new KafkaError(response.errorCode!);
    return response;
  }

  /** Sends a request that has no response. */
  send<A extends ApiName>(api: A, body: RequestOf<A>): void {
    this.#open().send({ api, body });
  }

  /** Repeats the attempt after each retriable error, with a growing backoff. */
  async retrying<T>(attempt: () => Promise<T>, msMax = Infinity): Promise<T> {
    const deadlineMs = this.#process.now() + msMax;
    for (let backoffMs = BACKOFF_MS.first; ; backoffMs = Math.min(2 * backoffMs, BACKOFF_MS.max)) {
      try {
        return await attempt();
      } catch (error) {
        if (!isRetriable(error) || this.#process.now() >= deadlineMs) throw error;
      }
      await this.#process.sleep(backoffMs);
    }
  }

  /** Creates the topics that do not exist. */
  async partitionCounts(names: readonly string[]): Promise<number[]> {
    const { topics } = await this.retrying(() => this.request('Metadata', { topics: names.map((name) => ({ name })) }));
    return topics.map(({ partitionCount }) => partitionCount);
  }

  #open(): Connection<object> {
    const process = this.#process;
    if (!this.#connection?.isOpen)
      this.#connection = new Connection(
        process,
        process.connect(process.env.KAFKA_BOOTSTRAP_SERVERS!, true),
        (each: object) => each,
      );
    return this.#connection;
  }
}
