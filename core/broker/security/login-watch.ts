import type { Clock, Timer } from '../../ports/clock.ts';
import type { ServerConnection } from '../../rpc/server-connection.ts';

/**
 * Limits the number of unauthenticated connections on a SASL listener and how long they stay open, so that they cannot
 * block other clients. The timeout starts once the broker is serving requests.
 */
const LOGIN_MS_MAX = 30_000;
/** Beyond this number, the oldest connection is closed. */
const LOGINS_MAX = 1000;

export class LoginWatch {
  private readonly clock: Clock;
  /** Oldest first. */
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

  /** Called when the connection authenticates or closes. */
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
