// Every behavior listed in `../behaviours/README.md` has a test, and every tested behavior is listed. A test title starts
// with the ids of its behaviors, such as `W12`. Each known bug of other brokers also has a test.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const core = fileURLToPath(new URL('../..', import.meta.url));
const DIRECTORIES = ['broker', 'groups', 'transactions', 'test/behaviours', 'test/bad-input', 'test/foreign'];

const BUGS: readonly [bug: string, title: RegExp][] = [
  ['no auto-create', /^W9 auto-create/],
  ['panic on APPEND and SUBTRACT', /^W55 .*APPEND, SUBTRACT/],
  ['a fetch from the middle of a batch skipped it', /^W35 /],
  ['null keys accepted on compacted topics', /^W19 /],
  ['ListOffsets by time wrong', /^W41 .*at or after a time/],
  ['CreatePartitions with an empty result', /^W12 CreatePartitions/],
  ['metadata of commits lost', /^W44 commits come back exactly/],
  ['DescribeConfigs without defaults', /^W54 null asks for all with defaults/],
  ['transaction timeout not checked', /^W26 .*bounds the timeout/],
  ['aborted records visible to read_committed', /^W38 read_committed/],
  ['storms of UNKNOWN_MEMBER_ID', /^W47 many members at once/],
  ['max.message.bytes not enforced', /^W21 /],
];

function titles(): string[] {
  const found: string[] = [];
  for (const directory of DIRECTORIES) {
    for (const name of readdirSync(join(core, directory), { recursive: true, encoding: 'utf8' })) {
      if (!name.endsWith('.test.ts')) continue;
      const source = readFileSync(join(core, directory, name), 'utf8');
      for (const [, title] of source.matchAll(/['"`](W\d+ [^\n]*?)['"`],? *[(\n{a]/g)) found.push(title!);
    }
  }
  return found;
}

const list = readFileSync(join(core, 'test/behaviours/README.md'), 'utf8');
const listed = [...list.matchAll(/^\| (W\d+) \| /gm)].map(([, id]) => id!);
const named = new Set(titles().flatMap((title) => /^(W\d+ )+/.exec(title)![0].trim().split(' ')));

test('every behaviour of the list has a test by its id', () => {
  expect(new Set(listed).size).toBe(listed.length);
  expect(listed.filter((id) => !named.has(id))).toEqual([]);
});

test('every behaviour that a test names is in the list', () => {
  expect([...named].filter((id) => !listed.includes(id))).toEqual([]);
});

test('every bug that other brokers had has its test', () => {
  const all = titles();
  expect(BUGS.filter(([, title]) => !all.some((each) => title.test(each))).map(([bug]) => bug)).toEqual([]);
});
