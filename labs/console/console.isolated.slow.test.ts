import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startBroker, type TestKafka } from '@mqlab/core/testing/test-cluster.ts';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { KINDS } from '../kit/monitor/warnings.ts';
import type { ChangeView } from './changes/changes.ts';
import { type RunningConsole, startConsole } from './console.ts';
import type { RecordPage } from './records/find-records.ts';
import type { GroupView, OverviewView, TopicRow, TopicView, TransactionView } from './views.ts';

/** Tests the console's HTTP API against a broker. The tests control the clock, because trends depend on time. */
const FIRST = Math.floor(Date.now() / 1_000 - 3_600) * 1_000;
const HOSTILE = '<img src=x onerror=alert(1)>';

let kafka: TestKafka;
let admin: Admin;
let producer: Producer;
let console: RunningConsole;
let now = FIRST;
const logged: string[] = [];

const start = (allowsChanges: boolean) => {
  const servers = { 'bootstrap.servers': kafka.bootstrapServers };
  return startConsole({
    clients: { admin: servers, consumer: servers, producer: servers },
    host: '127.0.0.1',
    port: 0,
    token: null,
    // The tests poll explicitly.
    intervalMs: 3_600_000,
    allowsChanges,
    reports: 'nowhere',
    log: (line) => void logged.push(line),
    now: () => now,
  });
};

async function get<T>(path: string): Promise<T> {
  const response = await fetch(new URL(path, console.url));
  const json = (await response.json()) as T;
  if (!response.ok) throw new Error(`${response.status} ${JSON.stringify(json)}`);
  return json;
}

async function post(path: string, body: unknown, url = console.url) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(new URL(path, url), { method: 'POST', headers, body: JSON.stringify(body) });
  return { status: response.status, json: (await response.json()) as { id: string; error: string | null } };
}

/** Advances the clock and polls. */
async function round(seconds = 1): Promise<void> {
  now += seconds * 1_000;
  await console.watch.round();
}

beforeAll(async () => {
  kafka = await startBroker({ topics: [{ name: 'orders', partitions: 2 }, 'slow', 'binary'] });
  const servers = { 'bootstrap.servers': kafka.bootstrapServers };
  admin = new Admin(realPorts(), servers);
  producer = new Producer(realPorts(), servers);
  for (let at = 0; at < 300; at++) {
    const value = Buffer.from(JSON.stringify({ order: at, note: at === 42 ? 'Find ME' : '' }));
    const key = Buffer.from(at % 100 === 7 ? HOSTILE : `customer-${at % 5}`);
    void producer.send({ topic: 'orders', partition: at % 2, key, value, timestamp: FIRST + at * 1_000 });
  }
  await producer.send({ topic: 'binary', value: Buffer.from([0, 1, 2, 255]) });
  await producer.flush();
  console = await start(true);
});

afterAll(async () => {
  await console?.close();
  await producer?.close();
  await admin?.close();
  await kafka?.stop();
});

describe('messages', () => {
  const orderOf = ({ records }: RecordPage) => records.map(({ value }) => JSON.parse(value!.text!).order as number);
  const next = (page: RecordPage) =>
    Object.entries(page.next!)
      .map((each) => each.join(':'))
      .join(',');

  test('are paged newest first, each once', async () => {
    const seen: number[] = [];
    let page = await get<RecordPage>('/api/records?topic=orders&count=70');
    for (; ; page = await get<RecordPage>(`/api/records?topic=orders&count=70&next=${next(page)}`)) {
      seen.push(...orderOf(page));
      if (page.next === null) break;
    }
    expect(seen).toEqual(Array.from({ length: 300 }, (_, at) => 299 - at));
  });

  test('can be read from an offset, from a timestamp, and from a timestamp after the end', async () => {
    const atOffset = await get<RecordPage>('/api/records?topic=orders&partition=1&from=offset&at=100&count=3');
    expect(atOffset.records.map(({ offset }) => offset)).toEqual([100, 101, 102]);
    const atTime = await get<RecordPage>(`/api/records?topic=orders&from=time&at=${FIRST + 99_500}&count=4`);
    expect(orderOf(atTime)).toEqual([100, 101, 102, 103]);
    const more = await get<RecordPage>(`/api/records?topic=orders&from=time&at=5&count=4&next=${next(atTime)}`);
    expect(orderOf(more)).toEqual([104, 105, 106, 107]);
    const late = await get<RecordPage>(`/api/records?topic=orders&from=time&at=${FIRST + 10_000_000}`);
    expect(late).toMatchObject({ records: [], next: null });
  });

  test('can be searched by key and by text, in both directions', async () => {
    const key = encodeURIComponent(HOSTILE);
    expect(orderOf(await get<RecordPage>(`/api/records?topic=orders&key=${key}`))).toEqual([207, 107, 7]);
    expect(orderOf(await get<RecordPage>(`/api/records?topic=orders&key=${key}&from=oldest`))).toEqual([7, 107, 207]);
    expect(orderOf(await get<RecordPage>('/api/records?topic=orders&text=find%20me'))).toEqual([42]);
  });

  test('binary values are returned as base64, a missing record or topic is a 404, and invalid parameters are named in the error', async () => {
    const { records } = await get<RecordPage>('/api/records?topic=binary');
    expect(records[0]!.value).toEqual({ bytes: 4, isCut: false, base64: 'AAEC/w==' });
    expect(await get('/api/record?topic=binary&partition=0&offset=0')).toEqual(records[0]);
    await expect(get('/api/record?topic=binary&partition=0&offset=5')).rejects.toThrow('404');
    await expect(get('/api/records?topic=orders&partition=7')).rejects.toThrow('has no partition 7; allowed: 0 to 1');
    await expect(get('/api/records?topic=nobody')).rejects.toThrow('404');
    await expect(get('/api/records?topic=orders&from=noon')).rejects.toThrow('expected newest, oldest, offset or time');
    await expect(get('/api/records?topic=orders&ofset=1')).rejects.toThrow('Unknown parameter ofset; allowed: topic');
  });

  test.each([
    ['北京', [0, 1, 2]],
    ['\\u5317', [1, 2]],
    ['say "hi"/😀', [3]],
    ['CAFÉ', [4]],
  ])('a search for %s finds it whether or not JSON has escaped it', async (text, offsets) => {
    if (!(await admin.listTopics()).includes('escaped')) {
      await admin.createTopics([{ name: 'escaped', partitions: 1 }]);
      const python = '{"city":"\\u5317\\u4EAC"}';
      const others = ['"say \\"hi\\"\\/\\ud83d\\ude00"', 'cafe\u0301'];
      for (const value of ['{"city":"北京"}', python, JSON.stringify({ body: python }), ...others])
        await producer.send({ topic: 'escaped', value: Buffer.from(value) });
    }
    const { records } = await get<RecordPage>(
      `/api/records?topic=escaped&from=oldest&text=${encodeURIComponent(text)}`,
    );
    expect(records.map(({ offset }) => offset)).toEqual(offsets);
  });

  test('browsing messages creates no consumer group', async () => {
    expect(await admin.listGroups()).toEqual([]);
  });
});

describe('groups and warnings', () => {
  test('a group that stops committing gets a "stuck" warning, and its lag appears in the topic list and in /metrics', async () => {
    const group = `=1+1 ${HOSTILE}`;
    const consumer = new Consumer(realPorts(), {
      'bootstrap.servers': kafka.bootstrapServers,
      'group.id': group,
      'enable.auto.commit': 'false',
    });
    consumer.subscribe(['orders']);
    while (consumer.assignment().length === 0) await consumer.poll(50);
    for (let offset = 10; offset <= 100; offset += 10) {
      await consumer.commitSync([0, 1].map((partition) => ({ topic: 'orders', partition, offset })));
      await round();
    }
    const name = encodeURIComponent(group);
    const reads = await get<GroupView>(`/api/group?name=${name}`);
    expect(reads).toMatchObject({ lag: 100, trend: 'draining', members: 1, state: 'Stable' });
    expect(reads.drainSeconds).toBeCloseTo(5, 0);
    for (let second = 0; second < 7; second++) await round();
    const stopped = await get<OverviewView>('/api/overview');
    expect(stopped.warnings).toMatchObject([
      { kind: 'stuck', question: 'piled-up', count: 1, subjects: [{ id: group, amount: 100, seconds: 7 }] },
    ]);
    const topics = await get<TopicRow[]>('/api/topics');
    expect(topics.find((each) => each.name === 'orders')).toMatchObject({
      lag: 100,
      records: 300,
      groups: [{ group, lag: 100, trend: 'stuck' }],
    });
    const metrics = await (await fetch(new URL('/metrics', console.url))).text();
    expect(metrics).toContain(`kafka_consumergroup_lag{consumergroup="${group}",topic="orders",partition="0"} 50\n`);
    expect(metrics).toContain('kafka_topic_partition_current_offset{topic="orders",partition="1"} 150\n');
    await consumer.close();
  });

  test('an open transaction that blocks read_committed consumers raises a warning', async () => {
    const writer = new Producer(realPorts(), {
      'bootstrap.servers': kafka.bootstrapServers,
      'transactional.id': 'left-open',
    });
    await writer.initTransactions();
    writer.beginTransaction();
    await writer.send({ topic: 'slow', value: Buffer.from('x') });
    await round(16);
    await round(61);
    const { warnings } = await get<OverviewView>('/api/overview');
    expect(warnings.find(({ kind }) => kind === 'hanging')).toMatchObject({
      subjects: [{ name: 'slow-0', seconds: 61 }],
    });
    expect(await get<TransactionView[]>('/api/transactions')).toMatchObject([
      { topic: 'slow', lastStableOffset: 0, records: 1, transactionalId: 'left-open', state: 'Ongoing' },
    ]);
    await writer.abortTransaction();
    await writer.close();
  });
});

describe('changes', () => {
  const change = async (input: object, typed?: string) => {
    const { status, json } = await post('/api/plan', input);
    expect(json, JSON.stringify(json)).toHaveProperty('id');
    expect(status).toBe(200);
    const plan = json as unknown as ChangeView;
    return { plan, done: await post('/api/confirm', { id: plan.id, ...(typed === undefined ? {} : { typed }) }) };
  };

  test('the API creates a topic only after confirmation, alters it, produces to it, and deletes it only if its name is typed', async () => {
    const planned = await post('/api/plan', { kind: 'create-topic', topic: 'new', partitions: 2 });
    expect(planned.status).toBe(200);
    expect(await admin.listTopics()).not.toContain('new');
    expect((await post('/api/confirm', { id: planned.json.id })).json).toMatchObject({ error: null });
    expect((await post('/api/confirm', { id: planned.json.id })).status).toBe(400);
    const altered = await change({ kind: 'alter-topic', topic: 'new', settings: { 'retention.ms': '60000' } });
    expect(altered.plan.rows).toEqual([{ name: 'retention.ms', before: '604800000', after: '60000' }]);
    await change({ kind: 'send-record', topic: 'new', partition: 1, key: 'k', value: '=1+1' });
    await round();
    const { settings, rows } = await get<TopicView>('/api/topic?name=new');
    expect(settings).toContainEqual({ name: 'retention.ms', value: '60000', isOwn: true });
    expect(rows.map(({ end }) => end)).toEqual([0, 1]);
    expect((await change({ kind: 'delete-topic', topic: 'new' })).done.status).toBe(400);
    expect((await change({ kind: 'delete-topic', topic: 'new' }, 'new')).done.json).toMatchObject({ error: null });
    // A cached producer would request metadata for the deleted topic, and so create it again.
    await change({ kind: 'send-record', topic: 'slow', key: 'k', value: 'v' });
    expect(await admin.listTopics()).not.toContain('new');
    expect(logged).toContain('change: create topic new');
    expect(logged).toContain('change: send a record to new: partition 1, offset 0');
    expect(logged).toContain('change: delete topic new');
  });

  test('an offset reset is previewed before it is applied', async () => {
    await admin.alterConsumerGroupOffsets('empty', [{ topic: 'orders', partition: 0, offset: 120 }]);
    const { plan } = await change({ kind: 'reset-offsets', group: 'empty', to: '-20' });
    expect(plan.rows).toEqual([{ name: 'orders-0', before: '120', after: '100' }]);
    expect((await admin.listConsumerGroupOffsets('empty')).get('orders-0')).toMatchObject({ offset: 100 });
  });

  test('a request with an unknown kind, property or config, or an invalid value, gets an error that names it', async () => {
    const refusals: [object, string][] = [
      [{ kind: 'format-disk' }, 'change.kind: expected one of create-topic'],
      [{ kind: 'delete-topic', topic: 'a', force: true }, 'change.force: unknown property; allowed: kind, topic'],
      [
        { kind: 'create-topic', topic: 'a', partitions: -1 },
        'change.partitions: expected a non-negative integer, got -1',
      ],
      [{ kind: 'alter-topic', topic: 'orders', settings: { 'retention.sm': '1' } }, 'retention.sm'],
      [{ kind: 'alter-topic', topic: 'orders', settings: { 'retenton.ms': null } }, 'Did you mean retention.ms?'],
      [{ kind: 'create-topic', topic: 'a', settings: { 'retention.sm': '1' } }, 'retention.sm'],
    ];
    for (const [input, message] of refusals) expect((await post('/api/plan', input)).json.error).toContain(message);
  });

  test('without --allow-changes, a request to delete a topic gets 403', async () => {
    const readOnlyConsole = await start(false);
    const { status, json } = await post('/api/plan', { kind: 'delete-topic', topic: 'orders' }, readOnlyConsole.url);
    expect([status, json.error]).toEqual([403, 'The console is read-only. Start it with --allow-changes.']);
    await readOnlyConsole.close();
  });
});

test('/study redirects to the study guide on another port, which has a section for every kind of warning', async () => {
  const { status, headers } = await fetch(new URL('/study?question=piled-up', console.url), { redirect: 'manual' });
  const location = new URL(headers.get('location')!);
  expect([status, location.hash]).toEqual([302, '#piled-up']);
  expect(location.port).not.toBe(new URL(console.url).port);
  const page = await (await fetch(location)).text();
  for (const { question } of Object.values(KINDS)) expect(page).toContain(`id="${question}"`);
  expect(page).toContain('id="zh.piled-up"');
});

test('the page has a strict Content-Security-Policy and no inline scripts, and a cross-origin API request gets 403', async () => {
  const page = await fetch(console.url);
  expect(page.headers.get('content-security-policy')).toMatch(/^default-src 'none'; script-src 'self';/);
  expect(await page.text()).not.toMatch(/<script>|style=|onclick/);
  expect(
    (await fetch(new URL('/api/topics', console.url), { headers: { origin: 'http://evil.example' } })).status,
  ).toBe(403);
  expect((await fetch(new URL('/nothing', console.url))).status).toBe(404);
});
