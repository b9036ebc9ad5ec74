import { expect, test } from 'vitest';
import { en, joined } from './bilingual.ts';
import type { Bilingual } from './languages.ts';

test('a text takes each part in its own language, and separates Chinese from Latin characters', () => {
  const zones = en`${3} zones`.zh`${3}个可用区`;
  expect(en`${'MSK'} needs ${zones}${false}${null}.`.zh`${'MSK'}要求${zones}${false}${null}。`).toEqual({
    en: 'MSK needs 3 zones.',
    zh: 'MSK 要求 3 个可用区。',
  });
  expect(joined([zones, false, 0, 'TLS'], ' or ')).toEqual({ en: '3 zones or 0 or TLS', zh: '3 个可用区或 0 或 TLS' });
  // @ts-expect-error The Chinese half is missing.
  en`3 zones` satisfies Bilingual;
});
