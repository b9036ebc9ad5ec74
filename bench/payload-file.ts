import { unescaped } from '@mqlab/core/cli/kit/client-options.ts';
import { readText } from '@mqlab/core/cli/kit/text-file.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { checkCount } from '@mqlab/core/ports/real/file-limits.ts';

/** For a heap of 256 MiB. */
const PAYLOAD_RECORDS_MAX = 500_000;

/** Returns the first `records` records of `--payload-file`. By default, each line is one. */
export function readPayloadFile(payloadFile: string, payloadDelimiter: string | undefined, records: number): string[] {
  const text = readText('--payload-file', payloadFile, 'payload');
  const delimiter = payloadDelimiter === undefined ? '\n' : unescaped(payloadDelimiter);
  const lines: string[] = [];
  for (let start = 0; start < text.length && lines.length < records; ) {
    const found = delimiter === '' ? start + 1 : text.indexOf(delimiter, start);
    const end = found < 0 ? text.length : found;
    const line = text.slice(start, payloadDelimiter === undefined && text[found - 1] === '\r' ? end - 1 : end);
    if (line !== '') checkCount(payloadFile, lines.push(line), PAYLOAD_RECORDS_MAX, 'records');
    start = end + delimiter.length;
  }
  if (lines.length === 0) throw new UsageError(`--payload-file ${payloadFile}: the file has no records`);
  return lines;
}
