/** Tells of a write that keeps a check from passing as soon as it is known, so that the user need not wait for that. */
import type { UnjudgedWrite } from '../result.ts';
import { gapOf } from '../rig/accounts.ts';
import { firstOf } from '../text/words.ts';

export class UnaccountedNews {
  readonly #told = new Set<string>();
  #hasToldBypass = false;

  /** Returns only the first of these notices. */
  bypass(notice: string | undefined): string | undefined {
    if (this.#hasToldBypass) return undefined;
    this.#hasToldBypass = notice !== undefined;
    return notice;
  }

  /** What has changed since the last call, if anything has. */
  next(rows: readonly UnjudgedWrite[]): string | undefined {
    const open = rows.filter(({ status }) => status === 'unaccounted');
    const gap = gapOf(open.filter(({ name }) => this.#told.size < this.#told.add(name).size));
    if (gap !== null) return `${gap} As it stands, this check can find a violation, but cannot pass.`;
    if (open.length > 0 || this.#told.size === 0) return undefined;
    const names = firstOf([...this.#told]);
    this.#told.clear();
    return `The writes to ${names} are now accounted for, so the check can pass.`;
  }
}
