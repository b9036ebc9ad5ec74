/** The part of `npm run test:platforms` that is too long for CI. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { installFor, onArm64, underWine, WINDOWS } from './test/systems.ts';
import { outputOf, useSystem } from './test/use-system.ts';

vi.setConfig({ testTimeout: 1_200_000 });

describe('under Wine', () => {
  const system = useSystem(underWine);

  test('the four main labs have the expected verdicts', async (context) => {
    const run = system(context).mqlab('lab', 'run', 'dedup', 'ordering', 'backlog', 'capacity', '--brief');
    expect(await outputOf(run)).toMatch(/^\d+ verdicts .*: all as expected/m);
  });

  test("the manual's sweep has the same results as on Linux", async (context) => {
    const flags = ['--set', 'keys=5000', '--set', 'produce-rate=0', '--sweep', 'hot-key=0,10%,50%'];
    const output = await outputOf(system(context).mqlab('lab', 'run', 'backlog', ...flags));
    const manual = readFileSync(join(import.meta.dirname, '../../docs/experiments.md'), 'utf8');
    expect(output).toContain(/^hot-key {2}drain time[^`]+/m.exec(manual)![0]);
  });

  test("an exercise's starter fails, and its solution passes", async (context) => {
    const { app, mqlab } = system(context);
    const started = await outputOf(mqlab('exercise', 'start', 'early-commit', 'my shipping', '--language', 'node'));
    expect(started).toContain('exercise check "my shipping"');
    // Wine would need the machine's registry settings.
    expect(await installFor(WINDOWS, join(app, 'my shipping'), [])).toBeUndefined();
    expect(await outputOf(mqlab('exercise', 'check', 'my shipping', '--json'), 1)).toContain('"kind":"lost"');
    await outputOf(mqlab('exercise', 'solution', 'my shipping'));
    expect(await outputOf(mqlab('exercise', 'check', 'my shipping', '--json'))).toContain('"verdict":"pass"');
  });

  test("the course's starter fails the first stage, and its solution passes", async (context) => {
    const { mqlab } = system(context);
    await outputOf(mqlab('course', 'start', 'my queue', '--language', 'node'));
    expect(await outputOf(mqlab('course', 'check', 'my queue', '--json'), 1)).toContain('"verdict":"fail"');
    await outputOf(mqlab('course', 'solution', 'my queue'));
    const solved = await outputOf(mqlab('course', 'check', 'my queue\\solutions\\stage-1', '--json'));
    expect(solved).toContain('"verdict":"pass"');
  });
});

describe('on arm64', () => {
  const system = useSystem(onArm64);

  test('the ordering lab has the expected verdicts, without the addon that needs a newer processor', async (context) => {
    const output = await outputOf(system(context).mqlab('lab', 'run', 'ordering', '--brief'));
    expect(output).toContain('all as expected');
    expect(output).toContain('addons did not load (snappy)');
  });
});
