/**
 * Changes the files of a stopped node, as an operator, a script or a failing disk might.
 *
 * Invariant: each change is flushed, so a later power cut does not undo it.
 */
import { joinPath, LOG_SUFFIX, offsetFileName, offsetOfFileName } from '../log/file-names.ts';
import type { Files } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';

export const LOG_DAMAGES = [
  'delete-directory',
  'delete-indexes',
  'corrupt-indexes',
  'delete-old-segment',
  'truncate-old-segment',
  'truncate-last-segment',
] as const;
export type LogDamage = (typeof LOG_DAMAGES)[number];

/** Offsets from `from` up to, but not including, `until`. */
export interface OffsetRange {
  readonly from: number;
  readonly until: number;
}

const INDEX = /\.(index|timeindex|txnindex)$/;
const ALL: OffsetRange = { from: 0, until: Number.POSITIVE_INFINITY };
const NONE: OffsetRange = { from: 0, until: 0 };

/** Deletes everything on the disk. */
export async function eraseDisk(files: Files): Promise<void> {
  for (const { name } of files.list('/')) files.remove(`/${name}`);
  await files.flushDirectory('/');
}

/** Returns the offsets of the damaged segments. Throws if the log has no segment that `damage` applies to. */
export async function damageLog(
  files: Files,
  random: Random,
  logDir: string,
  partition: string,
  damage: LogDamage,
): Promise<OffsetRange> {
  const directory = joinPath(logDir, partition);
  if (damage === 'delete-directory') {
    files.remove(directory);
    await files.flushDirectory(logDir);
    return ALL;
  }
  const names = files.list(directory).map(({ name }) => name);
  let range = NONE;
  if (damage === 'delete-indexes' || damage === 'corrupt-indexes') {
    for (const path of names.filter((name) => INDEX.test(name)).map((name) => joinPath(directory, name))) {
      if (damage === 'delete-indexes') files.remove(path);
      else if (random.integer(2) === 0) await corrupt(files, random, path);
    }
  } else {
    const pathOf = (base: number): string => joinPath(directory, offsetFileName(base, LOG_SUFFIX));
    const bases = names.flatMap((name) => offsetOfFileName(name, LOG_SUFFIX) ?? []).sort((a, b) => a - b);
    const filled = bases.filter((base) => files.sizeOf(pathOf(base))! > 0);
    const choices = damage === 'truncate-last-segment' ? filled.slice(-1) : filled.slice(0, -1);
    if (choices.length === 0) throw new Error(`${directory} has no segment for ${damage}`);
    const from = choices[random.integer(choices.length)]!;
    if (damage === 'delete-old-segment') files.remove(pathOf(from));
    else await rewrite(files, pathOf(from), (bytes) => bytes.subarray(0, random.integer(bytes.length)));
    range = { from, until: bases.find((base) => base > from) ?? ALL.until };
  }
  await files.flushDirectory(directory);
  return range;
}

/** Truncates the file, fills it with zeros, or fills it with random bytes. */
function corrupt(files: Files, random: Random, path: string): Promise<void> {
  return rewrite(files, path, (bytes) => {
    const way = random.integer(3);
    if (way === 0) return bytes.subarray(0, random.integer(bytes.length + 1));
    return way === 1 ? Buffer.alloc(bytes.length) : random.bytes(bytes.length);
  });
}

async function rewrite(files: Files, path: string, change: (bytes: Buffer) => Buffer): Promise<void> {
  const file = files.open(path, 'write');
  try {
    const bytes = Buffer.alloc(file.size);
    file.readInto(bytes, 0);
    file.truncate(0);
    file.append([change(bytes)]);
    await file.flush();
  } finally {
    file.close();
  }
}
