/** Records a forecast of `mqlab backlog`, and compares it with what then happened. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Case } from './cases.ts';

/** The client ID of a slow member, with which its member ID starts. */
export const SLOW_CLIENT = 'worker-0';
const ERROR_GOAL = 0.15;
const MQLAB = fileURLToPath(import.meta.resolve('@mqlab/core/cli/mqlab.js'));

export interface Forecast {
  /** The time from which `drainSeconds` counts. */
  readonly at: number;
  readonly status: string;
  readonly drainSeconds?: number | null;
  readonly drainSecondsRange?: unknown;
  readonly delaySeconds?: number | null;
  readonly slowMembers?: readonly { readonly member: string }[];
  readonly loss?: { readonly records: number } | null;
}

/** By the consumers' own output. */
interface Outcome {
  /** Null if the lag was never gone. */
  readonly drainedAt: number | null;
  readonly unprocessed: number;
  readonly oldestSeconds: number;
}

/** Saves the command's output in `file`. A command that fails has its error message as the status. */
export async function forecastOf(source: readonly string[], { remedy }: Case, file: string): Promise<Forecast> {
  const chosen = remedy === undefined ? [] : ['--remedy', remedy[0], '--size', String(remedy[1])];
  const args = [MQLAB, 'backlog', ...source, '--json', ...chosen];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args).catch((error) => error);
  writeFileSync(file, stdout || JSON.stringify({ error: stderr }));
  if (!stdout) return { at: Date.now(), status: `error (${stderr.trim().replaceAll('\n', ' ')})` };
  const answer = JSON.parse(stdout);
  const applied = answer.remedies?.find(({ name }: { name: string }) => name === remedy?.[0]);
  const { status, drainSeconds, drainSecondsRange, delaySeconds, slowMembers, loss } = { ...answer, ...applied };
  const at = Date.parse(answer.sample?.endedAt) || Date.now();
  return { at, status, drainSeconds, drainSecondsRange, delaySeconds, slowMembers, loss };
}

function quantitiesOf(
  each: Case,
  forecast: Forecast,
  outcome: Outcome,
): [predicted: number | null | undefined, measured: number, unit: string] | null {
  if (outcome.drainedAt !== null) return [forecast.drainSeconds, (outcome.drainedAt - forecast.at) / 1000, 's'];
  if (each.delaySeconds !== undefined) return [forecast.delaySeconds, outcome.oldestSeconds, 's of delay'];
  return each.history !== undefined || forecast.status === 'stuck'
    ? null
    : [forecast.loss?.records, outcome.unprocessed, 'lost'];
}

export function comparisonOf(each: Case, forecast: Forecast, outcome: Outcome): string {
  const quantities = quantitiesOf(each, forecast, outcome);
  const error = quantities === null ? 0 : (quantities[0] ?? Number.NaN) / quantities[1] - 1;
  const result =
    quantities === null
      ? `${outcome.unprocessed} records were left`
      : `predicted ${quantities[0]?.toFixed(0) ?? 'nothing'}, measured ${quantities[1].toFixed(0)} ${quantities[2]}`;
  const expected = each.history?.status;
  const slow = forecast.slowMembers?.map(({ member }) => member.slice(0, SLOW_CLIENT.length)).join();
  const misses = [
    expected && (expected === 'draining') !== (outcome.drainedAt !== null) && 'the case did not run as designed',
    expected && forecast.status !== expected && `status should be ${expected}`,
    !(Math.abs(error) <= ERROR_GOAL) && `not within ${100 * ERROR_GOAL} %`,
    slow !== (each.slowdown === undefined ? '' : SLOW_CLIENT) &&
      `slowMembers is ${slow === undefined ? 'missing' : `[${slow}]`}`,
  ].filter(Boolean);
  const share = error ? ` (${(100 * error).toFixed(1)} %)` : '';
  return `${forecast.status}, ${result}${share}. ${misses.length === 0 ? 'OK' : `MISS: ${misses.join(', ')}`}`;
}
