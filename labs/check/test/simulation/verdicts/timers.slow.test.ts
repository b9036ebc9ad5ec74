import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import type { ServiceResult } from '../../../service/result.ts';
import type { Delivery } from '../amqp/channel.ts';
import type { ConsumerOptions } from '../kafka/consumer.ts';
import { charge, consuming, ordersIn, subscribing } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

const NEVER = 1e9;
const FAILED_CALL: ServiceCheck = { faults: ['dependency-error'], profile: 'quick' };
const QUEUE: ServiceCheck = { ...FAILED_CALL, broker: 'rabbitmq' };
const PASS = { verdict: 'pass', kinds: [], warnings: [], gaps: [] };
const STUCK = { verdict: 'fail', kinds: ['stuck'] };

async function check(script: Script, options: ServiceCheck): Promise<ServiceResult & { kinds: string[] }> {
  const result = await simulate(script, options);
  return { ...result, kinds: result.violations.map(({ kind }) => kind) };
}

describe('a member of a group', () => {
  const JOIN: ServiceCheck = { faults: ['join'], profile: 'quick' };
  /** Its first heartbeat falls in the rebalance that a second instance causes. */
  const every = (heartbeatMs: number): ConsumerOptions => ({
    heartbeatMs,
    firstHeartbeatMs: 12_000,
    sessionTimeoutMs: 3 * heartbeatMs,
  });

  test('that learns of a rebalance after 60 s is not stuck', async () => {
    const script = consuming(charge, every(60_000));
    expect(await check(script, JOIN)).toMatchObject(PASS);
  });

  test('that takes 40 s to give up its partitions is within its rebalance timeout', async () => {
    const script: Script = (service) => consuming(charge, { onRevoked: () => service.sleep(40_000) })(service);
    expect(await check(script, JOIN)).toMatchObject(PASS);
  });

  test('whose heartbeat is too rare to wait for leaves a gap', async () => {
    const script = consuming(charge, every(200_000));
    const gaps = [expect.stringMatching(/timeout of \d+ s had not passed.*--late-timeout/)];
    expect(await check(script, JOIN)).toMatchObject({ ...PASS, gaps: expect.arrayContaining(gaps) });
  });

  test('that never rejoins is stuck', async () => {
    const script: Script = (service) =>
      consuming(charge, { maxPollIntervalMs: 60_000, onRevoked: () => service.sleep(NEVER) })(service);
    expect(await check(script, JOIN)).toMatchObject(STUCK);
  });

  test('that hangs while it sends heartbeats is stuck after --stuck-timeout', async () => {
    const script = consuming((service, order) => charge(service, order).catch(() => service.sleep(NEVER)));
    const result = await check(script, FAILED_CALL);
    expect(result).toMatchObject(STUCK);
    expect(result.violations[0]!.story.at(-1)!.text).toMatch(/\b2\d s/);
  });
});

describe('a consumer that notices a broken connection only by its heartbeat', () => {
  const reconnecting =
    (afterMs: number): Script =>
    async (service) => {
      for (;;) await subscribing(charge, { heartbeatSeconds: 30 })(service).catch(() => service.sleep(afterMs));
    };
  const RESET: ServiceCheck = { broker: 'rabbitmq', faults: ['broker-outage'], outage: 2, profile: 'quick' };

  test('is not stuck', async () => {
    expect(await check(reconnecting(60_000), RESET)).toMatchObject(PASS);
  });

  test('is stuck if it never reconnects', async () => {
    expect(await check(reconnecting(NEVER), RESET)).toMatchObject(STUCK);
  });
});

describe('a service that processes later messages', () => {
  /** Keeps a failed delivery unacknowledged, and tries it again after the delay. */
  const holding =
    (delayMs: number): Script =>
    async (service) => {
      const channel = service.channel();
      await channel.declare('orders');
      await channel.consume('orders', { prefetch: 500 });
      const handle = (delivery: Delivery): Promise<unknown> =>
        charge(service, ordersIn(delivery)[0]!).then(
          () => channel.ack(delivery),
          () => void service.sleep(delayMs).then(() => handle(delivery)),
        );
      for (;;) for (const delivery of await channel.poll()) await handle(delivery);
    };

  /** Like Celery, publishes a failed message again with a time, and holds that copy until then. */
  const rescheduling =
    (delayMs: number, retry = charge): Script =>
    async (service) => {
      const channel = service.channel();
      await channel.declare('orders');
      await channel.consume('orders', { prefetch: 500 });
      const handle = async (delivery: Delivery, work: typeof charge): Promise<void> => {
        const { id, amount } = JSON.parse(delivery.value);
        await work(service, { id, amount }).catch(() =>
          channel.publish('orders', JSON.stringify({ id, amount, eta: service.now() + delayMs })),
        );
        channel.ack(delivery);
      };
      for (;;) {
        for (const delivery of await channel.poll()) {
          const { eta } = JSON.parse(delivery.value);
          if (eta === undefined) await handle(delivery, charge);
          else void service.sleep(Math.max(0, eta - service.now())).then(() => handle(delivery, retry));
        }
      }
    };

  /** Leaves the partition of a failed record alone for the delay. */
  const pausing =
    (delayMs: number): Script =>
    async (service) => {
      const consumer = service.consumer();
      const resumesAtMs = new Map<number, number>();
      for (;;) {
        const records = await consumer.poll();
        const paused = new Set<number>();
        for (const record of records) {
          const { partition } = record;
          if (paused.has(partition)) continue;
          const isDue = service.now() >= (resumesAtMs.get(partition) ?? 0);
          const isDone =
            isDue &&
            (await charge(service, ordersIn(record)[0]!).then(
              () => true,
              () => false,
            ));
          if (isDone) await consumer.commit([record]);
          else {
            if (isDue) resumesAtMs.set(partition, service.now() + delayMs);
            paused.add(partition);
            consumer.seek(record);
          }
        }
        if (paused.size > 0) await service.sleep(1000);
      }
    };

  test('may hold one delivery for a retry after 60 s', async () => {
    expect(await check(holding(60_000), QUEUE)).toMatchObject(PASS);
    expect(await check(holding(60_000), { ...QUEUE, faults: ['lost-response'] })).toMatchObject(PASS);
  });

  test('is stuck at a delivery that it never settles', async () => {
    const result = await check(holding(NEVER), { ...QUEUE, lateTimeout: 30 });
    expect(result).toMatchObject(STUCK);
    expect(result.violations[0]!.story.at(-1)!.text).toContain('processed later messages');
  });

  test('may pause one partition for 40 s', async () => {
    expect(await check(pausing(40_000), FAILED_CALL)).toMatchObject(PASS);
  });

  test('is stuck at a partition that it never resumes', async () => {
    expect(await check(pausing(NEVER), FAILED_CALL)).toMatchObject({
      ...STUCK,
      violations: [{ causeId: 'left-behind' }],
    });
  });

  test('may schedule a retry for 180 s later, which mqlab waits for with --late-timeout', async () => {
    expect(await check(rescheduling(180_000), { ...QUEUE, lateTimeout: 240 })).toMatchObject(PASS);
  });

  test('leaves a gap if its scheduled retry comes after --late-timeout', async () => {
    const gaps = [expect.stringMatching(/published .* again.*--late-timeout/)];
    expect(await check(rescheduling(180_000), QUEUE)).toMatchObject({ ...PASS, gaps });
  });

  test('loses a message that its scheduled retry drops', async () => {
    expect(
      await check(
        rescheduling(30_000, async () => {}),
        QUEUE,
      ),
    ).toMatchObject({ kinds: ['lost'] });
  });

  test('is stuck at a message that it publishes again and again', async () => {
    const failing = (): Promise<never> => Promise.reject(new Error('Broken'));
    expect(await check(rescheduling(5000, failing), { ...QUEUE, lateTimeout: 30 })).toMatchObject(STUCK);
  });
});

test.for([
  ['Kafka', consuming, FAILED_CALL],
  ['RabbitMQ', subscribing, QUEUE],
] as const)('the backlog that mqlab skips after a single stall on %s is not lost', async ([, loop, options]) => {
  let hasStalled = false;
  const script = loop((service, order) =>
    charge(service, order).catch((error) => {
      if (hasStalled) throw error;
      hasStalled = true;
      return service.sleep(NEVER);
    }),
  );
  const progress: string[] = [];
  const result = await check(script, { ...options, onProgress: ({ text }) => progress.push(text) });
  expect(result).toMatchObject({ verdict: 'pass', warnings: [{ kind: 'stall' }] });
  expect(result.warnings[0]!.story!.at(-1)!.text).toMatch(/order-\d+.* \d+ s/);
  expect(progress).toContainEqual(expect.stringMatching(/^waiting for service to process order-.* after one failed/));
});

test('a pass has a gap if --reset has erased the evidence for unfinished messages', async () => {
  let hasStalled = false;
  const script = consuming((service, order) =>
    charge(service, order).catch((error) => {
      if (hasStalled) throw error;
      hasStalled = true;
      return service.sleep(NEVER);
    }),
  );
  const result = await check(script, { ...FAILED_CALL, reset: () => {} });
  expect(result).toMatchObject({ verdict: 'pass', gaps: [expect.stringContaining('--reset')] });
});
