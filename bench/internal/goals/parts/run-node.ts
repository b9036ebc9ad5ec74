/** Runs another measurement command as a child process and collects its output. */

import { spawn } from 'node:child_process';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { killOnExit } from '../../../common/programs/kill-on-exit.ts';

interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export function runNode(args: readonly string[], msMax: number): Promise<ProcessResult> {
  return new Promise((resolve, reject) => {
    const detached = platformHas('process-groups');
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'], detached });
    // The command starts brokers, so kill its whole process group.
    const end = (): void => {
      if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
      process.kill(detached ? -child.pid : child.pid, 'SIGKILL');
    };
    killOnExit(child, detached);
    const timer = setTimeout(end, msMax);
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => void (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-5_000);
    });
    child.once('error', reject);
    child.once('close', (code) => {
      clearTimeout(timer);
      resolve({ code, stdout, stderr });
    });
  });
}
