/** Creates the topics of a broker or cluster that has just started, and waits for their leaders. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin, NewTopic } from '../client/admin/admin.ts';
import type { ClientError } from '../client/client-error.ts';

const LEADER_STEP_MS = 20;
const LEADER_MS_MAX = 30_000;

/** Leaves existing topics as they are, so that a restart with the same topics succeeds. Closes `admin`. */
export async function createStartTopics(admin: Admin, topics: readonly NewTopic[]): Promise<void> {
  try {
    const existing = await admin.listTopics();
    const missing = topics.filter(({ name }) => !existing.includes(name));
    if (missing.length > 0) await admin.createTopics(missing);
    for (const { name } of missing) await leaderOf(admin, name, 0, true);
  } finally {
    await admin.close();
  }
}

/** With `isNew`, tolerates a broker that does not know the topic yet. */
export async function leaderOf(admin: Admin, topic: string, partition: number, isNew = false): Promise<number> {
  const deadline = performance.now() + LEADER_MS_MAX;
  for (;;) {
    const [found] = await admin.describeTopics([topic]).catch((error: ClientError) => {
      if (isNew && error.kind === 'UNKNOWN_TOPIC_OR_PARTITION') return [];
      throw error;
    });
    const leader = found?.partitions.find((each) => each.index === partition)?.leader ?? -1;
    if (leader >= 0) return leader;
    if (performance.now() > deadline) throw new Error(`${topic}-${partition} has no leader`);
    await sleep(LEADER_STEP_MS);
  }
}
