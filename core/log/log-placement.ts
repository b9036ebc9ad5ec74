import type { LogDirectory } from './log-directory.ts';
import type { FailedLogDir } from './log-dirs.ts';

/** The directory id in the metadata of a replica that is not yet assigned to a log directory. */
export const NO_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAA';

/** Returns the offline log directory to which a partition is assigned, or null if the partition may be created. */
export function lostDirectory(
  assignedId: string,
  directories: readonly LogDirectory[],
  failed: readonly FailedLogDir[],
): LogDirectory | FailedLogDir | null {
  if (assignedId === NO_DIRECTORY) return null;
  const known = directories.find((each) => each.directoryId === assignedId);
  if (known !== undefined) return known.offline === null ? null : known;
  // A directory that failed to open has no known id. If there is none, the operator removed the directory from
  // log.dirs.
  return failed[0] ?? null;
}

/**
 * The online directories in order of preference: the assigned one, then by fewest partitions. Cordoned ones are a last
 * resort.
 */
export function placesForNew(
  assignedId: string,
  directories: readonly LogDirectory[],
  countIn: (directory: LogDirectory) => number,
): LogDirectory[] {
  const online = directories.filter((each) => each.offline === null);
  const rank = (directory: LogDirectory) => (directory.directoryId === assignedId ? -1 : countIn(directory));
  const isAvoided = (directory: LogDirectory) => Number(directory.isCordoned && directory.directoryId !== assignedId);
  return online.sort((a, b) => isAvoided(a) - isAvoided(b) || rank(a) - rank(b));
}
