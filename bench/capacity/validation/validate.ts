/** Runs the validation of the capacity model on this machine. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { registerCleanup } from '../../common/cleanup/cleanups.ts';
import { killOnExit } from '../../common/programs/kill-on-exit.ts';
import { kafkaClasspath } from '../../internal/peers/kafka/classpath.ts';
import { DEFAULT_POLICY } from '../model/question.ts';
import type { Case, ValidationRun } from './cases.ts';

const PROGRAM = new URL('./run.ts', import.meta.url);
const NAMESPACES = ['--map-root-user', '--net', '--mount'];
const RUN_MS_MAX = 900_000;
const ERROR_CHARS_MAX = 4_000;

/** Returns the reason why the validation cannot run on this machine, or null. */
export function cannotValidate(): string | null {
  const found = kafkaClasspath();
  if ('missing' in found) return found.missing;
  const probe =
    'ip link add v0 type veth peer name v1 && tc qdisc add dev v0 root tbf rate 1mbit burst 64kb latency 1s';
  return spawnSync('unshare', [...NAMESPACES, 'sh', '-c', probe], { stdio: 'ignore' }).status === 0
    ? null
    : 'It needs Linux with user namespaces, and the programs unshare, ip and tc.';
}

/** Takes about three minutes. The brokers and their links are in namespaces, so they need no privileges. */
export async function runValidation(progress: (text: string) => void): Promise<ValidationRun> {
  progress('starting three Apache Kafka brokers');
  const child = spawn('unshare', [...NAMESPACES, process.execPath, fileURLToPath(PROGRAM)], {
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: RUN_MS_MAX,
  });
  killOnExit(child);
  const closed = once(child, 'close');
  // After SIGTERM, the program stops its brokers and deletes their data.
  const stop = registerCleanup({ run: async () => void (child.kill() && (await closed)), leftovers: () => null });
  let errors = '';
  child.stderr.on('data', (text) => (errors = (errors + text).slice(-ERROR_CHARS_MAX)));
  const cases: Case[] = [];
  try {
    for await (const line of createInterface(child.stdout)) {
      cases.push(JSON.parse(line));
      progress(`measured: ${cases.at(-1)!.name}`);
    }
    const [code, signal] = await closed;
    if (code !== 0) throw new Error(`The validation exited with ${signal ?? `code ${code}`}:\n${errors}`);
  } finally {
    await stop.run();
  }
  return { linkEfficiency: DEFAULT_POLICY.linkEfficiency, cases };
}
