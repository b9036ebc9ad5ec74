// Measures the time to a verdict next to release b052cdd, in interleaved pairs. bench/docs/performance.md has the results.
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { inParallel } from '../../harness/run-check.ts';
import { type CheckOptions, Corpus, type CorpusResult } from './corpus.ts';
import type { Service } from './rows/row.ts';
import { SERVICES } from './services.ts';
import { execute } from './stores.ts';
import { yieldTable } from './yield.ts';

const USAGE = 'Usage: time-to-verdict.ts --release PACKAGE --current PACKAGE [--pairs N] [--parallel N] [GROUP...]';
const CORRECT = ['spring-inbox', 'go-inbox', 'python-store-after-write'];
const MILLION_ROWS = `
  INSERT INTO inbox SELECT 'old-' || n FROM generate_series(1, 1000000) n;
  INSERT INTO payments (order_id) SELECT id FROM inbox;
  ANALYZE`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    release: { type: 'string', default: '' },
    current: { type: 'string', default: '' },
    pairs: { type: 'string', default: '1' },
    parallel: { type: 'string', default: '1' },
  },
});
// A checkout takes seconds longer to load than the package that users run.
const [release, current] = [values.release, values.current].map((each) => resolve(each, 'core/cli/mqlab.js'));
const [pairs, parallel] = [Number(values.pairs), Number(values.parallel)];

const SHARDS = ['1/4', '2/4', '3/4', '4/4'];
const VARIANTS: Readonly<Record<string, CheckOptions>> = {
  release: { launcher: release!, flags: ['--time-limit', '30m'] },
  default: {},
  quick: { flags: ['--profile', 'quick'] },
  ...Object.fromEntries(SHARDS.map((shard) => [shard, { flags: ['--shard', shard] }])),
  empty: { state: true },
  'million rows': { state: true, prepare: ({ address }) => execute(address, MILLION_ROWS) },
};

const named = (name: string): Service => SERVICES.find((each) => each.name === name)!;
const flusher = named('python-batch-flush');
/** The longest rounds start first. */
const GROUPS: Readonly<Record<string, readonly (readonly [Service, ...variants: string[]])[]>> = {
  flush: [[{ ...flusher, flags: [...flusher.flags, '--env', 'FLUSH_SECONDS=10'] }, 'quick', 'release', 'default']],
  correct: CORRECT.map((name) => [named(name), 'release', 'default', ...SHARDS]),
  quick: [[named('spring-inbox'), 'quick', 'release']],
  rows: [[named('node-inbox'), 'empty', 'million rows']],
  // Few enough to run one at a time.
  losses: SERVICES.filter(({ expected }) => expected === 'lost')
    .filter((_, at) => at % 4 === 0)
    .map((each) => [each, 'release', 'default']),
  bugs: SERVICES.filter(({ expected }) => expected !== 'pass' && expected !== 'error').map((each) =>
    each.expected === 'lost' ? [each, 'quick', 'release', 'default'] : [each, 'quick', 'default'],
  ),
};

const isValid = pairs >= 1 && parallel >= 1 && positionals.every((each) => Object.hasOwn(GROUPS, each));
const isInstalled = values.release !== '' && values.current !== '' && existsSync(release!) && existsSync(current!);
if (!isInstalled || !isValid) {
  console.error(
    `--release and --current must be the directories of installed packages, and the counts at least 1.\n${USAGE}\nGroups: ${Object.keys(GROUPS).join(', ')}`,
  );
  process.exit(2);
}

type Timed = CorpusResult & { readonly printedSeconds: number };
/** By variant, the checks of one service that ran one after the other. */
type Round = Record<string, Timed>;

function ratioOf(a: string, b: string, field: 'seconds' | 'printedSeconds' = 'seconds'): (round: Round) => number {
  return (round) => (round[a]?.asExpected && round[b]?.asExpected ? round[a][field] / round[b][field] : Number.NaN);
}

const GOALS: readonly [title: string, goal: number, group: string, (round: Round) => number][] = [
  ['The quick profile, Spring Boot', 0.4, 'quick', ratioOf('quick', 'release')],
  ['Until a loss is first printed', 0.5, 'bugs', ratioOf('default', 'release', 'printedSeconds')],
  ['Until a loss is first printed, every fourth one', 0.5, 'losses', ratioOf('default', 'release', 'printedSeconds')],
  ['A correct service', 1.3, 'correct', ratioOf('default', 'release')],
  ['A flush every ten seconds', 0.4, 'flush', ratioOf('default', 'release')],
  ['A flush every ten seconds, quick profile', 0.4, 'flush', ratioOf('quick', 'release')],
  ['The slowest shard', 0.45, 'correct', (round) => Math.max(...SHARDS.map((each) => ratioOf(each, 'default')(round)))],
  ['A million rows against none', 1.5, 'rows', ratioOf('million rows', 'empty')],
];

async function timed(corpus: Corpus, service: Service, variant: string): Promise<Timed> {
  let printedAtMs: number | undefined;
  const onOutput = (text: string): void => {
    // The release mentions a loss in its progress line, if one is due while it repeats the fault.
    if (/seems to be lost|lost: repeating/.test(text)) printedAtMs ??= performance.now();
    endedAtMs = performance.now();
  };
  let endedAtMs = 0;
  const result = await corpus.check(
    { ...service, checks: 1 },
    { launcher: current!, ...VARIANTS[variant], allowsRaces: true, onOutput },
  );
  if ('missing' in result) throw new Error(`${service.name}: ${result.missing}`);
  const { name, seconds, time, starts, asExpected, log } = result;
  const split = time && `${time.startup} s in ${starts} starts, ${time.faults} s in faults, ${time.other} s other`;
  const columns = [name.padEnd(34), variant.padEnd(13), `${seconds.toFixed(1)} s`.padStart(8), ` ${split}`];
  console.log(`${columns.join(' ')}${asExpected ? '' : `  UNEXPECTED: ${log}`}`);
  return { ...result, printedSeconds: seconds - (endedAtMs - (printedAtMs ?? endedAtMs)) / 1000 };
}

function shardDifferenceOf(round: Round): string {
  const triedBy = (variant: string): string[] =>
    (round[variant]!.runs ?? []).flatMap(({ fault, outcome }) => (outcome === 'untried' ? [] : fault));
  const [whole, parts] = [triedBy('default'), SHARDS.flatMap(triedBy)];
  const different = [...new Set(whole).symmetricDifference(new Set(parts))].join(', ') || 'none';
  return `the check tried ${whole.length} faults, and the shards ${parts.length}. Differences: ${different}`;
}

function summarize(rounds: readonly { group: string; service: Service; round: Round }[]): void {
  console.log('\n| Time to a verdict | Median ratio (range) | Pairs | Goal |\n|---|---|---|---|');
  for (const [title, goal, of, ratio] of GOALS) {
    const own = rounds.filter(({ group }) => group === of);
    const sorted = own
      .map(({ round }) => ratio(round))
      .filter(Number.isFinite)
      .sort((a, b) => a - b);
    if (sorted.length === 0) continue;
    const median = (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
    const range = `${sorted[0]!.toFixed(2)}–${sorted.at(-1)!.toFixed(2)}`;
    console.log(`| ${title} | ${median.toFixed(2)} (${range}) | ${sorted.length} | ≤ ${goal} |`);
  }
  for (const { service, round } of rounds.filter(({ group }) => group === 'correct'))
    console.log(`${service.name}: ${shardDifferenceOf(round)}`);
  const bugs = rounds.filter(({ group }) => group === 'bugs');
  if (bugs.length === 0) return;
  const found = bugs.filter(({ round }) => round.quick!.asExpected);
  const aided = found.filter(({ service }) => /^\w/.test(service.faults ?? '')).length;
  console.log(`\nThe quick profile found ${found.length} of ${bugs.length} bugs. ${aided} of them name their faults.`);
  console.log(yieldTable(bugs.map(({ round }) => round.default!)));
}

const planned = Object.entries(GROUPS)
  .filter(([group]) => positionals.length === 0 || positionals.includes(group))
  .flatMap(([group, rows]) => rows.map(([service, ...variants]) => ({ group, service, variants })))
  .flatMap((each) => Array.from({ length: each.group === 'bugs' ? 1 : pairs }, () => each));
const corpus = new Corpus(mkdtempSync(join(tmpdir(), 'mqlab-corpus-')));
try {
  for (const { service } of planned) await corpus.command(service);
  const rounds = await inParallel([...planned.entries()], parallel, async ([at, { group, service, variants }]) => {
    const round: Round = {};
    for (const variant of at % 2 === 0 ? variants : variants.toReversed())
      round[variant] = await timed(corpus, service, variant);
    return { group, service, round };
  });
  summarize(rounds);
} finally {
  await corpus.close();
}
