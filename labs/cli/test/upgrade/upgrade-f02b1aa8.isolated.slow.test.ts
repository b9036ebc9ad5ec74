// The histories, config files, load-test results and exercises of release f02b1aa8 still work.
// core/test/upgrade/README.md describes the fixtures.
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { savedTestOf } from '@mqlab/bench/capacity/input/calibration.ts';
import { planOf } from '@mqlab/bench/capacity/test/command.ts';
import { expect, test } from 'vitest';
import { checkService } from '../../../check/service/check-service.ts';
import { directoryFor } from '../../../check/service/test/checks.ts';
import { optionsOf } from '../../check-options.ts';
import { decisionsOf, missingFields } from './fields.ts';

const cwd = join(import.meta.dirname, 'check-f02b1aa8');
const read = (path: string) => JSON.parse(readFileSync(path, 'utf8'));
const mqlab = (...args: string[]) =>
  spawnSync(process.execPath, [join(import.meta.dirname, '../../main.ts'), ...args], { encoding: 'utf8' });

test.each([
  ['kafka-fail', 1],
  ['kafka-pass', 0],
  ['kafka-accepted', 0],
  ['rabbitmq-fail', 1],
])('--judge gives the history %s the same verdict, every field, and exit code %d', (name, code) => {
  const { status, stdout, stderr } = mqlab('check', '--judge', join(cwd, `${name}-history.json`), '--json');
  expect(status, stderr).toBe(code);
  const [released, current] = [read(join(cwd, `${name}-judged.json`)), JSON.parse(stdout)];
  expect(decisionsOf(current)).toEqual(decisionsOf(released));
  expect(missingFields(released, current)).toEqual([]);
});

test('an mqlab.yaml gives the same options, and still accepts its findings', async () => {
  const options = optionsOf([], { config: join(cwd, 'mqlab.yaml') });
  expect(options).toEqual({ ...read(join(cwd, 'options.json')), cwd });
  const [released, result] = [read(join(cwd, 'result.json')), await checkService(options)];
  expect(result).toMatchObject({ verdict: 'pass', accepted: released.accepted });
  expect(missingFields(released, result)).toEqual([]);
});

test('--measured reads the result of a load test, and calibrates the plan with it', async () => {
  const path = join(import.meta.dirname, 'load-test-f02b1aa8/capacity-load-test.json');
  const { topics, cluster, prediction } = read(path);
  expect(savedTestOf(path, read(path))).toMatchObject({ topics, cluster, prediction, sustained: { factor: 1 } });
  expect((await planOf(`--ingress 1MB/s --measured ${path}`)).constants.calibration).toMatchObject({
    scale: 1,
    source: expect.stringContaining('Apache Kafka 4.3.1'),
  });
});

test('a RabbitMQ exercise continues with its next hint and its solution', (context) => {
  const directory = directoryFor(context);
  cpSync(join(import.meta.dirname, 'exercise-f02b1aa8'), directory, { recursive: true });
  expect(mqlab('exercise', 'hint', directory).stdout).toContain('Hint 2 of');
  expect(mqlab('exercise', 'solution', directory).status).toBe(0);
  expect(readFileSync(join(directory, 'service.js'), 'utf8')).toMatch(/channel\.ack\(/);
});
