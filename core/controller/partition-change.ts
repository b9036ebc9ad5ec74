import { isSameList } from '../support/lists.ts';
import { directoryIdOf, NO_LEADER, type PartitionImage, RECOVERING, UNASSIGNED_DIRECTORY } from './partition-image.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';

/**
 * Builds the record for one change of a partition, including its consequences: a completed reassignment, a leader
 * election and the eligible leader replicas (ELR, KIP-966). Pure.
 *
 * Invariants:
 * - A leader is in the ISR and on an active broker. A replica joins the ISR only if the target names it, or if it is
 *   elected.
 * - Members of ISR and ELR have every committed record. The high watermark does not advance while the ISR is smaller
 *   than min.insync.replicas, so a replica that leaves such an ISR stays complete until it loses data itself.
 * - The ELR has only assigned replicas. A removed replica deletes its log. Apache Kafka can leave it in the ELR.
 */
export interface PartitionTarget {
  readonly inSyncReplicas?: readonly number[];
  readonly replicas?: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
  /** New log directories, by broker id. */
  readonly directories?: ReadonlyMap<number, string>;
  readonly leaderRecoveryState?: number;
  readonly election?: Election;
  /** A replica that may have lost records, as after an unclean shutdown. It does not enter the ELR, or leaves it. */
  readonly uncleanReplica?: number;
  /** A replica whose log is gone. Like `uncleanReplica`, and any other replica is a better last resort. */
  readonly emptyReplica?: number;
}

/**
 * | election | candidates, in order |
 * |---|---|
 * | online | the current leader; the ISR; the ELR if the ISR is empty; the last known ELR if both are empty (unclean) |
 * | preferred | the first replica if it is in the ISR, then as `online` |
 * | unclean | as `online`, then any replica |
 */
export type Election = 'online' | 'preferred' | 'unclean';

/** The broker state that a partition change depends on. */
export interface BrokerFacts {
  /** Whether the broker is active and can use the log directory. The zero id means not yet assigned. */
  mayLead(brokerId: number, directoryId: string): boolean;
  /** The directory of a new replica: the broker's only log directory, or unassigned. */
  defaultDirectory(brokerId: number): string;
  /** The topic's min.insync.replicas if ELR is enabled, otherwise null. */
  elrThreshold?(topicId: string): number | null;
}

export type PartitionChange = Extract<NewMetadataRecord, { kind: 'partitionChange' }>;

/** Returns null if the partition already matches the target. */
export function changePartition(
  facts: BrokerFacts,
  topicId: string,
  before: PartitionImage,
  target: PartitionTarget,
): PartitionChange | null {
  const assignment = completed({
    replicas: target.replicas ?? before.replicas,
    adding: target.addingReplicas ?? before.addingReplicas,
    removing: target.removingReplicas ?? before.removingReplicas,
    isr: target.inSyncReplicas ?? before.inSyncReplicas,
  });
  const { replicas, adding, removing } = assignment;
  const directories = replicas.map((id) => directoryOf(facts, before, target, id));
  const minInSync = facts.elrThreshold?.(topicId) ?? null;
  const candidates = candidatesOf(before, assignment, target, minInSync);
  const { leader, isr, isUnclean } = elect(facts, { ...before, replicas, directories }, candidates, target.election);
  const recoveryState = isUnclean ? RECOVERING : (target.leaderRecoveryState ?? before.leaderRecoveryState);
  const isNewHistory = isUnclean || target.leaderRecoveryState === RECOVERING;
  const canCommit = leader !== NO_LEADER && isr.length >= Math.min(minInSync ?? 0, replicas.length);
  const eligible = isNewHistory || canCommit ? [] : candidates.eligible.filter((id) => id !== leader);
  const lastKnownElr = leader === NO_LEADER ? candidates.lastKnown : [];
  // Removing a replica bumps the leader epoch, so that the removed replica notices and stops fetching.
  const lostReplica = before.replicas.some((id) => !replicas.includes(id));
  const change = {
    ...(leader !== before.leader || lostReplica ? { leader } : {}),
    ...(isSameList(isr, before.inSyncReplicas) ? {} : { isr }),
    ...(isSameList(replicas, before.replicas) ? {} : { replicas }),
    ...(isSameList(adding, before.addingReplicas) ? {} : { addingReplicas: adding }),
    ...(isSameList(removing, before.removingReplicas) ? {} : { removingReplicas: removing }),
    ...(isSameList(directories, before.directories) ? {} : { directories }),
    ...(isSameList(eligible, before.eligibleLeaderReplicas) ? {} : { eligibleLeaderReplicas: eligible }),
    ...(isSameList(lastKnownElr, before.lastKnownElr) ? {} : { lastKnownElr }),
    ...(recoveryState === before.leaderRecoveryState ? {} : { leaderRecoveryState: recoveryState }),
  };
  if (Object.keys(change).length === 0) return null;
  return { kind: 'partitionChange', partitionId: before.partition, topicId, ...change };
}

interface Assignment {
  readonly replicas: readonly number[];
  readonly adding: readonly number[];
  readonly removing: readonly number[];
  readonly isr: readonly number[];
}

/**
 * A reassignment completes when the adding replicas are in the ISR, and the removing replicas are then dropped. If the
 * replication factor shrinks, it waits for all target replicas, so that it does not shrink the ISR more than it must.
 */
function completed(assignment: Assignment): Assignment {
  const { replicas, adding, removing, isr } = assignment;
  if (adding.length === 0 && removing.length === 0) return assignment;
  const staying = replicas.filter((id) => !removing.includes(id));
  const stayingIsr = isr.filter((id) => !removing.includes(id));
  const awaited = adding.length < removing.length ? staying : adding;
  if (stayingIsr.length === 0 || !awaited.every((id) => stayingIsr.includes(id))) return assignment;
  return { replicas: staying, adding: [], removing: [], isr: stayingIsr };
}

function directoryOf(facts: BrokerFacts, before: PartitionImage, target: PartitionTarget, brokerId: number): string {
  const wanted = target.directories?.get(brokerId);
  if (wanted !== undefined) return wanted;
  const at = before.replicas.indexOf(brokerId);
  return at < 0 ? facts.defaultDirectory(brokerId) : (before.directories[at] ?? UNASSIGNED_DIRECTORY);
}

/** The candidates of an election, in order of preference. */
interface Candidates {
  readonly isr: readonly number[];
  readonly eligible: readonly number[];
  readonly lastKnown: readonly number[];
}

function candidatesOf(
  before: PartitionImage,
  { replicas, isr }: Assignment,
  { uncleanReplica, emptyReplica }: PartitionTarget,
  minInSync: number | null,
): Candidates {
  const isElrEnabled = minInSync !== null;
  const others = replicas.filter((id) => id !== emptyReplica);
  const complete = others.filter(
    (id) => before.inSyncReplicas.includes(id) || before.eligibleLeaderReplicas.includes(id),
  );
  // A partition that lost its leader before ELR was enabled still has that leader in its ISR.
  const lastLeader = before.leader === NO_LEADER ? [...before.lastKnownElr, ...before.inSyncReplicas] : [before.leader];
  let lastKnown: readonly number[] = others.filter((id) => lastLeader.includes(id));
  if (lastKnown.length === 0 && emptyReplica !== undefined) lastKnown = complete.length > 0 ? complete : others;
  if (!isElrEnabled && isr.length > 0) return { isr, eligible: [], lastKnown: [] };
  // Without ELR the last members stay in the ISR: no other replica is known to have every committed record.
  const lastInSync = before.inSyncReplicas.filter((id) => id !== emptyReplica);
  if (!isElrEnabled && lastInSync.length > 0) return { isr: lastInSync, eligible: [], lastKnown: [] };
  if (isElrEnabled && isr.length >= Math.min(minInSync, replicas.length)) return { isr, eligible: [], lastKnown };
  const eligible = complete.filter((id) => !isr.includes(id) && id !== uncleanReplica);
  return { isr, eligible: eligible.sort((a, b) => a - b), lastKnown };
}

interface Elected {
  readonly leader: number;
  readonly isr: readonly number[];
  readonly isUnclean: boolean;
}

/** `partition` has the current leader and the new assignment. */
function elect(
  facts: BrokerFacts,
  partition: PartitionImage,
  { isr, eligible, lastKnown }: Candidates,
  election: Election = 'online',
): Elected {
  const { replicas, leader: current } = partition;
  const isAble = (id: number) => replicas.includes(id) && facts.mayLead(id, directoryIdOf(partition, id));
  const complete = isr.length > 0 ? isr : eligible;
  const isClean = (id: number) => complete.includes(id) && isAble(id);
  const first = election === 'preferred' && isClean(replicas[0]!) ? replicas[0] : undefined;
  const clean = first ?? (isClean(current) ? current : replicas.find(isClean));
  if (clean !== undefined) return { leader: clean, isr: isr.length === 0 ? [clean] : isr, isUnclean: false };
  const lastResort = complete.length === 0 ? lastKnown.find(isAble) : undefined;
  const unclean = lastResort ?? (election === 'unclean' ? replicas.find(isAble) : undefined);
  if (unclean !== undefined) return { leader: unclean, isr: [unclean], isUnclean: true };
  return { leader: NO_LEADER, isr, isUnclean: false };
}
