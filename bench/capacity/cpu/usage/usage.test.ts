import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { TopicLoad } from '../../model/question.ts';
import { assessCluster } from '../../model/size-cluster.ts';
import { question } from '../../test/questions.ts';
import { fitCosts, measuredCores, predictedCores, topicOfMeasurement } from './fit.ts';
import type { Measurement } from './measure.ts';
import recorded from './recorded.json' with { type: 'json' };
import { CPU_COSTS, idleCoresOf } from './usage-model.ts';
import { CPU_WORKLOADS } from './workloads.ts';

const measurements = recorded.measurements as Measurement[];
const { brokers } = recorded;
const manual = readFileSync(new URL('../../../docs/capacity.md', import.meta.url), 'utf8').split('\n');

test('the CPU cost constants equal a fit of the recorded measurements that excludes the validation workloads', () => {
  expect(measurements.map(({ name }) => name).sort()).toEqual(CPU_WORKLOADS.map(({ name }) => name).sort());
  expect(
    fitCosts(
      measurements.filter(({ use }) => use === 'fit'),
      brokers,
    ),
  ).toEqual(CPU_COSTS);
});

test.each(measurements)(
  'the CPU use in a capacity plan equals the fitted model’s prediction for the workload $name',
  (each) => {
    const asked = question(topicOfMeasurement(each), {}, { tolerate: 0, tls: each.tls });
    const { usedCores } = assessCluster(asked, brokers).demand.peak;
    expect(usedCores + idleCoresOf(asked) * brokers).toBeCloseTo(predictedCores(CPU_COSTS, each, brokers), 9);
  },
);

test('the manual lists predicted against measured CPU for every validation workload, and marks errors above a factor of 1.5', () => {
  const rows = measurements
    .filter(({ use }) => use === 'validation')
    .map((each) => {
      const [predicted, measured] = [predictedCores(CPU_COSTS, each, brokers), measuredCores(each)];
      const isMiss = Math.max(predicted / measured, measured / predicted) > 1.5;
      const cells = `| ${measured.toFixed(2)} | ${(predicted / measured).toFixed(2)}${isMiss ? ' **miss**' : ''} |`;
      return { name: each.name, isMiss, cells };
    });
  const shown = rows.map(
    ({ name }) => /(\|[^|]+){2}\|$/.exec(manual.find((line) => line.startsWith(`| \`${name}\``)) ?? '')?.[0],
  );
  expect(shown).toEqual(rows.map(({ cells }) => cells));
  expect(rows.filter(({ isMiss }) => !isMiss).length).toBeGreaterThanOrEqual(6);
});

test('the predicted Produce request rate depends on the producer count, linger.ms, batch.size, keys and partitions', () => {
  const requests = (topic: Partial<TopicLoad>): number =>
    assessCluster(question({ bytesPerSecond: 10e6, recordBytes: 1000, ...topic }, {}, { tolerate: 0 }), 3).demand.peak
      .requests;
  expect(requests({ producers: 1, batchBytes: 10_000 })).toBe(1000);
  expect(requests({ producers: 10, lingerMs: 3.5 })).toBe(2000);
  expect(requests({ producers: 1e9 })).toBeCloseTo(10_000, 2);
  expect(requests({ producers: 10, lingerMs: 3.5, isKeyed: true, partitions: 1 })).toBe(2000);
  expect(requests({ producers: 10, lingerMs: 2.5, isKeyed: true, partitions: 30 })).toBe(5000);
});
