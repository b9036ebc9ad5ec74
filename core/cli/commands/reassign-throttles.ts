import type { Admin } from '../../client/admin/admin.ts';
import type { ConfigChange, ConfigChanges } from '../../client/admin/configs.ts';
import type { ReplicaMove } from '../../client/admin/log-dirs.ts';
import type { OngoingReassignment } from '../../client/admin/partitions.ts';
import { keyOf, type TopicPartition } from '../../client/consumer/topic-partition.ts';
import { say } from '../kit/output.ts';

/** Replication throttles: topic settings select the replicas, and broker settings limit the bytes per second. */
const RATES = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
const DIR_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const LEADERS = 'leader.replication.throttled.replicas';
const FOLLOWERS = 'follower.replication.throttled.replicas';

interface Placed extends TopicPartition {
  readonly replicas: readonly number[];
}

interface ThrottledMoves {
  /** Reassignments already in progress. */
  readonly moving: readonly OngoingReassignment[];
  /** The current replicas of each target, in the same order. */
  readonly current: readonly Placed[];
  readonly targets: readonly Placed[];
  readonly dirs: readonly ReplicaMove[];
  /** Bytes per second, or null to leave the throttle unchanged. */
  readonly throttle: number | null;
  readonly dirThrottle: number | null;
}

export async function setThrottles(admin: Admin, moves: ThrottledMoves): Promise<void> {
  const { throttle, dirThrottle, dirs } = moves;
  if (throttle === null && dirThrottle === null) return;
  say(
    'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.',
  );
  if (throttle !== null) {
    const routes = routesOf(moves);
    const topics = Map.groupBy(routes, ({ topic }) => topic);
    const list = (own: readonly Route[], of: 'from' | 'to') =>
      own.flatMap((route) => route[of].map((id) => `${route.partition}:${id}`)).join(',');
    await admin.incrementalAlterConfigs(
      [...topics].map(([name, own]) => ({
        type: 'topic',
        name,
        changes: [set(LEADERS, list(own, 'from')), set(FOLLOWERS, list(own, 'to'))],
      })),
    );
    const brokers = new Set(routes.flatMap(({ from, to }) => [...from, ...to]));
    await admin.incrementalAlterConfigs(
      [...brokers].map((id) =>
        ofBroker(
          id,
          RATES.map((name) => set(name, String(throttle))),
        ),
      ),
    );
    say(`The inter-broker throttle limit was set to ${throttle} B/s`);
  }
  if (dirThrottle !== null) {
    const brokers = new Set(dirs.map(({ brokerId }) => brokerId));
    await admin.incrementalAlterConfigs([...brokers].map((id) => ofBroker(id, [set(DIR_RATE, String(dirThrottle))])));
    say(`The replica-alter-dir throttle limit was set to ${dirThrottle} B/s`);
  }
}

const set = (name: string, value: string): ConfigChange => ({ name, operation: 'set', value });
const ofBroker = (id: number, changes: ConfigChange[]): ConfigChanges => ({
  type: 'broker',
  name: String(id),
  changes,
});

interface Route extends TopicPartition {
  readonly from: readonly number[];
  readonly to: readonly number[];
}

/** Returns the source and destination brokers of both ongoing and new reassignments. */
function routesOf({ moving, current, targets }: ThrottledMoves): Route[] {
  const routes = new Map<string, Route>();
  for (const { topic, partition, replicas, addingReplicas } of moving)
    routes.set(keyOf({ topic, partition }), {
      topic,
      partition,
      from: replicas.filter((id) => !addingReplicas.includes(id)),
      to: addingReplicas,
    });
  for (const [i, { topic, partition, replicas }] of targets.entries()) {
    const from = routes.get(keyOf({ topic, partition }))?.from ?? current[i]!.replicas;
    const to = replicas.filter((id) => !from.includes(id));
    routes.set(keyOf({ topic, partition }), { topic, partition, from, to });
  }
  return [...routes.values()];
}

/** Returns true if any throttle was removed. */
export async function clearThrottles(admin: Admin, targets: readonly TopicPartition[]): Promise<boolean> {
  const { brokers } = await admin.describeCluster();
  const resources = [
    ...brokers.map(({ nodeId }) => ({ type: 'broker' as const, name: String(nodeId) })),
    ...[...new Set(targets.map(({ topic }) => topic))].map((name) => ({ type: 'topic' as const, name })),
  ];
  const described = await admin.describeConfigs(resources);
  const changes = resources.flatMap((resource): ConfigChanges[] => {
    const own =
      resource.type === 'broker'
        ? { source: 2, names: [...RATES, DIR_RATE] }
        : { source: 1, names: [LEADERS, FOLLOWERS] };
    const given = (described.get(`${resource.type}:${resource.name}`) ?? []).filter(
      ({ name, source }) => source === own.source && own.names.includes(name),
    );
    return given.length === 0
      ? []
      : [{ ...resource, changes: given.map(({ name }) => ({ name, operation: 'delete' })) }];
  });
  if (changes.length > 0) await admin.incrementalAlterConfigs(changes);
  return changes.length > 0;
}
