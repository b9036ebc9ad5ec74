import { expect, test } from 'vitest';
import { productionWorkloads } from '../workload.ts';
import { floorsOf } from './floors.ts';

const steps = { checksum: 1, write: 2, encrypt: 4, decrypt: 8, sendfile: 16, sendByCopy: 32, receive: 64 };
const floors = (name: string, logRatio: number, decompress = 0) =>
  floorsOf(productionWorkloads().find((each) => each.name === name)!, logRatio, steps, { sink: 3, decompress }).map(
    ({ metric, steps }) => [metric, steps],
  );

test('floorsOf() computes the minimum CPU time per GB from the cost of each I/O step, the replica count and the compression ratio', () => {
  expect(floors('json', 1)).toEqual([
    ['produce CPU time per GB', { 'null sink': 3, checksum: 1, write: 2 }],
    ['drain CPU time per GB', { send: 16 }],
  ]);
  expect(floors('replicated', 1)).toEqual([
    ['produce CPU time per GB', { 'null sink': 3, checksum: 3, write: 6, send: 32, receive: 128 }],
  ]);
  expect(floors('tls', 1)[1]).toEqual(['drain CPU time per GB', { send: 32, encrypt: 4 }]);
  expect(floors('all-together', 0.25, 5)).toEqual([
    [
      'produce and consume CPU time per GB',
      { 'null sink': 3, decompress: 5, checksum: 0.75, write: 1.5, send: 24, receive: 32, encrypt: 3, decrypt: 6 },
    ],
  ]);
});
