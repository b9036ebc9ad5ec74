/**
 * The parts of a lab's report, and the layout for a lab that has a text template. The labs in the catalog have none, and
 * `render-evidence.ts` renders them. Run data of earlier releases has one.
 *
 * Results that a template does not place are still included. Counterexamples go to section 3, and other charts and
 * tables go to the appendix.
 */
import { markdownCellCode, markdownCode, markdownProse, markdownText } from './escape.ts';
import {
  formatChange,
  formatFigure,
  formatFigureFully,
  formatInstant,
  formatNumber,
  formatQuantity,
  formatSpread,
} from './format.ts';
import { type ReportWords, reportWords } from './language/report-words.ts';
import {
  alsoSeenLine,
  chartBlock,
  claimSummary,
  exercisedText,
  groupsOf,
  markdownTable,
  repeatedWitnesses,
  runVerdictText,
  tableBlock,
  verdictBox,
  witnessBlock,
} from './markdown-blocks.ts';
import { fillTemplate } from './placeholders.ts';
import type { Figure, LabRunData, RunData } from './run-data.ts';
import { systemsText } from './systems.ts';
import type { SectionName } from './template.ts';

export type LabText = { readonly template: string; readonly origin: string };

export function renderLab(run: LabRunData, text: LabText): string {
  const { sections, placed } = fillTemplate(run, text.template, text.origin);
  const prose = (name: SectionName) => sections.get(name) ?? '';
  const parts: string[] = [
    `# ${markdownText(run.title)}`,
    '## 1 The question',
    `> ${markdownText(run.question)}`,
    '### The 30-second answer',
    prose('short-answer'),
    summaryLine(run),
    '### The three-minute answer',
    prose('long-answer'),
    '## 2 Verdicts',
    prose('verdicts'),
    ...judgedClaims(run).map((claim) => verdictBox(run, claim)),
    '## 3 The minimal counterexample',
    prose('counterexample'),
    ...counterexamples(run, reportWords.en, placed),
    '## 4 Root cause',
    prose('why'),
    '## 5 The fix',
    prose('fix'),
    fixTable(run),
    '## 6 What the fix does not fix',
    prose('not-fixed'),
    '## 7 Cost of the fix',
    prose('price'),
    priceTable(run),
    '## 8 Follow-up questions',
    prose('follow-ups'),
    '## 9 Appendix',
    prose('appendix'),
    clientTables(run),
    ...unplacedBlocks(run, placed),
    ...environment(run),
    figureTable(run.figures),
    limits(run.limits),
    history(run),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** Claims with a verdict, in the order of `claims`. */
export function judgedClaims(run: LabRunData): string[] {
  const judged = new Set(run.verdicts.map((row) => row.claim));
  return run.claims.map((claim) => claim.id).filter((id) => judged.has(id));
}

function summaryLine(run: LabRunData): string {
  const words = judgedClaims(run).map((id) => {
    return `${id} ${claimSummary(run.verdicts.filter((row) => row.claim === id))}`;
  });
  return words.length === 0 ? '' : `**Verdicts:** ${words.join(' · ')}`;
}

/** @param placed The placeholders that a template has used. */
function counterexamples(run: LabRunData, words: ReportWords, placed: ReadonlySet<string> = new Set()): string[] {
  const names = Object.keys(run.witnesses);
  if (names.length === 0) return [words.noCounterexample];
  const repeated = repeatedWitnesses(run.witnesses);
  const again = (name: string): string =>
    [...repeated]
      .filter(([, of]) => of === name)
      .map(([other]) => alsoSeenLine(run.witnesses[other]!, words))
      .join('\n');
  const blocks = names
    .filter((name) => !placed.has(`witness:${name}`) && !repeated.has(name))
    .flatMap((name) => [witnessBlock(run.lab, name, run.witnesses[name]!, words), again(name)]);
  // Counterexamples that the template placed may also have repeats.
  const placedAgain = names.filter((name) => placed.has(`witness:${name}`)).map(again);
  return [...blocks, ...placedAgain].filter((block) => block !== '');
}

function fixTable(run: LabRunData): string {
  const rows = run.verdicts.filter((row) => row.variant === 'after' && row.measurement === undefined);
  if (rows.length === 0) return '';
  const table = markdownTable(
    [
      { name: 'Claim' },
      { name: 'Target' },
      { name: 'Client' },
      { name: 'With the fix' },
      { name: 'Runs', align: 'right' },
      { name: 'Seed' },
      { name: 'Situations exercised (number of runs)' },
    ],
    rows.map((row) => [
      row.claim,
      markdownText(row.target),
      markdownText(row.client),
      runVerdictText(row.verdict),
      formatNumber(row.runs),
      markdownCellCode(row.seed),
      exercisedText(row),
    ]),
  );
  return `**Results with the fix, for the failing plans and for random plans**\n\n${table}`;
}

/** Whether the ranges of two measurements overlap. */
function overlap(a: Figure, b: Figure): boolean {
  const [low, high] = [Math.max(a.min ?? a.value, b.min ?? b.value), Math.min(a.max ?? a.value, b.max ?? b.value)];
  return a.unit === b.unit && a.min !== undefined && b.min !== undefined && low <= high;
}

export function priceTable(run: LabRunData, words: ReportWords = reportWords.en): string {
  const rows = run.price ?? [];
  if (rows.length === 0) return '';
  const side = (figure: Figure) => `${formatFigure(figure)} ${formatSpread(figure)}`.trim();
  return markdownTable(
    words.costColumns.map((name, index) => ({ name, align: index === 0 ? 'left' : 'right' })),
    rows.map((row) => {
      const before = run.figures[row.before];
      const after = run.figures[row.after];
      if (before === undefined || after === undefined)
        throw new Error('A cost row refers to an unknown measurement: the run data was not validated');
      const change = overlap(before, after) ? words.withinNoise : formatChange(before, after);
      return [markdownText(row.metric), side(before), side(after), change];
    }),
  );
}

/** The settings and the environment of a run, and the measurements that the rest of its report does not show. */
export function appendix(run: LabRunData): string[] {
  return [otherMeasurements(run), clientTables(run), ...environment(run)];
}

/** Values with the same origin share a line. */
function otherMeasurements({ figures, tables, price = [], summary }: LabRunData): string {
  const cells = Object.values(tables).flatMap(({ rows }) => rows.flat());
  const shown = new Set([
    ...cells.flatMap((cell) => (typeof cell === 'object' && cell !== null && 'figure' in cell ? cell.figure : [])),
    ...price.flatMap(({ before, after }) => [before, after]),
    ...(summary?.en.quoted ?? []),
  ]);
  const others = Object.entries(figures).filter(
    ([name, { label }]) => !shown.has(name) && (label === 'measured' || label === 'recorded'),
  );
  const lines = groupsOf(others, ([, figure]) => originOf(figure)).map((same) => {
    const values = same.map(
      ([name, figure]) => `${markdownCode(name)} ${formatFigureFully({ ...figure, label: 'measured' })}`,
    );
    return `- ${values.join(', ')}: ${originOf(same[0]![1])}`;
  });
  return lines.length === 0 ? '' : `### Other measurements\n\n${lines.join('\n')}`;
}

function originOf({ label, systems, source = '' }: Figure): string {
  const parts = [source.startsWith(label) ? '' : label, systemsText(systems, 'en'), source];
  return markdownProse(parts.filter((part) => part !== '').join('; '));
}

/** Clients with the same settings share a table. */
function clientTables({ clients = [] }: LabRunData): string {
  const blocks = groupsOf(clients, ({ settings }) => JSON.stringify(settings)).map((same) =>
    markdownTable(
      [{ name: 'Setting' }, { name: markdownText(same.map(({ name, version }) => `${name} ${version}`).join(', ')) }],
      Object.entries(same[0]!.settings).map(([key, value]) => [markdownCellCode(key), markdownProse(value) || '–']),
    ),
  );
  return blocks.length === 0 ? '' : ['### Client settings', ...blocks].join('\n\n');
}

function unplacedBlocks(run: LabRunData, placed: ReadonlySet<string>): string[] {
  const charts = Object.entries(run.charts).filter(([name]) => !placed.has(`chart:${name}`));
  const tables = Object.entries(run.tables).filter(([name]) => !placed.has(`table:${name}`));
  const blocks = [
    ...charts.map(([name, chart]) => chartBlock(run.lab, name, chart)),
    ...tables.map(([, table]) => tableBlock(table, run.figures)),
  ];
  return blocks.length === 0 ? [] : ['### Other results', ...blocks];
}

/** The table of the machine, versions and settings. Benchmark reports also use it. */
export function environment(run: RunData): string[] {
  const machine = run.machine;
  const durationName = 'bench' in run ? 'Duration' : 'Time in searches and measurements';
  const rows: [string, string][] = [
    ['Started', formatInstant(run.startedAt)],
    ...(run.durationMs === undefined ? [] : [[durationName, formatQuantity(run.durationMs, 'ms')] as [string, string]]),
    ['CPU', `${markdownText(machine.cpu)}, ${formatNumber(machine.cores)} cores`],
    ['Memory', formatQuantity(machine.memoryBytes, 'bytes')],
    ['Operating system', markdownText(machine.kernel)],
    ['Node.js', markdownText(machine.node)],
    ...(machine.missingAddons === undefined
      ? []
      : [['Native addons that did not load', markdownText(machine.missingAddons.join(', '))] as [string, string]]),
    ...Object.entries(run.versions).map(([name, version]): [string, string] => [
      markdownText(name),
      markdownText(version),
    ]),
    ...Object.entries(run.settings).map(([name, value]): [string, string] => [
      markdownCellCode(name),
      markdownCellCode(value),
    ]),
  ];
  return ['### Environment', markdownTable([{ name: 'Property' }, { name: 'Value' }], rows)];
}

export function figureTable(figures: Readonly<Record<string, Figure>>): string {
  const entries = Object.entries(figures);
  if (entries.length === 0) return '';
  const table = markdownTable(
    [{ name: 'Name' }, { name: 'Value', align: 'right' }, { name: 'Basis' }],
    entries.map(([name, figure]) => [
      markdownCellCode(name),
      formatFigureFully({ ...figure, label: 'measured' }),
      originOf(figure),
    ]),
  );
  return `### All measurements\n\n${table}`;
}

export function limits(sentences: readonly string[], words: ReportWords = reportWords.en): string {
  if (sentences.length === 0) return '';
  return `### ${words.limits}\n\n${sentences.map((sentence) => `- ${markdownProse(sentence)}`).join('\n')}`;
}

function history(run: LabRunData): string {
  const hashes = [...new Set(run.verdicts.map((row) => row.historyHash).filter((hash) => hash !== ''))];
  const hashLine = hashes.length === 0 ? '' : `History hashes: ${hashes.map(markdownCode).join(', ')}`;
  const excerpt = run.history;
  if (excerpt === undefined) return hashLine === '' ? '' : `### History\n\n${hashLine}`;
  const table = markdownTable(
    [{ name: 'ms', align: 'right' }, { name: 'Process' }, { name: 'Type' }, { name: 'Operation' }, { name: 'Value' }],
    excerpt.operations.map((operation) => [
      formatNumber(operation.timeMs),
      markdownText(operation.process),
      operation.type,
      markdownText(operation.operation),
      markdownCellCode(operation.value),
    ]),
  );
  const shown = `${formatNumber(excerpt.operations.length)} of ${formatNumber(excerpt.total)} operations. ${markdownText(excerpt.note)}`;
  return ['### History', hashLine, shown, table].filter((part) => part !== '').join('\n\n');
}
