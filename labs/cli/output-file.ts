/** Single files that commands write. An existing file is replaced only if it is earlier output of the same kind. */
import { appendFileSync, existsSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { checkReportPaths, writeReportFiles } from '@mqlab/reports/generated-files.ts';

const KINDS = {
  history: /^\{"history":\d+,"operations":/,
  junit: /^<\?xml [^>]*>\s*<testsuites name="mqlab check"/,
  'bench-sim': /^\{\s*"bench": "sim",/,
  'mutations-json': /^\[\s*(\]\s*$|\{[\s\S]*"caughtBy":)/,
} as const;

/**
 * Checks the path now, before the command does its work, and returns the function that writes the file.
 *
 * @param kind Default: a report, by its extension.
 * @throws OutputError if the path cannot be written, or holds another file.
 */
export function outputFile(path: string, kind?: keyof typeof KINDS): (text: string) => void {
  // Such as /dev/stdout.
  const isStream = existsSync(path) && !statSync(path).isFile() && !statSync(path).isDirectory();
  if (isStream) return (text) => appendFileSync(path, text);
  checkReportPaths(dirname(path), [basename(path)], kind && KINDS[kind]);
  return (text) => writeReportFiles(dirname(path), new Map([[basename(path), text]]), kind && KINDS[kind]);
}
