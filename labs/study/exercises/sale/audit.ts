/** The requirements of the flash sale, as a pure function of what the buyers were told and what is stored. */

export interface Order {
  readonly id: string;
  readonly buyer: string;
}

export interface Click extends Order {
  /** `open` is an error, or no response. */
  readonly told: 'yes' | 'sold out' | 'open';
  readonly isPublished: boolean;
}

/** The state of one item. */
export interface Books {
  readonly total: number;
  /** The value of its key in Redis. */
  readonly stock: string | null;
  readonly orders: readonly Order[];
  readonly clicks: readonly Click[];
}

/** The service cannot take these back, because an order and a response are final. */
const FINAL = ['ordered-twice', 'oversold', 'unwanted-order', 'refused'] as const;
export const BREACHES = [...FINAL, 'no-order', 'stranded', 'unpublished', 'wrong-stock', 'unavailable'] as const;
export type BreachKind = (typeof BREACHES)[number];

export interface Breach {
  readonly kind: BreachKind;
  /** The request or the row that shows it. */
  readonly order?: Order | undefined;
}

export function isFinal({ kind }: Breach): boolean {
  return FINAL.some((each) => each === kind);
}

/** Returns the most severe breach. One that is not final may only be work in progress. */
export function breachOf({ total, stock, orders, clicks }: Books): Breach | undefined {
  const ofBuyer = <T extends Order>(all: readonly T[], { buyer }: Order): T[] =>
    all.filter((each) => each.buyer === buyer);
  const shownBy = (kind: BreachKind, order: Order | undefined): Breach | undefined => order && { kind, order };
  const refused = clicks.filter(({ told }) => told === 'sold out');
  // A buyer whose result is open may hold a unit for a while.
  const holders = new Set(clicks.filter(({ told }) => told !== 'sold out').map(({ buyer }) => buyer));
  const waiting = clicks.filter((each) => each.told !== 'sold out' && ofBuyer(orders, each).length === 0);
  const missing = /^-?\d+$/.test(stock ?? '') ? total - orders.length - Number(stock) : Number.NaN;
  const second = orders.find((each) => ofBuyer(orders, each).length > 1);
  const unwanted = orders.find((each) => !holders.has(each.buyer) || ofBuyer(refused, each).length > 0);
  const promised = waiting.find(({ told }) => told === 'yes');
  const unpublished = orders.find((each) => !ofBuyer(clicks, each).some(({ isPublished }) => isPublished));
  return (
    shownBy('ordered-twice', second) ??
    shownBy('oversold', orders[total]) ??
    shownBy('unwanted-order', unwanted) ??
    shownBy('refused', holders.size < total ? refused[0] : undefined) ??
    shownBy('no-order', promised) ??
    (missing > 0 && orders.length < total ? { kind: 'stranded', order: waiting[0] } : undefined) ??
    shownBy('unpublished', unpublished) ??
    (missing === 0 ? undefined : { kind: 'wrong-stock' })
  );
}
