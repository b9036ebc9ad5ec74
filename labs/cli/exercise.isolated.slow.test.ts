import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { EXERCISES, LANGUAGES } from '../study/exercises/catalog.ts';
import { type Grade, grade } from '../study/exercises/grade.ts';
import { sourcesOf } from '../study/exercises/projects.ts';
import { textOf } from '../study/exercises/text.ts';
import * as run from './exercise-run.ts';

// Debian's rabbitmq-server is found whatever the PATH is.
vi.mock('@mqlab/bench/internal/peers/rabbitmq/server.ts', async (original) => ({
  ...(await original<object>()),
  findRabbitmq: () => ({ isThere: false, why: '' }),
}));

vi.mock('../study/exercises/grade.ts', { spy: true });

const top = mkdtempSync(join(tmpdir(), 'mqlab-exercise-test-'));
afterAll(() => rmSync(top, { recursive: true, force: true }));
const copier = EXERCISES.find(({ name }) => name === 'copier')!;
const squeezed = (text: string): string => text.replace(/\s/g, '');

function printed(action: () => void): string {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    action();
    return write.mock.calls.map(([text]) => text).join('');
  } finally {
    write.mockRestore();
  }
}

function started(language: string, lang?: string, parent = top): string {
  const directory = mkdtempSync(join(parent, 'work-'));
  printed(() => run.start('copier', directory, { language, lang }));
  return directory;
}

function mqlab(
  args: readonly string[],
  env = {},
  cwd = top,
): Promise<{ code: unknown; stdout: string; stderr: string }> {
  const main = join(import.meta.dirname, 'main.ts');
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      [main, 'exercise', ...args],
      { cwd, env: { ...process.env, ...env } },
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

test('list --json prints the name, title, question and languages of each exercise', async () => {
  const rows = JSON.parse((await mqlab(['list', '--json', '--lang', 'zh'])).stdout);
  expect(rows).toHaveLength(11);
  expect(rows).toContainEqual({
    name: 'copier',
    title: '转发程序写出了重复消息',
    question: 'exactly-once',
    languages: ['java', 'python', 'node'],
    passed: false,
    lastGrade: null,
  });
});

/** Checks the directory with the given grade in place of a real one. */
async function checked(directory: string, result: Grade, meanwhile = (): void => {}): Promise<void> {
  vi.mocked(grade).mockImplementationOnce(async () => {
    meanwhile();
    return result;
  });
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await run.check(directory, [], { json: true }).finally(() => write.mockRestore());
  process.exitCode = undefined;
}

const [PASS, FAIL] = [
  { verdict: 'pass', faults: 1 },
  { verdict: 'fail', kind: 'no-commit' },
] as const;
const passedIn = (parent: string): string[] =>
  JSON.parse(printed(() => run.list({ json: true }, parent))).flatMap(({ name, passed }: Record<string, string>) =>
    passed ? name : [],
  );

test.each<Grade>([FAIL, { verdict: 'error', reason: '' }, { verdict: 'inconclusive', reason: '' }])(
  'list shows a pass, also after a hint, until a later grade is $verdict',
  async (later) => {
    const parent = mkdtempSync(join(top, 'list-'));
    const directory = started('node', 'en', parent);
    expect(passedIn(parent)).toEqual([]);
    await checked(directory, PASS);
    printed(() => run.hint(directory, {}));
    expect([passedIn(parent), passedIn(directory)]).toEqual([['copier'], ['copier']]);
    expect(printed(() => run.list({}, parent))).toMatch(/^copier +\[passed\] .*1 of 11 passed/ms);
    expect(printed(() => run.list({ lang: 'zh' }, parent))).toMatch(/^copier +\[已通过\] /m);
    await checked(directory, later);
    expect(passedIn(parent)).toEqual([]);
  },
);

test('list uses the latest grade of an exercise with two directories, and ignores files that are not exercises', async () => {
  const parent = mkdtempSync(join(top, 'list-'));
  const [first, second] = [started('node', 'en', parent), started('java', 'en', parent)];
  writeFileSync(join(parent, 'exercise.json'), '{');
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  for (const [directory, result] of [
    [first, PASS],
    [second, FAIL],
    [first, PASS],
  ] as const) {
    vi.advanceTimersByTime(1_000);
    await checked(directory, result);
    expect(passedIn(parent)).toEqual(result === PASS ? ['copier'] : []);
  }
  expect(() => run.list({}, join(parent, 'nowhere'))).toThrow(/is not a directory/);
});

test('a grade keeps the other fields of exercise.json, and never overwrites a file that has replaced it', async () => {
  const directory = started('node');
  const file = join(directory, 'exercise.json');
  const released = { exercise: 'copier', language: 'node', lang: 'en', hints: 2 };
  await checked(directory, PASS, () => writeFileSync(file, JSON.stringify({ ...released, mine: true })));
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ ...released, mine: true, grade: { verdict: 'pass' } });
  await checked(directory, PASS, () => writeFileSync(file, '{"mine":true}'));
  expect(readFileSync(file, 'utf8')).toBe('{"mine":true}');
});

test.each([
  ['a file', (directory: string) => writeFileSync(join(directory, 'README.md'), 'mine')],
  ['a broken link', (directory: string) => symlinkSync(join(top, 'nowhere'), join(directory, 'pom.xml'))],
  ['a file in the place of a directory', (directory: string) => writeFileSync(join(directory, 'src'), 'mine')],
])('start writes nothing if %s is in the way', (_, prepare) => {
  const directory = mkdtempSync(join(top, 'taken-'));
  prepare(directory);
  const before = readdirSync(directory);
  expect(() => run.start('copier', directory, { language: 'java' })).toThrow(join(directory, before[0]!));
  expect(readdirSync(directory)).toEqual(before);
});

test.each([
  ['copyer', { language: 'java' }, /Unknown exercise "copyer".* copier/],
  ['copier', {}, /--language is required: one of java, python, node/],
  ['copier', { language: 'go' }, /--language go: expected one of java, python, node/],
  ['copier', { language: 'zh' }, /use --lang zh/],
  ['copier', { lang: 'java' }, /use --language java/],
])('start %s %j is rejected with what is allowed', (name, flags, message) => {
  expect(() => run.start(name, join(top, 'never'), flags)).toThrow(message);
});

test('each hint command shows one more hint, in the language of start', () => {
  const directory = started('python', 'zh');
  const { hints } = textOf(copier, 'zh');
  for (const count of [1, 2, 3, 3]) {
    const output = squeezed(printed(() => run.hint(directory, {})));
    expect(hints.filter((each) => output.includes(squeezed(each)))).toEqual(hints.slice(0, count));
    expect(output.includes('exercisesolution')).toBe(count === 3);
  }
});

test('solution keeps every version of the learner, and does nothing when it is repeated', () => {
  const directory = started('node');
  for (const text of ['first', 'second']) {
    writeFileSync(join(directory, 'service.js'), text);
    expect(printed(() => run.solution(directory, {}))).toContain('service.js.mine');
  }
  expect(printed(() => run.solution(directory, {}))).not.toContain('.mine');
  const services = readdirSync(directory).filter((name) => name.startsWith('service.js'));
  expect(services.map((name) => readFileSync(join(directory, name), 'utf8'))).toEqual([
    sourcesOf(copier, 'node', 'solution').get('service.js'),
    'first',
    'second',
  ]);
});

test('a directory without an exercise, or with a damaged exercise.json, is rejected', () => {
  expect(() => run.hint(top, {})).toThrow(/has no exercise\.json/);
  const directory = started('node');
  writeFileSync(join(directory, 'exercise.json'), '{"exercise":"other"}');
  expect(() => run.hint(directory, {})).toThrow(/expected "exercise" to be one of early-commit/);
  writeFileSync(join(directory, 'exercise.json'), '{');
  expect(() => run.hint(directory, {})).toThrow(/exercise\.json: /);
});

test.each([
  ['java', '', /JDK 17 or newer/],
  ['java', 'javac 11.0.2', /JDK 17 or newer/],
  ['java', 'javac 21.0.1', /brew install maven/],
  ['python', '', /brew install python/],
])('a missing toolchain for %s (%s) gets one line that says what to install', async (language, javac, message) => {
  const directory = started(language);
  const path = join(directory, 'bin');
  mkdirSync(path);
  writeFileSync(join(path, 'brew'), '', { mode: 0o755 });
  if (javac !== '') writeFileSync(join(path, 'javac'), `#!/bin/sh\necho ${javac}\n`, { mode: 0o755 });
  const { code, stderr } = await mqlab(['check', directory], { PATH: path, MQLAB_PYTHON: undefined });
  expect({ code, lines: stderr.trim().split('\n') }).toEqual({ code: 2, lines: [expect.stringMatching(message)] });
});

test.each([
  ['en', 'needs RabbitMQ'],
  ['zh', '需要 RabbitMQ'],
])('start in %s says that an exercise needs RabbitMQ, and writes nothing about Kafka', (lang, need) => {
  for (const language of LANGUAGES) {
    const directory = mkdtempSync(join(top, 'queue-'));
    const output = printed(() => run.start('rabbitmq-consumer', directory, { language, lang }));
    const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
    const text = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8')).join();
    expect(output).toContain(need);
    expect(text).toContain('AMQP_URL');
    expect(output + text).not.toMatch(/kafka|offset|topic/i);
  }
});

test.each([
  ['en', /Install it:\n.*rabbitmq.*exercise check .* --broker amqp:/s],
  ['zh', /没有找到 rabbitmq-server.*请先安装：\n.*rabbitmq.*--broker amqp:/s],
])('without rabbitmq-server, start and check say in %s how to install it or give a URL', async (lang, message) => {
  const directory = mkdtempSync(join(top, 'queue-'));
  expect(printed(() => run.start('rabbitmq-publisher', directory, { language: 'node', lang }))).toMatch(message);
  await expect(run.check(directory, [], {})).rejects.toThrow(message);
});

test.each([
  ['copier', 'amqp://127.0.0.1', /only for the exercises on RabbitMQ/],
  ['rabbitmq-consumer', 'kafka', /expected rabbitmq or amqp:/],
  ['rabbitmq-consumer', 'amqps://127.0.0.1', /was not graded\.\n.*does not support TLS/],
])('check of %s rejects --broker %s', async (name, broker, message) => {
  const directory = mkdtempSync(join(top, 'queue-'));
  printed(() => run.start(name, directory, { language: 'node' }));
  await expect(run.check(directory, ['service'], { broker })).rejects.toThrow(message);
});

test('without redis-server, check says in one line how to get it', async () => {
  const directory = mkdtempSync(join(top, 'sale-'));
  printed(() => run.start('flash-sale', directory, { language: 'node' }));
  const { code, stderr } = await mqlab(['check', directory], { PATH: top });
  expect(code).toBe(2);
  expect(stderr.trim()).toMatch(/^.*https:\/\/redis\.io.*--redis redis:.*$/);
});

test.each([
  ['copier', 'redis://127.0.0.1', /does not use Redis/],
  ['flash-sale', '127.0.0.1', /must be redis:/],
  ['flash-sale', 'redis://127.0.0.1/shop', /number as the database/],
])('check of %s rejects --redis %s', async (name, redis, message) => {
  const directory = mkdtempSync(join(top, 'sale-'));
  printed(() => run.start(name, directory, { language: 'node' }));
  await expect(run.check(directory, ['service'], { redis })).rejects.toThrow(message);
});

test('a command after -- replaces the starter, and its output is shown if it does not start', async () => {
  const program = 'console.log("from", require("node:fs").existsSync("pom.xml") ? "the directory" : "elsewhere")';
  const { code, stdout } = await mqlab(['check', '--', process.execPath, '-e', program], {}, started('java'));
  expect(code).toBe(2);
  expect(stdout).toContain('| from the directory');
  expect(stdout).not.toContain('--env');
});
