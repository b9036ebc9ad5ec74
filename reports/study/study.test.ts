/** Tests the parsing and validation of questions. `labs/study/questions/questions.test.ts` validates the real ones. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { renderReports } from '../build.ts';
import { narrationOf, parseStory } from '../story/written-story.ts';
import { orderingRun } from '../test/fixture.ts';
import { questionProblems } from './check-question.ts';
import { commonClaimsOf } from './common-claims.ts';
import { countWords } from './count-words.ts';
import { loadQuestions, type Question } from './load-questions.ts';

const folder = mkdtempSync(join(tmpdir(), 'mqlab-questions-'));
afterAll(() => rmSync(folder, { recursive: true }));
const runs = new Map([['ordering', orderingRun]]);

const followUp = (n: number): string => `### And then, ${'I'.repeat(n)}?\n\nThat as well.\n`;
const english = `# How do you keep order?

## answer

One key, one partition, one worker.

## terms

key, partition

## trap

Threads can reorder messages.

## claims

### ordering/C74 confirmed

They overtake each other.

## break

{{story:failure}}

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
## depth

Order ends at the partition.

## cost

- One: {{figure:ordering/throughput.after}}.
- Two.
- Three.

{{chart:ordering/drain}}
`;

const side = (name: string, anomaly: string): string => `## ${name}

Scenario \`ordering/${name}\`, replay \`mq1.${name}\`

| who | events | English | 中文 |
|---|---|---|---|
| p1 → kafka | \`p1 send v0 *\` | The shop sends an order. | 商城发送订单。 |
| ! p1 | \`fault crash-app p1\` | It crashes. | 它宕机了。 |
| outcome | \`${anomaly}\` | The end. | 结束。 |
`;
const story = `## cast

| id | English | 中文 |
|---|---|---|
| p1 | shop | 商城 |
| kafka | Kafka | Kafka |

${side('failure', 'KEY-ORDER')}
${side('fix', 'none')}`;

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
  writeFileSync(join(folder, name, 'story.md'), story);
  writeFileSync(join(folder, name, 'Order.java'), '// #excerpt before\nvoid run() {}\n// #end\n');
  return loadQuestions(folder).written[0]!;
}

const problemsOf = (...args: Parameters<typeof question>): string[] => questionProblems(question(...args), runs);
const inEnglish = (problems: readonly string[]): string =>
  problems.filter((each) => each.includes('text.en.md: ')).join('\n');

test('a complete study question passes validation, except for chart labels that lack a Chinese translation', () => {
  const problems = problemsOf();
  expect(inEnglish(problems)).toBe('');
  expect(problems.join('\n')).toContain('has labels that are not translated in "## labels"');
});

test('a listed study question without text files is reported as not written, and the other pages are still built', () => {
  question();
  const questions = loadQuestions(folder);
  expect(questions.gaps).toEqual(['02-later: text.en.md, text.zh.md']);
  const said: string[] = [];
  const files = renderReports([orderingRun], { questions, onProblem: (problem) => said.push(problem) });
  expect(said).toContain('not written yet: 02-later: text.en.md, text.zh.md');
  expect(files.get('01-order.md')).toMatch(/^# How do you keep order\?\n\n.*\(01-order.zh.md\).*\n\nOne key/);
  expect(files.has('02-later.md')).toBe(false);
});

test.each([
  ['{{figure:ordering/throughput.after}}', '{{figure:ordering/nope}}', 'no figure named "nope"; allowed: '],
  ['{{story:failure}}', '{{story:nope}}', 'no story named "nope"; allowed: failure, fix'],
  ['{{java:before}}', '{{java:nope}}', 'no Java excerpt named "nope"'],
  ['ordering/C74', 'ordering/C01', 'lab ordering has no claim C01'],
  ['- Two.', '- 17 records/s.', 'hard-coded number'],
  ['One key', '{{figure:ordering/throughput.after}}, one key', 'must not contain a placeholder'],
  ['key, partition', 'key, ISR', 'lacks the required term "ISR"'],
  ['## depth', '## deep', 'unknown section "deep"'],
  ['Order ends at the partition.', '', 'section "depth" is empty'],
  ['- Three.', '', 'has 2 list items'],
  ['- Three.', '- Three.\n\n{{chart:ordering/drain}}', 'may have only one'],
  ['### after', '### Another example', 'needs "### after"'],
  [followUp(5), '', 'has 4 follow-ups'],
  ['ordering/C74 confirmed', '“Use more threads.”', 'expected "### LAB/CLAIM VERDICT"'],
  ['one worker.', `one worker. ${'And more. '.repeat(45)}`, 'at most 90'],
])('replacing %s with %s in a question is reported as: %s', (from, to, problem) => {
  expect(inEnglish(problemsOf((text) => text.replace(from, to)))).toContain(problem);
});

test('a question may have Java examples in place of a bug and its fix, and a cost section without a chart', () => {
  const withCode = (code: string): string =>
    inEnglish(
      problemsOf((text) =>
        text.replace(/### before[\s\S]*## next/, `### Sending\n\n${code}\n\n## next`).replace(/\{\{chart:.*/, ''),
      ),
    );
  expect(withCode('{{java:before}}')).toBe('');
  expect(withCode('Only text.')).toContain('needs "### before"');
});

test('validation reports a chart or follow-up that is in the English text of a question but missing from the Chinese', () => {
  const problems = problemsOf(undefined, (text) =>
    text.replace('{{chart:ordering/drain}}', '').replace(followUp(5), ''),
  );
  expect(problems).toContain('01-order/text.zh.md: {{chart:ordering/drain}} is missing; 01-order/text.en.md has it');
  expect(problems).toContain('01-order/text.zh.md: 4 follow-ups; 01-order/text.en.md has 5');
});

test('a question quotes a claim and its verdict from the lab run, and drops an explanation written for another verdict', () => {
  const claimsOf = (each: Question) => commonClaimsOf({ language: 'en', question: each, runs, questions: [each] });
  const quote = `“${orderingRun.claims.find(({ id }) => id === 'C74')!.text}”`;
  expect(claimsOf(question())).toEqual([
    { quote, verdict: 'confirmed', explanation: '**True.** They overtake each other.' },
  ]);
  const [other] = claimsOf(question((text) => text.replace('C74 confirmed', 'C74 refuted')));
  expect(other).toMatchObject({ quote, verdict: 'confirmed' });
  expect(other!.explanation).not.toContain('overtake');
});

test('parseStory() and narrationOf() turn a Markdown table into steps with a source, a target, a text and fault flags', () => {
  expect(narrationOf(parseStory(story, 'story.md'), 'failure', 'zh')).toMatchObject({
    lanes: ['商城', 'Kafka'],
    steps: [
      { from: 0, to: 1, text: '商城发送订单。', isFault: false, isDecisive: false },
      { from: 0, isFault: true, isDecisive: true },
    ],
    held: false,
  });
});

test.each([
  ['p1 → kafka', 'p1 → redis', '"redis" is not in the cast'],
  ['`p1 send v0 *`', 'none', 'names no event'],
  ['! p1', 'p1', 'exactly one step of "failure"'],
  ['| outcome', '| p1', 'must be its outcome'],
  ['## fix', '## fixed', 'section "fix" is missing'],
])('parseStory() rejects a walkthrough in which %s is replaced with %s', (from, to, problem) => {
  expect(() => parseStory(story.replace(from, to), 'story.md')).toThrow(problem);
});

test('countWords() counts five Chinese characters as three words', () => {
  expect(countWords('消息不丢失')).toBe(3);
  expect(countWords('设置 `acks=all`，消息不丢失')).toBe(5);
  expect(countWords('One key, one partition.')).toBe(4);
});
