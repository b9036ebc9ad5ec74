/** The reader of users' files, with the errors of a check. Line ends become `\n`. */
import { readdirSync, statSync } from 'node:fs';
import { type FileKind, FileLimitError } from '@mqlab/core/ports/real/file-limits.ts';
import { type Decode, readUserText, withUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import {
  decodeLatin1,
  decodeLossily,
  decodeText,
  EncodingError,
  FileDecoder,
  markedEncoding,
} from '@mqlab/core/support/text-encoding.ts';
import { CheckSetupError } from '../result.ts';

const HEAD_BYTES = 1024 * 1024;
const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EISDIR: 'is a directory',
  EACCES: 'permission denied',
};

/**
 * A file is too large, or cannot be read or decoded. Unlike an invalid file, it is never skipped: the service can read
 * it, and may find a real broker there.
 */
export class UnsearchedFileError extends CheckSetupError {}

/** Spring reads a `.properties` file in ISO 8859-1, as Java specifies. */
export function decodeConfig(file: string, bytes: Buffer): string {
  return file.endsWith('.properties') ? decodeLatin1(file, bytes) : decodeText(file, bytes);
}

/**
 * @param name How errors name the file.
 * @throws CheckSetupError
 */
export function readNamedText(name: string, path: string, kind: FileKind = 'settings', decode?: Decode): string {
  try {
    return withLineFeeds(readUserText(path, kind, decode));
  } catch (error) {
    if (error instanceof FileLimitError || error instanceof EncodingError)
      throw new UnsearchedFileError(`${name}: ${error.reason}`);
    const { code = '' } = error as NodeJS.ErrnoException;
    throw new CheckSetupError(`${name}: ${CAUSES[code] ?? `cannot be read (${code})`}`);
  }
}

/**
 * Reads a config file. Undefined if there is none: `.env`, for example, is often the directory of a Python environment.
 * @throws UnsearchedFileError, if it is too large, or cannot be read or decoded.
 */
export function readTextIfAny(path: string, kind?: FileKind): string | undefined {
  try {
    return isFile(path) ? readNamedText(path, path, kind, decodeConfig) : undefined;
  } catch (error) {
    // The service may still read it, for example through sudo or in a container.
    throw uninspected(error as Error);
  }
}

export function uninspected({ message }: Error): UnsearchedFileError {
  return new UnsearchedFileError(
    `${message}.\nThe service was not started, because mqlab cannot search that file for real brokers and secrets.`,
  );
}

/** The start of a file of any size that gives only hints, or that may be binary. */
export function readHeadIfAny(path: string, bytes = HEAD_BYTES): string | undefined {
  const head = headOf(path, bytes);
  return head && withLineFeeds(decodeLossily(head));
}

/**
 * The start of a text file of any size that a guard searches, such as a bundled script.
 * @throws UnsearchedFileError if it cannot be decoded.
 */
export function readSearchedHead(path: string, bytes = HEAD_BYTES): string | undefined {
  const head = headOf(path, bytes);
  if (head === undefined) return undefined;
  const text = withoutEmbeddedBinary(path, head);
  try {
    return withLineFeeds(path.endsWith('.properties') ? decodeLatin1(path, text) : new FileDecoder(path).decode(text));
  } catch (error) {
    throw uninspected(error as Error);
  }
}

function withoutEmbeddedBinary(path: string, head: Buffer): Buffer {
  const nul = head.indexOf(0);
  if (nul < 2 || markedEncoding(head) !== undefined) return head;
  // A bundle may have WebAssembly in a string.
  if (/\.[cm]?js$/.test(path)) return Buffer.from(head.filter((byte) => byte !== 0));
  // An executable jar or an installer is a shell script with an archive after its last line.
  return /^#!.*sh\b/.test(head.toString('latin1', 0, nul)) ? head.subarray(0, head.lastIndexOf('\n', nul) + 1) : head;
}

function headOf(path: string, bytes: number): Buffer | undefined {
  return isFile(path) ? attempt(() => withUserFile(path, (file) => file.read(0, bytes))) : undefined;
}

/** False for a pipe, whose content mqlab would take from the service. */
function isFile(path: string): boolean {
  return attempt(() => statSync(path, { throwIfNoEntry: false })?.isFile()) === true;
}

/** Empty if the directory cannot be read. */
export function namesIn(directory: string): string[] {
  return attempt(() => readdirSync(directory).sort()) ?? [];
}

export function withLineFeeds(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}
