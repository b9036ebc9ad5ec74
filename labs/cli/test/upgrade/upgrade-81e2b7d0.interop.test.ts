import { spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { skipped } from '../../../../core/test/foreign/harness.ts';
import { whyNoRedis } from '../../../kit/test/redis-server.ts';
import { Session } from '../../../study/course/serve/test/acceptance.ts';
import { EXERCISES } from '../../../study/exercises/catalog.ts';
import { dependenciesOf } from '../../../study/exercises/test/submit.ts';
import { consume, produce } from './clients-81e2b7d0.ts';
import { missingFields } from './fields.ts';
import { copyOf, expectSameGrades, MAIN, mqlab, read } from './fixtures.ts';

test.for([
  ['python', 'python3'],
  ['java', 'javac'],
] as const)('a course in %s of release 81e2b7d0 gets the same grades', ([language, tool], context) => {
  const isMissing = spawnSync(tool, ['--version']).status !== 0;
  context.skip(isMissing && skipped(context.task.name, `${tool} is not installed`));
  expectSameGrades('81e2b7d0', language, context);
});

test('a flash-sale exercise of release 81e2b7d0 gets the same grade, with every field', async (context) => {
  const missing = whyNoRedis();
  const exercise = EXERCISES.find(({ name }) => name === 'flash-sale')!;
  const installed = missing === null ? await dependenciesOf(exercise, 'node') : { missing };
  if (typeof installed !== 'string') return context.skip(skipped(context.task.name, installed.missing));
  const directory = copyOf('exercise-81e2b7d0', context);
  symlinkSync(installed, join(directory, 'node_modules'));
  const grade = JSON.parse(
    mqlab(1, 'exercise', 'check', directory, '--jobs', '1', '--json', '--', process.execPath, 'service.js'),
  );
  const released = read('check-81e2b7d0/exercise-grade.json');
  expect(grade).toMatchObject({ exercise: released.exercise, verdict: released.verdict, kind: released.kind });
  expect(missingFields(released, grade)).toEqual([]);
});

test('course serve continues with the records and the committed offsets of release 81e2b7d0', async (context) => {
  const [directory, data] = [copyOf('course-81e2b7d0/node', context), copyOf('served-81e2b7d0', context)];
  const flags = ['--data-dir', data, '--timeout', '120'];
  await using session = new Session([process.execPath, MAIN, 'course', 'serve', directory, ...flags]);
  await session.serve();
  await produce(session.address, [4]);
  const uncommitted = ['0@1 k2 订单-2', '0@2 k4 订单-4', '1@1 k3 订单-3'];
  expect(await Promise.all([consume(session.address, 'billing', 3), consume(session.address, 'new', 5)])).toEqual([
    uncommitted,
    ['0@0 k0 订单-0', '1@0 k1 订单-1', ...uncommitted].sort(),
  ]);
  session.server.process.kill();
  await session.server.closed;
});
