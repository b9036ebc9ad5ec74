import { describe, expect, test } from 'vitest';
import { commandEncoder } from '../codecs/encode-command.ts';
import { extractSecrets } from '../secrets/extract.ts';
import { resolveSecrets } from '../secrets/resolve.ts';
import { maskerOf } from '../secrets/sources.ts';
import { type Draft, draftOf } from './draft.ts';
import { templateOf } from './template.ts';
import { unwrapped } from './unwrap.ts';

const uuid = (name: string, run: number) => `${name.repeat(7)}${run}-1111-4111-8111-111111111111`;
/** @param effects By table, what it got in a run. */
function templateFor(
  publish: (run: number) => string | Partial<Draft>,
  effects: (run: number) => Record<string, unknown[]> = () => ({}),
  existing: string[] = [],
) {
  const [first, second] = [1, 2]
    .map(publish)
    .map((each) => ({ headers: {}, ...(typeof each === 'string' ? { message: each } : each) }) as Draft);
  const effectsWith = (value: string) => [
    ...new Set(
      [1, 2].flatMap((run) =>
        Object.entries(effects(run)).flatMap(([name, own]) => (own.map(String).includes(value) ? name : [])),
      ),
    ),
  ];
  return templateOf(first!, second!, { subject: 'orders', effectsWith, existed: (value) => existing.includes(value) });
}

describe('the id of a captured message', () => {
  test('is the value that differs and reaches an effect, whatever the names say', () => {
    const { options, candidates } = templateFor(
      (run) => ({
        message: `{"id": "${uuid('a', run)}", "ticket": "${uuid('b', run)}", "total": 10.0, "at": "2026-01-01T10:00:0${run}Z"}`,
        key: uuid('b', run),
        headers: { __TypeId__: 'shop.Order', span: uuid('c', run) },
      }),
      (run) => ({ tickets: [uuid('b', run)] }),
    )!;
    expect(options).toEqual({
      message: '{"id": "{uuid}", "ticket": "{id}", "total": 10.0, "at": "2026-01-01T10:00:01Z"}',
      key: '{id}',
      headers: { __TypeId__: 'shop.Order', span: '{uuid2}' },
      idFormat: 'uuid',
    });
    expect(candidates).toMatchObject([{ name: 'ticket', effects: ['tickets'] }]);
  });

  test('has two candidates if both reach an effect, and the one in the inbox comes second', () => {
    const { candidates } = templateFor(
      (run) => `{"eventId":"${uuid('a', run)}","number":"${uuid('b', run)}"}`,
      (run) => ({ inbox: [uuid('a', run)], invoices: [uuid('b', run)] }),
    )!;
    expect(candidates.map(({ name }) => name)).toEqual(['number', 'eventId']);
  });

  test.for([
    [
      (run) => `{"orderId":${run},"quantity":1,"price":${run * 7}}`,
      '{"orderId":{id},"quantity":1,"price":7}',
      'number',
    ],
    [(run) => `[${run}]`, '[{id}]', 'number'],
    [
      (run) => `{"ref":"ORD-f3a${run}9c","note":"For ORD-f3a${run}9c\\n"}`,
      '{"ref":"{id}","note":"For {id}\\n"}',
      'ORD-{n}',
    ],
    [
      (run) => `<order><no>77700${run}</no><ts>179000000${run}</ts></order>`,
      '<order><no>{id}</no><ts>1790000001</ts></order>',
      'number',
    ],
    [
      (run) => `{"payload":"{\\"id\\":\\"65f0a1b2c3d4e5f6a7b8c9d${run}\\"}"}`,
      '{"payload":"{\\"id\\":\\"{id}\\"}"}',
      'hex24',
    ],
    [() => '{"customerId":3,"orderId":"A-17","amount":3}', '{"customerId":3,"orderId":"{id}","amount":3}', 'A-{n}'],
    [(run) => `{"code":"${['', 'kQzrTwxb', 'PmvLsdqa'][run]}","state":"new"}`, '{"code":"{id}","state":"new"}', '{n}'],
  ] as [(run: number) => string, string, string][])('gives the template $1', ([publish, message, idFormat]) => {
    expect(templateFor(publish)!.options).toMatchObject({ message, idFormat });
  });

  test('is not that of an existing customer, which stays in the message', () => {
    const { options } = templateFor(
      (run) => `{"id":"${uuid('c', run)}","x":"${uuid('a', run)}"}`,
      (run) => ({ orders: [uuid('c', run), uuid('a', run)] }),
      [uuid('c', 1)],
    )!;
    expect(options.message).toBe(`{"id":"${uuid('c', 1)}","x":"{id}"}`);
  });

  test('is not an account that both messages name, even if only that reaches an effect', () => {
    const inBalances = () => ({ balances: [1, 2] });
    expect(templateFor(() => '{"id":0,"from_id":"1","to_id":"2"}', inBalances)!.options.message).toBe(
      '{"id":{id},"from_id":"1","to_id":"2"}',
    );
    expect(templateFor(() => '{"from_id":"1","to_id":"2"}', inBalances, ['1', '2'])).toBeUndefined();
  });

  test('also replaces a short key that equals it', () => {
    expect(templateFor(() => ({ message: '{"id":7,"size":7}', key: '7' }))!.options).toMatchObject({
      message: '{"id":{id},"size":7}',
      key: '{id}',
    });
  });

  test('is not a token that differs between the runs, and no part of that token stays', () => {
    const token = (run: number) => `kQzrTw-xbPm7vLs${run}dqa9Zt4`;
    const { options, candidates } = templateFor(
      (run) => `{"tokens":["${token(run)}"],"cookie":"a=Zx81${run}kq/Pw; o=${uuid('a', run)}","x":"${uuid('a', run)}"}`,
      (run) => ({ sessions: [token(run)] }),
    )!;
    expect(candidates).toMatchObject([{ name: 'x' }]);
    expect(extractSecrets(options, {}, { outsideValues: [], captured: maskerOf({}, {}) }).options.message).toBe(
      `{"tokens":["aaaaaa-aaaaaa1{n}"],"cookie":"\${MESSAGE_SECRET}{id}","x":"{id}"}`,
    );
  });

  test('is missing in a constant message without one', () => {
    expect(templateFor(() => '{"action":"refresh"}')).toBeUndefined();
  });

  test('can be a UUID in a binary format, whose other bytes stay as they are', async () => {
    const bytesWith = (id: string) =>
      Buffer.concat([Buffer.from(Array.from({ length: 256 }, (_, at) => 255 - at)), Buffer.from(`7$${id}t\n`)]);
    const { options } = templateFor((run) =>
      draftOf({ body: bytesWith(uuid('a', run)), headers: {}, routes: new Map(), notes: [] }, []),
    )!;
    expect(await commandEncoder(options.encode!, '.')(options.message.replace('{id}', uuid('b', 3)))).toEqual(
      bytesWith(uuid('b', 3)),
    );
  });
});

describe("a framework's envelope", () => {
  const task = (args: string, kwargs: string, chain = 'null') => ({
    message: `[${args}, ${kwargs}, {"callbacks": null, "errbacks": null, "chain": ${chain}, "chord": null}]`,
    headers: { task: 'shop.pay', id: '1', argsrepr: '(7,)', tenant: 'acme' },
  });

  test('becomes a task with its arguments and its custom headers', () => {
    expect(unwrapped(task('[7, 1.0]', '{}'), 'RabbitMQ')).toEqual({
      framework: 'celery',
      task: 'shop.pay',
      message: '[7,1.0]',
      headers: { tenant: 'acme' },
    });
  });

  test.for([
    task('[7]', '{"a": 1}'),
    task('[7]', '{}', '[{}]'),
    { message: '{"pattern":"a","data":1,"id":"2"}', headers: {} },
  ])('stays around $message, which --task cannot send', (draft) =>
    expect(unwrapped(draft, 'RabbitMQ')).toBeUndefined(),
  );
});

test('the secrets in a captured message become references, and its ids and type headers stay', () => {
  const env = { PARTNER_KEY: 'zQ8xK2mW9pL4vB7nR3tY', DB_PASSWORD: 'shop', PACKAGES: 'com.shop.common.events' };
  const options = {
    message: `{"id":"{id}","sku":"${uuid('a', 1)}","password":"open sesame","via":"{id} ${env.PARTNER_KEY}","in":"{\\"apiKey\\":\\"Tr0ub4dor\\"}"}`,
    headers: {
      Authorization: 'Bearer s3cr3tvalue',
      __TypeId__: 'com.shop.common.events.Events$Paid',
      types: '{"tenant":"java.lang.String"}',
    },
  };
  const { options: saved, variables } = extractSecrets(options, env, {
    outsideValues: [],
    captured: maskerOf({}, env),
  });
  expect(variables.map(({ value }) => value)).toEqual(['open sesame', env.PARTNER_KEY, 'Tr0ub4dor', 's3cr3tvalue']);
  expect(JSON.stringify(saved)).not.toMatch(/sesame|zQ8x|Tr0ub|s3cr3t/);
  expect(resolveSecrets(saved, Object.fromEntries(variables.map(({ name, value }) => [name, value])))).toMatchObject(
    options,
  );
});
