/** Single files that commands write. An existing file is replaced only if it is earlier output of the same kind. */
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { ExistingFileError, MARKDOWN_MARK, mayWrite } from '@mqlab/reports/generated-files.ts';

const KINDS = {
  history: /^\{"history":\d+,"operations":/,
  junit: /^<\?xml [^>]*>\s*<testsuites name="mqlab check"/,
  'bench-sim': /^\{\s*"bench": "sim",/,
  'mutations-json': /^\[\s*(\]\s*$|\{[\s\S]*"caughtBy":)/,
  'mutations-markdown': new RegExp(`^# Planted faults\\s+\\d+ of \\d+ |${MARKDOWN_MARK}\\s*$`),
} as const;

/**
 * Checks the path now, before the command does its work, and returns the function that writes the file.
 *
 * @throws ExistingFileError if the path holds another file.
 */
export function outputFile(path: string, kind: keyof typeof KINDS): (text: string) => void {
  const check = (): void => {
    const existing = statSync(path, { throwIfNoEntry: false });
    // Such as /dev/stdout.
    const isStream = existing !== undefined && !existing.isFile() && !existing.isDirectory();
    if (isStream || mayWrite(path, (text) => KINDS[kind].test(text))) return;
    throw new ExistingFileError([path], 'Move it away, or use another path.');
  };
  check();
  return (text) => {
    check();
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  };
}
