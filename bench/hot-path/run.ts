// Compares the broker's CPU seconds per GB with another revision, and prints one JSON object per metric.
//
//   node bench/hot-path/run.ts [--against REV] [--batch 16384] [--fetch 1048576] [--in-flight 5] [--pairs 101]
//     [--megabytes 30] [--set key=value]…
//
// CPU time is less sensitive to background load than wall time. The pairs are short and many, because a shared machine
// changes speed within a second. Their median ratio resolves a few percent.
import { parseArgs } from 'node:util';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { monotonicMs } from '../load/monotonic.ts';
import { fetchFrames, prebuiltBatch, produceFrames } from '../load/prebuilt-frames.ts';
import { threadSeconds } from '../load/process-usage.ts';
import { type ServerProcess, startBroker } from '../peers/mqlab/server-process.ts';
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
    set: { type: 'string', multiple: true, default: [] },
  },
});
const WARMUP_REQUESTS = 30_000;
const WARMUP_BYTES_MAX = 2e9;
const settings = {
  'log.segment.delete.delay.ms': '0',
  ...Object.fromEntries(flags.set.map((each) => each.split(/=(.*)/s, 2) as [string, string])),
};
const batch = prebuiltBatch(Number(flags.batch), Number(flags.record));
const count = Math.ceil((Number(flags.megabytes) * 1e6) / batch.bytes.length);
const bytes = count * batch.bytes.length;

let topics = 0;

async function measure(server: ServerProcess): Promise<Record<string, number>> {
  const port = Number(server.bootstrap.split(':').at(-1));
  const topic = `hot-${topics++}`;
  const admin = new Admin(realPorts(), { 'bootstrap.servers': server.bootstrap });
  await admin.createTopics([{ name: topic, partitions: 1, replicationFactor: 1, configs: {} }]);
  const cost = async (work: () => Promise<void>): Promise<readonly [number, number]> => {
    const before = threadSeconds(server.pid);
    const beganMs = monotonicMs();
    await work();
    const seconds = (monotonicMs() - beganMs) / 1000;
    return [(threadSeconds(server.pid) - before) / (bytes / 1e9), bytes / 1e6 / seconds];
  };
  const produced = await cost(() => produceFrames(port, topic, batch, count, Number(flags['in-flight'])));
  const fetched = await cost(() => fetchFrames(port, topic, batch, bytes, Number(flags.fetch)));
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
    warmupRounds: Math.ceil(Math.min(WARMUP_REQUESTS, WARMUP_BYTES_MAX / batch.bytes.length) / count),
    async open({ otherLauncher }, onClose) {
      const server = await startBroker(settings, otherLauncher);
      onClose(server.stop);
      return () => measure(server);
    },
  },
  { batchBytes: batch.bytes.length },
);
