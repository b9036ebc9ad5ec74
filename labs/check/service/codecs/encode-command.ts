/** Runs the user's `--encode` command, which reads one message on stdin and writes its bytes to stdout. */

import { spawn } from 'node:child_process';
import { killProgram, signalQuietly } from '@mqlab/bench/common/programs/kill.ts';
import { killOnExit } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { CheckSetupError } from '../result.ts';
import { UNESCAPE, unescapedBytes } from './escaped-bytes.ts';

const RUN_MS_MAX = 30_000;
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;

/** The returned function runs one process at a time, however many messages are waiting. */
export function commandEncoder(command: string, cwd: string): (text: string) => Promise<Buffer> {
  if (command === UNESCAPE && !platformHas('posix-shell')) return async (text) => unescapedBytes(text);
  let previous: Promise<unknown> = Promise.resolve();
  return (text) => {
    const result = previous.then(() => run(command, cwd, text));
    // After a failure, the messages that are waiting fail at once.
    previous = result;
    result.catch(() => {
      if (previous === result) previous = Promise.resolve();
    });
    return result;
  };
}

function run(command: string, cwd: string, text: string): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const detached = platformHas('process-groups');
    const child = killOnExit(spawn(command, { cwd, shell: true, detached }), detached);
    const chunks: Buffer[] = [];
    let bytes = 0;
    let stderr = '';
    const kill = (): void => (detached ? signalQuietly(-child.pid!, 'SIGKILL') : killProgram(child));
    const finish = (problem?: string): void => {
      clearTimeout(timer);
      kill();
      if (problem === undefined) resolve(Buffer.concat(chunks));
      else reject(new CheckSetupError(`--encode ${command}: ${problem}\n${stderr}`.trim()));
    };
    const timer = setTimeout(() => finish(`it did not finish within ${RUN_MS_MAX / 1000} s`), RUN_MS_MAX);
    child.stdout.on('data', (chunk: Buffer) => {
      if ((bytes += chunk.length) <= OUTPUT_BYTES_MAX) chunks.push(chunk);
      else finish(`it wrote more than ${OUTPUT_BYTES_MAX} bytes`);
    });
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => void (stderr = (stderr + chunk).slice(-2000)));
    child.once('error', (error) => finish(error.message));
    child.once('close', (code, signal) => {
      if (code !== 0) finish(`it exited with ${code ?? signal}`);
      else finish(bytes === 0 ? 'it wrote nothing. It must write the encoded message to stdout' : undefined);
    });
    // A command may exit without reading its input.
    child.stdin.on('error', () => {}).end(text);
  });
}
