/** Lists the actions of a sized remedy, in order. */

import { largest } from '@mqlab/core/support/lists.ts';
import type { Forecast } from '../forecast.ts';
import type { Remedy } from '../model/advice.ts';
import { consumersMax } from '../model/layouts.ts';
import { isByKey, queuesOf } from '../model/remedies.ts';
import { type Action, type Procedure, procedureWith, type Routing, type Start } from './actions.ts';
import {
  compactionChange,
  compactionDuring,
  isEmpty,
  mayReset,
  pollSettings,
  pollShareOf,
  recordSecondsOf,
  retentionChanges,
} from './safeguards.ts';

/** Forwarded records may keep their old timestamps. */
const KEEPS_EVERYTHING = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' };

interface Context {
  readonly forecast: Forecast;
  readonly group: string;
  readonly topics: readonly string[];
  /** The time of the sample makes new names differ from those of an earlier incident. */
  readonly suffix: string;
  readonly rateLimit: number | null;
}

/** For the name of a file or a topic. Two groups that are behind at the same time must not share one. */
const namePart = (name: string): string =>
  name.replace(/[^\w.-]/gu, (other) => `_${other.codePointAt(0)!.toString(16)}`).slice(-100);

const when = (condition: boolean, ...actions: Action[]): Action[] => (condition ? actions : []);

/** @param remedy Null if there is none. The records are then still protected, and a group without members is started. */
export function procedureOf(forecast: Forecast, remedy: Remedy | null): Procedure {
  const { sampled, backlog } = forecast;
  const context: Context = {
    forecast,
    group: sampled?.group ?? 'GROUP',
    topics: [...new Set(backlog.partitions.map(({ topic }) => topic.name))],
    suffix: sampled === null ? '' : `-${new Date(sampled.endedAtMs).toISOString().slice(0, 16).replace(/\D/g, '')}`,
    rateLimit: rateLimitOf(forecast, remedy),
  };
  const { group, suffix, rateLimit } = context;
  const retention = retentionChanges(forecast, remedy);
  const compaction = compactionDuring(forecast, remedy).map(compactionChange);
  const changes = [...retention, ...compaction];
  const own = ownActions(context, remedy);
  const mayExpire = forecast.status === 'no-members' && remedy?.name !== 'skip';
  return procedureWith([
    ...when(retention.length > 0, { kind: 'raise-retention', changes: retention }),
    ...when(compaction.length > 0, { kind: 'delay-compaction', changes: compaction }),
    ...when(mayExpire, { kind: 'save-offsets', group, file: `offsets-${namePart(group)}${suffix}.csv`, copyTo: null }),
    ...when(
      own.some(({ kind }) => kind === 'start'),
      { kind: 'make-idempotent' },
    ),
    ...when(rateLimit !== null, { kind: 'limit-rate', callsPerSecond: rateLimit! }),
    ...own,
    ...when(changes.length > 0, { kind: 'restore', changes: changes.filter((each) => !isEmpty(each)) }),
  ]);
}

/** Consumers that are stopped or stuck resume at a speed that may be unknown. */
function rateLimitOf({ status, advice, goal }: Forecast, remedy: Remedy | null): number | null {
  if (remedy !== null) return remedy.rateLimit;
  const resumes = status === 'no-members' || status === 'stuck';
  return resumes && goal.downstreamRate < Infinity ? goal.downstreamRate : (advice?.remedies[0]?.rateLimit ?? null);
}

function ownActions(context: Context, remedy: Remedy | null): Action[] {
  if (remedy === null)
    return context.forecast.status === 'no-members' ? deploy(context, start(context, null)) : asItIs(context, []);
  switch (remedy.name) {
    case 'wait':
      return asItIs(context, [{ kind: 'watch', groups: [context.group] }]);
    case 'consumers':
      return scale(context, start(context, remedy.size));
    case 'queues':
      return scale(context, startQueues(context, remedy));
    case 'fan-out':
    case 'round-robin':
      return fanOut(context, remedy);
    case 'skip':
      return skip(context, remedy);
  }
}

/** @param threads All that share the rate limit. */
function start({ forecast, group, topics, rateLimit }: Context, count: number | null, threads = count): Start {
  const poll = pollSettings(recordSecondsOf(forecast, threads ?? consumersMax(forecast.backlog), rateLimit), true);
  const settings = { 'auto.offset.reset': 'earliest', ...poll } as const;
  return { kind: 'start', role: 'consumers', group, topics, count, settings, commit: 'after-poll' };
}

function routingOf({ forecast }: Context, { name }: Remedy): Routing {
  return isByKey(name, forecast.goal)
    ? { keyed: 'by-key', keyless: 'by-partition' }
    : { keyed: 'in-turn', keyless: 'in-turn' };
}

function startQueues(context: Context, remedy: Remedy): Start {
  const { forecast, rateLimit } = context;
  const count = remedy.consumers.length;
  const poll = pollSettings(recordSecondsOf(forecast, count * remedy.size, rateLimit), false);
  return {
    ...start(context, count),
    settings: { 'auto.offset.reset': 'earliest', 'enable.auto.commit': false, ...poll },
    commit: 'watermark',
    queues: { ...queuesOf(remedy.size, forecast.goal), routing: routingOf(context, remedy) },
  };
}

/** In a rolling restart, a member that still has the default offset reset could get a partition and skip its lag. */
function deploy({ forecast, group }: Context, members: Start): Action[] {
  return [
    ...when(forecast.backlog.consumers > 0 && mayReset(forecast), { kind: 'stop', role: 'consumers', group }),
    members,
    { kind: 'watch', groups: [group] },
  ];
}

/** The running consumers are deployed again only if Kafka's defaults are unsafe for them. */
function asItIs(context: Context, otherwise: Action[]): Action[] {
  const { forecast, rateLimit } = context;
  const { consumers } = forecast.backlog;
  const isTooSlow = forecast.advice !== null && pollShareOf({}, recordSecondsOf(forecast, consumers, null)) >= 1;
  const isUnsafe = mayReset(forecast) || rateLimit !== null || isTooSlow;
  return consumers > 0 && isUnsafe ? deploy(context, start(context, consumers)) : otherwise;
}

function scale(context: Context, members: Start): Action[] {
  const { status } = context.forecast;
  return [
    ...deploy(context, members),
    ...when(status !== 'no-members', { kind: status === 'draining' ? 'scale-back' : 'stay-scaled' }),
  ];
}

function fanOut(context: Context, remedy: Remedy): Action[] {
  const { forecast, group, topics, suffix } = context;
  const { partitions, consumers } = forecast.backlog;
  const [topic, workers] = [`${namePart(topics[0]!)}-${namePart(group)}-drain${suffix}`, `${group}-drain${suffix}`];
  const replicas = largest(partitions, (each) => each.topic.replicas);
  return [
    { kind: 'create-topic', topic, partitions: remedy.size, replicas, settings: KEEPS_EVERYTHING },
    { ...start(context, remedy.size), role: 'workers', group: workers, topics: [topic], deduplicates: true },
    { kind: 'stop', role: 'consumers', group },
    {
      ...start(context, remedy.readers.length),
      role: 'dispatchers',
      settings: { 'auto.offset.reset': 'earliest', 'enable.auto.commit': false },
      forwards: { topic, routing: routingOf(context, remedy) },
    },
    { kind: 'watch', groups: [group, workers] },
    { kind: 'stop', role: 'dispatchers', group },
    { kind: 'drain', group: workers },
    { kind: 'stop', role: 'workers', group: workers },
    start(context, consumers || null),
    { kind: 'delete-topic', topic },
  ];
}

function skip(context: Context, { size }: Remedy): Action[] {
  const { group, topics, suffix } = context;
  const [replay, members] = [`${group}-replay${suffix}`, start(context, size, 2 * size)];
  return [
    { kind: 'stop', role: 'consumers', group },
    { kind: 'save-offsets', group, file: `skipped-offsets-${namePart(group)}${suffix}.csv`, copyTo: replay },
    { kind: 'skip-to-end', group, topics },
    members,
    { ...members, role: 'replayers', group: replay },
    { kind: 'watch', groups: [group, replay] },
  ];
}
