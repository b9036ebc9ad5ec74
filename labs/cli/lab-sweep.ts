/** `mqlab lab run NAME --sweep`. After Ctrl-C or an error, it still reports the finished points. */
import { join, relative } from 'node:path';
import { messageOf, STOPPED } from '@mqlab/bench/common/cleanup/with-cleanup.ts';
import { assignmentsOf } from '@mqlab/core/cli/kit/assignments.ts';
import { called } from '@mqlab/core/cli/kit/called.ts';
import { jsonLine, note, say } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { table } from '@mqlab/core/cli/kit/table.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { wrapped } from '@mqlab/core/support/wrap.ts';
import { checkReportPaths } from '@mqlab/reports/generated-files.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { writeOwnReport } from '@mqlab/reports/own-reports.ts';
import { SEED_DEFAULT } from '../kit/engine/lab-runner.ts';
import { clusterFlags, inputFlags, setFlags } from '../kit/engine/rows.ts';
import { valueTexts } from '../kit/parameters/values.ts';
import { openMetrics, resultsOf } from '../kit/sweep/results.ts';
import { planSweep, runSweep, type Sweep, sourceOf } from '../kit/sweep/sweep.ts';
import { sweepFiles, sweepPaths } from '../kit/sweep/sweep-files.ts';
import { rowsOf, sweepText } from '../kit/sweep/sweep-text.ts';
import { SWEEP_WORDS } from '../kit/sweep/words.ts';
import { EXIT_AS_EXPECTED, EXIT_DIFFERS, EXIT_INCONCLUSIVE } from '../kit/verdict.ts';
import { labNamesOf, languageOf, type RunFlags } from './lab-flags.ts';
import { announceCluster, optionsOf } from './lab-options.ts';
import { LAB_WORDS } from './lab-words.ts';

const COLUMNS = 100;

/** Returns the exit code. */
export async function sweepLab(named: readonly string[], flags: RunFlags): Promise<number> {
  const [name, ...others] = await labNamesOf(named, flags);
  const language = languageOf(flags);
  const options = await optionsOf(flags);
  const { targets = options.bootstrap === undefined ? [] : ['external'], seed = SEED_DEFAULT } = options;
  if (others.length > 0 || targets.length > 1) throw new UsageError('--sweep takes one lab and one target');
  const lists = assignmentsOf('--sweep', flags.sweep!, 'queues=1,2,4');
  const sweep = await planSweep({ ...options, lab: name!, lists, target: targets[0], seed });
  const paths = sweepPaths(sweep, language);
  checkReportPaths(flags.out, paths);
  announceCluster(options, language);

  const progress = new Progress(process.stderr, LAB_WORDS[language].counter);
  const report = (): void => {
    progress.clear();
    if (resultsOf(sweep).length === 0) return;
    say(flags.json ? jsonLines(sweep) : terminalText(sweep, language));
    writeOwnReport(flags.out, sweepFiles(sweep, commandOf(sweep), language));
    (flags.json ? note : say)(SWEEP_WORDS[language].files(relative('.', join(flags.out, paths[0]!))));
  };
  const onStop = (): void => {
    try {
      report();
    } catch (error) {
      note(`mqlab: ${messageOf(error)}`);
    }
  };
  STOPPED.addEventListener('abort', onStop);
  progress.show(sweep.lab.name, 0, 0, LAB_WORDS[language].starting);
  try {
    await runSweep(sweep, (done, of, label) => progress.show(sweep.lab.name, done, of, label));
  } finally {
    STOPPED.removeEventListener('abort', onStop);
    if (!STOPPED.aborted) report();
  }
  const results = resultsOf(sweep);
  if (results.some(({ differs }) => differs.length > 0)) return EXIT_DIFFERS;
  const isOpen = results.some((each) => openMetrics(sweep, each).some((name) => each.predicted[name] !== undefined));
  return isOpen ? EXIT_INCONCLUSIVE : EXIT_AS_EXPECTED;
}

function terminalText(sweep: Sweep, language: Language): string {
  const { findings, columns, source, assumptions, notes } = sweepText(sweep, language);
  const lines = (texts: readonly string[]): string => texts.flatMap((text) => wrapped(text, COLUMNS)).join('\n');
  const cells = table(
    columns.map(({ name }) => name),
    rowsOf(columns),
    columns.map(({ align }) => align === 'right'),
  );
  return [lines(findings), cells, lines([...assumptions, source, ...notes])]
    .filter((block) => block !== '')
    .join('\n\n')
    .replaceAll('\u00a0', ' ');
}

/** JSON has no infinite number, so "never" is the string `Infinity`. */
function jsonLines(sweep: Sweep): string {
  const target = sourceOf(sweep);
  const finite = (_: string, value: unknown): unknown => (value === Number.POSITIVE_INFINITY ? 'Infinity' : value);
  return resultsOf(sweep)
    .map(({ given, ...result }) => jsonLine({ lab: sweep.lab.name, target, parameters: given, ...result }, finite))
    .join('\n');
}

function commandOf({ lab, fixed, options, target }: Sweep): string {
  const flags = [
    ...Object.entries(options.lists).map(([swept, list]) => ` --sweep ${shellWord(`${swept}=${list}`)}`),
    setFlags(valueTexts(lab, fixed)),
    inputFlags(options.input ?? {}),
    options.seed === SEED_DEFAULT ? '' : ` --seed ${options.seed}`,
    { sim: '', local: ' --target local', external: clusterFlags(options) }[target],
  ];
  return called(`lab run ${shellWord(options.lab)}${flags.join('')}`);
}
