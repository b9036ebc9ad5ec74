// What a start costs until a record is acknowledged, of this tree or of it against another checkout, interleaved:
//   node bench/hot-path/start.ts [--against DIR] [--partitions 1000] [--pairs 5]
// Without partitions over an empty folder, the making of a topic included; else over a folder that a clean end left, of its own for each checkout. Prints one JSON object a line for
// each metric. As in run.ts the main thread's processor time says most, and of the samples the least (Linux only).
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Session, type System } from '../compare/session.ts';
import { compared, interleaved } from '../load/interleave.ts';
import { monotonicMs } from '../load/monotonic.ts';
import { processUsage } from '../load/process-usage.ts';
import { mqlabPeer } from '../peers/mqlab/mqlab.ts';
import type { PeerTopic } from '../peers/peer.ts';
import { scratchFolder } from '../scratch-folder.ts';

const { values: flags } = parseArgs({
  options: {
    against: { type: 'string' },
    partitions: { type: 'string', default: '0' },
    pairs: { type: 'string', default: '5' },
  },
});
const PARTITIONS_PER_TOPIC = 8;
const topicCount = Math.ceil(Number(flags.partitions) / PARTITIONS_PER_TOPIC);

interface Figures {
  readonly mainThreadMs: number;
  readonly wallMs: number;
  readonly rssMegabytes: number;
}

interface Place {
  readonly system: System;
  /** Null: a new one for each start. */
  readonly folder: string | null;
  readonly topic: PeerTopic | null;
}

function systemOf(name: string, checkout: string): System {
  const launcher = resolve(checkout, 'core/cli/mqlab.js');
  return { peer: mqlabPeer({ name, title: name, version: checkout, launcher }), version: checkout };
}

async function placeOf(system: System): Promise<Place> {
  if (topicCount === 0) return { system, folder: null, topic: null };
  const folder = scratchFolder(`bench-${system.peer.name}`);
  const session = await Session.open(system, false, folder);
  const topics = await session.newTopics(topicCount, PARTITIONS_PER_TOPIC);
  await session.close(true);
  return { system, folder, topic: topics.at(-1)! };
}

async function start({ system, folder, topic }: Place): Promise<Figures> {
  const session = await Session.open(system, false, folder ?? undefined);
  try {
    const readyMs = monotonicMs();
    await session.produceOne(topic ?? (await session.newTopics(1, 1))[0]!);
    const wallMs = session.running.startMs + monotonicMs() - readyMs;
    const [pid] = session.running.pids;
    // Of a process: nanoseconds that its first thread ran.
    const ran = Number(readFileSync(`/proc/${pid}/schedstat`, 'latin1').split(' ')[0]);
    return { mainThreadMs: ran / 1e6, wallMs, rssMegabytes: processUsage(pid)!.rssBytes / 1e6 };
  } finally {
    await session.close(folder !== null);
  }
}

const here = fileURLToPath(new URL('../../', import.meta.url));
const mine = await placeOf(systemOf('here', here));
const other = await placeOf(systemOf('other', flags.against ?? here));
// The first start makes the start image, and leaves the engine's code of it at its end.
for (const place of [mine, other, mine, other]) await start(place);
const pairs = await interleaved(
  Number(flags.pairs),
  () => start(other),
  () => start(mine),
);
for (const metric of Object.keys(pairs[0]!.a) as (keyof Figures)[]) {
  const { a, b, ratio } = compared(pairs, (figures) => figures[metric]);
  const about = { metric, partitions: topicCount * PARTITIONS_PER_TOPIC, against: flags.against ?? 'itself' };
  process.stdout.write(`${JSON.stringify({ ...about, other: a, here: b, ratio })}\n`);
}
