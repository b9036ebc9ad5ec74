/** Runs `mqlab check --judge`. */

import { statSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { say, sayJson } from '@mqlab/core/cli/kit/output.ts';
import { readText } from '@mqlab/core/cli/kit/text-file.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { oneOf, UsageError } from '@mqlab/core/support/usage-error.ts';
import { type Language, languages } from '@mqlab/reports/language/languages.ts';
import { acceptanceLines } from '../check/service/report/acceptance.ts';
import { stepAfterRepeats } from '../check/service/report/remedies.ts';
import {
  findingLines,
  hanging,
  limitLines,
  storyLines,
  table,
  unjudgedBlock,
  warningLines,
} from '../check/service/report/summary.ts';
import { inUserWords } from '../check/service/report/user-words.ts';
import { effectColumns, rowsOf } from '../check/service/report/wording.ts';
import { CheckSetupError } from '../check/service/result.ts';
import type { StubNames } from '../check/service/rig/stub-names.ts';
import type { Choices } from '../check/service/saved/choices.ts';
import { parseHistory } from '../check/service/saved/format.ts';
import { type Judgment, judgeAgain } from '../check/service/saved/judge-again.ts';

/** Some rules take quadratic time, which only a history that no check has written makes long. */
const JUDGE_MS_MAX = 60_000;

const NOT_REPEATED =
  'This violation was not repeated, because the check had other guarantees. A live check repeats it, and gives a replay token.';

type Named = Judgment & { readonly stubNames: StubNames | undefined };

export type JudgeFlags = Choices & { readonly json?: boolean | undefined; readonly lang?: string | undefined };

export function judgeFile(file: string, { json, lang, ...choices }: JudgeFlags): Judgment['verdict'] {
  const { stubNames, ...judgment } = judgmentOf(
    file,
    lang === undefined ? undefined : oneOf('--lang', lang, languages),
    choices,
  );
  if (json) sayJson(judgment);
  else for (const line of linesOf(inUserWords(judgment, stubNames))) say(line);
  return judgment.verdict;
}

/** @throws UsageError or CheckSetupError for any file that has no verdict, because exit code 1 would mean FAIL. */
export function judgmentOf(file: string, lang?: Language, choices: Choices = {}, msMax = JUDGE_MS_MAX): Named {
  if (!attempt(() => statSync(file).isFile()))
    throw new UsageError(`--judge: ${file} is not a file. Name the check-history.json beside a report.`);
  const text = readText('--judge', file, 'history');
  try {
    // Only a script can be given a timeout that interrupts synchronous code.
    const judge = (): Named => {
      const saved = parseHistory(text, file);
      return { ...judgeAgain(saved, lang, choices), stubNames: saved.summary?.stubNames };
    };
    return runInNewContext('judge()', { judge }, { timeout: msMax });
  } catch (error) {
    if (error instanceof CheckSetupError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ERR_SCRIPT_EXECUTION_TIMEOUT')
      throw new UsageError(`--judge: ${file} could not be judged within ${msMax / 1000} s.`);
    throw new UsageError(`--judge: ${file} has an event that cannot be judged: ${message}`);
  }
}

function linesOf(judgment: Judgment): string[] {
  const { verdict, service, violations, reason } = judgment;
  const accepted = acceptanceLines(judgment).map(([label, text]) => hanging(`${label}  `, text));
  const remark =
    reason ??
    (verdict === 'fail' ? '--strict does not allow its warnings.' : (stepAfterRepeats(judgment.effects) ?? ''));
  const headline = hanging(
    `${verdict.toUpperCase()}  `,
    `The saved runs of ${service} show no ${accepted.length > 0 ? 'new ' : ''}violation. ${remark}`.trim(),
  );
  const notJudged = judgment.notJudged.map((each) => ({ ...each, expected: 'not judged' }));
  const rows = rowsOf([...judgment.effects, ...notJudged], verdict !== 'pass');
  const storyOf = (each: Judgment['violations'][number]): string[] => [
    ...storyLines(judgment, each, violations.length > 1),
    ...(each.isRepeated === false ? ['', hanging('', NOT_REPEATED)] : []),
  ];
  const blocks = [
    ...(violations.length > 0 ? violations.map((each) => findingLines(judgment, each)) : [[headline]]),
    ...violations.map(storyOf),
    ...judgment.warnings.map(warningLines),
    rows.length === 0 ? [] : table([effectColumns(judgment), ...rows]),
    accepted,
    unjudgedBlock(judgment),
    violations.length > 0 ? [] : limitLines(judgment),
  ];
  return blocks.filter(({ length }) => length > 0).flatMap((block, at) => (at === 0 ? block : ['', ...block]));
}
