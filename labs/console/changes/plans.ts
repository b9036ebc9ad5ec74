/** What can be changed, and what each change would do: checked by the brokers where they can check without doing it. */
import { timeOf } from '@mqlab/core/cli/values/datetime.ts';
import type { Admin, ConfigChange } from '@mqlab/core/client/admin/admin.ts';
import { planReset, type ResetTarget, resetGroup } from '@mqlab/core/client/admin/group-reset.ts';

/** The page, or whoever calls, asked for something that there is not: the message names it. */
export class ChangeError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'ChangeError';
  }
}

export type ChangeInput =
  | {
      readonly kind: 'create-topic';
      readonly topic: string;
      readonly partitions?: number;
      readonly replicas?: number;
      readonly settings?: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'delete-topic'; readonly topic: string }
  /** Null takes a setting of the topic's own away. */
  | {
      readonly kind: 'alter-topic';
      readonly topic: string;
      readonly settings: Readonly<Record<string, string | null>>;
    }
  | {
      readonly kind: 'reset-offsets';
      readonly group: string;
      /** Left out: all that it has committed. */
      readonly topic?: string;
      /** `earliest`, `latest`, an offset, `+n` or `-n`, or a time in ISO 8601. */
      readonly to: string;
    }
  | { readonly kind: 'delete-group'; readonly group: string }
  | {
      readonly kind: 'send-record';
      readonly topic: string;
      readonly partition?: number;
      readonly key?: string;
      readonly value: string;
    };

export interface Planned {
  readonly kind: ChangeInput['kind'];
  readonly subject: string;
  readonly isLasting: boolean;
  /** For the log. */
  readonly said: string;
  readonly rows: readonly { readonly name: string; readonly before: string | null; readonly after: string | null }[];
  /** Resolves with what there is to say of the outcome. */
  readonly run: () => Promise<string | undefined>;
}

export type Sender = (record: { topic: string; partition?: number; key: string | null; value: string }) => Promise<{
  readonly partition: number;
  readonly offset: number;
}>;

const FIELDS: Readonly<Record<ChangeInput['kind'], Readonly<Record<string, 'text' | 'count' | 'settings'>>>> = {
  'create-topic': { topic: 'text', 'partitions?': 'count', 'replicas?': 'count', 'settings?': 'settings' },
  'delete-topic': { topic: 'text' },
  'alter-topic': { topic: 'text', settings: 'settings' },
  'reset-offsets': { group: 'text', 'topic?': 'text', to: 'text' },
  'delete-group': { group: 'text' },
  'send-record': { topic: 'text', 'partition?': 'count', 'key?': 'text', value: 'text' },
};

/** Throws ChangeError, or what the brokers say against it. */
export async function planOf(admin: Admin, send: Sender, given: unknown): Promise<Planned> {
  const input = checked(given);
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
  if (changes.length === 0) throw new ChangeError('settings: none is named');
  const resource = { type: 'topic', name: topic, changes } as const;
  await admin.incrementalAlterConfigs([resource], { validateOnly: true });
  const before = new Map(
    (await admin.describeConfigs([resource])).get(`topic:${topic}`)?.map((each) => [each.name, each.value]),
  );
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
    throw new ChangeError(`group ${group} has ${described!.members.length} members: it can be deleted without any`);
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
  const count = described!.partitions.length;
  if (partition !== undefined && partition >= count)
    throw new ChangeError(`partition ${partition}: topic ${topic} has 0 to ${count - 1}`);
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

function checked(given: unknown): ChangeInput {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) throw new ChangeError('an object is wanted');
  const { kind, ...fields } = given as Record<string, unknown>;
  const allowed = typeof kind === 'string' && Object.hasOwn(FIELDS, kind) ? FIELDS[kind as ChangeInput['kind']] : null;
  if (allowed === null) throw new ChangeError(`kind ${String(kind)}: allowed are ${Object.keys(FIELDS).join(', ')}`);
  const names = Object.keys(allowed).map((name) => name.replace('?', ''));
  const unknown = Object.keys(fields).find((name) => !names.includes(name));
  if (unknown !== undefined) throw new ChangeError(`${unknown}: ${kind} has ${names.join(', ')}`);
  for (const [name, type] of Object.entries(allowed)) {
    const value = fields[name.replace('?', '')];
    if (value === undefined && name.endsWith('?')) continue;
    if (!isOf(type, value)) throw new ChangeError(`${name.replace('?', '')}: ${WANTED[type]} is wanted`);
  }
  return given as ChangeInput;
}

const WANTED = { text: 'a text', count: 'a whole number from 0', settings: 'an object of names and texts' } as const;

function isOf(type: keyof typeof WANTED, value: unknown): boolean {
  if (type === 'text') return typeof value === 'string';
  if (type === 'count') return Number.isSafeInteger(value) && (value as number) >= 0;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.values(value).every((each) => each === null || typeof each === 'string');
}
