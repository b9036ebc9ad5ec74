/**
 * Detects that a replay differs from the run that created its token, which can happen after a change to the broker, a
 * client or a lab.
 */
import { commitOf, thisRelease } from '@mqlab/bench/release.ts';
import type { OtherHistory } from '../verdict.ts';
import { olderTokenOf } from './older-tokens.ts';
import type { Replay } from './replay-token.ts';

/** Returns undefined if the history is the same, or if the original hash is unknown. */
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
