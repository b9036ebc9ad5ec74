/** Runs `mqlab capacity` in the test's process. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quietProgram, runIn } from '@mqlab/core/cli/test/run-program.ts';
import { afterAll, vi } from 'vitest';
import { capacityCommand } from '../../cli/capacity.ts';

/** Without the other commands, a change to one of them does not select the planner's tests. */
const commands = { 'Measure:': { capacity: async () => capacityCommand() } };

export const directory = mkdtempSync(join(tmpdir(), 'mqlab-capacity-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Writes text and bytes as they are, and anything else as JSON. */
export function file(name: string, content: unknown): string {
  const isRaw = typeof content === 'string' || Buffer.isBuffer(content);
  writeFileSync(join(directory, name), isRaw ? content : JSON.stringify(content));
  return join(directory, name);
}

/** Returns what the command logs. */
export async function capacity(flags: string): Promise<string> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  try {
    const { error } = await runIn(await quietProgram('capacity', [{ commands }]), ['capacity', ...flags.split(' ')]);
    if (error !== null) throw error;
    return log.mock.calls.join('\n');
  } finally {
    log.mockRestore();
  }
}

export const planOf = async (flags: string) => JSON.parse(await capacity(`${flags} --json`));

export const flat = (text: string): string => text.replace(/\s+/g, ' ');
