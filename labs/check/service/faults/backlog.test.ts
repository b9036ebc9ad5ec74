import { expect, test } from 'vitest';
import { backlog } from './backlog.ts';
import { initialProfile, type Search } from './profile.ts';

test.for([
  [1, Infinity, 5000],
  [2, Infinity, 600],
  [25, Infinity, 600],
  [100, Infinity, 50],
  [100, 10_000, 160],
] as const)(
  'at %d ms per message and a max.poll.interval.ms of %d, the backlog has %d messages',
  ([messageMs, pollIntervalMs, size]) => {
    const rig = { settings: {}, conversation: { traits: { pollIntervalMs } } };
    const search = { rig, profile: { ...initialProfile(1000), messageMs } } as unknown as Search;
    expect(backlog.size!(search, { kind: 'backlog', point: 'start' })).toBe(size);
  },
);
