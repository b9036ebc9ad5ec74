// `npm run client-defaults [-- PATTERN... --parallel N]` checks the clients, and updates `recorded.json` and the manual
// page. Patterns are regular expressions for "CLIENT ROLE", "RabbitMQ CLIENT ROLE" or "FRAMEWORK worker on BROKER".
// The other rows are kept.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Guarantee, RecordedCheck, RecordedRow, Role } from '../../../catalog/client-defaults/recorded-checks.ts';
import { buildPrograms, type Language, type Launcher } from '../harness/programs.ts';
import { inParallel, POST_ORDER, runCheck } from '../harness/run-check.ts';
import { CLIENTS, type Client } from './clients.ts';
import { recordWorker, WORKER_ROWS } from './frameworks/record.ts';
import { readWorkerRows } from './frameworks/recorded.ts';
import { PAGE, renderPage } from './page.ts';
import { RABBITMQ_ROWS, recordRabbitmq } from './rabbitmq/record.ts';
import { readRabbitmqRows } from './rabbitmq/recorded.ts';
import { RECORDED, readRecorded } from './recorded.ts';

/** The table has no column for the faults that only give warnings. */
const NO_WARNINGS = '--faults=-poison,-tombstone,-add-partition,-denied';
const FLAGS: Readonly<Record<Role, readonly string[]>> = {
  consumer: ['--topic', 'orders', '--existing-group', '--effects-http', '--env', 'PAYMENTS_URL={http}', NO_WARNINGS],
  producer: ['--send', POST_ORDER, '--effects-topic', 'orders', '--env', 'PORT={port}', NO_WARNINGS],
};
const ALL = CLIENTS.flatMap((client) =>
  (['consumer', 'producer'] as const).map((role) => ({ client, role, name: `${client.name} ${role}` })),
);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { parallel: { type: 'string', default: '1' } },
});
const isSelected = ({ name }: { name: string }): boolean =>
  positionals.length === 0 || positionals.some((text) => name.match(text));
const selected = ALL.filter(isSelected);
const onRabbitmq = RABBITMQ_ROWS.filter(isSelected);
const workers = WORKER_ROWS.filter(isSelected);
if (!/^[1-9]\d*$/.test(values.parallel)) usageError(`--parallel must be a positive integer, got ${values.parallel}`);
if (selected.length + onRabbitmq.length + workers.length === 0)
  usageError(`No row matches. Rows: ${[...ALL, ...RABBITMQ_ROWS, ...WORKER_ROWS].map(({ name }) => name).join(', ')}`);

const logs = mkdtempSync(join(tmpdir(), 'mqlab-client-defaults-'));
const launchers = new Map<Language, Launcher>();
for (const language of new Set(selected.map(({ client }) => client.language))) {
  const built = await buildPrograms(import.meta.dirname, language, [join(import.meta.dirname, 'jvm')]);
  if ('missing' in built) usageError(`Cannot build the ${language} programs: ${built.missing}`);
  launchers.set(language, built);
}
await inParallel(selected, Number(values.parallel), async ({ client, role, name }) => {
  try {
    save(await checkRole(client, role));
  } catch (error) {
    notRecorded(name, error);
  }
});
if (onRabbitmq.length > 0) await recordRabbitmq(onRabbitmq, Number(values.parallel), logs);
await inParallel(workers, Number(values.parallel), ({ worker, name }) =>
  recordWorker(worker, logs).catch((error) => notRecorded(name, error)),
);
writePage();
console.log(`Logs and reports: ${logs}`);

function notRecorded(name: string, error: unknown): void {
  console.error(`${name} was not recorded. ${(error as Error).message}`);
  process.exitCode = 1;
}

function usageError(message: string): never {
  console.error(message);
  process.exit(2);
}

async function checkRole(client: Client, role: Role): Promise<RecordedRow> {
  const { code, change, lacksIdempotence } = client[role];
  // A consumer cannot avoid redelivery by configuration, so it is checked only for loss.
  const expect = role === 'consumer' ? 'at-least-once' : 'exactly-once';
  const first = await check(client, role, expect, false);
  const defaults = [first];
  const kinds = new Set(first.violations.map(({ kind }) => kind));
  if (role === 'producer' && kinds.has('lost') !== kinds.has('duplicated')) {
    defaults.push(await check(client, role, kinds.has('lost') ? 'at-most-once' : 'at-least-once', false));
  }
  const needsChange = first.verdict === 'fail' && change !== undefined;
  return {
    client: client.name,
    version: client.version,
    role,
    code,
    date: new Date().toISOString().slice(0, 10),
    defaults,
    change: needsChange ? change : null,
    withChange: needsChange ? await check(client, role, lacksIdempotence ? 'at-least-once' : expect, true) : null,
  };
}

async function check(client: Client, role: Role, expect: Guarantee, safe: boolean): Promise<RecordedCheck> {
  const title = `${client.name} ${role} ${safe ? 'changed' : 'defaults'} ${expect}`;
  const env = [`ROLE=${role}`, `SAFE=${Number(safe)}`, 'PYTHONDONTWRITEBYTECODE=1'].flatMap((each) => ['--env', each]);
  const {
    verdict,
    violations,
    faults,
    retries = [],
    seconds,
    log,
  } = await runCheck(
    [...FLAGS[role], ...env, '--expect', expect],
    launchers.get(client.language)!(client.program),
    mkdtempSync(join(logs, `${title.replace(/\W+/g, '-')}-`)),
  );
  if (verdict === 'error' || faults === undefined) throw new Error(`The check printed no verdict. See ${log}`);
  console.log(
    `${title}: ${[verdict, ...violations.map(({ kind, fault }) => `${kind} (${fault})`)].join(' ')}, ${seconds} s`,
  );
  return {
    expect,
    verdict,
    violations: violations.map(({ kind, fault, reproduced, attempts }) => ({ kind, fault, reproduced, attempts })),
    retries,
    faults: { tried: faults.tried, total: faults.total },
  };
}

/** Saves after each row, so an interrupted run keeps its results. */
function save(row: RecordedRow): void {
  const known = [row, ...readRecorded()];
  const rows = ALL.flatMap(({ name }) => known.find(({ client, role }) => `${client} ${role}` === name) ?? []);
  writeFileSync(RECORDED, `${JSON.stringify({ rows }, null, 2)}\n`);
  writePage();
}

function writePage(): void {
  writeFileSync(PAGE, renderPage(readRecorded(), readRabbitmqRows(), readWorkerRows()));
}
