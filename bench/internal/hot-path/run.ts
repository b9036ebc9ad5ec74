// Compares the broker's CPU seconds per GB with another revision, and prints one JSON object per metric.
//
//   node bench/internal/hot-path/run.ts [--against REV] [--batch 16384] [--fetch 1048576] [--in-flight 5] [--pairs 101]
//     [--megabytes 30] [--compression gzip|snappy|lz4|zstd] [--replicas 3] [--tls] [--set key=value]…
//
// With --compression, the records are JSON orders, and --batch and all results count bytes before compression. With
// --replicas, that many brokers run, the producer uses acks=all, and CPU time is the sum of all brokers.
//
// CPU time is less sensitive to background load than wall time. The pairs are short and many, because a shared machine
// changes speed within a second. Their median ratio resolves a few percent.

import { parseArgs } from 'node:util';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { readUserText } from '@mqlab/core/ports/real/user-files.ts';
import { CODECS } from '@mqlab/core/protocol/record-batch.ts';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import { threadSeconds } from '../../common/measure/process-usage.ts';
import { type Endpoint, fetchFrames, prebuiltBatch, produceFrames } from '../load/prebuilt-frames.ts';
import { startCluster } from '../peers/cluster.ts';
import { mqlabPeer } from '../peers/mqlab/mqlab.ts';
import type { RunningPeer } from '../peers/peer.ts';
import { javaBatch } from './java-batch.ts';
import { printComparison } from './print-comparison.ts';

const { values: flags } = parseArgs({
  options: {
    against: { type: 'string' },
    batch: { type: 'string', default: '16384' },
    record: { type: 'string', default: '1024' },
    fetch: { type: 'string', default: '1048576' },
    'in-flight': { type: 'string', default: '5' },
    pairs: { type: 'string', default: '101' },
    megabytes: { type: 'string', default: '30' },
    compression: { type: 'string', default: 'none' },
    replicas: { type: 'string', default: '1' },
    tls: { type: 'boolean', default: false },
    set: { type: 'string', multiple: true, default: [] },
  },
});
const WARMUP_REQUESTS = 30_000;
const WARMUP_BYTES_MAX = 2e9;
const settings = Object.fromEntries(flags.set.map((each) => each.split(/=(.*)/s, 2) as [string, string]));
const compression = CODECS.find((each) => each === flags.compression);
if (compression === undefined) throw new Error(`--compression must be one of ${CODECS.join(', ')}`);
const replicas = Number(flags.replicas);
if (!Number.isInteger(replicas) || replicas < 1) throw new Error('--replicas must be a positive integer');
const compressed = compression === 'none' ? null : javaBatch(compression, Number(flags.batch));
const batch = compressed ?? prebuiltBatch(Number(flags.batch), Number(flags.record));
const batchBytes = compressed?.uncompressedBytes ?? batch.bytes.length;
const count = Math.ceil((Number(flags.megabytes) * 1e6) / batchBytes);
const bytes = count * batchBytes;

let topics = 0;

/** Broker 1, which leads every partition. */
function leaderOf({ address, clientSettings }: RunningPeer): Endpoint {
  const port = Number(address.split(',')[0]!.split(':').at(-1));
  const truststore = clientSettings?.['ssl.truststore.location'];
  return truststore === undefined ? port : { port, authority: readUserText(truststore, 'credentials') };
}

async function measure(cluster: RunningPeer): Promise<Record<string, number>> {
  const leader = leaderOf(cluster);
  const topic = `hot-${topics++}`;
  const admin = new Admin(realPorts(), { 'bootstrap.servers': cluster.address, ...cluster.clientSettings });
  const assignments = [Array.from({ length: replicas }, (_, index) => index + 1)];
  await admin.createTopics([
    { name: topic, assignments, configs: { 'min.insync.replicas': `${Math.min(2, replicas)}` } },
  ]);
  const produce = (batches: number): Promise<void> =>
    produceFrames(leader, topic, batch, batches, Number(flags['in-flight']), 1, replicas > 1 ? -1 : 1);
  // A follower adds a new partition only after its parked fetch returns. This batch waits for that.
  if (replicas > 1) await produce(1);
  const cpuSeconds = (): number => cluster.pids.reduce((sum, pid) => sum + threadSeconds(pid), 0);
  const cost = async (work: () => Promise<void>): Promise<readonly [number, number]> => {
    const before = cpuSeconds();
    const beganMs = monotonicMs();
    await work();
    const seconds = (monotonicMs() - beganMs) / 1000;
    return [(cpuSeconds() - before) / (bytes / 1e9), bytes / 1e6 / seconds];
  };
  const produced = await cost(() => produce(count));
  const fetched = await cost(() => fetchFrames(leader, topic, batch, count * batch.bytes.length, Number(flags.fetch)));
  await admin.deleteTopics([topic]);
  await admin.close();
  return {
    produceCpuSecondsPerGb: produced[0],
    produceMegabytesPerSecond: produced[1],
    fetchCpuSecondsPerGb: fetched[0],
    fetchMegabytesPerSecond: fetched[1],
  };
}

await printComparison(
  {
    against: flags.against,
    pairs: Number(flags.pairs),
    warmupRounds: Math.ceil(Math.min(WARMUP_REQUESTS, WARMUP_BYTES_MAX / batchBytes) / count),
    async open({ version, otherLauncher: launcher }, onClose) {
      const directory = scratchDirectory('hot-path');
      const peer = mqlabPeer({ name: version, title: `mqlab at ${version}`, version, launcher, settings });
      const cluster = await startCluster(peer, directory, { brokers: replicas, tls: flags.tls });
      onClose(() => cluster.stop().finally(() => removeScratch(directory)));
      return () => measure(cluster);
    },
  },
  { batchBytes },
);
