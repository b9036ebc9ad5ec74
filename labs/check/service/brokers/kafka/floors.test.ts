import { expect, test } from 'vitest';
import { CLOCK } from '../../clock.ts';
import { Offsets } from '../../rig/offsets.ts';
import { Floors } from './floors.ts';

test('a consumer may move once to the offset that it has asked for, even if it has committed more since', () => {
  const offsets = new Offsets(['orders'], 1, CLOCK);
  const at = (offset: number) => ({ topic: 'orders', partition: 0, offset });
  const floors = new Floors(offsets);
  const commit = (offset: number): void => floors.onCommit(at(offset), offsets.commit('billing', at(offset)), false);
  commit(18);
  floors.onOffsetFetch('billing', at(0));
  for (const offset of [19, 20]) commit(offset);
  expect(floors.onFetch(at(18))).toBeUndefined();
  for (const offset of [19, 20]) commit(offset);
  expect(floors.onFetch(at(18))).toBe(20);
});

test.for([
  { mayBeRetry: false, floor: 73 },
  { mayBeRetry: true, floor: undefined },
])('a lower commit leaves the floor at $floor if mayBeRetry is $mayBeRetry', ({ mayBeRetry, floor }) => {
  const offsets = new Offsets(['orders'], 1, CLOCK);
  const at = (offset: number) => ({ topic: 'orders', partition: 0, offset });
  const first = new Floors(offsets);
  for (const offset of [71, 73, 71]) first.onCommit(at(offset), offsets.commit('billing', at(offset)), mayBeRetry);
  const next = new Floors(offsets);
  next.onOffsetFetch('billing', at(0));
  expect(next.onFetch(at(71))).toBe(floor);
});
