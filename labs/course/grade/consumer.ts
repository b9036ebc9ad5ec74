/** The consumer of a run. */
import type { Reply, Success } from '../host/protocol.ts';
import type { Node } from '../sim/node.ts';
import { type Context, call, RETRY_MS } from './client.ts';
import { RESPONSE_MS_MAX, requireError } from './violation.ts';

const SCAN_RECORDS = 500;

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
    if (cluster.isFollower(node) && cluster.epoch === epoch) requireError('fetch', reply, 'NOT_LEADER');
    if (cluster.isReplicated) return;
    if (reply.error !== undefined) return requireError('fetch', reply);
    if (reply.end < promisedEnd) throw ledger.lost(partition, reply.end, false);
    ledger.requireRead(node, records);
  });
}

/** Fetches what no reply has promised yet: from before it, from its start, and from within it. */
export async function peek(context: Context, node: Node, partitions: readonly number[]): Promise<void> {
  const fetches = partitions.flatMap((partition) => {
    const { promisedEnd } = context.ledger.partition(partition);
    const offsets = [promisedEnd, promisedEnd - 1, promisedEnd + 1].filter((offset) => offset >= 0);
    return offsets.map((offset) => fetch(context, node, partition, offset, SCAN_RECORDS));
  });
  await Promise.all(fetches);
}

/** Reads each partition from its start to its end, and then at a few offsets within and outside it. */
export async function readAll(context: Context): Promise<void> {
  const { cluster, ledger } = context;
  if (!cluster.isAvailable) return peek(context, cluster.leader, [0]);
  for (const partition of new Set([0, ...ledger.partitions.keys()])) {
    let [offset, start, end] = [0, 0, 0];
    do {
      const reply = await fetchPromised(context, partition, offset);
      ({ start, end } = reply);
      offset = Math.max(offset + reply.records.length, start);
    } while (offset < end);
    const probes = new Set([
      start - 1,
      start,
      start + 1,
      Math.floor((start + end) / 2),
      end - 2,
      end - 1,
      end,
      end + 3,
    ]);
    await Promise.all(
      [...probes].flatMap((each) => (each < 0 ? [] : fetch(context, cluster.leader, partition, each, 2))),
    );
  }
}

/** A new leader gets time to learn its high watermark. */
async function fetchPromised(context: Context, partition: number, offset: number): Promise<Success<'fetch'>> {
  const { simulation, cluster, ledger } = context;
  const { promisedEnd } = ledger.partition(partition);
  const deadlineMs = simulation.world.timeMs + RESPONSE_MS_MAX;
  for (let waitMs = RETRY_MS; ; waitMs *= 1.5) {
    const reply = await fetch(context, cluster.leader, partition, offset, SCAN_RECORDS);
    if (reply !== null && reply.error === undefined && reply.end >= promisedEnd) return reply;
    if (reply !== null && simulation.world.timeMs > deadlineMs) {
      requireError('fetch', reply);
      throw ledger.lost(partition, (reply as Success<'fetch'>).end, true);
    }
    await simulation.sleep(waitMs);
  }
}
