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

/** Earlier releases wrote no mark, no link to the other language, and no name for the glossary's last column. */
function asEarlierRelease(markdown: string): string {
  return markdown
    .replace(`\n${MARKDOWN_MARK}\n`, '')
    .replace(/^\[(?:中文|English)\]\(.*\n\n/m, '')
    .replace(/\| (?:Meaning|含义) \|/, '|  |');
}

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

test.each(['en', 'zh'])(
  'a rebuild overwrites mqlab’s own reports, including those of earlier releases that have no marker comment (%s)',
  (language) => {
    const written = build({ questions, language });
    build({ questions, language });
    const markdown = written.filter((path) => path.endsWith('.md'));
    for (const path of markdown) put(path, asEarlierRelease(read(path)));
    expect(read('index.md')).not.toContain(MARKDOWN_MARK);
    expect(build({ questions, language })).toEqual(written);
    expect(read('index.md')).toContain(MARKDOWN_MARK);
  },
);
