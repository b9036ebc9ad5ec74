// The histories, config files, replay tokens and courses of release 81e2b7d0 still work.
// core/test/upgrade/README.md describes the fixtures.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkService } from '../../../check/service/check-service.ts';
import { optionsOf } from '../../check-options.ts';
import { decisionsOf, missingFields } from './fields.ts';
import { at, copyOf, expectSameGrades, mqlab, read } from './fixtures.ts';

const cwd = at('check-81e2b7d0');

test.each([
  ['judged', 1, []],
  ['judged-at-least-once', 3, ['--expect', 'http=at-least-once']],
])('--judge gives a history of two jobs the verdict in %s.json, and exit code %d', (name, code, flags) => {
  const current = JSON.parse(mqlab(code, 'check', '--judge', join(cwd, 'history.json'), '--json', ...flags));
  const released = read(`check-81e2b7d0/${name}.json`);
  expect(decisionsOf({ ...current, reason: null })).toEqual(decisionsOf({ ...released, reason: null }));
  expect(missingFields(released, current)).toEqual([]);
});

test('an mqlab.yaml gives the same options, and a replay token reproduces its violation', async () => {
  const options = optionsOf([], { config: join(cwd, 'mqlab.yaml') });
  expect(options).toEqual({ ...read('check-81e2b7d0/options.json'), cwd });
  const released = read('check-81e2b7d0/replayed.json');
  const { kind, fault, causeId, replay } = released.violations[0];
  const result = await checkService({ ...options, replay });
  expect(result).toMatchObject({ isReplay: true, violations: [{ kind, fault, causeId }] });
  expect(missingFields(released, result)).toEqual([]);
});

test('a course in Node gets the same grades', (context) => expectSameGrades('81e2b7d0', 'node', context));

test('a course in another language continues with its next hint, and grades the given command', (context) => {
  const directory = copyOf('course-81e2b7d0/other', context);
  expect(mqlab(0, 'course', 'hint', directory)).toContain('Hint 2 of');
  const program = [process.execPath, at('course-81e2b7d0/node/broker.cjs')];
  mqlab(0, 'course', 'check', directory, '--stage', '1', '--runs', '0', '--timeout', '120', '--', ...program);
});
