import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Corpus } from './corpus.ts';
import { SERVICES } from './services.ts';

const CHECK_MS_MAX = 20 * 60_000;
const enabled = process.env.MQLAB_CHECK_CORPUS === '1';
if (!enabled) console.warn('skipped: checking the corpus takes many minutes. Set MQLAB_CHECK_CORPUS=1 to run it');

test('the table lists every program, with the verdict that its head comment states', () => {
  const sources = SERVICES.map(({ language, command: [program], expected }) => {
    const isJava = language === 'java' || language === 'spring';
    const file = isJava ? `${program.split('.').at(-1)}.java` : language === 'go' ? `${program}/main.go` : program;
    const path = join(import.meta.dirname, language, file);
    expect(readFileSync(path, 'utf8'), path).toContain(expected === 'pass' ? 'Correct: ' : 'Bug: ');
    return path;
  });
  const programs = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(py|mjs|go|java)$/.test(path) && !path.endsWith('Clients.java'))
    .map((path) => join(import.meta.dirname, path));
  expect(sources.toSorted()).toEqual(programs.toSorted());
});

describe.skipIf(!enabled)('mqlab check', () => {
  let directory: string;
  let corpus: Corpus;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'mqlab-corpus-'));
    corpus = new Corpus(directory);
  });
  afterAll(async () => {
    await corpus.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test.for(SERVICES)('$name: $expected', { timeout: CHECK_MS_MAX }, async (service, { skip }) => {
    const result = await corpus.check(service);
    if ('missing' in result) return skip(result.missing);
    expect(result.asExpected, readFileSync(result.log, 'utf8')).toBe(true);
  });
});
