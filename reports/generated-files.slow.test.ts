import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { buildReports } from './build.ts';
import { MARKDOWN_MARK } from './generated-files.ts';
import { loadQuestions } from './study/load-questions.ts';
import { microRun, orderingRun } from './test/fixture.ts';

const questions = loadQuestions();
let outDir = '';
beforeEach(() => {
  outDir = mkdtempSync(join(tmpdir(), 'mqlab-generated-'));
});
afterEach(() => rmSync(outDir, { recursive: true }));

const read = (path: string): string => readFileSync(join(outDir, path), 'utf8');
const build = (options = {}): string[] =>
  buildReports({ runs: [orderingRun, microRun], runDataDir: join(outDir, 'data'), outDir, ...options });

function put(path: string, text: string): void {
  mkdirSync(dirname(join(outDir, path)), { recursive: true });
  writeFileSync(join(outDir, path), text);
}

test("building reports leaves the user's unrelated files in the output directory unchanged", () => {
  const files = {
    'README.md': '# Mine\n',
    'charts/sales.2024.svg': '<svg/>',
    'charts/ordering.sketch.svg': '<svg/>',
    'data/customers.json': '[1]',
  };
  for (const [path, text] of Object.entries(files)) put(path, text);
  build();
  build();
  for (const [path, text] of Object.entries(files)) expect(read(path)).toBe(text);
});

test.each(['index.html', 'index.md', 'ordering.md', 'charts/ordering.drain.svg', 'data/ordering.json'])(
  "the user's %s is not overwritten, also after an earlier build",
  (path) => {
    const mine = '# My notes\n\nWhat I found out about ordering.\n';
    put(path, mine);
    expect(build).toThrow(`Refusing to overwrite ${join(outDir, path)}: not written by mqlab`);
    expect(existsSync(join(outDir, 'bench-micro.md'))).toBe(false);
    rmSync(join(outDir, path));
    build();
    put(path, mine);
    expect(build).toThrow('Refusing to overwrite');
    expect(read(path)).toBe(mine);
  },
);

test('if the user’s index.html blocks the report, the build throws but still saves the JSON results', () => {
  put('index.html', '<h1>My site</h1>');
  expect(build).toThrow('The results are saved');
  expect(readdirSync(join(outDir, 'data')).sort()).toEqual(['bench-micro.json', 'ordering.json']);
});

test.each(['en', 'zh'])('a rebuild overwrites mqlab’s own reports (%s)', (language) => {
  const written = build({ questions, language });
  put('index.md', `# Outdated\n\n${MARKDOWN_MARK}\n`);
  expect(build({ questions, language })).toEqual(written);
  expect(read('index.md')).not.toContain('Outdated');
});

test.each<[string, string, (generated: string) => string]>([
  ['a report without its mark', 'ordering.md', (text) => text.replace(MARKDOWN_MARK, '')],
  ['a report with notes at its end', 'ordering.md', (text) => `${text}\nMy notes.\n`],
  ['a file that quotes a result', 'data/ordering.json', (text) => `{ "before": ${text} }`],
])('%s is not overwritten', (_, path, edit) => {
  build();
  const mine = edit(read(path));
  put(path, mine);
  expect(build).toThrow('Refusing to overwrite');
  expect(read(path)).toBe(mine);
});
