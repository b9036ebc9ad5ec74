import { spawnSync } from 'node:child_process';
import { test } from 'vitest';
import { skipped } from '../../../../core/test/foreign/harness.ts';
import { expectSameGrades } from './fixtures.ts';

test.for([
  ['python', 'python3'],
  ['java', 'javac'],
] as const)('a course in %s of release bb545f9c gets the same grades', ([language, tool], context) => {
  const isMissing = spawnSync(tool, ['--version']).status !== 0;
  context.skip(isMissing && skipped(context.task.name, `${tool} is not installed`));
  expectSameGrades('bb545f9c', language, context);
});
