import { type Files, FilesError, isPassing } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import { LogDirectory, LogDirectoryError, readMetaProperties } from './log-directory.ts';
import { roomFor } from './turns.ts';

const OPENING_TRIES_MAX = 10;

/**
 * The broker's log dirs: those of log.dirs, where partitions lie, and the one with the metadata log, which may be one of them or stand apart.
 *
 * A log dir whose disk refuses at the start is left out and said, as long as another one is there; one that is in use, or another broker's, stops the
 * start. Without the metadata log's there is no start either.
 */
export interface LogDirsOptions {
  readonly files: Files;
  readonly random: Random;
  /** log.dirs */
  readonly logDirs: readonly string[];
  /** metadata.log.dir; the first of log.dirs when absent. */
  readonly metadataLogDir?: string | undefined;
  readonly nodeId: number;
  readonly clusterId: string;
  /** The id is a guess until the quorum accepts it: see `LogDirectory.confirmClusterId`. */
  readonly isClusterIdProvisional?: boolean;
  readonly onProblem: (message: string) => void;
}

/** One of log.dirs that could not be opened: nobody knows what lies in it. */
export interface FailedLogDir {
  readonly path: string;
  readonly absolutePath: string;
  readonly reason: string;
}

export interface LogDirs {
  /** Those of log.dirs that could be opened. */
  readonly directories: readonly LogDirectory[];
  readonly failed: readonly FailedLogDir[];
  readonly metadata: LogDirectory;
}

export async function openLogDirs(options: LogDirsOptions): Promise<LogDirs> {
  const { files, random, logDirs, nodeId, clusterId, onProblem } = options;
  const metadataPath = options.metadataLogDir ?? logDirs[0]!;
  const directories: LogDirectory[] = [];
  const failed: FailedLogDir[] = [];
  let metadata: LogDirectory | undefined;
  const open = (path: string): Promise<LogDirectory> =>
    patiently(files, () => LogDirectory.open(files, random, path, nodeId, clusterId, options.isClusterIdProvisional));
  try {
    for (const path of logDirs) {
      try {
        const directory = await open(path);
        directories.push(directory);
        if (path === metadataPath) metadata = directory;
      } catch (error) {
        if (!(error instanceof FilesError) || path === metadataPath || logDirs.length === 1) throw error;
        failed.push({ path, absolutePath: files.absolutePath(path), reason: error.message });
        onProblem(`${path}: the log directory is offline: ${error.message}`);
      }
    }
    metadata ??= await open(metadataPath);
    checkIds(directories);
    return { directories, failed, metadata };
  } catch (error) {
    for (const directory of new Set(metadata === undefined ? directories : [...directories, metadata])) {
      await directory.close(false);
    }
    throw error;
  }
}

/** The quorum accepted the cluster id: formats the directories that were waiting for that. */
export async function confirmClusterId({ directories, metadata }: LogDirs): Promise<void> {
  for (const directory of new Set([metadata, ...directories])) await directory.confirmClusterId();
}

/** Of the broker that closed all of them cleanly (KIP-966); −1 when there is none such. */
export function previousBrokerEpochOf({ directories, failed }: LogDirs): number {
  const [epoch = -1, ...others] = new Set(directories.map(({ previousBrokerEpoch }) => previousBrokerEpoch));
  return failed.length === 0 && others.length === 0 ? epoch : -1;
}

/** A start has time to wait for handles that others give back. */
async function patiently<T>(files: Files, open: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    await roomFor(files);
    try {
      return await open();
    } catch (error) {
      if (!isPassing(error) || tries === OPENING_TRIES_MAX) throw error;
    }
  }
}

/** The cluster that the folders belong to; null when all are new. Folders on a broken disk say nothing; who is short of file handles for a moment reads them in the next. */
export function clusterIdOf(files: Files, paths: readonly string[]): Promise<string | null> {
  return patiently(files, async () => readClusterId(files, paths));
}

function readClusterId(files: Files, paths: readonly string[]): string | null {
  for (const path of paths) {
    try {
      const meta = readMetaProperties(files, path);
      if (meta !== null) return meta.clusterId;
    } catch (error) {
      if (!(error instanceof FilesError) || error.isPassing) throw error;
    }
  }
  return null;
}

function checkIds(directories: readonly LogDirectory[]): void {
  const byId = new Map<string, LogDirectory>();
  for (const directory of directories) {
    const other = byId.get(directory.directoryId);
    if (other !== undefined) {
      throw new LogDirectoryError(
        `${other.path} and ${directory.path} have the same directory.id ${directory.directoryId}: one is a copy of the other. Remove the line from the meta.properties of the copy.`,
      );
    }
    byId.set(directory.directoryId, directory);
  }
}
