/** What the clients of a script share: a connection with requests in order, and a pool of them. */
import type { Socket } from '../../service/network.ts';
import type { Process } from './process.ts';

/** The connection has closed or timed out, so the request may or may not have taken effect. */
export class ConnectionError extends Error {}

/** Returns the response that a chunk completes. */
export type ResponseReader<T> = (chunk: never) => T | undefined;

export class Connection<T> {
  readonly #process: Process;
  readonly #socket: Socket;
  readonly #pending: PromiseWithResolvers<T>[] = [];

  constructor(process: Process, socket: Socket, read: ResponseReader<T>) {
    this.#process = process;
    this.#socket = socket;
    socket.on('data', (chunk) => {
      const response = read(chunk as never);
      if (response !== undefined) this.#pending.shift()?.resolve(response);
    });
    socket.on('close', () => this.#fail('Connection closed'));
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  /** Sends a request that has no response. */
  send(request: unknown): void {
    this.#socket.write(request);
  }

  /** @throws ConnectionError. A timeout closes the connection. */
  request(request: unknown, timeoutMs?: number): Promise<T> {
    if (!this.isOpen) return Promise.reject(new ConnectionError('Connection closed'));
    const pending = Promise.withResolvers<T>();
    this.#pending.push(pending);
    this.send(request);
    if (timeoutMs === undefined) return pending.promise;
    return pending.promise.finally(this.#process.after(timeoutMs, () => this.#fail('Request timed out')));
  }

  close(): void {
    this.#socket.destroy();
  }

  #fail(reason: string): void {
    this.close();
    for (const { reject } of this.#pending.splice(0)) reject(new ConnectionError(reason));
  }
}

/** Opens a connection whenever none is idle, and drops those that have closed. */
export class Pool<T> {
  readonly #open: () => Promise<Connection<T>>;
  #idle: Connection<T>[] = [];

  constructor(open: () => Promise<Connection<T>>) {
    this.#open = open;
  }

  async use<R>(work: (connection: Connection<T>) => Promise<R>): Promise<R> {
    this.#idle = this.#idle.filter(({ isOpen }) => isOpen);
    const connection = this.#idle.pop() ?? (await this.#open());
    try {
      return await work(connection);
    } finally {
      this.#idle.push(connection);
    }
  }
}
