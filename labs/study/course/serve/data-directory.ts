/**
 * The data directory of a server.
 *
 *     course-serve.json  marks the directory as ours, with the settings that its files depend on
 *     disk/              the disk of the learner's program
 *     kafka/             mqlab's topics, producer ids and group membership
 *     mapping.json       see `mapping.ts`
 *
 * Invariant: a directory that is rejected is not changed.
 */
import { join } from 'node:path';
import { AtomicFile, readText } from '@mqlab/core/log/checkpoint-files.ts';
import { type FileLock, type Files, FilesError } from '@mqlab/core/ports/files.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';

const MARKER = 'course-serve.json';

interface Settings {
  readonly stage: number;
  readonly retention: number;
}

interface DataDirectory {
  readonly disk: string;
  readonly kafka: string;
  readonly lock: FileLock;
}

/** @throws UsageError */
export async function openDataDirectory(files: Files, path: string, settings: Settings): Promise<DataDirectory> {
  let lock: FileLock | null = null;
  try {
    const isNew = !files.exists(path) || files.list(path).length === 0;
    const problem = isNew ? null : problemOf(readText(files, join(path, MARKER)), settings);
    if (problem !== null) throw new UsageError(`--data-dir ${path}: ${problem}`);
    files.makeDirectory(path);
    lock = files.lock(join(path, '.lock'));
    if (lock === null) throw new UsageError(`--data-dir ${path}: another mqlab course serve is using it`);
    if (isNew) await new AtomicFile(files, path, MARKER).write(`${JSON.stringify(settings)}\n`);
    const [disk, kafka] = [join(path, 'disk'), join(path, 'kafka')];
    for (const each of [disk, kafka]) files.makeDirectory(each);
    await files.flushDirectory(path);
    return { disk, kafka, lock };
  } catch (error) {
    lock?.release();
    if (!(error instanceof FilesError)) throw error;
    throw new UsageError(`--data-dir ${path}: expected a writable directory (${error.code})`);
  }
}

function problemOf(marker: string | null, { stage, retention }: Settings): string | null {
  let found: Partial<Settings> | null = null;
  try {
    found = JSON.parse(marker ?? 'null');
  } catch {
    // It is not our file.
  }
  if (found?.stage === undefined) return 'expected a new or empty directory, or one that mqlab course serve created';
  if (found.stage !== stage) return `it has the files of stage ${found.stage}. Use a new directory for stage ${stage}`;
  // A program may derive its file layout from the retention, and a lower one deletes records.
  if (found.retention !== retention)
    return `it was created with --retention ${found.retention}. Use that value, or a new directory`;
  return null;
}
