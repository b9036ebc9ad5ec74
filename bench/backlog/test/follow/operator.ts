/** Follows printed steps with Kafka's own tools and consumer. It knows only their text, and rejects one that is new to it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { java } from '@mqlab/core/test/foreign/java.ts';
import { killOnExit } from '../../../common/programs/kill-on-exit.ts';
import { QUICK_JVM } from '../../../common/toolchains/jvm.ts';
import type { Step } from '../../output/steps.ts';

const WAIT_MS_MAX = 150_000;
/** The shell sends each script's arguments to the JVM that all tools share. */
const SCRIPTS = `
tool() { (IFS=$'\\t'; echo "$*" >&3); read -r code output <&3; base64 -d <<<"$output"; return "$code"; }
kafka-topics.sh() { tool topics "$@"; }
kafka-configs.sh() { tool configs "$@"; }
kafka-consumer-groups.sh() { tool groups "$@"; }
set -e
`;
const ONLY_TEXT = /^(Make the handler idempotent|Commit each partition|Do not switch back|Switch back: when the lag)/;

export async function until(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
  for (const deadline = Date.now() + WAIT_MS_MAX; !(await isDone()); await sleep(500))
    if (Date.now() > deadline) throw new Error(`Timed out: ${what}`);
}

const rowsOf = (table: string): string[][] =>
  table
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((row) => /^\d+$/.test(row[2] ?? ''));

function hasNoLag(described: string): boolean {
  const rows = rowsOf(described);
  return (
    rows.length > 0 &&
    !described.includes('rebalancing') &&
    rows.every(([, , , , end, lag]) => lag === '0' || end === '0')
  );
}

export class Operator {
  /** As "topic partition offset", in the order in which they were first processed. */
  readonly processed = new Set<string>();
  readonly #directory: string;
  readonly #bootstrap: string;
  readonly #members;
  /** Where a replay stops, by "topic partition". */
  readonly #ends = new Map<string, number>();

  constructor(classpath: string, bootstrap: string, directory: string) {
    [this.#bootstrap, this.#directory] = [bootstrap, directory];
    const source = fileURLToPath(new URL('Members.java', import.meta.url));
    const args = [...QUICK_JVM, '-Dorg.slf4j.simpleLogger.defaultLogLevel=off', '-cp', classpath, source];
    this.#members = spawn('java', args, { cwd: directory, stdio: ['pipe', 'pipe', 'inherit'] });
    killOnExit(this.#members);
    createInterface(this.#members.stdout).on('line', (line) => {
      const [group, topic, partition, offset] = line.split(' ');
      if (!group!.includes('-replay') || Number(offset) < this.#ends.get(`${topic} ${partition}`)!)
        this.processed.add(`${topic} ${partition} ${offset}`);
    });
  }

  start(group: string, topics: readonly string[], mode: string, code = '', settings: readonly string[] = []): void {
    this.#send(group, topics.join(), mode, code, `bootstrap.servers=${this.#bootstrap}`, ...settings);
  }

  /** @param beforeStart Called before each step that starts members. */
  async follow(
    steps: readonly Step[],
    group: string,
    topics: readonly string[],
    beforeStart: () => Promise<void>,
  ): Promise<void> {
    let [mode, code, workers] = ['plain', '', ''];
    for (const { text, commands } of steps) {
      const queues = /create (\d+) queues of (\d+) records/.exec(text);
      const forward = /^Write a dispatcher .* to (\S+),/.exec(text);
      const run = /^Run (\d+|the) \w+(?: of (.+?))? in the (new )?group ([\w-]+)/.exec(text);
      if (queues) [mode, code] = [`queues:${queues[1]}:${queues[2]}`, `${commands.join(' ')} return queue;`];
      else if (forward) [mode, code] = [`forward:${forward[1]}`, `${commands.join(' ')} return partition;`];
      else if (run) {
        await beforeStart();
        for (let left = Number(run[1]) || 1; left > 0; left--)
          this.start(run[4]!, run[2]?.split(', ') ?? topics, mode, code, commands);
        [mode, code, workers] = ['plain', '', run[3] ? run[4]! : workers];
      } else if (/Stop the original consumers|stop the dispatchers/.test(text)) {
        this.#send(group);
        await until(text, async () => /\bEmpty\b/.test(await this.#shell(commands)));
      } else if (text.includes('stop the temporary consumers')) this.#send(workers);
      else if (/^(Watch|Wait until)/.test(text))
        await until(text, async () => hasNoLag(await this.#shell(commands.slice(0, 1))));
      else if (text.includes('keep the output'))
        for (const [, topic, partition, end] of rowsOf(await this.#shell(commands)))
          this.#ends.set(`${topic} ${partition}`, Number(end));
      else if (commands.length > 0) await this.#shell(commands);
      else if (!ONLY_TEXT.test(text)) throw new Error(`Cannot follow this step: ${text}`);
    }
  }

  close(): void {
    this.#members.kill('SIGKILL');
  }

  #send(...fields: readonly string[]): void {
    this.#members.stdin.write(`${fields.join('\t')}\n`);
  }

  async #shell(commands: readonly string[]): Promise<string> {
    const shell = spawn('bash', ['-c', SCRIPTS + commands.join('\n')], {
      cwd: this.#directory,
      stdio: ['ignore', 'pipe', 'inherit', 'pipe'],
    });
    const calls = shell.stdio[3] as Duplex;
    let errors = '';
    createInterface(calls).on('line', async (line) => {
      const [tool, ...args] = line.replace('--from-file\t', `$&${this.#directory}/`).split('\t');
      const { code, stdout, stderr } = await java(tool as 'groups', args, '', WAIT_MS_MAX);
      errors += stderr;
      calls.write(`${code ?? 1} ${Buffer.from(stdout).toString('base64')}\n`);
    });
    const [output, [code]] = await Promise.all([textOf(shell.stdout!), once(shell, 'close')]);
    if (code !== 0 || /^Error/m.test(output)) throw new Error(`${commands.join('\n')}\n${output}${errors}`);
    return output + errors;
  }
}
