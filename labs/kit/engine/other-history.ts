/**
 * Whether a replayed run is the one that its token was made from: a broker, a client or a lab that was corrected since may give another.
 *
 * Left to others: telling it (`lab run --replay` does, on stderr and in `--json`).
 */
import { commitOf, thisRelease } from '../release.ts';
import type { OtherHistory } from '../verdict.ts';
import { olderTokenOf } from './older-tokens.ts';
import type { Replay } from './replay-token.ts';

/** Undefined where it is the same, and where the token does not say what it gave. */
export function otherHistoryOf(token: string, replay: Replay, historyHash: string): OtherHistory | undefined {
  const { release, history } = replay.history === undefined ? (olderTokenOf(token) ?? {}) : replay;
  if (release === undefined || history === undefined || historyHash.startsWith(history)) return undefined;
  return { release, history, text: textOf(release, thisRelease()) };
}

function textOf(release: string, here: string): string {
  const commit = commitOf(release);
  if (release === here && commit !== null) {
    return `This release, ${release}, created the token and recorded a different history. The run is not deterministic.`;
  }
  const way =
    commit === null
      ? 'To get the original history, use the sources that created the token.'
      : `To get the original history, run git checkout ${commit} && npm ci in a clone, and repeat this command.`;
  return `Release ${release} created this token. This release, ${here}, produces a different history. ${way}`;
}
