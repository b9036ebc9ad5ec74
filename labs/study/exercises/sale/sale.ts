/**
 * The sale of one item during a fault: its buyers, and the wait until its books balance.
 *
 * The engine's feed cannot give these requests, because it knows no response that forbids an effect.
 *
 * Invariants:
 * - Only responses, rows, records and the stock decide. The calls to Redis select faults, and appear in the story.
 * - An error is never a breach, because a busy machine can cause a timeout. Only errors without an end are.
 * - Each read also covers the earlier sales of the rig, which a timer of the service may still damage.
 */
import { request } from 'node:http';
import type { Scene } from '../../../check/service/faults/plugin.ts';
import type { Event } from '../../../check/service/judge/history.ts';
import type { Call, Interceptor } from '../../../check/service/rig/conversation.ts';
import type { Instance } from '../../../check/service/rig/instance.ts';
import type { Message } from '../../../check/service/rig/messages.ts';
import type { Rig } from '../../../check/service/rig/rig.ts';
import { PROBE_INTERVAL_MS, START_MS_MAX } from '../../../check/service/timing.ts';
import { bareLoopCpuShare } from '../../../kit/machine-load.ts';
import { UnmetError, WORST_CASE } from '../catalog.ts';
import { type Books, type Breach, breachOf, type Click, isFinal } from './audit.ts';
import { REDIS, shopOf } from './shop.ts';
import { type Entry, storyOf } from './story.ts';
import { SALE_WORDS, type SaleWords, type Wording } from './words.ts';

const SOLD_OUT = 409;
const READ_INTERVAL_MS = 100;
const ENTRIES_MAX = 2000;
const DEADLINE_MS = 1000 * WORST_CASE.backoffSeconds;
/** With less than this share of a core, the service gets its time again, up to `EXTENSIONS_MAX` times. */
const STARVED_SHARE = 0.1;
const EXTENSIONS_MAX = 3;
const SALES = new WeakMap<Rig, Sale[]>();

export class Sale {
  readonly words: SaleWords;
  readonly #rig: Rig;
  readonly #item: string;
  readonly #total: number;
  readonly #clicks: { readonly message: Message; readonly buyer: string; told: Click['told'] }[] = [];
  readonly #entries: Entry[] = [];

  private constructor(rig: Rig, item: string, total: number) {
    this.words = SALE_WORDS[rig.settings.lang ?? 'en'];
    this.#rig = rig;
    this.#item = item;
    this.#total = total;
  }

  /**
   * Offers a new item, runs `script`, and then sells what is left.
   * @throws UnmetError
   */
  static async run({ rig }: Scene, total: number, script: (sale: Sale) => Promise<unknown>): Promise<void> {
    const earlier = SALES.get(rig) ?? [];
    const sale = new Sale(rig, `item-${earlier.length + 1}`, total);
    SALES.set(rig, [...earlier, sale]);
    const { observers, traits } = rig.conversation;
    // Otherwise a read that has no order's id cannot be held.
    traits.positionalDependencies.add(REDIS);
    await shopOf(rig).offer(sale.#item, total);
    const observe = (event: Event): void => sale.#observe(event);
    observers.add(observe);
    try {
      await script(sale);
      // Further requests could wake a relay, so the books must balance without them.
      await sale.settle();
      await sale.#sellOut();
      await sale.#awaitBooks(() => true);
    } finally {
      observers.delete(observe);
    }
  }

  /** Buyers are numbered within a sale, and the same ones return for the next item. */
  async buy(number: number, to?: Instance): Promise<Click['told']> {
    const { conversation } = this.#rig;
    const instance = to ?? (await this.instance());
    const message = conversation.messages.next(0);
    const order = { id: message.id, item: this.#item, buyer: `buyer-${number}` };
    const click = { message, buyer: order.buyer, told: 'open' as Click['told'] };
    this.#clicks.push(click);
    conversation.batch.add(message);
    conversation.deliver(instance, [message]);
    this.#add({ type: 'click', process: instance.name, order });
    let status: number | null | undefined;
    const target = { host: '127.0.0.1', port: instance.addresses.port, path: '/orders', agent: false };
    const call = request({ ...target, method: 'POST', headers: { 'Content-Type': 'application/json' } });
    const onEnd = (result: number | null): void => {
      if (status !== undefined) return;
      status = result;
      click.told = status === SOLD_OUT ? 'sold out' : status !== null && status < 300 ? 'yes' : 'open';
      this.#add({ type: 'response', process: instance.name, order, status, told: click.told });
    };
    call.on('response', ({ statusCode }) => onEnd(statusCode!)).on('error', () => onEnd(null));
    call.end(JSON.stringify(order));
    await this.#rig.until(() => status !== undefined, DEADLINE_MS).finally(() => call.destroy());
    return click.told;
  }

  /** Waits for an instance that takes requests. */
  async instance(): Promise<Instance> {
    const ready = (): Instance | undefined => this.#rig.running.find(({ isReady }) => isReady);
    return (await this.#inTime(async () => ready() !== undefined)) ? ready()! : this.#unavailable();
  }

  /** Waits until no order is outstanding. Too much stock is left to the next buyers, who show what it leads to. */
  settle(): Promise<void> {
    return this.#awaitBooks(({ kind }) => kind !== 'wrong-stock');
  }

  async intercepting(interceptor: Interceptor, work: () => Promise<unknown>): Promise<void> {
    const { interceptors } = this.#rig.conversation;
    interceptors.add(interceptor);
    await work().finally(() => interceptors.delete(interceptor));
  }

  /** Whether the call names the item, a buyer or one of the orders. */
  isNamedBy({ channel, label, points }: Call): boolean {
    return channel === REDIS ? this.#isIn(label) : this.#clicks.some(({ message }) => points.has(message));
  }

  noteFault(process: string, [text, label]: Wording): void {
    this.#rig.conversation.noteFault(process, label, text);
  }

  kill(instance: Instance, text: string): void {
    instance.kill();
    this.noteFault(instance.name, [text, 'SIGKILL']);
  }

  namesItem(text: string): boolean {
    return text.match(/item-\d+/g)?.includes(this.#item) ?? false;
  }

  #isIn(text: string): boolean {
    const names = [this.#item, ...this.#clicks.flatMap(({ message, buyer }) => [message.id, buyer])];
    return text.match(/(item|order|buyer)-\d+/g)?.some((name) => names.includes(name)) ?? false;
  }

  #observe(event: Event): void {
    const isPoll = event.type === 'request' && !this.#isIn(event.label) && !/\b(EXEC|XACK|XDEL)\b/.test(event.label);
    if (!isPoll) this.#add(event);
  }

  #add(entry: Entry): void {
    if (this.#entries.length < ENTRIES_MAX) this.#entries.push(entry);
  }

  /** New buyers arrive until one is refused, or until too many have been accepted. */
  async #sellOut(): Promise<void> {
    const buyersOf = (clicks: readonly { buyer: string }[]): number => new Set(clicks.map(({ buyer }) => buyer)).size;
    const isSoldOut = await this.#inTime(async () => {
      for (;;) {
        const result = await this.buy(buyersOf(this.#clicks) + 1);
        if (result === 'open') return this.#rig.until(() => false, 3 * PROBE_INTERVAL_MS);
        if (result === 'sold out' || buyersOf(this.#clicks.filter(({ told }) => told === 'yes')) > this.#total)
          return true;
      }
    });
    if (!isSoldOut) await this.#unavailable();
  }

  async #awaitBooks(counts: (breach: Breach) => boolean): Promise<void> {
    let found: { sale: Sale; books: Books; breach: Breach } | undefined;
    await this.#inTime(async () => {
      const all = [...(await this.#read())].flatMap(([sale, books]) => {
        const breach = breachOf(books);
        return breach !== undefined && counts(breach) ? { sale, books, breach } : [];
      });
      found = all.find(({ breach }) => isFinal(breach)) ?? all[0];
      return found === undefined || isFinal(found.breach);
    });
    if (found !== undefined) found.sale.#fail(found.breach, found.books);
  }

  async #read(): Promise<Map<Sale, Books>> {
    const [shop, sales] = [shopOf(this.#rig), SALES.get(this.#rig)!];
    const rows = await shop.orders();
    const stocks = await shop.stocksOf(sales.map((sale) => sale.#item));
    return new Map(
      sales.map((sale, at) => {
        const clicks = sale.#clicks.map(({ message: { id, forwardedTo }, buyer, told }) => {
          return { id, buyer, told, isPublished: forwardedTo.has('orders') };
        });
        const orders = rows.filter(({ item }) => item === sale.#item);
        return [sale, { total: sale.#total, stock: stocks[at] ?? null, orders, clicks }];
      }),
    );
  }

  /** Polls until the ticket's deadline, and restarts a service that exits. A start does not count as its time. */
  async #inTime(isDone: () => Promise<boolean>): Promise<boolean> {
    const rig = this.#rig;
    for (let extensions = 0; ; extensions++) {
      const latestMs = rig.now() + START_MS_MAX;
      for (let leftMs = DEADLINE_MS; leftMs > 0 && rig.now() < latestMs;) {
        const beganMs = rig.now();
        await rig.supervise();
        if (await isDone()) return true;
        await rig.wait(READ_INTERVAL_MS);
        if (rig.isUp) leftMs -= rig.now() - beganMs;
      }
      if (extensions === EXTENSIONS_MAX || bareLoopCpuShare() > STARVED_SHARE) return isDone();
    }
  }

  async #unavailable(): Promise<never> {
    return this.#fail({ kind: 'unavailable' }, (await this.#read()).get(this)!);
  }

  #fail(breach: Breach, books: Books): never {
    const { prefix } = shopOf(this.#rig);
    throw new UnmetError(storyOf({ item: this.#item, prefix, entries: this.#entries, books, breach }, this.words));
  }
}
