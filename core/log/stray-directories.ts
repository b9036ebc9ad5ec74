/**
 * Directories in a log dir that belong to no partition of the cluster. They are never deleted.
 *
 * A broker cannot tell a topic that was deleted while it was down from one whose metadata was lost. As in Apache Kafka,
 * it renames the directory and leaves the decision to the operator.
 */
import { type Files, FilesError } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import { joinPath, parentOf, strayDirName, type TopicPartition } from './file-names.ts';

const LOG_FILE = /^(\d{20}\.|partition\.metadata|leader-epoch-checkpoint)/;

/** Whether the directory has entries, and no broker wrote any of them. */
export function isForeignDirectory(files: Files, path: string): boolean {
  try {
    const entries = files.list(path);
    return entries.length > 0 && !entries.some(({ name }) => LOG_FILE.test(name));
  } catch (error) {
    if (!(error instanceof FilesError)) throw error;
    return false;
  }
}

/** Renames the directory of a closed log. Returns the message for the operator. */
export function markStray(
  { files, random }: { readonly files: Files; readonly random: Random },
  { topic, partition, directory }: TopicPartition & { readonly directory: string },
): string {
  const stray = joinPath(parentOf(directory), strayDirName(topic, partition, random.uuid().toString('hex')));
  const problem = `${directory} does not belong to any topic in the cluster`;
  try {
    files.rename(directory, stray);
    return `${problem}; it was renamed to ${stray}. Delete it if the topic was deleted.`;
  } catch (error) {
    if (!(error instanceof FilesError)) throw error;
    return `${problem}, and could not be renamed: ${error.message}`;
  }
}
