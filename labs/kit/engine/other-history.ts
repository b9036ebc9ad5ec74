/**
 * Detects that a replay differs from the run that created its token, which can happen after a change to the broker, a
 * client or a lab.
 */
import { userShell } from '@mqlab/bench/cleanup/shell-word.ts';
import { commitOf, thisRelease } from '@mqlab/bench/release.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import type { OtherHistory } from '../verdict.ts';
import { olderTokenOf } from './older-tokens.ts';
import type { Replay } from './replay-token.ts';

/** Returns undefined if the history is the same, or if the original hash is unknown. */
export function otherHistoryOf(token: string, replay: Replay, historyHash: string): OtherHistory | undefined {
  const { release, history } = replay.history === undefined ? (olderTokenOf(token) ?? {}) : replay;
  if (release === undefined || history === undefined || historyHash.startsWith(history)) return undefined;
  return { release, history, text: otherHistoryText(release).en };
}

/** @param release The one that created the token. */
export function otherHistoryText(release: string): Bilingual {
  const [here, commit] = [thisRelease(), commitOf(release)];
  if (release === here && commit !== null) {
    return {
      en: `This release, ${release}, created the token and recorded a different history. The run is not deterministic.`,
      zh: `这个 token 就是当前版本 ${release} 生成的，但当时的历史记录与本次不同，说明运行结果不确定。`,
    };
  }
  const checkout = `git checkout ${commit}${userShell() === 'posix' ? ' &&' : ';'} npm ci`;
  const way =
    commit === null
      ? { en: 'use the sources that created the token', zh: '使用生成 token 时的源码' }
      : {
          en: `run ${checkout} in a clone, and repeat this command`,
          zh: `在克隆的仓库里执行 ${checkout}，再运行本命令`,
        };
  return {
    en: `Release ${release} created this token. This release, ${here}, produces a different history. To get the original history, ${way.en}.`,
    zh: `这个 token 由版本 ${release} 生成，当前版本 ${here} 得到的历史记录与它不同。要重现原来的记录，请${way.zh}。`,
  };
}
