/** Reads the files that hold record values. Their bytes are never decoded. */
import { unescaped } from '@mqlab/core/cli/kit/client-options.ts';
import { checkCount, FileLimitError } from '@mqlab/core/ports/real/file-limits.ts';
import { readUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { markedEncoding } from '@mqlab/core/support/text-encoding.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';

/** For a heap of 256 MiB. */
const PAYLOAD_RECORDS_MAX = 500_000;
const CARRIAGE_RETURN = 13;

/** @param name The flag or the field that names the file. */
export function readPayloadBytes(name: string, path: string): Buffer {
  try {
    return readUserFile(path, 'payload');
  } catch (error) {
    throw new UsageError(
      `${name} ${path}: ${error instanceof FileLimitError ? error.reason : (error as Error).message}`,
    );
  }
}

/** Returns the first `records` records of `--payload-file`. By default, each line is one. */
export function readPayloadFile(payloadFile: string, payloadDelimiter: string | undefined, records: number): Buffer[] {
  const delimiter = Buffer.from(unescaped(payloadDelimiter ?? '\n'));
  if (delimiter.length === 0) throw new UsageError('--payload-delimiter: expected at least one character');
  const bytes = readPayloadBytes('--payload-file', payloadFile);
  // A line break of UTF-16 has two bytes, so splitting at one of them would damage every record.
  if (payloadDelimiter === undefined && markedEncoding(bytes)?.startsWith('utf-16'))
    throw new UsageError(
      `--payload-file ${payloadFile}: the file is in UTF-16. Save it as UTF-8, or give --payload-delimiter for binary records`,
    );
  const lines: Buffer[] = [];
  for (let start = 0; start < bytes.length && lines.length < records;) {
    const found = bytes.indexOf(delimiter, start);
    const end = found < 0 ? bytes.length : found;
    const isCrLf = payloadDelimiter === undefined && bytes[found - 1] === CARRIAGE_RETURN;
    const line = bytes.subarray(start, isCrLf ? end - 1 : end);
    if (line.length > 0) checkCount(payloadFile, lines.push(line), PAYLOAD_RECORDS_MAX, 'records');
    start = end + delimiter.length;
  }
  if (lines.length === 0) throw new UsageError(`--payload-file ${payloadFile}: the file has no records`);
  return lines;
}
