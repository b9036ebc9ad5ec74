import { spawn } from 'node:child_process';
import { constants } from 'node:os';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** Runs a program, and forwards signals to it. Resolves with its exit `code` or `signal`, or a spawn `error`. */
export function runChild(command, args, options) {
  const child = spawn(command, args, options);
  // A terminal sends Ctrl-C to the child too, and a second one would make mqlab skip its cleanup.
  const forward = (signal) => (signal === 'SIGINT' && process.stdin.isTTY) || child.kill(signal);
  for (const signal of SIGNALS) process.on(signal, forward);
  return new Promise((resolve) => {
    child.on('error', (error) => resolve({ error }));
    child.on('exit', (code, signal) => resolve({ code, signal }));
  }).finally(() => {
    for (const signal of SIGNALS) process.off(signal, forward);
  });
}

/** Exits with the code that a shell would report for a result of `runChild`. */
export function exitLike({ code, signal, error }) {
  if (error !== undefined) process.stderr.write(`mqlab: ${error.message}\n`);
  process.exit(signal ? 128 + constants.signals[signal] : (code ?? 1));
}
