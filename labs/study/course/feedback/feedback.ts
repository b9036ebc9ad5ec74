/** A failure as data for `--json`, and as text for a terminal. */

import { numbered, paragraph, terminalWidth } from '@mqlab/core/cli/kit/layout.ts';
import { visible } from '@mqlab/core/support/visible.ts';
import type { StoryLine } from '../../../check/service/result.ts';
import { diagramLines } from '../../exercises/diagram.ts';
import type { Lang } from '../../exercises/text.ts';
import type { Failure } from '../grade/run.ts';
import { ProgramFailure } from '../host/failure.ts';
import { SINCE } from '../host/stages.ts';
import { NODES } from '../plans/plan.ts';
import { tokenOf } from '../plans/token.ts';
import { totalsOf } from './cost-view.ts';
import { diskLines, sizeLines } from './disk-view.ts';
import { findingWords } from './finding-words.ts';
import { isFault, type Story, storyOf } from './story.ts';
import { CLIENTS, DISK, tell } from './story-words.ts';
import { COURSE_WORDS } from './words.ts';

interface FailureSummary {
  readonly stage: number;
  readonly kind: Failure['kind'];
  readonly message: string;
  readonly story: readonly string[];
  readonly replay: string;
}

const STDERR_LINES_SHOWN = 24;
const STDERR_LINE_CHARACTERS = 200;
const DISKS_SHOWN = 2;

export function summaryOf(failure: Failure, lang: Lang): FailureSummary {
  const { kind, plan } = failure;
  const story =
    totalsOf(failure)?.map((each) => each[lang]) ?? linesOf(storyOf(failure), lang, plan.stage).map(({ text }) => text);
  return { stage: plan.stage, kind, message: messageOf(failure, lang), story, replay: tokenOf(plan) };
}

/** Returns blocks of lines. */
export function feedbackOf(failure: Failure, lang: Lang): string[] {
  const words = COURSE_WORDS[lang];
  const isCluster = failure.plan.stage >= SINCE.replication;
  const totals = totalsOf(failure);
  const story = totals === undefined ? storyOf(failure) : [];
  const lines = linesOf(story, lang, failure.plan.stage);
  const lanes = isCluster ? [words.clients, ...NODES] : [words.clients, NODES[0], words.disk];
  const disks = story.flatMap((step, at) =>
    typeof step !== 'number' && 'disk' in step
      ? [words.diskAfter(step.node, at + 1), ...diskLines(step.disk, words)].join('\n')
      : [],
  );
  const stderr = failure.stderr
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '')
    .slice(-STDERR_LINES_SHOWN);
  const blocks = [
    paragraph(messageOf(failure, lang)),
    totals?.map((each) => paragraph(each[lang], '  ')).join('\n') ?? numbered(lines.map(({ text }) => text)),
    lines.length > 2 ? diagramLines(lanes, lines, terminalWidth()).join('\n') : '',
    ...disks.slice(-DISKS_SHOWN),
    failure.disk === undefined ? '' : [words.diskNow, ...sizeLines(failure.disk, words)].join('\n'),
    stderr.length > 0
      ? [words.stderr, ...stderr.map((line) => `  | ${visible(line.slice(0, STDERR_LINE_CHARACTERS))}`)].join('\n')
      : '',
  ];
  return blocks.filter((block) => block !== '');
}

function messageOf({ reason }: Failure, lang: Lang): string {
  return reason instanceof ProgramFailure ? reason.explain(lang) : findingWords(reason)[lang];
}

/** In a cluster's diagram, a disk has no lane of its own. */
function linesOf(story: Story, lang: Lang, stage: number): StoryLine[] {
  const isCluster = stage >= SINCE.replication;
  const words = COURSE_WORDS[lang];
  return story.map((step) => {
    if (typeof step === 'number') return { text: words.omitted(step), from: '', label: '...', isFault: false };
    const { from, to = from, label, [lang]: text } = tell(step, stage >= SINCE.partitions && !isCluster);
    const laneOf = (name: string): string =>
      ({ [CLIENTS]: words.clients, [DISK]: isCluster ? from : words.disk })[name] ?? name;
    return {
      text,
      from: laneOf(from),
      to: laneOf(to),
      label: typeof label === 'string' ? label : label[lang],
      isFault: isFault(step),
    };
  });
}
