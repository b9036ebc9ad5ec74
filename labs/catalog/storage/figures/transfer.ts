/**
 * Compares the same fetch with sendfile and with a copy. It also measures produce throughput and lists the partition
 * directory.
 *
 * Invariant: both brokers have the same bytes in the page cache, and a client that discards them fetches alternately.
 * The kernel reports the broker's CPU time.
 */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { threadSeconds } from '@mqlab/bench/common/measure/process-usage.ts';
import { measureRounds } from '@mqlab/bench/common/measure/rounds.ts';
import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { LATEST_TIMESTAMP } from '@mqlab/core/client/consumer/timestamps.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { NodeProcess } from '@mqlab/core/local-cluster/node-process.ts';
import { platformHas, platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { buildBatch } from '@mqlab/core/protocol/record-batch-builder.ts';
import { median } from '@mqlab/core/support/statistics.ts';
import type { Figure, Table } from '@mqlab/reports/run-data.ts';
import { measured } from '../../../kit/figures.ts';
import { measureBareTransfer } from './bare-transfer.ts';
import { fetchFrame, produceFrame, RawClient } from './raw-client.ts';

const TOPIC = 'storage';
const RECORDS_PER_BATCH = 1000;
const RECORD_BYTES = 100;
const BATCHES = 600;
const SEGMENT_BYTES = 32 * 1024 * 1024;
const FETCH_BYTES = 8 * 1024 * 1024;
const FETCHES = 24;
const STOP_MS_MAX = 30_000;
const PAIRS = { quick: 4, full: 12 } as const;

/** A broker logs its byte counters when it starts to shut down. */
const COUNTERS = /(\d+) by sendfile, (\d+) by copying/;

interface Side {
  /** The percentage of the log's bytes that the broker sent by sendfile. It resolves at shutdown. */
  readonly share: Promise<number>;
  readonly broker: NodeProcess;
  readonly client: RawClient;
  readonly rates: number[];
  readonly cpus: number[];
}

interface TransferFigures {
  readonly figures: Record<string, Figure>;
  readonly tables: Record<string, Table>;
  /** Why the CPU time of sendfile and of copying was not compared. The `fetch.cpu` measurements are then missing. */
  readonly noComparison: string | null;
}

export async function measureTransfers(
  folder: string,
  input: readonly InputRecord[],
  profile: 'quick' | 'full',
): Promise<TransferFigures> {
  const noComparison = platformLacks('sendfile', 'proc');
  const records = Array.from({ length: RECORDS_PER_BATCH }, (_, at) => {
    const { key, value } = input[at % input.length]!;
    return { key, value: value.padEnd(RECORD_BYTES).slice(0, RECORD_BYTES - key.length), timestamp: Date.now() };
  });
  const batch = buildBatch({ records });
  const writes: number[] = [];
  const open = async (name: string, mode: 'auto' | 'off'): Promise<Side> => {
    const [port] = await freePorts(1);
    let onLog: (line: string) => void = () => {};
    const share = new Promise<number>((resolve) => {
      onLog = (line) => {
        const [, bySendfile, byCopy] = (COUNTERS.exec(line) ?? []).map(Number);
        if (byCopy !== undefined) resolve((100 * bySendfile!) / Math.max(1, bySendfile! + byCopy));
      };
    });
    const broker = new NodeProcess(
      {
        'log.dirs': join(folder, name),
        listeners: `PLAINTEXT://127.0.0.1:${port}`,
        'log.segment.bytes': String(SEGMENT_BYTES),
      },
      { environment: { MQLAB_SENDFILE: mode }, onLog },
    );
    await broker.start();
    const bootstrap = `127.0.0.1:${port}`;
    const admin = new Admin(realPorts(), { 'bootstrap.servers': bootstrap });
    await admin.createTopics([{ name: TOPIC, partitions: 1 }]);
    const client = await RawClient.open(bootstrap);
    const frame = produceFrame(TOPIC, batch);
    await client.repeat(frame, BATCHES / 10, 5);
    const began = performance.now();
    await client.repeat(frame, BATCHES, 5);
    writes.push(((BATCHES * RECORDS_PER_BATCH) / (performance.now() - began)) * 1000);
    const end = [
      ...(await admin.listOffsets([{ topic: TOPIC, partition: 0, timestamp: LATEST_TIMESTAMP }])).values(),
    ][0]!;
    if (end.offset !== (BATCHES + BATCHES / 10) * RECORDS_PER_BATCH)
      throw new Error(`The broker stored only ${end.offset} records`);
    await admin.close();
    return { share, broker, client, rates: [], cpus: [] };
  };
  const sides: Side[] = [];
  try {
    sides.push(await open('sendfile', 'auto'));
    sides.push(await open('copy', 'off'));
    const request = fetchFrame(TOPIC, 0, FETCH_BYTES);
    await measureRounds(sides, { rounds: PAIRS[profile], warmupRounds: 1 }, async (side, { isWarmup }) => {
      const { broker, client, rates, cpus } = side;
      const pid = broker.pid!;
      const bytesBefore = client.bytes;
      const cpuBefore = noComparison === null ? threadSeconds(pid) : null;
      const began = performance.now();
      await client.repeat(request, FETCHES, 2);
      const seconds = (performance.now() - began) / 1000;
      const bytes = client.bytes - bytesBefore;
      if (bytes < FETCHES * FETCH_BYTES * 0.9) throw new Error(`${bytes} bytes of ${FETCHES} fetches`);
      if (isWarmup) return;
      rates.push(bytes / seconds);
      if (cpuBefore !== null) cpus.push((threadSeconds(pid) - cpuBefore) / (bytes / 1e9));
    });
    const source = `${FETCH_BYTES / 2 ** 20} MiB per fetch, one broker process each, interleaved, a consumer that discards the data, warm page cache`;
    const [sendfile, copy] = sides as [Side, Side];
    const cpu = (side: Side): number => median(side.cpus);
    const cpuFigures = (): Record<string, Figure> => ({
      'fetch.cpu.sendfile': medianFigure(sendfile.cpus, 'cpu-s/GB', `${source}; CPU seconds of the broker`),
      'fetch.cpu.copy': medianFigure(copy.cpus, 'cpu-s/GB', `${source}; CPU seconds of the broker`),
      'fetch.cpu.ratio': {
        value: cpu(copy) / cpu(sendfile),
        unit: 'ratio',
        label: 'derived',
        source: 'copy relative to sendfile',
      },
    });
    const tables = { folder: folderTable(join(folder, 'sendfile', `${TOPIC}-0`)) };
    const sendfileFigures = async (): Promise<Record<string, Figure>> => ({
      'fetch.rate.sendfile': medianFigure(sendfile.rates, 'bytes/s', source),
      'fetch.share.sendfile': measured(await sendfileShare(sendfile), '%', 'the byte counters of the broker'),
    });
    return {
      figures: {
        ...(platformHas('sendfile') ? await sendfileFigures() : {}),
        'fetch.rate.copy': medianFigure(copy.rates, 'bytes/s', source),
        ...(noComparison === null
          ? { ...cpuFigures(), ...(await measureBareTransfer(PAIRS[profile], FETCH_BYTES)) }
          : {}),
        'writes.rate': medianFigure(
          writes,
          'records/s',
          `one broker, one connection, one partition, prebuilt batches of ${RECORDS_PER_BATCH} records of about ${RECORD_BYTES} bytes, acks=1, no fsync`,
        ),
      },
      noComparison,
      tables,
    };
  } finally {
    for (const { client, broker } of sides) {
      client.close();
      await broker.kill();
    }
  }
}

/** Stops the broker to read its counters. */
async function sendfileShare({ broker, share }: Side): Promise<number> {
  await broker.stop(STOP_MS_MAX);
  // The last lines of the log can arrive after the exit.
  const found = await Promise.race([share, setTimeout(STOP_MS_MAX, null, { ref: false })]);
  if (found === null) throw new Error('The broker did not log its byte counters at shutdown');
  return found;
}

const WHAT: Readonly<Record<string, string>> = {
  '.log': 'record batches',
  '.index': 'relative offset → position',
  '.timeindex': 'timestamp → relative offset',
  '.txnindex': 'aborted transactions',
  '.snapshot': 'producer state at this offset',
  'leader-epoch-checkpoint': 'leader epochs and their start offsets',
  'partition.metadata': 'the topic id',
};

function folderTable(folder: string): Table {
  return {
    title: 'The directory of a partition on a running broker',
    columns: [{ name: 'file' }, { name: 'bytes', align: 'right' }, { name: 'contents' }],
    rows: readdirSync(folder)
      .filter((name) => !name.endsWith('.tmp'))
      .sort()
      .map((name) => {
        const kind = Object.keys(WHAT).find((suffix) => name.endsWith(suffix)) ?? '';
        return [name, statSync(join(folder, name)).size, WHAT[kind] ?? ''];
      }),
    note: 'The indexes of the active segment are written about once per second. They are rebuilt after a crash.',
  };
}
