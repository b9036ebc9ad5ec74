/** The order of the output of `mqlab lab run` for one lab. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { LabRunner } from '../kit/engine/lab-runner.ts';
import { judgeMeasured } from '../kit/figures.ts';
import type { LabFigures } from '../kit/lab.ts';
import type { RunFlags } from './lab-flags.ts';
import { runAndReport } from './lab-run.ts';

const printed = vi.hoisted((): string[] => []);
const MEASURING = '(measuring)';

vi.mock('@mqlab/core/cli/kit/output.ts', () => ({ say: (text: string) => printed.push(text), note: () => {} }));
vi.mock('./write-reports.ts', () => ({ checkReportDirectory: async () => {}, writeReports: async () => [] }));
afterEach(() => vi.restoreAllMocks());

/** Runs the toy lab under the name of a lab that has a lesson, with one measured claim. */
async function outputOf(flags: Partial<RunFlags>): Promise<string[]> {
  printed.length = 0;
  vi.spyOn(console, 'log').mockImplementation((line) => printed.push(line));
  const figures = async (): Promise<LabFigures> => {
    printed.push(MEASURING);
    const judge = () => ({ verdict: 'confirmed', scope: 'for a toy' }) as const;
    return { figures: {}, verdicts: judgeMeasured([{ claim: 'C66', expected: ['confirmed'], judge }], null, 'sim') };
  };
  const module = new URL('../kit/test/toy-lab.ts', import.meta.url).href;
  const open = LabRunner.open;
  vi.spyOn(LabRunner, 'open').mockImplementation(async (name, settings) => {
    const runner = await open(name, { ...settings, module });
    return Object.assign(runner, { lab: { ...runner.lab, name, figures } });
  });
  const out = mkdtempSync(join(tmpdir(), 'mqlab-lab-run-'));
  try {
    expect(await runAndReport(['dedup'], { profile: 'quick', target: ['sim'], runs: '20', out, ...flags })).toBe(0);
  } finally {
    rmSync(out, { recursive: true });
  }
  return printed;
}

test('mqlab lab run prints the scenario verdicts and the takeaway before it starts the benchmarks', async () => {
  expect(await outputOf({})).toEqual([
    expect.stringMatching(/^dedup: .*\n\nFailures reproduced\n.*\n\nNo violation found\n.*\n$/),
    expect.stringMatching(/^Trap: An id in Redis/),
    MEASURING,
    expect.stringMatching(/^Measured claims\n.*C66 confirmed/),
    expect.stringMatching(/^3 verdicts in \d+ s: all as expected/),
    expect.stringContaining('dedup.md'),
  ]);
});

test('mqlab lab run --json prints one JSON line per verdict, and nothing else', async () => {
  const lines = await outputOf({ json: true });
  const verdicts = lines.map((line) => (line === MEASURING ? line : JSON.parse(line).verdict));
  expect(verdicts).toEqual(['violated', 'holds', MEASURING, 'measured']);
});

test('mqlab lab run --lang zh prints its results in Chinese, and names the Chinese report', async () => {
  expect(await outputOf({ lang: 'zh' })).toEqual([
    expect.stringMatching(/^dedup：.*\n\n已复现的故障\n.*漏处理\n\n未发现问题\n/),
    expect.stringMatching(/^易错点：/),
    MEASURING,
    expect.stringMatching(/^实测的说法\n.*C66 成立/),
    expect.stringMatching(/^共 3 项结论.*全部符合预期/),
    expect.stringContaining('dedup.zh.md'),
  ]);
  await expect(outputOf({ lang: 'fr' })).rejects.toThrow(/--lang.*en.*zh/);
});

test('mqlab lab run --brief prints one finding per lab, the total and how to open the reports', async () => {
  vi.stubEnv('npm_command', 'start');
  vi.stubEnv(
    'npm_lifecycle_script',
    JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')).scripts.start,
  );
  expect(await outputOf({ brief: true }).finally(() => vi.unstubAllEnvs())).toEqual([
    MEASURING,
    'dedup: failures reproduced: 1, scenarios that held: 1, measured claims: 1',
    '',
    expect.stringMatching(/^3 verdicts in \d+ s: all as expected/),
    expect.stringMatching(/index\.html, or run npx mqlab report serve$/),
  ]);
});
