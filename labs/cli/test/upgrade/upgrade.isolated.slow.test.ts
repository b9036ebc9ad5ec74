// The config files, replay tokens and exercises of earlier releases still work.
// core/test/upgrade/README.md describes the fixtures.
import { execFile } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, expect, test, vi } from 'vitest';
import { checkService } from '../../../check/service/check-service.ts';
import type { ServiceResult } from '../../../check/service/result.ts';
import { directoryFor } from '../../../check/service/test/checks.ts';
import { optionsOf } from '../../check-options.ts';
import { missingFields } from './fields.ts';

const cwd = join(import.meta.dirname, 'check-b052cdd');
const read = (name: string): unknown => JSON.parse(readFileSync(join(cwd, name), 'utf8'));
const options = read('options.json') as Record<string, object>;
const released = read('result.json') as ServiceResult;
const { kind, fault, causeId, effect, replay } = released.violations[0]!;
afterEach(() => void vi.unstubAllEnvs());

test.each(Object.keys(options))('the %s of release b052cdd gives the same options', (name) => {
  expect(optionsOf([], { config: join(cwd, name) })).toEqual({ ...options[name], cwd });
});

test('a replay token of release b052cdd finds its cached options and reproduces the violation', async () => {
  vi.stubEnv('XDG_CACHE_HOME', join(cwd, 'cache'));
  const saved = optionsOf([], { replay });
  expect(saved).toEqual({ ...options['mqlab.yaml'], cwd: '/tmp/billing', replay });
  expect((await checkService({ ...saved, cwd })).violations).toMatchObject([{ kind, fault }]);
});

test('the result of a check has the verdict and every field of the JSON result of release b052cdd', async () => {
  const result = await checkService({
    command: ['node', 'billing.mjs'],
    cwd,
    topic: 'orders',
    effectsHttp: true,
    env: { PAYMENTS_URL: '{http}' },
    expect: 'exactly-once',
    faults: ['kill-after'],
  });
  expect(result).toMatchObject({ verdict: 'fail', violations: [{ kind, fault, causeId, effect }] });
  expect(missingFields(released, result)).toEqual([]);
});

test('an exercise of release b052cdd continues with its next hint and its solution', async (context) => {
  const directory = directoryFor(context);
  cpSync(join(import.meta.dirname, 'exercise-b052cdd'), directory, { recursive: true });
  const main = join(import.meta.dirname, '../../main.ts');
  const exercise = (name: string) => promisify(execFile)(process.execPath, [main, 'exercise', name, directory]);
  expect((await exercise('hint')).stdout).toContain('Hint 2 of');
  await exercise('solution');
  expect(readFileSync(join(directory, 'service.py'), 'utf8')).toMatch(/idempotency.key/i);
});
