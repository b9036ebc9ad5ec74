// Measures `mqlab check` on the corpus. See README.md. Exits with 1 if a verdict is not the expected one.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { inParallel } from '../harness/run-check.ts';
import { Corpus, type CorpusResult } from './corpus.ts';
import { differencesOf, record } from './reference.ts';
import { SERVICES } from './services.ts';
import { yieldTable } from './yield.ts';

const USAGE = `Usage: run.ts [NAME-PATTERN...] [--only bugs|correct|ci] [--quick] [--state] [--repeat N] [--parallel N]
              [--jobs N] [--own-server] [--record] [--verbose] [--summary FILE] [-- CHECK FLAGS]`;

const NAME_WIDTH = Math.max(...SERVICES.map(({ name }) => name.length));

function usageError(message: string): never {
  console.error(`${message}\n${USAGE}`);
  process.exit(2);
}

function readArguments(argv: readonly string[]) {
  const split = argv.includes('--') ? argv.indexOf('--') : argv.length;
  try {
    const { values, positionals } = parseArgs({
      args: argv.slice(0, split),
      allowPositionals: true,
      options: {
        only: { type: 'string' },
        quick: { type: 'boolean' },
        state: { type: 'boolean' },
        'own-server': { type: 'boolean' },
        repeat: { type: 'string', default: '1' },
        parallel: { type: 'string', default: '1' },
        jobs: { type: 'string', default: '1' },
        record: { type: 'boolean' },
        verbose: { type: 'boolean' },
        summary: { type: 'string' },
      },
    });
    for (const flag of ['repeat', 'parallel', 'jobs'] as const) {
      if (!/^[1-9]\d*$/.test(values[flag])) usageError(`--${flag} must be a positive integer, got ${values[flag]}`);
    }
    if (values.record && (!values.quick || values.state || split < argv.length))
      usageError('--record needs --quick, without --state or flags for the check');
    if (![undefined, 'bugs', 'correct', 'ci'].includes(values.only)) {
      usageError(`--only must be bugs, correct or ci, got ${values.only}`);
    }
    return { ...values, patterns: positionals.map((text) => new RegExp(text)), checkFlags: argv.slice(split + 1) };
  } catch (error) {
    return usageError((error as Error).message);
  }
}

function describe({ name, verdict, violations, faults, seconds, mismatch, log }: CorpusResult): string {
  const kinds = [...new Set(violations.map(({ kind }) => kind))].join(',');
  const causes = violations.map(({ causeId }) => causeId).join(',');
  const tried = faults === undefined ? '' : `${faults.tried}/${faults.total} faults`;
  const columns = [
    name.padEnd(NAME_WIDTH),
    `${verdict} ${kinds}`.padEnd(16),
    causes.padEnd(23),
    tried.padStart(13),
    `${seconds.toFixed(1)} s`.padStart(8),
  ];
  return `${columns.join(' ')}  ${mismatch === null ? 'as expected' : `EXPECTED ${mismatch}: ${log}`}`;
}

const options = readArguments(process.argv.slice(2));
const selected = SERVICES.filter(
  ({ name, expected, isInCi }) =>
    (options.patterns.length === 0 || options.patterns.some((pattern) => pattern.test(name))) &&
    { all: true, bugs: expected !== 'pass', correct: expected === 'pass', ci: isInCi }[options.only ?? 'all'],
);
const rankOf = (name: string): number => options.patterns.findIndex((pattern) => pattern.test(name));
selected.sort((a, b) => rankOf(a.name) - rankOf(b.name));
if (selected.length === 0) usageError(`No service matches. Services: ${SERVICES.map(({ name }) => name).join(', ')}`);

const directory = mkdtempSync(join(tmpdir(), 'mqlab-corpus-'));
const checks = Array.from({ length: Number(options.repeat) }, () => selected).flat();
const corpus = new Corpus(directory, checks);
const results: CorpusResult[] = [];
// Ctrl-C also reaches the running checks. Wait for them, so that the stores are stopped.
let interrupted = false;
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void (interrupted = true));
try {
  // Build first, so that no compiler competes with a timed check.
  for (const service of selected) await corpus.command(service);
  const onOutput = options.verbose ? (text: string) => void process.stderr.write(text) : undefined;
  const { quick, state, checkFlags, 'own-server': ownServer } = options;
  await inParallel(checks, Number(options.parallel), async (service) => {
    if (interrupted) return;
    const result = await corpus.check(service, {
      quick,
      state,
      ownServer,
      jobs: Number(options.jobs),
      flags: checkFlags,
      onOutput,
    });
    if ('missing' in result) return console.log(`${service.name.padEnd(NAME_WIDTH)} skipped: ${result.missing}`);
    results.push(result);
    console.log(describe(result));
  });
} finally {
  await corpus.close();
}

if (options.only === 'bugs') console.log(yieldTable(results));
if (options.record) record(results);
else if (options.quick && !options.state && options.checkFlags.length === 0)
  for (const line of differencesOf(results)) console.log(`Differs from reference.tsv: ${line}`);
const asExpected = results.filter((result) => result.asExpected).length;
console.log(`${asExpected} of ${results.length} checks as expected. Logs and reports: ${directory}`);
if (options.summary !== undefined) {
  const summary = { cores: availableParallelism(), parallel: Number(options.parallel), asExpected, results };
  writeFileSync(options.summary, `${JSON.stringify(summary, null, 2)}\n`);
}
process.exitCode = interrupted ? 130 : results.length > 0 && asExpected === results.length ? 0 : 1;
