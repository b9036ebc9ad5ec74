/**
 * Learns which keys are written, also by scripts, from the invalidation messages of Redis's client-side caching. That
 * is a setting of one connection, and changes nothing on the server. The messages cover all databases.
 */
import type { Redis } from 'ioredis';

const KEYS_MAX = 200_000;

export class RedisTracker {
  readonly #redis: Redis;
  #keys: Set<string> | undefined = new Set();
  isActive = true;
  /** Gets the keys as they are written or expire, and undefined for a flush. */
  onWrite: ((keys: readonly string[] | undefined) => void) | undefined;

  private constructor(redis: Redis) {
    this.#redis = redis.on('error', () => {});
    redis.on('messageBuffer', (_, message) => {
      // A flush has no keys.
      const keys = (message as unknown as Buffer[] | null)?.map((key) => key.toString('latin1'));
      this.onWrite?.(keys);
      if (keys === undefined || (this.#keys?.size ?? 0) + keys.length > KEYS_MAX) this.#keys = undefined;
      else for (const key of keys) this.#keys?.add(key);
    });
  }

  /** The tracker is inactive if the server is older than Redis 6, or the user may not use these commands. */
  static async open(like: Redis): Promise<RedisTracker> {
    const redis = like.duplicate();
    const tracker = new RedisTracker(redis);
    try {
      await redis.connect();
      await redis.call('CLIENT', 'TRACKING', 'ON', 'REDIRECT', await redis.client('ID'), 'BCAST');
      await redis.subscribe('__redis__:invalidate');
    } catch {
      tracker.close();
    }
    return tracker;
  }

  /** The keys that were written since the last call, in latin1. Undefined if any key may have been. */
  async take(): Promise<Set<string> | undefined> {
    // The server sends invalidations at the end of an iteration of its event loop, so one may follow the first PONG.
    for (let pings = 0; pings < 2 && this.isActive; pings++) await this.#redis.ping().catch(() => this.close());
    const keys = this.#keys;
    this.#keys = new Set();
    return this.isActive ? keys : undefined;
  }

  close(): void {
    this.isActive = false;
    if (this.#redis.status !== 'end') this.#redis.disconnect();
  }
}
