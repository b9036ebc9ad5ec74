/** `mqlab lab run FILE`: runs a user's own lab or a starter, or replays one of its runs. */
import { basename, join, relative } from 'node:path';
import { note, say, sayJson } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { checkReportPaths } from '@mqlab/reports/generated-files.ts';
import { writeOwnReport } from '@mqlab/reports/own-reports.ts';
import * as v from 'valibot';
import { parseReplayToken, ReplayTokenError } from '../kit/engine/replay-token.ts';
import { clusterFlags, setFlags } from '../kit/engine/rows.ts';
import { requireSameRun } from '../kit/engine/token-release.ts';
import { historyText } from '../kit/history/history-text.ts';
import { valueTexts } from '../kit/parameters/values.ts';
import { reportFiles, reportPaths } from '../kit/user-lab/output/report.ts';
import {
  clientsText,
  closingLines,
  exitCodeOf,
  storyText,
  type UserLabResult,
  verdictText,
} from '../kit/user-lab/output/result.ts';
import { replayLines } from '../kit/user-lab/output/story.ts';
import { USER_LAB_WORDS } from '../kit/user-lab/output/words.ts';
import { planShape } from '../kit/user-lab/plan.ts';
import { lackedFaults, replaySide } from '../kit/user-lab/repeat.ts';
import { isNamedStarter } from '../kit/user-lab/starters.ts';
import { runTrial, type Trial } from '../kit/user-lab/trial.ts';
import { jsonOf, judgeFile, type Opened, openFile, summaryOf } from './judge-file.ts';
import { languageOf, type RunFlags } from './lab-flags.ts';
import { announceCluster, optionsOf } from './lab-options.ts';
import { LAB_WORDS } from './lab-words.ts';
import { outputFile } from './output-file.ts';

/** The runs between two progress lines in a pipe. */
const PIPE_RUNS = 100;

/** Returns the exit code. */
export async function runFile([file]: readonly string[], flags: RunFlags): Promise<number> {
  const language = languageOf(flags);
  const words = USER_LAB_WORDS[language];
  const options = await optionsOf(flags);
  const opened = await openFile(file!, options, options.parameters);
  const has = (store: 'sql' | 'redis'): boolean => Object.values(opened.setup.applications).some((each) => each[store]);
  for (const [flag, store] of [
    ['postgres', 'sql'],
    ['redis', 'redis'],
  ] as const)
    if (flags[flag] !== undefined && !has(store))
      throw new UsageError(`--${flag} cannot be used with a lab file that has no "${store}"`);
  // A user's file can have the name of a starter's.
  const placed = (path: string): string => (isNamedStarter(file!) ? `starters/${basename(path)}` : path);
  const paths = reportPaths(opened.setup, language);
  checkReportPaths(flags.out, [paths.report, ...Object.values(paths.timelines)].map(placed));
  announceCluster(options, language);
  const progress = new Progress(process.stderr, LAB_WORDS[language].counter);
  const result = await judgeFile(opened, options, {
    onSearch(side, done, of) {
      if (process.stderr.isTTY || done % PIPE_RUNS === 0) progress.show(side, done, of, words.searching);
    },
    onRepeat: (target) => progress.show(words.targets[target], 0, 0, words.repeating),
    onResult(found, isFirstFailure) {
      progress.clear();
      if (flags.json) sayJson(jsonOf(opened, found, language));
      else if (!flags.brief && isFirstFailure) say(`${storyText(opened.setup, found, language)}\n`);
    },
  }).finally(() => progress.clear());
  if (!flags.json) say(summaryOf(result, language));
  const files = [...reportFiles(result, commandsOf(opened), language)];
  writeOwnReport(flags.out, new Map(files.map(([path, text]) => [placed(path), text])));
  if (!flags.json) say(words.report(relative('.', join(flags.out, placed(paths.report)))));
  return exitCodeOf(result);
}

/** Returns the exit code. */
export async function replayFile([file]: readonly string[], flags: RunFlags): Promise<number> {
  const language = languageOf(flags);
  const words = USER_LAB_WORDS[language];
  const options = await optionsOf(flags);
  const writeHistory = flags.history === undefined ? undefined : outputFile(flags.history, 'history');
  const token = parseReplayToken(flags.replay!);
  const { lab, scenario, target, seed, parameters, input, history, client, clients } = token;
  const opened = await openFile(file!, options, parameters, undefined, scenario);
  const { setup } = opened;
  const side = setup.sides.find((each) => each === scenario);
  if (side === undefined) throw new ReplayTokenError(`it runs "${scenario}" of ${lab}, which ${file} does not have`);
  if (client !== 'mqlab' && (target === 'sim' || !setup.applications[side]!.clients.includes(client)))
    throw new ReplayTokenError(`it has the client ${client}, which ${side} cannot use on target ${target}`);
  const simulate = async () => runTrial(setup, side, v.parse(planShape, token.plan), { target: 'sim', seed });
  const command = opened.command(setFlags(valueTexts(opened.lab, opened.parameters)) + clusterFlags(options));
  await requireSameRun(token, simulate, { command, language });
  if (input !== opened.inputName)
    throw new UsageError('The token was created with different input records. Pass the same --input and --key');
  const { plan } = token;
  if (!v.is(planShape, plan)) throw new ReplayTokenError('its plan is invalid');
  const other = plan.faults.find(({ kind }) => !setup.applications[side]!.faults.includes(kind));
  if (other !== undefined)
    throw new ReplayTokenError(`it has the fault ${other.kind} of ${lab}, which ${file} does not list`);
  const [lacking] = lackedFaults({ faults: plan.faults.map(({ kind }) => kind) }, { ...options, target });
  if (lacking !== undefined) throw new UsageError(words.lacks[target](lacking));
  if ((target === 'external') !== (options.bootstrap !== undefined))
    throw new UsageError(
      `The token is from target ${target}, so it ${target === 'external' ? 'requires' : 'cannot use'} --bootstrap-server`,
    );
  announceCluster(options, language);
  const onError = (steps: Trial['history']): void =>
    note(replayLines({ history: steps, plan, results: [] }, language).join('\n'));
  const replayed = opened.withReplay(
    await replaySide(setup, side, plan, { ...options, target, seed, client, log: note, onError }),
  );
  writeHistory?.(historyText(replayed.shown.history));
  const used = clientsText(replayed.shown);
  if (lab !== opened.lab.name) note(words.otherFile(lab));
  else if (clients !== undefined && clients !== used) note(words.otherClient(clients, used || 'mqlab'));
  else if (history !== undefined && !replayed.shown.historyHash.startsWith(history)) note(words.changed);
  const result: UserLabResult = {
    title: opened.lab.title,
    setup,
    results: [replayed],
    skipped: [],
    needsReal: false,
    isReplay: true,
  };
  if (flags.json) sayJson(jsonOf(opened, replayed, language));
  else
    say(
      [
        words.replayed,
        ...replayLines(replayed.shown, language),
        words.legend,
        '',
        verdictText(result, language),
        ...closingLines(result, language),
      ].join('\n'),
    );
  return exitCodeOf(result);
}

/** The command of this run, a longer search, and a sweep. */
function commandsOf({ lab, parameters, command }: Opened): string[] {
  const set = setFlags(valueTexts(lab, parameters));
  const sweeps = lab.next!.map(({ flags }) => ` ${flags}`);
  return [set, `${set} --profile full`, ...sweeps, `${set} --bootstrap-server HOST:PORT`].map(command);
}
