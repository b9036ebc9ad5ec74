import { fc, test } from '@fast-check/vitest';
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { expect } from 'vitest';
import { DAMAGES } from '../plans/plan.ts';
import { tear } from './torn-write.ts';

const random = new SimRandom(1, 'garbage');

test.prop([fc.uint8Array(), fc.uint8Array(), fc.constantFrom(...DAMAGES), fc.nat(100)])(
  'a power failure keeps the fsynced bytes, and never makes a file longer',
  (durable, tail, power, percent) => {
    const left = tear(Buffer.from(durable), Buffer.concat([durable, tail]), { power, percent }, random);
    expect([...left.subarray(0, durable.length)]).toEqual([...durable]);
    expect(left.length).toBeLessThanOrEqual(durable.length + tail.length);
  },
);

test.each(DAMAGES)('the damage "%s" changes an unflushed record in any encoding', (power) => {
  for (const encoding of ['utf8', 'base64', 'hex'] as const) {
    const written = Buffer.from(Buffer.from('19 m1-abcdefghijklmnop\n').toString(encoding));
    expect(tear(Buffer.alloc(0), written, { power }, random)).not.toEqual(written);
  }
});
