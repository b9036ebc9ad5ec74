/** `mqlab bench diff` compares the saved results of two benchmarks, point by point. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { blocksText, hanging } from '@mqlab/core/cli/kit/blocks.ts';
import { note, say, sayJson } from '@mqlab/core/cli/kit/output.ts';
import { readJson } from '@mqlab/core/cli/kit/text-file.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { formatInstant } from '@mqlab/reports/format.ts';
import { checkReportPaths, writeReportFiles } from '@mqlab/reports/generated-files.ts';
import { commandLine } from '../common/cleanup/command-line.ts';
import { rankingSentences } from './answer.ts';
import { rankingOf } from './ranking.ts';
import { reportFiles, reportPaths } from './report.ts';
import type { BenchmarkResult, Point, Ranking } from './result.ts';
import { savedBenchmark } from './saved.ts';
import { clusterText, pointRows, rowsText, settingRows } from './tables.ts';

const SIDES = ['before', 'after'] as const;

function read(path: string): BenchmarkResult {
  const file = statSync(path, { throwIfNoEntry: false })?.isDirectory() ? join(path, 'benchmark.json') : path;
  return savedBenchmark(file, readJson('The result', file));
}

/** The points of two sweeps are matched by their labels. */
function pairsOf(before: BenchmarkResult, after: BenchmarkResult): (readonly [Point, Point])[] {
  const isSingle = before.points.length === 1 && after.points.length === 1;
  const pairs = before.points.flatMap((point) =>
    after.points.filter(({ label }) => isSingle || label === point.label).map((other) => [point, other] as const),
  );
  if (pairs.length === 0)
    throw new UsageError('The two results have no point in common. Use the same --sweep for both');
  if (pairs.some(([a, b]) => a.mode !== b.mode))
    throw new UsageError('One result is of a search, and the other of a fixed --rate');
  return pairs;
}

interface Diff {
  readonly schema: 'mqlab.benchmark-diff/1';
  readonly answer: readonly string[];
  readonly pairs: readonly { readonly before: Point; readonly after: Point; readonly ranking: Ranking }[];
  readonly notes: readonly string[];
}

function diffOf(before: BenchmarkResult, after: BenchmarkResult): Diff {
  const matched = pairsOf(before, after);
  const pairs = matched.map((pair) => {
    const points = pair.map((each, at) => ({ ...each, label: `${SIDES[at]}${each.label && ` (${each.label})`}` }));
    return { before: points[0]!, after: points[1]!, ranking: rankingOf(points), points };
  });
  const answer = pairs.flatMap(({ points, ranking }, at) =>
    rankingSentences(points, ranking).map((each) =>
      ranking.winner === null && pairs.length > 1
        ? `${matched[at]![0].label}: ${each}`
        : each[0]!.toUpperCase() + each.slice(1),
    ),
  );
  const changes = pairs.flatMap(({ before: a, after: b }) =>
    settingRows([a, b], true)
      .slice(1)
      .map(
        ([name]) =>
          `${name} changed from ${a.settings[name!] ?? 'its default'} to ${b.settings[name!] ?? 'its default'}.`,
      ),
  );
  const unmatched = [...before.points, ...after.points].filter((each) => !matched.flat().includes(each));
  const notes = [
    ...new Set(changes),
    ...after.risks.filter((each) => !before.risks.includes(each)),
    ...unmatched.map(({ label }) => `Only one result has ${label}.`),
    ...[before, after].flatMap(({ stopReason }, at) =>
      stopReason ? [`The benchmark ${SIDES[at]} stopped early, because ${stopReason}.`] : [],
    ),
    'The two benchmarks were not interleaved, so a change of the background load also shows as a difference.',
  ];
  return { schema: 'mqlab.benchmark-diff/1', answer, pairs: pairs.map(({ points: _, ...pair }) => pair), notes };
}

export function diffBenchmarks(
  paths: readonly [string, string],
  flags: { readonly out: string; readonly json?: boolean },
): void {
  const results = paths.map(read);
  const data = diffOf(results[0]!, results[1]!);
  const { answer, notes } = data;
  const points = data.pairs.flatMap(({ before, after }) => [before, after]);
  const facts = results.map(
    ({ cluster, at, generator }, side) =>
      [side === 0 ? 'Before' : 'After', `${formatInstant(at)}, ${clusterText(cluster)}, from ${generator}`] as const,
  );
  const blocks = [
    answer.map((each) => hanging('', each, 0)),
    rowsText(pointRows(points)),
    facts.map(([label, text]) => hanging(label, text, 12)),
    notes.map((each) => hanging('-', each, 2)),
  ];
  checkReportPaths(flags.out, reportPaths('benchmark-diff'));
  if (flags.json) sayJson(data);
  else say(blocksText(blocks));
  const report = {
    name: 'benchmark-diff',
    title: 'Two benchmarks',
    source: 'two saved benchmarks',
    command: commandLine('bench diff', paths),
  } as const;
  writeReportFiles(flags.out, reportFiles({ ...report, answer, points, facts, notes, data }));
  note(`Wrote ${join(flags.out, 'benchmark-diff.md')}`);
}
