import { expect, test } from 'vitest';
import { headline } from '../output/headline.ts';
import { en } from '../output/words.en.ts';
import { noteKinds, type SimulatedGroup, withGroup } from '../test/simulated-group.ts';

const ORDERS = [{ name: 'orders', partitions: 2 }];
const evenly = (at: number) => ({ partition: at % 2 });

/** Produces this many records in each second, and resolves after `seconds`. */
async function traffic(group: SimulatedGroup, seconds: number, recordsAt: (second: number) => number): Promise<void> {
  void (async () => {
    for (let second = 0; !group.isOver; second++, await group.cluster.wait(1000))
      void group.produce('orders', 2 * Math.round(recordsAt(second) / 2), evenly);
  })();
  await group.cluster.wait(seconds * 1000);
}

test.each([
  ['bursts', 105, (second: number) => (second % 30 === 0 ? 600 : 0)],
  ['a cycle at its peak', 185, (second: number) => 20 + 18 * Math.sin((second * Math.PI) / 30)],
  ['a cycle at its trough', 155, (second: number) => 20 + 18 * Math.sin((second * Math.PI) / 30)],
])('the timestamps in the log predict the drain under %s', (_, seconds, recordsAt) =>
  withGroup(ORDERS, async (group) => {
    await traffic(group, seconds, recordsAt);
    await group.start(2, { ms: { orders: 56 }, settings: { 'max.poll.records': 10 } });
    const forecast = await group.forecast({ sampleSeconds: 10 });
    expect(headline(forecast, en)).toMatch(/repeating every (30|60) s/);
    expect(await group.errorOf(forecast)).toBeLessThan(0.1);
  }),
);

test.each([
  [[0, 9, 40, 57, 95], /never catches up.*average rate of the last/],
  [[20, 70], /catches up in.*to never/],
  [[0], /catches up in 6\d s(?!.*never)/],
])('a sample in the pause after bursts at %j seconds has the headline %s', (times, expected) =>
  withGroup(ORDERS, async (group) => {
    await traffic(group, 100, (second) => (times.includes(second) ? 800 : 0));
    await group.start(1, { ms: { orders: 100 }, settings: { 'max.poll.records': 10 } });
    expect(headline(await group.forecast(), en)).toMatch(expected);
  }),
);

test('a group that keeps up with bursts is caught up in a pause', () =>
  withGroup(ORDERS, async (group) => {
    await group.start(2, { ms: { orders: 1 } });
    await traffic(group, 95, (second) => (second % 30 === 0 ? 200 : 0));
    expect((await group.forecast()).status).toBe('caught-up');
  }));

test('event times are not used as arrival times', () =>
  withGroup(ORDERS, async (group) => {
    const dayAgo = group.cluster.ports.clock.now() - 86_400_000;
    await group.produce('orders', 2000, (at) => ({ timestamp: dayAgo + (at >> 8) * 60_000 }));
    void group.keepProducing('orders', 10, () => ({ timestamp: dayAgo }));
    await group.start(2, { ms: { orders: 40 } });
    const forecast = await group.forecast();
    expect([forecast.history!.arrivals.size, noteKinds(forecast)]).toEqual([
      0,
      expect.arrayContaining(['event-times']),
    ]);
  }));

test('a lag of constant age is a delay, even while the traffic and the lag grow', () =>
  withGroup(ORDERS, async (group) => {
    await group.start(2, { ms: { orders: 1 }, delayMs: 40_000, settings: { 'max.poll.records': 10 } });
    await traffic(group, 60, (second) => 10 + second / 2);
    const forecast = await group.forecast();
    expect([headline(forecast, en), forecast.advice]).toEqual([expect.stringContaining('stays 40 s behind'), null]);
  }));

test.each([0, 4000])('a slow member gets a repair and no scaling, with an initial lag of %i', (lag) =>
  withGroup(ORDERS, async (group) => {
    const settings = (id: string) => ({ 'client.id': id, 'max.poll.records': 10 });
    await group.start(1, { ms: { orders: 20 }, settings: settings('fast') });
    await group.start(1, { ms: { orders: 100 }, settings: settings('slow') });
    await group.produce('orders', lag, evenly);
    await traffic(group, 20, () => 40);
    expect(await group.forecast()).toMatchObject({
      status: 'never',
      advice: null,
      repair: { members: [{ member: 'slow' }] },
    });
  }),
);
