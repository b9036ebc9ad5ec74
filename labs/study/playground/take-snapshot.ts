/** Converts a session to plain data for the view, without changing it. */
import type { GroupSnapshot, PartitionSnapshot } from '@mqlab/reports/cluster-view/snapshot.ts';
import { GROUP } from './consumer-app.ts';
import { goalsReached } from './goals.ts';
import { metricsOf } from './metrics.ts';
import { PRODUCER } from './plan.ts';
import type { Session } from './session.ts';
import type { PlaySnapshot, Route } from './snapshot.ts';
import { planToken } from './token.ts';
import { waitOf } from './waits.ts';

const ROWS_SHOWN = 60;
const EVENTS_SHOWN = 60;
/** A client that still uses a broker sends it a request at least this often, or its request times out. */
const REQUEST_MS_MAX = 1100;

export function takeSnapshot(session: Session): PlaySnapshot {
  const { producer, actors, database, judgement, settings } = session;
  const partitions = session.watch.snapshot();
  const consumers = session.consumers.flatMap(({ name, partitions: own, inHand }) => {
    const state = actors.stateOf(name);
    const sources = routesOf(session, name, partitions).filter(({ partition }) => own.includes(partition));
    return state === null ? [] : [{ name, state, partitions: own, sources, inHand }];
  });
  const system = {
    nodes: actors.nodes(session.controller),
    partitions,
    settings,
    producer: {
      state: actors.stateOf(PRODUCER)!,
      waiting: producer.waiting,
      acknowledged: producer.acknowledged.slice(-ROWS_SHOWN),
      isStreaming: producer.isStreaming,
      targets: routesOf(session, PRODUCER, partitions),
    },
    consumers,
  };
  const open = new Set([...session.watch.storedValues(), ...producer.waiting.map(({ value }) => value)]);
  const pending = [...open].filter((value) => !judgement.settled.has(value));
  const quietMs = Math.max(0, session.timeMs - (session.happenings.at(-1)?.at ?? 0));
  return {
    ...system,
    timeMs: session.timeMs,
    groups: [groupOf(partitions, session.committed.offsets)],
    wanted: session.wanted,
    metrics: metricsOf(session, system, consumers),
    wait: waitOf({ ...system, pending }, quietMs),
    quietMs,
    rows: database.rows.slice(-ROWS_SHOWN),
    rowCount: database.rows.length,
    counts: judgement.counts,
    harmed: Object.fromEntries(judgement.harmed),
    happenings: session.happenings.slice(-EVENTS_SHOWN),
    happeningCount: session.happeningCount,
    reached: goalsReached(session),
    upcoming: session.upcoming,
    token: planToken(session.plan),
    isFull: session.isFull,
  };
}

/** A client uses the leader, unless its latest request went to a former leader that has not learned of the election. */
function routesOf({ traffic }: Session, client: string, partitions: readonly PartitionSnapshot[]): Route[] {
  return partitions.flatMap(({ partition, leader, replicas }) => {
    // With several partitions, requests to the leader may be for another partition.
    const sinceLeader = leader === null || partitions.length > 1 ? Infinity : traffic.msSinceRequest(client, leader);
    const stale = replicas.find(
      ({ node, isStaleLeader }) =>
        isStaleLeader && traffic.msSinceRequest(client, node) < Math.min(REQUEST_MS_MAX, sinceLeader),
    );
    const node = stale?.node ?? leader;
    return node === null ? [] : [{ partition, node }];
  });
}

function groupOf(partitions: readonly PartitionSnapshot[], committed: ReadonlyMap<number, number>): GroupSnapshot {
  return {
    group: GROUP,
    offsets: partitions.map(({ topic, partition, leader, replicas }) => {
      const at = committed.get(partition) ?? null;
      const end = replicas.find(({ node }) => node === leader)?.highWatermark ?? null;
      return { topic, partition, committed: at, lag: end === null ? null : Math.max(0, end - (at ?? 0)) };
    }),
  };
}
