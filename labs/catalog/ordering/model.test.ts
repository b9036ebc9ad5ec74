import { expect, test } from 'vitest';
import { type ParameterValues, textIn } from '../../kit/parameters/parameter.ts';
import { laneByHash } from './app/keyed-queues.ts';
import { experiment } from './experiment.ts';
import { bottleneckOf, predict } from './model.ts';

/** Of two queues, `a` and `A` use the first, and `b` the second. */
const names = Array.from({ length: 20 }, (_, at) => `k${at}`);
const [a, A] = names.filter((key) => laneByHash(key, 2) === 0);
const KEYS: Record<string, string | undefined> = { a, A, b: names.find((key) => laneByHash(key, 2) === 1) };

test.each([
  ['abababab', 64, 4, 'workers'],
  ['aaabaaab', 64, 6, 'hot-key'],
  ['aAaAaAaA', 64, 8, 'collisions'],
  ['aaaabbbb', 64, 4, 'workers'],
  // The last `a` is dispatched when the third has finished. The four records behind it start then.
  ['aaaabbbb', 1, 7, 'blocking'],
])('the keys %s in two queues of size %d take %d handler times, limited by %s', (log, queueSize, rounds, cause) => {
  const keys = [...log].map((letter) => KEYS[letter]!);
  const { recordsPerSecond, slowdowns } = predict({ queues: 2, queueSize, handlerMs: 10, keys });
  expect(recordsPerSecond).toBeCloseTo(8 / (rounds * 0.01));
  expect(bottleneckOf((each) => slowdowns[each])).toBe(cause);
});

const predictAt = (given: ParameterValues) => experiment.predict({ records: 120, ...given }, [], 'sim');

function answerTo(given: ParameterValues, parameter: string, values: readonly number[]): string | undefined {
  const text = experiment.answer!({
    parameter,
    points: values.map((value) => ({ value, given, readings: {} })),
    predictAt: (value) => predictAt({ ...given, [parameter]: value }),
    label: (value) => `${parameter}=${value}`,
  });
  return text && textIn('en', text);
}

test.each([1, 2, 3, 5, 8, 12])('with %d keys, the answer is the first queue count without a hash collision', (keys) => {
  const used = (queues: number) => new Set(Array.from({ length: keys }, (_, at) => laneByHash(`key-${at}`, queues)));
  let queues = 1;
  while (used(queues).size < keys) queues++;
  expect(
    answerTo(
      { keys },
      'queues',
      Array.from({ length: queues + 2 }, (_, at) => at + 1),
    ),
  ).toContain(`Beyond queues=${queues}, more queues gain nothing`);
});

test('the answer reports a larger queue count that is slower, and a limit that no count reaches', () => {
  const counts = Array.from({ length: 16 }, (_, at) => at + 1);
  const [, more, fewer] = /queues=(\d+) slower than queues=(\d+)/.exec(answerTo({ keys: 4 }, 'queues', counts)!)!;
  const rate = (queues?: string) => Number(predictAt({ keys: 4, queues: Number(queues) }).throughput);
  expect(Number(more)).toBeGreaterThan(Number(fewer));
  expect(rate(more)).toBeLessThan(rate(fewer));
  expect(answerTo({ keys: 120 }, 'queues', counts)).toMatch(/^More queues can still help.* 60,000 records/);
  expect(answerTo({ keys: 4 }, 'records', [10, 20])).toBeUndefined();
});

test('a point that needs minutes or hundreds of threads is rejected, except in the simulator', () => {
  const slow = { keys: 1, 'handler-time': 1000 };
  expect(() => experiment.check!(slow, [], 'local')).toThrow('2000 s');
  expect(() => experiment.check!({ keys: 1, queues: 200 }, [], 'local')).toThrow('at most 64');
  expect(() => experiment.check!(slow, [], 'sim')).not.toThrow();
});
