/**
 * The worker program of the playground. It handles requests in order and responds to each with a snapshot.
 *
 * Stepping back replays the plan up to an earlier time, so it costs as much as the run so far. At most `MOMENTS_MAX`
 * steps can be undone.
 */

import { isFairStart } from './goals.ts';
import { type Command, type Plan, PlanError } from './plan.ts';
import { Session } from './session.ts';
import type { PlaySnapshot } from './snapshot.ts';
import { takeSnapshot } from './take-snapshot.ts';
import { parsePlan } from './token.ts';

export type PlayRequest =
  /**
   * Opens a session at the end of `token`. If `from` is a prefix of it, the session stops there with the rest pending.
   * `isOwn` says that the reader has issued its commands.
   */
  | { readonly kind: 'open'; readonly token: string; readonly from?: string | null; readonly isOwn?: boolean }
  | { readonly kind: 'do'; readonly command: Command }
  | { readonly kind: 'step' }
  /** Like `step` for at most `msMax`, but it includes the events that are concurrent with the first one. */
  | { readonly kind: 'hop'; readonly msMax: number }
  /** Advances until the current wait is over, but by at most `msMax`. */
  | { readonly kind: 'skip'; readonly msMax: number }
  | { readonly kind: 'run'; readonly ms: number }
  | { readonly kind: 'back' };

export type PlayResponse = {
  readonly snapshot: PlaySnapshot | null;
  readonly canGoBack: boolean;
  /** Whether a goal of this session is the reader's own work. It is not after a link or a demo has injected a fault. */
  readonly isOwn?: boolean;
  /** The time at which the opened token ends. */
  readonly endMs?: number;
  /** Why the request was rejected. The session is unchanged in that case. */
  readonly error?: string;
};

const MOMENTS_MAX = 100;
/** Less than the network latency, so no event of a hop is the result of a message that another one sent. */
const CONCURRENT_MS = 7;
/** A wait can end without an event, so it is checked this often. */
const SKIP_STEP_MS = 250;

export class Player {
  #session: Session | null = null;
  /** The plan before each step, newest last. */
  #moments: Plan[] = [];
  #endMs = 0;
  #isOwn = false;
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

  async close(): Promise<void> {
    await this.#session?.close();
    this.#session = null;
  }

  #response(): PlayResponse {
    const snapshot = this.#session === null ? null : takeSnapshot(this.#session);
    return { snapshot, canGoBack: this.#moments.length > 0, isOwn: this.#isOwn, endMs: this.#endMs };
  }

  async #act(request: PlayRequest): Promise<void> {
    if (request.kind === 'open') {
      const { token, from, isOwn = false } = request;
      const plan = parsePlan(token);
      await this.#go(plan, parsePlan(from ?? token).untilMs);
      this.#isOwn = isOwn || isFairStart(this.#session!);
      this.#endMs = plan.untilMs;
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
    const events = session.happeningCount;
    if (request.kind === 'do') await session.do(request.command);
    else if (request.kind === 'run') await session.run(request.ms);
    else if (request.kind === 'step') await session.step();
    else if (request.kind === 'skip') await skipWait(session, request.msMax);
    else {
      await session.step(request.msMax);
      const leftMs = before.untilMs + request.msMax - session.timeMs;
      if (session.happeningCount > events) await session.run(Math.min(CONCURRENT_MS, leftMs));
    }
    // Consecutive `run` requests count as one step. A hop without an event is not a step.
    const isStep =
      request.kind === 'hop' ? session.happeningCount > events : request.kind !== 'run' || this.#lastKind !== 'run';
    if (isStep) this.#moments.push(before);
    if (this.#moments.length > MOMENTS_MAX) this.#moments.shift();
    this.#lastKind = request.kind;
  }

  async #go(plan: Plan, untilMs: number): Promise<void> {
    await this.close();
    this.#session = await Session.open(plan);
    await this.#session.run(untilMs);
  }
}

async function skipWait(session: Session, msMax: number): Promise<void> {
  const endMs = session.timeMs + msMax;
  const kind = takeSnapshot(session).wait?.kind;
  while (kind !== undefined && session.timeMs < endMs && !session.isFull) {
    await session.step(Math.min(SKIP_STEP_MS, endMs - session.timeMs));
    if (takeSnapshot(session).wait?.kind !== kind) return;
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
