/** Converts a session to plain data for the view, without changing it. */
import type { GroupSnapshot, PartitionSnapshot } from '@mqlab/reports/cluster-view/snapshot.ts';
import { GROUP } from './consumer-app.ts';
import { goalsReached } from './goals.ts';
import { PRODUCER } from './plan.ts';
import type { Session } from './session.ts';
import type { PlaySnapshot } from './snapshot.ts';
import { planToken } from './token.ts';

const ROWS_SHOWN = 60;
const EVENTS_SHOWN = 60;

export function takeSnapshot(session: Session): PlaySnapshot {
  const { producer, consumers, actors, database, judgement } = session;
  const partitions = session.watch.snapshot();
  return {
    timeMs: session.timeMs,
    nodes: actors.nodes(session.controller),
    partitions,
    groups: [groupOf(partitions, session.committed.offsets)],
    settings: session.settings,
    wanted: session.wanted,
    producer: {
      state: actors.stateOf(PRODUCER)!,
      waiting: producer.waiting,
      isStreaming: producer.isStreaming,
    },
    consumers: consumers.flatMap(({ name, partitions: own, inHand }) => {
      const state = actors.stateOf(name);
      return state === null ? [] : [{ name, state, partitions: own, inHand }];
    }),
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
