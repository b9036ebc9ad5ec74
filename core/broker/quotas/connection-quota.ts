import type { ClientQuotas } from '../../controller/client-quotas.ts';
import type { ConnectionLimits, ListenerLimits } from '../config/connection-limits.ts';
import { BoundedMeters } from './bounded-meters.ts';
import { QuotaLimits } from './quota-limits.ts';
import { RateWindow, type WindowShape } from './rate-window.ts';

/**
 * Enforces connection limits:
 * - counts per broker, listener and address (max.connections, max.connections.per.ip and its overrides)
 * - creation rates per broker and listener (max.connection.creation.rate)
 * - creation rates per address (the connection_creation_rate quota, KIP-612)
 *
 * A connection waits if it exceeds a broker or listener limit. If it exceeds the rate of its address, it is closed
 * after a delay, which also slows clients that reconnect immediately. If clients use a different listener, the
 * inter-broker listener is protected: broker-wide limits do not block it, and a client connection may be closed
 * instead.
 *
 * Invariant: `open` counts exactly the connections that were admitted and not yet `closed`.
 */
type Admission =
  | { readonly kind: 'accept'; readonly waitMs: number }
  | { readonly kind: 'refuse'; readonly waitMs: number; readonly reason: string };

/** A connection that would wait longer than this is rejected immediately, as if the listen backlog were full. */
const WAIT_MS_MAX = 30_000;
const RATE_UNLIMITED = 2 ** 31 - 1;

/** The measured creation rate, and the earliest time at which the next connection may be accepted. */
interface Pace {
  readonly window: RateWindow;
  freeAtMs: number;
}

export class ConnectionQuota {
  private readonly limits: QuotaLimits;
  private readonly shape: WindowShape;
  private readonly current: () => ConnectionLimits;
  private readonly all: Pace;
  private readonly byListener = new Map<string, { count: number; readonly pace: Pace }>();
  private readonly meters: BoundedMeters<RateWindow>;
  private readonly counts = new Map<string, number>();
  private total = 0;

  /** `current` is called for each connection, as the limits can be altered at any time. */
  constructor(quotas: ClientQuotas, shape: WindowShape, current: () => ConnectionLimits) {
    this.limits = new QuotaLimits(quotas, 'connection_creation_rate');
    this.shape = shape;
    this.current = current;
    this.all = this.newPace();
    this.meters = new BoundedMeters(() => new RateWindow(shape));
  }

  get open(): number {
    return this.total;
  }

  /** Whether another connection is within the limits. Otherwise it waits. */
  hasPlace(listener: string): boolean {
    const limits = this.current();
    if (this.countOf(listener) >= listenerLimits(limits, listener).connectionsMax) return false;
    return listener === limits.protectedListener || this.total < limits.connectionsMax;
  }

  /**
   * Whether a connection of this listener must be closed, because a limit was lowered or the protected listener
   * exceeded it.
   */
  isExceeded(listener: string): boolean {
    const limits = this.current();
    return listener !== limits.protectedListener && this.total > limits.connectionsMax;
  }

  /** Admits a connection that is within the count limits. */
  admit(ip: string, nowMs: number, listener = ''): Admission {
    const limits = this.current();
    const refuse = (reason: string, waitMs = 0): Admission => ({ kind: 'refuse', waitMs, reason });
    const isProtected = listener === limits.protectedListener;
    const paces: readonly (readonly [Pace, number])[] = [
      ...(isProtected ? [] : [[this.all, limits.creationRateMax] as const]),
      [this.of(listener).pace, listenerLimits(limits, listener).creationRateMax] as const,
    ];
    const waitMs = Math.max(...paces.map(([pace, rateMax]) => this.waitMsFor(pace, rateMax, nowMs)));
    if (waitMs > WAIT_MS_MAX) return refuse('too many connections are waiting to be accepted');
    const throttleMs = this.throttleMsFor(ip, nowMs);
    if (throttleMs > 0) {
      // Rejected connections do not count toward the rate.
      for (const [{ window }, rateMax] of paces) if (rateMax < RATE_UNLIMITED) window.record(-1, nowMs);
      return refuse('connection_creation_rate exceeded', throttleMs);
    }
    const count = this.counts.get(ip) ?? 0;
    const perIpMax = limits.perIpOverrides.get(ip) ?? limits.connectionsPerIpMax;
    if (count >= perIpMax) return refuse(`this address already has ${count} open connections`);
    this.counts.set(ip, count + 1);
    this.of(listener).count++;
    this.total++;
    return { kind: 'accept', waitMs };
  }

  closed(ip: string, listener = ''): void {
    const count = this.counts.get(ip) ?? 0;
    if (count <= 0) throw new Error(`closed a connection from ${ip} that was never admitted`);
    if (count === 1) this.counts.delete(ip);
    else this.counts.set(ip, count - 1);
    this.of(listener).count--;
    this.total--;
  }

  private countOf(listener: string): number {
    return this.byListener.get(listener)?.count ?? 0;
  }

  private of(listener: string): { count: number; readonly pace: Pace } {
    let found = this.byListener.get(listener);
    if (found === undefined) this.byListener.set(listener, (found = { count: 0, pace: this.newPace() }));
    return found;
  }

  private newPace(): Pace {
    return { window: new RateWindow(this.shape), freeAtMs: 0 };
  }

  private waitMsFor(pace: Pace, rateMax: number, nowMs: number): number {
    if (rateMax >= RATE_UNLIMITED) return 0;
    const atMs = Math.max(nowMs, pace.freeAtMs);
    if (atMs - nowMs > WAIT_MS_MAX) return atMs - nowMs;
    pace.window.record(1, atMs);
    pace.freeAtMs = atMs + Math.min(pace.window.throttleMs(rateMax, atMs), this.shape.sampleMs);
    return pace.freeAtMs - nowMs;
  }

  private throttleMsFor(ip: string, nowMs: number): number {
    const limit = this.limits.ofIp(ip);
    if (limit === null) return 0;
    const meter = this.meters.of(ip, nowMs);
    meter.record(1, nowMs);
    const throttleMs = Math.min(meter.throttleMs(limit, nowMs), this.shape.sampleMs);
    if (throttleMs > 0) meter.record(-1, nowMs);
    return throttleMs;
  }
}

function listenerLimits(limits: ConnectionLimits, listener: string): ListenerLimits {
  return limits.ofListeners?.get(listener) ?? limits;
}
