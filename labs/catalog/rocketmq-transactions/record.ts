/** Runs the Java programs of `app/` against a temporary RocketMQ broker and PostgreSQL server. */
import { join } from 'node:path';
import type { LabRecorder } from '@mqlab/bench/common/measure/recording.ts';
import { type RunningServer, startServer } from '@mqlab/bench/common/programs/start-server.ts';
import { javaApplication } from '@mqlab/bench/common/toolchains/java.ts';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { findRocketmq, startRocketmq } from '@mqlab/bench/internal/peers/rocketmq/server.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { startPostgres, whyNoPostgres } from '../../kit/postgres-server.ts';
import { printed, waitFor } from '../../kit/recorded-lab.ts';
import { FAULTY, SENT } from '../../kit/sequence.ts';
import { CHECK_BACKS, LISTENERS, type Order, type Results } from './results.ts';

/**
 * A tenth of the defaults, with which the broker gives up after more than seven minutes. Both must shrink: the broker
 * checks a settled message again until the batch with its outcome is written.
 */
const INTERVALS = { transactionCheckInterval: 3_000, transactionOpBatchInterval: 300 };
const LIMITS = { startMsMax: 180_000, stopMsMax: 10_000 };

/** Resolves when the program has printed `ready`. */
type StartProgram = (main: string, args: readonly string[]) => Promise<RunningServer>;

export const recorder: LabRecorder<Results> = {
  systems: ['rocketmq'],
  async measure() {
    const found = findRocketmq();
    if (!found.isThere) return { unavailable: found.why };
    const noPostgres = whyNoPostgres();
    if (noPostgres !== null) return { unavailable: noPostgres };
    const application = await javaApplication(join(import.meta.dirname, 'app'));
    if ('missing' in application) return { unavailable: application.missing };
    return { versions: { rocketmq: found.version }, result: await runOnServers(application.classpath) };
  },
};

async function runOnServers(classpath: string): Promise<Results> {
  const dataDir = scratchDirectory('rocketmq-transactions');
  const running: { stop(): Promise<void> }[] = [];
  try {
    const postgres = await startPostgres();
    running.push(postgres);
    const rocketmq = await startRocketmq({ dataDir, flushBeforeAck: false, settings: INTERVALS });
    running.push(rocketmq);
    const { host, pathname, username } = new URL(postgres.url);
    const properties = Object.entries({
      'user.home': dataDir,
      'rocketmq.namesrv.addr': rocketmq.nameServer,
      broker: rocketmq.address,
      database: `jdbc:postgresql://${host}${pathname}?user=${username}`,
      faulty: FAULTY,
    }).map(([name, value]) => `-D${name}=${value}`);
    const start: StartProgram = async (main, rest) => {
      const args = ['-Xmx256m', ...QUICK_JVM, ...properties, '-cp', classpath, main, ...rest];
      const program = await startServer({ name: main, command: 'java', args, ready: { line: /^ready$/ }, ...LIMITS });
      running.push(program);
      return program;
    };
    return { orders: await killProducer(start), listeners: await failOneEvent(start) };
  } finally {
    for (const each of running.toReversed()) await each.stop();
    removeScratch(dataDir);
  }
}

async function killProducer(start: StartProgram): Promise<Results['orders']> {
  const groups = Object.keys(CHECK_BACKS);
  const survivor = await start('SurvivingProducer', groups);
  await (await start('KilledProducer', groups)).kill();
  const lines = await finalOutput(survivor, 'the check-backs');
  const order = (name: string): Order => ({
    isCommitted: lines.includes(`committed ${name}`),
    isChecked: lines.includes(`checked ${name}`),
    copies: lines.filter((line) => line === `delivered ${name}`).length,
    isDiscarded: lines.includes(`discarded ${name}`),
  });
  return Object.fromEntries(
    groups.map((group) => [
      group,
      { never: order(`${group} never`), before: order(`${group} before`), after: order(`${group} after`) },
    ]),
  ) as Results['orders'];
}

async function failOneEvent(start: StartProgram): Promise<Results['listeners']> {
  const lines = await finalOutput(await start('Listeners', SENT.map(String)), 'the listeners');
  const events = (name: string): readonly number[] => printed(lines, name).map(Number);
  return Object.fromEntries(
    Object.keys(LISTENERS).map((group) => [group, { processed: events(group), dead: events(`dead-${group}`) }]),
  ) as Results['listeners'];
}

async function finalOutput({ output }: RunningServer, what: string): Promise<readonly string[]> {
  await waitFor(what, () => output().includes('done')).catch(({ message }: Error) => {
    throw new Error([message, ...output()].join('\n'));
  });
  return output();
}
