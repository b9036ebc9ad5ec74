import type { Api, Fields, RequestInput, ResponseOf } from '../protocol/schema.ts';

/** Sends requests to other brokers by broker id. Rejects with RpcError. */
export interface BrokerCalls {
  send<Req extends Fields, Res extends Fields>(
    brokerId: number,
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    options: { readonly timeoutMs: number; readonly versionMax?: number; readonly channel?: string },
  ): Promise<ResponseOf<Api<Req, Res>>>;
}

/**
 * Batches requests to other brokers: each broker gets one request at a time, and items that arrive during it go into
 * the next one.
 *
 * Invariant: the keys of the items in a request are distinct, so that the response can be matched; items with the same
 * key keep their order.
 */
export class BrokerBatches<I> {
  private readonly keyOf: (item: I) => string | number;
  private readonly send: (brokerId: number, items: readonly I[]) => Promise<void>;
  private readonly itemsMax: number;
  private readonly waitingMax: number;
  private readonly waiting = new Map<number, I[]>();
  private readonly busy = new Set<number>();

  /** `send` settles the items itself and never rejects. At most `waitingMax` items are queued for a broker. */
  constructor(parts: {
    readonly keyOf: (item: I) => string | number;
    readonly send: (brokerId: number, items: readonly I[]) => Promise<void>;
    readonly itemsMax: number;
    readonly waitingMax: number;
  }) {
    this.keyOf = parts.keyOf;
    this.send = parts.send;
    this.itemsMax = parts.itemsMax;
    this.waitingMax = parts.waitingMax;
  }

  /** Returns false if the queue is full. */
  add(brokerId: number, item: I): boolean {
    const waiting = this.waiting.get(brokerId) ?? [];
    if (waiting.length >= this.waitingMax) return false;
    waiting.push(item);
    this.waiting.set(brokerId, waiting);
    void this.work(brokerId);
    return true;
  }

  private async work(brokerId: number): Promise<void> {
    if (this.busy.has(brokerId)) return;
    this.busy.add(brokerId);
    for (;;) {
      const items = this.take(brokerId);
      if (items.length === 0) break;
      await this.send(brokerId, items);
    }
    this.busy.delete(brokerId);
  }

  private take(brokerId: number): readonly I[] {
    const keys = new Set<string | number>();
    const taken: I[] = [];
    const left: I[] = [];
    for (const item of this.waiting.get(brokerId) ?? []) {
      const key = this.keyOf(item);
      if (taken.length < this.itemsMax && !keys.has(key)) taken.push(item);
      else left.push(item);
      keys.add(key);
    }
    if (left.length === 0) this.waiting.delete(brokerId);
    else this.waiting.set(brokerId, left);
    return taken;
  }
}
