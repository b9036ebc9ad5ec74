/**
 * Measures how much throughput is kept when the same load goes to 1,000 topics instead of 64, with eight partitions
 * each.
 *
 * One server holds all topics, and the load alternates between 64 of them and all of them. After each measurement, the
 * segments are flushed and evicted from the page cache. Otherwise a virtual machine would fault in new memory, which
 * slows down only the later measurements.
 *
 * The goal compares mqlab with itself, so Kafka is not run. `bench scale` measures Kafka with many topics.
 */

import { inRound, measureRounds, type Round } from '../../../common/measure/rounds.ts';
import { randomTextPayload } from '../../../common/workload/payload.ts';
import { Session, type System } from '../../compare/session.ts';
import { type CompareWorkload, loadWorkload, producerSetting, shortened } from '../../compare/workload.ts';
import { evictSegments } from '../../load/page-cache.ts';
import { loadPeer } from '../../load/peer-load.ts';
import type { PeerTopic } from '../../peers/peer.ts';
import { TOPIC_COUNTS, topicsWorkload } from '../goals.ts';
import { only, type Part, type PartContext } from '../part.ts';

const GROUP = 'Many topics';
const SEED = 20_260_108;
/** A quick run uses fewer topics, because creating them takes most of the time. */
const QUICK_COUNTS = [64, 256];

export const topics: Part = {
  name: 'topics',
  about: 'The same load on 64 and 1,000 topics',
  run: (context) => inTurn(context, only(context.systems, 'mqlab')),
};

interface Server {
  readonly session: Session;
  readonly topics: readonly PeerTopic[];
}

/** Measures these systems in interleaved rounds. A system that fails drops out. */
async function inTurn(context: PartContext, systems: readonly System[]): Promise<void> {
  const { pairs, progress, failures, isQuick } = context;
  const asked = { ...loadWorkload(topicsWorkload(TOPIC_COUNTS[0])), warmupMs: 300, measureMs: 1_200 };
  const workload = isQuick ? shortened(asked) : asked;
  const counts = isQuick ? QUICK_COUNTS : TOPIC_COUNTS;
  const sessions: Session[] = [];
  const servers: Server[] = [];
  const fail = ({ peer }: System, error: Error): unknown => failures.push(`topics, ${peer.name}: ${error.message}`);
  try {
    for (const system of systems)
      try {
        progress(
          `topics: ${system.peer.name}, creating ${counts.at(-1)} topics with ${workload.partitions} partitions each`,
        );
        const session = await Session.open(system, false);
        sessions.push(session);
        const topics = await session.newTopics(counts.at(-1)!, workload.partitions);
        await session.touch(topics);
        servers.push({ session, topics });
      } catch (error) {
        fail(system, error as Error);
      }
    await measureRounds(
      servers,
      { rounds: pairs, warmupRounds: 1, onFailure: ({ session }, error) => fail(session.system, error) },
      (server, round) => measureCounts(context, workload, counts, server, round),
    );
  } finally {
    // A clean shutdown would flush 8,000 partitions.
    for (const session of sessions) await session.running.kill?.();
    await Promise.all(sessions.map((session) => session.close()));
  }
}

async function measureCounts(
  { recorder, progress }: PartContext,
  workload: CompareWorkload,
  counts: readonly number[],
  { session, topics }: Server,
  { index: pair, isWarmup, label }: Round,
): Promise<void> {
  const { system } = session;
  const rates = new Map<number, number>();
  for (const count of inRound(counts, pair)) {
    progress(`topics: ${system.peer.name}, ${count}, ${label}`);
    rates.set(count, await rateOver(topics.slice(0, count), session, workload));
    await evictSegments(session.dataDir);
  }
  if (isWarmup) return;
  for (const [count, rate] of rates) {
    recorder.add(GROUP, topicsWorkload(count), 'produce throughput', system, pair, rate);
    if (count === TOPIC_COUNTS[0]) continue;
    const kept = (rate / rates.get(TOPIC_COUNTS[0])!) * 100;
    recorder.add(GROUP, topicsWorkload(count), 'throughput kept', system, pair, kept);
  }
}

/** Returns the throughput in bytes per second. */
async function rateOver(topics: readonly PeerTopic[], session: Session, workload: CompareWorkload): Promise<number> {
  const payload = randomTextPayload(workload.recordBytes, SEED);
  const result = await loadPeer(session.target, { ...producerSetting(workload), topics }, payload);
  if (result.failed > 0)
    throw new Error(`${result.failed} records failed with ${topics.length} topics: ${result.failure}`);
  return result.bytesPerSecond;
}
