import { unmapped } from '../ports/address.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import { Listeners } from '../ports/listeners.ts';
import type { Address, Connection, NetworkError, Part } from '../ports/network.ts';
import { FrameAssembler } from './frame-assembler.ts';
import { ANONYMOUS, type KafkaPrincipal } from './principal.ts';
import { REQUEST_BYTES_MIN } from './request-codec.ts';

/**
 * The server side of one connection: it reads request frames and writes responses. The handler interprets the frames.
 *
 * Invariants:
 * - Responses keep the order of requests. One request is handled at a time, unless its handler calls `pipeline`.
 * - Reading stops while a request is parked, the send queue exceeds `sendQueueBytesMax`, the connection is throttled,
 *   or it is waiting for a connection slot. TCP then applies backpressure, and no buffer grows.
 * - A connection that is idle for `idleMsMax` is closed, unless it has a parked request.
 */
interface ServerConnectionLimits {
  readonly frameBytesMax: number;
  /** connections.max.idle.ms, or -1 to disable the timeout. */
  readonly idleMsMax: number;
  readonly sendQueueBytesMax: number;
  /** The maximum frame size before authentication, on a SASL listener. */
  readonly loginFrameBytesMax?: number;
}

export type Reply =
  /** `muteMs` is the quota throttle time, during which the connection is not read. */
  | { readonly kind: 'send'; readonly parts: readonly Part[]; readonly muteMs?: number }
  /** No response is expected, as for Produce with acks=0. */
  | { readonly kind: 'nothing'; readonly muteMs?: number }
  /** `parts` are sent before closing. */
  | { readonly kind: 'close'; readonly reason: string; readonly parts?: readonly Part[] };

/** `frame` is valid only during the call. Returning a promise parks the request. Throwing closes the connection. */
export type RequestHandler = (frame: Buffer, connection: ServerConnection) => Reply | Promise<Reply>;

interface ServerConnectionEvents {
  onClose(connection: ServerConnection, reason: string): void;
}

/** A raw SASL message has no request header. */
const LOGIN_BYTES_MIN = 1;
const READ_AHEAD_BYTES_MAX = 1024 * 1024;
/** The most requests of a connection that await their response. An idempotent producer sends at most as many. */
export const PIPELINED_MAX = 5;

/** A request whose response has not been sent. */
interface Outstanding {
  reply: Reply | null;
  /** Whether a further request may be handled before this one's response is sent. */
  readonly admitsNext: boolean;
}

type State = 'reading' | 'parked' | 'muted' | 'held' | 'draining' | 'closed';

export class ServerConnection {
  readonly id: number;
  readonly remote: Address;
  readonly local: Address;
  /** The authenticated principal. */
  principal: KafkaPrincipal = ANONYMOUS;
  private readonly connection: Connection;
  private readonly clock: Clock;
  private readonly limits: ServerConnectionLimits;
  private readonly handler: RequestHandler;
  private readonly events: ServerConnectionEvents;
  private readonly frames: { frameBytesMin: number; frameBytesMax: number; readonly ownership: 'borrowed' };
  private readonly assembler: FrameAssembler;
  private state: State = 'reading';
  private isPaused = false;
  private readsAhead = false;
  /** Oldest first. Empty unless a handler called `pipeline`. */
  private readonly outstanding: Outstanding[] = [];
  /** Set by the handler that is running. */
  private isPipelined = false;
  private joinsPipeline: (frame: Buffer) => boolean = () => false;
  /** A copy of a frame that must wait for the outstanding responses. */
  private postponed: Buffer | null = null;
  private activeAtMs: number;
  private idleTimer: Timer | null = null;
  private muteTimer: Timer | null = null;
  private readonly closeListeners = new Listeners();

  constructor(
    id: number,
    connection: Connection,
    clock: Clock,
    limits: ServerConnectionLimits,
    handler: RequestHandler,
    events: ServerConnectionEvents,
  ) {
    this.id = id;
    this.connection = connection;
    this.remote = unmapped(connection.remote);
    this.local = unmapped(connection.local);
    this.clock = clock;
    this.limits = limits;
    this.handler = handler;
    this.events = events;
    this.activeAtMs = clock.monotonic();
    const { frameBytesMax, loginFrameBytesMax } = limits;
    this.frames =
      loginFrameBytesMax === undefined
        ? { frameBytesMin: REQUEST_BYTES_MIN, frameBytesMax, ownership: 'borrowed' }
        : { frameBytesMin: LOGIN_BYTES_MIN, frameBytesMax: loginFrameBytesMax, ownership: 'borrowed' };
    this.assembler = new FrameAssembler(this.frames, (frame) => {
      this.handle(frame);
      return this.canHandle ? 'continue' : 'stop';
    });
    this.armIdleTimer(limits.idleMsMax);
    connection.start({
      onData: (chunk) => this.onData(chunk),
      onDrain: () => this.onDrain(),
      onClose: (error) => this.onClosed(error),
    });
  }

  get isClosed(): boolean {
    return this.state === 'closed';
  }

  get queuedBytes(): number {
    return this.connection.queuedBytes;
  }

  /** Sets the principal after authentication, and lifts the smaller frame size limit. */
  admit(principal: KafkaPrincipal): void {
    this.principal = principal;
    this.frames.frameBytesMin = REQUEST_BYTES_MIN;
    this.frames.frameBytesMax = this.limits.frameBytesMax;
  }

  /**
   * Calls the listener once when the connection closes, or immediately if it has. Returns a function that removes it.
   */
  whenClosed(listener: () => void): () => void {
    if (this.state === 'closed') {
      listener();
      return () => {};
    }
    return this.closeListeners.add(listener);
  }

  /**
   * Keeps reading while the current request is parked, because a paused socket does not report that the peer closed.
   * Reading still stops once `READ_AHEAD_BYTES_MAX` are buffered.
   */
  readAhead(): void {
    this.readsAhead = true;
    this.updateFlow();
  }

  /**
   * Lets the next request start while the current one is parked, if `joins` accepts its frame. It has an effect only
   * before the handler returns, so a request that is still to change state cannot be overtaken.
   */
  pipeline(joins: (frame: Buffer) => boolean): void {
    this.isPipelined = true;
    this.joinsPipeline = joins;
  }

  /** Closes immediately. */
  close(reason: string): void {
    if (this.state === 'closed') return;
    this.connection.destroy();
    this.finish(reason);
  }

  /** Closes after sending the queued data, for a clean shutdown. */
  end(reason: string): void {
    if (this.state === 'closed') return;
    this.connection.end();
    this.finish(reason);
  }

  private onData(chunk: Buffer): void {
    if (this.state === 'closed') return;
    this.activeAtMs = this.clock.monotonic();
    this.guarded(() => this.assembler.push(chunk));
    this.updateFlow();
  }

  private get canHandle(): boolean {
    if (this.state !== 'reading' || this.postponed !== null) return false;
    const count = this.outstanding.length;
    return count === 0 || (count < PIPELINED_MAX && this.outstanding[count - 1]!.admitsNext);
  }

  private handle(frame: Buffer): void {
    const isBehindOthers = this.outstanding.length > 0;
    if (isBehindOthers && !this.joinsPipeline(frame)) {
      this.postponed = Buffer.from(frame);
      return;
    }
    this.isPipelined = false;
    const reply = this.handler(frame, this);
    if (isBehindOthers || (this.isPipelined && reply instanceof Promise)) {
      this.enqueue(reply);
      return;
    }
    if (!(reply instanceof Promise)) {
      this.settle(reply);
      return;
    }
    if (this.state === 'reading') this.state = 'parked';
    reply.then(
      (settled) => this.afterParked(() => this.settle(settled)),
      (error: unknown) => this.close(`the handler failed: ${describe(error)}`),
    );
  }

  private enqueue(reply: Reply | Promise<Reply>): void {
    if (!(reply instanceof Promise)) {
      this.outstanding.push({ reply, admitsNext: reply.kind !== 'close' && !reply.muteMs });
      return;
    }
    const entry: Outstanding = { reply: null, admitsNext: this.isPipelined };
    this.outstanding.push(entry);
    reply.then(
      (settled) => {
        entry.reply = settled;
        // Requests that were released together get their replies before this runs.
        if (this.outstanding[0] === entry) void Promise.resolve().then(() => this.sendOutstanding());
      },
      (error: unknown) => this.close(`the handler failed: ${describe(error)}`),
    );
  }

  private sendOutstanding(): void {
    this.activeAtMs = this.clock.monotonic();
    this.guarded(() => {
      while (!this.isClosed && this.outstanding[0]?.reply) this.settle(this.takeReplies());
    });
    this.continueReading();
  }

  /** Removes the oldest reply, joined with the ordinary responses that follow it, so that they share one write. */
  private takeReplies(): Reply {
    let reply = this.outstanding.shift()!.reply!;
    for (let next = this.outstanding[0]?.reply; next?.kind === 'send'; next = this.outstanding[0]?.reply) {
      if (reply.kind !== 'send' || reply.muteMs) break;
      reply = { kind: 'send', parts: reply.parts.concat(next.parts), muteMs: next.muteMs ?? 0 };
      this.outstanding.shift();
    }
    return reply;
  }

  private afterParked(settle: () => void): void {
    if (this.state !== 'parked') return;
    this.state = 'reading';
    this.readsAhead = false;
    this.activeAtMs = this.clock.monotonic();
    this.guarded(settle);
    this.continueReading();
  }

  private settle(reply: Reply): void {
    switch (reply.kind) {
      case 'send':
        if (this.state === 'closed') return;
        this.connection.send(reply.parts);
        if (reply.muteMs !== undefined && reply.muteMs > 0) this.startMute(reply.muteMs);
        else if (this.state === 'reading' && this.queuedBytes > this.limits.sendQueueBytesMax) this.state = 'draining';
        return;
      case 'nothing':
        if (reply.muteMs !== undefined && reply.muteMs > 0 && this.state !== 'closed') this.startMute(reply.muteMs);
        return;
      case 'close':
        if (reply.parts === undefined || this.state === 'closed') return this.close(reply.reason);
        this.connection.send(reply.parts);
        this.end(reply.reason);
        return;
    }
  }

  /**
   * Stops reading until `release`. Call it only before the first request, for a connection that must wait for a slot.
   */
  hold(): void {
    if (this.state !== 'reading') return;
    this.state = 'held';
    this.updateFlow();
  }

  /** Resumes reading, now or after `afterMs`. */
  release(afterMs = 0): void {
    if (this.state !== 'reading' && this.state !== 'held') return;
    if (afterMs > 0) {
      this.startMute(afterMs);
      this.updateFlow();
    } else if (this.state === 'held') {
      this.state = 'reading';
      this.activeAtMs = this.clock.monotonic();
      this.continueReading();
    }
  }

  private startMute(ms: number): void {
    this.state = 'muted';
    this.muteTimer?.cancel();
    this.muteTimer = this.clock.setTimer(ms, () => {
      if (this.state !== 'muted') return;
      this.state = 'reading';
      this.continueReading();
    });
  }

  private onDrain(): void {
    if (this.state === 'closed') return;
    this.activeAtMs = this.clock.monotonic();
    if (this.state !== 'draining') return;
    this.state = 'reading';
    this.continueReading();
  }

  /** Resumes after a stop: first the buffered frames, then the socket. */
  private continueReading(): void {
    const { postponed } = this;
    if (postponed !== null && this.state === 'reading' && this.outstanding.length === 0) {
      this.postponed = null;
      this.guarded(() => this.handle(postponed));
    }
    if (this.canHandle) this.guarded(() => this.assembler.resume());
    this.updateFlow();
  }

  private updateFlow(): void {
    if (this.state === 'closed') return;
    const mustPause = !this.canHandle && !(this.readsAhead && this.assembler.heldBytes < READ_AHEAD_BYTES_MAX);
    if (mustPause === this.isPaused) return;
    this.isPaused = mustPause;
    if (mustPause) this.connection.pause();
    else this.connection.resume();
  }

  /** A protocol violation or a handler exception closes only this connection. */
  private guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.close(describe(error));
    }
  }

  private armIdleTimer(delayMs: number): void {
    if (this.limits.idleMsMax < 0) return;
    this.idleTimer = this.clock.setTimer(delayMs, () => {
      if (this.state === 'closed') return;
      const leftMs = this.limits.idleMsMax - this.idleMs;
      if (leftMs > 0) return this.armIdleTimer(leftMs);
      // After a process pause, timers fire before pending data is read. Wait one turn for that data.
      this.clock.defer(() => this.closeIfIdle());
    });
  }

  private closeIfIdle(): void {
    if (this.state === 'closed') return;
    if (this.state === 'parked' || this.state === 'muted' || this.state === 'held' || this.outstanding.length > 0)
      return this.armIdleTimer(this.limits.idleMsMax);
    const { idleMs } = this;
    if (idleMs >= this.limits.idleMsMax) return this.close(`idle for ${Math.round(idleMs)} ms`);
    this.armIdleTimer(this.limits.idleMsMax - idleMs);
  }

  /** The time since the last byte was sent or received. */
  get idleMs(): number {
    return this.clock.monotonic() - this.activeAtMs;
  }

  private onClosed(error: NetworkError | undefined): void {
    if (this.state !== 'closed') this.finish(error === undefined ? 'closed by the peer' : error.code);
  }

  private finish(reason: string): void {
    this.state = 'closed';
    this.idleTimer?.cancel();
    this.muteTimer?.cancel();
    this.closeListeners.notify();
    this.closeListeners.clear();
    this.events.onClose(this, reason);
  }
}

function describe(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}
