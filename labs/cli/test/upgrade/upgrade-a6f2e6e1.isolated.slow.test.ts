// The histories, config files and load-test results of release a6f2e6e1 still work.
// core/test/upgrade/README.md describes the fixtures.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { savedTestOf } from '@mqlab/bench/capacity/input/calibration.ts';
import { planOf } from '@mqlab/bench/capacity/test/command.ts';
import { expect, test } from 'vitest';
import { checkService } from '../../../check/service/check-service.ts';
import { directoryFor } from '../../../check/service/test/checks.ts';
import { optionsOf } from '../../check-options.ts';
import { decisionsOf, missingFields } from './fields.ts';
import { at, mqlab, read } from './fixtures.ts';

test.for([
  ['fail', 1],
  ['sold-out', 3],
] as const)('--judge gives the history %s the same verdict, every field, and exit code %d', ([name, code], context) => {
  const history = join(directoryFor(context), 'history.json');
  writeFileSync(history, gunzipSync(readFileSync(at(`check-a6f2e6e1/${name}-history.json.gz`))));
  const current = JSON.parse(mqlab(code, 'check', '--judge', history, '--json'));
  const released = read(`check-a6f2e6e1/${name}-judged.json`);
  expect(decisionsOf(current)).toEqual(decisionsOf(released));
  expect(missingFields(released, current)).toEqual([]);
});

test('with a mqlab.yaml that has isolate, a replay token reproduces its violation', async (context) => {
  const options = optionsOf([], { config: at('check-a6f2e6e1/mqlab.yaml') });
  expect(options).toMatchObject({ isolate: 'auto', sqlite: ['seats.db'] });
  // Only a system that can isolate the service reports every field of `network`.
  const { network: _, ...released } = read('check-a6f2e6e1/replayed.json');
  const { kind, fault, causeId, replay } = released.violations[0];
  const command = ['node', at('check-a6f2e6e1/seats.mjs')];
  const result = await checkService({ ...options, command, cwd: directoryFor(context), replay });
  expect(result).toMatchObject({ isReplay: true, violations: [{ kind, fault, causeId }] });
  expect(missingFields(released, result)).toEqual([]);
});

test('--measured reads a load test with a catch-up and a broker loss, and calibrates the plan with it', async () => {
  const file = 'load-test-a6f2e6e1/capacity-load-test.json';
  const { topics, cluster, prediction } = read(file);
  expect(savedTestOf(file, read(file))).toMatchObject({ topics, cluster, prediction, sustained: { factor: 1 } });
  expect((await planOf(`--ingress 1MB/s --measured ${at(file)}`)).constants.calibration).toMatchObject({ scale: 1 });
});
