// The run without faults is evidence, and not the definition of correct.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { summaryLines } from '../../../service/report/summary.ts';
import type { ServiceResult } from '../../../service/result.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, consuming, type Handler, type Order, subscribing } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

type Write = (service: Service, fields: Record<string, string | number>) => Promise<unknown>;

const ROW: Write = (service, fields) => service.db.insert('ledger', fields);
const CALL: Write = (service, fields) => service.http.post('/ledger', JSON.stringify(fields));
const RECORD: Write = (service, fields) => service.producer().send('ledger', JSON.stringify(fields));

function check(script: Script, more: ServiceCheck = {}): Promise<ServiceResult> {
  return simulate(script, { ...SHORT_WAITS, faults: 'evict', ...more });
}

/** Writes two entries for each order, which differ in these fields. */
function twice(write: Write, fieldsOf: (at: number, service: Service) => Record<string, string | number>): Script {
  return consuming(async (service, { id, amount }) => {
    for (const at of [0, 1]) await write(service, { order_id: id, amount, ...fieldsOf(at, service) });
  });
}

function uuidOf(service: Service): string {
  return 'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => Math.floor(16 * service.random()).toString(16));
}

describe.for([
  ['rows', ROW],
  ['calls', CALL],
  ['records', RECORD],
] as const)('two %s for one id', ([, write]) => {
  const warningsOf = async (script: Script, more: ServiceCheck = {}) =>
    (await check(script, { expect: 'at-least-once', ...more })).warnings;

  test('are an avoidable duplicate if they differ only in a generated key and the time', async () => {
    const generated = (at: number, service: Service) => ({ ref: uuidOf(service), at: `2026-03-01T10:00:0${at}Z` });
    expect(await warningsOf(twice(write, generated))).toMatchObject([
      { kind: 'avoidable-duplicate', causeId: 'repeated-work', count: 6, effects: [expect.stringContaining('ledger')] },
    ]);
  });

  test.for([
    ['a debit and a credit', (at: number) => ({ side: ['debit', 'credit'][at]! })],
    ['for two accounts', (at: number) => ({ account: `0000000${at}-0000-4000-8000-000000000000` })],
    ['reminders for two days', (at: number) => ({ due: `2026-03-0${at + 1}T10:00:00Z` })],
  ] as const)('are normal if they are %s', async ([, fieldsOf]) => {
    expect(await warningsOf(twice(write, fieldsOf))).toEqual([]);
  });

  test('are normal if the message asks for two', async () => {
    const message = '{"id":"{id}","amount":5,"tickets":2}';
    expect(
      await warningsOf(
        twice(write, () => ({})),
        { message },
      ),
    ).toEqual([]);
  });
});

test('an effect with identical rows is not reported as exactly once', async () => {
  const script = consuming((service, { id }) =>
    service.db.transaction(async (db) => {
      if (await db.claim('mails', { id })) for (const _ of [0, 1]) await db.insert('deliveries', { mail: id });
    }),
  );
  const result = await check(script);
  const { effects, warnings } = result;
  expect(summaryLines(result, '')[0]).toMatch(/^PASS +service had no further duplicate or loss/);
  expect(effects.find(({ name }) => name === 'deliveries')!.observed).toBe('duplicated without any fault');
  expect(warnings[0]!.story!.at(-1)!.text).toMatch(/had 2 identical writes to deliveries/);
});

test.for([
  [[5, 5], 1],
  [[5, 1], 0],
] as const)('the increments %j of one row give %i warnings', async ([amounts, count]) => {
  const script = consuming(async (service, { id }) => {
    for (const amount of amounts) await service.db.add('invoices', id, 'total', amount);
  });
  expect((await check(script, { expect: 'at-least-once' })).warnings).toHaveLength(count);
});

test('identical calls fail a check that lists them as exactly-once effects', async () => {
  const { violations } = await check(
    twice(CALL, () => ({})),
    { dependencies: {}, effectsHttp: true },
  );
  expect(violations).toMatchObject([{ kind: 'duplicated', fault: 'none', causeId: 'repeated-work' }]);
});

describe('one valid message that ends the consumer', () => {
  /** Thirty records, of which this one has a large amount. */
  function inputWith(large: number): ServiceCheck {
    const directory = mkdtempSync(join(tmpdir(), 'mqlab-input-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const lines = Array.from({ length: 30 }, (_, at) =>
      JSON.stringify({ id: `sale-${at}`, amount: at === large ? 9e6 : 5 }),
    );
    writeFileSync(join(directory, 'input.ndjson'), lines.join('\n'));
    return { input: join(directory, 'input.ndjson'), id: 'id', message: undefined };
  }

  const post: Handler = (service, { id }) => service.http.post('/statements', id, { idempotencyKey: id });
  const limited =
    (handle: Handler, end: (service: Service) => Promise<unknown>): Handler =>
    (service, order: Order) =>
      order.amount > 1000 ? end(service) : handle(service, order, undefined);
  const dies = (): Promise<never> => new Promise(() => {});
  const exits = (service: Service): Promise<never> => service.exit(1);

  test.for([
    ['a listener on RabbitMQ dies', subscribing(limited(post, dies)), 9, { broker: 'rabbitmq' }],
    ['a poll loop dies in the first batch', consuming(limited(charge, dies)), 3, {}],
    ['the process exits in the first batch', consuming(limited(charge, exits)), 3, {}],
    ['the process exits in a later batch', consuming(limited(post, exits)), 12, {}],
  ] as const)('is a stall if %s', async ([, script, large, more]) => {
    const { violations } = await check(script, { ...inputWith(large), faults: 'kill-before', ...more });
    expect(violations).toMatchObject([{ kind: 'stuck', fault: 'none', reproduced: 3 }]);
  });

  test('is not a finding for a service that handles it', async () => {
    expect((await check(consuming(charge), inputWith(3))).verdict).toBe('pass');
  });
});

describe.for([
  ['row', ROW],
  ['call', CALL],
  ['record', RECORD],
] as const)('a service that writes each %s twice, until a fault', ([, write]) => {
  /** Writes `usual` for each order. Once an instance has seen a copy of an order, it writes `later`. */
  const changing = (usual: string[], later: string[]): Script => {
    const seen = new Set<string>();
    const withCopy = new Set<unknown>();
    return consuming(async (service, { id, amount }) => {
      if (seen.has(id)) return void withCopy.add(service);
      seen.add(id);
      for (const side of withCopy.has(service) ? later : usual) await write(service, { order_id: id, amount, side });
    });
  };
  const kindsOf = async (script: Script) =>
    (await check(script, { faults: 'duplicate', expect: 'exactly-once' })).violations.map(({ kind }) => kind);

  test('has lost nothing if it then writes each once', async () => {
    expect(await kindsOf(changing(['debit', 'debit'], ['debit']))).toEqual([]);
    expect(await kindsOf(changing(['debit', 'debit', 'credit'], ['debit', 'credit']))).toEqual([]);
  });

  test('has a loss if it then leaves out another entry', async () => {
    expect(await kindsOf(changing(['debit', 'debit', 'credit'], ['debit', 'debit']))).toEqual(['lost']);
  });
});
