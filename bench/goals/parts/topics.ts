/**
 * How much of the throughput is left when the same load goes to more topics: 64 and 1,000, of eight partitions each.
 *
 * Method: one server with all topics, each partition with a few records in it; the load goes to 64 or all of them, in rounds, up and down, and what is kept is taken
 * within a round. After each window all that was written goes to the device and leaves the page cache. Two revisions of mqlab take turns, since one is judged by the other;
 * Kafka has the machine's memory to itself.
 *
 * Why not a server for each number: they share the memory, and Kafka maps two index files of 10 MiB a partition, which are holes that the system's read-ahead fills its page
 * cache with (20 GB for three servers with 10,560 partitions: Kafka then wrote 6 MB/s where one server alone with 8,000 wrote 110 to 180). Why not topics that become more: after some
 * fifteen gigabytes of page cache every write slows down (memory that the virtual machine has not had yet), and that befalls the later windows alone.
 */

import { Session, type System } from '../../compare/session.ts';
import { type CompareWorkload, loadWorkload, producerSetting, shortened } from '../../compare/workload.ts';
import { forgetSegments } from '../../load/page-cache.ts';
import { loadPeer } from '../../load/peer-load.ts';
import { inRound, measureRounds, type Round } from '../../measure/rounds.ts';
import { randomTextPayload } from '../../payload.ts';
import type { PeerTopic } from '../../peers/peer.ts';
import { TOPIC_COUNTS, topicsWorkload } from '../goals.ts';
import { only, type Part, type PartContext } from '../part.ts';

const GROUP = 'Many topics';
const SEED = 20_260_108;
/** With fewer in a quick run: making the topics takes longest. */
const QUICK_COUNTS = [64, 256];

export const topics: Part = {
  name: 'topics',
  about: 'the same load over 64 and 1,000 topics',
  async run(context) {
    await inTurn(context, only(context.systems, 'mqlab'));
    await inTurn(context, only(context.systems, 'kafka'));
  },
};

interface Server {
  readonly session: Session;
  readonly topics: readonly PeerTopic[];
}

/** A system that fails is out, with its reason; the others go on. */
async function inTurn(context: PartContext, systems: readonly System[]): Promise<void> {
  const { pairs, progress, failures, isQuick } = context;
  const asked = loadWorkload(topicsWorkload(TOPIC_COUNTS[0]));
  const workload = isQuick ? shortened(asked) : asked;
  const counts = isQuick ? QUICK_COUNTS : TOPIC_COUNTS;
  const sessions: Session[] = [];
  const servers: Server[] = [];
  const fail = ({ peer }: System, error: Error): unknown => failures.push(`topics, ${peer.name}: ${error.message}`);
  try {
    for (const system of systems)
      try {
        progress(`topics: ${system.peer.name}, making ${counts.at(-1)} × ${workload.partitions}`);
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
    await forgetSegments(session.dataDir);
  }
  if (isWarmup) return;
  for (const [count, rate] of rates) {
    recorder.add(GROUP, topicsWorkload(count), 'produce throughput', system, pair, rate);
    if (count === TOPIC_COUNTS[0]) continue;
    const kept = (rate / rates.get(TOPIC_COUNTS[0])!) * 100;
    recorder.add(GROUP, topicsWorkload(count), 'throughput kept', system, pair, kept);
  }
}

/** In bytes a second. */
async function rateOver(topics: readonly PeerTopic[], session: Session, workload: CompareWorkload): Promise<number> {
  const payload = randomTextPayload(workload.recordBytes, SEED);
  const result = await loadPeer(session.target, { ...producerSetting(workload), topics }, payload);
  if (result.failed > 0) throw new Error(`${topics.length} topics: ${result.failed} failed: ${result.failure}`);
  return result.bytesPerSecond;
}
