/**
 * Kafka's file names in a log directory. Offsets are padded to 20 digits, and a partition directory is named
 * `<topic>-<partition>`.
 */
export const LOG_SUFFIX = '.log';
export const OFFSET_INDEX_SUFFIX = '.index';
export const TIME_INDEX_SUFFIX = '.timeindex';
export const ABORTED_INDEX_SUFFIX = '.txnindex';
export const SNAPSHOT_SUFFIX = '.snapshot';
/** A file that is scheduled for deletion. */
export const DELETED_SUFFIX = '.deleted';
/** The incomplete output of a compaction. */
export const CLEANED_SUFFIX = '.cleaned';
/** A complete replacement that does not have its final name yet. */
export const SWAP_SUFFIX = '.swap';

/** A file that is still being written. */
const TEMPORARY_SUFFIX = '.tmp';

const OFFSET_DIGITS = 20;
const FOLDER = /^(.+)-(\d+)$/;
const DELETED_FOLDER = /^(.+)-(\d+)\.([0-9a-f]{32})-delete$/;
const FUTURE_FOLDER = /^(.+)-(\d+)\.([0-9a-f]{32})-future$/;
/** The file name limit of common file systems. */
export const FOLDER_NAME_MAX = 255;

export function offsetFileName(offset: number, suffix: string): string {
  return String(offset).padStart(OFFSET_DIGITS, '0') + suffix;
}

/** Returns the offset in a file name that ends with `suffix`, otherwise null. */
export function offsetOfFileName(name: string, suffix: string): number | null {
  if (name.length !== OFFSET_DIGITS + suffix.length || !name.endsWith(suffix)) return null;
  const digits = name.slice(0, OFFSET_DIGITS);
  return /^\d+$/.test(digits) ? Number(digits) : null;
}

/** Whether the file was left by an interrupted deletion, compaction or replacement. */
export function isLeftover(name: string): boolean {
  return [DELETED_SUFFIX, CLEANED_SUFFIX, SWAP_SUFFIX, TEMPORARY_SUFFIX].some((suffix) => name.endsWith(suffix));
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export function partitionDirName(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

/** Returns null unless the name is that of a partition directory. */
export function parsePartitionDirName(name: string): TopicPartition | null {
  const match = FOLDER.exec(name);
  return match === null ? null : { topic: match[1]!, partition: Number(match[2]) };
}

/** The name of a directory that is scheduled for deletion. As in Kafka, long topic names are truncated to fit. */
export function deletedDirName(topic: string, partition: number, uid: string): string {
  return suffixedFolderName(topic, `-${partition}.${uid}-delete`);
}

/** The name of a directory whose partition the metadata does not know. It is neither loaded nor deleted. */
export function strayDirName(topic: string, partition: number, uid: string): string {
  return suffixedFolderName(topic, `-${partition}.${uid}-stray`);
}

function suffixedFolderName(topic: string, suffix: string): string {
  return topic.slice(0, FOLDER_NAME_MAX - suffix.length) + suffix;
}

export function isDeletedDirName(name: string): boolean {
  return DELETED_FOLDER.test(name);
}

/** The directory name of a future log, which is the target of a move between log directories. */
export function futureDirName(topic: string, partition: number, uid: string): string {
  return `${topic}-${partition}.${uid}-future`;
}

/** Returns null unless the name is that of a future log. */
export function parseFutureDirName(name: string): TopicPartition | null {
  const match = FUTURE_FOLDER.exec(name);
  return match === null ? null : { topic: match[1]!, partition: Number(match[2]) };
}

export function joinPath(directory: string, name: string): string {
  return `${directory}/${name}`;
}

/** The parent directory of `path`. */
export function parentOf(path: string): string {
  const at = path.replace(/\/+$/, '').lastIndexOf('/');
  if (at < 0) return '.';
  return at === 0 ? '/' : path.slice(0, at);
}
