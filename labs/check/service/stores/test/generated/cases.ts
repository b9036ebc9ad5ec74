/** Generates handlers that credit an amount for each order. A case knows whether its handler has a bug. */
import fc from 'fast-check';

export const STORES = [
  'sqlite',
  'postgresql',
  'mysql',
  'redis',
  'mongodb',
  'clickhouse',
  'elasticsearch',
  's3',
] as const;
export type StoreKind = (typeof STORES)[number];

export interface Case {
  readonly store: StoreKind;
  readonly table: string;
  readonly column: string;
  readonly inbox: string;
  /** `nested` is a field of a JSON value, and `exotic` whatever else the store can add to. */
  readonly type: 'integer' | 'decimal' | 'float' | 'double' | 'text' | 'nested' | 'exotic';
  /** The number of accounts at the start, and the balance of each. */
  readonly size: number;
  readonly opening: number;
  /**
   * Whose account is credited. `input` customers differ until the records are reused. `derived` ones follow from the
   * id, and recur only after learning. `order` is an entry for each message.
   */
  readonly owner: 'one' | 'few' | 'uuid' | 'input' | 'derived' | 'order';
  readonly addend: 'amount' | 'negative' | 'cents' | 'one' | 'fee';
  readonly amountsVary: boolean;
  /** `hidden` is a routine, a script or a pipeline, and `append` a ledger with an entry for each credit. */
  readonly write: 'increment' | 'read-modify-write' | 'hidden' | 'append';
  /** `variant` is a partitioned table, a long row, or one hash for all accounts. */
  readonly place: 'plain' | 'variant' | 'other-database';
  /** A version and a timestamp, which every delivery updates, and the id of the last order. */
  readonly hasBookkeeping: boolean;
  readonly hasLastOrder: boolean;
  /** `duplicated` credits each delivery. `lost` records the id first, so a crash skips the credit. */
  readonly bug: 'none' | 'duplicated' | 'lost';
  readonly isBacklogFirst: boolean;
}

const TABLES = 'accounts wallets consumer_offsets audit_log leases outbox migrations batches zhanghu qianbao 账户';
const COLUMNS = `balance points consumer_spend owner_share token revision offset_kg sequence watch_time status ref_no
  error_budget retries lockedBy yue jine jifen 余额`;

const nameFrom = (words: string): fc.Arbitrary<string> =>
  fc.oneof(
    { weight: 3, arbitrary: fc.constantFrom(...words.split(/\s+/)) },
    fc.stringMatching(/^[a-z]{3,7}_[a-zA-Z]{2,5}$/),
  );

export function casesOf(stores: readonly StoreKind[], seed: number, count: number): Case[] {
  const arbitrary = fc.record<Case>({
    store: fc.constantFrom(...stores),
    table: nameFrom(TABLES),
    column: nameFrom(COLUMNS),
    inbox: nameFrom('inbox processed dingdan'),
    type: fc.constantFrom('integer', 'decimal', 'float', 'double', 'text', 'nested', 'exotic'),
    size: fc.constantFrom(0, 0, 3, 60, 60, 6000, 21_000),
    opening: fc.constantFrom(0, 0, 100, 31_415, 900_000_000),
    owner: fc.constantFrom('one', 'few', 'uuid', 'input', 'derived', 'order'),
    addend: fc.constantFrom('amount', 'amount', 'amount', 'amount', 'negative', 'cents', 'one', 'fee'),
    amountsVary: fc.boolean(),
    write: fc.constantFrom('increment', 'increment', 'read-modify-write', 'hidden', 'append'),
    place: fc.constantFrom('plain', 'variant', 'other-database'),
    hasBookkeeping: fc.boolean(),
    hasLastOrder: fc.boolean(),
    bug: fc.constantFrom('none', 'none', 'duplicated', 'lost'),
    isBacklogFirst: fc.boolean(),
  });
  return fc.sample(arbitrary, { seed, numRuns: count, unbiased: true });
}

/** The writes of a case in its store. Accounts are named `c1`, `c2` and so on. */
export interface Handler {
  /** Records an id. Returns whether it is new. */
  claim(id: string): Promise<boolean>;
  credit(owner: string, amount: number, id: string): Promise<unknown>;
  /** Updates the bookkeeping columns. */
  touch(owner: string): Promise<unknown>;
  close(): unknown;
}
