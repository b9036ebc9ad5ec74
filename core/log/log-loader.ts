/**
 * Loads the logs of a log directory at startup, and collects at shutdown the state that lets the next startup skip
 * recovery. Recovery of a single log is in `recovery.ts`.
 */
import type { Files } from '../ports/files.ts';
import type { ClosedLogs } from './clean-shutdown-file.ts';
import { type ClosedLog, closedLog, closedSizes, isAsClosed } from './closed-log.ts';
import {
  joinPath,
  parseFutureDirName,
  parsePartitionDirName,
  partitionDirName,
  type TopicPartition,
} from './file-names.ts';
import type { Log } from './log.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogDirs } from './log-dirs.ts';
import type { LogManagerOptions } from './log-manager-options.ts';
import type { LogMoves } from './log-moves.ts';
import type { LogOptions } from './log-options.ts';
import type { ManagedLog, ManagedLogs } from './managed-logs.ts';
import { isForeignDirectory } from './stray-directories.ts';
import type { TopicIds } from './topic-ids.ts';

/** The state of a log that is known from the checkpoint files before the log is opened. */
export type LogState = Omit<
  LogOptions,
  'files' | 'clock' | 'random' | 'directory' | 'config' | 'onProblem' | keyof TopicPartition
>;

/** The parts of the log manager that loading needs. `name` is the name of a partition directory. */
interface LoadContext {
  readonly options: LogManagerOptions;
  readonly managed: ManagedLogs;
  readonly moves: LogMoves;
  readonly topicIds: TopicIds;
  open(name: string, partition: TopicPartition, state: LogState): Log;
  remove(name: string, duplicate: ManagedLog): void;
}

/** Opens every log in the directory and adds it to `managed`. Returns the logs that recovery changed. */
export function loadLogs(directory: LogDirectory, context: LoadContext): Log[] {
  const { files, onProblem, isOnlyReplica } = context.options;
  const repaired: Log[] = [];
  const checkpoints = directory.readCheckpoints();
  const { closedLogs } = directory;
  directory.closedLogs = new Map();
  for (const name of directory.folders()) {
    const future = parseFutureDirName(name);
    if (future !== null) {
      context.moves.found(partitionDirName(future.topic, future.partition), directory, name);
      continue;
    }
    const partition = parsePartitionDirName(name);
    // The quorum opens the metadata log itself.
    if (partition === null || partition.topic === '__cluster_metadata') continue;
    const path = joinPath(directory.path, name);
    const logStartOffset = checkpoints.logStarts.get(name) ?? 0;
    const known = closedLogs.get(name);
    const isUnchanged = known !== undefined && logStartOffset <= known.endOffset && isAsClosed(files, path, known);
    const closed = isUnchanged ? known : undefined;
    const topicId = closed?.topicId ?? context.topicIds.read(path);
    if (topicId === null && closed === undefined && isForeignDirectory(files, path)) {
      onProblem(`${path} is named like a partition but holds no log; it is ignored`);
      continue;
    }
    const recoveryPoint = checkpoints.recoveryPoints.get(name) ?? 0;
    const log = context.open(name, partition, {
      isClean: directory.wasClean,
      recoveryPoint,
      highWatermark: checkpoints.highWatermarks.get(name) ?? 0,
      logStartOffset,
      closed,
      segmentsAtShutdown: known?.segments,
      isOnlyReplica: isOnlyReplica?.(partition) ?? false,
    });
    // Rebuilt indexes hold the recovery point back until they are flushed.
    if (log.wasCut || log.recoveryPoint < recoveryPoint) repaired.push(log);
    register(name, { log, directory, topicId }, context);
  }
  return repaired;
}

/**
 * Adds a loaded log. A partition has two directories if a move between log directories was interrupted after the swap.
 * In that case the longer log is kept and the other is deleted.
 */
function register(name: string, found: ManagedLog, { managed, options, remove }: LoadContext): void {
  const other = managed.get(name);
  if (other === undefined) {
    managed.set(name, found);
    return;
  }
  // An unreadable log may be the longer one, so it is kept.
  const isNewer = found.log.offline !== null || found.log.logEndOffset > other.log.logEndOffset;
  const [kept, duplicate] = other.log.offline === null && isNewer ? [found, other] : [other, found];
  options.onProblem(`${duplicate.log.directory}: duplicate of ${kept.log.directory}; deleting this copy`);
  managed.set(name, kept);
  duplicate.log.closeFiles();
  remove(name, duplicate);
}

/** Makes the changes of recovery durable before the first append. A log whose flush fails takes itself offline. */
export async function flushRepaired(logs: readonly Log[]): Promise<void> {
  await Promise.all(logs.filter((log) => log.offline === null).map((log) => log.flush().catch(() => {})));
}

/**
 * Returns why the broker cannot start with the loaded logs, or null if it can.
 *
 * @param isOnlyDirectory the broker belongs to a cluster and has a single log directory. Such a directory is not taken
 * offline during startup, so it counts as failed if none of its logs could be opened.
 */
export function startupProblem(dirs: LogDirs, logs: readonly Log[], isOnlyDirectory: boolean): string | null {
  if (isOnlyDirectory) {
    const isBroken = logs.length > 0 && logs.every((log) => log.offline !== null);
    return isBroken ? `${dirs.directories[0]!.path}: none of its logs can be opened: ${logs[0]!.offline}` : null;
  }
  if (dirs.directories.some((each) => each.offline === null)) return null;
  const failed = [
    ...dirs.directories.map(({ path, offline }) => `${path}: ${offline}`),
    ...dirs.failed.map(({ path, reason }) => `${path}: ${reason}`),
  ];
  return `no usable log directory: ${failed.join('; ')}`;
}

/** Summarizes the closed logs of a directory, so that `loadLogs` need not read their files. */
export function closedLogsIn(files: Files, managed: ManagedLogs, directory: LogDirectory): ClosedLogs {
  const logs = new Map<string, ClosedLog>();
  for (const { log, directory: parent, topicId } of managed.values()) {
    if (parent !== directory || log.segments.length === 0) continue;
    logs.set(partitionDirName(log.topic, log.partition), closedLog(files, log, topicId) ?? closedSizes(log, topicId));
  }
  return logs;
}
