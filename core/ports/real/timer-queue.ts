/**
 * The timers of a real clock, in a binary heap behind one Node timer. Every parked request and every request in flight
 * has a timer that is nearly always cancelled, and Node creates and discards a list for each such timer.
 *
 * Invariants:
 * - A timer never fires before its due time on `performance.now()`. Node's timer can, because it measures from the start
 *   of the current turn.
 * - Timers fire in the order of their due times, and promise callbacks run between them.
 * - An empty queue does not keep the process alive.
 */
import type { Timer } from '../clock.ts';

/** The maximum delay of `setTimeout`. Longer delays are split. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;
/** A smaller remainder is rounding between two clocks, not an early timer. */
const EARLY_MS_TOLERATED = 0.01;
const NOT_QUEUED = -1;

let timersSet = 0;

class QueuedTimer implements Timer {
  readonly dueMs: number;
  readonly #sequence = timersSet++;
  /** The position in the heap. */
  index = NOT_QUEUED;
  #callback: (() => void) | null;
  readonly #queue: TimerQueue;

  constructor(queue: TimerQueue, dueMs: number, callback: () => void) {
    this.#queue = queue;
    this.dueMs = dueMs;
    this.#callback = callback;
  }

  isBefore(other: QueuedTimer): boolean {
    return this.dueMs === other.dueMs ? this.#sequence < other.#sequence : this.dueMs < other.dueMs;
  }

  cancel(): void {
    this.#callback = null;
    if (this.index !== NOT_QUEUED) this.#queue.remove(this);
  }

  fire(): void {
    const callback = this.#callback;
    this.#callback = null;
    callback?.();
  }
}

export class TimerQueue {
  readonly #heap: QueuedTimer[] = [];
  #alarm: NodeJS.Timeout | undefined;
  /** Never later than the earliest timer. It is earlier after that timer was cancelled. */
  #alarmDueMs = Number.POSITIVE_INFINITY;

  add(delayMs: number, callback: () => void): Timer {
    const timer = new QueuedTimer(this, performance.now() + delayMs, callback);
    this.#place(timer, this.#heap.push(timer) - 1);
    if (timer.dueMs < this.#alarmDueMs) this.#setAlarm(timer.dueMs, delayMs);
    return timer;
  }

  remove(timer: QueuedTimer): void {
    const last = this.#heap.pop()!;
    if (last !== timer) this.#place(last, timer.index);
    timer.index = NOT_QUEUED;
    if (this.#heap.length === 0) this.#clearAlarm();
  }

  /** Puts the timer at `from`, and moves it up or down to its position. */
  #place(timer: QueuedTimer, from: number): void {
    const heap = this.#heap;
    for (let index = from; ;) {
      heap[index] = timer;
      timer.index = index;
      let next = (index - 1) >> 1;
      if (index === 0 || heap[next]!.isBefore(timer)) {
        next = 2 * index + 1;
        if (next + 1 < heap.length && heap[next + 1]!.isBefore(heap[next]!)) next++;
        if (next >= heap.length || timer.isBefore(heap[next]!)) return;
      }
      heap[index] = heap[next]!;
      heap[index]!.index = index;
      index = next;
    }
  }

  #setAlarm(dueMs: number, delayMs: number): void {
    clearTimeout(this.#alarm);
    this.#alarmDueMs = dueMs;
    this.#alarm = setTimeout(this.#onAlarm, Math.min(Math.ceil(delayMs), TIMEOUT_MS_MAX));
  }

  #clearAlarm(): void {
    clearTimeout(this.#alarm);
    this.#alarmDueMs = Number.POSITIVE_INFINITY;
  }

  #onAlarm = (): void => {
    const nowMs = performance.now();
    let first: QueuedTimer | undefined;
    let next = this.#heap[0];
    for (; next !== undefined && next.dueMs - nowMs <= EARLY_MS_TOLERATED; next = this.#heap[0]) {
      const due = next;
      this.remove(due);
      if (first === undefined) first = due;
      else setImmediate(() => due.fire());
    }
    if (next !== undefined) this.#setAlarm(next.dueMs, next.dueMs - nowMs);
    first?.fire();
  };
}
