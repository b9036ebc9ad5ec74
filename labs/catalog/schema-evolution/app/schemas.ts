/** The Avro schema of an order, and two ways to rename its field `discount` to `rebate`. */

export interface Field {
  readonly name: string;
  readonly type: unknown;
  readonly default?: unknown;
}

interface Order {
  readonly amount: number;
  readonly discount?: number;
  readonly rebate?: number | null;
}

export const customer: Field = { name: 'customer', type: 'string' };
export const amount: Field = { name: 'amount', type: 'int' };
export const discount: Field = { name: 'discount', type: 'int', default: 0 };
export const original: readonly Field[] = [customer, amount, discount];

// #excerpt renamed
export const renamed = [customer, amount, { name: 'rebate', type: 'int', default: 0 }];
// #end

// #excerpt expanded
// Producers write both fields. Consumers prefer the new one.
export const expanded = [...original, { name: 'rebate', type: ['null', 'int'], default: null }];
export const charge = (order: Order): number => order.amount - (order.rebate ?? order.discount ?? 0);
// #end
