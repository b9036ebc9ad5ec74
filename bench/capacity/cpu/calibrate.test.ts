import { expect, test } from 'vitest';
import { cpuBoundBroker, predictionOf, questionOfTest } from '../load-test/result.ts';
import { workloadOf } from '../load-test/workload.ts';
import type { Question } from '../model/question.ts';
import { assessCluster } from '../model/size-cluster.ts';
import { question } from '../test/questions.ts';
import {
  calibrationOfLoadTest,
  calibrationOfMetrics,
  producersOf,
  type TestedLoad,
  withProducers,
} from './calibrate.ts';

const planned = question({ bytesPerSecond: 20e6, recordBytes: 1000 }, {}, { tolerate: 0 });
const peakOf = (asked: Question) => assessCluster(asked, 3).demand.peak;
const calibrated = (found: { scale: number; cores: number }): Question => ({
  ...planned,
  constants: { ...planned.constants, calibration: { ...found, source: 'test' } },
});

const { topics } = workloadOf(assessCluster(planned, 3).demand, 3);
const tested = (factor: number, own: Partial<TestedLoad> = {}): TestedLoad => ({
  ...{ topics, cluster: { brokers: 3, tls: false }, schedule: { p99Ms: 500 }, limitedBy: 'cluster', prediction: null },
  ...{ sustained: { factor }, failed: { factor: factor * 1.25 }, ...own },
});

test.each([0.5, 20])('after a load test whose limit was %d times the peak, the model predicts that limit', (factor) => {
  const asked = calibrated(calibrationOfLoadTest(planned, tested(factor), 2));
  expect(predictionOf(questionOfTest(asked, topics, cpuBoundBroker(2), false), 3)!.factor / factor).toBeCloseTo(1, 2);
});

test.each<[string, Partial<TestedLoad>]>([
  ['the generator was the limit', { limitedBy: 'generator' }],
  ['every step was sustained', { limitedBy: null, failed: null }],
  ['the disks were predicted to be the limit', { prediction: { factor: 0.6, limitedBy: 'disk-throughput' } }],
])('a load test can only lower the CPU costs if %s', (_, own) => {
  expect(calibrationOfLoadTest(planned, tested(0.5, own), 2)).toMatchObject({ scale: 1, isBound: true });
  expect(calibrationOfLoadTest(planned, tested(20, own), 2).scale).toBeLessThan(1);
});

const OBSERVED = {
  ...{ brokers: 3, cores: 3, produceRequests: 1500, followerFetches: 2500, consumerFetches: 1500 },
  ...{ bytesIn: 20e6, bytesOut: 20e6, replicationBytes: 40e6, records: 20_000 },
};

test('CPU time that Prometheus reports scales the costs, and spare CPU that went to small requests is not a need', () => {
  const found = calibrationOfMetrics(planned, OBSERVED)!;
  expect(calibrationOfMetrics(planned, { ...OBSERVED, cores: 6 })!.scale / found.scale).toBeCloseTo(2);
  expect(peakOf(calibrated(found)).cores).toBeLessThan(OBSERVED.cores / 2);
});

test('the calibrated model never needs more cores than the cluster used for the same load', () => {
  const found = calibrationOfMetrics(planned, {
    ...OBSERVED,
    produceRequests: 50,
    followerFetches: 50,
    consumerFetches: 20,
  })!;
  expect(peakOf(calibrated(found)).cores).toBeCloseTo(OBSERVED.cores);
});

test('nearly idle brokers do not calibrate the costs', () => {
  expect(calibrationOfMetrics(planned, { ...OBSERVED, cores: 0.3 })).toBeNull();
});

test('more produce requests than ten producers can send raise the number of producers', () => {
  expect(producersOf(planned, OBSERVED)).toBeNull();
  const producers = producersOf(planned, { ...OBSERVED, produceRequests: 15_000 })!;
  const { requests } = peakOf({ ...planned, topics: withProducers(planned.topics, producers) });
  expect(requests / 15_000).toBeCloseTo(0.8, 1);
});
