/**
 * Wraps the real network of a test broker to inject network partitions.
 *
 * Invariant: during a partition, nothing is read or sent and neither side gets an error. After `heal`, all data
 * continues in order.
 */
import type { Clock } from '../ports/clock.ts';
import { type Address, type Connection, type Network, NetworkError } from '../ports/network.ts';

export class FaultyNetwork {
  readonly network: Network;
  readonly #clock: Clock;
  readonly #links = new Set<Link>();
  #cutPorts: readonly number[] | 'all' = [];

  constructor(system: Network, clock: Clock) {
    this.#clock = clock;
    this.network = this.#wrap(system);
  }

  #wrap(system: Network): Network {
    const { secure } = system;
    return {
      ...system,
      ...(secure && { secure: (source) => this.#wrap(secure(source)) }),
      listen: (address, onConnection) =>
        system.listen(address, (connection) => {
          this.#add(connection, null);
          onConnection(connection);
        }),
      connect: async (address, timeoutMs) => {
        if (this.#isCut(address.port)) await this.#vainly(address, timeoutMs);
        const connection = await system.connect(address, timeoutMs);
        this.#add(connection, address.port);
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

  #isCut(port: number | null): boolean {
    return this.#cutPorts === 'all' || (port !== null && this.#cutPorts.includes(port));
  }

  #add(connection: Connection, port: number | null): void {
    const link: Link = new Link(connection, port, () => this.#links.delete(link));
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

/** Patches a connection's methods in place, because the real network tracks connections by identity. */
class Link {
  /** The remote port of an outgoing connection, or null for an incoming one. */
  readonly port: number | null;
  readonly #real: Pick<Connection, 'send' | 'pause' | 'resume' | 'end' | 'destroy'>;
  #isCut = false;
  #isPaused = false;
  #held: (() => void)[] = [];

  constructor(connection: Connection, port: number | null, onEnd: () => void) {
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
        onData: (chunk) => receiver.onData(chunk),
        onDrain: () => receiver.onDrain?.(),
        onClose: (error) => {
          onEnd();
          receiver.onClose(error);
        },
      });
    connection.send = (parts) => this.#do(() => real.send(parts));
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
