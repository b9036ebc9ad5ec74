import type { Command } from 'commander';
import type { QuorumDescription, QuorumReplica } from '../../client/admin/cluster.ts';
import { command, flag } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { type Cell, sayRows } from '../kit/rows.ts';
import { type QuorumFlags, quorumFlags, withQuorum } from './quorum-calls.ts';
import { voterCommands } from './quorum-voters.ts';

/** `mqlab quorum`: the counterpart of kafka-metadata-quorum. */
interface Flags extends QuorumFlags {
  readonly status?: boolean;
  readonly replication?: boolean;
  readonly humanReadable?: boolean;
  readonly json?: boolean;
}

export function quorumCommand(): Command {
  const quorum = command({
    name: 'quorum',
    about: 'Describe the KRaft controller quorum, and add or remove controllers',
    flags: quorumFlags(),
  });
  quorum.addCommand(
    command({
      name: 'describe',
      about: 'Show the status or replication progress of the quorum',
      actions: [
        flag('--status', 'Show the leader, epoch, high watermark and voters'),
        flag('--replication', 'Show the log end offset and lag of each replica'),
      ],
      flags: [
        ...quorumFlags(),
        flag('--human-readable', 'Show timestamps as milliseconds ago').with('--replication').not('--json'),
        flag('--json', 'Print JSON: one object, or one per replica with --replication'),
      ],
    }).action((flags: Flags) =>
      withQuorum(flags, async (calls, { describeQuorum }) => {
        const found = await describeQuorum(calls, {});
        if (flags.replication) return replication(found, flags);
        const { clusterId } = await calls.retrying('describe cluster', () => calls.describeCluster());
        return status(clusterId, found, flags);
      }),
    ),
  );
  for (const each of voterCommands()) quorum.addCommand(each);
  return quorum;
}

function status(clusterId: string, quorum: QuorumDescription, { json }: Flags): void {
  const { leaderId, leaderEpoch, highWatermark, voters, observers } = quorum;
  const leader = voters.find(({ replicaId }) => replicaId === leaderId);
  const slowest = voters.reduce((a, b) => (b.logEndOffset < a.logEndOffset ? b : a));
  const maxFollowerLag = (leader?.logEndOffset ?? highWatermark) - slowest.logEndOffset;
  const isBehind = slowest.replicaId !== leaderId && leader !== undefined;
  const maxFollowerLagTimeMs = !isBehind
    ? 0
    : leader.lastCaughtUpTimestamp >= 0 && slowest.lastCaughtUpTimestamp >= 0
      ? leader.lastCaughtUpTimestamp - slowest.lastCaughtUpTimestamp
      : -1;
  const idsOf = (replicas: readonly QuorumReplica[]) => replicas.map(({ replicaId }) => replicaId);
  const [currentVoters, currentObservers] = [idsOf(voters), idsOf(observers)];
  const facts = { clusterId, leaderId, leaderEpoch, highWatermark, maxFollowerLag, maxFollowerLagTimeMs };
  if (json) return sayJson({ ...facts, currentVoters, currentObservers });
  for (const [name, value] of Object.entries({ ...facts, currentVoters, currentObservers })) {
    const title = `${name[0]!.toUpperCase()}${name.slice(1)}:`;
    say(`${title.padEnd(24)}${Array.isArray(value) ? `[${value.join(', ')}]` : value}`);
  }
}

function replication({ leaderId, voters, observers }: QuorumDescription, { json, humanReadable }: Flags): void {
  const end = [...voters, ...observers].find(({ replicaId }) => replicaId === leaderId)?.logEndOffset ?? 0;
  const now = Date.now();
  const time = (ms: number): Cell => (ms < 0 ? null : humanReadable ? `${Math.max(0, now - ms)} ms ago` : ms);
  const row = (role: string) => (each: QuorumReplica) => [
    each.replicaId,
    each.directoryId,
    each.logEndOffset,
    Math.max(0, end - each.logEndOffset),
    time(each.lastFetchTimestamp),
    time(each.lastCaughtUpTimestamp),
    role,
  ];
  const rows = [
    ...voters.filter(({ replicaId }) => replicaId === leaderId).map(row('Leader')),
    ...voters.filter(({ replicaId }) => replicaId !== leaderId).map(row('Follower')),
    ...observers.map(row('Observer')),
  ];
  const head = ['NODE-ID', 'DIRECTORY-ID', 'LOG-END-OFFSET', 'LAG', 'LAST-FETCH', 'LAST-CAUGHT-UP', 'STATUS'];
  sayRows(json, head, rows, 'No replicas found.');
}
