/**
 * Runs a user's shell command for a node of their cluster, with `{id}` replaced.
 *
 * Rejects with the command's output unless it exits with 0 within `COMMAND_MS_MAX`.
 */
import { exec } from 'node:child_process';

const COMMAND_MS_MAX = 120_000;

export function nodeCommandText(command: string, id: number): string {
  return command.replaceAll('{id}', String(id));
}

export function runNodeCommand(command: string, id: number): Promise<void> {
  const text = nodeCommandText(command, id);
  return new Promise((resolve, reject) => {
    exec(text, { timeout: COMMAND_MS_MAX }, (error, stdout, stderr) => {
      if (error === null) resolve();
      else reject(new Error(`${text}: ${error.signal ?? `exit code ${error.code}`}\n${stderr || stdout}`.trim()));
    });
  });
}
