import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { stringSerializer } from '../../client/producer/serializers.ts';
import { ShareConsumer } from '../../client/share/share-consumer.ts';
import { BROKER_ACTIONS } from '../../faults/control/fault-host.ts';
import { ROUTES } from '../../faults/control/routes.ts';
import { ACTIONS, RULE_FIELDS } from '../../faults/rule.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { type Fixture, LAUNCHER, run, startFixture } from './fixture.ts';

const WAIT = { timeout: 20_000, interval: 20 };

/** Returns a function that sends one record without idempotence and resolves with its offset. */
function senderTo({ bootstrap }: Fixture, topic: string, partition = 0): () => Promise<number> {
  const settings = { 'bootstrap.servers': bootstrap, 'enable.idempotence': false, 'linger.ms': 0 };
  const producer = new Producer<unknown, string>(realPorts(), settings, { valueSerializer: stringSerializer });
  onTestFinished(() => producer.close());
  return async () => (await producer.send({ topic, partition, value: 'x' })).offset;
}

describe('the control API of mqlab broker --control-port', () => {
  let kafka: Fixture;
  beforeAll(async () => {
    const topics = ['kept', 'held', 'events:2'].flatMap((each) => ['--topic', each]);
    const heartbeatFlags = ['min.heartbeat', 'heartbeat'].flatMap((each) => [
      '--set',
      `group.consumer.${each}.interval.ms=100`,
    ]);
    kafka = await startFixture('broker', '--temporary', '--control-port', '0', ...topics, ...heartbeatFlags);
  });
  afterAll(() => kafka.stop());

  test('serves an OpenAPI document that matches the routes and the rule schema', async () => {
    const { paths, components } = await kafka.ok('GET', '/openapi.json');
    const documented = Object.keys(paths).flatMap((path) => Object.keys(paths[path]).map((each) => `${each} ${path}`));
    expect(documented).toEqual(ROUTES.map(({ method, path }) => `${method.toLowerCase()} ${path}`));
    for (const { method, path, query = [], body = [], status = 200 } of ROUTES) {
      const { parameters = [], requestBody, responses } = paths[path][method.toLowerCase()];
      expect(parameters.map(({ name }: { name: string }) => name)).toEqual([
        ...(path.match(/(?<={)\w+/g) ?? []),
        ...query,
      ]);
      expect(responses).toHaveProperty(String(status));
      if (body !== 'any')
        expect(Object.keys(requestBody?.content['application/json'].schema.properties ?? {})).toEqual(body);
    }
    const fieldsOf = (name: string) => new Set(Object.keys(components.schemas[name].properties));
    expect(fieldsOf('Rule')).toEqual(new Set(RULE_FIELDS));
    expect(components.schemas.Rule.properties.action.enum).toEqual(ACTIONS);
    expect(paths['/brokers/{id}/{action}'].post.parameters[1].schema.enum).toEqual(BROKER_ACTIONS);
    expect(fieldsOf('Broker')).toEqual(new Set(Object.keys((await kafka.ok('GET', '/brokers'))[0])));
    expect(fieldsOf('Partition')).toEqual(new Set(Object.keys((await kafka.ok('GET', '/topics/events'))[1])));
  });

  test.each([
    ['POST', '/rules', { action: 'explode' }, 400, 'action', 'one of error, delay, hold'],
    ['POST', '/rules', [], 400, null, 'must be a JSON object'],
    ['POST', '/rules', { topic: 'x'.repeat(70_000) }, 413, null, 'the limit is 65536'],
    ['POST', '/brokers/1/explode', undefined, 400, 'action', 'one of kill, power-off'],
    ['POST', '/brokers/7/kill', undefined, 404, 'id', 'the brokers are 1'],
    ['POST', '/links/cut', { between: [1] }, 400, 'between', 'two broker IDs'],
    ['POST', '/groups/g/evict', { memberId: 'm' }, 400, 'memberId', 'expected member'],
    ['POST', '/groups/g/evict', undefined, 404, 'group', 'Unknown group "g"'],
    ['POST', '/topics/events/0/move-leader', undefined, 409, null, 'No other live broker'],
    ['POST', '/topics/events/2/move-leader', undefined, 404, 'partition', 'partitions 0 to 1'],
    ['GET', '/topics/nope', undefined, 404, 'topic', 'Unknown topic'],
    ['GET', '/topics/%ff', undefined, 400, 'topic', 'percent-encoded'],
    ['GET', '/requests?api=produce', undefined, 400, 'api', 'one of Produce'],
    ['GET', '/rules/x', undefined, 400, 'id', 'an integer'],
    ['GET', '/reset', undefined, 405, null, 'use POST'],
    ['GET', '/', undefined, 404, null, '/openapi.json'],
  ])(
    'returns an HTTP error that names the invalid input (case %#: %s %s)',
    async (method, path, body, status, field, text) => {
      expect(await kafka.call(method, path, body)).toEqual({
        status,
        body: { field, error: expect.stringContaining(text) },
      });
    },
  );

  test('returns 403 for a request with a cross-site Host, Origin or Sec-Fetch-Site header', async () => {
    for (const headers of [
      { host: 'other.example' },
      { origin: 'http://other.example' },
      { origin: 'null' },
      { 'sec-fetch-site': 'cross-site' },
    ]) {
      const status = await new Promise((resolve) => {
        request(`${kafka.url}/brokers/1/kill`, { method: 'POST', headers }, (response) =>
          resolve(response.resume().statusCode),
        ).end();
      });
      expect(status).toBe(403);
    }
    expect(await kafka.ok('GET', '/brokers')).toMatchObject([{ state: 'running' }]);
  });

  test('the control API stays up when the broker is killed, and the restarted broker keeps its address, data and fault rules', async () => {
    const send = senderTo(kafka, 'kept');
    expect(await send()).toBe(0);
    expect(await kafka.ok('POST', '/brokers/1/kill')).toMatchObject({ state: 'stopped', pid: null });
    expect(await kafka.call('POST', '/brokers/1/pause')).toMatchObject({ status: 409 });
    const { id } = await kafka.ok('POST', '/rules', { api: 'Produce', action: 'drop-response' });
    expect(await kafka.ok('POST', '/brokers/1/start')).toMatchObject({ state: 'running', address: kafka.bootstrap });
    expect(await send()).toBe(2);
    expect((await kafka.ok('GET', '/requests?api=Produce')).slice(-2)).toMatchObject([
      { fault: { rule: id } },
      { fault: null },
    ]);
    await kafka.ok('POST', '/brokers/1/restart');
    expect(await send()).toBe(3);
    await kafka.ok('POST', '/brokers/1/power-off');
    await kafka.ok('POST', '/reset');
    expect(await send()).toBe(3);
  });

  test('a hold rule added while the broker is paused takes effect after resume, and blocks the Produce until it is released', async () => {
    const send = senderTo(kafka, 'held');
    await send();
    await kafka.ok('POST', '/brokers/1/pause');
    const sent = send();
    const { id } = await kafka.ok('POST', '/rules', { api: 'Produce', topic: 'held', action: 'hold' });
    await sleep(100);
    expect(await kafka.ok('GET', `/rules/${id}`)).toMatchObject({ matched: 0 });
    await kafka.ok('POST', '/brokers/1/resume');
    await vi.waitFor(async () => expect((await kafka.ok('GET', `/rules/${id}`)).held).toHaveLength(1), WAIT);
    expect(await Promise.race([sent, sleep(50, 'waiting')])).toBe('waiting');
    expect(await kafka.ok('POST', `/rules/${id}/release`)).toEqual({ released: 1 });
    expect(await sent).toBe(1);
  });

  test.each([
    ['classic', { 'heartbeat.interval.ms': 100 }],
    ['classic-static', { 'heartbeat.interval.ms': 100, 'group.instance.id': 'one' }],
    ['kip-848', { 'group.protocol': 'consumer' }],
    ['kip-848-static', { 'group.protocol': 'consumer', 'group.instance.id': 'one' }],
  ] as const)('evicts a %s member, which loses its partitions and joins again', async (group, settings) => {
    const consumer = new Consumer(realPorts(), {
      'bootstrap.servers': kafka.bootstrap,
      'group.id': group,
      'client.id': 'app',
      ...settings,
    });
    onTestFinished(() => consumer.close());
    const events: string[] = [];
    const note = (event: string) => (partitions: readonly unknown[]) =>
      void (partitions.length > 0 && events.push(event));
    consumer.subscribe(['events'], { onPartitionsAssigned: note('assigned'), onPartitionsLost: note('lost') });
    while (events.length < 1) await consumer.poll(20);
    const { members } = await kafka.ok('GET', `/groups/${group}`);
    expect(await kafka.call('POST', `/groups/${group}/evict`, { member: 'other' })).toMatchObject({ status: 400 });
    const member = 'group.instance.id' in settings ? 'one' : 'app';
    expect(await kafka.ok('POST', `/groups/${group}/evict`, { member })).toEqual({ evicted: [members[0].memberId] });
    while (events.length < 3) await consumer.poll(20);
    expect(events).toEqual(['assigned', 'lost', 'assigned']);
    expect(await kafka.ok('GET', '/groups')).toContainEqual(expect.objectContaining({ groupId: group }));
  });

  test('evicting a share group member returns its member id and bumps the group epoch', async () => {
    const consumer = new ShareConsumer(realPorts(), { 'bootstrap.servers': kafka.bootstrap, 'group.id': 'workers' });
    onTestFinished(() => consumer.close());
    consumer.subscribe(['events']);
    while (!(await kafka.call('GET', '/groups/workers')).body.members?.length) await consumer.poll(20);
    const before = await kafka.ok('GET', '/groups/workers');
    expect(await kafka.ok('POST', '/groups/workers/evict')).toEqual({ evicted: [before.members[0].memberId] });
    expect((await kafka.ok('GET', '/groups/workers')).epoch).toBeGreaterThan(before.epoch);
  });

  test('mqlab fault add creates a rule through the control API, and exits with code 2 for an incomplete rule', async () => {
    const fault = (...args: string[]) => run(process.execPath, [LAUNCHER, 'fault', ...args, '--control', kafka.url]);
    const { stdout } = await fault('add', 'drop-response', '--client-id', '7', '--times', '2', '--keep-open');
    const rule = JSON.parse(stdout);
    expect(rule).toMatchObject({ clientId: '7', times: 2, close: false });
    expect(await kafka.ok('GET', `/rules/${rule.id}`)).toEqual(rule);
    await expect(fault('add', 'delay')).rejects.toMatchObject({ code: 2, stderr: expect.stringContaining('"ms"') });
  });

  test('on mqlab proxy, fault rules and broker isolation work, but killing a broker or cutting a broker link returns 501', async () => {
    await using proxy = await startFixture('proxy', '--bootstrap-server', kafka.bootstrap, '--control-port', '0');
    expect(await proxy.call('POST', '/brokers/1/kill')).toMatchObject({
      status: 501,
      body: { error: expect.stringContaining('A proxy cannot kill a broker') },
    });
    expect(await proxy.call('POST', '/links/cut', { between: [1, 2] })).toMatchObject({ status: 501 });
    const send = senderTo(proxy, 'events', 1);
    await proxy.ok('POST', '/rules', { api: 'Produce', action: 'drop-response' });
    expect(await send()).toBe(1);
    expect(await proxy.ok('POST', '/brokers/1/isolate')).toMatchObject({ isolated: true });
    const sent = send();
    expect(await Promise.race([sent, sleep(100, 'waiting')])).toBe('waiting');
    await proxy.ok('POST', '/reset');
    expect(await sent).toBe(2);
  });
});

test('the control API of mqlab cluster fires a one-time rule once across brokers, moves leaders, cuts links and resets', async () => {
  await using kafka = await startFixture(
    'cluster',
    '--temporary',
    '--control-port',
    '0',
    '--topic',
    'orders:3:3',
    '--topic',
    'single',
  );
  const senders = [0, 1, 2].map((partition) => senderTo(kafka, 'orders', partition));
  await Promise.all(senders.map((send) => send()));
  await kafka.ok('POST', '/rules', { api: 'Produce', action: 'drop-response' });
  expect((await Promise.all(senders.map((send) => send()))).sort()).toEqual([1, 1, 2]);

  for (const topic of ['orders', 'single']) {
    const [before] = await kafka.ok('GET', `/topics/${topic}`);
    const after = await kafka.ok('POST', `/topics/${topic}/0/move-leader`);
    expect(after.leader).not.toBe(before.leader);
    expect(after.replicas).toHaveLength(before.replicas.length);
  }
  expect(await kafka.ok('POST', '/links/cut', { between: [1, 3] })).toMatchObject([
    { cutFrom: [3] },
    { cutFrom: [] },
    { cutFrom: [1] },
  ]);
  await kafka.ok('POST', '/brokers/2/kill');
  expect(await kafka.ok('POST', '/reset')).toMatchObject(Array(3).fill({ state: 'running', cutFrom: [] }));
  expect(await senders[0]!()).toBeGreaterThan(1);

  const directory = kafka.lines[0]!.split(/ pid \d+ /)[1]!;
  expect(existsSync(directory)).toBe(true);
  kafka.child.stdin.end();
  expect(await kafka.exited).toEqual([0, null]);
  expect(existsSync(join(directory, '..'))).toBe(false);
});

test('--topic creates a topic at startup without extra output, and leaves an existing topic unchanged', async () => {
  const data = mkdtempSync(join(tmpdir(), 'mqlab-topics-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const plain = await startFixture('broker', '--port', '0', '--data', data, '--topic', 'orders:3');
  await plain.stop();
  expect(plain.lines).toEqual([`ready ${plain.bootstrap}`]);
  await using again = await startFixture(
    'broker',
    '--port',
    '0',
    '--data',
    data,
    '--topic',
    'orders',
    '--control-port',
    '0',
  );
  expect(await again.ok('GET', '/topics/orders')).toHaveLength(3);
  await again.stop();
  expect([await again.exited, existsSync(data)]).toEqual([[0, null], true]);
  await expect(startFixture('cluster', '--temporary', '--topic', 'orders:1:4')).rejects.toThrow(
    'replicas 4: expected an integer from 1 to 3',
  );
});

test('the control API restarts a broker and describes a topic on a cluster with TLS and SASL', async () => {
  const flags = ['--secure', '--brokers', '1', '--topic', 'orders:2'];
  await using kafka = await startFixture('cluster', '--temporary', '--control-port', '0', ...flags);
  await kafka.ok('POST', '/brokers/1/restart');
  expect(await kafka.ok('GET', '/topics/orders')).toMatchObject([{ leader: 1 }, { leader: 1 }]);
});
