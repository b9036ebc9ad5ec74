import { expect, test } from 'vitest';
import { idIn } from './wire.ts';

test.each<[value: string, id: string, headers?: Record<string, string>]>([
  ['{"id":"r2","key":"r1","value":"r3"}', 'r2'],
  ['{"id":"audit-1","key":null,"value":"r1"}', 'audit-1'],
  ['{"id":"event-7","value":5}', 'r1', { id: 'r1' }],
  ['{"trace":"V1Xr8_Z5 r9","data":{"id":"r1"}}', 'r1'],
  ['order r12 of Mr8', 'r12'],
  ['["r1","r2"]', ''],
  ['null', ''],
])('the id in the value %s is "%s"', (value, id, headers) => {
  expect(idIn({ key: null, value, headers })).toBe(id);
});
