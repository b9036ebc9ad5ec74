/**
 * Finds the rows of a workload that add up other rows, whatever their name or language.
 *
 * Three topics of 10, 10 and 20 MB/s add up too, and a skipped topic would make the cluster too small. So a row is
 * skipped only if it also does not look like the topics. Otherwise it counts, with a warning.
 */

import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { namesText } from '../../model/words.ts';
import { RATE_FIELDS, topicOf } from '../topic-fields.ts';
import { type Row, rowText } from './table.ts';

interface Totals {
  readonly topics: readonly Row[];
  readonly doubts: readonly Bilingual[];
}

interface Entry {
  readonly row: Row;
  /** The value of each of `MEASURES`, or 0. */
  readonly loads: readonly number[];
}

const MEASURES = [...RATE_FIELDS, 'peak'] as const;
const LEGAL_NAME = /^[\w.-]+$/;
const TOTAL_NAME = /^[\W_]*(all|overall|everything|cluster|(grand|sub)?[\W_]?tota+l[es]?|sum)([\W_]*topics)?[\W_]*$/i;
/** A total is rounded, or is the sum of values that are shown rounded. */
const ROUNDING = 0.02;
/** Between rows that all look like topics, only a closer match is worth a warning. */
const COINCIDENCE = 0.001;

function entryOf(row: Row): Entry {
  const loads = MEASURES.map((field) => {
    const text = row.fields[field];
    try {
      return text === undefined ? 0 : topicOf('', { [field]: text }, true).bytesPerSecond;
    } catch (error) {
      // The error is reported with its place if the row turns out to be a topic.
      if (error instanceof UsageError) return 0;
      throw error;
    }
  });
  return { row, loads };
}

/** The sums of some rows, and what they have in common. */
class Group {
  readonly sums = MEASURES.map(() => 0);
  readonly #filled = new Map<string, number>();
  size = 0;
  #illegalNames = 0;

  /** @param sign With -1, the row is removed. */
  add({ row, loads }: Entry, sign: 1 | -1 = 1): void {
    for (const [i, load] of loads.entries()) this.sums[i]! += sign * load;
    for (const field of Object.keys(row.fields)) this.#filled.set(field, (this.#filled.get(field) ?? 0) + sign);
    this.size += sign;
    if (!LEGAL_NAME.test(row.fields.name ?? '')) this.#illegalNames += sign;
  }

  /** Compares the first measure that both have. */
  addsUpTo({ loads }: Entry, tolerance: number): boolean {
    const at = loads.findIndex((load, i) => load > 0 && this.sums[i]! > load * 1e-9);
    return at >= 0 && Math.abs(this.sums[at]! / loads[at]! - 1) <= tolerance;
  }

  hasTotal(entry: Entry): boolean {
    const { fields } = entry.row;
    if (!this.addsUpTo(entry, ROUNDING)) return false;
    if (TOTAL_NAME.test(fields.name ?? '')) return true;
    if (this.size < 2 || LEGAL_NAME.test(fields.name ?? '')) return false;
    return this.#illegalNames === 0 || [...this.#filled].some(([field, n]) => n === this.size && !(field in fields));
  }
}

/** Returns the totals of the rows above them: of all, or of those since the last total. */
function totalsBelow(entries: readonly Entry[]): Entry[] {
  const above = new Group();
  let section = new Group();
  return entries.filter((entry) => {
    const isTotal = section.hasTotal(entry) || above.hasTotal(entry);
    if (isTotal) section = new Group();
    else for (const group of [above, section]) group.add(entry);
    return isTotal;
  });
}

const named = ({ place, line, fields: { name = '' } }: Row): Bilingual => rowText(line ?? place, name);

export function withoutTotals(rows: readonly Row[]): Totals {
  const entries = rows.map(entryOf).filter(({ loads }) => loads.some((load) => load > 0));
  const totals = new Set(totalsBelow(entries));
  const rest = entries.filter((entry) => !totals.has(entry));
  const others = new Group();
  for (const entry of rest) others.add(entry);
  const suspects: Row[] = [];
  for (const entry of rest) {
    others.add(entry, -1);
    if (others.hasTotal(entry)) {
      totals.add(entry);
      continue;
    }
    const tolerance = LEGAL_NAME.test(entry.row.fields.name ?? '') ? COINCIDENCE : ROUNDING;
    if (others.size > 1 && others.addsUpTo(entry, tolerance)) suspects.push(entry.row);
    others.add(entry);
  }
  const skipped = new Set([...totals].map(({ row }) => row));
  return {
    topics: rows.filter((row) => !skipped.has(row)),
    doubts: [...questionsOf(suspects), ...skippedNotes([...skipped])],
  };
}

/** Two suspects are equal topics beside negligible ones. */
function questionsOf([row, other]: readonly Row[]): Bilingual[] {
  if (row === undefined || other !== undefined) return [];
  return [
    en`Is ${named(row)} a total? Its load is the sum of the other rows. It counts as a topic. If it is a total, delete it, or the plan is for twice the load.`
      .zh`${named(row)}是合计行吗？它的负载等于其他行之和。目前按主题计入。如果是合计行请删掉，否则负载会算成两倍。`,
  ];
}

function skippedNotes(rows: readonly Row[]): Bilingual[] {
  if (rows.length === 0) return [];
  const names = namesText(rows.map(named));
  return [
    en`Skipped as a total, because its load is the sum of other rows: ${names}.`
      .zh`负载等于其他行之和，已当作合计行跳过：${names}。`,
  ];
}
