/** The summary of `mqlab capacity` in Chinese. To add or reword a sentence of the summary, also edit its catalog. */
import { BALANCE } from './balance.ts';
import { FACTS } from './facts.ts';
import { HEADLINES } from './headlines.ts';
import { LOAD_NOTES } from './load-notes.ts';
import { NOTES } from './notes.ts';
import { TERMS } from './terms.ts';
import { type Messages, translator } from './translator.ts';

const CONNECTORS: Messages = {
  '{*}:': '{0}：',
  '{*}: {*}': '{0}：{1}',
  '{*}, and {*}': '{0}，{1}',
  '{*}, or {*}': '{0}，或者{1}',
  '{*}, {*}': '{0}，{1}',
  '{*} ({*})': '{0}（{1}）',
  '{*} or {*}': '{0}或{1}',
  '{*} and {*}': '{0}和{1}',
};

export const inChinese: (english: string) => string = translator(
  { ...TERMS, ...HEADLINES, ...FACTS, ...NOTES, ...LOAD_NOTES, ...BALANCE },
  CONNECTORS,
);
