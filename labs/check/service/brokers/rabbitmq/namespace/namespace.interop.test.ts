// The namespace on a real server: it harms nothing, leaves nothing, and behaves like an empty virtual host.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect as connectSocket, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type GetMessage } from 'amqplib';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest';
import { skipped } from '../../../../../../core/test/foreign/harness.ts';
import { type SharedRabbitmq, startSharedRabbitmq, whyNoRabbitmq } from '../../../../test/harness/rabbitmq.ts';
import { CLOCK } from '../../../clock.ts';
import { directoryFor } from '../../../test/checks.ts';
import { parseAmqpUrl } from '../address.ts';
import { openNamespace } from './namespace.ts';
import { Neighbor, policiesFor } from './test/neighbor.ts';
import { EXCHANGES, programs, QUEUES, run, type Step } from './test/programs.ts';
import { openProxy } from './test/proxy.ts';

const RUNS = Number(process.env.MQLAB_AMQP_PROGRAMS ?? 24);
const missing = whyNoRabbitmq();

describe.skipIf(missing !== null && skipped('the namespace on RabbitMQ', missing))('a shared RabbitMQ', () => {
  let server: SharedRabbitmq;
  let [shared, empty, other] = ['', '', ''];
  let neighbor: Neighbor;
  let topology: string[];

  async function sharedTopology(): Promise<string[]> {
    const { queues, exchanges, bindings, policies } = JSON.parse(await server.exportDefinitions());
    const all = [...queues, ...exchanges, ...bindings, ...policies].filter(({ vhost }) => vhost === 'test-0');
    return all.map((each) => JSON.stringify(each)).sort();
  }

  beforeAll(async () => {
    server = await startSharedRabbitmq(3, { policies: policiesFor('test-0') });
    [shared, empty, other] = [server.nextUrl(), server.nextUrl(), server.nextUrl()];
    neighbor = await Neighbor.start(shared);
    topology = await sharedTopology();
    expect(topology).toHaveLength(18);
  }, 400_000);
  afterAll(() => neighbor.close().finally(() => server.stop()));

  async function namespaceUrl({ onTestFinished }: TestContext, leaseMs?: number, refusals: string[] = []) {
    const onRefusal = (reason: string) => void refusals.push(reason);
    const { address, stop } = await openNamespace({ server: parseAmqpUrl(other), clock: CLOCK, leaseMs, onRefusal });
    onTestFinished(stop);
    return other.replace(/:\d+\//, `:${address.port}/`);
  }

  async function channelOf(url: string, { onTestFinished }: TestContext) {
    const connection = (await connect(url)).on('error', () => {});
    onTestFinished(() => connection.close().catch(() => {}));
    return (await connection.createConfirmChannel()).on('error', () => {});
  }

  test.for(['billing', 'guest'])(
    'after a login as %s, user_id is kept in a delivery and a return',
    async (user, context) => {
      const proxy = await openProxy(other);
      context.onTestFinished(proxy.close);
      const channel = await channelOf(proxy.url.replace('guest', user), context);
      const properties = { userId: 'billing', headers: { tenant: 'a' }, timestamp: 7, type: 'invoice', appId: 'shop' };
      await channel.assertQueue('invoices');
      channel.sendToQueue('invoices', Buffer.from('1'), properties);
      await channel.waitForConfirms();
      expect(((await channel.get('invoices')) as GetMessage).properties).toEqual(properties);
      channel.sendToQueue('amq.missing', Buffer.from('2'), { ...properties, mandatory: true });
      expect((await once(channel, 'return'))[0].properties).toEqual(properties);
    },
  );

  test("the user_id of another user gets RabbitMQ's error", async (context) => {
    const proxy = await openProxy(other);
    context.onTestFinished(proxy.close);
    const errorAt = async (url: string): Promise<string> => {
      const channel = await channelOf(url, context);
      channel.sendToQueue('invoices', Buffer.from('1'), { userId: 'billing' });
      return (await once(channel, 'error'))[0].message;
    };
    expect(await errorAt(proxy.url.replace('guest', 'app'))).toBe(await errorAt(other));
  });

  test.for([
    [21, {}, false],
    [22, {}, true],
    [22, { 'x-delivery-limit': 50 }, false],
    [22, { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'parked' }, false],
    [22, { 'x-dead-letter-exchange': 'amq.fanout' }, true],
  ] as const)(
    'RabbitMQ 3 warns of a loss on 4: %i deliveries from a quorum queue with %j',
    async ([count, table, isLost], context) => {
      const { url, host, broker, messages, close } = await openProxy(other);
      context.onTestFinished(close);
      const channel = await channelOf(url, context);
      await channel.assertQueue('parked');
      await channel.assertQueue('orders', { arguments: { 'x-queue-type': 'quorum', ...table } });
      channel.sendToQueue('orders', Buffer.from(messages.next(0).id));
      await channel.waitForConfirms();
      let deliveries = 0;
      for (
        let message = await channel.get('orders');
        message && ++deliveries < count;
        message = await channel.get('orders')
      )
        channel.reject(message, true);
      const isOld = host.admin.isBefore(4, 0);
      expect(deliveries).toBe(isOld || 'x-delivery-limit' in table ? count : 21);
      expect(broker.warnings.some(({ kind }) => kind === 'delivery-limit')).toBe(isOld && isLost);
      expect(broker.notes.join().includes('no delivery limit')).toBe(isOld && !('x-delivery-limit' in table));
    },
  );

  test("the default queue type and a policy in --definitions apply to the service's queue", async (context) => {
    const path = join(directoryFor(context), 'definitions.json');
    const definition = { 'delivery-limit': 1, 'dead-letter-exchange': '', 'dead-letter-routing-key': 'parked' };
    const policies = [{ name: 'retries', pattern: '^orders$', definition }];
    writeFileSync(path, JSON.stringify({ default_queue_type: 'quorum', queues: [{ name: 'parked' }], policies }));
    const { url, broker, close } = await openProxy(other, undefined, path);
    context.onTestFinished(close);
    const channel = await channelOf(url, context);
    // This makes mqlab create the queue, which the declaration then replaces.
    await channel.bindQueue('orders', 'amq.direct', 'a');
    await channel.assertQueue('orders', { maxLength: 5, arguments: { 'x-unknown': 1 } });
    await channel.assertQueue('parked');
    await channel.consume('orders', (message) => message && channel.reject(message, true));
    channel.sendToQueue('orders', Buffer.from('1'));
    await expect.poll(async () => (await channel.checkQueue('parked')).messageCount, { timeout: 60_000 }).toBe(1);
    expect(broker.notes.join()).toContain('leaves out these arguments: x-unknown.');
  });

  test('a note names each behavior that a later RabbitMQ changes', async (context) => {
    const { url, host, broker, close } = await openProxy(other);
    context.onTestFinished(close);
    context.skip(!host.admin.isBefore(4, 0), 'needs RabbitMQ 3');
    const channel = await channelOf(url, context);
    expect(broker.notes.join()).not.toContain('Since');
    await channel.assertQueue('wait', { durable: false, deadLetterExchange: 'amq.fanout' });
    channel.sendToQueue('wait', Buffer.from('1'), { headers: { 'x-death': [] } });
    await channel.waitForConfirms();
    expect(broker.notes.join()).toMatch(/x-death.*neither durable nor exclusive/);
  });

  test("no program changes another application's messages or topology", { timeout: 600_000 }, async () => {
    const property = fc.asyncProperty(programs(true), async (steps) => {
      const proxy = await openProxy(shared);
      // A refusal ends the program.
      await run(proxy.url, steps, neighbor.publish).catch((error) => proxy.host.rejection ?? Promise.reject(error));
      await proxy.close();
      await neighbor.expectUnharmed();
    });
    await fc.assert(property, { numRuns: RUNS });
    expect(await sharedTopology()).toEqual(topology);
  });

  test('after SIGKILL, the other application is unharmed, and the rest expires', { timeout: 600_000 }, async () => {
    const property = fc.asyncProperty(programs(true), fc.nat(), async (steps, choice) => {
      const child = spawn(process.execPath, [join(import.meta.dirname, 'test/proxy.ts'), shared, '2000']);
      const exited = once(child, 'exit');
      const [url] = await once(child.stdout, 'data');
      let left = steps.length - (choice % Math.ceil(steps.length / 2));
      // The kill comes while the next step is on its way.
      const afterEach = () => neighbor.publish().then(() => void (--left === 0 && setImmediate(() => child.kill(9))));
      await run(`${url}`.trim(), steps, afterEach).catch(() => {});
      child.kill('SIGKILL');
      await exited;
      await neighbor.expectUnharmed();
    });
    await fc.assert(property, { numRuns: Math.ceil(RUNS / 8), endOnFailure: true });
    await expect.poll(sharedTopology, { interval: 5000, timeout: 240_000 }).toEqual(topology);
    await neighbor.expectUnharmed();
  });

  // The server could be starved for a whole lease.
  test('a queue without consumers outlasts its lease while the check runs', {
    concurrent: true,
    retry: 2,
  }, async (context) => {
    const refusals: string[] = [];
    const channel = await channelOf(await namespaceUrl(context, 2500, refusals), context);
    const types = ['classic', 'quorum'];
    for (const type of types) await channel.assertQueue(type, { arguments: { 'x-queue-type': type } });
    for (const type of types) channel.sendToQueue(type, Buffer.from(type));
    await sleep(32_000);
    expect(refusals).toEqual([]);
    for (const type of types) expect((await channel.checkQueue(type)).messageCount).toBe(1);
  });

  test('a program sees the same as in an empty virtual host', {
    concurrent: true,
    timeout: 600_000,
  }, async (context) => {
    const contents = QUEUES.flatMap((queue): Step[] => [
      ['checkQueue', queue],
      ['take', queue, 'auto'],
    ]);
    const channel = await channelOf(empty, context);
    const property = fc.asyncProperty(programs(false), async (steps) => {
      const all = [...steps, ...contents];
      // A few programs crash a channel of RabbitMQ 4.2, also without the proxy.
      const expected = await run(empty, all).catch((error) =>
        /INTERNAL_ERROR/.test(error) ? undefined : Promise.reject(error),
      );
      for (const queue of QUEUES) await channel.deleteQueue(queue);
      for (const exchange of EXCHANGES) await channel.deleteExchange(exchange);
      fc.pre(expected !== undefined);
      expect(await run(await namespaceUrl(context), all)).toEqual(expected);
    });
    await fc.assert(property, { numRuns: RUNS });
  });

  test('the count in x-death grows if a service copies the headers to its retry', async (context) => {
    const counts = [];
    for (const url of [empty, await namespaceUrl(context)]) {
      const channel = await channelOf(url, context);
      await channel.assertQueue('work');
      await channel.assertQueue('retry', { messageTtl: 0, deadLetterExchange: '', deadLetterRoutingKey: 'work' });
      let headers = {};
      for (const _ of [1, 2]) {
        channel.sendToQueue('retry', Buffer.from('a'), { headers });
        await expect.poll(async () => (await channel.checkQueue('work')).messageCount).toBe(1);
        headers = ((await channel.get('work', { noAck: true })) as GetMessage).properties.headers!;
      }
      counts.push(JSON.stringify(headers, (key, value) => (key === 'time' ? undefined : value)));
    }
    expect(JSON.parse(counts[1]!)).toEqual(JSON.parse(counts[0]!));
  });

  test('a response reaches a client that uses direct reply-to', async (context) => {
    const url = await namespaceUrl(context);
    const [client, responder] = [await channelOf(url, context), await channelOf(url, context)];
    const responses: string[] = [];
    await responder.assertQueue('rpc');
    await responder.consume('rpc', (each) => responder.sendToQueue(each!.properties.replyTo, Buffer.from('pong')));
    expect((await client.checkQueue('amq.rabbitmq.reply-to')).queue).toBe('amq.rabbitmq.reply-to');
    await client.consume('amq.rabbitmq.reply-to', (each) => responses.push(`${each!.content}`), { noAck: true });
    client.sendToQueue('rpc', Buffer.from('ping'), { replyTo: 'amq.rabbitmq.reply-to' });
    await expect.poll(() => responses).toEqual(['pong']);
  });

  test('an auto-delete exchange is deleted with its last binding, and an unused one on request', async (context) => {
    const channel = await channelOf(await namespaceUrl(context), context);
    await channel.assertQueue('orders');
    for (const [name, autoDelete] of [
      ['kept', false],
      ['temporary', true],
    ] as const) {
      await channel.assertExchange(name, 'fanout', { autoDelete });
      await channel.bindQueue('orders', name, '');
      await channel.unbindQueue('orders', name, '');
    }
    await channel.checkExchange('kept');
    await channel.deleteExchange('kept', { ifUnused: true });
    await expect(channel.checkExchange('temporary')).rejects.toThrow('NOT_FOUND');
  });

  test('a server that becomes unreachable stops the check, and does not fail the cleanup', async () => {
    const given = parseAmqpUrl(other);
    const sockets: Socket[] = [];
    const relay = createServer((socket) => {
      const upstream = connectSocket(given.port, given.host);
      sockets.push(...[socket, upstream].map((each) => each.on('error', () => {})));
      socket.pipe(upstream).pipe(socket);
    });
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    const proxy = await openProxy(other.replace(/:\d+\//, `:${(relay.address() as AddressInfo).port}/`));
    relay.close();
    for (const socket of sockets) socket.destroy();
    await expect(connect(proxy.url)).rejects.toThrow();
    expect(proxy.host.rejection).toMatch(/RabbitMQ at 127.0.0.1:\d+ is no longer reachable/);
    await proxy.close();
  });

  test("an error names the service's queue", async (context) => {
    const channel = await channelOf(await namespaceUrl(context), context);
    await expect(channel.checkQueue('orders')).rejects.toThrow("no queue 'orders' in vhost");
  });
});
