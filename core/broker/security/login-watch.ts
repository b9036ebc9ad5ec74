import type { Clock, Timer } from '../../ports/clock.ts';
import type { ServerConnection } from '../../rpc/server-connection.ts';

/**
 * Connections at a listener with SASL that have not logged in: each has a bounded time, and there is a bounded number of them, so that who never ends a login holds up nobody.
 * The time begins when the broker answers.
 */
const LOGIN_MS_MAX = 30_000;
/** One more ends the oldest. */
const LOGINS_MAX = 1000;

export class LoginWatch {
  private readonly clock: Clock;
  /** The oldest first. */
  private readonly waiting = new Map<ServerConnection, Timer>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  add(connection: ServerConnection, isReady: () => boolean): void {
    const [oldest] = this.waiting.keys();
    if (oldest !== undefined && this.waiting.size >= LOGINS_MAX)
      oldest.close(`${LOGINS_MAX} newer connections are waiting to authenticate`);
    this.arm(connection, isReady);
    connection.whenClosed(() => this.end(connection));
  }

  /** It has logged in, or is gone. */
  end(connection: ServerConnection): void {
    this.waiting.get(connection)?.cancel();
    this.waiting.delete(connection);
  }

  private arm(connection: ServerConnection, isReady: () => boolean): void {
    const timer = this.clock.setTimer(LOGIN_MS_MAX, () => {
      if (isReady()) connection.close(`not authenticated within ${LOGIN_MS_MAX} ms`);
      else this.arm(connection, isReady);
    });
    this.waiting.set(connection, timer);
  }
}
