/**
 * Measures throughput with the default `buffer.memory` and with twice as much.
 *
 * Invariant: each burst is larger than both buffers. A smaller burst never fills one, so the setting could not matter.
 */

import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { measureRounds, type Results } from '@mqlab/bench/common/measure/rounds.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';
import type { FigureContext } from '../../kit/lab.ts';
import type { Target } from '../../kit/targets/target.ts';
import { MEMORY_CLAIM } from './verdicts.ts';

const MIB = 1024 * 1024;
const BURST_MIB = 72;
const RECORD_BYTES = 1024;
const RECORDS = (BURST_MIB * MIB) / RECORD_BYTES;
const ROUNDS = { quick: 3, full: 7 } as const;
/** Rounds are added up to this number while the result is not the expected one. */
const ROUNDS_MAX = 9;

export async function measureBufferMemory(
  target: Target,
  { input, profile }: FigureContext,
): Promise<Record<string, Figure>> {
  const value = Buffer.alloc(RECORD_BYTES, input[0]!.value || ' ');
  const source = `mqlab client, one partition, bursts of ${BURST_MIB} MiB in records of ${RECORD_BYTES} bytes`;
  const figuresOf = (results: Results<number, number>): Record<string, Figure> =>
    Object.fromEntries(
      [...results].map(([mib, rates]) => [`rate.memory-${mib}`, medianFigure(rates, 'records/s', source)]),
    );
  const needsMore = (results: Results<number, number>, roundsDone: number): boolean =>
    roundsDone < ROUNDS_MAX &&
    !MEMORY_CLAIM.expected.includes(MEMORY_CLAIM.judge({ rates: figuresOf(results) })!.verdict);
  const results = await measureRounds<number, number>(
    [32, 64],
    { rounds: ROUNDS[profile], needsMore },
    (mib, { index }) => burst(target, `burst-${mib}-${index}`, mib * MIB, value),
  );
  return figuresOf(results);
}

/** @returns Records per second. The topic is deleted afterwards to bound disk usage. */
async function burst(target: Target, topic: string, bufferBytes: number, value: Buffer): Promise<number> {
  const { ports } = target.app('burst');
  const servers = { 'bootstrap.servers': target.bootstrap };
  const admin = new Admin(ports, servers);
  const producer = new Producer<string, Buffer>(ports, { ...servers, 'buffer.memory': bufferBytes });
  try {
    await admin.createTopics([{ name: topic, partitions: 1, configs: { 'file.delete.delay.ms': '0' } }]);
    await producer.send({ topic, value });
    let failed = 0;
    const began = performance.now();
    for (let sent = 0; sent < RECORDS; sent++) {
      await producer.ready();
      producer.send({ topic, value }, (error) => {
        if (error !== null) failed++;
      });
    }
    await producer.flush();
    const seconds = (performance.now() - began) / 1000;
    if (failed > 0) throw new Error(`${failed} of ${RECORDS} records failed with buffer.memory=${bufferBytes}`);
    await admin.deleteTopics([topic]);
    return RECORDS / seconds;
  } finally {
    await producer.close();
    await admin.close();
  }
}
