// Measures the time to a verdict next to a release, in interleaved rounds. bench/docs/performance.md has the results.
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ATTEMPTS } from '../../../study/exercises/test/attempts.ts';
import { submit } from '../../../study/exercises/test/submit.ts';
import { runCheck } from '../harness/run-check.ts';
import { type CheckOptions, Corpus } from './corpus.ts';
import { SERVICES } from './services.ts';
import { execute } from './stores.ts';

const USAGE = 'Usage: time-to-verdict.ts --release PACKAGE --current PACKAGE [--rounds N] [SUBJECT...]';
const MILLION_ROWS = `
  INSERT INTO inbox SELECT 'old-' || n FROM generate_series(1, 1000000) n;
  INSERT INTO payments (order_id) SELECT id FROM inbox;
  ANALYZE`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    release: { type: 'string', default: '' },
    current: { type: 'string', default: '' },
    rounds: { type: 'string', default: '3' },
  },
});
// A checkout takes seconds longer to load than the package that users run.
const [release, current] = [values.release, values.current].map((each) => resolve(each, 'core/cli/mqlab.js')) as [
  string,
  string,
];
const directory = mkdtempSync(join(tmpdir(), 'mqlab-corpus-'));
const corpus = new Corpus(directory);

/** Returns the faults that were tried. It throws if the verdict is not the expected one. */
type Variant = () => Promise<readonly { fault: string; outcome: string; seconds: number }[]>;

function check(name: string, options: CheckOptions): Variant {
  return async () => {
    const service = SERVICES.find((each) => each.name === name)!;
    const result = await corpus.check(service, { launcher: current, ignoresHistory: true, state: true, ...options });
    if ('missing' in result) throw new Error(result.missing);
    if (!result.asExpected) throw new Error(`Expected ${result.mismatch}: ${result.log}`);
    return result.runs ?? [];
  };
}

function example(launcher: string): Variant {
  return async () => {
    const result = await runCheck(['--example'], [], mkdtempSync(join(directory, 'example-')), undefined, launcher);
    if (result.exitCode !== 0) throw new Error(`Expected exit code 0: ${result.log}`);
    return result.runs ?? [];
  };
}

function exercise(title: string, launcher: string): Variant {
  return async () => {
    const outcome = await submit(ATTEMPTS.find((each) => each.title === title)!, { launcher });
    if ('missing' in outcome || outcome.grade !== 'pass')
      throw new Error(`Expected a pass: ${JSON.stringify(outcome)}`);
    return [];
  };
}

const CORRECT = ['python-store-after-write', 'go-inbox', 'spring-inbox'];
/** Each loses a message that might only be late. */
const LOSING = ['node-pending-saga', 'node-parked-outbox'];
const EXERCISES = ['early-commit node', 'early-commit python', 'double-charge node', 'double-charge java'];
/** The variants of each subject. The others are compared with the first. */
const SUBJECTS: Readonly<Record<string, Readonly<Record<string, Variant>>>> = {
  example: { release: example(release), current: example(current) },
  ...Object.fromEntries(
    CORRECT.map((name) => [
      name,
      {
        release: check(name, { launcher: release }),
        'one job': check(name, {}),
        'four jobs': check(name, { jobs: 4 }),
      },
    ]),
  ),
  ...Object.fromEntries(
    EXERCISES.map((name) => [
      name.replace(' ', ':'),
      { release: exercise(`${name} solution`, release), current: exercise(`${name} solution`, current) },
    ]),
  ),
  ...Object.fromEntries(
    LOSING.map((name) => [name, { release: check(name, { launcher: release }), current: check(name, {}) }]),
  ),
  rows: {
    empty: check('node-inbox', {}),
    'a million rows': check('node-inbox', { prepare: ({ address }) => execute(address, MILLION_ROWS) }),
  },
};

const isValid = Number(values.rounds) >= 1 && positionals.every((each) => Object.hasOwn(SUBJECTS, each));
if (values.release === '' || values.current === '' || !existsSync(release) || !existsSync(current) || !isValid) {
  console.error(
    `--release and --current must be the directories of installed packages, and --rounds at least 1.\n${USAGE}\nSubjects: ${Object.keys(SUBJECTS).join(', ')}`,
  );
  process.exit(2);
}

/** Of the whole machine, so that it includes the service and its database. */
function cpuSeconds(): number {
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0] = readFileSync('/proc/stat', 'utf8')
    .match(/\d+/g)!
    .map(Number);
  return (user + nice + system + irq + softirq) / 100;
}

async function timed(variant: Variant) {
  const [beganMs, cpu] = [performance.now(), cpuSeconds()];
  const runs = (await variant()).filter(({ outcome }) => outcome !== 'untried');
  return {
    seconds: (performance.now() - beganMs) / 1000,
    cpuPerCore: (cpuSeconds() - cpu) / availableParallelism(),
    longest: Math.max(0, ...runs.map(({ seconds }) => seconds)),
    tried: new Set(runs.map(({ fault }) => fault)),
  };
}

function median(numbers: readonly number[]): number {
  const sorted = numbers.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

const table = [
  '| Subject | Variant | Seconds | Ratio (range) | CPU time per core | Longest fault |',
  '|---|---|---:|---|---:|---:|',
];
try {
  for (const subject of positionals.length > 0 ? positionals : Object.keys(SUBJECTS)) {
    const service = SERVICES.find(({ name }) => name === subject);
    if (service !== undefined) await corpus.command(service);
    const variants = Object.entries(SUBJECTS[subject]!).map(([name, run]) => ({
      ...{ name, run },
      samples: [] as Awaited<ReturnType<typeof timed>>[],
    }));
    for (let round = 0; round < Number(values.rounds); round++) {
      for (const { name, run, samples } of round % 2 === 0 ? variants : variants.toReversed()) {
        samples.push(await timed(run));
        console.log(
          `${subject}, ${name}: ${samples.at(-1)!.seconds.toFixed(1)} s, ${samples.at(-1)!.tried.size} faults`,
        );
      }
    }
    const base = variants[0]!.samples;
    for (const { name, samples } of variants) {
      const ratios = samples.map(({ seconds }, at) => seconds / base[at]!.seconds);
      const [seconds, cpu, longest] = (['seconds', 'cpuPerCore', 'longest'] as const).map(
        (field) => `${median(samples.map((each) => each[field])).toFixed(0)} s`,
      );
      // A grade does not list its faults.
      const fault = samples[0]!.tried.size > 0 ? longest : 'Not listed';
      const range = `${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)}`;
      table.push(`| ${subject} | ${name} | ${seconds} | ${median(ratios).toFixed(2)} (${range}) | ${cpu} | ${fault} |`);
      const other = new Set(samples.flatMap(({ tried }, at) => [...tried.symmetricDifference(base[at]!.tried)]));
      if (other.size > 0) console.log(`${subject}, ${name}: tried in only one of a pair: ${[...other].join(', ')}`);
    }
  }
} finally {
  console.log(`\n${table.join('\n')}`);
  await corpus.close();
}
