import { expect, test } from 'vitest';
import { visitOf } from './visit.ts';

function gapsOf({ isIsolated = false, isHidden = false }, blocked?: []): string[] {
  const rig = {
    settings: { dependencies: [] },
    machine: { isolation: isIsolated ? {} : undefined },
    existingData: { watched: [], namedGaps: [] },
    direct: { addresses: [], isHidden },
  };
  return [...visitOf(rig as never, blocked).gaps.values()];
}

test('the result says when mqlab could not see the connections of the service', () => {
  expect(gapsOf({ isHidden: true })).toEqual([expect.stringContaining('hides the connections')]);
  expect(gapsOf({ isIsolated: true })).toEqual([expect.stringContaining('could not list the connections')]);
});

test('it has no such gap if the connections are visible, or if isolation has listed the blocked ones', () => {
  expect(gapsOf({})).toEqual([]);
  expect(gapsOf({ isIsolated: true, isHidden: true }, [])).toEqual([]);
});
