/**
 * Fills the placeholders of a template from run data. An inline placeholder becomes Markdown. A block placeholder must
 * be alone on its line and becomes a `Piece`, which is rendered as Markdown or as HTML.
 *
 * `runKinds` defines the placeholders that all templates have. Lab texts add theirs below, and questions add theirs in
 * `study/fill.ts`. An unknown name is reported together with the allowed names.
 */
import type { ChartSpec } from './chart-spec.ts';
import type { Diagram } from './charts/diagram.ts';
import { markdownText } from './escape.ts';
import { formatFigure, formatFigureFully, formatNumber, formatSpread } from './format.ts';
import { type Words, wordsOf } from './language/words.ts';
import { chartBlock, chartPath, codeBlock, tableBlock, verdictBox, witnessBlock } from './markdown-blocks.ts';
import type { CodeExcerpt, Figure, LabRunData, Table } from './run-data.ts';
import type { Narration } from './story/narrate.ts';
import { storyMarkdown } from './story/story-markdown.ts';
import type { StorySide } from './story/written-story.ts';
import {
  type Line,
  lintDigits,
  namesIn,
  parseTemplate,
  replacePlaceholders,
  type SectionName,
  TemplateError,
} from './template.ts';

export type Piece =
  | { readonly kind: 'text'; readonly markdown: string }
  | { readonly kind: 'story'; readonly side: StorySide; readonly narration: Narration }
  | { readonly kind: 'chart'; readonly lab: string; readonly name: string; readonly chart: ChartSpec }
  | {
      readonly kind: 'table';
      readonly lab: string;
      readonly name: string;
      readonly table: Table;
      readonly figures: LabRunData['figures'];
    }
  | { readonly kind: 'diagram'; readonly name: string; readonly diagram: Diagram }
  | { readonly kind: 'code'; readonly code: CodeExcerpt }
  /** The run has no result for the placeholder. */
  | { readonly kind: 'absent'; readonly why: string };

/** Placeholder resolvers by kind. A resolver throws `PlaceholderError` for a name that it cannot resolve. */
export type Kinds = {
  readonly inline: Readonly<Record<string, (name: string, form: string | undefined, isAlone: boolean) => string>>;
  readonly block: Readonly<Record<string, (name: string) => Piece>>;
};

/** Maps a name in a placeholder to a run and a name within it. `run` is undefined if the lab has not been run. */
export type Locate = (name: string) => { readonly lab: string; readonly name: string; readonly run?: LabRunData };

export class PlaceholderError extends Error {}

export function entryOf<T>(entries: Readonly<Record<string, T>> | undefined, kind: string, name: string): T {
  if (entries !== undefined && Object.hasOwn(entries, name)) return entries[name]!;
  throw new PlaceholderError(`no ${kind} named "${name}"; allowed: ${Object.keys(entries ?? {}).join(', ') || 'none'}`);
}

function claimsOf(run: LabRunData): Record<string, string> {
  return Object.fromEntries(run.claims.map(({ id, text }) => [id, text]));
}

const FIGURE_FORMS: Readonly<Record<string, (figure: Figure) => string>> = {
  full: formatFigureFully,
  spread: formatSpread,
  value: ({ value }) => formatNumber(value),
  percent: (ratio) => formatFigure({ ...ratio, value: Math.round(ratio.value * 100), unit: '%' }),
};

/** Wraps a block resolver, so that it yields a note if the lab has not been run. */
function runBlock(locate: Locate, words: Words, resolve: (run: LabRunData, name: string) => Piece) {
  return (reference: string): Piece => {
    const { lab, name, run } = locate(reference);
    return run === undefined ? { kind: 'absent', why: words.labNotRun(lab) } : resolve(run, name);
  };
}

/** @param round Rounds a measurement that is quoted in prose. */
export function runKinds(locate: Locate, words: Words, round = (figure: Figure): Figure => figure): Kinds {
  const inline =
    (resolve: (run: LabRunData, name: string, form: string | undefined) => string) =>
    (reference: string, form: string | undefined): string => {
      const { name, run } = locate(reference);
      return run === undefined ? '…' : resolve(run, name, form);
    };
  const isSkipped = (run: LabRunData, name: string): boolean => Object.hasOwn(run.notMeasured ?? {}, name);
  return {
    inline: {
      figure: inline((run, name, form) => {
        if (isSkipped(run, name)) return `(${words.notMeasured})`;
        const format = form === undefined ? formatFigure : entryOf(FIGURE_FORMS, 'form', form);
        return words.units(format(round(entryOf(run.figures, 'figure', name))));
      }),
      runs: inline((run, name) => {
        const runs: Record<string, number> = {};
        for (const row of run.verdicts) runs[row.claim] = (runs[row.claim] ?? 0) + row.runs;
        return formatNumber(entryOf(runs, 'verdict', name));
      }),
      version: inline((run, name) => markdownText(entryOf(run.versions, 'version', name))),
      setting: inline((run, name) => markdownText(entryOf(run.settings, 'setting', name))),
      given: (value) => {
        if (value === '') throw new PlaceholderError('the value is missing');
        return markdownText(value);
      },
    },
    block: {
      chart: runBlock(locate, words, (run, name) =>
        isSkipped(run, name)
          ? { kind: 'absent', why: words.labeled(words.capitalize(words.notMeasured), `${run.notMeasured![name]}.`) }
          : { kind: 'chart', lab: run.lab, name, chart: entryOf(run.charts, 'chart', name) },
      ),
      table: runBlock(locate, words, ({ lab, tables, figures }, name) => {
        return { kind: 'table', lab, name, table: entryOf(tables, 'table', name), figures };
      }),
      code: runBlock(locate, words, (run, name) => ({ kind: 'code', code: entryOf(run.code, 'code', name) })),
    },
  };
}

/** Fills the placeholders in `lines`. Consecutive lines of text become one piece. */
export function fillPlaceholders(lines: readonly Line[], { inline, block }: Kinds, problems: string[]): Piece[] {
  const pieces: Piece[] = [];
  let pending: string[] = [];
  const flush = (): void => {
    const markdown = pending.join('\n').trim();
    if (markdown !== '') pieces.push({ kind: 'text', markdown });
    pending = [];
  };
  for (const { number, text } of lines) {
    const isAlone = /^\{\{[^{}]*\}\}$/.test(text.trim());
    const resolve = (kind: string, name: string, form: string | undefined): string => {
      entryOf({ ...inline, ...block }, 'placeholder', kind);
      if (form !== undefined && kind !== 'figure') throw new PlaceholderError(`|${form} applies only to {{figure:…}}`);
      if (Object.hasOwn(inline, kind)) return inline[kind]!(name, form, isAlone);
      if (!isAlone) throw new PlaceholderError('a block placeholder must be alone on its line');
      flush();
      pieces.push(block[kind]!(name));
      return '';
    };
    const fill = (...placeholder: Parameters<typeof resolve>) => {
      try {
        return resolve(...placeholder);
      } catch (error) {
        if (error instanceof PlaceholderError) return { problem: error.message };
        throw error;
      }
    };
    // Filling may flush, which replaces `pending`.
    const filled = replacePlaceholders(text, number, fill, problems);
    pending.push(filled);
  }
  flush();
  return pieces;
}

export function pieceMarkdown(piece: Piece): string {
  switch (piece.kind) {
    case 'text':
      return piece.markdown;
    case 'absent':
      return `*${markdownText(piece.why)}*`;
    case 'story':
      return storyMarkdown(piece.narration);
    case 'diagram':
      return `![${markdownText(piece.diagram.title)}](${chartPath('diagram', piece.name)})`;
    case 'chart':
      return chartBlock(piece.lab, piece.name, piece.chart);
    case 'table':
      return tableBlock(piece.table, piece.figures);
    case 'code':
      return codeBlock(piece.code);
  }
}

/** The placeholders of a lab's text. Names refer to the lab's own run. */
function labKinds(run: LabRunData): Kinds {
  const words = wordsOf('en');
  const { inline, block } = runKinds((name) => ({ lab: run.lab, name, run }), words);
  return {
    inline: {
      ...inline,
      claim: (id) => markdownText(entryOf(claimsOf(run), 'claim', id)),
      verdict: (id, _form, isAlone) => {
        entryOf(claimsOf(run), 'claim', id);
        const row = run.verdicts.find(({ claim }) => claim === id);
        // The claim does not apply to the targets of this run.
        if (row === undefined) return '**not tested in this run**';
        return isAlone ? verdictBox(run, id) : `**${row.claimVerdict}**`;
      },
    },
    block: {
      ...block,
      witness: (name) =>
        run.witnessesAbsent?.includes(name)
          ? { kind: 'absent', why: words.noCounterexample }
          : { kind: 'text', markdown: witnessBlock(run.lab, name, entryOf(run.witnesses, 'witness', name)) },
    },
  };
}

function fillLabText(run: LabRunData, text: string, problems: string[]): Map<SectionName, string> {
  const sections = [...parseTemplate(text, problems).values()];
  lintDigits(text, problems);
  const fill = (lines: readonly Line[]) => fillPlaceholders(lines, labKinds(run), problems).map(pieceMarkdown);
  return new Map(sections.map(({ name, lines }) => [name, fill(lines).join('\n\n')]));
}

/** Checks a lab's text against a run. Returns one line per problem. */
export function templateProblems(run: LabRunData, text: string): string[] {
  const problems: string[] = [];
  fillLabText(run, text, problems);
  return problems;
}

/**
 * Fills a lab's text from a run.
 *
 * @returns The Markdown of each section, and the placeholders that the text uses, such as `chart:drain`.
 * @throws TemplateError with all problems of the text.
 */
export function fillTemplate(
  run: LabRunData,
  text: string,
  origin: string,
): { readonly sections: ReadonlyMap<SectionName, string>; readonly placed: ReadonlySet<string> } {
  const problems: string[] = [];
  const sections = fillLabText(run, text, problems);
  if (problems.length > 0) throw new TemplateError(origin, problems);
  return { sections, placed: new Set(namesIn(text)) };
}
