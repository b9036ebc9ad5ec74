/** The reader of users' files, with the errors of a check. Line ends become `\n`. */
import { readdirSync, statSync } from 'node:fs';
import { type FileKind, FileLimitError } from '@mqlab/core/ports/real/file-limits.ts';
import { readUserText, withUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { decodeText } from '@mqlab/core/support/text-encoding.ts';
import { attempt } from '../attempt.ts';
import { CheckSetupError } from '../result.ts';

const HEAD_BYTES = 1024 * 1024;
const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EISDIR: 'is a directory',
  EACCES: 'permission denied',
};

/** Unlike an invalid file, it is never skipped: the service can read it, and may find a real broker there. */
export class OversizedFileError extends CheckSetupError {}

export function textOf(bytes: Uint8Array): string {
  return withLineFeeds(decode(bytes));
}

/**
 * @param name How errors name the file.
 * @throws CheckSetupError
 */
export function readNamedText(name: string, path: string, kind: FileKind = 'settings'): string {
  try {
    return withLineFeeds(readUserText(path, kind, decode));
  } catch (error) {
    if (error instanceof FileLimitError) throw new OversizedFileError(`${name}: ${error.reason}`);
    const { code = '' } = error as NodeJS.ErrnoException;
    throw new CheckSetupError(`${name}: ${CAUSES[code] ?? `cannot be read (${code})`}`);
  }
}

/**
 * Reads a config file. Undefined if there is none: `.env`, for example, is often the directory of a Python environment.
 * @throws OversizedFileError, also if the file is unreadable.
 */
export function readTextIfAny(path: string, kind?: FileKind): string | undefined {
  try {
    return isFile(path) ? readNamedText(path, path, kind) : undefined;
  } catch (error) {
    // The service may still read it, for example through sudo or in a container.
    throw uninspected(error as Error);
  }
}

export function uninspected({ message }: Error): OversizedFileError {
  return new OversizedFileError(
    `${message}.\nThe service was not started, because mqlab cannot search that file for real brokers and secrets.`,
  );
}

/** The start of a file of any size, such as a bundled script, which gives only hints. */
export function readHeadIfAny(path: string, bytes = HEAD_BYTES): string | undefined {
  return isFile(path) ? attempt(() => textOf(withUserFile(path, (file) => file.read(0, bytes)))) : undefined;
}

/** False for a pipe, whose content mqlab would take from the service. */
function isFile(path: string): boolean {
  return attempt(() => statSync(path, { throwIfNoEntry: false })?.isFile()) === true;
}

/** Empty if the directory cannot be read. */
export function namesIn(directory: string): string[] {
  return attempt(() => readdirSync(directory).sort()) ?? [];
}

function decode(bytes: Uint8Array): string {
  return decodeText(bytes, 'windows-1252');
}

export function withLineFeeds(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}
