/** Runs `mqlab course serve` as a process, and kills it and the program while kcat and Java clients use them. */
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { sharedClasses } from '@mqlab/bench/internal/peers/kafka/classpath.ts';
import { kafkaClasspath, tools } from '@mqlab/core/test/foreign/java.ts';
import { exposedPorts } from '@mqlab/core/test/listening.ts';

const WAIT_MS_MAX = 400_000;
const ROUNDS = 5;

interface Child {
  readonly process: ChildProcessWithoutNullStreams;
  readonly closed: Promise<unknown>;
  stdout: string;
  stderr: string;
}

export class Session {
  readonly #command: readonly string[];
  readonly #children: Child[] = [];
  server!: Child;
  address = '127.0.0.1:0';

  /** @param command Starts the server, given `--port`. */
  constructor(command: readonly string[]) {
    this.#command = command;
  }

  /** A restart keeps the port. */
  async serve(): Promise<void> {
    const server = (this.server = this.start([...this.#command, '--port', this.address.split(':')[1]!]));
    await this.until(() => server.stdout.endsWith('\n') && server.stderr.includes('Ctrl-C'));
    this.address = /^ready (127\.0\.0\.1:\d+)\n$/.exec(server.stdout)![1]!;
    assert.deepEqual(exposedPorts([server.process.pid!]), []);
  }

  start([file, ...args]: readonly string[]): Child {
    const process = spawn(file!, args, { timeout: WAIT_MS_MAX, killSignal: 'SIGKILL' });
    const child: Child = { process, closed: once(process, 'close'), stdout: '', stderr: '' };
    process.stdin.on('error', () => {});
    for (const name of ['stdout', 'stderr'] as const)
      process[name].setEncoding('utf8').on('data', (text: string) => (child[name] += text));
    this.#children.push(child);
    return child;
  }

  kcat(flags: string): Child {
    return this.start(['kcat', '-b', this.address, '-t', 'orders', ...flags.split(' ')]);
  }

  java(tool: keyof typeof tools, flags: string): Child {
    const { classpath } = kafkaClasspath() as { classpath: string };
    const jvm = ['java', ...QUICK_JVM, ...sharedClasses(), '-Xmx256m', '-cp', classpath, tools[tool]];
    return this.start([...jvm, '--bootstrap-server', this.address, '--topic', 'orders', ...flags.split(' ')]);
  }

  async until(holds: () => boolean): Promise<void> {
    for (; !holds(); await sleep(2))
      assert.equal(this.server.process.exitCode ?? this.server.process.signalCode, null, this.server.stderr);
  }

  async killProgram(): Promise<void> {
    const pid = (): number => Number([...this.server.stderr.matchAll(/pid (\d+)/g)].at(-1)![1]);
    const killed = pid();
    process.kill(killed, 'SIGKILL');
    await this.until(() => pid() !== killed);
  }

  async killServer(): Promise<void> {
    this.server.process.kill('SIGKILL');
    await this.server.closed;
    await this.serve();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { process } of this.#children) process.kill('SIGKILL');
    await Promise.all(this.#children.map(({ closed }) => closed));
  }
}

/** Closes its stdin, and requires exit code 0. */
export async function linesOf(child: Child): Promise<string[]> {
  child.process.stdin.end();
  await child.closed;
  assert.equal(child.process.exitCode, 0, child.stderr.slice(-2000));
  return child.stdout.split('\n').slice(0, -1);
}

/**
 * Idempotent kcat and Java producers write the numbers below `count`, in rounds. Once a consumer sees a record of a
 * round, the program is killed. In the second round, the server is killed instead.
 */
export async function writeUnderKills(session: Session, count: number): Promise<void> {
  // This creates the topic.
  await linesOf(session.kcat('-L'));
  const kcat = session.kcat(
    '-P -E -vv -X enable.idempotence=true -X batch.num.messages=100 -X reconnect.backoff.max.ms=200',
  );
  const java = session.java('producer', '--message-send-max-retries 1000 --batch-size 2048 --timeout 5');
  // The rounds must not end before the JVM has started.
  java.process.stdin.write('1\n');
  await untilStored(session, 1);
  const size = count / ROUNDS;
  for (let from = 0; from < count; from += size) {
    const stored = untilStored(session, from + 2);
    for (const [parity, { process }] of [kcat, java].entries()) {
      const numbers = Array.from({ length: size / 2 }, (_, at) => from + 2 * at + parity);
      process.stdin.write(`${numbers.filter((number) => number !== 1).join('\n')}\n`);
    }
    await stored;
    await (from === size ? session.killServer() : session.killProgram());
  }
  await Promise.all([linesOf(kcat), linesOf(java)]);
  assert.equal(kcat.stderr.match(/Message delivered/g)?.length, count / 2);
}

async function untilStored(session: Session, numberMin: number): Promise<void> {
  const tail = session.kcat('-C -u -o -1 -X fetch.wait.max.ms=10');
  await session.until(() => tail.stdout.split('\n').some((line) => Number(line) >= numberMin));
  tail.process.kill('SIGKILL');
}

/** Two members of a Java group read half each. The server is killed in between, so the second needs stored offsets. */
export async function readAsGroup(session: Session, count: number): Promise<string[]> {
  const flags = `--group billing --from-beginning --max-messages ${count / 2} --timeout-ms 60000`;
  const first = session.java('consumer', flags);
  await session.until(() => first.stdout !== '');
  await session.killProgram();
  const lines = await linesOf(first);
  await session.killServer();
  return lines.concat(await linesOf(session.java('consumer', flags)));
}

export function tally(lines: readonly string[], count: number): { lost: number; duplicates: number } {
  const seen = new Set(lines);
  const lost = Array.from({ length: count }, (_, number) => String(number)).filter((line) => !seen.has(line)).length;
  return { lost, duplicates: lines.length - seen.size };
}
