import type { ProducerIdBlock } from '../../controller/controller.ts';
import { type Clock, sleep } from '../../ports/clock.ts';

const ATTEMPTS = 3;
const RETRY_BACKOFF_MS = 50;
/** As in Kafka, the next block is requested when a tenth of this one is left. */
const PREFETCH_LEFT = 0.1;

/**
 * Assigns producer ids from blocks that the controller allocates to this broker. A restart discards the rest of a
 * block, so that no id is assigned twice.
 *
 * Invariant: at most one block request is pending. When the ids run out, callers wait for a bounded number of attempts
 * and then get null.
 */
export class ProducerIds {
  private readonly nextBlock: () => Promise<ProducerIdBlock>;
  private readonly clock: Clock;
  private next = 0;
  private end = 0;
  private prefetched: ProducerIdBlock | null = null;
  private prefetchAt = 0;
  private filling: Promise<boolean> | null = null;

  /** `nextBlock` rejects if the controller returns an error or times out. */
  constructor(nextBlock: () => Promise<ProducerIdBlock>, clock: Clock) {
    this.nextBlock = nextBlock;
    this.clock = clock;
  }

  /** Returns a new producer id, or null if no block is available. Clients then get COORDINATOR_LOAD_IN_PROGRESS. */
  async take(): Promise<number | null> {
    while (this.next === this.end && !this.useNextBlock()) {
      if (!(await this.fill())) return null;
    }
    const id = this.next++;
    if (id >= this.prefetchAt && this.prefetched === null) void this.fill();
    return id;
  }

  private useNextBlock(): boolean {
    const block = this.prefetched;
    if (block === null) return false;
    this.prefetched = null;
    this.next = block.first;
    this.end = block.first + block.count;
    this.prefetchAt = this.end - Math.ceil(block.count * PREFETCH_LEFT);
    return true;
  }

  /** False: no block is available. */
  private fill(): Promise<boolean> {
    this.filling ??= this.ask().finally(() => {
      this.filling = null;
    });
    return this.filling;
  }

  private async ask(): Promise<boolean> {
    for (let attempt = 1; ; attempt++) {
      try {
        this.prefetched = await this.nextBlock();
        return true;
      } catch {
        if (attempt === ATTEMPTS) return false;
        await sleep(this.clock, RETRY_BACKOFF_MS);
      }
    }
  }
}
