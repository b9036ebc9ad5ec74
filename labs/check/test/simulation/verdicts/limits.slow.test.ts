import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { reportFiles } from '../../../service/report/report.ts';
import { limitLines, summaryLines } from '../../../service/report/summary.ts';
import type { ServiceLimit, ServiceResult } from '../../../service/result.ts';
import { HistoryCollector } from '../../../service/saved/collector.ts';
import { parseHistory, sealedText } from '../../../service/saved/format.ts';
import { judgeAgain } from '../../../service/saved/judge-again.ts';
import { charge, chargeAgain, consuming, forwarding, type Handler, ordersIn, retry, subscribing } from '../parts.ts';
import { type Script, SEND, type Service } from '../script.ts';
import { simulate } from '../simulate.ts';

const BACKLOG = { faults: ['backlog'] };

const taking =
  (ms: number): Handler =>
  (service, order) =>
    service.db.claim('charges', order).then(() => service.sleep(ms));
const limitIn = ({ serviceLimits }: ServiceResult, name: ServiceLimit['name']) =>
  serviceLimits!.find((each) => each.name === name);

const prefetching: Script = async (service) => {
  const channel = service.channel();
  await channel.declare('orders');
  await channel.consume('orders', { prefetch: 80 });
  for (;;)
    for (const each of await channel.poll())
      await taking(200)(service, ordersIn(each)[0]!, null).then(() => channel.ack(each));
};
const retrying: Handler = (service, order) =>
  retry(
    service,
    () => charge(service, order),
    (_, attempts) => attempts === 50,
  );

test.for<[ServiceLimit['name'], Script, ServiceCheck]>([
  ['poll-interval', consuming(taking(100), { maxPollRecords: 10, maxPollIntervalMs: 36_000 }), BACKLOG],
  [
    'poll-interval',
    consuming(taking(100), { autoCommitMs: 5000, maxPollRecords: 1, maxPollIntervalMs: 40_000 }),
    BACKLOG,
  ],
  ['batch', consuming(taking(100)), BACKLOG],
  ['session-timeout', consuming(charge), { faults: ['broker-outage'] }],
  ['prefetch', prefetching, { ...BACKLOG, broker: 'rabbitmq' }],
  [
    'fetch-size',
    consuming((service, { id }) => charge(service, { id, amount: 1 })),
    { faults: ['slow-call'], message: `{"id":"{id}","text":"${'x'.repeat(9000)}"}` },
  ],
  ['retries', consuming(retrying), { faults: ['lasting-error'], profile: 'quick' }],
])('the options that the result gives for %s cross it', async ([name, script, check]) => {
  const { status, options } = limitIn(await simulate(script, check), name)!;
  expect(status).toBe('not-crossed');
  const added = [...options!.matchAll(/--(\S+) (\S+)/g)].map(([, key, value]) => [key, Number(value) || value]);
  const result = await simulate(script, { ...check, ...Object.fromEntries(added) });
  expect(limitIn(result, name)).toMatchObject({ status: 'crossed' });
  expect(result.warnings.map(({ kind }) => kind)).toEqual(name === 'poll-interval' ? [name] : []);
  expect(result.verdict).toBe(name === 'retries' ? 'fail' : 'pass');
});

describe('the poll interval', () => {
  const polling = (ms: number, maxPollRecords: number) =>
    consuming(taking(ms), { maxPollRecords, maxPollIntervalMs: 36_000 });

  test('is divided by the batch that the commits show, in the terminal and the reports', async () => {
    const result = await simulate(polling(100, 20), BACKLOG);
    expect(result).toMatchObject({ warnings: [], gaps: [] });
    for (const text of [
      summaryLines(result, '').join(' '),
      ...['md', 'html'].map((type) => reportFiles(result, 'check').get(`check.${type}`)),
    ])
      expect(text).toContain('A batch of 20 messages outlasts the poll interval of 36 s from 1.8 s per message');
  });

  test('is a warning if the handler comes near it, also in the saved history', async () => {
    const collector = new HistoryCollector();
    const result = await simulate(polling(2500, 8), { ...BACKLOG, strict: true }, { collector });
    const again = judgeAgain(
      parseHistory(sealedText(collector.saved(null, [], result.serviceLimits)), 'history'),
      'zh',
    );
    for (const each of [result, again])
      expect(each).toMatchObject({ verdict: 'fail', warnings: [{ kind: 'poll-interval' }] });
    expect(limitLines(again).join()).toContain('每批条数 8 条');
    expect((await simulate(polling(2500, 4), BACKLOG)).warnings).toEqual([]);
  });

  test('is a gap if a slow handler got too few messages to show its batch', async () => {
    const gaps = [expect.stringMatching(/500 messages \(client default\) outlasts the poll interval.*--backlog 600/)];
    expect(await simulate(polling(1000, 50), BACKLOG)).toMatchObject({ warnings: [], gaps });
  });
});

describe('the heartbeat timeout', () => {
  const HANG = { faults: ['hang'], broker: 'rabbitmq' };
  const beating = (heartbeatSeconds: number, isBlocking: boolean, handle: Handler = charge): Script =>
    subscribing(handle, { heartbeatSeconds, isBlocking });
  const gistOf = (result: ServiceResult) => [
    result.verdict,
    limitIn(result, 'heartbeat')?.status,
    ...result.warnings.map(({ kind }) => kind),
  ];

  test.for([2, 5, 30])(
    'of %i s is crossed by a call that hangs, if that call stops the heartbeats',
    async (seconds) => {
      expect(gistOf(await simulate(beating(seconds, true), HANG))).toEqual(['pass', 'crossed', 'heartbeat']);
      expect(gistOf(await simulate(beating(seconds, false), HANG))).toEqual(['pass', 'avoided']);
    },
  );

  test('of 60 s is not crossed, and the options that the result gives find the bug', async () => {
    const result = await simulate(beating(60, true), HANG);
    expect(gistOf(result)).toEqual(['pass', 'not-crossed']);
    expect(limitIn(result, 'heartbeat')!.options).toBe('--faults latency --latency 192s');
    const crossing = { ...HANG, faults: ['latency'], latency: '192s' };
    expect(gistOf(await simulate(beating(60, true), crossing))).toEqual(['pass', 'crossed', 'heartbeat']);
    expect(gistOf(await simulate(beating(60, false), crossing))).toEqual(['pass', 'avoided']);
  });

  test('is not avoided by the traffic between short calls', async () => {
    expect(gistOf(await simulate(beating(5, true), { ...HANG, faults: ['latency'] }))).toEqual(['pass', 'not-crossed']);
  });

  test('is no warning if a blocking call has a shorter timeout', async () => {
    const calling: Handler = (service, order) => service.http.post('/push', order, { timeoutMs: 8000 });
    const result = await simulate(beating(10, true, calling), { ...HANG, dependencies: {} });
    expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
  });

  test('is not avoided if only the calls to one dependency have a timeout', async () => {
    const calling: Handler = async (service, order) => {
      await charge(service, order);
      await service.http.post('/push', order, { timeoutMs: 5000, idempotencyKey: order.id }).catch(() => {});
    };
    const accept = [{ kind: 'lost', effect: 'POST /push', reason: 'A push is optional.' }] as const;
    expect(gistOf(await simulate(beating(60, true, calling), { ...HANG, accept }))).toEqual(['pass', 'not-crossed']);
  });

  test('is in the story of a duplicate that it causes', async () => {
    const { violations } = await simulate(beating(5, true, chargeAgain), { ...HANG, faults: ['latency'], latency: 16 });
    expect(violations[0]!.story.map(({ text }) => text).join()).toContain('sent no heartbeats');
  });

  test('is no limit if it is turned off', async () => {
    expect(gistOf(await simulate(beating(0, true), HANG))).toEqual(['pass', undefined]);
  });
});

describe("a producer's buffer", () => {
  type WhenFull = 'hangs' | 'drops' | 'waits';
  const check = { faults: ['broker-outage'], dependencies: {}, expect: 'at-least-once' } as const;

  function bufferOf(service: Service, size: number, whenFull: WhenFull) {
    const [producer, pending] = [service.producer(), new Set<Promise<unknown>>()];
    const flush = () => Promise.all(pending);
    const send = async (id: string): Promise<void> => {
      if (pending.size >= size && whenFull === 'drops') return;
      if (pending.size >= size) await (whenFull === 'waits' ? flush() : new Promise(() => {}));
      const sent: Promise<unknown> = producer.send('invoices', id).then(() => pending.delete(sent));
      pending.add(sent);
    };
    return { send, flush };
  }
  const serving =
    (whenFull: WhenFull): Script =>
    (service) =>
      service.serve(bufferOf(service, 1000, whenFull).send);
  const relaying =
    (whenFull: WhenFull): Script =>
    async (service) => {
      const [consumer, { send, flush }] = [service.consumer(), bufferOf(service, 100, whenFull)];
      for (;;) {
        const records = await consumer.poll();
        for (const { id } of ordersIn(...records)) await send(id).then(() => service.sleep(0.2));
        if (records.length > 0) await flush().then(() => consumer.commit());
      }
    };

  test.for([
    ['behind callers', serving, 'drops', 'lost', { send: SEND }],
    ['in a consumer', relaying, 'hangs', 'stuck', {}],
  ] as const)('%s is filled while the broker is away', async ([, script, bug, kind, options]) => {
    const buggy = await simulate(script(bug), { ...check, ...options });
    expect(buggy.violations).toMatchObject([{ kind, causeId: 'full-buffer' }]);
    expect(limitIn(buggy, 'producer-buffer')).toMatchObject({ status: 'crossed' });
    expect(await simulate(script('waits'), { ...check, ...options })).toMatchObject({ verdict: 'pass', warnings: [] });
  });

  test('costs no run if the service waits for each acknowledgement', async () => {
    expect((await simulate(forwarding({}), check)).runs).toHaveLength(1);
  });
});
