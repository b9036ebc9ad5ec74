/** The report of a check: Markdown with a sequence diagram per violation, and the same as one offline HTML page. */
import { drawSequence } from '@mqlab/reports/charts/sequence.ts';
import { darkRules } from '@mqlab/reports/charts/theme.ts';
import { escapeXml, markdownCellCode, markdownCode, markdownFence, markdownText } from '@mqlab/reports/escape.ts';
import { withMark } from '@mqlab/reports/generated-files.ts';
import { markdownTable } from '@mqlab/reports/markdown-blocks.ts';
import { renderFragment } from '@mqlab/reports/page/markdown-page.ts';
import type { ServiceResult, Violation } from '../result.ts';
import {
  completed,
  effectColumns,
  effectRows,
  guideUrl,
  headline,
  limitsLine,
  retryLines,
  timeLine,
  unjudgedLines,
  violationLine,
} from './wording.ts';

const STYLE = `
body{font:16px/1.55 system-ui,sans-serif;max-width:62rem;margin:2rem auto;padding:0 1rem}
.scroll,.picture,pre{display:block;overflow-x:auto}
.picture svg{max-width:100%;height:auto}
table{border-collapse:collapse}
th,td{text-align:left;padding:.3rem .7rem;border-bottom:1px solid #8884}
pre{background:#8882;padding:.7rem;border-radius:4px}
@media (prefers-color-scheme:dark){${darkRules('.chart')}}`;

export function reportPaths(name: string): string[] {
  return [`${name}.md`, `${name}.html`];
}

/** Returns the content by relative path. */
export function reportFiles(given: ServiceResult, name: string): Map<string, string> {
  const result = completed(given);
  const charts = new Map(result.violations.map((each) => [chartPathOf(name, each, result), diagramOf(result, each)]));
  const markdown = markdownOf(result, name);
  const { html } = renderFragment({ id: name, markdown }, charts);
  return new Map([[`${name}.md`, withMark(markdown)], [`${name}.html`, pageOf(headline(result), html)], ...charts]);
}

function chartPathOf(name: string, violation: Violation, { violations }: ServiceResult): string {
  const at = violations.filter(({ kind }) => kind === violation.kind).indexOf(violation);
  return `${name}-${violation.kind}${at === 0 ? '' : `-${at + 1}`}.svg`;
}

function diagramOf(result: ServiceResult, violation: Violation): string {
  const names = new Set(violation.story.flatMap(({ from, to = '' }) => [from, to]));
  const rank = (name: string): number => (name === 'Kafka' || name === 'Caller' ? 0 : / \d+$/.test(name) ? 1 : 2);
  const lanes = [...names].filter((name) => name !== '').sort((a, b) => rank(a) - rank(b));
  return drawSequence(violationLine(result, violation), lanes, violation.story);
}

function markdownOf(result: ServiceResult, name: string): string {
  const { verdict, violations, runs, outOfReach, client, expect, ordered } = result;
  const columns = ['Fault', 'What happens', 'Result', 'Seconds'].map((each) => ({ name: each }));
  const rows = runs.map((run) => [
    markdownCellCode(run.fault),
    markdownText(run.description),
    markdownText(run.reason === undefined ? run.outcome : `${run.outcome}: ${run.reason}`),
    String(run.seconds),
  ]);
  const points = Object.entries(result.points).map((cells) => cells.map(markdownCellCode));
  const blocks = [
    `# ${verdict.toUpperCase()}: ${markdownText(headline(result))}`,
    [
      ...result.commands.map((command) => `- Command: ${markdownCode(command)}`),
      `- Guarantee: ${expect}${ordered ? ', in order per key' : ''}`,
      ...(client === null ? [] : [`- Client: ${markdownText(client)}`]),
      ...retryLines(result).map((text) => `- ${markdownText(text)}`),
      `- Limits: ${limitsLine(result)}`,
      ...result.discovered.map((text) => `- Found: ${markdownText(text)}`),
      `- Time: ${timeLine(result)}`,
    ].join('\n'),
    ...(result.effects.length === 0
      ? []
      : [
          markdownTable(
            effectColumns(result).map((each) => ({ name: each })),
            effectRows(result).map((row) => row.map(markdownText)),
          ),
        ]),
    ...unjudgedLines(result).map(([status, text]) => `**${status}.** ${markdownText(text)}`),
    ...violations.flatMap((violation) => [
      `## What happened${violations.length > 1 ? `: ${violation.kind}` : ''}`,
      `![Sequence diagram of the steps below](${chartPathOf(name, violation, result)})`,
      violation.story.map(({ text }, at) => `${at + 1}. ${markdownText(text)}`).join('\n'),
      ...(violation.log.length === 0
        ? []
        : ["The service's output at that time:", markdownFence(violation.log.join('\n'), 'text')]),
      `**Likely cause.** ${markdownText(violation.cause)}`,
      `**Fix.** ${markdownText(violation.fix)}`,
      `The [study guide](${guideUrl(violation)}) explains the background. Start it with \`npx mqlab report serve\`.`,
      'To run this fault again:',
      markdownFence(`npx mqlab check --replay ${violation.replay}`, 'sh'),
    ]),
    ...(result.warnings.length === 0
      ? []
      : [
          '## Warnings',
          result.warnings.map(({ kind, text, fix }) => `- **${kind}.** ${markdownText(`${text} ${fix}`)}`).join('\n'),
        ]),
    ...(points.length === 0 ? [] : ['## Requests', markdownTable([{ name: 'Point' }, { name: 'Request' }], points)]),
    ...(runs.length === 0 ? [] : ['## Faults', markdownTable(columns, rows)]),
    ...(outOfReach.length === 0
      ? []
      : ['## Not tried', outOfReach.map((text) => `- ${markdownText(text)}`).join('\n')]),
  ];
  return `${blocks.join('\n\n')}\n`;
}

function pageOf(title: string, body: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
<link rel="icon" href="data:,">
<title>${escapeXml(title)}</title>
<style>${STYLE}</style>
</head>
<body>
${body}</body>
</html>
`;
}
