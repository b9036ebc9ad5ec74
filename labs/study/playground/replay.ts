/** Replays a session token for the command line. Prints the commands, the findings and the history hash. */

import type { Language } from '@mqlab/reports/language/languages.ts';
import type { Finding } from '../../kit/checkers/finding.ts';
import { clientTitle } from '../../kit/drivers/versions.ts';
import { historyHash, historyText } from '../../kit/history/history-text.ts';
import type { VerdictLine } from '../../kit/verdict.ts';
import { REPLAY_WORDS } from './replay-words.ts';
import { Session } from './session.ts';
import { parsePlan, planToken } from './token.ts';

interface ReplayedSession {
  readonly lines: readonly string[];
  /** One line per checker with a finding, or a single `holds` line. */
  readonly verdicts: readonly VerdictLine[];
  readonly historyText: string;
}

const FINDINGS_SHOWN = 20;

/** @throws PlanError if the token is invalid. */
export async function replaySession(token: string, language: Language = 'en'): Promise<ReplayedSession> {
  const words = REPLAY_WORDS[language];
  const plan = parsePlan(token);
  const session = await Session.replay(plan);
  const { judgement, history } = session;
  await session.close();
  const { counts, findings } = judgement;
  const hash = historyHash(history);
  const shown = findings.slice(0, FINDINGS_SHOWN).map((finding) => `  ✗ ${words.finding(finding)}`);
  const more = findings.length - shown.length;
  return {
    lines: [
      ...plan.commands.map(({ atMs, command }) => `${String(atMs).padStart(7)} ms  ${words.command(command)}`),
      `${String(plan.untilMs).padStart(7)} ms  ${words.end}`,
      '',
      ...words.counts(counts),
      ...shown,
      ...(more > 0 ? [`  ${words.more(more)}`] : []),
      `${words.history} ${hash}`,
    ],
    verdicts: verdictsOf(findings, planToken(plan), hash, plan.seed),
    historyText: historyText(history),
  };
}

function verdictsOf(findings: readonly Finding[], token: string, hash: string, seed: number): VerdictLine[] {
  const names = [...new Set(findings.map(({ name }) => name))];
  const verdict = names.length === 0 ? 'holds' : 'violated';
  return (names.length === 0 ? ['every checker'] : names).map((claim) => ({
    lab: 'playground',
    claim,
    target: 'sim',
    client: clientTitle('mqlab'),
    variant: 'before',
    // A session has no expected result.
    expected: verdict,
    verdict,
    runs: 1,
    seed: String(seed),
    replay: `npx mqlab lab run playground --replay ${token}`,
    historyHash: hash,
  }));
}
