/** Opens and judges a lab file, for the command and for the package's `runLabFile`. Only a replay loads the catalog. */

import { nameInput, sharedInput } from '@mqlab/bench/common/records-file/input.ts';
import { called } from '@mqlab/core/cli/kit/called.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { labFileOf } from '../kit/catalog/directories.ts';
import { clientTitle } from '../kit/drivers/versions.ts';
import { configured } from '../kit/engine/configure.ts';
import type { RunLabOptions } from '../kit/engine/lab-runner.ts';
import { clusterFlags, inputFlags } from '../kit/engine/rows.ts';
import { SEED_DEFAULT } from '../kit/engine/search.ts';
import { tokenOfTrial } from '../kit/engine/trial-token.ts';
import { environmentOf, withRecords } from '../kit/environment.ts';
import { programOf, userLab } from '../kit/lab-of-file.ts';
import type { ParameterValues } from '../kit/parameters/parameter.ts';
import { parseValues } from '../kit/parameters/values.ts';
import { loadLab } from '../kit/registry.ts';
import type { TargetKind } from '../kit/targets/target.ts';
import { faultsOf, setupOf, variantOf } from '../kit/user-lab/file/definition.ts';
import type { Side } from '../kit/user-lab/file/variants.ts';
import { type JudgeSettings, judgeLab, RUNS } from '../kit/user-lab/judge.ts';
import {
  closingLines,
  detailOf,
  exampleLines,
  failuresOf,
  type UserLabResult,
  verdictText,
} from '../kit/user-lab/output/result.ts';
import type { SeededPlan } from '../kit/user-lab/plan.ts';
import { lackedFaults, type Skipped } from '../kit/user-lab/repeat.ts';
import { TrialPool } from '../kit/user-lab/search/pool.ts';
import type { SideResult } from '../kit/user-lab/search/verdict.ts';
import type { Trial } from '../kit/user-lab/trial.ts';

export type Opened = Awaited<ReturnType<typeof openFile>>;
type Result = UserLabResult['results'][number];

/** @param replayed The variant of a token. A lab of the catalog may choose other records and faults for it. */
export async function openFile(
  file: string,
  options: RunLabOptions,
  given: ParameterValues | undefined,
  invoked = called,
  replayed?: Side,
) {
  const program = programOf(file);
  const ofCatalog = replayed !== undefined && labFileOf(file) !== undefined ? await loadLab(file) : undefined;
  const lab = { ...userLab(file, program), ...(ofCatalog && { parameters: ofCatalog.parameters }) };
  const parameters = parseValues(lab, given);
  const input = options.input?.file === undefined ? undefined : await sharedInput(options.input);
  const chosen = ofCatalog && configured(ofCatalog, await withRecords({ input: options.input, parameters })).variants;
  const setup = chosen?.find(({ id }) => id === replayed)?.setup ?? setupOf(program, parameters, input);
  const command = (flags: string): string =>
    invoked(`lab run ${shellWord(file)}${flags}${inputFlags(options.input ?? {})}`);
  const inputName = input === undefined ? '' : nameInput(input);
  const replayOf = (side: Side, target: TargetKind, run: SeededPlan & Partial<Trial>): string => {
    const token = tokenOfTrial(setup.applications[side]!, run, { lab: lab.name, target, input: inputName, parameters });
    return command(` --replay ${token}${target === 'external' ? clusterFlags(options) : ''}`);
  };
  const withReplay = (result: SideResult): Result => ({
    ...result,
    replay: replayOf(result.side, result.target, result.shown),
  });
  return {
    lab,
    parameters,
    input,
    inputName,
    setup,
    command,
    replayOf,
    withReplay,
  };
}

interface Judging extends Pick<JudgeSettings, 'onSearch' | 'onRepeat'> {
  readonly threads?: number;
  /** @param isFirstFailure Of its application. */
  readonly onResult?: (result: Result, isFirstFailure: boolean) => void;
}

/** It prints and writes nothing. */
export async function judgeFile(opened: Opened, options: RunLabOptions, judging: Judging): Promise<UserLabResult> {
  const { lab, setup, parameters, input } = opened;
  const { threads, onSearch, onRepeat, onResult } = judging;
  const { targets = [options.bootstrap === undefined ? 'local' : 'external'] } = options;
  const realTargets = [...new Set(targets)].filter((target) => target !== 'sim');
  const { clients } = options;
  const listed = new Set(setup.sides.flatMap((side) => setup.applications[side]!.clients));
  const unlisted = clients?.find((client) => client !== 'mqlab' && !listed.has(client));
  if (unlisted !== undefined)
    throw new UsageError(`--client ${unlisted}: ${lab.name} lists only ${[...listed].join(', ')}. Add it to "clients"`);
  const results: Result[] = [];
  const skipped: Skipped[] = [];
  const needsReal = options.targets !== undefined || options.bootstrap !== undefined;
  const lacked = new Map(
    realTargets.map((target) => [target, lackedFaults({ faults: faultsOf(setup) }, { ...options, target })]),
  );
  const result: UserLabResult = { title: lab.title, setup, results, skipped, lacked, needsReal };
  const { seed = SEED_DEFAULT, profile, runs = RUNS[profile] } = options;
  const runner = new TrialPool({ path: setup.program.path, parameters, input, threads });
  let hint = '';
  try {
    await judgeLab(setup, {
      ...{ ...environmentOf(options), seed, runs, runner, targets: realTargets, clients, onSearch, onRepeat },
      onResult(found) {
        results.push(opened.withReplay(found));
        onResult?.(results.at(-1)!, failuresOf(result).includes(results.at(-1)!));
      },
      onSkipped: (each) => skipped.push(each),
      onError(side, run) {
        const faults = run.plan.faults.map(({ kind }) => kind).join(', ') || 'none';
        hint = `\nThis happened in ${side}. Faults: ${faults}. To see its steps and the output of console.log:\n  ${opened.replayOf(side, 'sim', run)}`;
      },
    });
    return result;
  } catch (error) {
    (error as Error).message += hint;
    throw error;
  } finally {
    await runner.close();
  }
}

/** The table of verdicts, and the sentences below it. */
export function summaryOf(result: UserLabResult, language: Language): string {
  const lines = [...closingLines(result, language), ...exampleLines(result, language)];
  return `${verdictText(result, language)}\n\n${lines.join('\n')}`;
}

/** The fields that a lab of the catalog also has mean the same. */
export function jsonOf({ lab, setup }: Opened, result: Result, language: Language): object {
  const { side, target, verdict, runs, replay, drainMs, shown } = result;
  const application = setup.applications[side]!;
  const expected = { fail: 'violated', pass: 'holds', either: undefined }[application.expect];
  return {
    ...{
      lab: lab.name,
      target,
      ...(shown.client !== 'mqlab' && { client: clientTitle(shown.client) }),
      name: side,
      claim: application.claims[0],
      variant: variantOf(application),
      expected,
      verdict,
      runs,
      seed: String(shown.seed),
      replay,
    },
    ...{
      historyHash: shown.historyHash,
      findings: shown.outcome.violations,
      detail: detailOf(setup, result, language),
      drainMs,
      ...(Object.keys(shown.clients).length > 0 && { clients: shown.clients }),
    },
  };
}
