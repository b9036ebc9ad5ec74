import { expect, test } from 'vitest';
import { compareRunData } from '../../../internal/compare/report.ts';
import { productionWorkloads } from '../../../internal/compare/workload.ts';
import { kafka } from '../../../internal/peers/kafka/kafka.ts';
import { constantsOfRun, PLANNER_WORKLOADS } from './constants-of-run.ts';

const PRODUCE: Record<string, number[]> = { json: [2, 4, 6], replicated: [12, 20, 22], 'tls-replicated': [3, 3, 3] };

function runOf(workloads: readonly string[], size = 'full') {
  const samples = workloads.flatMap((workload) =>
    Object.entries({
      'produce CPU time per GB without Java’s JIT compiler': PRODUCE[workload] ?? [5, 5, 5],
      'drain CPU time per GB without Java’s JIT compiler': [1, 1, 1],
      'log bytes per payload byte': workload === 'zstd' ? [0.2] : [2],
      'produce throughput': [600e3],
      'produce rate': [1e3],
    }).flatMap(([metric, values]) =>
      values.map((value, pair) => ({
        ...{ group: 'g', unit: '', betterIs: 'lower' as const, system: 'kafka', version: '4.3.1' },
        ...{ workload, metric, pair, value },
      })),
    ),
  );
  return compareRunData({
    machine: { cpu: 'c', cores: 2, memoryBytes: 1e9, kernel: 'k', node: 'v26' },
    ...{ startedAt: new Date(0), durationMs: 1, replay: 'replay', pairs: 3, workloads: [], skipped: [], failures: [] },
    ...{ systems: [{ peer: kafka, version: '4.3.1' }], samples, backgroundLoad: 0.05, settings: { size } },
  });
}

test('constantsOfRun() derives CPU seconds per GB of log from a benchmark, with replication as the extra cost per follower', () => {
  expect(productionWorkloads().map(({ name }) => name)).toEqual(expect.arrayContaining([...PLANNER_WORKLOADS]));
  expect(constantsOfRun(runOf(PLANNER_WORKLOADS))).toMatchObject({
    system: 'Apache Kafka 4.3.1',
    recordBytes: 600,
    backgroundLoad: 0.05,
    plaintext: {
      produce: { median: 2, min: 1, max: 3 },
      replication: { median: 4, min: 1.5, max: 5 },
      fetch: { median: 0.5 },
    },
    tls: { replication: { median: 0 } },
    codecs: { none: { produce: { median: 4 } }, zstd: { produce: { median: 5 }, diskRatio: { median: 0.2 } } },
  });
});

test('constantsOfRun() rejects a benchmark that lacks a workload or was run with --quick', () => {
  expect(() => constantsOfRun(runOf(['json', 'replicated']))).toThrow(
    /workload gzip\. .* Run: npx mqlab bench compare/,
  );
  expect(() => constantsOfRun(runOf(PLANNER_WORKLOADS, 'quick'))).toThrow('--quick');
});
