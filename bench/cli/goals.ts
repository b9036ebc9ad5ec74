import { join } from 'node:path';
import { needSources } from '@mqlab/core/cli/kit/checkout.ts';
import { collect } from '@mqlab/core/cli/kit/client-options.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { oneOf, wholeNumber } from '@mqlab/core/cli/kit/usage-error.ts';
import { REPORTS_OUT } from '@mqlab/reports/reports-folder.ts';
import { Command } from 'commander';
import { commitOf } from './against.ts';
import type { ReportWriter } from './report-writer.ts';

/** `mqlab bench goals`: the table of the goals of performance, by one run. A goal that is not reached is no failure of the command. */
interface GoalsFlags {
  readonly pairs: string;
  readonly part: readonly string[];
  readonly against?: string;
  readonly quick?: boolean;
  readonly out: string;
  readonly json?: boolean;
}

export function benchGoalsCommand(writeReports: ReportWriter): Command {
  return new Command('goals')
    .description('the goals of performance: measured value, ratio to Kafka, reached or not')
    .option('--pairs <n>', 'rounds', '5')
    .option('--part <name>', 'only this part of the run; may be repeated', collect, [])
    .option('--against <revision>', 'judge this branch, tag or commit too, in the same rounds: was a goal lost?')
    .option('--quick', 'short runs: for a look, not for a figure')
    .option('--out <dir>', 'where the report is written', REPORTS_OUT)
    .option('--json', 'one JSON object a line for each goal')
    .action((flags: GoalsFlags) => goals(flags, writeReports));
}

async function goals(flags: GoalsFlags, writeReports: ReportWriter): Promise<void> {
  const { PEERS: peers } = await import('../peers/peers.ts');
  const { parts } = await import('../goals/parts/parts.ts');
  const names = parts.map(({ name }) => name);
  for (const name of flags.part) oneOf('--part', name, names);
  const pairs = wholeNumber('--pairs', flags.pairs, 1, 100);
  if (flags.against !== undefined) needSources('bench goals --against');
  const against = flags.against === undefined ? undefined : await commitOf(flags.against);
  const { runGoals } = await import('../goals/run-goals.ts');
  const { goalWords, lostWords } = await import('../goals/report.ts');
  const progress = new Progress();
  const quick = flags.quick === true;
  const partFlags = flags.part.map((name) => ` --part ${name}`).join('');
  const againstFlag = against === undefined ? '' : ` --against ${against.slice(0, 7)}`;
  const { lines, data, failures } = await runGoals({
    peers,
    parts: flags.part.length === 0 ? parts : parts.filter(({ name }) => flags.part.includes(name)),
    pairs,
    quick,
    against,
    replay: `npx mqlab bench goals --pairs ${pairs}${partFlags}${againstFlag}${quick ? ' --quick' : ''}`,
    progress: (text) => progress.show('bench goals', 0, 0, text),
    onSkipped: ({ name, why }) => {
      progress.clear();
      process.stderr.write(`skipped ${name}: ${why}\n`);
    },
  });
  progress.clear();
  for (const line of lines) {
    const { what, workload, goal, ours, ratios } = goalWords(line);
    if (flags.json) {
      const { unit, value, reached } = line;
      console.log(
        JSON.stringify({
          goal: what,
          workload,
          demand: goal,
          unit,
          value,
          ratios: line.ratios,
          reached,
          against: line.against,
        }),
      );
    } else if (line.reached !== 'not measured' || flags.part.length === 0)
      console.log(`${line.reached.padEnd(13)} ${what}: ${ours}${ratios === '–' ? '' : `, ${ratios}`}  [${goal}]`);
  }
  const lost = lostWords(lines);
  if (lost !== null && !flags.json) console.log(lost);
  for (const failure of failures) process.stderr.write(`${failure}\n`);
  await writeReports(flags.out, { runs: [data] });
  if (!flags.json) console.log(`read ${join(flags.out, 'bench-goals.md')} or ${join(flags.out, 'index.html')}`);
}
