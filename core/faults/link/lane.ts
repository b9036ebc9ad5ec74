/**
 * One direction of a connection, which can be delayed, throttled or blocked.
 *
 * Invariant: bytes keep their order. The owner bounds the queue by pausing the sender.
 */
import type { Clock, Timer } from '../../ports/clock.ts';

export interface LaneSpeed {
  readonly latencyMs: number;
  /** null: no limit. */
  readonly bytesPerMs: number | null;
}

export const FULL_SPEED: LaneSpeed = { latencyMs: 0, bytesPerMs: null };

export class Lane {
  isBlocked = false;
  speed: LaneSpeed = FULL_SPEED;
  queuedBytes = 0;
  private readonly clock: Clock;
  private readonly deliver: (chunk: Buffer) => void;
  private readonly onDue: () => void;
  private queue: { readonly chunk: Buffer; readonly dueMs: number }[] = [];
  /** When the last queued byte has left the sender, at the limited rate. */
  private lineFreeMs = 0;
  private timer: Timer | null = null;

  /** `onDue` is called when `flow` has something to deliver. */
  constructor(clock: Clock, deliver: (chunk: Buffer) => void, onDue: () => void) {
    this.clock = clock;
    this.deliver = deliver;
    this.onDue = onDue;
  }

  get isEmpty(): boolean {
    return this.queue.length === 0;
  }

  /** Whether bytes may bypass the lane. */
  get isClear(): boolean {
    return !this.isBlocked && this.isEmpty && this.speed.latencyMs === 0 && this.speed.bytesPerMs === null;
  }

  /** Takes ownership of `chunk`. */
  push(chunk: Buffer): void {
    const { latencyMs, bytesPerMs } = this.speed;
    const sendMs = bytesPerMs === null ? 0 : chunk.length / bytesPerMs;
    this.lineFreeMs = Math.max(this.lineFreeMs, this.clock.monotonic()) + sendMs;
    this.queue.push({ chunk, dueMs: this.lineFreeMs + latencyMs });
    this.queuedBytes += chunk.length;
  }

  /** Delivers the bytes that are due. */
  flow(): void {
    while (!this.isBlocked && !this.isEmpty) {
      const waitMs = this.queue[0]!.dueMs - this.clock.monotonic();
      if (waitMs > 0) {
        this.timer ??= this.clock.setTimer(waitMs, () => {
          this.timer = null;
          this.onDue();
        });
        return;
      }
      const { chunk } = this.queue.shift()!;
      this.queuedBytes -= chunk.length;
      this.deliver(chunk);
    }
  }

  discard(): void {
    this.timer?.cancel();
    this.timer = null;
    this.queue = [];
    this.queuedBytes = 0;
  }
}
