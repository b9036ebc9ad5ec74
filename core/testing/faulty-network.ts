/**
 * Wraps the real network of a test broker to inject network partitions and lost responses.
 *
 * Invariant: during a partition, nothing is read or sent and neither side gets an error. After `heal`, all data
 * continues in order. A response is dropped only after the broker has executed the request.
 */
import type { Clock } from '../ports/clock.ts';
import { type Address, type Connection, type Network, NetworkError, type Part } from '../ports/network.ts';

/** The start of a request: size i32, API key i16, version i16, correlation ID i32. */
const HEAD_BYTES = 12;

export class FaultyNetwork {
  readonly network: Network;
  readonly #clock: Clock;
  readonly #links = new Set<Link>();
  #cutPorts: readonly number[] | 'all' = [];
  #dropped: { readonly apiKey: number; readonly onDrop: () => void } | null = null;

  /** Only connections to `clientPort` can have responses dropped. */
  constructor(system: Network, clock: Clock, clientPort: number) {
    this.#clock = clock;
    this.network = {
      listen: (address, onConnection) =>
        system.listen(address, (connection) => {
          this.#add(connection, null, address.port === clientPort);
          onConnection(connection);
        }),
      connect: async (address, timeoutMs) => {
        if (this.#isCut(address.port)) await this.#vainly(address, timeoutMs);
        const connection = await system.connect(address, timeoutMs);
        this.#add(connection, address.port, false);
        return connection;
      },
    };
  }

  cut(ports: readonly number[] | 'all'): void {
    this.#cutPorts = ports === 'all' || this.#cutPorts === 'all' ? 'all' : [...this.#cutPorts, ...ports];
    for (const link of this.#links) if (this.#isCut(link.port)) link.cut();
  }

  heal(): void {
    this.#cutPorts = [];
    for (const link of [...this.#links]) link.heal();
  }

  dropNextResponse(apiKey: number, onDrop: () => void): void {
    this.#dropped = { apiKey, onDrop };
  }

  /** @deprecated Use `dropNextResponse`. */
  readonly dropNextAnswer = this.dropNextResponse;

  #isCut(port: number | null): boolean {
    return this.#cutPorts === 'all' || (port !== null && this.#cutPorts.includes(port));
  }

  #add(connection: Connection, port: number | null, isClients: boolean): void {
    const link = new Link(connection, port, {
      onEnd: () => this.#links.delete(link),
      isDropped: (apiKey) => {
        if (!isClients || this.#dropped?.apiKey !== apiKey) return false;
        this.#dropped.onDrop();
        this.#dropped = null;
        return true;
      },
    });
    this.#links.add(link);
    if (this.#isCut(port)) link.cut();
  }

  /** Simulates a connection attempt that times out. */
  #vainly(address: Address, timeoutMs: number): Promise<never> {
    return new Promise((_, reject) => {
      this.#clock.setTimer(timeoutMs, () =>
        reject(new NetworkError('ETIMEDOUT', `connect ${address.host}:${address.port}: ETIMEDOUT`)),
      );
    });
  }
}

interface LinkEvents {
  readonly onEnd: () => void;
  /** Whether to drop the response to this request. */
  readonly isDropped: (apiKey: number) => boolean;
}

/** Patches a connection's methods in place, because the real network tracks connections by identity. */
class Link {
  /** The remote port of an outgoing connection, or null for an incoming one. */
  readonly port: number | null;
  readonly #real: Pick<Connection, 'send' | 'pause' | 'resume' | 'end' | 'destroy'>;
  readonly #requests = new RequestHeads();
  #isCut = false;
  #isPaused = false;
  #held: (() => void)[] = [];

  constructor(connection: Connection, port: number | null, { onEnd, isDropped }: LinkEvents) {
    this.port = port;
    const real = {
      send: connection.send.bind(connection),
      pause: connection.pause.bind(connection),
      resume: connection.resume.bind(connection),
      end: connection.end.bind(connection),
      destroy: connection.destroy.bind(connection),
    };
    this.#real = real;
    const start = connection.start.bind(connection);
    connection.start = (receiver) =>
      start({
        onData: (chunk) => {
          if (port === null) this.#requests.read(chunk);
          receiver.onData(chunk);
        },
        onDrain: () => receiver.onDrain?.(),
        onClose: (error) => {
          onEnd();
          receiver.onClose(error);
        },
      });
    connection.send = (parts) => {
      const apiKey = port === null ? this.#requests.answered(parts) : null;
      if (apiKey !== null && isDropped(apiKey)) real.destroy();
      else this.#do(() => real.send(parts));
    };
    connection.pause = () => {
      this.#isPaused = true;
      real.pause();
    };
    connection.resume = () => {
      this.#isPaused = false;
      if (!this.#isCut) real.resume();
    };
    connection.end = () => this.#do(real.end);
    connection.destroy = () => this.#do(real.destroy);
  }

  cut(): void {
    this.#isCut = true;
    this.#real.pause();
  }

  heal(): void {
    if (!this.#isCut) return;
    this.#isCut = false;
    for (const act of this.#held.splice(0)) act();
    if (!this.#isPaused) this.#real.resume();
  }

  #do(act: () => void): void {
    if (this.#isCut) this.#held.push(act);
    else act();
  }
}

/** Tracks a connection's pending requests by parsing their headers from chunks of any size. */
class RequestHeads {
  readonly #head = Buffer.alloc(HEAD_BYTES);
  readonly #waiting = new Map<number, number>();
  #headBytes = 0;
  #skip = 0;

  read(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#skip > 0) {
        const skipped = Math.min(this.#skip, chunk.length - at);
        this.#skip -= skipped;
        at += skipped;
        continue;
      }
      const taken = chunk.copy(this.#head, this.#headBytes, at, at + HEAD_BYTES - this.#headBytes);
      this.#headBytes += taken;
      at += taken;
      if (this.#headBytes < HEAD_BYTES) return;
      this.#headBytes = 0;
      this.#waiting.set(this.#head.readInt32BE(8), this.#head.readInt16BE(4));
      this.#skip = Math.max(0, this.#head.readInt32BE(0) - (HEAD_BYTES - 4));
    }
  }

  /** Returns the API key of a response. Responses are in request order, so older pending requests will get none. */
  answered(parts: readonly Part[]): number | null {
    const [first] = parts;
    if (!(first instanceof Uint8Array) || first.length < 8) return null;
    const correlationId = new DataView(first.buffer, first.byteOffset).getInt32(4);
    const apiKey = this.#waiting.get(correlationId);
    if (apiKey === undefined) return null;
    for (const older of this.#waiting.keys()) {
      this.#waiting.delete(older);
      if (older === correlationId) break;
    }
    return apiKey;
  }
}
