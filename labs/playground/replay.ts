/** Replays a session token for the command line. Prints the commands, the findings and the history hash. */

import type { Finding } from '../kit/checkers/finding.ts';
import { clientTitle } from '../kit/drivers/versions.ts';
import { historyHash, historyText } from '../kit/history/history-text.ts';
import type { VerdictLine } from '../kit/verdict.ts';
import { CONTROLLER, type Command } from './plan.ts';
import { Session } from './session.ts';
import { parsePlan, planToken } from './token.ts';

export interface ReplayedSession {
  readonly lines: readonly string[];
  /** One line per checker with a finding, or a single `holds` line. */
  readonly verdicts: readonly VerdictLine[];
  readonly historyText: string;
}

const FINDINGS_SHOWN = 20;

/** @throws PlanError if the token is invalid. */
export async function replaySession(token: string): Promise<ReplayedSession> {
  const plan = parsePlan(token);
  const session = await Session.replay(plan);
  const { judgement, history } = session;
  await session.close();
  const { counts, findings } = judgement;
  const hash = historyHash(history);
  const shown = findings.slice(0, FINDINGS_SHOWN).map(({ story }) => `  ✗ ${story}`);
  const more = findings.length - shown.length;
  return {
    lines: [
      ...plan.commands.map(({ atMs, command }) => `${String(atMs).padStart(7)} ms  ${commandText(command)}`),
      `${String(plan.untilMs).padStart(7)} ms  end`,
      '',
      `${counts.sent} orders sent, ${counts.acknowledged} acknowledged, ${counts.refused} rejected, ${counts.paid} paid`,
      `${counts.lost} lost, ${counts.doubled} duplicated, ${counts.overtaken} out of order`,
      ...shown,
      ...(more > 0 ? [`  and ${more} more`] : []),
      `history ${hash}`,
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

function nameOf(who: string): string {
  if (who === String(CONTROLLER)) return 'the controller';
  if (who === 'producer') return 'the producer';
  return who.startsWith('c') ? `consumer ${who.slice(1)}` : `broker ${who}`;
}

function commandText(command: Command): string {
  switch (command.do) {
    case 'send': {
      const orders = `${command.count} ${command.count === 1 ? 'order' : 'orders'}`;
      return `send ${orders}${command.key === null ? '' : ` with key ${JSON.stringify(command.key)}`}`;
    }
    case 'stream':
      return command.everyMs === 0 ? 'stop sending orders' : `send an order every ${command.everyMs} ms`;
    case 'set':
      return `set ${command.name} to ${command.value}`;
    case 'kill':
    case 'start':
    case 'pause':
    case 'resume':
      return `${command.do} ${nameOf(command.who)}`;
    case 'cut':
      return `disconnect ${nameOf(command.who)}`;
    case 'join':
      return `reconnect ${nameOf(command.who)}`;
    case 'power-off':
      return `cut the power to ${nameOf(command.who)}`;
    case 'fill-disk':
      return `fill the disk of ${nameOf(command.who)}`;
    case 'free-disk':
      return `free disk space on ${nameOf(command.who)}`;
    case 'lose-answer':
      return 'drop the next Produce response';
  }
}
