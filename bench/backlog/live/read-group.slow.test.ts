import { describe, expect, test } from 'vitest';
import { headline } from '../output/headline.ts';
import { planSteps } from '../output/steps.ts';
import { en } from '../output/words.en.ts';
import { noteKinds, withGroup } from '../test/simulated-group.ts';

const orders = (partitions: number, configs = {}) => [{ name: 'orders', partitions, configs }];
const ms = { orders: 20 };
const ERROR_MAX = 0.08;
const spreadOver = (partitions: number) => (at: number) => ({ partition: at % partitions });

describe('the forecast matches the drain', () => {
  test('of the slowest member, whose other partitions wait for their turn', () =>
    withGroup(orders(5), async (group) => {
      await group.produce('orders', 4000, (at) => ({ partition: at % 2 ? 0 : at % 5 }));
      void group.keepProducing('orders', 10, spreadOver(5));
      await group.start(2, { ms });
      const forecast = await group.forecast();
      expect(forecast.slowest!.map(({ partition }) => partition!.index)).toEqual([0, 1, 2]);
      expect(noteKinds(forecast)).toContain('waiting');
      expect(await group.errorOf(forecast)).toBeLessThan(ERROR_MAX);
    }));

  test('of two topics whose handlers differ, beside an idle topic', () =>
    withGroup([...orders(1), { name: 'mails' }, { name: 'idle' }], async (group) => {
      const large = () => ({ value: 'x'.repeat(100) });
      await group.produce('orders', 1200, large);
      await group.produce('mails', 2000, large);
      await group.start(1, {
        ms: { orders: 10, mails: 40, idle: 1 },
        settings: { 'max.partition.fetch.bytes': 33_000 },
      });
      expect(await group.errorOf(await group.forecast({ sampleSeconds: 30 }))).toBeLessThan(ERROR_MAX);
    }));

  test('if the later half of the backlog has markers and aborted records, and the last marker is no backlog', () =>
    withGroup(orders(1), async (group) => {
      await group.produce('orders', 1500);
      const producer = await group.transactional();
      for (let number = 0; number < 40; number++) {
        producer.beginTransaction();
        await group.produce('orders', 60, undefined, producer);
        await (number % 2 ? producer.abortTransaction() : producer.commitTransaction());
      }
      group.produced -= 20 * 60;
      await group.start(1, { ms });
      const forecast = await group.forecast();
      expect(noteKinds(forecast)).toContain('gaps');
      expect(await group.errorOf(forecast)).toBeLessThan(ERROR_MAX);
      expect(await group.forecast()).toMatchObject({ status: 'caught-up', sampled: { offsetLag: 62 } });
    }));

  test('of a compacted topic, which retention.ms does not affect', () =>
    withGroup(
      orders(1, { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'retention.ms': '1000' }),
      async (group) => {
        await group.produce('orders', 6000, (at) => ({ key: `old-${at >> 2}` }));
        await group.cluster.wait(2000);
        await group.produce('orders', 1500);
        await group.cluster.wait(5000);
        group.produced = 3000;
        await group.start(1, { ms });
        const forecast = await group.forecast();
        expect([forecast.loss, noteKinds(forecast)]).toEqual([null, ['gaps']]);
        expect(await group.errorOf(forecast)).toBeLessThan(ERROR_MAX);
      },
    ));

  test('after a rebalance during the sample', () =>
    withGroup(orders(2), async (group) => {
      await group.produce('orders', 6000);
      await group.start(1, { ms });
      void group.cluster.wait(5000).then(() => group.start(1, { ms }));
      const forecast = await group.forecast();
      expect([forecast.backlog.consumers, noteKinds(forecast)]).toEqual([2, ['rebalanced']]);
      expect(await group.errorOf(forecast)).toBeLessThan(ERROR_MAX);
    }));

  test('of consumers that use assign()', () =>
    withGroup(orders(2), async (group) => {
      await group.produce('orders', 4500, (at) => ({ partition: at % 3 ? 0 : 1 }));
      await Promise.all([0, 1].map((partition) => group.start(1, { ms, assigned: [partition] })));
      expect(await group.errorOf(await group.forecast())).toBeLessThan(ERROR_MAX);
    }));
});

test('a consumer that commits every 20 seconds gets a request for a longer sample, then a range, and is never stuck', () =>
  withGroup(orders(1), async (group) => {
    await group.produce('orders', 9000);
    await group.start(1, { ms: { orders: 40 }, settings: { 'max.poll.records': 500 } });
    expect(await group.forecast({ sampleSeconds: 7 })).toMatchObject({
      status: 'unknown',
      sampled: { doubt: 'no-commits' },
    });
    expect(await group.forecast({ sampleSeconds: 7, consumeRate: 25 })).toMatchObject({ status: 'draining' });
    expect(await group.forecast()).toMatchObject({ status: 'unknown', sampled: { doubt: 'few-commits' } });
    expect(headline(await group.forecast({ sampleSeconds: 30 }), en)).toContain('A longer --sample');
    const extended = await group.forecast({ sampleSeconds: 30, mayExtend: true });
    expect(noteKinds(extended)).toEqual([]);
    expect(await group.errorOf(extended)).toBeLessThan(ERROR_MAX);
  }));

test.each([
  [20, 'caught-up'],
  [60, 'never'],
])('a consumer of 50 records per second that starts without lag and gets %i is %s', (perSecond, status) =>
  withGroup(orders(1), async (group) => {
    await group.start(1, { ms });
    void group.keepProducing('orders', perSecond);
    expect(await group.forecast()).toMatchObject({ status });
  }),
);

test('a silent member has a range without an upper end, even if its speed is given', () =>
  withGroup(orders(1), async (group) => {
    await group.produce('orders', 100, (at) => (at === 5 ? { key: 'poison' } : {}));
    await group.start(1, { ms });
    expect((await group.forecast({ consumeRate: 5 })).range![1]).toBe(Infinity);
    expect((await group.forecast({ consumeRate: 5, sampleSeconds: 120 })).status).toBe('stuck');
  }));

test.each([
  ['hangs', 'poison', 20, 'earliest', 'stuck'],
  ['commits once and then hangs', 'poison', 1000, 'earliest', 'stuck'],
  ['needs 90 seconds for a poll', 'k', 180, 'earliest', 'unknown'],
  ['started at the end of an idle topic', 'k', 20, 'latest', 'unknown'],
])('the default sample waits for a silent group whose only consumer %s', (_, key, handlerMs, reset, status) =>
  withGroup(orders(1), async (group) => {
    await group.produce('orders', 2000, (at) => (at === 5 ? { key } : {}));
    await group.start(1, {
      ms: { orders: handlerMs },
      settings: { 'max.poll.records': 500, 'auto.offset.reset': reset },
    });
    const forecast = await group.forecast({ sampleSeconds: 30, mayExtend: true });
    expect([forecast.status, Math.round(forecast.sampled!.seconds)]).toEqual([status, 120]);
  }),
);

test('two bursts in a short sample do not make "never" certain', () =>
  withGroup(orders(1), async (group) => {
    await group.produce('orders', 2000);
    await group.start(1, { ms });
    for (const delay of [2000, 12_000]) void group.cluster.wait(delay).then(() => group.produce('orders', 400));
    expect(headline(await group.forecast(), en)).toMatch(/never catches up.*allows anything from \d/);
  }));

test('the headline names a paused partition of a busy member, which looks like one that waits for its turn', () =>
  withGroup(orders(2), async (group) => {
    await group.produce('orders', 4000, (at) => ({ partition: at % 2, ...(at === 14 && { key: 'poison' }) }));
    await group.start(1, { ms, pausesAtPoison: true });
    expect(headline(await group.forecast(), en)).toContain('only waiting for their turn: orders-0@7');
  }));

describe('a partition is stuck, and gets no scaling advice,', () => {
  test.each([
    ['its consumer hangs while the others drain', 6000, 3, false, 'stuck'],
    ['its consumer hangs while the others keep up', 60, 3, false, 'no-commit'],
    ['its consumer has paused it, and keeps up with the others', 60, 1, true, 'stuck'],
  ])('if %s', (_, records, consumers, pausesAtPoison, cause) =>
    withGroup(orders(3), async (group) => {
      await group.produce('orders', records, (at) => ({ partition: at % 3, ...(at === 22 && { key: 'poison' }) }));
      void group.keepProducing('orders', 6, spreadOver(3));
      await group.start(consumers, { ms, pausesAtPoison });
      expect(await group.forecast()).toMatchObject({
        status: 'stuck',
        advice: null,
        sampled: { stalls: [{ partition: 1, offset: 7, cause }] },
      });
    }),
  );

  test('if its consumer has paused it at the first record, before any commit', () =>
    withGroup(orders(2), async (group) => {
      await group.produce('orders', 20, (at) => ({ partition: at % 2, ...(at === 1 && { key: 'poison' }) }));
      void group.keepProducing('orders', 2, () => ({ partition: 0 }));
      await group.start(1, { ms, pausesAtPoison: true });
      expect((await group.forecast()).sampled!.stalls).toMatchObject([{ partition: 1, offset: 0 }]);
    }));

  test('if its consumer reaches a poison message during the sample', () =>
    withGroup(orders(1), async (group) => {
      await group.produce('orders', 1000, (at) => (at === 400 ? { key: 'poison' } : {}));
      await group.start(1, { ms });
      expect((await group.forecast()).sampled!.stalls).toMatchObject([{ offset: 400, cause: 'stuck' }]);
    }));

  test('if a poison message crashes one owner after another', () =>
    withGroup(orders(3), async (group) => {
      await group.produce('orders', 6000, (at) => ({ partition: at % 3, ...(at === 22 && { key: 'poison' }) }));
      await group.start(3, { ms, restartsAtPoison: true });
      const stalls = [{ partition: 1, offset: 7, cause: 'member-left' }];
      expect(await group.forecast()).toMatchObject({ status: 'stuck', advice: null, sampled: { stalls } });
    }));

  test('if a transaction is open', () =>
    withGroup(orders(1), async (group) => {
      await group.produce('orders', 10);
      const producer = await group.transactional();
      producer.beginTransaction();
      await group.produce('orders', 100, undefined, producer);
      await group.start(1, { ms });
      expect((await group.forecast()).sampled!.stalls).toMatchObject([{ offset: 10, cause: 'open-transaction' }]);
    }));
});

test('a group without members gets remedies once the time per record is given, with the hot key at the end of its lag', () =>
  withGroup(orders(1), async (group) => {
    await group.produce('orders', 4000, (at) => (at >= 3000 ? { key: 'tenant-7' } : {}));
    await group.admin.alterConsumerGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 0 }]);
    expect(await group.forecast({ sampleSeconds: 1 })).toMatchObject({ status: 'no-members', advice: null });
    expect(await group.forecast({ sampleSeconds: 1, consumeRate: 10 })).toMatchObject({
      plan: { name: 'consumers', size: 1, seconds: 400 },
      hotKey: { label: 'tenant-7', share: 0.25, seconds: 100 },
    });
  }));

test('a commit beyond the log end offset counts the whole log as lag, as in the console', () =>
  withGroup(orders(1), async (group) => {
    await group.produce('orders', 100);
    await group.admin.alterConsumerGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 5000 }]);
    const forecast = await group.forecast({ sampleSeconds: 1 });
    expect(forecast).toMatchObject({ status: 'no-members', sampled: { offsetLag: 100 } });
    expect(noteKinds(forecast)).toContain('beyond-log-end');
  }));

describe.each([
  ['retention.ms', '60000'],
  ['retention.bytes', '450000'],
])('with a short %s', (cause, limit) => {
  test.each([false, true])('the predicted loss happens unless the printed command is run (%s)', (isFollowed) =>
    withGroup(orders(1, { [cause]: limit, 'segment.ms': '500' }), async (group) => {
      const burst = async (seconds: number): Promise<void> => {
        for (let second = 0; second < seconds; second++, await group.cluster.wait(1000))
          void group.produce('orders', 150, () => ({ value: 'x'.repeat(80) }));
      };
      const isByTime = cause === 'retention.ms';
      await burst(isByTime ? 36 : 10);
      const producing = burst(isByTime ? 0 : 60);
      await group.start(1, { ms, settings: { 'max.partition.fetch.bytes': 1000 } });
      const forecast = await group.forecast();
      const { loss, sampled } = forecast;
      expect(loss!.cause).toBe(cause);
      if (isFollowed) {
        const [command] = planSteps({ forecast, words: en, connection: {} })[0]!.commands;
        const changes = [...command!.matchAll(/(retention\.\w+)=(\d+)/g)].map(([, name, value]) => ({
          name: name!,
          value: value!,
          operation: 'set' as const,
        }));
        await group.admin.incrementalAlterConfigs([{ type: 'topic', name: 'orders', changes }]);
      }
      await producing;
      // By size, the group loses 100 records per second from the predicted moment until the producer stops.
      const predicted = isByTime
        ? loss!.records
        : 100 * ((group.cluster.ports.clock.now() - sampled!.endedAtMs) / 1000 - loss!.seconds);
      await group.cluster.wait(180_000);
      const share = (group.produced - group.processed) / predicted;
      if (isFollowed) expect(share).toBe(0);
      else expect(Math.abs(share - 1)).toBeLessThan(0.15);
    }),
  );
});

describe('a group that keeps up is not called caught up', () => {
  test('if a topic that it no longer reads has lag', () =>
    withGroup([...orders(1), { name: 'mails' }], async (group) => {
      await group.produce('mails', 100);
      await group.admin.alterConsumerGroupOffsets('billing', [{ topic: 'mails', partition: 0, offset: 5 }]);
      await group.start(1, { ms });
      const forecast = await group.forecast();
      expect([forecast.status, headline(forecast, en)]).toEqual(['unknown', expect.stringContaining('lag of mails-0')]);
      expect((await group.forecast({ topic: 'orders' })).status).toBe('caught-up');
      await expect(group.forecast({ topic: 'order' })).rejects.toThrow('shows only the topics mails, orders');
    }));

  test('if it has never committed in a topic with records', () =>
    withGroup([...orders(1), { name: 'mails' }], async (group) => {
      await group.produce('mails', 100);
      await group.start(1, { ms: { ...ms, mails: 1 }, settings: { 'auto.offset.reset': 'latest' } });
      void group.keepProducing('orders', 5);
      const forecast = await group.forecast();
      expect([forecast.status, headline(forecast, en)]).toEqual([
        'unknown',
        expect.stringContaining('offset for mails-0'),
      ]);
    }));

  test('if it gets a new partition during the sample', () =>
    withGroup(orders(1), async (group) => {
      await group.start(1, { ms, settings: { 'metadata.max.age.ms': 1000 } });
      void group.cluster.wait(2000).then(() => group.admin.createPartitions('orders', 2));
      const forecast = await group.forecast();
      expect([forecast.status, headline(forecast, en)]).toEqual(['unknown', expect.stringContaining('orders-1')]);
    }));
});
