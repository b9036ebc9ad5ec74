import { expect, test } from 'vitest';
import { NoEndError, VirtualClock } from './virtual-clock.ts';

test('work that shares the clock runs side by side, so its waits do not add up', async () => {
  const clock = new VirtualClock();
  const endOf = (ms: number): Promise<number> => clock.sleep(ms).then(clock.now);
  expect(await clock.run(() => Promise.all([endOf(3_600_000), endOf(20)]))).toEqual([3_600_000, 20]);
});

test('a deadlock is an error', async () => {
  const clock = new VirtualClock();
  await expect(clock.run(() => clock.sleep(5).then(() => new Promise(() => {})))).rejects.toThrow(
    /Deadlock after 5 ms/,
  );
});

test.for([{ msMax: 10_000 }, { stepsMax: 100 }])('a wait among endless timers is an error at %o', async (bounds) => {
  const clock = new VirtualClock();
  clock.every(10, () => {});
  await expect(clock.run(() => new Promise(() => {}), bounds)).rejects.toThrow(NoEndError);
  expect(clock.now()).toBe(bounds.msMax ?? 1000);
});

test('time does not advance during work on the real event loop', async () => {
  const clock = new VirtualClock();
  clock.every(10, () => {});
  await clock.run(() => clock.outside(new Promise((resolve) => setTimeout(resolve, 5))));
  expect(clock.now()).toBe(0);
});

test('the runs of different clocks may be started together', async () => {
  const clocks = [new VirtualClock(), new VirtualClock()];
  expect(await Promise.all(clocks.map((clock, at) => clock.run(() => clock.sleep(at + 1).then(clock.now))))).toEqual([
    1, 2,
  ]);
});
