import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { readText } from './short-text.ts';
import { unicodeText } from './test/unicode-text.ts';

const text = fc.oneof(
  fc.constantFrom('', 'orders', 'orders-dlq', 'a\0b', 'größe', '订单', '🙂'),
  fc.string({ maxLength: 40 }),
  unicodeText(40),
);

test.prop([fc.array(text, { maxLength: 50 })], { numRuns: 200 })(
  'cached string decoding matches Node.js, whatever was decoded before',
  (all) => {
    for (const each of all) {
      const buffer = Buffer.from(`..${each}..`);
      const bytes = buffer.length - 4;
      expect(readText(buffer, 2, bytes)).toBe(buffer.toString('utf8', 2, 2 + bytes));
    }
  },
);

test('invalid UTF-8 is decoded as Node.js decodes it', () => {
  const buffer = Buffer.from([0x61, 0xff, 0xc3, 0x28, 0x62]);
  expect(readText(buffer, 0, 5)).toBe(buffer.toString('utf8'));
});
