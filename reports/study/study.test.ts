/** Tests the parsing and validation of questions. `labs/questions/questions.test.ts` validates the real ones. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { renderReports } from '../build.ts';
import { orderingRun } from '../test/fixture.ts';
import { questionProblems } from './check-question.ts';
import { countWords } from './count-words.ts';
import { loadQuestions, type Question } from './load-questions.ts';

const folder = mkdtempSync(join(tmpdir(), 'mqlab-questions-'));
afterAll(() => rmSync(folder, { recursive: true }));
const runs = new Map([['ordering', orderingRun]]);

const followUp = (n: number): string => `### And then, ${'I'.repeat(n)}?\n\nThat as well.\n`;
const english = `# How do you keep order?

## answer

One key, one partition, one worker.

## verdict

{{verdict:ordering/C74}}: threads.

## people say

> “Use more threads.”

{{verdict:ordering/C74}}. They overtake each other.

## break

{{story:ordering/order}}

## fix

A queue for each key.

## code

### before

{{code:ordering/before}}

{{java:before}}

### after

{{code:ordering/before}}

{{java:before}}

## next

${[1, 2, 3, 4, 5].map(followUp).join('\n')}
## cost

- One: {{figure:ordering/throughput.after}}.
- Two.
- Three.

{{chart:ordering/drain}}

## wanted

That you know where order ends.
`;

function question(change: (text: string) => string = (text) => text, zh?: (text: string) => string): Question {
  const name = '01-order';
  mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(
    join(folder, 'contents.json'),
    JSON.stringify([
      { name, group: 'first' },
      { name: '02-later', group: 'depth' },
    ]),
  );
  writeFileSync(join(folder, name, 'text.en.md'), change(english));
  writeFileSync(join(folder, name, 'text.zh.md'), (zh ?? change)(english));
  writeFileSync(join(folder, name, 'Order.java'), '// #excerpt before\nvoid run() {}\n// #end\n');
  return loadQuestions(folder).written[0]!;
}

const problemsOf = (...args: Parameters<typeof question>): string[] => questionProblems(question(...args), runs);
const inEnglish = (problems: readonly string[]): string =>
  problems.filter((each) => each.includes('text.en.md: ')).join('\n');

test('a whole text has no problems but the words of its charts in the other language', () => {
  const problems = problemsOf();
  expect(inEnglish(problems)).toBe('');
  expect(problems.join('\n')).toContain('has labels that are not translated in "## labels"');
});

test('a question without its texts is a gap, and the reports are made all the same', () => {
  question();
  const questions = loadQuestions(folder);
  expect(questions.gaps).toEqual(['02-later: text.en.md, text.zh.md']);
  const said: string[] = [];
  const files = renderReports([orderingRun], { questions, onProblem: (problem) => said.push(problem) });
  expect(said).toContain('not written yet: 02-later: text.en.md, text.zh.md');
  expect(files.get('01-order.md')).toMatch(/^# How do you keep order\?\n\nOne key/);
  expect(files.has('02-later.md')).toBe(false);
});

test.each([
  ['{{figure:ordering/throughput.after}}', '{{figure:ordering/nope}}', 'no figure named "nope"; allowed: '],
  ['{{story:ordering/order}}', '{{story:ordering/nope}}', 'no story named "nope"; allowed: order'],
  ['{{java:before}}', '{{java:nope}}', 'no Java excerpt named "nope"'],
  ['{{verdict:ordering/C74}}', '{{verdict:ordering/C01}}', 'no claim named "C01"'],
  ['One key', '17 keys', 'hard-coded number'],
  ['## wanted', '## wished', 'unknown section "wished"'],
  ['That you know where order ends.', '', 'section "wanted" is empty'],
  ['- Three.', '', 'has 2 list items'],
  [followUp(5), '', 'has 4 follow-ups'],
  ['> “Use more threads.”', 'Use more threads.', 'must start with a quote'],
  ['one worker.', `one worker. ${'And more. '.repeat(40)}`, 'at most 75'],
])('%s → %s: %s', (from, to, problem) => {
  expect(inEnglish(problemsOf((text) => text.replace(from, to)))).toContain(problem);
});

test('what one language asks for and the other does not is a problem of the other', () => {
  const problems = problemsOf(undefined, (text) =>
    text.replace('{{chart:ordering/drain}}', '').replace(followUp(5), ''),
  );
  expect(problems).toContain('01-order/text.zh.md: {{chart:ordering/drain}} is missing; 01-order/text.en.md has it');
  expect(problems).toContain('01-order/text.zh.md: 4 follow-ups; 01-order/text.en.md has 5');
});

test('the fix section is also accepted and returned under its old name', () => {
  const old = question((text) => text.replace('## fix', '## cure'));
  expect(inEnglish(questionProblems(old, runs))).toBe('');
  for (const { texts } of [old, question()]) {
    const parts: ReadonlyMap<string, { lines: unknown }> = texts.en.parts;
    for (const name of ['fix', 'cure'])
      expect(JSON.stringify(parts.get(name)?.lines)).toContain('A queue for each key');
  }
});

test('five Chinese characters count as three words', () => {
  expect(countWords('消息不丢失')).toBe(3);
  expect(countWords('设置 `acks=all`，消息不丢失')).toBe(5);
  expect(countWords('One key, one partition.')).toBe(4);
});
