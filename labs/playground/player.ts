/**
 * The worker program of the playground. It handles requests in order and responds to each with a snapshot.
 *
 * Stepping back replays the plan up to an earlier time, so it costs as much as the run so far. At most `MOMENTS_MAX`
 * steps can be undone.
 */

import { type Command, type Plan, PlanError } from './plan.ts';
import { Session } from './session.ts';
import type { PlaySnapshot } from './snapshot.ts';
import { takeSnapshot } from './take-snapshot.ts';
import { parsePlan } from './token.ts';

export type PlayRequest =
  /**
   * Opens a session at the end of `token`. If `from` is a prefix of it, the session stops there with the rest pending.
   */
  | { readonly kind: 'open'; readonly token: string; readonly from?: string | null }
  | { readonly kind: 'do'; readonly command: Command }
  | { readonly kind: 'step' }
  | { readonly kind: 'run'; readonly ms: number }
  | { readonly kind: 'back' };

export type PlayResponse = {
  readonly snapshot: PlaySnapshot | null;
  readonly canGoBack: boolean;
  /** Why the request was rejected. The session is unchanged in that case. */
  readonly error?: string;
};

const MOMENTS_MAX = 100;

export class Player {
  #session: Session | null = null;
  /** The plan before each step, newest last. */
  #moments: Plan[] = [];
  #lastKind: PlayRequest['kind'] | null = null;

  async answer(request: PlayRequest): Promise<PlayResponse> {
    try {
      await this.#act(request);
      return this.#response();
    } catch (error) {
      if (error instanceof PlanError) return { ...this.#response(), error: error.message };
      throw error;
    }
  }

  #response(): PlayResponse {
    const snapshot = this.#session === null ? null : takeSnapshot(this.#session);
    return { snapshot, canGoBack: this.#moments.length > 0 };
  }

  async #act(request: PlayRequest): Promise<void> {
    if (request.kind === 'open') {
      const { token, from } = request;
      await this.#go(parsePlan(token), parsePlan(from ?? token).untilMs);
      this.#moments = [];
      return;
    }
    const session = this.#session;
    if (session === null) throw new PlanError('no session is open');
    if (request.kind === 'back') {
      const moment = this.#moments.pop();
      if (moment !== undefined) await this.#go(moment, moment.untilMs);
      this.#lastKind = null;
      return;
    }
    const before = session.wholePlan;
    if (request.kind === 'do') await session.do(request.command);
    else if (request.kind === 'run') await session.run(request.ms);
    else await session.step();
    // Consecutive `run` requests count as one step.
    if (request.kind !== 'run' || this.#lastKind !== 'run') this.#moments.push(before);
    if (this.#moments.length > MOMENTS_MAX) this.#moments.shift();
    this.#lastKind = request.kind;
  }

  async #go(plan: Plan, untilMs: number): Promise<void> {
    await this.#session?.close();
    this.#session = null;
    this.#session = await Session.open(plan);
    await this.#session.run(untilMs);
  }
}

/** The program's entry point. */
export function start({
  post,
}: {
  readonly post: (response: PlayResponse) => void;
}): (request: PlayRequest) => Promise<void> {
  const player = new Player();
  let last: Promise<void> = Promise.resolve();
  return (request) => {
    const next = last.then(async () => post(await player.answer(request)));
    last = next.catch(() => {});
    return next;
  };
}
