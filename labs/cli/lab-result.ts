/**
 * What `mqlab lab run` says of a lab that ran: which ways broke and how, which held, what is to be learnt from it, and where to read on.
 *
 * Invariant: pure. A way that was tried with several clients, in the simulator and on real processes, is one line; what came out otherwise than the lab expects
 * has a line of its own that says so.
 */

import { wrap } from '@mqlab/core/cli/kit/wrap.ts';
import type { LabRunData, Measurement, RunVerdict, VerdictRow } from '@mqlab/reports/run-data.ts';

/** What went wrong, for people. Names that stand here are the checkers'. */
const HARM: Readonly<Record<string, string>> = {
  'EFFECT-DUPLICATE': 'done twice',
  'EFFECT-LOSS': 'never done',
  CONSERVATION: 'gone without a trace',
  DUPLICATE: 'stored twice',
  'LOST-WRITE': 'acknowledged and lost',
  UNSEEN: 'never read',
  'KEY-ORDER': 'out of order',
  'COMMIT-SAFE': 'committed before it was done',
  'COMMIT-MONOTONIC': 'commits go back',
  OWNER: 'worked on by two at once',
  'ABORTED-READ': 'an aborted record was read',
  TORN: 'half a transaction was read',
  LIVENESS: 'stands still',
  'NONMONOTONIC-SEND': 'stored out of order',
  'INT-NONMONOTONIC-SEND': 'stored out of order',
  'NONMONOTONIC-POLL': 'read again',
  'POLL-SKIP': 'skipped',
};

const MARKS: Readonly<Record<RunVerdict, string>> = {
  violated: '✗ breaks',
  holds: '✓ holds ',
  'legal anomaly': '· legal ',
  inconclusive: '? open  ',
  measured: '· figure',
};

export function labResult(run: LabRunData): string {
  const claims = new Map(run.claims.map(({ id, text }) => [id, text]));
  const ways = Map.groupBy(run.verdicts, (row) => JSON.stringify(keyOf(row, claims)));
  const lines = [wrap(`${run.lab}: ${run.question}`), ''];
  for (const rows of ways.values()) lines.push(...wayLines(rows, titleOf(rows[0]!, claims)));
  return lines.join('\n');
}

function keyOf(row: VerdictRow, claims: ReadonlyMap<string, string>): readonly string[] {
  if (row.measurement === undefined) return [row.variant, titleOf(row, claims), row.verdict];
  const { outcome, found, detail } = row.measurement;
  return [row.claim, found, outcome === 'as expected' ? '' : detail];
}

const OUTCOME_SIGNS: Readonly<Record<Measurement['outcome'], string>> = {
  'as expected': '✓',
  differs: '✗',
  inconclusive: '?',
  skipped: '-',
};

/** The claim and its verdict. Anything but the expected verdict is followed by the measured values or the reason. */
function measurementLines(claim: string, title: string, measurement: Measurement): string[] {
  const { outcome, expected, found, basis, detail } = measurement;
  const indent = ' '.repeat(12);
  const result = outcome === 'skipped' ? 'skipped' : `${found} (${basis})`;
  const head = `  ${`${OUTCOME_SIGNS[outcome]} ${claim}`.padEnd(8)}  ${wrap(`${result}: ${title}`, indent).trimStart()}`;
  if (outcome === 'as expected') return [head];
  const lead = outcome === 'skipped' ? 'Reason' : `Expected ${expected.join(' or ')}. Result`;
  return [head, wrap(`${lead}: ${detail}`, indent)];
}

function titleOf(row: VerdictRow, claims: ReadonlyMap<string, string>): string {
  return row.scenario ?? claims.get(row.claim) ?? row.claim;
}

function wayLines(rows: readonly VerdictRow[], title: string): string[] {
  const { verdict, expected, claim, measurement } = rows[0]!;
  if (measurement !== undefined) return measurementLines(claim, title, measurement);
  const mark = MARKS[verdict];
  const harms = new Set(rows.flatMap((row) => row.findings ?? []).map((name) => HARM[name] ?? name.toLowerCase()));
  const runs = Math.max(...rows.map((row) => row.runs));
  const what =
    verdict === 'violated' ? [...harms].join(', ') : `in ${runs.toLocaleString('en')} ${runs === 1 ? 'run' : 'runs'}`;
  const text = what === '' ? title : `${title}: ${what}`;
  const surprise = verdict === expected ? [] : [wrap(`not what this lab expects: ${expected}`, ' '.repeat(13))];
  return [`  ${mark}  ${wrap(text, ' '.repeat(12)).trimStart()}`, ...surprise];
}

const ANSWER = /^#+ The 30-second answer\s+([\s\S]*?)\n\s*(?:\*\*Verdicts|#|>)/m;
const SENTENCE = /[^.!?]+(?:[.!?](?![\s)*_"]|$)[^.!?]*)*[.!?][)*_"]*/g;

/** The answer in two sentences, of a lab's page: how it begins, and what its author made bold. */
export function lessonOf(page: string): string | null {
  const answer = ANSWER.exec(page)?.[1]?.replace(/\s+/g, ' ').trim();
  if (answer === undefined) return null;
  const sentences = (answer.match(SENTENCE) ?? [answer]).map((each) => each.trim());
  const [first, ...rest] = sentences;
  const second = rest.toSorted((a, b) => boldIn(b) - boldIn(a))[0];
  return [first, second]
    .filter((each) => each !== undefined)
    .join(' ')
    .replace(/ \(\*\*\w+\*\*\)/g, '')
    .replace(/\*\*|`|(?<![A-Za-z0-9])_|_(?![A-Za-z0-9])|\\/g, '');
}

/** Characters of the longest bold part, verdicts left out. */
function boldIn(sentence: string): number {
  const parts = sentence.replace(/\(\*\*\w+\*\*/g, '').matchAll(/\*\*(.+?)\*\*/g);
  return Math.max(0, ...[...parts].map((part) => part[1]!.length));
}
