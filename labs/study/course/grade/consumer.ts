/** The consumer of a run. */
import type { Reply, Success } from '../host/protocol.ts';
import type { Node } from '../sim/node.ts';
import { type Context, call, msLeft, RETRY_MS } from './client.ts';
import { requireError } from './violation.ts';

const SCAN_RECORDS = 500;
const BRIEF_FETCHES = 16;

export function fetch(
  context: Context,
  node: Node,
  partition: number,
  offset: number,
  max: number,
): Promise<Reply<'fetch'> | null> {
  const { simulation, cluster, ledger } = context;
  const request = { type: 'fetch', partition, offset, max } as const;
  const [{ promisedEnd }, { epoch }] = [ledger.partition(partition), cluster];
  return call(context, node, request, (reply) => {
    if (reply.error !== undefined)
      simulation.record({ kind: 'call', node: node.name, request, reply, isRoutine: true });
    const records = reply.error === undefined ? ledger.fetched(node, request, reply) : [];
    if (cluster.mustRedirect(node) && cluster.epoch === epoch) requireError('fetch', reply, 'NOT_LEADER');
    if (cluster.isReplicated) return;
    if (reply.error !== undefined) return requireError('fetch', reply);
    if (reply.end < promisedEnd) throw ledger.lost(partition, reply.end, false);
    ledger.requireRead(node, records);
  });
}

/** Fetches what no reply has promised yet: from before it, from its start, and from within it. */
export async function peek(context: Context, node: Node, partitions: readonly number[], isWide = false): Promise<void> {
  const fetches = partitions.flatMap((partition) => {
    const { promisedEnd, sent } = context.ledger.partition(partition);
    const edges = isWide ? [0, sent, sent + 3] : [];
    const offsets = [promisedEnd, promisedEnd - 1, promisedEnd + 1, ...edges].filter((offset) => offset >= 0);
    return offsets.map((offset) => fetch(context, node, partition, offset, SCAN_RECORDS));
  });
  await Promise.all(fetches);
}

/**
 * Reads each partition from its start to its end, and then at a few offsets within and outside it.
 *
 * @param isBrief Skips ahead if fetches return little, and then reads only the last record again.
 */
export async function readAll(context: Context, isBrief: boolean): Promise<void> {
  const { cluster, ledger } = context;
  if (!cluster.isAvailable) return peek(context, cluster.leader, [0]);
  for (const partition of new Set([0, ...ledger.partitions.keys()])) {
    let [offset, start, end, fetches] = [0, 0, 0, 0];
    do {
      const reply = await fetchPromised(context, partition, offset);
      ({ start, end } = reply);
      offset = Math.max(offset + reply.records.length, start);
      if (isBrief && ++fetches > BRIEF_FETCHES) offset += Math.floor((end - offset) / 4);
    } while (offset < end);
    const probes = new Set(
      isBrief
        ? [end - 1]
        : [start - 1, start, start + 1, Math.floor((start + end) / 2), end - 2, end - 1, end, end + 3],
    );
    await Promise.all(
      [...probes].flatMap((each) => (each < 0 ? [] : fetch(context, cluster.leader, partition, each, 2))),
    );
  }
}

/** A new leader gets time to learn its high watermark. */
async function fetchPromised(context: Context, partition: number, offset: number): Promise<Success<'fetch'>> {
  const { simulation, cluster, ledger } = context;
  const { promisedEnd } = ledger.partition(partition);
  const sinceMs = simulation.world.timeMs;
  for (let waitMs = RETRY_MS; ; waitMs *= 1.5) {
    const reply = await fetch(context, cluster.leader, partition, offset, SCAN_RECORDS);
    if (reply !== null && reply.error === undefined && reply.end >= promisedEnd) return reply;
    if (reply !== null && msLeft(context, sinceMs) < 0) {
      requireError('fetch', reply);
      throw ledger.lost(partition, (reply as Success<'fetch'>).end, true);
    }
    await simulation.sleep(waitMs);
  }
}
