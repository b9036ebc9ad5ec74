import {
  ControlType,
  decodeControlType,
  decodeControlValue,
  encodeControlKey,
  KRaftVersion,
  LeaderChange,
  Voters,
} from '../protocol/control-record.ts';
import { recordsOf } from '../protocol/record.ts';
import type { RecordBatch } from '../protocol/record-batch.ts';
import { type BatchOptions, RecordBatchBuilder } from '../protocol/record-batch-builder.ts';
import { dynamicVoter, VoterSet } from './voters.ts';

/** The control records that the quorum writes into its log and snapshots, in Kafka's format. */
export interface ControlRecord {
  readonly type: ControlType;
  readonly value: Buffer;
}

/** The feature that is 0 in a static quorum and 1 in a dynamic one. Its level is not in a FeatureLevelRecord. */
export const KRAFT_FEATURE = 'kraft.version';
export const DYNAMIC_KRAFT_VERSION = 1;
export const KRAFT_VERSIONS = { minSupportedVersion: 0, maxSupportedVersion: DYNAMIC_KRAFT_VERSION } as const;
const VERSION = 0;

export function controlBatch(records: readonly ControlRecord[], timestamp: number, options: BatchOptions = {}): Buffer {
  const builder = new RecordBatchBuilder({ ...options, isControl: true });
  for (const { type, value } of records) builder.append(timestamp, encodeControlKey(type), value);
  return builder.build();
}

export function leaderChangeRecord(leaderId: number, voters: VoterSet, granting: readonly number[]): ControlRecord {
  const value = LeaderChange.encode(VERSION, {
    version: VERSION,
    leaderId,
    voters: voters.ids.map((voterId) => ({ voterId })),
    grantingVoters: granting.map((voterId) => ({ voterId })),
  });
  return { type: ControlType.LEADER_CHANGE, value };
}

export function votersRecord({ all }: VoterSet): ControlRecord {
  const voters = all.map(({ nodeId, directoryId, listeners = [] }) => ({
    voterId: nodeId,
    voterDirectoryId: directoryId!,
    endpoints: listeners,
    kRaftVersionFeature: KRAFT_VERSIONS,
  }));
  return { type: ControlType.KRAFT_VOTERS, value: Voters.encode(VERSION, { version: VERSION, voters }) };
}

/** The first voters of a log or snapshot, which follow the record that makes the quorum dynamic. */
export function firstVotersRecords(voters: VoterSet): ControlRecord[] {
  const value = KRaftVersion.encode(VERSION, { version: VERSION, kRaftVersion: DYNAMIC_KRAFT_VERSION });
  return [{ type: ControlType.KRAFT_VERSION, value }, votersRecord(voters)];
}

/** The voter sets in a batch. Throws WireError. */
export function* voterSetsIn(batch: RecordBatch): Generator<{ readonly offset: number; readonly voters: VoterSet }> {
  if (!batch.isControl) return;
  for (const { key, value, offset } of recordsOf(batch)) {
    if (decodeControlType(key) !== ControlType.KRAFT_VOTERS) continue;
    const { voters } = decodeControlValue(Voters, value);
    const all = voters.map((each) => dynamicVoter(each.voterId, each.voterDirectoryId, each.endpoints));
    yield { offset, voters: new VoterSet(all) };
  }
}
