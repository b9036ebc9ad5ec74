import type { ClientQuotas } from '../../controller/client-quotas.ts';
import type { Clock } from '../../ports/clock.ts';
import type { KafkaPrincipal } from '../../rpc/principal.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { MutationQuota } from './mutation-quota.ts';
import type { QuotaHolder } from './quota-limits.ts';
import { RateQuota } from './rate-quota.ts';

/**
 * Client quotas, by kind. Limits are read from the metadata each time; the measured rates are those of this broker
 * only.
 */
export class Quotas {
  readonly produce: RateQuota;
  readonly fetch: RateQuota;
  /** In percent of one thread's time. */
  readonly request: RateQuota;
  readonly mutations: MutationQuota;

  constructor(clock: Clock, clientQuotas: ClientQuotas, config: BrokerConfig) {
    const shape = windowShape(config, 'quota.window');
    this.produce = new RateQuota(clientQuotas, 'producer_byte_rate', shape);
    this.fetch = new RateQuota(clientQuotas, 'consumer_byte_rate', shape);
    this.request = new RateQuota(clientQuotas, 'request_percentage', shape, shape.sampleMs);
    this.mutations = new MutationQuota(clock, clientQuotas, windowShape(config, 'controller.quota.window'));
  }
}

export function windowShape(
  config: BrokerConfig,
  prefix: 'quota.window' | 'controller.quota.window' | 'replication.quota.window',
) {
  return {
    samples: config.number(`${prefix}.num`),
    sampleMs: config.number(`${prefix}.size.seconds`) * 1000,
  };
}

/**
 * Tracks a request's quota usage and the resulting throttle time, during which the connection is muted.
 *
 * request_percentage counts only the time until the handler's first await.
 */
export class RequestThrottle {
  readonly holder: QuotaHolder;
  private readonly quotas: Quotas;
  private readonly clock: Clock;
  private readonly startedMs: number;
  private busyMs = 0;
  private isWaiting = false;
  private isCharged = false;
  private ms = 0;

  constructor(quotas: Quotas, clock: Clock, { name: user }: KafkaPrincipal, clientId: string | null) {
    this.holder = { user, clientId: clientId ?? '' };
    this.quotas = quotas;
    this.clock = clock;
    this.startedMs = quotas.request.isEnabled ? clock.monotonic() : 0;
  }

  get throttleMs(): number {
    return this.ms;
  }

  /** Throttles for at least that long. */
  atLeast(throttleMs: number): void {
    this.ms = Math.max(this.ms, throttleMs);
  }

  /** Stops the clock when the handler awaits. */
  waits(): void {
    if (this.isWaiting || !this.quotas.request.isEnabled) return;
    this.isWaiting = true;
    this.busyMs = this.clock.monotonic() - this.startedMs;
  }

  /** Charges the handler time. Only the first call has an effect. */
  chargeTime(): void {
    if (this.isCharged || !this.quotas.request.isEnabled) return;
    this.isCharged = true;
    const nowMs = this.clock.monotonic();
    const busyMs = this.isWaiting ? this.busyMs : this.startedMs === 0 ? 0 : nowMs - this.startedMs;
    this.atLeast(this.quotas.request.record(this.holder, busyMs / 10, nowMs));
  }

  /** Exempts the request. Used for Produce with acks=0 and for inter-broker requests. */
  exempt(): void {
    this.isCharged = true;
  }
}
