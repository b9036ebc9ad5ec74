/**
 * Recognizes the connections of other programs, such as a health check or a port scanner.
 *
 * Invariants:
 * - A connection with a message id or a store's own protocol is served. It may come from a sidecar.
 * - A service that may run in a container or under a build daemon has no strays, because they look like it.
 * - Finding the owner of a socket takes milliseconds, so usual traffic does not wait for that.
 */
import type { Socket } from '../network.ts';
import type { Origin } from './child.ts';
import type { Instance } from './instance.ts';

const GREETINGS_MAX = 200;
/** A service that reconnects in a loop is not looked up each time. */
const TRUST_MS = 250;
const HTTP_START = /^[A-Z]+ \/[\w.-]*/;
const HTTP_READ = /^(GET|HEAD|OPTIONS) /;

interface Sight {
  originOf(socket: Socket): Origin | undefined;
  /** Whether the processes that mqlab starts for this service open their connections themselves. */
  isVisible(instance: Instance): boolean;
  hasId(text: string): boolean;
}

interface Opening {
  readonly channel: string;
  readonly bytes: Buffer;
  /** It cannot be a complete write of the service. */
  readonly isMismatch?: boolean;
}

const BLIND: Sight = { originOf: () => undefined, isVisible: () => false, hasId: () => false };

export class Strays {
  readonly #sight: Sight;
  /** How the service's connections have begun. */
  readonly #greetings = new Set<string>();
  #trustedUntilMs = 0;

  constructor(sight = BLIND) {
    this.#sight = sight;
  }

  /** Undefined if the machine cannot tell. */
  originOf(socket: Socket): Origin | undefined {
    return this.#sight.originOf(socket);
  }

  /** Before the first byte: whether a fault must not count it as an attempt of the instance. */
  isBystander(socket: Socket, instance: Instance): boolean {
    if (this.#sight === BLIND || instance.clock.now() < this.#trustedUntilMs) return false;
    if ((this.originOf(socket) ?? 'own') !== 'own' && this.#sight.isVisible(instance)) return true;
    this.#trustedUntilMs = instance.clock.now() + TRUST_MS;
    return false;
  }

  /**
   * At the first bytes: whether to close it without a trace.
   * @param instance Absent for a port that only mqlab's proxies use.
   */
  isStray(socket: Socket, { channel, bytes, isMismatch }: Opening, instance?: Instance): boolean {
    const text = bytes.toString('latin1');
    const greeting = `${channel} ${HTTP_START.exec(text.slice(0, 80))?.[0].replace(/\w*\d\w*/g, '0') ?? text.slice(0, 3)}`;
    if (this.#greetings.has(greeting) || this.#greetings.size >= GREETINGS_MAX || this.#sight.hasId(text)) return false;
    const origin = this.originOf(socket) ?? 'own';
    if (origin === 'own') {
      this.#greetings.add(greeting);
      return false;
    }
    // The service may write and close at once.
    if (origin === 'closed' && !isMismatch && !HTTP_READ.test(text)) return false;
    return instance === undefined || this.#sight.isVisible(instance);
  }
}
