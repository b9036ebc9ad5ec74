// Records the rows of the frameworks for `../record.ts`. Each check has its own broker and PostgreSQL.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startPostgres } from '../../../../kit/postgres-server.ts';
import { buildPrograms } from '../../harness/programs.ts';
import { runCheck } from '../../harness/run-check.ts';
import { RECORDED_WORKERS, readWorkerRows, rowOf, type WorkerCheck } from './recorded.ts';
import { flagsOf, WORKERS, type Worker } from './workers.ts';

export const WORKER_ROWS = Object.values(WORKERS).map((worker) => ({
  worker,
  name: `${worker.name} worker on ${worker.broker}`,
}));

/** @throws If a check prints no verdict. */
export async function recordWorker(worker: Worker, logs: string): Promise<void> {
  const { name, broker, version } = worker;
  const defaults = await check(worker, false, logs);
  const withChange = defaults.verdict === 'pass' ? null : await check(worker, true, logs);
  const date = new Date().toISOString().slice(0, 10);
  const known = [{ name, broker, version, date, defaults, withChange }, ...readWorkerRows()];
  const rows = Object.values(WORKERS).flatMap((each) => rowOf(each, known) ?? []);
  writeFileSync(RECORDED_WORKERS, `${JSON.stringify({ rows }, null, 2)}\n`);
}

async function check(worker: Worker, isSafe: boolean, logs: string): Promise<WorkerCheck> {
  const title = `${worker.name}-${worker.broker}-${isSafe ? 'changed' : 'defaults'}`;
  const launcher = await buildPrograms(join(import.meta.dirname, '..'), worker.language);
  if ('missing' in launcher) throw new Error(launcher.missing);
  const [program, ...args] = worker.command.split(' ');
  const database = await startPostgres();
  const flags = ['--broker', worker.broker.toLowerCase(), '--dependency', `DATABASE_URL=${database.url}`];
  const { verdict, violations, faults, seconds, log } = await runCheck(
    [...flags, ...flagsOf(worker), '--env', `SAFE=${Number(isSafe)}`],
    [...launcher(program!), ...args],
    mkdtempSync(join(logs, `${title}-`)),
  ).finally(() => database.stop());
  if (verdict === 'error' || faults === undefined) throw new Error(`The check printed no verdict. See ${log}`);
  console.log(`${title}: ${[verdict, ...violations.map(({ causeId }) => causeId)].join(' ')}, ${seconds} s`);
  return {
    verdict,
    violations: violations.map(({ kind, fault, causeId, reproduced, attempts }) => ({
      kind,
      fault,
      causeId,
      reproduced,
      attempts,
    })),
    faults: { tried: faults.tried, total: faults.total },
  };
}
