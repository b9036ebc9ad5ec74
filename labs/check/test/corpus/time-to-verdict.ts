// Measures the time to a verdict next to release 3f08882, in interleaved pairs. bench/docs/performance.md has the results.
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { inParallel } from '../../harness/run-check.ts';
import { type CheckOptions, Corpus, type CorpusResult } from './corpus.ts';
import { LISTED } from './rows/listed.ts';
import type { Service } from './rows/row.ts';
import { execute } from './stores.ts';

const USAGE = 'Usage: time-to-verdict.ts --release CHECKOUT [--pairs N] [--parallel N] [NAME-PATTERN...]';
const NEW_FAULTS =
  'backlog,concurrent,outage,pair,broker-outage,new-group,denied,aborted,add-partition,poison,tombstone';
/** Workloads that the release lacks, but that `--faults` cannot leave out. Their time is subtracted. */
const NEW_WORKLOAD = /@traffic$|\/late$/;
const MILLION_ROWS = `
  INSERT INTO inbox SELECT 'old-' || n FROM generate_series(1, 1000000) n;
  INSERT INTO payments (order_id) SELECT id FROM inbox;
  ANALYZE`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    release: { type: 'string', default: '' },
    pairs: { type: 'string', default: '1' },
    parallel: { type: 'string', default: '1' },
  },
});
const launcher = resolve(values.release, 'core/cli/mqlab.js');
const [pairs, parallel] = [Number(values.pairs), Number(values.parallel)];
if (values.release === '' || !existsSync(launcher) || !(pairs >= 1 && parallel >= 1)) {
  console.error(`--release must be an installed checkout of 3f08882, and the counts at least 1.\n${USAGE}`);
  process.exit(2);
}

const VARIANTS = {
  release: { launcher },
  default: {},
  'same faults': { flags: [`--faults=${NEW_FAULTS.replace(/^|,/g, '$&-')}`] },
  empty: { state: true },
  'million rows': { state: true, prepare: ({ address }) => execute(address, MILLION_ROWS) },
} satisfies Record<string, CheckOptions>;

type Variant = keyof typeof VARIANTS;
/** The checks of one service that ran one after the other. */
type Round = Partial<Record<Variant, CorpusResult>>;

const isBug = ({ expected }: Pick<Service, 'expected'>): boolean => expected !== 'pass';
const ratioOf =
  (a: Variant, b: Variant, field: 'seconds' | 'starts' = 'seconds') =>
  (round: Round): number =>
    round[a]?.asExpected && round[b]?.asExpected ? round[a][field]! / round[b][field]! : Number.NaN;

const GOALS: readonly [title: string, goal: number, applies: (of: CorpusResult) => boolean, (of: Round) => number][] = [
  ['A bug that both find', 0.6, isBug, ratioOf('default', 'release')],
  ['A correct service, same faults', 0.5, (each) => !isBug(each), ratioOf('same faults', 'release')],
  ['A correct service, all faults', 1.5, (each) => !isBug(each), ratioOf('default', 'release')],
  ['Starts of Spring Boot', 1, ({ name }) => name === 'spring-inbox', ratioOf('default', 'release', 'starts')],
  ['A million rows against none', 1.5, () => true, ratioOf('million rows', 'empty')],
];

function roundsOf(service: Service): Variant[][] {
  if (isBug(service)) return [['release', 'default']];
  const rounds: Variant[][] = [['same faults', 'release', 'default']];
  return service.name === 'node-inbox' ? [...rounds, ['empty', 'million rows']] : rounds;
}

function describe(variant: Variant, { name, seconds, time, starts, asExpected, log }: CorpusResult): string {
  const split = time && `${time.startup} s in ${starts} starts, ${time.faults} s in faults, ${time.other} s other`;
  const columns = [name.padEnd(34), variant.padEnd(13), `${seconds.toFixed(1)} s`.padStart(8), ` ${split}`];
  return `${columns.join(' ')}${asExpected ? '' : `  UNEXPECTED: ${log}`}`;
}

// The release has the rows with an effects flag, without their fixes.
const selected = LISTED.filter(
  ({ name }) => !name.endsWith('-fixed') && (positionals.length === 0 || positionals.some((each) => name.match(each))),
);
const corpus = new Corpus(mkdtempSync(join(tmpdir(), 'mqlab-corpus-')));
try {
  for (const service of selected) await corpus.command(service);
  const once = selected.flatMap((service) => roundsOf(service).map((variants) => ({ service, variants })));
  // The longest rounds start first.
  once.sort((a, b) => Number(isBug(a.service)) - Number(isBug(b.service)));
  const planned = once.flatMap((each) => Array.from({ length: pairs }, () => each));
  const rounds = await inParallel([...planned.entries()], parallel, async ([at, { service, variants }]) => {
    const round: Round = {};
    for (const variant of at % 2 === 0 ? variants : variants.toReversed()) {
      const result = await corpus.check(service, VARIANTS[variant]);
      if ('missing' in result) throw new Error(`${service.name}: ${result.missing}`);
      const extra =
        variant === 'same faults' ? (result.runs ?? []).filter(({ fault }) => NEW_WORKLOAD.test(fault)) : [];
      round[variant] = { ...result, seconds: extra.reduce((rest, { seconds }) => rest - seconds, result.seconds) };
      console.log(describe(variant, round[variant]));
    }
    return round;
  });
  console.log('\n| Time to a verdict | Median ratio (range) | Pairs | Goal |\n|---|---|---|---|');
  for (const [title, goal, applies, ratio] of GOALS) {
    const ratios = rounds.filter((round) => applies(Object.values(round)[0]!)).map(ratio);
    const sorted = ratios.filter(Number.isFinite).sort((a, b) => a - b);
    if (sorted.length === 0) continue;
    const median = (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
    const range = `${sorted[0]!.toFixed(2)}–${sorted.at(-1)!.toFixed(2)}`;
    console.log(`| ${title} | ${median.toFixed(2)} (${range}) | ${sorted.length} | ≤ ${goal} |`);
  }
} finally {
  await corpus.close();
}
