/** Follows the timers of the service that can explain a pause in its work, as its sessions with the broker show them. */

import { retire } from '../faults/instances.ts';
import type { Search } from '../faults/profile.ts';
import type { TimerWait } from '../judge/context.ts';
import type { Timer } from '../rig/instance.ts';
import { OWN_TIMER_MS_MAX, TIMER_MS } from '../timing.ts';

export class Timers {
  readonly #search: Search;
  #awaited: Timer | undefined;
  /** When one was last seen running. */
  #runningAtMs = 0;

  constructor(search: Search) {
    this.#search = search;
  }

  /** @param sinceMs When the service last made progress. */
  observe(sinceMs: number): TimerWait | undefined {
    const { rig, profile } = this.#search;
    const now = rig.now();
    const waitMs = Math.max(rig.settings.lateTimeoutMs, OWN_TIMER_MS_MAX);
    const running = rig.running
      .flatMap(({ session }) => session.timersSince?.(sinceMs) ?? [])
      .filter(({ ms, endsAtMs, isLimit }) => endsAtMs - (isLimit ? Math.max(0, ms - waitMs) : 0) > now);
    this.#awaited = running.find(({ isLimit }) => !isLimit);
    if (running.length > 0) this.#runningAtMs = now;
    if (this.#runningAtMs <= sinceMs) return undefined;
    const isHopeless = profile.hasLongTimer === true && (this.#awaited?.endsAtMs ?? 0) > sinceMs + waitMs;
    return {
      isRunning: this.#awaited !== undefined,
      untilMs: this.#runningAtMs + Math.min(TIMER_MS, profile.stuckMs) + profile.workMs,
      waitMs: isHopeless ? 0 : waitMs,
    };
  }

  /** States the gap, and replaces the instances so that the messages can still be judged. */
  async giveUp(): Promise<void> {
    const { rig, profile } = this.#search;
    const { name, ms } = this.#awaited!;
    if (!profile.hasLongTimer)
      profile.gaps.push(
        `Whether ${rig.settings.service} recovers without a restart: it paused after a fault, and its ${name} of ` +
          `${Math.round(ms / 1000)} s had not passed when mqlab restarted it. To wait, add --late-timeout ${Math.ceil(ms / 1000) + 10}s.`,
      );
    profile.hasLongTimer = true;
    for (const instance of rig.running) await retire(this.#search, instance);
  }
}
