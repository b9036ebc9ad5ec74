/**
 * The access token of one client, shared by all its connections.
 *
 * Invariant: at most one request to the token endpoint is in flight, and none is sent during the backoff after a
 * failure. A token is refreshed when a connection needs one, so the cache holds no timer.
 */
import type { Clock } from '../ports/clock.ts';
import type { Random } from '../ports/random.ts';
import type { SettingsLookup } from './tls-settings.ts';

export interface AccessToken {
  readonly value: string;
  /** Wall time. Null: unknown, so the token is not reused. */
  readonly expiresMs: number | null;
}

export class TokenCache {
  private readonly ports: { readonly clock: Clock; readonly random: Random };
  private readonly settings: SettingsLookup;
  private readonly retrieve: () => Promise<AccessToken>;
  private cached: { readonly value: string; readonly expiresMs: number; readonly refreshMs: number } | null = null;
  private inFlight: Promise<string> | null = null;
  private failure: { readonly error: unknown; readonly count: number; readonly retryMs: number } | null = null;

  constructor(ports: TokenCache['ports'], settings: SettingsLookup, retrieve: () => Promise<AccessToken>) {
    this.ports = ports;
    this.settings = settings;
    this.retrieve = retrieve;
  }

  async token(): Promise<string> {
    const { clock } = this.ports;
    if (this.cached !== null && clock.now() < this.cached.refreshMs) return this.cached.value;
    try {
      if (this.failure !== null && clock.monotonic() < this.failure.retryMs) throw this.failure.error;
      this.inFlight ??= this.refresh().finally(() => {
        this.inFlight = null;
      });
      return await this.inFlight;
    } catch (error) {
      // An outage of the identity provider does not matter until the token expires.
      if (this.cached !== null && clock.now() < this.cached.expiresMs) return this.cached.value;
      throw error;
    }
  }

  /** A broker rejected this token, for example after a key rotation. */
  discard(value: string): void {
    if (this.cached?.value === value) this.cached = null;
  }

  private async refresh(): Promise<string> {
    try {
      const { value, expiresMs } = await this.retrieve();
      this.cached = expiresMs === null ? null : { value, expiresMs, refreshMs: this.refreshTime(expiresMs) };
      this.failure = null;
      return value;
    } catch (error) {
      const count = this.failure?.count ?? 0;
      const backoffMs = this.number('retry.backoff.ms', 100) * 2 ** Math.min(count, 30);
      const retryMs = this.ports.clock.monotonic() + Math.min(backoffMs, this.number('retry.backoff.max.ms', 10_000));
      this.failure = { error, count: count + 1, retryMs };
      throw error;
    }
  }

  /** A fraction of the lifetime. The minimum period and the buffer apply only if both fit into the lifetime. */
  private refreshTime(expiresMs: number): number {
    const nowMs = this.ports.clock.now();
    const jitter = this.number('refresh.window.jitter', 0.05) * this.ports.random.float();
    const proposedMs = nowMs + (expiresMs - nowMs) * Math.min(1, this.number('refresh.window.factor', 0.8) + jitter);
    const earliestMs = nowMs + this.number('refresh.min.period.seconds', 60) * 1000;
    const latestMs = expiresMs - this.number('refresh.buffer.seconds', 300) * 1000;
    return earliestMs > latestMs ? proposedMs : Math.min(Math.max(proposedMs, earliestMs), latestMs);
  }

  private number(name: string, fallback: number): number {
    return Number(this.settings(`sasl.login.${name}`) ?? fallback);
  }
}
