// The benchmark results, producer labs and run data of release a9d78c53 still open.
// core/test/upgrade/README.md describes the fixtures.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { markdownProse } from '@mqlab/reports/escape.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import { expect, test } from 'vitest';
import { directoryFor } from '../../../check/service/test/checks.ts';
import { directory, jsonLines, lab } from '../lab.ts';
import { missingFields } from './fields.ts';
import { at, copyOf, mqlab, read } from './fixtures.ts';

test('bench diff reads every point and round of a saved benchmark', (context) => {
  const saved = at('bench-a9d78c53');
  const diff = JSON.parse(mqlab(0, 'bench', 'diff', saved, saved, '--json', '--out', directoryFor(context)));
  const { pairs, schema } = read('bench-a9d78c53/diff.json');
  expect(diff).toMatchObject({ pairs, schema });
});

test('the planner accepts a saved benchmark as a measurement', () => {
  const flags = ['--ingress', '1MB/s', '--measured', at('bench-a9d78c53/benchmark.json'), '--json'];
  expect(JSON.parse(mqlab(0, 'capacity', ...flags)).brokers).toBe(3);
});

test('a new benchmark replaces the files of a saved one, and keeps its fields', (context) => {
  const out = copyOf('bench-a9d78c53', context);
  const flags = '--rate 200KB/s --duration 1s --warm-up 0s --p99 60s --set compression.type=lz4'.split(' ');
  mqlab(0, 'bench', 'run', ...flags, '--out', out);
  const [released, current] = [at('bench-a9d78c53'), out].map((each) =>
    JSON.parse(readFileSync(join(each, 'benchmark.json'), 'utf8')),
  );
  expect(current.points).toHaveLength(1);
  expect(Object.keys(current)).toEqual(expect.arrayContaining(Object.keys(released)));
});

test("a producer lab's bug is found and its fix holds, and the run replaces the lab's report", async () => {
  cpSync(at('labs-a9d78c53'), directory, { recursive: true });
  const released = read('labs-a9d78c53/verdicts.json');
  const { code, output, errors } = await lab('run p.mjs --target sim --runs 5 --out . --json');
  expect(code, output + errors).toBe(0);
  const outcomes = (rows: Record<string, unknown>[]) =>
    rows.map(({ variant, verdict, findings }) => ({ variant, verdict, findings }));
  expect(outcomes(jsonLines(output))).toEqual(outcomes(released));
  expect(missingFields(released, jsonLines(output))).toEqual([]);
});

test('the token of a producer lab replays the same history, or names its release and the search', async () => {
  cpSync(at('labs-a9d78c53'), directory, { recursive: true });
  const [{ replay, historyHash }] = read('labs-a9d78c53/verdicts.json');
  const { code, output, errors } = await lab(`${replay.replace('mqlab lab ', '')} --json`);
  if (code === 2) expect(errors).toMatch(/Release 0\.7\.0\S* printed .*again:\s+.*lab run p\.mjs/);
  else expect(jsonLines(output)).toMatchObject([{ historyHash }]);
});

test('report build renders the run data of a producer lab, with its summary and all its verdicts', (context) => {
  const out = directoryFor(context);
  const text = gunzipSync(readFileSync(at('labs-a9d78c53/acks.json.gz'))).toString();
  const { summary, verdicts }: LabRunData = JSON.parse(text);
  mkdirSync(join(out, 'data'));
  writeFileSync(join(out, 'data/acks.json'), text);
  mqlab(0, 'report', 'build', '--out', out);
  const report = (name: string) => readFileSync(join(out, name), 'utf8');
  expect(report('acks.md')).toContain(markdownProse(summary!.en.headline!));
  expect(report('acks.zh.md')).toContain(markdownProse(summary!.zh.headline!));
  expect(verdicts).toHaveLength(23);
  for (const { claim } of verdicts) expect(report('acks.evidence.md')).toContain(claim);
});
