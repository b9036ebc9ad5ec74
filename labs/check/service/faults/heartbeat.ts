/**
 * Finds out whether a consumer sends heartbeats while its calls are pending. A handler that blocks the thread of its
 * connection sends none, so the broker closes the connection, and delivers the message again.
 *
 * Invariant: only a connection that the broker has closed is a warning. Silence alone makes mqlab wait longer.
 */
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Instance } from '../rig/instance.ts';
import { DEFAULT_OUTAGE_MS, HEARTBEAT_TIMEOUT_MS_MAX, REACTION_MS } from '../timing.ts';
import type { Reach, Search } from './profile.ts';

/** RabbitMQ closes a connection after two to three timeouts of silence. */
export const SILENT_TIMEOUTS = 3.2;

export const HEARTBEATS_MISSED = sentence('heartbeats-missed', {
  en: (_, c) => [`${c.who} sent no heartbeats meanwhile, so ${c.broker} closed its connection.`, 'no heartbeats'],
  zh: (_, c) => [t`${c.who}在此期间没有发送心跳，${c.broker}因此关闭了它的连接。`, '心跳中断'],
});

/** Create it when a fault starts to hold the calls of the instance. */
export class Heartbeats {
  readonly #search: Search;
  readonly #instance: Instance;
  readonly #sinceMs: number;
  readonly #timeoutMs: number;

  constructor(search: Search, instance: Instance) {
    this.#search = search;
    this.#instance = instance;
    this.#sinceMs = search.rig.now();
    this.#timeoutMs = search.rig.conversation.traits.heartbeatMs;
  }

  get areMissed(): boolean {
    return this.#instance.silencedAtMs > this.#sinceMs;
  }

  /** What the instance sends at first may have been under way. */
  get #areKept(): boolean {
    const heardAtMs = this.#instance.session.lastHeardAtMs?.() ?? 0;
    return heardAtMs > Math.max(this.#sinceMs + REACTION_MS, this.#search.rig.now() - this.#timeoutMs);
  }

  /** Waits until the instance has sent a heartbeat or has lost its connection, unless the timeout is a long one. */
  async outlast(hasGivenUp: () => boolean): Promise<void> {
    const { rig } = this.#search;
    if (this.#timeoutMs > HEARTBEAT_TIMEOUT_MS_MAX || rig.settings.outageMs < DEFAULT_OUTAGE_MS) return;
    const isOver = (): boolean => this.areMissed || this.#areKept || hasGivenUp() || !this.#instance.isAlive;
    if (this.#timeoutMs > 0) await rig.until(isOver, this.#sinceMs + SILENT_TIMEOUTS * this.#timeoutMs - rig.now());
  }

  /** @param callMs How long each call was held. Between short calls, other traffic stands in for heartbeats. */
  note(callMs = Infinity): void {
    const { rig, profile } = this.#search;
    if (this.areMissed) rig.conversation.noteFault(this.#instance.name, 'no heartbeats', HEARTBEATS_MISSED({}));
    else if (this.#timeoutMs === 0 || callMs < SILENT_TIMEOUTS * this.#timeoutMs) return;
    const seen = this.areMissed ? 'missed' : this.#areKept ? 'kept' : 'silent';
    profile.reach.heartbeats = worstOf([profile.reach.heartbeats, seen]);
  }
}

/** The calls to one dependency can block the connection, although those to another do not. */
export function worstOf(all: readonly Reach['heartbeats'][]): Reach['heartbeats'] {
  return (['missed', 'silent', 'kept'] as const).find((each) => all.includes(each));
}
