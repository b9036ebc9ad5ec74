import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { RECORDED_CONSTANTS } from '../../measurement/kafka/recorded.ts';
import { usageOf } from '../../model/constraints.ts';
import { demandOf } from '../../model/demand.ts';
import { type Question, scaled, type TopicLoad } from '../../model/question.ts';
import { boundaryOf } from '../../model/search.ts';
import { assessCluster } from '../../model/size-cluster.ts';
import { anyQuestion, between, question } from '../../test/questions.ts';
import { fitLimitCosts, sustainedOf } from './fit.ts';
import fitted from './fitted.json' with { type: 'json' };
import { LIMIT_COSTS } from './limit-model.ts';
import type { LimitMeasurement } from './measure.ts';
import { predictedLimit } from './predict.ts';
import predictions from './predictions.json' with { type: 'json' };
import validated from './validated.json' with { type: 'json' };
import { FIT_WORKLOADS, VALIDATION_WORKLOADS } from './workloads.ts';

const manual = readFileSync(new URL('../../../docs/capacity.md', import.meta.url), 'utf8').split('\n');
const coresOf = (asked: Question, brokers: number): number => usageOf('cpu', asked, demandOf(asked), brokers).demand;

/** The multiple of the load at which CPU reaches its limit. */
const capacityOf = (asked: Question, brokers: number): number =>
  boundaryOf((factor) => coresOf(scaled(asked, factor), brokers) <= asked.hardware.cores, 1e-4)![0];

const withCpu = anyQuestion.filter(({ hardware }) => hardware.rated === undefined);

test('the costs are the fit of the recorded measurements, without the validation workloads', () => {
  expect(fitted.measurements.map(({ workload }) => workload)).toEqual(FIT_WORKLOADS.map(([workload]) => workload));
  expect(fitLimitCosts(fitted.measurements as LimitMeasurement[], 3)).toEqual(LIMIT_COSTS);
});

test('the model still gives the predictions that were written down, and the manual shows every result and miss', () => {
  expect(validated.measurements.map(({ workload }) => workload)).toEqual(VALIDATION_WORKLOADS);
  for (const each of validated.measurements as LimitMeasurement[]) {
    const { name } = each.workload;
    const [predicted, measured] = [predictedLimit(each.workload, 3, 1), sustainedOf(each)];
    expect(predicted).toBe(predictions[name as keyof typeof predictions]);
    const miss = Math.max(predicted / measured, measured / predicted) > 1.5 ? ' **miss**' : '';
    const rate = (bytesPerSecond: number): string => `${(bytesPerSecond / 1e6).toPrecision(3)} MB/s`;
    const result = measured === 0 ? 'No step' : `${rate(measured)} | ${(predicted / measured).toFixed(2)}${miss} |`;
    expect(manual.find((line) => line.startsWith(`| \`${name}\``))).toContain(`| ${rate(predicted)} | ${result}`);
  }
});

test('three brokers with 1.4 cores in all are predicted within a factor of 1.5 of the 20 MB/s that they carried with TLS', () => {
  const load = { bytesPerSecond: 20e6, partitions: 3 };
  const factor = capacityOf(question(load, { cores: 1.4 / 3 }, { tls: true, tolerate: 0 }), 3);
  expect(Math.max(factor, 1 / factor)).toBeLessThan(1.5);
});

test('more load never needs less CPU time, and neither more brokers nor a looser goal need more per broker', () => {
  const property = fc.property(withCpu, between(1, 40), between(101, 300), (asked, brokers, percent) => {
    const cores = coresOf(asked, brokers);
    expect(coresOf(scaled(asked, percent / 100), brokers)).toBeGreaterThanOrEqual(cores);
    expect(coresOf(asked, brokers + asked.zones)).toBeLessThanOrEqual(cores * (1 + 1e-9));
    expect(coresOf({ ...asked, p99Ms: 5 * percent }, brokers)).toBeLessThanOrEqual(cores * (1 + 1e-9));
  });
  fc.assert(property, { seed: 57, numRuns: 1000 });
});

const inTopics =
  (field: keyof TopicLoad, fallback: number) =>
  (asked: Question, by: number): Question => ({
    ...asked,
    topics: asked.topics.map((each) => ({ ...each, [field]: ((each[field] as number | undefined) ?? fallback) * by })),
  });

const CHANGES: Record<string, (asked: Question, by: number) => Question> = {
  cores: (asked, by) => ({ ...asked, hardware: { ...asked.hardware, cores: asked.hardware.cores * by } }),
  p99Ms: (asked, by) => ({ ...asked, p99Ms: 500 * by }),
  recordBytes: inTopics('recordBytes', 0),
  producers: inTopics('producers', 10),
  batchBytes: inTopics('batchBytes', 16_384),
  lingerMs: inTopics('lingerMs', 5),
  consumerGroups: inTopics('consumerGroups', 0),
  peakFactor: inTopics('peakFactor', 0),
};

test.each(Object.keys(CHANGES))('a change of %s by 5 percent keeps at least 80 percent of the CPU capacity', (name) => {
  const property = fc.property(withCpu, between(3, 30), fc.constantFrom(0.95, 1.05), (asked, brokers, by) => {
    expect(capacityOf(CHANGES[name]!(asked, by), brokers) / capacityOf(asked, brokers)).toBeGreaterThan(0.8);
  });
  fc.assert(property, { seed: 57, numRuns: 150 });
});

test('TLS keeps at least a quarter of the CPU capacity', () => {
  const property = fc.property(withCpu, between(3, 30), (asked, brokers) => {
    const [plaintext, tls] = [false, true].map((tls) => capacityOf({ ...asked, tls }, brokers));
    expect(tls! / plaintext!).toBeGreaterThan(0.25);
  });
  fc.assert(property, { seed: 57, numRuns: 300 });
});

test('CPU costs per GB that the user measured are reproduced by the model for full 64 KiB batches', () => {
  const exactly = (median: number) => ({ median, min: median, max: median });
  const plaintext = { produce: exactly(1), replication: exactly(2), fetch: exactly(0.5) };
  const base = question({
    bytesPerSecond: 1e9,
    recordBytes: 1000,
    batchBytes: 65_536,
    partitions: 6,
    consumerMsPerRecord: 1e-6,
  });
  expect(assessCluster({ ...base, constants: { ...RECORDED_CONSTANTS, plaintext } }, 3).demand.peak.cores).toBeCloseTo(
    5.5,
    1,
  );
});
