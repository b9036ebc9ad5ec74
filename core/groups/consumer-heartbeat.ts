import { ErrorCode } from '../protocol/errors.ts';
import { isSameList } from '../support/lists.ts';
import {
  type ConsumerGroup,
  GroupDraft,
  JOIN_EPOCH,
  LEAVE_EPOCH,
  LEFT_FOR_A_WHILE_EPOCH,
  newMember,
} from './consumer-group.ts';
import type { ConsumerGroupRecord } from './consumer-group-records.ts';
import type { ClassicMemberMetadata, ConsumerMember, MemberMetadata } from './consumer-member.ts';
import { reconcile } from './consumer-reconcile.ts';
import { ASSIGNORS, metadataHashOf, topicIdsOf, updateTarget } from './target-assignment.ts';
import {
  isSubset,
  NO_PARTITIONS,
  sameAssigned,
  samePartitions,
  type TopicPartitions,
  type TopicsView,
  type TopicVisibility,
} from './topic-partitions.ts';
import { compileTopicRegex } from './topic-regex.ts';

/** The directions in which a non-empty group may change its protocol. */
export type MigrationPolicy = 'disabled' | 'upgrade' | 'downgrade' | 'bidirectional';

/**
 * The transitions of a consumer group (KIP-848): heartbeat, leave and session expiry. Each function is pure and returns
 * the records to store and the response. The group changes when the records are replayed.
 *
 * A heartbeat does the following:
 * 1. It updates the member's metadata.
 * 2. It bumps the group epoch if subscriptions or topics changed.
 * 3. It computes a new target if the group epoch is ahead, at most once per assignment interval (KIP-1263).
 * 4. It reconciles this member one step toward the target.
 */
export interface ConsumerGroupLimits {
  /** group.consumer.session.timeout.ms */
  readonly sessionTimeoutMs: number;
  /** group.consumer.heartbeat.interval.ms */
  readonly heartbeatIntervalMs: number;
  /** group.consumer.assignment.interval.ms */
  readonly assignmentIntervalMs: number;
  /** group.consumer.regex.refresh.interval.ms */
  readonly regexRefreshIntervalMs: number;
  /** group.consumer.max.size */
  readonly sizeMax: number;
  /** group.consumer.migration.policy */
  readonly migrationPolicy: MigrationPolicy;
  /** group.consumer.assignors: the first is the default. */
  readonly assignors: readonly string[];
}

export interface ConsumerHeartbeat {
  readonly memberId: string;
  readonly memberEpoch: number;
  /** In this and the following fields, null means unchanged. */
  readonly instanceId: string | null;
  readonly rackId: string | null;
  /** −1 means unchanged. */
  readonly rebalanceTimeoutMs: number;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[] | null;
  /** An empty string means no pattern. */
  readonly subscribedTopicRegex: string | null;
  readonly serverAssignor: string | null;
  readonly owned: TopicPartitions | null;
  /** v1+: members generate their own ids (KIP-1082). */
  readonly requiresMemberId: boolean;
  /** Restricts the topics that regular expressions can match. */
  readonly maySee?: TopicVisibility;
}

export interface ConsumerGroupEnvironment {
  readonly limits: ConsumerGroupLimits;
  readonly topics: TopicsView;
  /** The version of the topic metadata. */
  readonly metadataVersion: number;
  /** The topic metadata may have changed since the group last checked it. */
  readonly isMetadataStale: boolean;
  /** When a topic was last created, or else when the group was loaded, in wall-clock ms. */
  readonly topicCreatedAtMs: number;
  readonly wallNowMs: number;
}

export interface HeartbeatRefusal {
  readonly errorCode: number;
  readonly errorMessage: string;
}

export interface HeartbeatResult {
  readonly errorCode: typeof ErrorCode.NONE;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  /** Null means unchanged. */
  readonly assignment: TopicPartitions | null;
}

export type HeartbeatOutcome =
  | { readonly kind: 'refused'; readonly refusal: HeartbeatRefusal }
  | { readonly kind: 'accepted'; readonly answer: HeartbeatResult; readonly records: readonly ConsumerGroupRecord[] };

export function refuse(
  errorCode: number,
  errorMessage: string,
): { readonly kind: 'refused'; readonly refusal: HeartbeatRefusal } {
  return { kind: 'refused', refusal: { errorCode, errorMessage } };
}

/** Validates a request without its group. Returns the error or null. */
export function validateHeartbeat(groupId: string, request: ConsumerHeartbeat, limits: ConsumerGroupLimits) {
  const invalid = (text: string) => refuse(ErrorCode.INVALID_REQUEST, text);
  const { memberEpoch } = request;
  if (groupId === '') return invalid("GroupId can't be empty.");
  if (request.instanceId === '') return invalid("InstanceId can't be empty.");
  if (request.rackId === '') return invalid("RackId can't be empty.");
  const needsMemberId = request.requiresMemberId || memberEpoch !== JOIN_EPOCH;
  if (needsMemberId && request.memberId === '') return invalid("MemberId can't be empty.");
  if (memberEpoch < LEFT_FOR_A_WHILE_EPOCH) return invalid('MemberEpoch is invalid.');
  if (memberEpoch === LEFT_FOR_A_WHILE_EPOCH && request.instanceId === null)
    return invalid("InstanceId can't be null.");
  if (memberEpoch === JOIN_EPOCH) {
    if (request.rebalanceTimeoutMs === -1) return invalid('RebalanceTimeoutMs must be provided in first request.');
    if (request.owned === null || request.owned.size > 0)
      return invalid('TopicPartitions must be empty when (re-)joining.');
    if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null) {
      return invalid('Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.');
    }
  }
  const { serverAssignor } = request;
  if (serverAssignor !== null && !(limits.assignors.includes(serverAssignor) && ASSIGNORS.has(serverAssignor))) {
    return refuse(
      ErrorCode.UNSUPPORTED_ASSIGNOR,
      `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${limits.assignors.join(', ')}.`,
    );
  }
  return null;
}

/** For epochs ≥ 0. `request.memberId` is set. */
export function heartbeat(
  group: ConsumerGroup,
  request: ConsumerHeartbeat,
  env: ConsumerGroupEnvironment,
): HeartbeatOutcome {
  const { limits } = env;
  const { memberId } = request;
  if (group.members.size >= limits.sizeMax && !group.members.has(memberId)) {
    return refuse(
      ErrorCode.GROUP_MAX_SIZE_REACHED,
      `The consumer group has reached its maximum capacity of ${limits.sizeMax} members.`,
    );
  }
  const found =
    request.instanceId === null
      ? findDynamicMember(group, request)
      : findStaticMember(group, request, request.instanceId);
  if (found.kind === 'refused') return found;
  const draft = new GroupDraft(group);
  const isNew = found.kind === 'new';
  if (found.kind === 'replaces') replaceMember(draft, found.member, memberId);
  const before = isNew ? newMember(memberId) : draft.group.members.get(memberId)!;
  const metadata = updated(before, request);
  const regex = metadata.subscribedTopicRegex;
  if (regex !== '' && regex !== before.subscribedTopicRegex) {
    const problem = compileTopicRegex(regex).problem;
    if (problem !== null) {
      return refuse(
        ErrorCode.INVALID_REGULAR_EXPRESSION,
        `SubscribedTopicRegex \`${regex}\` is not a valid regular expression: ${problem}.`,
      );
    }
  }
  const after = progress(draft, { before, metadata, isNew, owned: request.owned, maySee: request.maySee }, env);
  // A member sends a full request when it joins and after an error, and then needs its whole assignment.
  const isFull =
    request.memberEpoch === JOIN_EPOCH ||
    (request.rebalanceTimeoutMs !== -1 &&
      (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
      request.owned !== null);
  return {
    kind: 'accepted',
    records: draft.records,
    answer: {
      errorCode: ErrorCode.NONE,
      memberId,
      memberEpoch: after.memberEpoch,
      heartbeatIntervalMs: limits.heartbeatIntervalMs,
      assignment: isFull || !samePartitions(before.assigned, after.assigned) ? partitionsOnly(after) : null,
    },
  };
}

/**
 * The steps that both protocols share: updates the member's metadata, the group epoch and the target, and reconciles
 * the member. Returns the updated member.
 */
export function progress(
  draft: GroupDraft,
  word: {
    readonly before: ConsumerMember;
    readonly metadata: MemberMetadata;
    readonly isNew: boolean;
    readonly owned: TopicPartitions | null;
    readonly maySee: TopicVisibility | undefined;
  },
  env: ConsumerGroupEnvironment,
): ConsumerMember {
  const { limits, topics } = env;
  const { before, metadata, isNew, owned, maySee } = word;
  const { memberId } = before;
  const { groupId } = draft.group;
  if (isNew || !sameMetadata(before, metadata)) {
    draft.emit({ type: 'memberMetadata', groupId, memberId, value: metadata });
  }
  const hasSubscriptionChanged =
    isNew ||
    metadata.subscribedTopicRegex !== before.subscribedTopicRegex ||
    !isSameList(metadata.subscribedTopicNames, before.subscribedTopicNames);
  if (hasSubscriptionChanged) dropUnusedRegex(draft, before.subscribedTopicRegex);
  const haveTopicsChanged =
    areRegexesDue(draft.group, metadata.subscribedTopicRegex, env) && resolveRegexes(draft, env, maySee);
  const isForced = hasSubscriptionChanged || haveTopicsChanged;
  if (isForced || env.isMetadataStale) bumpEpochIfNeeded(draft, env, isForced);
  const { assignmentTimestampMs, groupEpoch, assignmentEpoch } = draft.group;
  const isDue =
    assignmentTimestampMs === 0 ||
    limits.assignmentIntervalMs === 0 ||
    env.wallNowMs >= assignmentTimestampMs + limits.assignmentIntervalMs;
  if (groupEpoch > assignmentEpoch && isDue)
    updateTarget(draft, topics, limits.assignors[0] ?? 'uniform', env.wallNowMs);
  const member = draft.group.members.get(memberId)!;
  const subscribed = topicIdsOf(topics, draft.group.topicsOf(member));
  const after = reconcile(draft.group, member, owned, !isNew && hasSubscriptionChanged, subscribed);
  if (!sameAssignment(member, after)) draft.emit(currentAssignmentOf(groupId, after));
  return after;
}

function partitionsOnly({ assigned }: ConsumerMember): TopicPartitions {
  return new Map([...assigned].map(([topicId, epochs]) => [topicId, new Set(epochs.keys())]));
}

type MemberLookup =
  | { readonly kind: 'new' }
  | { readonly kind: 'known' }
  | { readonly kind: 'replaces'; readonly member: ConsumerMember }
  | ReturnType<typeof refuse>;

function findDynamicMember(group: ConsumerGroup, request: ConsumerHeartbeat): MemberLookup {
  const member = group.members.get(request.memberId);
  if (member !== undefined) return checkEpoch(member, request) ?? { kind: 'known' };
  return request.memberEpoch === JOIN_EPOCH ? { kind: 'new' } : unknownMember(group, request.memberId);
}

function findStaticMember(group: ConsumerGroup, request: ConsumerHeartbeat, instanceId: string): MemberLookup {
  const member = group.staticMember(instanceId);
  if (request.memberEpoch === JOIN_EPOCH) {
    if (member === undefined) return { kind: 'new' };
    // A member that has left temporarily, or that used the classic protocol, is replaced by the next one with its
    // instance id.
    if (member.memberEpoch === LEFT_FOR_A_WHILE_EPOCH || member.classic !== null) return { kind: 'replaces', member };
    return refuse(
      ErrorCode.UNRELEASED_INSTANCE_ID,
      `Static member ${request.memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by ${member.memberId} member.`,
    );
  }
  return checkStaticMember(member, request.memberId, instanceId) ?? checkEpoch(member!, request) ?? { kind: 'known' };
}

export function checkStaticMember(member: ConsumerMember | undefined, memberId: string, instanceId: string) {
  if (member === undefined) return refuse(ErrorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`);
  if (member.memberId === memberId) return null;
  return refuse(
    ErrorCode.FENCED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} was fenced by member ${member.memberId}.`,
  );
}

function unknownMember(group: ConsumerGroup, memberId: string) {
  return refuse(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${group.groupId}.`);
}

function checkEpoch(member: ConsumerMember, { memberEpoch, owned }: ConsumerHeartbeat) {
  if (memberEpoch === JOIN_EPOCH || memberEpoch === member.memberEpoch) return null;
  // The response that bumped the epoch may have been lost. That is safe if the member owns only partitions assigned to
  // it.
  const isRetry = memberEpoch < member.memberEpoch && memberEpoch === member.previousMemberEpoch;
  if (isRetry && owned !== null && isSubset(owned, member.assigned)) return null;
  const relation = memberEpoch > member.memberEpoch ? 'greater' : 'smaller';
  return refuse(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The consumer group member has a ${relation} member epoch (${memberEpoch}) than the one known by the group coordinator (${member.memberEpoch}). The member must abandon all its partitions and rejoin.`,
  );
}

export function replaceMember(draft: GroupDraft, old: ConsumerMember, memberId: string): void {
  const { groupId } = draft.group;
  const target = draft.group.targets.get(old.memberId) ?? NO_PARTITIONS;
  const member: ConsumerMember = { ...old, memberId, memberEpoch: JOIN_EPOCH, previousMemberEpoch: JOIN_EPOCH };
  removeMember(draft, old.memberId);
  draft.emit({ type: 'memberMetadata', groupId, memberId, value: metadataOf(member) });
  draft.emit({ type: 'targetMember', groupId, memberId, value: target });
  draft.emit(currentAssignmentOf(groupId, member));
}

function removeMember(draft: GroupDraft, memberId: string): void {
  const { groupId } = draft.group;
  draft.emit({ type: 'currentAssignment', groupId, memberId, value: null });
  draft.emit({ type: 'targetMember', groupId, memberId, value: null });
  draft.emit({ type: 'memberMetadata', groupId, memberId, value: null });
}

function updated(member: ConsumerMember, request: ConsumerHeartbeat): MemberMetadata {
  return {
    instanceId: request.instanceId ?? member.instanceId,
    rackId: request.rackId ?? member.rackId,
    clientId: request.clientId,
    clientHost: request.clientHost,
    // Sorted, so that equal subscriptions compare equal.
    subscribedTopicNames:
      request.subscribedTopicNames === null
        ? member.subscribedTopicNames
        : [...new Set(request.subscribedTopicNames)].sort(),
    subscribedTopicRegex: request.subscribedTopicRegex ?? member.subscribedTopicRegex,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? member.serverAssignor,
    classic: null,
  };
}

function metadataOf(member: ConsumerMember): MemberMetadata {
  const { memberId, memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation, ...metadata } = member;
  return metadata;
}

function sameMetadata(a: MemberMetadata, b: MemberMetadata): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    isSameList(a.subscribedTopicNames, b.subscribedTopicNames) &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.serverAssignor === b.serverAssignor &&
    sameClassic(a.classic, b.classic)
  );
}

function sameClassic(a: ClassicMemberMetadata | null, b: ClassicMemberMetadata | null): boolean {
  if (a === null || b === null) return a === b;
  return (
    a.sessionTimeoutMs === b.sessionTimeoutMs &&
    a.protocols.length === b.protocols.length &&
    a.protocols.every((each, i) => each.name === b.protocols[i]!.name && each.metadata.equals(b.protocols[i]!.metadata))
  );
}

function sameAssignment(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    a === b ||
    (a.memberEpoch === b.memberEpoch &&
      a.previousMemberEpoch === b.previousMemberEpoch &&
      a.state === b.state &&
      sameAssigned(a.assigned, b.assigned) &&
      sameAssigned(a.pendingRevocation, b.pendingRevocation))
  );
}

function currentAssignmentOf(groupId: string, member: ConsumerMember): ConsumerGroupRecord {
  const { memberId, memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = member;
  const value = { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation };
  return { type: 'currentAssignment', groupId, memberId, value };
}

function dropUnusedRegex(draft: GroupDraft, regex: string): void {
  const { group } = draft;
  if (regex === '' || !group.regexes.has(regex) || group.isRegexInUse(regex)) return;
  draft.emit({ type: 'regex', groupId: group.groupId, regex, value: null });
}

const REGEX_REFRESH_INTERVAL_MS_MIN = 10_000;

/** A new pattern is resolved at once. The others are refreshed after a topic was created, and periodically. */
function areRegexesDue({ regexes }: ConsumerGroup, regex: string, env: ConsumerGroupEnvironment): boolean {
  if (regex !== '' && !regexes.has(regex)) return true;
  const resolvedAtMs = regexes.values().next().value?.timestampMs;
  if (resolvedAtMs === undefined) return false;
  const waitMs =
    env.topicCreatedAtMs >= resolvedAtMs ? REGEX_REFRESH_INTERVAL_MS_MIN : env.limits.regexRefreshIntervalMs;
  return env.wallNowMs > resolvedAtMs + waitMs;
}

/**
 * Resolves the group's regular expressions, and returns true if a result changed. As in Kafka, the result is shared by
 * the group, and is filtered by the permissions of the member that sent this heartbeat.
 */
function resolveRegexes(
  draft: GroupDraft,
  { topics, metadataVersion, wallNowMs }: ConsumerGroupEnvironment,
  maySee: TopicVisibility = () => true,
): boolean {
  const texts = new Set([...draft.group.members.values()].map((member) => member.subscribedTopicRegex));
  texts.delete('');
  let hasChanged = false;
  for (const regex of texts) {
    const { matcher } = compileTopicRegex(regex);
    const found = new Set<string>();
    if (matcher !== null) for (const name of topics.names()) if (matcher.matches(name) && maySee(name)) found.add(name);
    const known = draft.group.regexes.get(regex);
    hasChanged ||= known?.topics.size !== found.size || !found.isSubsetOf(known.topics);
    const value = { topics: found, version: metadataVersion, timestampMs: wallNowMs };
    draft.emit({ type: 'regex', groupId: draft.group.groupId, regex, value });
  }
  return hasChanged;
}

function bumpEpochIfNeeded(draft: GroupDraft, { topics }: ConsumerGroupEnvironment, isForced: boolean): void {
  const { group } = draft;
  const metadataHash = metadataHashOf(topics, group.subscribedTopics());
  if (!isForced && metadataHash === group.metadataHash) return;
  draft.emit({ type: 'consumerGroup', groupId: group.groupId, value: { epoch: group.groupEpoch + 1, metadataHash } });
}

/** Handles a leave: epoch −1 is permanent, and −2 is a static member's temporary leave. */
export function leaveGroup(
  group: ConsumerGroup,
  request: ConsumerHeartbeat,
  env: ConsumerGroupEnvironment,
): HeartbeatOutcome {
  const { memberId, instanceId, memberEpoch } = request;
  const member = instanceId === null ? group.members.get(memberId) : group.staticMember(instanceId);
  const refused =
    instanceId === null
      ? member === undefined
        ? unknownMember(group, memberId)
        : null
      : checkStaticMember(member, memberId, instanceId);
  if (refused !== null) return refused;
  const answer = { errorCode: ErrorCode.NONE, memberId, memberEpoch, heartbeatIntervalMs: 0, assignment: null };
  if (memberEpoch === LEAVE_EPOCH) return { kind: 'accepted', answer, records: removeMembers(group, [memberId], env) };
  const { groupId } = group;
  const away = { ...member!, memberEpoch: LEFT_FOR_A_WHILE_EPOCH, pendingRevocation: NO_PARTITIONS };
  return { kind: 'accepted', answer, records: [currentAssignmentOf(groupId, away)] };
}

/** Removes members that left or timed out. */
export function removeMembers(
  group: ConsumerGroup,
  memberIds: readonly string[],
  env: ConsumerGroupEnvironment,
): readonly ConsumerGroupRecord[] {
  const draft = new GroupDraft(group);
  for (const memberId of memberIds) {
    const regex = draft.group.members.get(memberId)?.subscribedTopicRegex ?? '';
    removeMember(draft, memberId);
    dropUnusedRegex(draft, regex);
  }
  bumpEpochIfNeeded(draft, env, true);
  return draft.records;
}

/** The tombstones for all of the group's records. */
export function deleteRecordsOf(group: ConsumerGroup): readonly ConsumerGroupRecord[] {
  const { groupId } = group;
  const draft = new GroupDraft(group);
  for (const memberId of group.members.keys()) removeMember(draft, memberId);
  for (const regex of group.regexes.keys()) draft.emit({ type: 'regex', groupId, regex, value: null });
  draft.emit({ type: 'targetEpoch', groupId, value: null });
  if (group.hasPartitionMetadata) draft.emit({ type: 'partitionMetadata', groupId, isPresent: false });
  draft.emit({ type: 'consumerGroup', groupId, value: null });
  return draft.records;
}
