import { expect, test } from 'vitest';
import { importsOf, isTest, sourceFiles, targetOf } from './source-files.ts';

/** The modules of these directories (their subdirectories and files) have no import cycles, including type imports. */
const DIRECTORIES = [
  'core/broker',
  'core/cli',
  'bench',
  'bench/common',
  'reports',
  'labs',
  'labs/study',
  'labs/kit',
  'labs/check/service',
];

type Arrows = ReadonlyMap<string, ReadonlySet<string>>;

function modulesOf(directory: string): Arrows {
  const moduleOf = (path: string): string => path.slice(directory.length + 1).split('/')[0]!;
  const arrows = new Map<string, Set<string>>();
  for (const file of sourceFiles()) {
    if (!file.path.startsWith(`${directory}/`) || isTest(file.path) || /testing/.test(file.path)) continue;
    const from = moduleOf(file.path);
    for (const specifier of importsOf(file)) {
      const target = targetOf(file, specifier);
      if (target === null || !target.startsWith(`${directory}/`) || moduleOf(target) === from) continue;
      arrows.set(from, (arrows.get(from) ?? new Set()).add(moduleOf(target)));
    }
  }
  return arrows;
}

/** Repeatedly removes the modules without imports. The rest are in a cycle or depend on one. */
function cyclic(arrows: Arrows): string[] {
  const left = new Map([...arrows].map(([module, known]) => [module, new Set(known)]));
  for (let isChanged = true; isChanged;) {
    isChanged = false;
    for (const [module, known] of left) {
      for (const each of known) if (!left.has(each)) known.delete(each);
      if (known.size === 0) isChanged = left.delete(module);
    }
  }
  return [...left].map(([module, known]) => `${module} → ${[...known].join(', ')}`);
}

test.each(DIRECTORIES)('the modules of %s have no import cycle', (directory) => {
  expect(cyclic(modulesOf(directory))).toEqual([]);
});

test('the module cycle detector reports the modules that are in a cycle or depend on one', () => {
  const arrows = new Map([
    ['a', new Set(['b'])],
    ['b', new Set(['c'])],
    ['c', new Set(['b', 'd'])],
  ]);
  expect(cyclic(arrows)).toEqual(['a → b', 'b → c', 'c → b']);
});
