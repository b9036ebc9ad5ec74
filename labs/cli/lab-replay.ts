/** `mqlab lab run NAME --replay TOKEN`. Each function returns the exit code. */
import { called } from '@mqlab/core/cli/kit/called.ts';
import { say } from '@mqlab/core/cli/kit/output.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { environmentOf, labNamesOf, languageOf, type RunFlags } from './lab-flags.ts';
import { outputFile } from './output-file.ts';

/** The playground is not a lab, but a session that a user played in the page is replayed under this name. */
export const PLAYGROUND = 'playground';

function historyWriter({ history }: RunFlags): (text: string) => void {
  return history === undefined ? () => {} : outputFile(history, 'history');
}

export async function replayPlayground(names: readonly string[], flags: RunFlags): Promise<number> {
  const { replay: token, input, bootstrapServer } = flags;
  if (names.length !== 1 || token === undefined || input !== undefined || bootstrapServer !== undefined) {
    throw new UsageError(
      `The playground runs in the browser (${called('report serve')}). To replay a session: mqlab lab run ${PLAYGROUND} --replay TOKEN [--history FILE] [--json]`,
    );
  }
  const { replaySession } = await import('../study/playground/replay.ts');
  const { PlanError } = await import('../study/playground/plan.ts');
  const language = languageOf(flags);
  const writeHistory = historyWriter(flags);
  try {
    const { lines, verdicts, historyText } = await replaySession(token, language);
    writeHistory(historyText);
    if (flags.json) for (const verdict of verdicts) console.log(JSON.stringify(verdict));
    else for (const line of lines) say(line);
    return 0;
  } catch (error) {
    throw error instanceof PlanError ? new UsageError(`--replay: ${error.message}`) : error;
  }
}

export async function replayLab(names: readonly string[], flags: RunFlags): Promise<number> {
  const { runReplay } = await import('../kit/engine/run-replay.ts');
  const { exitCodeOf, verdictLine } = await import('../kit/verdict.ts');
  const { replayText } = await import('./lab-replay-text.ts');
  const language = languageOf(flags);
  const [name] = await labNamesOf(names, flags);
  if (names.length !== 1 || name === undefined)
    throw new UsageError('--replay requires exactly one lab: mqlab lab run NAME --replay TOKEN');
  const writeHistory = historyWriter(flags);
  const replayed = await runReplay(name, flags.replay as string, { ...(await environmentOf(flags)), language });
  const { rows, historyText } = replayed;
  writeHistory(historyText);
  if (flags.json) for (const row of rows) console.log(verdictLine(row));
  else say(replayText(replayed, language));
  return exitCodeOf(rows);
}
