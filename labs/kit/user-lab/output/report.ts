/** The Markdown report of a user's lab, and the timelines of its failures. Pure. */
import { basename } from 'node:path';
import type { TimelineEvent } from '@mqlab/reports/chart-spec.ts';
import { drawTimeline } from '@mqlab/reports/charts/timeline.ts';
import { diffBlock } from '@mqlab/reports/code-diff.ts';
import { markdownCode, markdownFence, markdownText } from '@mqlab/reports/escape.ts';
import { withMark } from '@mqlab/reports/generated-files.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { markdownTable } from '@mqlab/reports/markdown-blocks.ts';
import { faultsOf, type Setup } from '../file/definition.ts';
import type { Side } from '../file/variants.ts';
import { differingCode } from './code.ts';
import type { Step } from './relevance.ts';
import { closingLines, detailOf, failuresOf, storyHeading, type UserLabResult, verdictRows } from './result.ts';
import { shortStory, storyLines } from './story.ts';
import { USER_LAB_WORDS } from './words.ts';

/** Relative to the report directory. */
export function reportPaths(
  { program, sides }: Setup,
  language: Language,
): { readonly report: string; readonly timelines: Readonly<Record<Side, string>> } {
  const base = `my-labs/${basename(program.path)}${language === 'en' ? '' : `.${language}`}`;
  return { report: `${base}.md`, timelines: Object.fromEntries(sides.map((side) => [side, `${base}.${side}.svg`])) };
}

/** @param commands The command of this run, followed by those to try next. */
export function reportFiles(
  result: UserLabResult,
  commands: readonly string[],
  language: Language,
): Map<string, string> {
  const { setup } = result;
  const { report, timelines } = reportPaths(setup, language);
  const charts = failuresOf(result).map((failure) => {
    const { side, shown } = failure;
    const title = storyHeading(setup, failure, language).slice(0, -1);
    const timeline = timelineOf(shortStory(shown, language), detailOf(setup, failure, language));
    return [timelines[side]!, drawTimeline({ type: 'timeline', title, source: shown.version, ...timeline })] as const;
  });
  return new Map([...charts, [report, withMark(reportText(result, commands, language, timelines))]]);
}

/** @param timelines Their paths. Without them, the report needs no other file. */
export function reportText(
  result: UserLabResult,
  [command, ...next]: readonly string[],
  language: Language,
  timelines?: Readonly<Record<Side, string>>,
): string {
  const words = USER_LAB_WORDS[language];
  const { setup } = result;
  const stories = failuresOf(result).flatMap((failure) => [
    `## ${storyHeading(setup, failure, language).slice(0, -1)}`,
    markdownFence(storyLines(shortStory(failure.shown, language)).join('\n'), 'text'),
    `**${markdownText(detailOf(setup, failure, language))}**`,
    markdownText(words.legend),
    ...(timelines ? [`![${words.timeline}](<${encodeURIComponent(basename(timelines[failure.side]!))}>)`] : []),
    words.replay,
    markdownFence(failure.replay, 'sh'),
  ]);
  const [bug, fix] = differingCode(setup);
  const blocks = [
    `# ${markdownText(result.title)}`,
    markdownTable(
      words.columns.map((name) => ({ name })),
      verdictRows(result, language).map((row) => row.map(markdownText)),
    ),
    ...closingLines(result, language).map(markdownText),
    ...stories,
    ...(bug === undefined ? [] : [`## ${words.diff}`, diffBlock(bug, fix!)]),
    `## ${words.method}`,
    markdownCode(command!),
    words.methodText(
      Math.max(...setup.sides.map((side) => setup.applications[side]!.records.length)),
      faultsOf(setup).join(', ') || '–',
    ),
    words.replay,
    markdownFence(
      result.results.map(({ side, target, replay }) => `# ${side}, ${words.targets[target]}\n${replay}`).join('\n'),
      'sh',
    ),
    `## ${words.next}`,
    markdownFence(next.join('\n'), 'sh'),
  ];
  return `${blocks.join('\n\n')}\n`;
}

export function timelineOf(steps: readonly Step[], finding: string): { processes: string[]; events: TimelineEvent[] } {
  const events = steps.map(eventOf);
  events.push({ process: 'end', timeMs: steps.at(-1)?.time ?? 0, kind: 'violation', label: finding });
  return { processes: [...new Set(events.map(({ process }) => process))], events };
}

function eventOf({ type, call, process, time, text }: Step): TimelineEvent {
  const event = { process, timeMs: time, label: text };
  if (call !== undefined && call.outcome !== 'ok') return { ...event, kind: call.outcome };
  if (type === 'fault' || type === 'commit' || type === 'effect') return { ...event, kind: type };
  return { ...event, kind: call === undefined || type === 'crash' || type === 'final-read' ? 'note' : 'ok' };
}
