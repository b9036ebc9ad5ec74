/**
 * Replays one run from its token.
 *
 * Invariant: in the simulator the history is the one that the token was made from, byte for byte, or the result says that it is another one. Fed with other records than the
 * token names, it refuses: that would be another run.
 */
import type { VerdictRow } from '@mqlab/reports/run-data.ts';
import { clientTitle } from '../drivers/versions.ts';
import { type Environment, withRecords } from '../environment.ts';
import { historyText } from '../history/history-text.ts';
import { InputError, nameInput } from '../records-file/input.ts';
import { loadLab, scenarioOf } from '../registry.ts';
import { storyOf } from '../story/story.ts';
import { coverageOf, decide, type OtherHistory } from '../verdict.ts';
import { otherHistoryOf } from './other-history.ts';
import { parseReplayToken, ReplayTokenError } from './replay-token.ts';
import { type PlanRun, runPlan } from './run-plan.ts';

export type ReplayOptions = Environment;

export interface ReplayedRun {
  readonly run: PlanRun;
  /** One for each claim of the scenario. */
  readonly rows: readonly VerdictRow[];
  /** The plan's lines, then the story of what was found. */
  readonly lines: readonly string[];
  readonly historyText: string;
  /** The release that made the token gave another history. */
  readonly otherHistory?: OtherHistory;
}

/** `name` is the lab that the user named: the token must be of it. */
export async function runReplay(name: string, token: string, options: ReplayOptions = {}): Promise<ReplayedRun> {
  const replay = parseReplayToken(token);
  if (replay.lab !== name) throw new ReplayTokenError(`it belongs to lab ${replay.lab}, not ${name}`);
  const lab = await loadLab(replay.lab);
  const scenario = scenarioOf(lab, replay.scenario);
  const environment = await withRecords(options);
  if (nameInput(environment.input) !== replay.input) {
    throw new InputError('The token was created with different input records. Pass the same --input and --key');
  }
  const { target, client, seed, plan } = replay;
  const run = await runPlan(scenario, plan, { ...environment, target, client, seed });
  const coverage = coverageOf([run], scenario.exercised);
  const { verdict } = decide(coverage, 1);
  const rows = scenario.claims.map(
    (claim): VerdictRow => ({
      lab: lab.name,
      claim,
      target,
      client: clientTitle(client),
      variant: scenario.variant,
      expected: scenario.expected,
      verdict,
      claimVerdict: 'inconclusive',
      scope: 'a single replayed run does not decide a claim',
      runs: 1,
      seed: String(seed),
      replay: `npx mqlab lab run ${lab.name} --replay ${token}`,
      historyHash: run.historyHash,
      version: run.version,
      exercised: coverage.exercised,
      findings: [...run.outcome.violations, ...run.outcome.legal],
    }),
  );
  const findings = run.results.flatMap((result) => result.findings);
  const shown = findings.find((finding) => finding.certain && !finding.legal) ?? findings[0];
  const lines = [
    ...scenario.describe(plan).map((line) => `${line.kind}: ${line.text}`),
    ...(shown === undefined ? [] : storyOf(run.history, shown)),
  ];
  const otherHistory = target === 'sim' ? otherHistoryOf(token, replay, run.historyHash) : undefined;
  return { run, rows, lines, historyText: historyText(run.history), otherHistory };
}
