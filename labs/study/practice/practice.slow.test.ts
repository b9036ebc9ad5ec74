import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { languages } from '@mqlab/reports/language/languages.ts';
import { lessonOf, textsOf } from '@mqlab/reports/study/lesson-file.ts';
import { loadPaths } from '@mqlab/reports/study/paths.ts';
import { afterAll, describe, expect, test } from 'vitest';
import { labModule, labNames } from '../../kit/catalog/directories.ts';
import { setupOf } from '../../kit/user-lab/file/definition.ts';
import { practiceOf } from './task.ts';
import { gradeOf, programOf, setupIn } from './test/grade.ts';
import { WRONG_REPAIRS } from './test/wrong-repairs.ts';

/** The catalog's tests have the full search of each fix. This still tries each fault at each site. */
const FEW_RUNS = 4;
const directory = mkdtempSync(join(tmpdir(), 'mqlab-practice-'));
afterAll(() => rmSync(directory, { recursive: true }));

const sourceOf = (lab: string): string =>
  readFileSync(new URL('lab.ts', labModule(lab)), 'utf8').replace(/^ *\/\/ #(excerpt .*|end)\n/gm, '');
const LABS = labNames().filter((lab) => sourceOf(lab).includes('defineLab('));
const grade = (task: string, attempt: string, runs?: number): Promise<string> =>
  gradeOf(setupIn(directory, task, attempt), runs);

/** @param edits Pairs of a text and its replacement. */
function edited(text: string, ...[old, changed, ...more]: readonly (string | RegExp)[]): string {
  if (old === undefined) return text;
  expect(text).toMatch(old);
  return edited(text.replace(old, changed as string), ...more);
}

/** Replaces the function of every program. */
function doing(start: string, body: string): string {
  const { roles } = setupOf(programOf(directory, start), {}).applications.fix!;
  const run = `async (context) => { const input = ROLE; ${body} }`;
  const fields = roles.flatMap(({ program, hasSource, topic }) => {
    const input = hasSource ? 'context.source' : topic === undefined ? undefined : 'context.consumer';
    return [[program, input === undefined ? 'async () => {}' : run.replace('ROLE', input)] as const];
  });
  const list = (isUsual: boolean): string =>
    fields
      .flatMap(([name, code]) => (/^(producer|consumer)$/.test(name) === isUsual ? `'${name}': ${code},` : []))
      .join('');
  return edited(start, 'defineLab({', `$& variants: { fix: { ${list(true)} programs: { ${list(false)} } } },`);
}

const RETURNS = '';
const POLLS = 'while (input.running) await input.poll();';
const SLEEPS = 'while (input.running) await context.clock.sleep(1000);';
const CONFIRMS = 'while (input.running) await (input.commit ?? input.accept)(await input.poll());';

describe.each(LABS)('the practice task of %s', (lab) => {
  const task = sourceOf(lab);
  const { start, solution } = practiceOf(task);

  test('has a task and a hint in both languages', () => {
    for (const language of languages) {
      const texts = textsOf(lessonOf(lab)![language], 'practice');
      expect(texts).toHaveLength(2);
      expect(texts.join()).not.toContain('{{');
    }
  });

  test('has two lab files that expect a pass, with the checks and faults of the grade', () => {
    const exam = setupIn(directory, task, start).applications.fix!;
    for (const file of [start, solution]) {
      const { sides, applications } = setupOf(programOf(directory, file), {});
      expect(sides).toEqual(['fix']);
      expect(applications.fix).toMatchObject({ expect: 'pass', faults: exam.faults, records: exam.records });
      expect(applications.fix!.checks).toHaveLength(exam.checks.length - 2);
    }
    expect(start.replace(/^ {2}(async )?fix\b/m, '')).not.toMatch(/\b(bug|fix|expect|practice)\b/);
  });

  test('passes the solution', async () => {
    expect(await grade(task, solution, FEW_RUNS)).toBe('pass');
  });

  test('fails the start, and at least two wrong repairs', async () => {
    expect(await grade(task, start)).toMatch(/^fail/);
    const repairs = Object.entries(WRONG_REPAIRS[lab] ?? {});
    expect(repairs.length).toBeGreaterThanOrEqual(2);
    for (const [name, edits] of repairs) expect(await grade(task, edited(start, ...edits)), name).toMatch(/^fail/);
  });

  test('fails programs that confirm their records without any work', async () => {
    expect(await grade(task, doing(start, CONFIRMS))).toMatch(/^fail/);
  });
});

test('every study path has a practice task, and names only those that exist', () => {
  for (const { steps } of loadPaths()) {
    const labs = steps.flatMap(({ tasks = [] }) => tasks);
    expect(labs).not.toEqual([]);
    expect(LABS).toEqual(expect.arrayContaining(labs));
  }
});

describe('the grade', () => {
  test.each(
    ['delivery', 'replication', 'flash-sale'].flatMap((lab) => [RETURNS, POLLS, SLEEPS].map((body) => [lab, body])),
  )('of %s fails the program { %s }', async (lab, body) => {
    const task = sourceOf(lab);
    expect(await grade(task, doing(practiceOf(task).start, body))).toMatch(/^fail/);
  });

  test.each([
    ['delivery', '({ fault }) => [fault]', '[]'],
    ['delivery', "default: 'crash'", "default: 'restart'"],
    ['delivery', "['no-loss']", "['no-duplicates'], faultsAt: ['nobody'], idleMs: 1"],
    ['ordering', 'length: orders', 'length: 0'],
    ['cache-sync', 'return cached === version', 'return true'],
  ])('of %s ignores an edit of the exam: %s to %s', async (lab, old, changed) => {
    const task = sourceOf(lab);
    expect(await grade(task, edited(practiceOf(task).start, old, changed))).toMatch(/^fail/);
  });

  const WITH_DEAD_LETTERS = `import { defineLab } from 'mqlab';
export default defineLab({
  records: [{ value: 'valid' }, { value: 'invalid' }],
  topics: { orders: {}, dead: { deadLetters: true } },
  faults: ['crash'],
  faultsAt: ['consumer'],
  checks: ['no-loss'],
  bug: async () => {},
  async fix({ consumer, producer, store }) {
    while (consumer.running) {
      const orders = await consumer.poll();
      for (const order of orders) await (order.value === 'valid' ? store.apply(order) : producer.send('dead', order));
      await consumer.commit(orders);
    }
  },
});`;

  test('accepts the dead letters of the task, unless every record becomes one', async () => {
    const { solution } = practiceOf(WITH_DEAD_LETTERS);
    expect(await grade(WITH_DEAD_LETTERS, solution, FEW_RUNS)).toBe('pass');
    expect(await grade(WITH_DEAD_LETTERS, edited(solution, "=== 'valid'", '=== 0'))).toBe('fail USER-CHECK');
  });

  test('does not let a new program escape the faults', async () => {
    const moved = edited(
      practiceOf(WITH_DEAD_LETTERS).solution,
      /async fix(.*)\n\}\);/s,
      "fix: { programs: { mine: { topic: 'orders', async run$1 } } } });",
      /(for \(.*)\s+(await consumer.*)/,
      '$2 $1',
    );
    expect(await grade(WITH_DEAD_LETTERS, moved)).toBe('fail EFFECT-LOSS');
  });

  test("rejects a file in which mqlab's own producer would write the output", () => {
    const task = sourceOf('replication');
    const attempt = edited(practiceOf(task).start, 'async producer(', 'async consumer(');
    expect(() => setupIn(directory, task, attempt)).toThrow('needs a program that writes to orders');
  });

  test('says what a file lacks', () => {
    const task = sourceOf('eos');
    const { start } = practiceOf(task);
    expect(() => setupIn(directory, task, edited(start, 'fix:', 'bug:'))).toThrow('grades the variant "fix"');
    expect(() => setupIn(directory, task, edited(start, 'payments: {', 'other: {'))).toThrow(
      'needs the topic payments',
    );
  });
});

describe('the files of a task', () => {
  const body = (file: string): string => file.slice(file.indexOf('\n') + 1);

  test('leave out what only the other variant needs, in a file without semicolons', () => {
    const { start, solution } = practiceOf(`// The fix is a lock.
import { defineLab } from 'mqlab'
import type { LabContext } from 'mqlab'
import lock, { type Key, keyOf as key } from './lock.ts'

interface Locked { key: Key }
const [WAIT_MS, LIMIT] = [10, 2] as const
/** Like \`locking\`, but simpler. */
const plain = (context: LabContext) => context.store!.get(key('a'))
function locking<T>(context: T): Locked { return lock(context, WAIT_MS) }

export default defineLab({
  records: [{}], checks: ['no-loss'],
  bug: plain, // Forgets to lock.
  'fix': locking,
  variants: { other: { like: 'fix' } },
})
`);
    const lab = (name: string): string => `
export default defineLab({
  records: [{}],
  checks: ['no-loss'],

  fix: ${name},
})
`;
    expect(body(start)).toBe(`import { defineLab } from 'mqlab'
import type { LabContext } from 'mqlab'
import { keyOf as key } from './lock.ts'

const plain = (context: LabContext) => context.store!.get(key('a'))
${lab('plain')}`);
    expect(body(solution)).toBe(`import { defineLab } from 'mqlab'
import lock, { type Key } from './lock.ts'

interface Locked { key: Key }
const [WAIT_MS, LIMIT] = [10, 2] as const
function locking<T>(context: T): Locked { return lock(context, WAIT_MS) }
${lab('locking')}`);
  });

  test('combine the layers of a variant, and take the exam from the fix', () => {
    const { start, solution } = practiceOf(`export default { records: [{}], checks: ['no-loss'],
      async bug() {},
      variants: {
        bug: { title: 'Early', settings: { acks: 1, retries: 0 }, faults: ['pause'], expect: 'fail' },
        fix: { like: 'bug', settings: { acks: 'all' }, faults: ['crash'] } } };`);
    const lab = (acks: string): string =>
      `export default { records: [{}], checks: ['no-loss'], faults: ['crash'], fix: { async consumer() {}, settings: { acks: ${acks}, retries: 0 } } };`;
    const flat = (file: string): string => body(file).replace(/\s+/g, ' ').replaceAll(', }', ' }').trim();
    expect([flat(start), flat(solution)]).toEqual([lab('1'), lab("'all'")]);
  });

  test('hide the statements, imports and parameters of the fix', () => {
    expect(practiceOf(sourceOf('dedup')).start).not.toMatch(/INSERT|DELETE|ttl|transaction/);
    expect(practiceOf(sourceOf('eos')).start).not.toMatch(/transaction/i);
    expect(practiceOf(sourceOf('poison')).start).not.toMatch(/park|LabTransaction/i);
  });

  test.each([
    ['export default defineLab({ bug: {} });', 'This one has no "fix"'],
    ['export const parameters = {};', 'needs "export default defineLab({ … })"'],
    ['', 'needs "export default defineLab({ … })"'],
    ['\nexport default defineLab({ bug: ) });', 'line 2: SyntaxError'],
  ])('cannot be made of %j', (source, message) => {
    expect(() => practiceOf(source)).toThrow(message);
  });
});
