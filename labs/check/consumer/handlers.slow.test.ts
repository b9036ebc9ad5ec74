/** Handlers that probe `checkConsumer`: every buggy one must fail in the right way, and every correct one must pass. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe } from 'vitest';
import type { Handler } from './handler.ts';
import type { ConsumerCheck } from './options.ts';
import { CLEAR, FIND, MARK, orders, PAY, probe, SCHEMA } from './test/probe.ts';

describe('checkConsumer() on an in-memory store', () => {
  let rows: string[] = [];
  let marks = new Set<unknown>();
  const sync = {
    has: (id: string) => rows.includes(id),
    mark: (key: unknown) => !marks.has(key) && Boolean(marks.add(key)),
    unmark: (key: unknown) => marks.delete(key),
    add: (id: string) => void rows.push(id),
    addOnce: (key: unknown, id = key as string) => void (sync.mark(key) && rows.push(id)),
  };
  // Like most drivers, these methods return a promise without being declared async.
  const store = Object.freeze(
    Object.fromEntries(
      Object.entries(sync).map(([name, method]) => [name, (...args: [never]) => Promise.resolve(method(...args))]),
    ) as { [Name in keyof typeof sync]: (...args: Parameters<(typeof sync)[Name]>) => Promise<unknown> },
  );
  /** A lazy, thenable query builder with private state, as in Knex. */
  class Query {
    #id = '';
    #ignoresConflict = false;
    insert(id: string): this {
      this.#id = id;
      return this;
    }
    onConflictIgnore(): this {
      this.#ignoresConflict = true;
      return this;
    }
    // biome-ignore lint/suspicious/noThenProperty: the builder is awaited.
    then(resolve: (value: unknown) => unknown): unknown {
      return (this.#ignoresConflict ? store.addOnce : store.add)(this.#id).then(resolve);
    }
  }
  const table = (_name: string): Query => new Query();
  const undoable = {
    async transaction(work: (transaction: typeof store) => Promise<unknown>): Promise<void> {
      while (!sync.mark('lock')) await sleep(1);
      const saved = { rows: [...rows], marks: new Set(marks) };
      try {
        await work(store);
      } catch (error) {
        ({ rows, marks } = saved);
        throw error;
      } finally {
        sync.unmark('lock');
      }
    },
  };
  let undo = (): void => {};
  const session = {
    ...store,
    begin: async () => {
      const saved = { rows: [...rows], marks: new Set(marks) };
      undo = () => void ({ rows, marks } = saved);
    },
    commit: async () => {},
    rollback: async () => undo(),
  };
  const lookUpThenInsert: Handler = async ({ value }, { instrument }) =>
    (await instrument(store).has(value)) || instrument(store).add(value);
  const atomic: Handler = ({ value }, { instrument }) => instrument(store).addOnce(value);
  const byOffset: Handler = ({ offset, value }, { instrument }) => instrument(store).addOnce(offset, value);
  const insert: Handler = ({ value }, { instrument }) => instrument(store).add(value);
  const withHeaders = {
    records: ['a', 'b'].map((id) => ({ value: 'pay', headers: { id } })),
    idOf: ({ headers }) => headers.id as string,
  } satisfies Partial<ConsumerCheck>;

  probe(
    () => ({ effects: () => rows, reset: () => ([rows, marks] = [[], new Set()]) }),
    [
      ['a plain insert', 'duplicated', 'crashes after add', insert],
      [
        'a plain insert, if at-least-once is expected',
        'pass',
        'Nothing was lost in',
        { handle: insert, expect: 'at-least-once' },
      ],
      [
        'a commit before the insert, if at-most-once is expected',
        'pass',
        '',
        { handle: insert, commit: 'before', expect: 'at-most-once' },
      ],
      ['an atomic insert', 'pass', 'lost response: 4', atomic],
      ['an atomic insert, 50 records', 'pass', 'duplicate: 50', { handle: atomic, records: orders(50) }],
      ['an atomic insert, 500 records', 'pass', 'the first and the last', { handle: atomic, records: orders(500) }],
      ['a lookup followed by an insert', 'duplicated', 'pauses after has', lookUpThenInsert],
      [
        'a lookup followed by an insert, and 500 records',
        'duplicated',
        '248 more batches',
        { handle: lookUpThenInsert, records: orders(500) },
      ],
      [
        'deduplication that fails for one record of 60',
        'duplicated',
        'order-47 took effect 2 times',
        {
          records: orders(60),
          handle: ({ value, offset }, { instrument }) =>
            instrument(store).addOnce(value === 'order-47' ? `order-${1000 + offset}` : value, value),
        },
      ],
      [
        'marking the id as seen before the write, through a nested client object',
        'lost',
        'crashes after mark',
        async ({ value }, { instrument }) => {
          const [shard] = instrument({ database: { shards: [store] } }).database.shards;
          if (await shard!.mark(value)) await shard!.add(value);
        },
      ],
      [
        'marking the id as seen before the write, and unmarking it on an error',
        'lost',
        'crashes',
        ({ value }, { instrument }) => {
          if (!sync.mark(value)) return;
          const client = instrument(sync);
          try {
            client.add(value);
          } catch (error) {
            client.unmark(value);
            throw error;
          }
        },
      ],
      ['deduplication by offset', 'duplicated', 'A producer retry writes order-1 at offsets 0 and 4', byOffset],
      [
        'deduplication by offset, if producer retries are excluded',
        'pass',
        '',
        { handle: byOffset, skipFaults: ['duplicate'] },
      ],
      [
        'a swallowed error',
        'lost',
        'The call fails before it reaches the store',
        ({ value }, { instrument }) =>
          instrument(store)
            .addOnce(value)
            .catch(() => {}),
      ],
      [
        'a retry with a new idempotency key',
        'duplicated',
        'the response is lost',
        ({ value }, { instrument }) =>
          instrument(store)
            .addOnce(value)
            .catch(() => instrument(store).addOnce(`${value}/retry`, value)),
      ],
      [
        'an endless retry of a synchronous call',
        'pass',
        '',
        ({ value }, { instrument }) => {
          for (;;) {
            try {
              return instrument(sync).addOnce(value);
            } catch {}
          }
        },
      ],
      [
        'a write that is not awaited',
        'lost',
        'commits while its call to addOnce is pending',
        ({ value }, { instrument }) => void instrument(store).addOnce(value),
      ],
      [
        'a metric that is not awaited',
        'pass',
        '',
        async ({ value }, { instrument }) => {
          void (async () => await instrument({ count: async () => {} }).count())();
          await instrument(store).addOnce(value);
        },
      ],
      [
        'a lock without expiry',
        'stuck',
        'order-1 fails on every attempt',
        async ({ value }, { instrument }) => {
          if (!(await instrument(store).mark('lock'))) throw new Error('locked');
          await instrument(store).addOnce(value);
          await instrument(store).unmark('lock');
        },
      ],
      [
        'spinning on a lock without expiry',
        'stuck',
        'calls without returning',
        async ({ value }, { instrument }) => {
          const client = instrument(store);
          while (!(await client.mark('lock')));
          await client.addOnce(value);
          await client.unmark('lock');
        },
      ],
      [
        'a session lock, which a crash releases',
        'pass',
        '',
        async ({ value }, { step, onExit }) => {
          if (!sync.mark('lock')) throw new Error('locked');
          let isHeld = true;
          onExit(() => isHeld && sync.unmark('lock'));
          const isNew = !sync.has(value);
          await step('lookup');
          if (isNew) sync.add(value);
          isHeld = !sync.unmark('lock');
        },
      ],
      [
        'deduplication in memory',
        'duplicated',
        'crashes after it handled order-1',
        {
          createHandler: () => {
            const seen = new Set<string>();
            return ({ value }) => seen.has(value) || (seen.add(value) && sync.add(value));
          },
        },
      ],
      [
        'a cache in front of an atomic insert',
        'pass',
        '',
        {
          createHandler: async ({ instrument }) => {
            const [seen, client] = [new Set<string>(), instrument(store)];
            return ({ value }) => seen.has(value) || (seen.add(value) && client.addOnce(value));
          },
        },
      ],
      ['a synchronous atomic insert', 'pass', '', ({ value }, { instrument }) => instrument(sync).addOnce(value)],
      [
        'a synchronous lookup, then insert',
        'duplicated',
        'pauses after has',
        ({ value }, { instrument }) => instrument(sync).has(value) || instrument(sync).add(value),
      ],
      [
        'a query builder insert that ignores conflicts',
        'pass',
        'lost response: 4',
        async ({ value }, { instrument }) => await instrument(table)('payments').insert(value).onConflictIgnore(),
      ],
      [
        'a query builder insert without conflict handling',
        'duplicated',
        'crashes after insert',
        ({ value }, { instrument }) => instrument(table)('payments').insert(value),
      ],
      [
        'a transaction with a callback',
        'pass',
        '',
        {
          runs: 150,
          records: orders(2),
          handle: ({ value }, { instrument }) =>
            instrument(undoable).transaction(async (client) => (await client.mark(value)) && client.add(value)),
        },
      ],
      [
        'a lookup in a transaction object without rollback',
        'duplicated',
        'pauses after has',
        async ({ value }, { instrument }) => {
          const begin = async () => ({ has: store.has, commit: store.add });
          const transaction = await instrument({ begin }).begin();
          if (!(await transaction.has(value))) await transaction.commit(value);
        },
      ],
      [
        'begin, commit and rollback on one client',
        'pass',
        '',
        async ({ value }, { instrument }) => {
          const client = instrument(session);
          await client.begin();
          if (await client.mark(value)) await client.add(value);
          await client.commit();
        },
      ],
      [
        'concurrent writes',
        'pass',
        '',
        ({ value }, { instrument }) => Promise.all([instrument(store).addOnce(value), instrument(store).mark('audit')]),
      ],
      [
        'IDs in headers',
        'pass',
        '',
        { ...withHeaders, handle: ({ headers }, { instrument }) => instrument(store).addOnce(headers.id) },
      ],
      [
        'IDs in headers, deduplicated by value',
        'lost',
        'b is lost',
        { ...withHeaders, handle: ({ headers, value }) => sync.addOnce(value, headers.id as string) },
      ],
    ],
  );
});

describe('checkConsumer() on SQLite', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-check-consumer-'));
  const file = join(directory, 'billing.db');
  const database = new DatabaseSync(file);
  database.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; ${SCHEMA}`);
  afterAll(() => {
    database.close();
    rmSync(directory, { recursive: true });
  });
  const run = (client: DatabaseSync, sql: string, id: string) => client.prepare(sql).run({ $1: id }).changes;
  const payOnce = (client: DatabaseSync, id: string): void => {
    client.exec('BEGIN');
    try {
      if (run(client, MARK, id) === 1) run(client, PAY, id);
      client.exec('COMMIT');
    } catch (error) {
      client.exec('ROLLBACK');
      throw error;
    }
  };
  const repository = {
    open: async () => database.exec('BEGIN'),
    mark: async (id: string) => run(database, MARK, id) === 1,
    pay: async (id: string) => run(database, PAY, id),
    save: async () => database.exec('COMMIT'),
  };

  probe(
    () => ({
      effects: () =>
        database
          .prepare('SELECT id FROM payments')
          .all()
          .map(({ id }) => id as string),
      reset: () => database.exec(CLEAR),
    }),
    [
      ['a transaction', 'pass', '', ({ value }, { instrument }) => payOnce(instrument(database), value)],
      [
        'a transaction on a separate connection per consumer',
        'pass',
        '',
        {
          createHandler: ({ instrument, onExit }) => {
            const own = new DatabaseSync(file);
            own.exec('PRAGMA synchronous = OFF');
            onExit(() => own.close());
            return ({ value }) => payOnce(instrument(own), value);
          },
        },
      ],
      [
        'a transaction with explicit step() fault points',
        'pass',
        '',
        async ({ value }, { step }) => {
          database.exec('BEGIN');
          const isNew = run(database, MARK, value) === 1;
          await step();
          if (isNew) run(database, PAY, value);
          await step();
          database.exec('COMMIT');
        },
      ],
      [
        'a transaction behind a repository',
        'pass',
        '',
        async ({ value }, { instrument }) => {
          const client = instrument(repository);
          await client.open();
          if (await client.mark(value)) await client.pay(value);
          await client.save();
        },
      ],
      [
        'marking the id and writing the payment without a transaction',
        'lost',
        'crashes after run',
        ({ value }, { instrument }) => run(instrument(database), MARK, value) && run(instrument(database), PAY, value),
      ],
      [
        'an awaited lookup outside the transaction',
        'duplicated',
        'pauses after get',
        async ({ value }, { instrument }) => {
          const client = instrument(database);
          if (await client.prepare(FIND).get({ $1: value })) return;
          await client.exec('BEGIN');
          await run(client, PAY, value);
          await client.exec('COMMIT');
        },
      ],
    ],
  );
});
