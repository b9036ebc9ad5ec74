// Runs `mqlab check --json` as a user would, in a child process.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ViolationKind } from '../../service/kinds.ts';
import type { EffectResult, ServiceResult, Violation } from '../../service/result.ts';

const CLI = fileURLToPath(new URL('../../../../core/cli/mqlab.js', import.meta.url));

export type { ViolationKind };

export interface CheckOutcome
  extends Partial<Pick<ServiceResult, 'time' | 'starts' | 'runs' | 'retries' | 'leftOut' | 'broker' | 'warnings'>> {
  /** `error` means that the command printed no verdict. */
  readonly verdict: 'pass' | 'fail' | 'inconclusive' | 'error';
  readonly violations: readonly Violation[];
  readonly effects?: readonly EffectResult[];
  readonly deadLetters?: number;
  readonly outOfReach?: readonly string[];
  readonly faults?: { readonly tried: number; readonly total: number };
  readonly exitCode: number | null;
  /** Wall-clock time of the whole command. */
  readonly seconds: number;
  /** The file with the command line and all of its output. */
  readonly log: string;
}

/** The `--send` command for a service that accepts `POST /orders`. */
export const POST_ORDER = `curl -fsS -m 60 -H 'Content-Type: application/json' -d '{"id":"{id}"}' http://127.0.0.1:{port}/orders`;

export function shellQuote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * @param command Empty if a config file has the commands.
 * @param directory The working directory, which receives the log and the report.
 * @param launcher The `mqlab.js` to run. Default: that of this checkout.
 */
export async function runCheck(
  flags: readonly string[],
  command: readonly string[],
  directory: string,
  onOutput?: (text: string) => void,
  launcher: string = CLI,
): Promise<CheckOutcome> {
  const args = [
    launcher,
    'check',
    '--json',
    '--out',
    directory,
    ...(flags.includes('--isolate') ? [] : ['--isolate', 'auto']),
    ...flags,
    ...(command.length > 0 ? ['--', ...command] : []),
  ];
  const log = join(directory, 'check.log');
  writeFileSync(log, `$ ${[process.execPath, ...args].map(shellQuote).join(' ')}\n`);
  const started = performance.now();
  const child = spawn(process.execPath, args, { cwd: directory, stdio: ['ignore', 'pipe', 'pipe'] });
  const stop = (): void => void child.kill('SIGTERM');
  process.once('exit', stop);
  let stdout = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      if (stream === child.stdout) stdout += text;
      appendFileSync(log, text);
      onOutput?.(text);
    });
  }
  const [exitCode] = (await once(child, 'close')) as [number | null];
  process.off('exit', stop);
  const seconds = Math.round((performance.now() - started) / 100) / 10;
  const lastLine = stdout.trimEnd().split('\n').at(-1)!;
  const printed = lastLine.startsWith('{') ? JSON.parse(lastLine) : {};
  return { verdict: 'error', violations: [], ...printed, exitCode, seconds, log };
}

/** Runs `work` on every item, at most `parallel` at a time, and returns the results in the order of the items. */
export async function inParallel<T, R>(
  items: readonly T[],
  parallel: number,
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const pending = items.entries();
  const worker = async (): Promise<void> => {
    for (const [index, item] of pending) results[index] = await work(item);
  };
  await Promise.all(Array.from({ length: parallel }, worker));
  return results;
}
