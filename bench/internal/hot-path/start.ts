// Compares the time to the first acknowledged record with another revision, and prints one JSON object per metric.
// Linux only.
//
//   node bench/internal/hot-path/start.ts [--against REV] [--partitions 1000] [--pairs 5]
//
// Without `--partitions`, the data directory is empty and the time includes creating a topic. Otherwise each revision
// restarts on its own directory after a clean shutdown. The most reliable result is the minimum of `mainThreadMs`.
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { processUsage } from '../../common/measure/process-usage.ts';
import { Session, type System } from '../compare/session.ts';
import { firstAcknowledgedMs } from '../compare/start-up.ts';
import type { PeerTopic } from '../peers/peer.ts';
import { printComparison } from './print-comparison.ts';

const { values: flags } = parseArgs({
  options: {
    against: { type: 'string' },
    partitions: { type: 'string', default: '0' },
    pairs: { type: 'string', default: '5' },
  },
});
const PARTITIONS_PER_TOPIC = 8;
const topicCount = Math.ceil(Number(flags.partitions) / PARTITIONS_PER_TOPIC);

interface Place {
  readonly system: System;
  /** Null means a new directory for each start. */
  readonly folder: string | null;
  readonly topic: PeerTopic | null;
}

async function placeOf(system: System): Promise<Place> {
  if (topicCount === 0) return { system, folder: null, topic: null };
  const folder = scratchDirectory(`bench-${system.peer.name}`);
  const session = await Session.open(system, false, folder);
  const topics = await session.newTopics(topicCount, PARTITIONS_PER_TOPIC);
  await session.close(true);
  return { system, folder, topic: topics.at(-1)! };
}

async function start({ system, folder, topic }: Place): Promise<Record<string, number>> {
  const session = await Session.open(system, false, folder ?? undefined);
  try {
    const wallMs = await firstAcknowledgedMs(session, topic ?? undefined);
    const [pid] = session.running.pids;
    // The first field is the main thread's CPU time in nanoseconds.
    const ran = Number(readFileSync(`/proc/${pid}/schedstat`, 'latin1').split(' ')[0]);
    return { mainThreadMs: ran / 1e6, wallMs, rssMegabytes: processUsage(pid)!.rssBytes / 1e6 };
  } finally {
    await session.close(folder !== null);
  }
}

await printComparison(
  {
    against: flags.against,
    pairs: Number(flags.pairs),
    // The first start builds the startup image, and writes its V8 code cache on exit.
    warmupRounds: 2,
    async open(build) {
      const place = await placeOf(build);
      return () => start(place);
    },
  },
  { partitions: topicCount * PARTITIONS_PER_TOPIC },
);
