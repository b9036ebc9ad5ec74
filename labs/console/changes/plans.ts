/**
 * The changes that the console supports, and their previews. The brokers validate a change if they have a dry run for
 * it.
 */
import { timeOf } from '@mqlab/core/cli/values/datetime.ts';
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import type { ConfigChange } from '@mqlab/core/client/admin/configs.ts';
import { planReset, type ResetTarget, resetGroup } from '@mqlab/core/client/admin/group-reset.ts';
import { nearestName } from '@mqlab/core/support/spelling.ts';
import { count, mapOf, object, schemaProblems, string, type TypeOf, variant } from '@mqlab/reports/schema.ts';
import * as v from 'valibot';

/** An invalid change request. */
export class ChangeError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'ChangeError';
  }
}

const optionalCount = v.optional(count);

const changeInput = variant('kind', [
  object({
    kind: v.literal('create-topic'),
    topic: string,
    partitions: optionalCount,
    replicas: optionalCount,
    settings: v.optional(mapOf(string)),
  }),
  object({ kind: v.literal('delete-topic'), topic: string }),
  // A null value removes the topic's override.
  object({ kind: v.literal('alter-topic'), topic: string, settings: mapOf(v.nullable(string)) }),
  object({
    kind: v.literal('reset-offsets'),
    group: string,
    /** Defaults to all partitions for which the group has committed offsets. */
    topic: v.optional(string),
    /** `earliest`, `latest`, an offset, `+n`, `-n`, or an ISO 8601 time. */
    to: string,
  }),
  object({ kind: v.literal('delete-group'), group: string }),
  object({
    kind: v.literal('send-record'),
    topic: string,
    partition: optionalCount,
    key: v.optional(string),
    value: string,
  }),
]);

export type ChangeInput = TypeOf<typeof changeInput>;

export interface Planned {
  readonly kind: ChangeInput['kind'];
  readonly subject: string;
  readonly isLasting: boolean;
  /** A description for the log. */
  readonly said: string;
  readonly rows: readonly { readonly name: string; readonly before: string | null; readonly after: string | null }[];
  /** Applies the change. Resolves with details of the outcome, if there are any. */
  readonly run: () => Promise<string | undefined>;
}

export type Sender = (record: { topic: string; partition?: number; key: string | null; value: string }) => Promise<{
  readonly partition: number;
  readonly offset: number;
}>;

/** Validates a change and prepares its preview. Rejects with `ChangeError` or with the broker's error. */
export async function planOf(admin: Admin, send: Sender, given: unknown): Promise<Planned> {
  const problems = schemaProblems(changeInput, given, 'change');
  if (problems.length > 0) throw new ChangeError(problems.join('; '));
  const input = given as ChangeInput;
  switch (input.kind) {
    case 'create-topic':
      return createTopic(admin, input);
    case 'delete-topic':
      return deleteTopic(admin, input);
    case 'alter-topic':
      return alterTopic(admin, input);
    case 'reset-offsets':
      return resetOffsets(admin, input);
    case 'delete-group':
      return deleteGroup(admin, input);
    case 'send-record':
      return sendRecord(admin, send, input);
  }
}

type Input<Kind extends ChangeInput['kind']> = Extract<ChangeInput, { readonly kind: Kind }>;

async function createTopic(admin: Admin, input: Input<'create-topic'>): Promise<Planned> {
  const { topic: name, partitions, replicas: replicationFactor, settings: configs = {} } = input;
  const topic = { name, partitions, replicationFactor, configs };
  await admin.createTopics([topic], { validateOnly: true });
  return {
    kind: input.kind,
    subject: name,
    isLasting: false,
    said: `create topic ${name}`,
    rows: [
      { name: 'partitions', before: null, after: String(partitions ?? 'num.partitions') },
      { name: 'replicas', before: null, after: String(replicationFactor ?? 'default.replication.factor') },
      ...Object.entries(configs).map(([key, value]) => ({ name: key, before: null, after: value })),
    ],
    run: async () => void (await admin.createTopics([topic])),
  };
}

async function deleteTopic(admin: Admin, { kind, topic }: Input<'delete-topic'>): Promise<Planned> {
  const [described] = await admin.describeTopics([topic]);
  return {
    kind,
    subject: topic,
    isLasting: true,
    said: `delete topic ${topic}`,
    rows: [{ name: 'partitions', before: String(described!.partitions.length), after: null }],
    run: async () => void (await admin.deleteTopics([topic])),
  };
}

async function alterTopic(admin: Admin, { kind, topic, settings }: Input<'alter-topic'>): Promise<Planned> {
  const changes = Object.entries(settings).map(
    ([name, value]): ConfigChange =>
      value === null ? { name, operation: 'delete' } : { name, operation: 'set', value },
  );
  if (changes.length === 0) throw new ChangeError('settings: at least one setting is required');
  const resource = { type: 'topic', name: topic, changes } as const;
  await admin.incrementalAlterConfigs([resource], { validateOnly: true });
  const before = new Map(
    (await admin.describeConfigs([resource])).get(`topic:${topic}`)?.map((each) => [each.name, each.value]),
  );
  // A broker accepts the deletion of any name.
  const unknown = changes.find(({ name, operation }) => operation === 'delete' && !before.has(name))?.name;
  if (unknown !== undefined) {
    const nearest = nearestName(unknown, [...before.keys()]);
    throw new ChangeError(`Unknown topic setting ${unknown}${nearest === null ? '' : `. Did you mean ${nearest}?`}`);
  }
  return {
    kind,
    subject: topic,
    isLasting: false,
    said: `alter topic ${topic}: ${changes.map(({ name, value }) => `${name}=${value ?? '(default)'}`).join(', ')}`,
    rows: changes.map(({ name, value }) => ({ name, before: before.get(name) ?? null, after: value ?? null })),
    run: async () => void (await admin.incrementalAlterConfigs([resource])),
  };
}

async function resetOffsets(admin: Admin, { kind, group, topic, to }: Input<'reset-offsets'>): Promise<Planned> {
  const partitions = topic === undefined ? null : await partitionsOf(admin, topic);
  const reset = await planReset(admin, group, resetTarget(to), partitions);
  return {
    kind,
    subject: group,
    isLasting: false,
    said: `reset offsets of group ${group} to ${to}${topic === undefined ? '' : ` in ${topic}`}`,
    rows: reset.moves.map((move) => ({
      name: `${move.topic}-${move.partition}`,
      before: move.current === null ? null : String(move.current),
      after: String(move.offset),
    })),
    run: async () => void (await resetGroup(admin, reset)),
  };
}

async function partitionsOf(admin: Admin, topic: string) {
  const [described] = await admin.describeTopics([topic]);
  return described!.partitions.map(({ index }) => ({ topic, partition: index }));
}

function resetTarget(to: string): ResetTarget {
  if (to === 'earliest' || to === 'latest') return { kind: to };
  if (/^\d{1,15}$/.test(to)) return { kind: 'offset', offset: Number(to) };
  if (/^[+-]\d{1,15}$/.test(to)) return { kind: 'shift', by: Number(to) };
  return { kind: 'time', timestamp: timeOf('to', to) };
}

async function deleteGroup(admin: Admin, { kind, group }: Input<'delete-group'>): Promise<Planned> {
  const [described] = await admin.describeGroups([group]);
  if (described!.members.length > 0)
    throw new ChangeError(
      `Group ${group} has ${described!.members.length} members. Only an empty group can be deleted.`,
    );
  return {
    kind,
    subject: group,
    isLasting: true,
    said: `delete group ${group}`,
    rows: [{ name: 'state', before: described!.state, after: null }],
    run: async () => void (await admin.deleteGroups([group])),
  };
}

async function sendRecord(admin: Admin, send: Sender, input: Input<'send-record'>): Promise<Planned> {
  const { kind, topic, partition, key, value } = input;
  const [described] = await admin.describeTopics([topic]);
  const total = described!.partitions.length;
  if (partition !== undefined && partition >= total)
    throw new ChangeError(`partition ${partition}: topic ${topic} has partitions 0 to ${total - 1}`);
  return {
    kind,
    subject: topic,
    isLasting: false,
    said: `send a record to ${topic}`,
    rows: [
      { name: 'partition', before: null, after: partition === undefined ? null : String(partition) },
      { name: 'key', before: null, after: key ?? null },
      { name: 'value', before: null, after: value },
    ],
    run: async () => {
      const sent = await send({ topic, key: key ?? null, value, ...(partition === undefined ? {} : { partition }) });
      return `partition ${sent.partition}, offset ${sent.offset}`;
    },
  };
}
