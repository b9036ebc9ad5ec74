/**
 * The direction from the broker to the client of one proxied connection.
 *
 * Invariants:
 * - The client receives responses in the order of its requests, whether the broker or the proxy produces them.
 * - A response that needs no rewriting is streamed as it arrives.
 * - Reading stops while the client is slow, or while a rewrite waits.
 */
import { type Connection, relay } from '../../ports/network.ts';
import { WireError } from '../../protocol/wire-error.ts';
import { type AfterFrame, FrameAssembler, type FramePieces } from '../../rpc/frame-assembler.ts';
import { RESPONSE_BYTES_MIN, readCorrelationId } from '../../rpc/request-codec.ts';
import { QUEUED_BYTES_MAX, relayFrame } from '../frames.ts';
import type { PieceFilter } from './fetch-stream.ts';
import type { Rewritten } from './response-rewriter.ts';

const RESPONSE_BYTES_MAX = 256 * 1024 * 1024;

export interface Expected {
  readonly correlationId: number;
  /** Its argument is valid only during the call. Without it, the response is relayed unchanged. */
  readonly rewrite?: ((frame: Buffer) => Rewritten | Promise<Rewritten>) | undefined;
  /** Offered the start of a response that spans chunks. If it returns a filter, that replaces `rewrite`. */
  readonly filter?: ((start: Buffer) => PieceFilter | null) | undefined;
}

/** A response from the broker, or an action of the proxy that must wait for the earlier responses. */
type Step = Expected | (() => void);

export interface PipeEvents {
  /** A step is complete. */
  onProgress(): void;
  onError(error: unknown): void;
}

export class ResponsePipe {
  private readonly broker: Connection;
  private readonly client: Connection;
  private readonly events: PipeEvents;
  private readonly assembler: FrameAssembler;
  private readonly steps: Step[] = [];
  private isWaiting = false;
  private isPaused = false;
  private onEnd: (() => void) | null = null;

  constructor(broker: Connection, client: Connection, events: PipeEvents) {
    this.broker = broker;
    this.client = client;
    this.events = events;
    this.assembler = new FrameAssembler(
      {
        frameBytesMin: RESPONSE_BYTES_MIN,
        frameBytesMax: RESPONSE_BYTES_MAX,
        ownership: 'borrowed',
        stream: (start, frameBytes) => this.stream(start, frameBytes),
      },
      (frame) => this.onFrame(frame),
    );
  }

  get inFlight(): number {
    return this.steps.length;
  }

  add(step: Step): void {
    if (typeof step === 'function' && this.steps.length === 0) step();
    else this.steps.push(step);
  }

  /** Processes bytes from the broker. */
  push(chunk: Buffer): void {
    this.guarded(() => this.assembler.push(chunk));
  }

  /** The broker has closed. Calls `onEnd` once everything that it sent has been passed on. */
  finish(onEnd: () => void): void {
    this.onEnd = onEnd;
    this.updateFlow();
  }

  updateFlow(): void {
    if (this.onEnd !== null && !this.isWaiting) return this.onEnd();
    const mustPause = this.isWaiting || this.client.queuedBytes > QUEUED_BYTES_MAX;
    if (mustPause === this.isPaused) return;
    this.isPaused = mustPause;
    if (mustPause) this.broker.pause();
    else this.broker.resume();
  }

  private expected(frame: Buffer): Expected {
    const step = this.steps[0] as Expected | undefined;
    const correlationId = readCorrelationId(frame);
    if (step?.correlationId === correlationId) return step;
    throw new WireError(`expected correlation ID ${step?.correlationId ?? 'none'}, got ${correlationId}`);
  }

  private stream(start: Buffer, frameBytes: number): FramePieces | null {
    if (start.length < RESPONSE_BYTES_MIN) return null;
    const step = this.expected(start);
    const filter = step.filter?.(start) ?? null;
    if (step.rewrite !== undefined && filter === null) return null;
    let isFirst = true;
    return (piece, isLast) => {
      filter?.(piece);
      if (isFirst) relayFrame(this.client, piece, frameBytes);
      else relay(this.client, piece);
      isFirst = false;
      if (isLast) this.completeStep();
      return 'continue';
    };
  }

  private onFrame(frame: Buffer): AfterFrame {
    const rewritten = this.expected(frame).rewrite?.(frame) ?? null;
    if (rewritten instanceof Promise) {
      this.isWaiting = true;
      rewritten.then((parts) => this.afterWait(parts ?? []), this.events.onError);
      return 'stop';
    }
    if (rewritten === null) relayFrame(this.client, frame);
    else if (rewritten.length > 0) this.client.send(rewritten);
    this.completeStep();
    return 'continue';
  }

  private afterWait(parts: NonNullable<Rewritten>): void {
    this.isWaiting = false;
    this.guarded(() => {
      this.client.send(parts);
      this.completeStep();
      this.assembler.resume();
    });
  }

  private completeStep(): void {
    this.steps.shift();
    while (typeof this.steps[0] === 'function') (this.steps.shift() as () => void)();
    this.events.onProgress();
  }

  private guarded(work: () => void): void {
    try {
      work();
      this.updateFlow();
    } catch (error) {
      this.events.onError(error);
    }
  }
}
