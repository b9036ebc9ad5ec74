/** Runs `mqlab backlog`. It checks all flags and the report's paths first, and prints the forecast before it rehearses. */

import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { withAdmin } from '@mqlab/core/cli/kit/client-options.ts';
import { note, say, sayJson } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { oneOf } from '@mqlab/core/support/usage-error.ts';
import { checkReportPaths, writeReportFiles } from '@mqlab/reports/generated-files.ts';
import { forecastOf } from './forecast.ts';
import { additionsOf, type BacklogFlags, givenOf, goalOf, numbersOf, sampleSecondsOf } from './inputs.ts';
import { withSequence } from './model/keys.ts';
import { situationOfNumbers } from './numbers.ts';
import { answerJson } from './output/json.ts';
import type { View } from './output/steps.ts';
import { rehearsalFact } from './output/summary.ts';
import { answerText, factsText, stepsText } from './output/terminal.ts';
import { en, type Words } from './output/words.en.ts';
import { zh } from './output/words.zh.ts';
import type { Rehearsal, Rehearse } from './rehearsal/result.ts';
import { scaled } from './rehearsal/scale.ts';
import type { Given, Situation } from './situation.ts';

const REHEARSAL_SECONDS = 40;
const PIPE_LINES = 4;
const EXIT = { ok: 0, failed: 1, inconclusive: 3 } as const;

export async function runBacklog(flags: BacklogFlags, rehearse: Rehearse): Promise<void> {
  // Thousands of partitions create much short-lived garbage, for which V8 would grow the heap by about 100 MB.
  setFlagsFromString('--semi-space-growth-factor=1');
  const words = { en, zh }[oneOf('--lang', flags.lang ?? 'en', ['en', 'zh'])];
  const [goal, given] = [goalOf(flags), await givenOf(flags)];
  const report = flags.out === undefined ? null : await import('./output/report.ts');
  if (report !== null) checkReportPaths(flags.out!, report.REPORT_PATHS);

  const situation = await situationOf(flags, given, words);
  const backlog = given.sequence ? withSequence(situation.backlog, given.sequence) : situation.backlog;
  const view = { forecast: forecastOf({ ...situation, backlog }, goal), words, connection: flags };
  if (!flags.json) {
    const answer = answerText(view, !flags.steps && !flags.rehearse && report === null);
    say([answer, flags.steps && stepsText(view)].filter(Boolean).join('\n\n'));
  }
  const rehearsal = flags.rehearse ? await rehearsed(view, rehearse) : null;
  if (flags.json) sayJson(answerJson(view, rehearsal));
  else if (flags.rehearse) say(`\n${factsText([rehearsalFact(view.forecast, rehearsal, words)], words)}`);
  if (report !== null) {
    writeReportFiles(flags.out!, report.backlogReport(view, rehearsal));
    note(words.report.wrote(join(flags.out!, report.REPORT_PATHS[0])));
  }
  if (view.forecast.status === 'unknown') process.exitCode = EXIT.inconclusive;
  else if (flags.rehearse) process.exitCode = exitCodeOf(rehearsal);
}

async function situationOf(flags: BacklogFlags, given: Given, words: Words): Promise<Situation> {
  if (flags.from === undefined && flags.prometheus === undefined)
    return flags.group === undefined ? situationOfNumbers(numbersOf(flags, given)) : measured(flags, given, words);
  const additions = additionsOf(flags, given);
  if (flags.prometheus !== undefined) note(words.history.querying);
  const { readHistory } = await import('./history/sources/read-history.ts');
  const { situationOfReadings } = await import('./history/from-readings.ts');
  return situationOfReadings(await readHistory(flags), additions);
}

function exitCodeOf(rehearsal: Rehearsal | null): number {
  if (rehearsal === null) return EXIT.inconclusive;
  const { failures, measuredSeconds, kills } = rehearsal;
  if (failures.length > 0) return EXIT.failed;
  return measuredSeconds === null || kills.length === 0 ? EXIT.inconclusive : EXIT.ok;
}

type Show = (elapsedSeconds: number, ofSeconds: number, text: string) => void;

/** Shows a bar on a terminal, and a few lines in a pipe. */
async function withProgress<T>(title: string, task: (show: Show) => Promise<T>): Promise<T> {
  const progress = new Progress(process.stderr, () => '');
  let shown = -1;
  const show: Show = (elapsed, seconds, text) => {
    const part = Math.floor((PIPE_LINES * elapsed) / seconds);
    if (process.stderr.isTTY || part !== shown) progress.show(title, elapsed, seconds, text);
    shown = part;
  };
  return task(show).finally(() => progress.clear());
}

async function measured(flags: BacklogFlags, given: Given, words: Words): Promise<Situation> {
  const sampleSeconds = sampleSecondsOf(flags);
  const { readGroup } = await import('./live/read-group.ts');
  const { clock } = (await import('@mqlab/core/ports/real/ports.ts')).realPorts();
  return withAdmin('backlog', flags, (admin) =>
    withProgress(words.sampling, (show) => {
      const onProgress = (elapsed: number, of: number): void =>
        show(elapsed, of, words.elapsed(elapsed, of) + (of >= sampleSeconds + 1 ? words.extended : ''));
      const mayExtend = flags.sample === undefined && given.consumeRate === null;
      const watch = { group: flags.group!, topic: flags.topic, sampleSeconds, mayExtend, onProgress };
      return readGroup({ admin, clock }, { ...given, ...watch });
    }),
  );
}

async function rehearsed({ forecast, words }: View, rehearse: Rehearse): Promise<Rehearsal | null> {
  const { plan } = forecast;
  if (plan === null || plan.seconds === 0 || plan.seconds === Infinity) return null;
  const run = scaled(forecast, REHEARSAL_SECONDS);
  return withProgress(words.rehearsing, (show) =>
    rehearse(run, (seconds, lag) => show(seconds, run.predictedSeconds, words.left(lag))),
  );
}
