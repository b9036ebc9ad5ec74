/** Renders a story as Markdown: numbered steps, the outcome, and a Mermaid sequence diagram with the same numbers. */

import { widthOf } from '@mqlab/core/support/wrap.ts';
import { markdownFence } from '../escape.ts';
import type { NarratedStep, Narration } from './narrate.ts';

/** The width of a label in the diagram. A Chinese character counts twice. */
const LABEL_COLUMNS = 30;
/** Translucent, so that they work in light and dark themes. */
const MARK_COLORS = { failure: 'rgba(204, 67, 67, 0.15)', fix: 'rgba(34, 133, 86, 0.15)' } as const;
/** A Latin word, or one Chinese character with the punctuation that must stay on its line. */
const WORD = /\s*[“（]?(?:\p{Script=Han}|[^\s\p{Script=Han}，。、：；！？”）]+)[，。、：；！？”）]*[.,]?|\s*\S/gu;

/** Splits text where a line may break. The characters of a Chinese word stay together. */
function wordsIn(text: string): string[] {
  const segments = /\p{Script=Han}/u.test(text)
    ? new Intl.Segmenter('zh', { granularity: 'word' }).segment(text)
    : null;
  const words: string[] = [];
  for (const { 0: word, index } of text.matchAll(WORD)) {
    if (segments === null || segments.containing(index)!.index === index) words.push(word);
    else words[words.length - 1] += word;
  }
  return words;
}

/** Wraps a label, because Mermaid cannot wrap Chinese, and escapes what Mermaid reads as syntax or markup. */
function label(text: string, columns = LABEL_COLUMNS): string {
  const lines = [''];
  const clauses = text
    .replaceAll('`', '')
    .replace(/\s+/g, ' ')
    .split(/(?<=[，；：。])(?!”)/);
  // A Chinese clause stays on one line if it fits.
  for (const word of clauses.flatMap((clause) => (widthOf(clause) <= columns ? clause : wordsIn(clause)))) {
    if (lines.at(-1) !== '' && widthOf(lines.at(-1) + word) > columns) lines.push(word.trimStart());
    else lines[lines.length - 1] += word;
  }
  return lines.map((line) => line.replace(/[#;<>&%$]/g, (sign) => `#${sign.charCodeAt(0)};`)).join('<br/>');
}

export function sequenceDiagram({ lanes, steps, held }: Narration): string {
  const stepLines = ({ from = 0, to, text, isFault, isDecisive }: NarratedStep, at: number): string[] => {
    const words = label(`${at + 1}. ${text}`);
    const line =
      to === undefined || to === from
        ? `Note over L${from}: ${words}`
        : `L${from}${isFault ? '-x' : '->>'}L${to}: ${words}`;
    return isDecisive ? [`rect ${MARK_COLORS[held ? 'fix' : 'failure']}`, `  ${line}`, 'end'] : [line];
  };
  const isUsed = (lane: number): boolean => steps.some(({ from = 0, to }) => from === lane || to === lane);
  const participants = lanes.flatMap((name, lane) => (isUsed(lane) ? `participant L${lane} as ${label(name)}` : []));
  return ['sequenceDiagram', ...participants, ...steps.flatMap(stepLines)].join('\n  ');
}

/** The numbered steps and the outcome. */
export function storySteps(story: Narration): string {
  const steps = story.steps.map(({ text, isDecisive }, at) => `${at + 1}. ${isDecisive ? `**${text}**` : text}`);
  const outcome = `${story.held ? '✔' : '✘'} **${story.outcome}**`;
  return `${steps.join('\n')}\n\n${outcome}`;
}

export function storyMarkdown(story: Narration): string {
  return `${storySteps(story)}\n\n${markdownFence(sequenceDiagram(story), 'mermaid')}`;
}
