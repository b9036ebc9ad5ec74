/**
 * Locates the groups, topics and partitions that a request names, so that rules can match them and fail only those.
 *
 * Each API has a layout: the nested lists that lead from the request down to its partitions, and the corresponding
 * lists of the response.
 */
import type { Api } from '../protocol/schema.ts';
import { ZERO_UUID } from '../protocol/writer.ts';

/** A decoded request or response, or a struct within one. */
export type Body = Readonly<Record<string, unknown>>;

/** The most specific thing that one entry of a request names. */
export interface Subject {
  readonly group?: string;
  /** The topic name, or the topic id if its name is unknown. */
  readonly topic?: string;
  readonly partition?: number;
}

export type TopicNameOf = (topicId: string) => string | undefined;

type Kind = 'group' | 'topic' | 'partition' | 'resource' | 'other';

interface Layout {
  readonly request: readonly (readonly [field: string, kind: Kind])[];
  /** Empty if the response has no error code per entry, so that the request can only fail as a whole. */
  readonly response: readonly string[];
}

const TOPIC_RESOURCE = 2;
const GROUP_RESOURCE = 32;
const GROUP_KEY = 0;
const TRANSACTION_KEY = 1;

/** `request` is written as `field:kind field:kind`, and `response` as `field field`, outermost list first. */
function layout(request: string, response = ''): Layout {
  return {
    request: request.split(' ').map((level) => level.split(':') as [string, Kind]),
    response: response === '' ? [] : response.split(' '),
  };
}

const PARTITIONS = layout('topics:topic partitions:partition', 'topics partitions');
const RESPONSES = layout('topics:topic partitions:partition', 'responses partitions');
const INDEXES = layout('topics:topic partitionIndexes:partition', 'topics partitions');

/** By API name. A layout under `NAME@N` replaces it from version N on. */
const LAYOUTS: Readonly<Record<string, Layout>> = {
  Produce: layout('topicData:topic partitionData:partition', 'responses partitionResponses'),
  Fetch: RESPONSES,
  ListOffsets: PARTITIONS,
  Metadata: layout('topics:topic', 'topics'),
  OffsetCommit: PARTITIONS,
  OffsetFetch: INDEXES,
  'OffsetFetch@8': layout('groups:group topics:topic partitionIndexes:partition', 'groups topics partitions'),
  'FindCoordinator@4': layout('coordinatorKeys:group', 'coordinators'),
  DescribeGroups: layout('groups:group', 'groups'),
  CreateTopics: layout('topics:topic', 'topics'),
  DeleteTopics: layout('topicNames:topic', 'responses'),
  'DeleteTopics@6': layout('topics:topic', 'responses'),
  DeleteRecords: PARTITIONS,
  OffsetForLeaderEpoch: PARTITIONS,
  AddPartitionsToTxn: layout(
    'v3AndBelowTopics:topic partitions:partition',
    'resultsByTopicV3AndBelow resultsByPartition',
  ),
  WriteTxnMarkers: layout('markers:other topics:topic partitionIndexes:partition', 'markers topics partitions'),
  TxnOffsetCommit: PARTITIONS,
  DescribeConfigs: layout('resources:resource', 'results'),
  AlterConfigs: layout('resources:resource', 'responses'),
  AlterReplicaLogDirs: layout('dirs:other topics:topic partitions:partition', 'results partitions'),
  DescribeLogDirs: layout('topics:topic partitions:partition'),
  CreatePartitions: layout('topics:topic', 'results'),
  DeleteGroups: layout('groupsNames:group', 'results'),
  ElectLeaders: layout('topicPartitions:topic partitions:partition', 'replicaElectionResults partitionResult'),
  IncrementalAlterConfigs: layout('resources:resource', 'responses'),
  AlterPartitionReassignments: RESPONSES,
  ListPartitionReassignments: layout('topics:topic partitionIndexes:partition'),
  OffsetDelete: PARTITIONS,
  DescribeProducers: INDEXES,
  ConsumerGroupHeartbeat: layout('subscribedTopicNames:topic'),
  ConsumerGroupDescribe: layout('groupIds:group', 'groups'),
  DescribeTopicPartitions: layout('topics:topic', 'topics'),
  ShareGroupHeartbeat: layout('subscribedTopicNames:topic'),
  ShareGroupDescribe: layout('groupIds:group', 'groups'),
  ShareFetch: RESPONSES,
  ShareAcknowledge: RESPONSES,
  DescribeShareGroupOffsets: layout('groups:group topics:topic partitions:partition', 'groups topics partitions'),
  AlterShareGroupOffsets: RESPONSES,
  DeleteShareGroupOffsets: layout('topics:topic', 'responses'),
};

function layoutOf(api: Api, version: number): Layout | undefined {
  for (let since = version; since > 0; since--) {
    const found = LAYOUTS[`${api.name}@${since}`];
    if (found !== undefined) return found;
  }
  return LAYOUTS[api.name];
}

/** Whether requests of this API can name a group, a topic, a partition or a transactional id. */
export function canName(api: Api, what: keyof Subject | 'transactionalId'): boolean {
  const { fields, versionMax } = api.request;
  if (what === 'transactionalId') {
    return ['transactionalId', 'transactionalIds', 'v3AndBelowTransactionalId', 'keyType'].some((it) => it in fields);
  }
  if (what === 'group' && 'groupId' in fields) return true;
  const levels = layoutOf(api, versionMax)?.request ?? [];
  return levels.some(([, kind]) => kind === what || (kind === 'resource' && what !== 'partition'));
}

/** Whether the response can fail some entries of the request and serve the others. */
export function canFailPartly(api: Api, version: number): boolean {
  return (layoutOf(api, version)?.response.length ?? 0) > 0;
}

export function transactionalIdsOf(request: Body): string[] {
  if (request.keyType === TRANSACTION_KEY) {
    return request.key === '' ? (request.coordinatorKeys as string[]) : [request.key as string];
  }
  const id = (request.transactionalId || request.v3AndBelowTransactionalId) as string | null | undefined;
  return id ? [id] : ((request.transactionalIds as string[] | undefined) ?? []);
}

export function subjectsOf(api: Api, version: number, request: Body, topicNameOf: TopicNameOf): Subject[] {
  const subjects: Subject[] = [];
  selectEntries(api, version, request, topicNameOf, (subject) => {
    if (subject.group !== undefined || subject.topic !== undefined) subjects.push(subject);
    return false;
  });
  return subjects;
}

/** Returns the request with only the entries whose subject is selected, or null if there is none. */
export function selectEntries(
  api: Api,
  version: number,
  request: Body,
  topicNameOf: TopicNameOf,
  isSelected: (subject: Subject) => boolean,
): Body | null {
  const levels = layoutOf(api, version)?.request ?? [];
  const namesGroups = (request.keyType ?? GROUP_KEY) === GROUP_KEY;
  const visit = (entry: unknown, depth: number, subject: Subject): unknown => {
    const [field, kind] = levels[depth] ?? [];
    const children = field === undefined ? null : ((entry as Body)[field] as readonly unknown[] | null);
    if (children === null || children.length === 0) return isSelected(subject) ? entry : null;
    const kept = children.flatMap((child) => {
      const named = kind === 'group' && !namesGroups ? {} : subjectOf(child, kind!, topicNameOf);
      return visit(child, depth + 1, { ...subject, ...named }) ?? [];
    });
    return kept.length === 0 ? null : { ...(entry as Body), [field!]: kept };
  };
  const group = (request.groupId || (namesGroups && request.key)) as string | false | null | undefined;
  return visit(request, 0, group ? { group } : {}) as Body | null;
}

/** Returns the request without any entry. */
export function withoutEntries(api: Api, version: number, request: Body): Body {
  return { ...request, [layoutOf(api, version)!.request[0]![0]]: [] };
}

function subjectOf(entry: unknown, kind: Kind, topicNameOf: TopicNameOf): Subject {
  const fields = entry as Body;
  switch (kind) {
    case 'group':
      return { group: typeof entry === 'string' ? entry : (fields.groupId as string) };
    case 'topic': {
      if (typeof entry === 'string') return { topic: entry };
      const id = (fields.topicId ?? ZERO_UUID) as string;
      return { topic: nameOf(fields) || (topicNameOf(id) ?? id) };
    }
    case 'partition':
      if (typeof entry === 'number') return { partition: entry };
      return { partition: (fields.index ?? fields.partitionIndex ?? fields.partition) as number };
    case 'resource':
      if (fields.resourceType === TOPIC_RESOURCE) return { topic: fields.resourceName as string };
      return fields.resourceType === GROUP_RESOURCE ? { group: fields.resourceName as string } : {};
    case 'other':
      return {};
  }
}

function nameOf(entry: Body): string | undefined {
  return (entry.name ?? entry.topic ?? entry.topicName) as string | undefined;
}

/** Adds the entries of `failed` to `served`. Both are decoded responses. A group or topic is listed once. */
export function mergeResponses(api: Api, version: number, served: Body, failed: Body): Body {
  const fields = layoutOf(api, version)!.response;
  const keyOf = (entry: Body): unknown => entry.groupId ?? entry.producerId ?? (nameOf(entry) || entry.topicId);
  const merge = (into: Body, from: Body, depth: number): Body => {
    const field = fields[depth]!;
    const entries = [...(into[field] as Body[])];
    for (const entry of from[field] as Body[]) {
      const at = depth + 1 < fields.length ? entries.findIndex((each) => keyOf(each) === keyOf(entry)) : -1;
      if (at < 0) entries.push(entry);
      else entries[at] = merge(entries[at]!, entry, depth + 1);
    }
    return { ...into, [field]: entries };
  };
  return merge(served, failed, 0);
}
