/**
 * Replays one run from its token.
 *
 * In the simulator, the history is identical to the original, or the result reports `otherHistory`. Different input
 * records are an error.
 */
import type { VerdictRow } from '@mqlab/reports/run-data.ts';
import type { Finding } from '../checkers/finding.ts';
import { clientTitle } from '../drivers/versions.ts';
import { type Environment, withRecords } from '../environment.ts';
import { historyText } from '../history/history-text.ts';
import { InputError, nameInput } from '../records-file/input.ts';
import { loadLab, scenarioOf } from '../registry.ts';
import { storyOf } from '../story/story.ts';
import { coverageOf, decide, type OtherHistory } from '../verdict.ts';
import { configured } from './configure.ts';
import { otherHistoryOf } from './other-history.ts';
import { parseReplayToken, ReplayTokenError } from './replay-token.ts';
import { type PlanRun, runPlan } from './run-plan.ts';

export type ReplayOptions = Environment;

export interface ReplayedRun {
  readonly run: PlanRun;
  /** One for each claim of the scenario. */
  readonly rows: readonly VerdictRow[];
  /** The plan, followed by the story of the finding. */
  readonly lines: readonly string[];
  /** How many of `lines` are the plan. */
  readonly planLines: number;
  /** The finding that `lines` tell. */
  readonly finding?: Finding;
  readonly historyText: string;
  /** Set if the release that created the token produced a different history. */
  readonly otherHistory?: OtherHistory;
}

/** @throws ReplayTokenError if the token is invalid or belongs to a lab other than `name`. */
export async function runReplay(name: string, token: string, options: ReplayOptions = {}): Promise<ReplayedRun> {
  const replay = parseReplayToken(token);
  if (replay.lab !== name) throw new ReplayTokenError(`it belongs to lab ${replay.lab}, not ${name}`);
  const environment = await withRecords({ ...options, parameters: replay.parameters });
  if (nameInput(environment.input) !== replay.input) {
    throw new InputError('The token was created with different input records. Pass the same --input and --key');
  }
  const lab = configured(await loadLab(replay.lab), environment);
  const scenario = scenarioOf(lab, replay.scenario);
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
  const planned = scenario.describe(plan).map((line) => `${line.kind}: ${line.text}`);
  const lines = [...planned, ...(shown === undefined ? [] : storyOf(run.history, shown))];
  const otherHistory = target === 'sim' ? otherHistoryOf(token, replay, run.historyHash) : undefined;
  return {
    run,
    rows,
    lines,
    planLines: planned.length,
    finding: shown,
    historyText: historyText(run.history),
    otherHistory,
  };
}
