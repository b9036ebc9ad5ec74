import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { runTool } from '@mqlab/bench/common/toolchains/build.ts';
import { expect, test } from 'vitest';
import { skipped } from '../../../../core/test/foreign/harness.ts';
import { directoryFor } from '../../../check/service/test/checks.ts';
import { whyNoRabbitmq } from '../../../check/test/harness/rabbitmq.ts';
import { missingFields } from './fields.ts';

const at = (path: string): string => join(import.meta.dirname, path);
const TITLE = 'a RabbitMQ exercise of release f02b1aa8 gets the same grade, with every field';
const missing = whyNoRabbitmq();

test.skipIf(missing !== null && skipped(TITLE, missing))(TITLE, async (context) => {
  const directory = directoryFor(context);
  cpSync(at('exercise-f02b1aa8'), directory, { recursive: true });
  symlinkSync(at('../../../../node_modules'), join(directory, 'node_modules'));
  const args = [at('../../main.ts'), 'exercise', 'check', directory, '--json', '--', process.execPath, 'service.js'];
  const { code, text } = await runTool(process.execPath, args, 170_000);
  expect(code, text).toBe(1);
  const grade = JSON.parse(/^\{"exercise".*/m.exec(text)![0]);
  const released = JSON.parse(readFileSync(at('check-f02b1aa8/exercise-grade.json'), 'utf8'));
  expect(grade).toMatchObject({ exercise: released.exercise, verdict: released.verdict, kind: released.kind });
  expect(missingFields(released, grade)).toEqual([]);
});
