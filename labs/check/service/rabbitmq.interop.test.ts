// What a check may and may not do to the user's server. The corpus has the verdicts.
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { type Channel, connect } from 'amqplib';
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest';
import { freePorts } from '../../../core/local-cluster/free-ports.ts';
import { skipped } from '../../../core/test/foreign/harness.ts';
import { type SharedRabbitmq, startSharedRabbitmq, TEST_USER, whyNoRabbitmq } from '../test/harness/rabbitmq.ts';
import { runCheck } from '../test/harness/run-check.ts';
import { Topology } from './brokers/rabbitmq/topology.ts';
import { checkService } from './check-service.ts';
import type { ServiceCheck } from './options.ts';
import { directoryFor } from './test/checks.ts';

const SERVICE = join(import.meta.dirname, 'test/amqp-service.ts');
const DEAD_LETTERS = { deadLetterExchange: '', deadLetterRoutingKey: 'orders.dlq' };
const missing = whyNoRabbitmq();

function check(broker: string, behaviors = '', more: Partial<ServiceCheck> = {}) {
  const command = [process.execPath, SERVICE, ...behaviors.split(' ')];
  return checkService({
    broker,
    command,
    env: { URL: '{http}' },
    effectsHttp: true,
    faults: 'dependency-error',
    ...more,
  });
}

async function urlOf(server: Server, { onTestFinished }: TestContext): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `amqp://app:hunter2@127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a port without a server is named', async () => {
  const [port] = await freePorts(1);
  await expect(check(`amqp://app:hunter2@127.0.0.1:${port}`)).rejects.toThrow(
    `cannot connect to 127.0.0.1:${port} (ECONNREFUSED). Start RabbitMQ`,
  );
});

test('a port that expects TLS is named', async (context) => {
  await expect(check(await urlOf(createTlsServer(), context))).rejects.toThrow(/127\.0\.0\.1:\d+ .*expects? TLS/);
});

test('the port of another protocol is named', async (context) => {
  const server = createServer((socket) =>
    socket
      .on('error', () => {})
      .resume()
      .end('HTTP/1.1 400 Bad Request\r\n\r\n'),
  );
  await expect(check(await urlOf(server, context))).rejects.toThrow(/does not respond to AMQP 0-9-1/);
});

describe.skipIf(missing !== null && skipped('mqlab check on RabbitMQ', missing))(
  'on a server of the user',
  { concurrent: true },
  () => {
    let server: SharedRabbitmq;
    beforeAll(async () => {
      server = await startSharedRabbitmq(16);
    }, 400_000);
    afterAll(() => server.stop());

    async function open({ onTestFinished }: TestContext): Promise<[string, Channel]> {
      const url = server.nextUrl();
      const connection = await connect(url);
      onTestFinished(() => connection.close());
      const channel = await connection.createChannel();
      return [url, channel.on('error', () => {})];
    }

    test('without its bindings, a message takes the alternate exchanges that the proxy predicts', async (context) => {
      const [, channel] = await open(context);
      // `a~b` makes b the alternate exchange of a, and `a>b` binds it. `a=q` binds a queue, and `a-q` unbinds it again.
      const cases = ['a-q', 'a-q a~b', 'a-q a~b b=r', 'a-q a~b b=q', 'a-q a~b b~c c=r', 'a-q a~b b~a', 'a~b b=r'];
      cases.push('a>b b-q a~c c=r', 'a>b b-q b~c c=r', 'a-q a~b b>c c=r b=q');
      for (const [at, text] of cases.entries()) {
        const topology = new Topology();
        const links = text.split(' ').map(([from, link, to]) => [`${from}${at}`, link!, `${to}${at}`] as const);
        for (const name of new Set(links.flatMap(([from, link, to]) => (link === '>' ? [from, to] : from)))) {
          const alternate = links.find(([from, link]) => from === name && link === '~')?.[2];
          const table = alternate === undefined ? {} : { 'alternate-exchange': alternate };
          await channel.assertExchange(name, 'direct', { arguments: table });
          topology.exchanges.set(name, { type: 'direct', table });
        }
        const queues = [`q${at}`, `r${at}`];
        for (const queue of queues) await channel.assertQueue(queue);
        for (const [exchange, link, to] of links.filter(([, each]) => each !== '~')) {
          topology.bind({ exchange, routingKey: 'k', table: {}, to, isToExchange: link === '>' });
          await (link === '>' ? channel.bindExchange(to, exchange, 'k') : channel.bindQueue(to, exchange, 'k'));
          if (link === '-') await channel.unbindQueue(to, exchange, 'k');
        }
        let isReturned = false;
        channel.once('return', () => (isReturned = true));
        channel.publish(`a${at}`, 'k', Buffer.from('order'), { mandatory: true });
        const reached: string[] = [];
        for (const queue of queues) if (await channel.get(queue, { noAck: true })) reached.push(queue);
        const predicted = topology.alternateRoute({ exchange: `a${at}`, routingKey: 'k', headers: {} }).sort();
        expect({ text, reached, isReturned }).toEqual({ text, reached: predicted, isReturned: predicted.length === 0 });
      }
    });

    async function fill(channel: Channel, queue: string): Promise<void> {
      for (const text of ['a', 'b', 'c']) channel.sendToQueue(queue, Buffer.from(text));
      await expect.poll(async () => (await channel.checkQueue(queue)).messageCount).toBe(3);
    }

    /** A message that was delivered and requeued has a mark. */
    async function drain(channel: Channel, queue: string): Promise<string[]> {
      const message = await channel.get(queue, { noAck: true });
      return message
        ? [`${message.content}${message.fields.redelivered ? ' again' : ''}`, ...(await drain(channel, queue))]
        : [];
    }

    test.for([
      ['consumes it', '', 'orders'],
      ['purges it', 'purges', 'orders'],
      ['dead-letters to it', '', 'orders.dlq'],
    ] as const)('a queue with messages is left as it was if the service %s', async ([, behavior, queue], context) => {
      const [url, channel] = await open(context);
      await channel.assertQueue(queue, queue === 'orders' ? DEAD_LETTERS : {});
      await fill(channel, queue);
      const { verdict, deadLetters } = await check(url, behavior);
      expect([verdict, deadLetters > 0]).toEqual(['pass', true]);
      expect(await drain(channel, queue)).toEqual(['a', 'b', 'c']);
    });

    test("another consumer of the service's queue gets no message", async (context) => {
      const [url, channel] = await open(context);
      const received: unknown[] = [];
      await channel.assertQueue('orders', DEAD_LETTERS);
      await channel.consume('orders', (message) => received.push(message));
      expect((await check(url)).verdict).toBe('pass');
      expect(received).toEqual([]);
    });

    test("a check adds nothing to another queue of the service's exchange, and leaves no queue", async (context) => {
      const [url, channel] = await open(context);
      await channel.assertExchange('shop', 'fanout');
      await channel.assertQueue('audit');
      await channel.bindQueue('audit', 'shop', '');
      await fill(channel, 'audit');
      expect((await check(url)).verdict).toBe('pass');
      expect(await drain(channel, 'audit')).toEqual(['a', 'b', 'c']);
      await expect(channel.checkQueue('orders')).rejects.toThrow('NOT_FOUND');
    });

    test('a queue that the service expects to exist is created', async () => {
      const { verdict, discovered } = await check(server.nextUrl(), 'undeclared', { faults: 'lost-ack' });
      expect(verdict).toBe('pass');
      expect(discovered.join()).toContain('does not declare the queue orders');
    });

    test('--dead-letter-queue stands for a policy, and the result says so', async () => {
      const { verdict, discovered } = await check(server.nextUrl(), 'undeclared', { deadLetterQueue: 'by-policy' });
      expect(verdict).toBe('pass');
      expect(discovered.join()).toContain('taken to reach the queue by-policy');
    });

    test("--definitions gives a service the server's topology, and leaves the real queues alone", async (context) => {
      const [url, channel] = await open(context);
      await channel.assertQueue('orders', { deadLetterExchange: 'dlx' });
      await channel.assertQueue('parked');
      await channel.assertExchange('dlx', 'fanout');
      await channel.bindQueue('parked', 'dlx', '');
      await fill(channel, 'parked');
      const definitions = join(directoryFor(context), 'definitions.json');
      writeFileSync(definitions, await server.exportDefinitions());
      const [without, given] = [await check(url, 'undeclared'), await check(url, 'undeclared', { definitions })];
      expect([without.verdict, without.discovered.join()]).toEqual(['fail', expect.stringContaining('--definitions')]);
      expect([given.verdict, given.deadLetters > 0]).toEqual(['pass', true]);
      expect(await drain(channel, 'parked')).toEqual(['a', 'b', 'c']);
    });

    test('a service with a hard-coded port and its own credentials reaches the proxy', async () => {
      const [port] = (await freePorts(1)) as [number];
      const env = { URL: '{http}', AMQP_URL: `amqp://billing:unknown@localhost:${port}/production` };
      const { verdict, faults } = await check(server.nextUrl(), '', { port, env, faults: 'lost-ack,connection-close' });
      expect([verdict, faults.tried]).toEqual(['pass', 2]);
    });

    test.skipIf(process.getuid?.() !== 0)('the proxy does not lend the login to another user', async (context) => {
      const seen = join(directoryFor(context), 'seen');
      const probe = `const socket = net.connect(new URL(process.env.AMQP_URL).port, '127.0.0.1');
        socket.write('AMQP\\0\\0\\x09\\x01');
        socket.on('error', () => {}).on('data', () => process.exit(console.log('served')));
        socket.on('close', () => console.log('closed'));`;
      const service = `const as = (uid) => child_process.execFileSync(process.execPath, ['-e', 'process.setuid(' + uid + ');' + ${JSON.stringify(probe)}]);
        fs.writeFileSync(${JSON.stringify(seen)}, as(0) + '' + as(65534));`;
      const command = [process.execPath, '-e', service];
      await expect(check(server.nextUrl(), '', { command, isolate: false })).rejects.toThrow();
      expect(readFileSync(seen, 'utf8')).toBe('served\nclosed\n');
    });

    test('a wrong password and a missing virtual host are named, without the password', async () => {
      const url = server.nextUrl();
      await expect(check(url.replace(/:[^:@]+@/, ':hunter2@'))).rejects.toThrow(
        /^(?!.*hunter2).*refused the login of the user app/s,
      );
      await expect(check(`${url}-typo`)).rejects.toThrow(/^(?!.*secret).*has no virtual host "test-\d+-typo"/s);
    });

    test.for([
      ['tls', /connects with TLS, which mqlab check does not support/],
      ['stream', /consumes the stream orders/],
    ] as const)('a service that uses %s is refused', async ([behavior, message]) => {
      await expect(check(server.nextUrl(), behavior)).rejects.toThrow(message);
    });

    test('the password is in no output and in no report of a failed check', async (context) => {
      const directory = directoryFor(context);
      const flags = [
        '--broker',
        server.nextUrl(),
        '--env',
        'URL={http}',
        '--effects-http',
        '--faults',
        'hold-then-kill',
      ];
      const { verdict, violations } = await runCheck(
        [...flags, '--junit', 'junit.xml', '--stuck-timeout', '5'],
        [process.execPath, SERVICE, 'auto'],
        directory,
      );
      expect([verdict, violations[0]?.causeId]).toEqual(['fail', 'automatic-ack']);
      const files = readdirSync(directory);
      expect(files).toEqual(expect.arrayContaining(['check.html', 'check-history.json', 'junit.xml', 'check.log']));
      // The first line of the log is this test's own command line.
      const texts = files.map((name) => readFileSync(join(directory, name), 'utf8').replace(/^\$ .*/, ''));
      for (const password of [TEST_USER.password, encodeURIComponent(TEST_USER.password)])
        expect(texts.filter((text) => text.includes(password))).toEqual([]);
    });
  },
);
