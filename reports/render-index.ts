/**
 * Renders the index: every tested claim with its verdict and replay command, then the list of reports.
 *
 * A claim that two labs tested has one row per lab. If they disagree, the summary shows the verdict of each.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { markdownCellCode, markdownText } from './escape.ts';
import { formatNumber } from './format.ts';
import { claimSummary, claimVerdictText, evidenceFile, markdownTable, reportFile } from './markdown-blocks.ts';
import { benchReportName } from './render-bench.ts';
import { judgedClaims } from './render-lab.ts';
import type { BenchRunData, ClaimText, ClaimVerdict, LabRunData, VerdictRow } from './run-data.ts';
import { systemsOfClaim, systemsText } from './systems.ts';

type Judged = { readonly claim: ClaimText; readonly run: LabRunData; readonly rows: readonly VerdictRow[] };

const claimTextLengthMax = 120;

function shortClaimText(text: string): string {
  if (text.length <= claimTextLengthMax) return text;
  const start = text.slice(0, claimTextLengthMax);
  return `${start.slice(0, Math.max(start.lastIndexOf(' '), claimTextLengthMax - 20)).replace(/[\s,;:.]+$/, '')} …`;
}

export function renderIndex(labs: readonly LabRunData[], benches: readonly BenchRunData[]): string {
  const judged = labs.flatMap((run) =>
    judgedClaims(run).map((id): Judged => {
      const claim = run.claims.find((entry) => entry.id === id);
      if (claim === undefined) throw new Error(`no claim ${id}: the run data was not validated`);
      return { claim, run, rows: run.verdicts.filter((row) => row.claim === id) };
    }),
  );
  const parts = [
    '# Claims and verdicts',
    'Each verdict comes from a run, which the listed command replays. A verdict is evidence within its stated scope, not proof. An id such as C70 identifies a claim in the reports and in `--json`.',
    summary(judged),
    ...groups(judged).flatMap(([group, entries]) => [`## ${markdownText(group)}`, claimTable(entries)]),
    labs.length === 0 ? '' : '## Lab reports',
    labs.map((run) => `- [${markdownText(run.title)}](${run.lab}.md): ${markdownText(run.question)}`).join('\n'),
    benches.length === 0 ? '' : '## Benchmarks',
    benches.map((run) => `- [${markdownText(run.title)}](${benchReportName(run)}.md)`).join('\n'),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** The page adds this list to the index, which has only the verdicts of local runs. */
export function recordingsList(recordings: readonly LabRunData[]): string {
  const items = recordings.map(({ lab, title }) => `- [${markdownText(title)}](${evidenceFile(lab, 'en')})`);
  return items.length === 0 ? '' : `\n## Verdicts of the recorded runs\n\n${items.join('\n')}\n`;
}

function summary(judged: readonly Judged[]): string {
  if (judged.length === 0) return 'No lab has been run in this directory yet.';
  const order: ClaimVerdict[] = [
    'confirmed',
    'refuted',
    'conditional',
    'outdated',
    'not measurable here',
    'inconclusive',
  ];
  const verdictsOf = (id: string): Set<ClaimVerdict> =>
    new Set(judged.filter(({ claim }) => claim.id === id).flatMap(({ rows }) => rows.map((row) => row.claimVerdict)));
  const isDisputed = (id: string): boolean => verdictsOf(id).size > 1;
  const ids = [...new Set(judged.map(({ claim }) => claim.id))].sort(byNumber);
  const rows = order.flatMap((verdict) => {
    const having = ids.filter((id) => verdictsOf(id).has(verdict));
    if (having.length === 0) return [];
    const words = having.map((id) => (isDisputed(id) ? `${id} (${labsSaying(judged, id, verdict)})` : id));
    return [[claimVerdictText(verdict), formatNumber(having.length), words.join(', ')]];
  });
  const table = markdownTable([{ name: 'Verdict' }, { name: 'Claims', align: 'right' }, { name: 'Ids' }], rows);
  const disputed = ids.filter(isDisputed);
  if (disputed.length === 0) return table;
  return `${table}\n\nLabs differ on ${disputed.join(', ')} because their scopes differ. Such a claim is counted under each of its verdicts.`;
}

/** Links to the labs that gave the claim this verdict. */
function labsSaying(judged: readonly Judged[], id: string, verdict: ClaimVerdict): string {
  return judged
    .filter(({ claim, rows }) => claim.id === id && rows.some((row) => row.claimVerdict === verdict))
    .map(({ run }) => evidenceLink(run))
    .join(', ');
}

/** A run with a text template has one report. */
function evidenceLink({ lab, text }: LabRunData): string {
  return `[${lab}](${(Object.keys(text).length === 0 ? evidenceFile : reportFile)(lab, 'en')})`;
}

/** Compares names by the numbers in them, so that C21 precedes C100. */
const byNumber = new Intl.Collator('en', { numeric: true }).compare;

/** Groups are ordered by their numbers, and entries by id. */
function groups(judged: readonly Judged[]): [string, Judged[]][] {
  const sorted = judged.toSorted(({ claim: a }, { claim: b }) => byNumber(a.group, b.group) || byNumber(a.id, b.id));
  return [...groupBy(sorted, ({ claim }) => claim.group)];
}

function claimTable(entries: readonly Judged[]): string {
  return markdownTable(
    [
      { name: 'Id' },
      { name: 'Verdict' },
      { name: 'Claim' },
      { name: 'Tested on' },
      { name: 'Lab' },
      { name: 'Runs', align: 'right' },
      { name: 'Command' },
    ],
    entries.map(({ claim, run, rows }) => {
      const representative = rows.find((row) => row.verdict === 'violated') ?? rows[0];
      if (representative === undefined) throw new Error(`no verdict on ${claim.id}`);
      return [
        claim.id,
        claimSummary(rows),
        markdownText(shortClaimText(claim.text)),
        markdownText(systemsText(systemsOfClaim(run, claim.id), 'en') || representative.version),
        evidenceLink(run),
        formatNumber(rows.reduce((sum, row) => sum + row.runs, 0)),
        markdownCellCode(representative.replay),
      ];
    }),
  );
}
