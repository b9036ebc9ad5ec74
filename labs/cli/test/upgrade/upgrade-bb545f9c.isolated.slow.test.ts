// The histories, captured config files, courses and backlog scripts of release bb545f9c still work.
// core/test/upgrade/README.md describes the fixtures.
import { join } from 'node:path';
import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import { afterEach, expect, test, vi } from 'vitest';
import { checkService } from '../../../check/service/check-service.ts';
import { optionsOf } from '../../check-options.ts';
import { answerOf } from '../backlog.ts';
import { decisionsOf, missingFields } from './fields.ts';
import { at, courseOf, expectSameGrades, mqlab, read } from './fixtures.ts';
import { createLaggingGroup } from './group-bb545f9c.ts';

const cwd = at('check-bb545f9c');
afterEach(() => void vi.unstubAllEnvs());

test('--judge gives a history of captured messages the same verdict, with every field', () => {
  const current = JSON.parse(mqlab(1, 'check', '--judge', join(cwd, 'history.json'), '--json'));
  const released = read('check-bb545f9c/judged.json');
  expect(decisionsOf(current)).toEqual(decisionsOf(released));
  expect(missingFields(released, current)).toEqual([]);
});

test('a captured mqlab.yaml sends its message with the secret, and a replay token reproduces its violation', async () => {
  // The service exits if a message lacks this value.
  vi.stubEnv('SHOP_TOKEN', 'example-token-8d2b6e05');
  const options = optionsOf([], { config: join(cwd, 'mqlab.yaml') });
  expect(options).toEqual({ ...read('check-bb545f9c/options.json'), cwd });
  const released = read('check-bb545f9c/replayed.json');
  const { kind, fault, causeId, replay } = released.violations[0];
  const result = await checkService({ ...options, replay });
  expect(result).toMatchObject({ isReplay: true, violations: [{ kind, fault, causeId }] });
  expect(missingFields(released, result)).toEqual([]);
});

test('a course in Node gets the same grades', (context) => expectSameGrades('bb545f9c', 'node', context));

test('a course continues with its next hint', (context) => {
  expect(mqlab(0, 'course', 'hint', courseOf('bb545f9c', 'node', context))).toContain('Hint 2 of');
});

const PROSE = ['headline', 'steps', 'notes'];
/** A later release may correct its advice, so only the simplest case compares these values. */
const ADVICE = ['remedies', 'recommended', 'longerRetention'];
const DEPENDS_ON_TIMING = ['seconds', 'endedAt', 'fetchedBytes'];

/** Every field must have its type. It must also have its value, unless its name is in `mayDiffer`. */
function expectSameForecast(released: object, current: object, mayDiffer: readonly string[]): void {
  expect(missingFields(released, current)).toEqual([]);
  const values = JSON.stringify(released, (name, value) => (mayDiffer.includes(name) ? undefined : value));
  expect(current).toMatchObject(JSON.parse(values));
}

const [draining, losing] = read('backlog-bb545f9c/from-numbers.json');

test('backlog --json has the same forecast and remedies for a group that catches up', async () => {
  // That release advised 4 consumers, but one with 3 of the 10 partitions falls behind.
  expectSameForecast({ ...draining.result, consumersToKeepUp: 5 }, await answerOf(draining.flags), PROSE);
});

test('backlog --json has the same forecast for a group that loses records to retention', async () => {
  // That release counted threads as consumers, beyond the partitions.
  const { consumersToKeepUp: threadsToKeepUp, ...released } = losing.result;
  expectSameForecast({ ...released, threadsToKeepUp }, await answerOf(losing.flags), [...PROSE, ...ADVICE]);
});

test('backlog --json has the same forecast for a live group without members', async ({ onTestFinished }) => {
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  await createLaggingGroup(broker.bootstrapServers);
  const flags = `--bootstrap-server ${broker.bootstrapServers} --group billing --sample 1s --consumer-ms-per-record 1s`;
  expectSameForecast(read('backlog-bb545f9c/live.json'), await answerOf(flags), [
    ...PROSE,
    ...ADVICE,
    ...DEPENDS_ON_TIMING,
  ]);
});
