import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { visible, visibleName } from '../../support/visible.ts';
import { widthOf } from '../../support/wrap.ts';
import { table } from './table.ts';
import { readJson, readProperties } from './text-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'mqlab-text-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('text file encodings', () => {
  const SETTINGS = '# Größe\nlog.dirs=./kl-ü\r\nretention.ms : 5000\n';
  const saved: Readonly<Record<string, Buffer>> = {
    'ASCII with escapes, and a comment in UTF-8': Buffer.from(SETTINGS.replace('ü', '\\u00fc')),
    'UTF-8 with a byte order mark': Buffer.from(`\ufeff${SETTINGS}`),
    'UTF-16LE': Buffer.from(`\ufeff${SETTINGS}`, 'utf16le'),
    'UTF-16BE': Buffer.from(`\ufeff${SETTINGS}`, 'utf16le').swap16(),
    'Latin-1': Buffer.from(SETTINGS, 'latin1'),
  };
  test.each(Object.entries(saved))('a properties file encoded as %s is read correctly', (name, bytes) => {
    const path = join(directory, name);
    writeFileSync(path, bytes);
    expect(Object.fromEntries(readProperties('--config', path))).toEqual({
      'log.dirs': './kl-ü',
      'retention.ms': '5000',
    });
  });

  test.each([
    ['a setting in UTF-8', Buffer.from(SETTINGS), 'line 2 is in UTF-8, but a properties file is in ISO 8859-1'],
    ['UTF-16 without a byte order mark', Buffer.from(SETTINGS, 'utf16le'), 'line 1 contains a NUL byte'],
  ])('a properties file with %s is rejected, and not garbled', (name, bytes, reason) => {
    const path = join(directory, name);
    writeFileSync(path, bytes);
    expect(() => readProperties('--config', path)).toThrow(`--config ${path}: ${reason}`);
  });

  test('invalid UTF-8 is rejected with its flag, its file and its line', () => {
    const path = join(directory, 'mixed');
    writeFileSync(path, Buffer.concat([Buffer.from('[\n"ü",\n"'), Buffer.from('ü"]', 'latin1')]));
    expect(() => readJson('--file', path)).toThrow(`--file ${path}: line 3 is not UTF-8. Save the file as UTF-8`);
  });
});

test('control and bidirectional characters are escaped, and letters of all languages are kept', () => {
  expect(visible('a\x1b[31mb\rc\u202ed\u009b')).toBe('a\\x1b[31mb\\rc\\u202ed\\x9b');
  expect(visibleName('a\tb\nc')).toBe('a\\tb\\nc');
  expect(visible('订单 é مرحبا 👩‍🚀 \ud800')).toBe('订单 é مرحبا 👩‍🚀 \\ud800');
  expect(widthOf('订单a')).toBe(5);
  expect(
    table(
      ['GROUP', 'LAG'],
      [
        ['订单', 1],
        ['g\x1b', null],
      ],
    ),
  ).toBe('GROUP  LAG\n订单     1\ng\\x1b    -');
});
