import { joinPath } from '../log/file-names.ts';
import type { Files } from '../ports/files.ts';
import { ElectionStateFile, NO_ELECTION } from './election-state-file.ts';
import { metadataDirectory } from './quorum-log.ts';
import { PART_SUFFIX, readSnapshot, snapshotFileName, snapshotVoters, writeSnapshotPart } from './snapshot-file.ts';
import type { VoterSet } from './voters.ts';

/**
 * How a directory is formatted for a dynamic quorum (KIP-853). The initial voters are in a checkpoint at offset 0,
 * where `kafka-storage format` puts them. It has no metadata, and is never sent to another node.
 */
const FIRST = { offset: 0, epoch: 0 };

function pathIn(logDir: string): string {
  return joinPath(metadataDirectory(logDir), snapshotFileName(FIRST));
}

/** Whether the directory has no metadata log, snapshot or election state. */
export function hasNoQuorumFiles(files: Files, logDir: string): boolean {
  const directory = metadataDirectory(logDir);
  return !files.exists(directory) || files.list(directory).every(({ name }) => name.endsWith(PART_SUFFIX));
}

/** `voters` is null for a node that joins a quorum. It gets an election state, so that it never starts its own. */
export async function writeInitialVoters(
  files: Files,
  logDir: string,
  voters: VoterSet | null,
  nowMs: number,
): Promise<void> {
  const directory = metadataDirectory(logDir);
  files.makeDirectory(directory);
  if (voters === null) await new ElectionStateFile(files, directory, '', []).write(NO_ELECTION);
  else files.rename(await writeSnapshotPart(files, directory, FIRST, nowMs, [], voters), pathIn(logDir));
  await files.flushDirectory(directory);
  await files.flushDirectory(logDir);
}

/** Returns null if there are none. Throws if the checkpoint is corrupt. */
export function readInitialVoters(files: Files, logDir: string): VoterSet | null {
  const path = pathIn(logDir);
  if (!files.exists(path)) return null;
  readSnapshot(files, path, { header: () => {}, values: () => {} });
  return snapshotVoters(files, path);
}
