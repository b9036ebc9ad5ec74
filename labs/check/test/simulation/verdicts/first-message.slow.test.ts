import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { charge, consuming, type Order, ordersIn, retry } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

const ONE_FAULT = { faults: ['duplicate'] };

/** The lines of the error, and for how long the service ran. */
async function refusalOf(script: Script, options: ServiceCheck = {}) {
  const times: number[] = [];
  const timed: Script = (service) =>
    Promise.race([script(service), service.every(50, () => times.push(service.now()))]);
  const error = await simulate(timed, { ...ONE_FAULT, ...options }).catch((thrown) => thrown);
  expect(error.name).toBe('CheckSetupError');
  return {
    lines: (error.message as string).split('\n'),
    text: error.message,
    ms: (times.at(-1) ?? 0) - (times[0] ?? 0),
  };
}

const rejecting =
  (requeue: boolean, line?: string): Script =>
  async (service) => {
    const channel = service.channel();
    await channel.declare('orders');
    await channel.consume('orders');
    for (;;)
      for (const delivery of await channel.poll()) {
        if (line) service.log(line);
        await service.sleep(100);
        channel.reject(delivery, requeue);
      }
  };
const failing = (service: Service, line: string) => Promise.reject(service.log(line));
const ON_QUEUE = { broker: 'rabbitmq' };

describe('a service that fails at every message', () => {
  test.for([
    [
      'logs an error and commits',
      consuming(async (service) => service.log('ERROR no such tenant')),
      {},
      /and committed it/,
      2500,
    ],
    [
      'cannot parse it, and retries',
      consuming((service) => retry(service, () => failing(service, 'ERROR cannot parse'))),
      {},
      /did not commit it/,
      2500,
    ],
    [
      'retries another error',
      consuming((service) => retry(service, () => failing(service, 'ERROR no tenant'))),
      {},
      /did not commit it/,
      7500,
    ],
    ['exits', consuming((service) => failing(service, "KeyError: 'sku'")), {}, /exited \d times/, 2500],
    ['requeues it', rejecting(true, 'ERROR cannot parse'), ON_QUEUE, /times and requeued it/, 3500],
    ['rejects it', rejecting(false, 'ERROR no tenant'), ON_QUEUE, /and rejected it/, 3500],
    [
      'has listed effects',
      consuming(async (service) => service.log('ERROR no tenant')),
      { effectsHttp: true },
      /and committed it/,
      2500,
    ],
  ] as const)('and %s gets an error at once, with its own error first', async ([, script, options, opening, msMax]) => {
    const { lines, text, ms } = await refusalOf(script, options);
    expect(lines.slice(0, 3)).toEqual([
      expect.stringMatching(opening),
      'Its first error was:',
      expect.stringMatching(/\| (ERROR|KeyError)/),
    ]);
    expect(text).toContain('--capture');
    expect(text).not.toContain('--seed');
    expect(ms).toBeLessThan(msMax);
  });

  test('on RabbitMQ is told the content type that mqlab chose, even if it prints nothing', async () => {
    const { text } = await refusalOf(rejecting(false), ON_QUEUE);
    expect(text).toMatch(/content_type=application\/json.*--header content_type=text\/plain/s);
  });

  test('after a lookup of its id is told to use setup or --send', async () => {
    const script = consuming((service, { id }) =>
      service.db.select('orders', { where: { id } }).then(() => service.log(`ERROR ${id} is unknown`)),
    );
    expect((await refusalOf(script)).lines[3]).toMatch(/result: 0 rows.*"setup".*--send/);
  });

  test('because a server responds with 503 gets the whole --stuck-timeout', async () => {
    const script = consuming((service, order) =>
      retry(service, () => service.http.post('/quotes', order).then((status) => Promise.reject(status))),
    );
    const { text, ms } = await refusalOf(script, { stubs: { 'POST /quotes': { status: 503 } } });
    expect(text).toMatch(/to DOWNSTREAM_URL \(result: 503\).*log of that server/);
    expect(ms).toBeGreaterThan(20_000);
  });

  test('after a response of the stub is told to define that response', async () => {
    const script = consuming((service, order) =>
      service.http.post('/quotes', order).then(() => service.log(`ERROR ${order.id} has no price`)),
    );
    expect((await refusalOf(script)).text).toContain('"stubs"');
  });
});

describe('a correct service passes', () => {
  const warmingUp =
    (ms: number): Script =>
    (service) => {
      const readyAtMs = service.now() + ms;
      const attempt = (order: Order) =>
        service.now() < readyAtMs ? failing(service, 'ERROR the cache is cold') : charge(service, order);
      return consuming((_, order) => retry(service, () => attempt(order)))(service);
    };
  const batching: Script = async (service) => {
    const [consumer, orders] = [service.consumer(), [] as Order[]];
    void service.every(3000, () => service.log('ERROR cannot export metrics'));
    for (let flushAtMs = service.now() + 12_000; ;) {
      orders.push(...ordersIn(...(await consumer.poll())));
      if (service.now() < flushAtMs) continue;
      for (const order of orders.splice(0)) await charge(service, order);
      await consumer.commit();
      flushAtMs = service.now() + 12_000;
    }
  };
  let starts = 0;
  test.for([
    ['fails for its first five seconds', warmingUp(5000), {}],
    ['fails for longer, but within the given --stuck-timeout', warmingUp(25_000), { stuckTimeout: 30 }],
    [
      'exits once at its first message',
      consuming((service, order) => (starts++ === 0 ? service.exit(1) : charge(service, order))),
      {},
    ],
    [
      'logs a harmless error before its work',
      consuming((service, order) =>
        failing(service, 'ERROR cannot parse the trace header').catch(() => charge(service, order)),
      ),
      {},
    ],
    ['flushes on a slow timer, and logs errors on another', batching, {}],
  ] as const)('if it %s', async ([, script, options]) => {
    expect(await simulate(script, { ...ONE_FAULT, ...options })).toMatchObject({ verdict: 'pass' });
  });
});
