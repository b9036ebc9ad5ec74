// Everything that a page refers to exists: links, anchors, repository paths, commands, flags and npm scripts.
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { commandsOf } from '@mqlab/core/cli/kit/command-set.ts';
import { expect, test } from 'vitest';
import { allCommands } from '../../cli/all-commands.ts';
import { FILES, MANUALS, PAGES, parse, ROOT, read } from './markdown.ts';

const exists = (path: string) => existsSync(join(ROOT, path));
const WRITTEN = PAGES.filter((path) => !path.startsWith('reports/sample/'));
const MODULE_READMES = PAGES.filter((path) => path.endsWith('/README.md') && !MANUALS.includes(path));
const FOR_MAINTAINERS = ['architecture', 'contributing', 'check-extending'].map((name) => `labs/docs/${name}.md`);
const commands = await commandsOf(allCommands);
const { scripts } = JSON.parse(read('package.json'));

const anchors = new Map<string, readonly string[]>();
const anchorsOf = (page: string) => anchors.getOrInsertComputed(page, () => parse(read(page)).anchors);

function brokenLinks(page: string, text = read(page)): string[] {
  return parse(text).links.filter((link) => {
    if (/^[a-z]+:/.test(link)) return false;
    const [file, anchor] = decodeURIComponent(link).split('#');
    const target = file === '' ? page : posix.join(posix.dirname(page), file!);
    if (!exists(target)) return true;
    return anchor !== undefined && target.endsWith('.md') && !anchorsOf(target).includes(anchor);
  });
}

/** A path in backticks starts at the repository root, or is the end of the path of a file. */
function missingPaths(text: string): string[] {
  return parse(text).spans.filter((span) => {
    if (/^(core|labs|bench|reports)\/[a-z\d][\w./-]*$/.test(span) && !/^reports\/out|NAME/.test(span)) {
      return !exists(span);
    }
    const path = /^(?:\.\.?\/)*((?:[a-z\d][a-z\d.-]*\/)*[a-z\d][a-z\d.-]*\.tsx?)$/.exec(span)?.[1];
    return path !== undefined && !FILES.some((file) => file.endsWith(`/${path}`));
  });
}

function unknownCommands(text: string): string[] {
  const { blocks, spans } = parse(text);
  const shell = blocks.filter(({ info }) => /^(sh|console)\b/.test(info));
  const lines = [...spans, ...shell.flatMap(({ content }) => content.replaceAll('\\\n', ' ').split('\n'))];
  return lines.flatMap((line) => {
    const script = /\bnpm run (?:-s )?([a-z][\w:-]*)/.exec(line)?.[1];
    if (script !== undefined && !(script in scripts)) return `npm run ${script}`;
    const unquoted = line.replace(/'[^']*'|"[^"]*"/g, 'X');
    const words = /(?:^|npx |\$ )mqlab ([a-z][^|&;#<>()]*)/.exec(unquoted)?.[1]?.trim().split(/\s+/);
    if (words === undefined || words[0] === 'help') return [];
    const path = [commands.find((each) => each.name() === words[0])];
    if (path[0] === undefined) return `mqlab ${words[0]}`;
    const own = words.slice(1, words.includes('--') ? words.indexOf('--') : undefined);
    for (const word of own) {
      const sub = path.at(-1)!.commands.find((each) => each.name() === word);
      if (sub !== undefined) path.push(sub);
    }
    if (path.length === 1 && path[0].commands.length > 0 && /^[a-z]/.test(own[0] ?? '')) {
      if (path[0].registeredArguments.length === 0) return `mqlab ${words[0]} ${own[0]}`;
    }
    const flags = ['--help', '--version', ...path.flatMap((each) => each!.options.map(({ long }) => long))];
    const used = own.flatMap((word) => /^--[a-z][\w-]*/.exec(word)?.[0] ?? []);
    return used.filter((flag) => !flags.includes(flag)).map((flag) => `mqlab ${words[0]} ${flag}`);
  });
}

/** The repository paths of a page's links to other files and directories. */
function linkedFrom(page: string, text = read(page)): string[] {
  return parse(text)
    .links.filter((link) => !/^([a-z]+:|#)/.test(link))
    .map((link) => posix.join(posix.dirname(page), link.split('#')[0]!));
}

/** A link to a directory counts, because a code host shows its README. */
function linkedModuleReadmes(page: string, text = read(page)): string[] {
  return linkedFrom(page, text)
    .flatMap((path) => [path, posix.join(path, 'README.md')])
    .filter((path) => MODULE_READMES.includes(path));
}

const problems = (pages: string[], find: (page: string) => string[]) =>
  pages.flatMap((page) => find(page).map((problem) => `${page}: ${problem}`));

test('every relative link and anchor in the Markdown pages points to an existing file or heading', () => {
  expect(problems(PAGES, brokenLinks)).toEqual([]);
});

test('every repository path in backticks in the docs exists', () => {
  expect(problems(WRITTEN, (page) => missingPaths(read(page)))).toEqual([]);
});

test('every mqlab command, flag and npm script in the docs exists', () => {
  expect(problems(WRITTEN, (page) => unknownCommands(read(page)))).toEqual([]);
});

test('the docs checks report a broken link, a missing path, and an unknown command, flag or npm script', () => {
  expect(brokenLinks('README.md', '[a](nowhere.md) [b](README.md#nothing) [c](README.md#mqlab)')).toHaveLength(2);
  expect(missingPaths('`core/nowhere` `kit/nothing.ts` `kit/lab.ts` `core/log/`')).toHaveLength(2);
  expect(
    unknownCommands('`mqlab lab run --al` `mqlab labs` `mqlab lab go` `npm run lab` `mqlab lab run --all`'),
  ).toEqual(['mqlab lab --al', 'mqlab labs', 'mqlab lab go', 'npm run lab']);
});

test.each(['core', 'bench', 'bench/common', 'bench/internal', 'bench/capacity', 'labs', 'labs/study'])(
  'the README of %s lists each of its directories',
  (parent) => {
    const children = FILES.flatMap((path) => new RegExp(`^${parent}/([^/]+)/`).exec(path)?.[1] ?? []);
    const readme = read(`${parent}/README.md`);
    const unlisted = [...new Set(children)].filter((name) => !new RegExp(`[\`(]${name}/`).test(readme));
    expect(unlisted.filter((name) => name !== 'test')).toEqual([]);
  },
);

test('every manual is reachable from both READMEs through the index', () => {
  const index = 'labs/docs/README.md';
  for (const readme of ['README.md', 'labs/docs/README.zh.md']) expect(linkedFrom(readme)).toContain(index);
  const reachable = ['README.md', index, ...linkedFrom(index)];
  expect(MANUALS.filter((page) => !reachable.includes(page))).toEqual([]);
});

test('only the pages for maintainers link to the README of a module', () => {
  const forUsers = MANUALS.filter((page) => !FOR_MAINTAINERS.includes(page));
  expect(problems(forUsers, linkedModuleReadmes)).toEqual([]);
});

test("a link to a module's README or its directory is reported, and one to the index or the root README is not", () => {
  const text = '[a](../check/README.md#invariants) [b](../../core/log/) [c](README.md) [d](../../README.md)';
  expect(linkedModuleReadmes('labs/docs/check.md', text)).toEqual(['labs/check/README.md', 'core/log/README.md']);
});

test('the environment page lists exactly the MQLAB_ variables that the code uses', () => {
  const names = (text: string) => [...new Set(text.match(/\bMQLAB_[A-Z_]+\b/g))].sort();
  const sources = FILES.filter((path) => /\.(tsx?|c?js)$/.test(path)).map(read);
  expect(names(read('labs/docs/environment.md'))).toEqual(names(sources.join('\n')));
});

test("no page refers to a question of the study guide by a number, which differs between the index and the file's name", () => {
  expect(WRITTEN.filter((page) => /\bquestions?\s\d+\b|第\s*\d+\s*题/i.test(read(page)))).toEqual([]);
});
