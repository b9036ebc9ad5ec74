/** What the service writes and mqlab does not judge, each with its reason. */

import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { withoutColumns } from '../judge/columns.ts';
import type { UnjudgedWrite } from '../result.ts';
import { ONLY_UNDER_FAULTS } from '../stores/audit.ts';
import { type Masked, UNSTEADY } from '../stores/effect.ts';
import type { EffectSource } from './effect-source.ts';
import { names } from './expectations.ts';
import type { Total } from './totals.ts';

export const IGNORED = 'left out by --ignore';
export const MORE_DATA =
  'If a stock or a quota has run out, raise it with --seed COMMAND, so that it lasts for 20,000 messages.';
const TASK_STATE = 'the framework records the state of its tasks there';
const NAMES_SHOWN_MAX = 12;

/** An effect that is read with the others, so that the history has it. */
export interface SetAside {
  readonly effect: EffectSource | Total;
  /** `--expect` would judge it: with its exact name, which overrules a guess, or with any pattern that matches it. */
  readonly judgedIf?: 'named' | 'matched';
  /** A collection that is set aside as a whole. Naming one of its effects judges all of them. */
  readonly group?: string;
}

export function gapOf(rows: readonly UnjudgedWrite[]): string | null {
  const all = rows.filter(({ status }) => status === 'unaccounted').map(({ name }) => name);
  if (all.length === 0) return null;
  const shown = all.slice(0, NAMES_SHOWN_MAX);
  const more = all.length > shown.length ? ` and ${all.length - shown.length} more` : '';
  const flags = shown.map((name) => `--ignore ${shellQuoted(name)}`).join(' ');
  if (rows.some(({ reason }) => reason === UNSTEADY))
    return `The writes to ${withoutColumns(shown).join(', ')}${more} changed during the check, even without a fault, so mqlab cannot judge them. ${MORE_DATA} If a job or a time window changes them, turn that off for the check.`;
  return `The service writes to ${shown.join(', ')}${more}, which mqlab cannot judge. If a lost or duplicated write there does no harm, add ${flags}.`;
}

export class Accounts {
  /** The tables, indices and key patterns that got the dead letters of a fault. */
  readonly deadLetters = new Set<string>();
  /** The effects of single messages that batches have less often. */
  readonly perBatch = new Set<string>();
  readonly #ignore: readonly string[];
  readonly #taskState: readonly string[];
  readonly #rows = new Map<string, Masked>();

  /** @param taskState The patterns of `ignore` that are a framework's, and not the user's. */
  constructor(ignore: readonly string[], taskState: readonly string[] = []) {
    this.#ignore = ignore;
    this.#taskState = taskState;
  }

  /** Those that are unaccounted for come first. */
  get rows(): UnjudgedWrite[] {
    return [...this.#rows.values()]
      .sort((a, b) => Number(b.isUnaccounted) - Number(a.isUnaccounted))
      .map(({ name, reason, isUnaccounted, isGuess = false }) => ({
        name,
        status: isUnaccounted ? 'unaccounted' : 'set-aside',
        reason,
        isGuess,
      }));
  }

  /** Why a pass is inconclusive, or null. */
  get gap(): string | null {
    return gapOf(this.rows);
  }

  has(name: string): boolean {
    return this.#rows.has(name);
  }

  /** Only the stub shows what an API does with such requests. */
  addSharedKey(route: string): void {
    const reason = 'different messages had the same Idempotency-Key, so the API may have ignored all but the first';
    if (!this.#ignore.some((each) => names(each, route)))
      this.add([{ name: `${route} (shared key)`, reason, isUnaccounted: true }]);
  }

  addAll(other: Accounts): void {
    this.add([...other.#rows.values()]);
  }

  /** Sets some rows aside, whatever their reason was. */
  excuse(isExcused: (name: string) => boolean, reason: string): void {
    for (const { name, reason: former } of this.#rows.values())
      if (former !== IGNORED && former !== TASK_STATE && isExcused(name))
        this.#rows.set(name, { name, reason, isUnaccounted: false });
  }

  /** The first reason for a name stays, unless a later one makes it unaccounted for. */
  add(rows: readonly Masked[]): void {
    for (const row of rows) {
      const { name, isUnaccounted } = row;
      const pattern = this.#ignore.find((each) => names(each, name));
      if (pattern !== undefined)
        this.#rows.set(name, {
          name,
          reason: this.#taskState.includes(pattern) ? TASK_STATE : IGNORED,
          isUnaccounted: false,
        });
      else if (row.reason === ONLY_UNDER_FAULTS && this.deadLetters.has(name))
        this.#rows.set(name, { name, reason: 'it holds dead letters', isUnaccounted: false });
      else if (isUnaccounted && this.perBatch.has(name))
        this.#rows.set(name, { ...row, reason: 'it seems to change with each batch, and not with each message' });
      else if (!this.has(name) || (isUnaccounted && !this.#rows.get(name)!.isUnaccounted)) this.#rows.set(name, row);
    }
  }
}
