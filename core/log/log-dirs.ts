import { type Files, FilesError, isPassing } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import { whenHandlesAvailable } from './disk-semaphore.ts';
import { LogDirectory, LogDirectoryError, readMetaProperties } from './log-directory.ts';

const OPENING_TRIES_MAX = 10;

/**
 * Opens the broker's log directories: those in log.dirs, and the metadata log directory, which may be one of them.
 *
 * A directory with a disk error is reported and skipped, as long as another is usable. Startup fails if a directory is
 * locked or belongs to another broker, or if the metadata log directory is unusable.
 */
interface LogDirsOptions {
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

/** A log directory that could not be opened. Its contents are unknown. */
export interface FailedLogDir {
  readonly path: string;
  readonly absolutePath: string;
  readonly reason: string;
}

export interface LogDirs {
  /** The log directories that could be opened. */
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

/** The epoch of the broker that shut down all directories cleanly (KIP-966), or −1. */
export function previousBrokerEpochOf({ directories, failed }: LogDirs): number {
  const [epoch = -1, ...others] = new Set(directories.map(({ previousBrokerEpoch }) => previousBrokerEpoch));
  return failed.length === 0 && others.length === 0 ? epoch : -1;
}

/** At startup, a file descriptor shortage is waited out. */
async function patiently<T>(files: Files, open: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    await whenHandlesAvailable(files);
    try {
      return await open();
    } catch (error) {
      if (!isPassing(error) || tries === OPENING_TRIES_MAX) throw error;
    }
  }
}

/**
 * The cluster id of the directories, or null if all are unformatted. Directories with disk errors are skipped. A
 * descriptor shortage is retried.
 */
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
