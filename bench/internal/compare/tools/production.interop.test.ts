import { expect, test } from 'vitest';
import { thisRelease } from '../../../common/measure/release.ts';
import { QUICK_JVM_ANY_GC } from '../../../common/toolchains/jvm.ts';
import { recordPayload } from '../../../common/workload/payload.ts';
import { kafkaToolsMissing, withKafkaTools } from '../../peers/kafka/tools.ts';
import { mqlabBroker } from '../../peers/mqlab/mqlab.ts';
import { runCompare } from '../run-compare.ts';
import { Session } from '../session.ts';
import { loadWorkloads } from '../workload.ts';

// No test here judges a speed, and the JVMs live for seconds. The optimizing compiler would only cost CPU time.
process.env.JAVA_TOOL_OPTIONS ??= QUICK_JVM_ANY_GC.join(' ');

const missing = kafkaToolsMissing();

test('a benchmark with Kafka’s perf tools, three replicas, TLS and zstd reports CPU time and the compression ratio', {
  timeout: 240_000,
}, async (context) => {
  if (missing !== null) context.skip(missing);
  const data = await runCompare({
    workloads: loadWorkloads(['all-together']).map((workload) => ({
      ...workload,
      megabytes: 2,
      recordsPerSecond: 5000,
    })),
    peers: [mqlabBroker],
    ...{ pairs: 1, quick: true, neutral: false, replay: 'replay', progress: () => {}, onSkipped: () => {} },
  });
  expect(data.limits.slice(2)).toEqual([]);
  const result = (name: string) => data.results.find(({ metric }) => metric === name)!.median;
  expect(result('produce and consume CPU time per GB')).toBeGreaterThan(0);
  const gigabytesPerSecond = result('produce throughput') / 1e9;
  expect(result('CPU usage of the brokers')).toBeCloseTo(
    result('produce and consume CPU time per GB') * gigabytesPerSecond,
  );
  expect(result('CPU usage of the machine')).toBeGreaterThan(0);
  expect(data.about).toContain('from the actual send time');
  expect(data.about).not.toContain('intended send time');
  expect(data.versions).toEqual({ mqlab: thisRelease(), Java: expect.stringMatching(/ \d+/) });
  expect(result('log bytes per payload byte')).toBeGreaterThan(0.1);
  expect(result('log bytes per payload byte')).toBeLessThan(0.4);
  expect(data.tables.floors!.rows).toEqual([
    expect.arrayContaining(['all-together', expect.stringMatching(/^null sink .* decompress .* decrypt /)]),
  ]);
});

test('the payload file keeps the size of values with newlines, and a ProducerPerformance failure is thrown with its exit code', async (context) => {
  if (missing !== null) context.skip(missing);
  await withKafkaTools(async (tools) => {
    const payload = recordPayload(['two\nlines', 'ü\x1e'], 'real', 'odd records');
    expect(tools.fileOf(payload).meanBytes).toBe(6);
    const run = { address: '127.0.0.1:1', topic: 't', records: 1, settings: { acks: 'some' } };
    await expect(tools.produce(run, payload)).rejects.toThrow(/ProducerPerformance exited with 1/);
  });
});

test('ProducerPerformance is throttled to recordsPerSecond, and its warm-up records are excluded from the result', async (context) => {
  if (missing !== null) context.skip(missing);
  const session = await Session.open({ peer: mqlabBroker, version: '0' }, false);
  context.onTestFinished(() => session.close());
  const [topic] = await session.newTopics(1, 1);
  await withKafkaTools(async (tools) => {
    const payload = recordPayload(['order'], 'real', 'one record');
    const run = { address: session.running.address, topic: topic!.name, records: 400, settings: {} };
    expect((await tools.produce(run, payload)).records).toBe(400);
    const began = performance.now();
    expect((await tools.produce({ ...run, recordsPerSecond: 200 }, payload)).records).toBe(300);
    expect(performance.now() - began).toBeGreaterThan(1_900);
  });
});
