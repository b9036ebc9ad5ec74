import { expect, onTestFinished, test } from 'vitest';
import { SHORT_WAITS } from '../../test/simulation/pairs.ts';
import { charge, chargeAgain, consuming, type Handler } from '../../test/simulation/parts.ts';
import { simulate } from '../../test/simulation/simulate.ts';
import type { CheckProgress, ServiceCheck } from '../options.ts';
import { HistoryCollector } from '../saved/collector.ts';
import { judgeAgain } from '../saved/judge-again.ts';
import { reportFiles } from './report.ts';
import { summaryLines } from './summary.ts';
import { inUserWords } from './user-words.ts';

const QUICK: ServiceCheck = { profile: 'quick' };
const STUB: ServiceCheck = { dependencies: {}, effectsHttp: true, faults: ['kill-after'] };
const pay: Handler = (service, { id }) => service.http.post('/payments', id);

async function check(handle: Handler, options: ServiceCheck, consumer?: Parameters<typeof consuming>[1]) {
  const [collector, progress] = [new HistoryCollector(), [] as CheckProgress[]];
  const onProgress = (each: CheckProgress) => progress.push(each);
  const result = await simulate(consuming(handle, consumer), { ...SHORT_WAITS, ...options, onProgress }, { collector });
  const saved = collector.saved(result.reason);
  const shown = inUserWords(result, saved.summary!.stubNames);
  const print = (isVerbose = false) => summaryLines(shown, 'mqlab-reports/check.html', isVerbose).join('\n');
  return { result, saved, progress, print, files: reportFiles(shown, 'check') };
}

test('a pass fits 24 lines of 80 columns, and the lists are in the report and behind --verbose', async () => {
  const { result, print, files } = await check(charge, QUICK);
  const { columns } = process.stdout;
  onTestFinished(() => void Object.assign(process.stdout, { columns }));
  process.stdout.columns = 80;
  expect(print()).toMatch(/^PASS.*\nGap .*\nLimits .*among overlapping\s+faults.*\nReport .*--verbose/s);
  expect(print().split('\n').length).toBeLessThanOrEqual(24);
  expect(print()).not.toMatch(/.{81}|zombie/);
  for (const text of [print(true), files.get('check.md')!]) {
    for (const { kind } of result.runs) expect(text).toContain(kind);
    expect(text).toMatch(/insert into charges/i);
    expect(text).not.toMatch(/DB\\?#/);
  }
  const counts = /Left out by.*?\n\n/s.exec(print(true))![0].match(/^ +\d+/gm)!;
  expect(print()).toContain(`left out ${counts.reduce((sum, each) => sum + Number(each), 0)} faults`);
});

test('a failure fits 40 lines with its story', async () => {
  const { print, files } = await check(chargeAgain, QUICK);
  expect(print()).toMatch(/^FAIL.*\nFix .*\nWhat happened.*\nReplay /s);
  expect(print().split('\n').length).toBeLessThanOrEqual(40);
  for (const text of [print(true), files.get('check.md')]) expect(text).toContain('{ kind: duplicated');
});

test('several findings share one story, and a second kind of fault that lost messages is named', async () => {
  const swallow: Handler = (service, order) => chargeAgain(service, order).catch(() => {});
  const { result, print } = await check(swallow, {
    all: true,
    faults: ['kill-after', 'dependency-error', 'server-error', 'outage'],
  });
  expect(print().match(/^What happened/gm)).toHaveLength(1);
  expect(print().match(/^Replay/gm)).toHaveLength(result.violations.length);
  expect(print(true).match(/^What happened/gm)).toHaveLength(result.violations.length);
  expect(print()).toContain('It also lost messages under');
  expect(print().split('\n').length).toBeLessThanOrEqual(50);
});

test('a pass with a warning fits 24 lines', async () => {
  const { print } = await check(charge, QUICK, { offsetReset: 'latest' });
  expect(print()).toMatch(/^PASS.*\nWarning offset-reset/s);
  expect(print().split('\n').length).toBeLessThanOrEqual(24);
});

test('an unaccounted write is announced once, before the first fault has ended', async () => {
  const sometimes: Handler = async (service, order) => {
    await charge(service, order);
    if (/[048]$/.test(order.id)) await pay(service, order, undefined);
  };
  const { print, progress } = await check(sometimes, { faults: ['kill-after'] });
  expect(print()).toMatch(/^INCONCLUSIVE.*\nUnaccounted +POST \/payments/s);
  expect(print().split('\n').length).toBeLessThanOrEqual(24);
  expect(progress.filter(({ notice }) => notice)).toMatchObject([
    { tried: 0, notice: expect.stringContaining("--ignore 'POST /payments'") },
  ]);
});

test('people see the variable of the stub, and JSON keeps its fixed names', async () => {
  const { result, print, files, progress, saved } = await check(pay, STUB);
  expect(result.violations).toMatchObject([{ effect: 'http', fault: 'kill-after@downstream#1' }]);
  const lines = progress.map(({ text, finding }) => finding?.text ?? text).join('\n');
  for (const text of [print(true), lines, files.get('check-duplicated.svg')]) {
    expect(text).toContain('DOWNSTREAM_URL');
    expect(text).not.toMatch(/downstream|http(?!:)/);
  }
  expect(judgeAgain(saved, 'en', { expect: ['DOWNSTREAM_URL=at-least-once'] }).violations).toEqual([]);
});

test.for(['http', 'DOWNSTREAM_URL'])('expect, accept and ignore take the name %s', async (effect) => {
  const accept = [{ kind: 'duplicated', effect, reason: 'Known' }] as const;
  for (const more of [{ expect: [`${effect}=at-least-once`] }, { accept }])
    expect((await check(pay, { ...STUB, ...more })).result.verdict).toBe('pass');
  await expect(check(pay, { ...STUB, ignore: [effect] })).rejects.toThrow('leaves no effect');
});

test('a short pass says which kind in --faults did not apply', async () => {
  const { print } = await check(charge, { faults: ['duplicate', 'concurrent'] });
  expect(print()).toMatch(/had only a producer's duplicate.*\nNot tried +concurrent callers/s);
  expect(print()).not.toContain('zombie');
});
