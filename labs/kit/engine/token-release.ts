/**
 * A replay token belongs to the release that printed it. After a change to the broker, a client or a lab, the same plan
 * can give another run.
 *
 * Invariant: the token of another release replays only if the simulator gives the history hash that it contains. A run
 * on real processes has no hash, so it replays only in its own release.
 */
import { thisRelease } from '@mqlab/bench/common/measure/release.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { Replay } from './replay-token.ts';

/** Tokens name their release since this one. */
const FIRST_NAMED = '0.1.0+3dd8182';

interface Search {
  /** The command that finds the token's failure again. */
  readonly command: string;
  readonly language: Language;
}

/**
 * @param simulate Runs the token's plan in the simulator. It is called only for the token of another release.
 * @throws UsageError if another release printed the token, and this one cannot give the same run.
 */
export async function requireSameRun(
  token: Replay,
  simulate: () => Promise<{ readonly historyHash: string }>,
  search: Search,
): Promise<void> {
  if (token.release === thisRelease()) return;
  // The plan of another release can have any shape, so a run that throws is another run.
  const run = token.history === undefined ? undefined : await simulate().catch(() => undefined);
  if (!run?.historyHash.startsWith(token.history!)) throw otherRunError(token, search);
}

export function otherRunError({ release }: Replay, { command, language }: Search): UsageError {
  const here = thisRelease();
  const text =
    language === 'zh'
      ? `这个令牌由${release === undefined ? `早于 ${FIRST_NAMED} 的版本` : `版本 ${release} `}生成，当前版本 ${here} 无法重放同一次运行。要重新找到这个问题，请运行：`
      : `${release === undefined ? `A release before ${FIRST_NAMED}` : `Release ${release}`} printed this token. This release, ${here}, cannot replay the same run. To find the failure again:`;
  return new UsageError(`${text}\n  ${command}`);
}
