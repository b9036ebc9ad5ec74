/** The report files of a check: Markdown, an offline HTML page, and a sequence diagram per violation. */
import { drawSequence } from '@mqlab/reports/charts/sequence.ts';
import { withMark } from '@mqlab/reports/generated-files.ts';
import type { ServiceResult, Violation } from '../result.ts';
import { markdownOf } from './markdown.ts';
import { outlineOf } from './outline.ts';
import { pageOf } from './page.ts';
import { completed, headline, violationLine } from './wording.ts';

export function reportPaths(name: string): string[] {
  return [`${name}.md`, `${name}.html`];
}

/** Returns the content by relative path. */
export function reportFiles(given: ServiceResult, name: string): Map<string, string> {
  const result = completed(given);
  const charts = new Map(result.violations.map((each) => [chartPathOf(name, each, result), diagramOf(result, each)]));
  const blocks = outlineOf(result, [...charts.values()]);
  const title = `${result.verdict.toUpperCase()}: ${headline(result)}`;
  return new Map([[`${name}.md`, withMark(markdownOf(blocks))], [`${name}.html`, pageOf(title, blocks)], ...charts]);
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
