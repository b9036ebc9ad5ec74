/** `mqlab lab run NAME --replay TOKEN`. Each function returns the exit code. */
import { called } from '@mqlab/core/cli/kit/called.ts';
import { note, say } from '@mqlab/core/cli/kit/output.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { wrap } from '@mqlab/core/cli/kit/wrap.ts';
import { environmentOf, labNamesOf, type RunFlags } from './lab-flags.ts';
import { outputFile } from './output-file.ts';

/** The playground is not a lab, but a session that a user played in the page is replayed under this name. */
export const PLAYGROUND = 'playground';

const LEGEND =
  'p1 is a producer, c1 and c2 are consumers, and kit is the lab itself. v0, v1, … are records. Without --input, their values are US flights.';

const indented = (lines: readonly string[]): string => lines.map((line) => `  ${line}`).join('\n');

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
  const { replaySession } = await import('../playground/replay.ts');
  const { PlanError } = await import('../playground/plan.ts');
  const writeHistory = historyWriter(flags);
  try {
    const { lines, verdicts, historyText } = await replaySession(token);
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
  const [name] = await labNamesOf(names, flags);
  if (names.length !== 1 || name === undefined)
    throw new UsageError('--replay requires exactly one lab: mqlab lab run NAME --replay TOKEN');
  const writeHistory = historyWriter(flags);
  const { rows, lines, planLines, historyText, otherHistory } = await runReplay(
    name,
    flags.replay as string,
    await environmentOf(flags),
  );
  writeHistory(historyText);
  if (otherHistory !== undefined) note(otherHistory.text);
  if (flags.json) for (const row of rows) console.log(verdictLine({ ...row, otherHistory }));
  else {
    say(`Plan\n${indented(lines.slice(0, planLines))}`);
    if (lines.length > planLines)
      say(`\nKey steps (--history FILE writes all of them)\n${indented(lines.slice(planLines))}`);
    say(`\n${wrap(LEGEND)}\n`);
    for (const row of rows) say(`${row.claim} ${row.variant}: ${row.verdict}; history ${row.historyHash}`);
  }
  return exitCodeOf(rows);
}
