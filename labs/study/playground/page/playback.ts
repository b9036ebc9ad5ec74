/**
 * Drives a session in the worker and paces it for the eye.
 *
 * At most one request is in flight. Anything the reader does in the meantime is queued. In `play` mode, time advances
 * one network hop at a time and pauses while the records of that hop move. Between events it continues, at half speed
 * during a wait. It stops when nothing more can happen without a command.
 */
import { type Command, withSetting } from '../plan.ts';
import type { PlayRequest, PlayResponse } from '../player.ts';
import type { PlayEvent, PlaySnapshot } from '../snapshot.ts';
import { launchFlights } from './flights.ts';

/** `fast` advances in real time. */
export type Mode = 'paused' | 'play' | 'fast';

type PlaybackHost = {
  readonly post: (request: PlayRequest) => void;
  readonly render: () => void;
  readonly diagram: () => Element | null | undefined;
  /** Called when a session that was opened with `stopsAtEnd` has reached its end. */
  readonly onEnd: () => void;
};

const FLIGHT_MS = 650;
const FAST_FLIGHT_MS = 250;
/** The pause after records have landed, after a minor event, and after an event that the reader needs time to read. */
const DWELL_MS = { landed: 150, minor: 400, major: 1100 } as const;
const MAJOR: readonly PlayEvent['kind'][] = [
  'leader',
  'no-leader',
  'in-sync',
  'assigned',
  'failed',
  'unanswered',
  'cut-back',
];
const TICK_MS = 100;
const FAST_TICK_MS_MAX = 400;
/** The simulated time per tick during a wait. */
const WAIT_TICK_MS = 50;
const SKIP_MS_MAX = 10_000;
/** Time stops after this much simulated time without an event. A wait may still hide a running timeout. */
const IDLE_MS = { withoutWait: 3000, withRemedy: 6000 } as const;

export function isIdle({ wait, quietMs, upcoming, producer }: PlaySnapshot): boolean {
  return wait === null && quietMs >= IDLE_MS.withoutWait && upcoming === 0 && !producer.isStreaming;
}

export class Playback {
  mode: Mode = 'paused';
  response: PlayResponse = { snapshot: null, canGoBack: false };
  /** The state in the diagram. It is behind `response` while records are in flight. */
  drawn: PlaySnapshot | null = null;
  /** The events of the latest step that had any. */
  latest: readonly PlayEvent[] = [];
  readonly #host: PlaybackHost;
  #inFlight: PlayRequest | null = null;
  #queue: PlayRequest[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #flights: readonly Animation[] = [];
  #stopsAtEnd = false;
  #postedAtMs = 0;

  constructor(host: PlaybackHost) {
    this.#host = host;
  }

  /** The latest state. Its `wanted` settings include the changes to which the worker has not responded yet. */
  get snapshot(): PlaySnapshot | null {
    const { snapshot } = this.response;
    if (snapshot === null) return null;
    const wanted = [this.#inFlight, ...this.#queue]
      .flatMap((request) => (request?.kind === 'do' && request.command.do === 'set' ? request.command : []))
      .reduce((settings, { name, value }) => withSetting(settings, name, value), snapshot.wanted);
    return { ...snapshot, wanted };
  }

  /** Whether the worker still owes a response. */
  get isBusy(): boolean {
    return this.#inFlight !== null || this.#queue.length > 0;
  }

  /** Whether the diagram shows the latest response, and no other session is about to replace it. */
  get isCurrent(): boolean {
    const isOpening = [this.#inFlight, ...this.#queue].some((request) => request?.kind === 'open');
    return this.drawn === this.response.snapshot && !isOpening;
  }

  /** Opens a session. If `from` is a prefix of `token`, the session starts there and plays the rest. */
  open(token: string, from: string | null = null, { stopsAtEnd = false, isOwn = false } = {}): void {
    this.#stopsAtEnd = stopsAtEnd;
    this.mode = from === null ? 'paused' : 'play';
    this.#queue = [];
    this.#enqueue({ kind: 'open', token, from, isOwn });
  }

  setMode(mode: Mode): void {
    this.mode = mode;
    this.#continue(0);
  }

  step(direction: 'step' | 'back'): void {
    this.mode = 'paused';
    this.#enqueue({ kind: direction });
  }

  /** Jumps to the end of the current wait. */
  skip(): void {
    this.#enqueue({ kind: 'skip', msMax: Math.min(SKIP_MS_MAX, this.#leftMs()) });
  }

  do(command: Command): void {
    this.#stopsAtEnd = false;
    this.#enqueue({ kind: 'do', command });
  }

  receive(response: PlayResponse): void {
    const request = this.#inFlight?.kind;
    const previous = this.response.snapshot;
    // An invalid token yields an error without a snapshot.
    const snapshot = response.snapshot ?? previous;
    this.response = { ...response, snapshot };
    this.#inFlight = null;
    const isJump = request === 'open' || request === 'back';
    const added = isJump || snapshot === null ? 0 : snapshot.happeningCount - previous!.happeningCount;
    const events = added > 0 ? snapshot!.happenings.slice(-added) : [];
    if (isJump || added > 0) this.latest = isJump ? (snapshot?.happenings.slice(-1) ?? []) : events;

    const diagram = this.#host.diagram();
    const canFly = diagram && snapshot !== null && this.#queue.length === 0;
    if (this.mode === 'fast') {
      if (canFly) launchFlights(diagram, events, snapshot, FAST_FLIGHT_MS);
      return this.#continue(TICK_MS);
    }
    const isMajor = events.some(({ kind, text }) => MAJOR.includes(kind) || (kind === 'command' && text !== 'send'));
    this.#flights = canFly ? launchFlights(diagram, events, snapshot, FLIGHT_MS) : [];
    if (this.#flights.length === 0)
      return this.#continue(isMajor ? DWELL_MS.major : added > 0 ? DWELL_MS.minor : TICK_MS);
    this.#host.render();
    this.#timer = setTimeout(() => this.#continue(isMajor ? DWELL_MS.major : DWELL_MS.landed), FLIGHT_MS);
  }

  #leftMs(): number {
    const { snapshot, endMs = 0 } = this.response;
    return this.#stopsAtEnd ? Math.max(0, endMs - (snapshot?.timeMs ?? 0)) : Number.POSITIVE_INFINITY;
  }

  #enqueue(request: PlayRequest): void {
    this.#queue.push(request);
    this.#continue(0);
  }

  /** Lands the flights, draws the current state, and sends the next request now or after `delayMs`. */
  #continue(delayMs: number): void {
    clearTimeout(this.#timer);
    for (const flight of this.#flights) flight.cancel();
    this.#flights = [];
    const { snapshot } = this.response;
    this.drawn = snapshot;
    this.#host.render();
    if (this.#inFlight !== null) return;
    this.#inFlight = this.#queue.shift() ?? null;
    if (this.#inFlight !== null) {
      this.#postedAtMs = performance.now();
      return this.#host.post(this.#inFlight);
    }
    if (snapshot === null) return;
    if (this.#leftMs() === 0) {
      this.#stopsAtEnd = false;
      this.mode = 'paused';
      return this.#host.onEnd();
    }
    const { wait, quietMs, upcoming, isFull } = snapshot;
    const isBlocked = wait?.remedy !== undefined && quietMs >= IDLE_MS.withRemedy && upcoming === 0;
    if (this.mode === 'paused' || isFull || (!this.#stopsAtEnd && (isBlocked || isIdle(snapshot)))) return;
    const msMax = Math.min(wait === null || wait.remedy !== undefined ? TICK_MS : WAIT_TICK_MS, this.#leftMs());
    // In real time, a tick also covers the time that the previous one took.
    const runMs = Math.min(FAST_TICK_MS_MAX, Math.round(delayMs + performance.now() - this.#postedAtMs));
    const tick: PlayRequest = this.mode === 'fast' ? { kind: 'run', ms: runMs } : { kind: 'hop', msMax };
    this.#timer = setTimeout(() => this.#enqueue(tick), delayMs);
  }
}
