import { Fifo } from './fifo.ts';

/**
 * Limits the requests in flight and queues the rest in order. Some servers reject or drop more than their own clients
 * would send.
 *
 * `start` is called once per item. The caller must call `done` once for each response.
 */
export class SendWindow<T> {
  private readonly limit: number;
  private readonly start: (item: T) => void;
  private readonly waiting = new Fifo<T>();
  private inFlight = 0;
  private isStarting = false;

  constructor(limit: number, start: (item: T) => void) {
    this.limit = limit;
    this.start = start;
  }

  push(item: T): void {
    this.waiting.push(item);
    this.startSome();
  }

  done(): void {
    this.inFlight--;
    this.startSome();
  }

  /** Not reentrant, because many items can fail synchronously and would overflow the stack. */
  private startSome(): void {
    if (this.isStarting) return;
    this.isStarting = true;
    while (this.inFlight < this.limit && this.waiting.count > 0) {
      this.inFlight++;
      this.start(this.waiting.shift());
    }
    this.isStarting = false;
  }
}
