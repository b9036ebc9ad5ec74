// core/client/admin/lag.ts is the only calculation of the lag of a user's group.
// @usesEveryFile
import { expect, test } from 'vitest';
import { importsOf, isTest, type SourceFile, sourceFiles, targetOf } from './source-files.ts';

const LAG = 'core/client/admin/lag.ts';
/** The modules that may do their own arithmetic, by the start of their paths. */
const ALLOWED = {
  'the admin client and the broker': 'core/client/ core/broker/ core/groups/ core/log/ core/protocol/',
  'groups that mqlab has created': 'bench/engine/ labs/catalog/ labs/kit/drivers/ labs/study/playground/',
  "another tool's output, which has no log start offset": 'bench/backlog/history/',
  'readers that compute no lag':
    'bench/capacity/input/live-cluster.ts core/cli/commands/groups.ts labs/kit/monitor/cluster-reader.ts',
};

const READS_COMMITS = /\.list(Consumer|Share)?GroupOffsets(Each)?\(/;
/** An end offset, minus an expression that names a commit or a position. */
const SUBTRACTS =
  /\b\w*(end|endOffset|highWatermark|latest)s?\b(\[\w+\]|\.get\(.*?\))?!? - [^;,\n]*(?<![\w-])(committed|position)/i;

function bypassesIn(files: readonly SourceFile[]): string[] {
  const allowed = Object.values(ALLOWED).flatMap((paths) => paths.split(' '));
  return files.flatMap((file) => {
    if (isTest(file.path) || allowed.some((start) => file.path.startsWith(start))) return [];
    const usesLag = importsOf(file).some((specifier) => targetOf(file, specifier) === LAG);
    return SUBTRACTS.test(file.text) || (READS_COMMITS.test(file.text) && !usesLag) ? file.path : [];
  });
}

test("a module that reads a group's offsets uses the shared lag calculation, and none subtracts them itself", () => {
  expect(bypassesIn(sourceFiles())).toEqual([]);
});

test('the check for lag calculations flags a new reader of commits, and a subtraction beside the shared one', () => {
  const shared = "import { lagOf } from '@mqlab/core/client/admin/lag.ts';";
  const files = Object.entries({
    'labs/cli/reader.ts': 'const found = await admin.listConsumerGroupOffsets(group);',
    'labs/cli/shared.ts': `${shared} lagOf(await admin.listConsumerGroupOffsets(group));`,
    'labs/console/own.ts': `${shared} const lag = Math.max(0, end - Math.max(position, start));`,
    'bench/backlog/live/own.ts': 'const lag = last.ends[at]! - last.committed[at]!;',
  }).map(([path, text]) => ({ path, text }));
  expect(bypassesIn(files)).toEqual(['labs/cli/reader.ts', 'labs/console/own.ts', 'bench/backlog/live/own.ts']);
});
