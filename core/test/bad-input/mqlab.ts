// Runs the command and returns its result. A run that does not exit in time is killed and has no exit code.
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const launcher = fileURLToPath(new URL('../../cli/mqlab.js', import.meta.url));
const endMsMax = 60_000;

interface ConnectionClosed {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export function mqlab(args: readonly string[], input = ''): Promise<ConnectionClosed> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [launcher, ...args], { stdio: ['pipe', 'pipe', 'pipe'], timeout: endMsMax });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => void (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => void (stderr += text));
    child.stdin.on('error', () => {});
    child.stdin.end(input);
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, stdout, stderr }));
  });
}

/** `--set` for each of these settings. */
export function sets(settings: Readonly<Record<string, string | number>>): string[] {
  return Object.entries(settings).flatMap(([key, value]) => ['--set', `${key}=${value}`]);
}
