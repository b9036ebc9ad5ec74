import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { createCourse, openCourse, writeSolution } from '../study/course/workspace.ts';

const top = mkdtempSync(join(tmpdir(), 'mqlab-course-cli-'));
afterAll(() => rmSync(top, { recursive: true, force: true }));

function course(...args: string[]): Promise<{ code: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      [join(import.meta.dirname, 'main.ts'), 'course', ...args],
      { cwd: top },
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

function started(fields = {}) {
  const state = {
    directory: mkdtempSync(join(top, 'q-')),
    language: 'node',
    lang: 'en',
    stage: 1,
    passed: 0,
    hints: 0,
    ...fields,
  } as const;
  createCourse(state);
  return state;
}

test('a learner fails stage 1, takes a hint and the solution, and sees stage 2 open with a failure of their own', async () => {
  const directory = join(top, 'my queue');
  expect((await course('start', 'my queue', '--language', 'node')).stdout).toContain("course check 'my queue'");
  const failed = await course('check', directory);
  expect(failed).toMatchObject({ code: 1, stdout: expect.stringMatching(/^FAIL {2}Stage 1/) });
  expect((await course('hint', directory)).stdout).toContain('Hint 1 of 4');
  expect(openCourse(directory)).toMatchObject({ stage: 1, passed: 0, hints: 1 });

  await course('solution', directory);
  copyFileSync(join(directory, 'solutions/stage-1/broker.cjs'), join(directory, 'broker.cjs'));
  const replayed = await course('check', directory, '--trace', '--replay', /course1\.\S+/.exec(failed.stdout)![0]);
  expect(replayed).toMatchObject({ code: 0, stderr: expect.stringContaining('n1 stdin   {"type":"recover"') });
  expect(openCourse(directory).passed).toBe(0);

  const passed = await course('check', directory);
  expect(passed.code).toBe(0);
  expect(passed.stdout).toMatch(
    /^PASS {2}Stage 1.*Why does Kafka keep.*NEXT {2}Stage 2.*m1\sis\slost.*SIGKILL.*Requirements/s,
  );
  expect(openCourse(directory)).toMatchObject({ stage: 2, passed: 1, hints: 0, failure: { stage: 2, hint: 'append' } });
});

test('a check stops at an earlier stage that fails, and reports it in JSON and in Chinese', async () => {
  const { directory } = started({ stage: 5, passed: 1, lang: 'zh' });
  const { code, stdout } = await course('check', directory, '--json');
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'fail',
    stages: [
      { stage: 1, verdict: 'pass' },
      { stage: 2, verdict: 'fail' },
    ],
    failure: { stage: 2, kind: 'lost', message: expect.stringContaining('丢') },
  });
  expect(openCourse(directory).stage).toBe(5);
  expect((await course('hint', directory)).stdout).toMatch(/第 2 关.*先把每个批次追加到文件/s);
});

test('a program that is ahead advances to the first stage that it fails', async () => {
  const { directory } = started({ passed: 2 });
  expect((await course('check', directory)).stdout).toMatch(/PASS {2}Stage 2.*NEXT {2}Stage 3/s);
  expect(openCourse(directory)).toMatchObject({ stage: 3, passed: 2 });
});

test('a command after -- runs in the directory, and the replay command repeats it', async () => {
  const state = started({ language: 'other' });
  writeSolution(state, 1, 'node');
  const command = [process.execPath, 'solutions/stage-1/broker.cjs'];
  const { code, stdout } = await course('check', state.directory, '--stage', '2', '--', ...command);
  expect(code).toBe(1);
  expect(stdout).toMatch(/m1\sis\slost.*--replay course1\.\S+ -- .* solutions\/stage-1\/broker\.cjs\n$/s);
});

test('start writes nothing if one of its files exists', async () => {
  mkdirSync(join(top, 'taken'));
  writeFileSync(join(top, 'taken/broker.py'), 'mine');
  expect(await course('start', 'taken', '--language', 'python')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('broker.py'),
  });
  expect(readdirSync(join(top, 'taken'))).toEqual(['broker.py']);
  expect(readFileSync(join(top, 'taken/broker.py'), 'utf8')).toBe('mine');
});

test("a solution overwrites neither the learner's program nor an edited copy of itself", () => {
  const state = started();
  writeFileSync(join(state.directory, 'broker.cjs'), 'mine');
  const first = writeSolution(state, 5, 'node');
  expect(writeSolution(state, 5, 'node')).toBe(first);
  writeFileSync(join(first, 'broker.cjs'), 'mine');
  expect(writeSolution(state, 5, 'node')).not.toBe(first);
  for (const each of [state.directory, first]) expect(readFileSync(join(each, 'broker.cjs'), 'utf8')).toBe('mine');
});

test.each([
  [[], 'give the command of your program'],
  [['--', './missing'], 'Could not start ./missing'],
  [['--', ''], 'The command after -- is empty'],
  [['--stage', '10'], '--stage'],
  [['--trace'], '--trace needs --replay'],
  [['--replay', 'course1.x'], 'Invalid replay token'],
])('check %j is a usage error', async (args, message) => {
  const { directory } = started({ language: 'other' });
  expect(await course('check', directory, ...args)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});
