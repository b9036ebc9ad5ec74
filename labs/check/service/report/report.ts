/** The report files of a check: Markdown, an offline HTML page, and a sequence diagram per violation. */

import { drawSequence } from '@mqlab/reports/charts/sequence.ts';
import { withMark } from '@mqlab/reports/generated-files.ts';
import type { ServiceResult, Violation } from '../result.ts';
import { lanesOf } from './lanes.ts';
import { markdownOf } from './markdown.ts';
import { outlineOf } from './outline.ts';
import { pageOf } from './page.ts';
import { headline, violationLine } from './wording.ts';

export function reportPaths(name: string): string[] {
  return [`${name}.md`, `${name}.html`];
}

/** Returns the content by relative path. */
export function reportFiles(result: ServiceResult, name: string): Map<string, string> {
  const charts = new Map(result.violations.map((each) => [chartPathOf(name, each, result), diagramOf(result, each)]));
  const blocks = outlineOf(result, [...charts.values()]);
  const title = `${result.verdict.toUpperCase()}: ${headline(result)}`;
  // Without a violation, the whole report is in English.
  const page = pageOf(title, blocks, result.violations.length > 0 ? result.lang : 'en');
  return new Map([[`${name}.md`, withMark(markdownOf(blocks))], [`${name}.html`, page], ...charts]);
}

function chartPathOf(name: string, violation: Violation, { violations }: ServiceResult): string {
  const at = violations.filter(({ kind }) => kind === violation.kind).indexOf(violation);
  return `${name}-${violation.kind}${at === 0 ? '' : `-${at + 1}`}.svg`;
}

function diagramOf(result: ServiceResult, violation: Violation): string {
  return drawSequence(violationLine(result, violation), lanesOf(violation.story, result.lang), violation.story);
}
