// Compares the broker's longest stall during segment roll and topic deletion with another revision, and prints one JSON
// object per metric.
//
//   node bench/internal/hot-path/stalls.ts [--against REV] [--pairs 5] [--megabytes 1800] [--rate 200]
//
// One connection writes at `--rate` MB/s past the end of a segment. Another repeatedly sends ApiVersions requests.
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { ApiVersions } from '@mqlab/core/protocol/messages/18-api-versions.ts';
import { RpcClient } from '@mqlab/core/rpc/rpc-client.ts';
import { writeBack } from '../load/page-cache.ts';
import { prebuiltBatch, produceFrames } from '../load/prebuilt-frames.ts';
import driver from '../peers/kafka-driver.ts';
import { startBroker } from '../peers/mqlab/server-process.ts';
import { printComparison } from './print-comparison.ts';

const { values: flags } = parseArgs({
  options: {
    against: { type: 'string' },
    pairs: { type: 'string', default: '5' },
    megabytes: { type: 'string', default: '1800' },
    rate: { type: 'string', default: '200' },
  },
});
const TOPIC = { name: 'stalls', partitions: 1 };
const STEP_MEGABYTES = 10;
const IN_FLIGHT = 5;
const ASK_MS = 5;
const DELETION_MS = 2_000;
const batch = prebuiltBatch(65_536, 1024);

async function longestWaitMs(client: RpcClient, work: Promise<unknown>): Promise<number> {
  const ended = work.then(() => true);
  let longest = 0;
  do {
    const began = performance.now();
    await client.send(ApiVersions, { clientSoftwareName: 'stalls', clientSoftwareVersion: '1' });
    longest = Math.max(longest, performance.now() - began);
  } while (!(await Promise.race([ended, sleep(ASK_MS, false)])));
  return longest;
}

async function write(port: number): Promise<void> {
  const count = Math.ceil((STEP_MEGABYTES * 1e6) / batch.bytes.length);
  const stepMs = (STEP_MEGABYTES / Number(flags.rate)) * 1000;
  for (let written = 0; written < Number(flags.megabytes); written += STEP_MEGABYTES)
    await Promise.all([produceFrames(port, TOPIC.name, batch, count, IN_FLIGHT), sleep(stepMs)]);
}

async function measure(launcher: string): Promise<Record<string, number>> {
  await writeBack();
  const server = await startBroker({ 'log.segment.delete.delay.ms': '0' }, launcher);
  try {
    const port = Number(server.bootstrap.split(':').at(-1));
    await driver.createTopics(server.bootstrap, [TOPIC]);
    const client = await RpcClient.connect(realPorts(), { host: '127.0.0.1', port });
    const longestWhileWritingMs = await longestWaitMs(client, write(port));
    const deleted = driver.deleteTopics!(server.bootstrap, [TOPIC]).then(() => sleep(DELETION_MS));
    const longestWhileDeletingMs = await longestWaitMs(client, deleted);
    client.close();
    return { longestWhileWritingMs, longestWhileDeletingMs };
  } finally {
    await server.stop();
  }
}

await printComparison({
  against: flags.against,
  pairs: Number(flags.pairs),
  warmupRounds: 0,
  open: async (build) => () => measure(build.otherLauncher),
});
