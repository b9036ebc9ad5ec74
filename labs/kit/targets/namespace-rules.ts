/**
 * The APIs that a lab may use on an external cluster, and the fields in which they name topics, groups and
 * transactional ids.
 *
 * This is an allowlist. APIs that change brokers, quotas, ACLs, credentials or replica placement are not in it, so a
 * lab cannot send them. A path such as `topics.name` descends through arrays.
 */
import type { Message } from '@mqlab/core/faults/proxy/translator.ts';
import { apiOf } from '@mqlab/core/protocol/messages/all.ts';
import type { AnyApi } from '@mqlab/core/rpc/request-codec.ts';

interface ApiRule {
  readonly api: AnyApi;
  readonly request: readonly string[];
  readonly response: readonly string[];
}

const NAME_FIELDS: Readonly<Record<number, readonly [request: string, response?: string]>> = {
  0: ['transactionalId topicData.name', 'responses.name'], // Produce
  1: ['topics.topic forgottenTopicsData.topic', 'responses.topic'], // Fetch
  2: ['topics.name', 'topics.name'], // ListOffsets
  3: ['topics.name', 'topics.name'], // Metadata
  8: ['groupId topics.name', 'topics.name'], // OffsetCommit
  9: ['groupId topics.name groups.groupId groups.topics.name', 'topics.name groups.groupId groups.topics.name'], // OffsetFetch
  10: ['key coordinatorKeys', 'coordinators.key'], // FindCoordinator
  11: ['groupId'], // JoinGroup
  12: ['groupId'], // Heartbeat
  13: ['groupId'], // LeaveGroup
  14: ['groupId'], // SyncGroup
  15: ['groups', 'groups.groupId'], // DescribeGroups
  16: ['', 'groups.groupId'], // ListGroups
  18: [''], // ApiVersions
  19: ['topics.name', 'topics.name'], // CreateTopics
  20: ['topics.name topicNames', 'responses.name'], // DeleteTopics
  21: ['topics.name', 'topics.name'], // DeleteRecords
  22: ['transactionalId'], // InitProducerId
  23: ['topics.topic', 'topics.topic'], // OffsetForLeaderEpoch
  24: [
    'transactions.transactionalId transactions.topics.name v3AndBelowTransactionalId v3AndBelowTopics.name',
    'resultsByTransaction.transactionalId resultsByTransaction.topicResults.name resultsByTopicV3AndBelow.name',
  ], // AddPartitionsToTxn
  25: ['transactionalId groupId'], // AddOffsetsToTxn
  26: ['transactionalId'], // EndTxn
  28: ['transactionalId groupId topics.name', 'topics.name'], // TxnOffsetCommit
  37: ['topics.name', 'results.name'], // CreatePartitions
  42: ['groupsNames', 'results.groupId'], // DeleteGroups
  47: ['groupId topics.name', 'topics.name'], // OffsetDelete
  60: [''], // DescribeCluster
  61: ['topics.name', 'topics.name'], // DescribeProducers
  65: ['transactionalIds', 'transactionStates.transactionalId transactionStates.topics.topic'], // DescribeTransactions
  66: ['', 'transactionStates.transactionalId'], // ListTransactions
  68: ['groupId subscribedTopicNames'], // ConsumerGroupHeartbeat
  69: [
    'groupIds',
    'groups.groupId groups.members.subscribedTopicNames groups.members.assignment.topicPartitions.topicName ' +
      'groups.members.targetAssignment.topicPartitions.topicName',
  ], // ConsumerGroupDescribe
};

const pathsIn = (text: string): string[] => text.split(' ').filter((path) => path !== '');

export const API_RULES: ReadonlyMap<number, ApiRule> = new Map(
  Object.entries(NAME_FIELDS).map(([key, [request, response = '']]) => [
    Number(key),
    { api: apiOf(Number(key))!, request: pathsIn(request), response: pathsIn(response) },
  ]),
);

/** Responses that list resources of the whole cluster: the array, and the name field of its elements. */
const LISTINGS: Readonly<Record<string, readonly [array: string, name: string]>> = {
  Metadata: ['topics', 'name'],
  ListGroups: ['groups', 'groupId'],
  ListTransactions: ['transactionStates', 'transactionalId'],
};

/** Request fields that select names by regular expression. */
const PATTERNS = ['subscribedTopicRegex', 'transactionalIdPattern'];

/** Whether it closes a group that it has not opened, as `a)|(.*` does. The prefix would then not apply to the rest. */
function leavesGroup(pattern: string): boolean {
  let depth = 0;
  const tokens = pattern.match(/\\Q.*?(\\E|$)|\\.|\[\^?\]?(\\.|\[:\w+:\]|[^\]])*\]|[()]/gs) ?? [];
  return tokens.some((token) => (depth += Number(token === '(') - Number(token === ')')) < 0);
}

/** Adds the prefix to every name in a request, in place. */
export function addPrefix(rule: ApiRule, request: Message, prefix: string): void {
  for (const path of rule.request) rename(request, path.split('.'), (name) => prefix + name);
  for (const field of PATTERNS) {
    if (!request[field]) continue;
    // The broker rejects an open parenthesis as an invalid expression.
    const pattern = leavesGroup(String(request[field])) ? '(' : request[field];
    request[field] = `${prefix.replaceAll('.', '\\.')}(?:${pattern})`;
  }
  // A client that outlives its topic must not create it again.
  if ('allowAutoTopicCreation' in request) request.allowAutoTopicCreation = false;
}

/** Removes other users' resources from a response and the prefix from the remaining names, in place. */
export function stripPrefix(rule: ApiRule, response: Message, prefix: string): void {
  const listing = LISTINGS[rule.api.name];
  if (listing !== undefined) {
    const [array, field] = listing;
    const isOwn = (entry: Message): boolean => (entry[field] as string | null)?.startsWith(prefix) ?? true;
    response[array] = (response[array] as Message[]).filter(isOwn);
  }
  const strip = (name: string): string => (name.startsWith(prefix) ? name.slice(prefix.length) : name);
  for (const path of rule.response) rename(response, path.split('.'), strip);
}

function rename(value: unknown, path: readonly string[], change: (name: string) => string): unknown {
  if (value === null) return null;
  if (Array.isArray(value)) return value.map((element) => rename(element, path, change));
  const [field, ...rest] = path;
  if (field === undefined) return change(value as string);
  const message = value as Message;
  message[field] = rename(message[field], rest, change);
  return message;
}
