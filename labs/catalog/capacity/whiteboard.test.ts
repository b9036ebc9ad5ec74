/** Checks the lesson's arithmetic as a reader with a calculator does, and compares it with the planner and the guide. */
import { languages } from '@mqlab/reports/language/languages.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ParameterValues } from '../../kit/parameters/parameter.ts';
import { RunValues } from '../../kit/summary.ts';
import { valuesArbitrary } from '../../kit/test/parameter-values.ts';
import { ownFigures } from './example.ts';
import { hasRate, inputsOf, PARAMETERS } from './parameters.ts';
import { planCapacity } from './plan.ts';
import { whiteboard } from './whiteboard.ts';

function boardOf(given: ParameterValues, language: 'en' | 'zh' = 'en') {
  const inputs = inputsOf(given);
  const figures = ownFigures(planCapacity(inputs, {}), inputs, hasRate(given));
  const steps = whiteboard(new RunValues({ figures } as LabRunData, language));
  return { figures, steps: steps.map(({ lines }) => lines.map((line) => line.replaceAll('\u00a0', ' '))) };
}

function calculate(text: string): number {
  const formula = text
    .replace(/ ([KMGTP]?)B(?:\/s)?/g, (_, prefix) => `e${3 * ' KMGTP'.indexOf(prefix || ' ')}`)
    .replace(/,| s\b/g, '')
    .replaceAll('×', '*')
    .replaceAll('÷', '/');
  expect(formula).toMatch(/^[\d.e+*/() ]+$/);
  return new Function(`return ${formula}`)();
}

/** Returns the count that the line arrives at, if it has one. */
function checkLine(line: string): number | undefined {
  const [, formula, result, count] = /[:：] ?([^:：]+) = (.+?)(?:(?:, so |，取 )(.+))?$/.exec(line) ?? [];
  if (formula === undefined) return void expect(line).not.toContain('=');
  const digits = Math.max(4, result!.replace(/\D/g, '').replace(/^0+|0+$/g, '').length);
  // Half a unit of the last digit.
  const unit = 10 ** (Math.floor(Math.log10(calculate(result!))) - digits + 1);
  expect(Math.abs(calculate(formula) - calculate(result!)), line).toBeLessThanOrEqual(unit * 0.5001);
  if (count === undefined) return undefined;
  for (const each of [result!, formula]) expect(calculate(count), line).toBe(Math.ceil(calculate(each) * (1 - 1e-12)));
  return calculate(count);
}

const { users, 'messages-per-user': perUser, ingress, 'messages-per-second': perSecond, ...others } = PARAMETERS;
const loads = [{ users, 'messages-per-user': perUser }, { ingress }, { 'messages-per-second': perSecond }];
const workloads = fc.oneof(...loads.map((load) => valuesArbitrary({ ...others, ...load } as never)));

test.each(languages)('%s: every line is right, and the brokers and partitions are the planner’s', (language) => {
  const property = fc.property(workloads, (given) => {
    const { figures, steps } = boardOf(given, language);
    fc.pre(figures['plan-brokers']!.value < 1000);
    expect(steps).toHaveLength(8);
    const counts = steps.map((lines) => lines.flatMap((line) => checkLine(line) ?? []));
    const [brokers, partitions] = [steps[5]!, steps[6]!].map((lines) =>
      calculate(/([\d,]+)[.。]$/.exec(lines.at(-1)!)![1]!),
    );
    expect([brokers, partitions]).toEqual([figures['plan-brokers']!.value, figures['plan-partitions']!.value]);
    const quoted = steps[5]!
      .at(-2)!
      .match(/\d[\d,]*\d|\d/g)!
      .map(calculate);
    expect(brokers).toBe(Math.ceil(Math.max(...counts[5]!, ...quoted) / 3) * 3);
    const needed = Math.max(...counts[6]!);
    const rounded = Math.ceil(needed / brokers!) * brokers!;
    const fits = rounded * figures['plan-replicas']!.value <= brokers! * figures['plan-partitionsMax']!.value;
    expect(partitions).toBe(fits ? rounded : needed);
  });
  fc.assert(property, {
    seed: 1,
    numRuns: 100,
    examples: [[{}], [{ users: 2e7, bytes: 500, 'consumer-ms-per-record': 2 }]],
  });
});

test('the study guide has the lesson’s disk size and partitions', () => {
  const { figures, steps } = boardOf({});
  expect(steps[4]!.at(-1)).toMatch(/\(930\.8 GB \+ 19\.33 GB\) ÷ 0\.7 = 1\.357 TB$/);
  const terabytes = (figures['plan-disk']!.value / 1e12).toFixed(1);
  const slow = boardOf({ 'consumer-ms-per-record': 1 }).figures['plan-partitions']!.value;
  const { en, zh } = loadQuestions().written.find(({ id }) => id === 'how-many-machines')!.texts;
  expect([figures['plan-brokers']!.value, figures['plan-partitions']!.value]).toEqual([3, 6]);
  for (const text of ['Three brokers', `${terabytes} terabytes`, 'Six partitions', `${slow} partitions`])
    expect(en.source).toContain(text);
  for (const text of ['三台 broker', `${terabytes} TB`, '取 6 个', `${slow} 个分区`]) expect(zh.source).toContain(text);
});
