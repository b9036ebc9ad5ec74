import { expect, test } from 'vitest';
import { holdThenKill } from './hold-then-kill.ts';
import type { Points } from './plugin.ts';
import { initialProfile } from './profile.ts';

const work = ['DB#1', 'DB#1+1', 'DB#1+2'].map((point) => ({ point, channel: 'DB', protocol: 'postgresql' }));

function pointsFor(service: Partial<Points>, selected = ['hang']): string[] {
  const profile = { ...initialProfile(1000), commitsPromptly: service.hasGroup === true && !service.commitsOnTimer };
  const search = { profile, rig: { routine: {}, settings: { faults: { selected } } } };
  const spots = holdThenKill.points({ work, calls: work, search, isConsumer: true, ...service } as unknown as Points);
  return spots.map(({ point, phase = holdThenKill.phase }) => `${point} ${phase}`);
}

test('a producer’s first and last request are delayed', () => {
  expect(pointsFor({ isConsumer: false })).toEqual(['DB#1 restart', 'DB#1+2 restart']);
});

test('a consumer without a group has its first request delayed, because it may save its offsets on a timer', () => {
  expect(pointsFor({ hasGroup: false })).toEqual(['DB#1 waiting']);
});

test('with auto-commit, the first request is delayed early in the search, and the last one later', () => {
  expect(pointsFor({ hasGroup: true, commitsOnTimer: true })).toEqual(['DB#1 restart', 'DB#1+2 waiting']);
});

test('with manual commits, only the last request is delayed, unless hang is not selected', () => {
  expect(pointsFor({ hasGroup: true })).toEqual(['DB#1+2 waiting']);
  expect(pointsFor({ hasGroup: true }, [])).toEqual(['DB#1 waiting', 'DB#1+2 waiting']);
});
