import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import type { ServiceResult } from '../../../service/result.ts';
import { correctCase } from '../generated/cases.ts';
import { optionsOf, scriptsOf } from '../generated/service.ts';
import { chargeAgain, consuming, type Handler, type Order, ordersIn, subscribing } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';
import { VirtualClock } from '../virtual-clock.ts';

const BROKERS = [
  ['Kafka', consuming, {}],
  ['RabbitMQ', subscribing, { broker: 'rabbitmq' }],
] as const;

describe('a paused instance', () => {
  const ZOMBIE = { faults: ['zombie'], ignore: ['claims.claimed_at'] };

  /** Returns when the claim is free again, `done`, or 0 if this instance has it now. */
  async function claim({ db }: Service, { id }: Order, now: number, leaseMs: number): Promise<number | 'done'> {
    if (await db.claim('claims', { id, status: 'processing', claimed_at: now })) return 0;
    const [{ status, claimed_at }] = (await db.select('claims', { where: { id } })) as [
      Record<string, number | string>,
    ];
    if (status === 'completed') return 'done';
    const endsAt = Number(claimed_at) + leaseMs;
    return endsAt < now && (await db.updateIf('claims', id, { claimed_at: claimed_at! }, { claimed_at: now }))
      ? 0
      : endsAt;
  }

  const pay = (service: Service, { id, amount }: Order, isFenced: boolean): Promise<void> =>
    service.db.transaction(async (sql) => {
      const isOwner = await sql.updateIf('claims', id, { status: 'processing' }, { status: 'completed' });
      if (isOwner || !isFenced) await sql.add('wallets', 'driver', 'balance', amount);
    });

  /** @param pollMs Default: it sleeps until the lease ends. */
  const leasing =
    (leaseMs: number, isFenced: boolean, pollMs?: number): Handler =>
    async (service, order) => {
      for (;;) {
        const endsAt = await claim(service, order, service.wall(), leaseMs);
        if (endsAt === 'done') return;
        if (endsAt === 0) return pay(service, order, isFenced).then(() => service.sleep(40));
        await service.sleep(pollMs ?? endsAt - service.wall() + 10);
      }
    };

  async function timed(script: Script, check: ServiceCheck): Promise<ServiceResult & { ms: number }> {
    const clock = new VirtualClock();
    return { ...(await simulate(script, check, { clock })), ms: clock.now() };
  }

  describe.for(BROKERS)('on %s', ([, loop, broker]) => {
    test.for([
      [5000, 500],
      [60_000, 100],
      [30_000, undefined],
    ] as const)('stays paused until a lease of %i ms has expired', async ([leaseMs, pollMs]) => {
      const check = { ...ZOMBIE, ...broker };
      const buggy = await simulate(loop(leasing(leaseMs, false, pollMs)), check);
      expect(buggy.violations).toMatchObject([{ kind: 'duplicated', causeId: 'two-instances' }]);
      const fixed = await simulate(loop(leasing(leaseMs, true, pollMs)), check);
      expect(fixed).toMatchObject({ verdict: 'pass', warnings: [], gaps: [] });
    });

    test('resumes soon if the second instance waits for its row lock', async () => {
      const locking: Handler = async (service, { id, amount }) => {
        await service.db.claim('claims', { id, status: 'processing' });
        await pay(service, { id, amount }, true);
      };
      const { ms, ...result } = await timed(loop(locking), { faults: ['zombie'], ...broker });
      expect(result).toMatchObject({ verdict: 'pass', warnings: [], gaps: [] });
      expect(ms).toBeLessThan(30_000);
    });
  });

  test('resumes soon if the second instance polls for a lock that no write has stored', async () => {
    const skipping: Handler = async (service, { id, amount }) => {
      const attempt = (): Promise<boolean> =>
        service.db.transaction(async (sql) => {
          if ((await sql.select('wallets', { where: { id: 'driver' }, locks: true })).length === 0) return false;
          if (await sql.claim('charges', { id, amount })) await sql.add('wallets', 'driver', 'balance', amount);
          return true;
        });
      while (!(await attempt())) await service.sleep(500);
    };
    const script: Script = async (service) => {
      if ((await service.db.select('wallets')).length === 0) await service.db.add('wallets', 'driver', 'balance', 0);
      return consuming(skipping)(service);
    };
    const { ms, ...result } = await timed(script, { faults: ['zombie'] });
    expect(result).toMatchObject({ verdict: 'pass', warnings: [], gaps: [] });
    expect(ms).toBeLessThan(30_000);
  });

  test('resumes soon if its relay has locked a row of a message that another service has finished', async () => {
    const { design, conditions } = correctCase(43, 10, 'none');
    expect(design.stages.map(({ work }) => work)).toEqual(['pending-outbox', 'done']);
    const check = { ...optionsOf(design), faults: ['zombie'] };
    const result = await simulate(scriptsOf(design, new Map()), check, conditions);
    expect(result).toMatchObject({ verdict: 'pass', gaps: [] });
  });

  test('outlasts the claim of a poller, after the message is committed', async () => {
    const polling =
      (isFenced: boolean): Script =>
      (service) => {
        const { db } = service;
        void service.every(500, async () => {
          const below = { claimed_at: service.wall() - 8000 };
          for (const { id, claimed_at } of await db.select('claims', { where: { status: 'processing' }, below })) {
            if (await db.updateIf('claims', id!, { claimed_at: claimed_at! }, { claimed_at: service.wall() }))
              await pay(service, { id: String(id), amount: 5 }, isFenced);
          }
        });
        return consuming((_, { id }) => db.claim('claims', { id, status: 'processing', claimed_at: 0 }))(service);
      };
    expect((await simulate(polling(false), ZOMBIE)).violations).toMatchObject([{ kind: 'duplicated' }]);
    expect(await simulate(polling(true), ZOMBIE)).toMatchObject({ verdict: 'pass', gaps: [] });
  });

  test('names a longer lease as a gap, and the option of that gap finds the bug', async () => {
    const script = consuming(leasing(120_000, false, 1000));
    const { ms, ...result } = await timed(script, ZOMBIE);
    expect(result).toMatchObject({ verdict: 'pass', gaps: [expect.stringMatching(/after 90 s.*--late-timeout/)] });
    expect(ms).toBeLessThan(120_000);
    expect(await simulate(script, { ...ZOMBIE, lateTimeout: 130 })).toMatchObject({ verdict: 'fail' });
  });

  test('resumes within the time limit of the check', async () => {
    const result = await simulate(consuming(leasing(120_000, false, 1000)), { ...ZOMBIE, timeLimit: 80 });
    expect(result).toMatchObject({ verdict: 'pass', gaps: [expect.stringContaining('--time-limit')] });
  });

  test('excuses a second instance that gives up on the claim, and dead-letters the message', async () => {
    const impatient: Script = async (service) => {
      const producer = service.producer();
      await consuming(async (_, order) => {
        for (let attempts = 0; attempts < 8; attempts++) {
          const endsAt = await claim(service, order, service.wall(), 60_000);
          if (endsAt === 'done') return;
          if (endsAt === 0) return pay(service, order, true);
          await service.sleep(500);
        }
        await producer.send('orders.dlq', JSON.stringify(order));
      })(service);
    };
    expect(await simulate(impatient, ZOMBIE)).toMatchObject({ verdict: 'pass', gaps: [] });
  });
});

describe('a message that has failed for good', () => {
  type Fate = 'stays running' | 'is released' | 'is finished';

  /** Returns false if a live worker seems to have the job. */
  async function runJob(service: Service, order: Order, fate: Fate, giveUp: () => Promise<unknown>): Promise<boolean> {
    const { db, http } = service;
    const [job] = await db.select('jobs', { where: { id: order.id } });
    if (job?.state === 'completed') return true;
    if (job?.state === service.env.WORKER) return service.sleep(1000).then(() => false);
    await db.upsert('jobs', { id: order.id, state: service.env.WORKER! });
    const isDone = (await http.post('/jobs', order).catch(() => 0)) === 200;
    if (!isDone) await giveUp();
    if (isDone || fate === 'is finished') await db.update('jobs', order.id, { state: 'completed' });
    else if (fate === 'is released') await db.delete('jobs', order.id);
    return service.sleep(40).then(() => true);
  }

  const onKafka =
    (fate: Fate): Script =>
    (service) => {
      const producer = service.producer();
      service.env.WORKER = String(service.random());
      return consuming(async (_, order) => {
        while (!(await runJob(service, order, fate, () => producer.send('orders.dlq', JSON.stringify(order)))));
      })(service);
    };

  const onRabbitMq =
    (fate: Fate): Script =>
    async (service) => {
      const channel = service.channel();
      service.env.WORKER = String(service.random());
      for (const queue of ['orders', 'orders.dead']) await channel.declare(queue);
      await channel.consume('orders', { prefetch: 1 });
      for (;;) {
        for (const delivery of await channel.poll()) {
          const giveUp = (): Promise<void> => channel.publish('orders.dead', delivery.value);
          if (await runJob(service, ordersIn(delivery)[0]!, fate, giveUp)) channel.ack(delivery);
          else channel.reject(delivery, true);
        }
      }
    };

  const faults = ['lasting-error', 'duplicate'];

  describe.for([
    ['Kafka', onKafka, {}],
    ['RabbitMQ', onRabbitMq, { broker: 'rabbitmq', queue: 'orders' }],
  ] as const)('on %s', ([, script, broker]) => {
    test('is sent again, and a copy that waits for the failed job blocks the others', async () => {
      const { violations } = await simulate(script('stays running'), { faults, ...broker });
      expect(violations).toMatchObject([{ kind: 'stuck', causeId: 'unreleased-claim' }]);
      expect(violations[0]!.story.at(-1)!.text).not.toContain('every new message');
      const replayed = await simulate(script('stays running'), { faults, ...broker, replay: violations[0]!.replay });
      expect(replayed.violations).toMatchObject([{ kind: 'stuck' }]);
    });

    test.for(['is released', 'is finished'] as const)('passes if its job %s', async (fate) => {
      expect(await simulate(script(fate), { faults, ...broker })).toMatchObject({ verdict: 'pass', warnings: [] });
    });
  });

  test('is not sent again if the check leaves out duplicates', async () => {
    expect(await simulate(onKafka('stays running'), { faults: ['lasting-error'] })).toMatchObject({ verdict: 'pass' });
  });

  test('is not sent again if the service has dropped it, because the copy would hide that loss', async () => {
    const dropping = consuming((service, order) => chargeAgain(service, order).catch(() => {}));
    const { violations } = await simulate(dropping, { faults, expect: 'at-least-once' });
    expect(violations).toMatchObject([{ kind: 'lost', fault: expect.stringMatching(/^lasting-error/) }]);
  });
});
