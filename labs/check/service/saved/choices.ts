/**
 * Applies the `--expect` and `--ignore` of `--judge` to the effects of a saved history. They add to those of the check,
 * as flags add to a config file.
 */
import { allows, type Finding } from '../judge/verdict.ts';
import type { Guarantee } from '../options.ts';
import { CheckSetupError, type UnjudgedWrite } from '../result.ts';
import { Accounts, IGNORED } from '../rig/accounts.ts';
import { checkNamed, expectationsOf, guaranteeOf, isIgnored, names } from '../rig/expectations.ts';
import { fixedName } from '../rig/stub-names.ts';
import type { Expected, SavedSetAside, Summary } from './saved-history.ts';

export interface Choices {
  readonly expect?: readonly string[] | undefined;
  readonly ignore?: readonly string[] | undefined;
}

export class Chosen {
  /** The effects that are judged now, with their guarantees. */
  readonly effects: readonly Expected[];
  readonly unjudged: readonly UnjudgedWrite[];
  /** The guarantee for all effects has become `at-most-once`, or no longer is. A check then tries other faults. */
  readonly isAtMostOnce: boolean;
  readonly wasAtMostOnce: boolean;
  readonly #summary: Summary;

  /**
   * @param hint Follows the error for a name that matches nothing.
   * @throws CheckSetupError if a name matches nothing, or something that cannot be judged.
   */
  constructor(summary: Summary, { expect = [], ignore: ignored = [] }: Choices, hint: string) {
    const effectOf = (name: string): string => fixedName(name, summary.stubNames);
    const ignore = ignored.map(effectOf);
    this.#summary = summary;
    const earlier = new Map(summary.expectations.map(({ name, guarantee }) => [name, guarantee]));
    const given = expectationsOf(expect, effectOf);
    const expectations = new Map([...earlier, ...given]);
    const patterns = [...given.keys()].filter((each) => each !== '*');
    const isNamed = (name: string): boolean => patterns.some((each) => each.toLowerCase() === name.toLowerCase());
    const isMatched = (name: string): boolean => patterns.some((each) => names(each, name));
    const isAdded = ({ name, judgedIf, group }: SavedSetAside): boolean =>
      judgedIf === 'matched'
        ? isMatched(name)
        : judgedIf === 'named' &&
          summary.setAside.some(
            (each) => isNamed(each.name) && (each.name === name || (group && each.group === group)),
          );
    const added = summary.setAside.filter(isAdded);
    const all = [...summary.effects, ...added];
    this.effects = all
      .filter(({ name }) => !isIgnored(name, { ignore }))
      .map(({ name, perMessage, guarantee }) => ({
        ...{ name, perMessage },
        guarantee: given.has('*') || isMatched(name) ? guaranteeOf(name, { expectations }) : guarantee,
      }));
    const accounts = new Accounts(ignore);
    accounts.add([
      ...summary.unjudged
        .filter((row) => !added.some(({ name, group }) => row.name === name || row.name === group))
        .map((row) => ({ ...row, isUnaccounted: row.status === 'unaccounted' })),
      ...all.flatMap(({ name }) => (this.guaranteeOf(name) ? [] : { name, reason: IGNORED, isUnaccounted: false })),
    ]);
    this.unjudged = accounts.rows;
    this.isAtMostOnce = expectations.get('*') === 'at-most-once';
    this.wasAtMostOnce = earlier.get('*') === 'at-most-once';

    const known = [...new Set([...all, ...summary.unjudged].map(({ name }) => name))];
    const unknown = ignore.find((each) => !summary.ignore.includes(each) && !known.some((name) => names(each, name)));
    if (unknown !== undefined)
      throw new CheckSetupError(
        `--ignore ${unknown}: there is no such effect. The service writes to ${known.join(', ')}. ${hint}`,
      );
    if (expect.length + ignore.length === 0) return;
    const judged = this.effects.map(({ name }) => name);
    checkNamed(
      patterns.filter((each) => !earlier.has(each)),
      judged,
      this.unjudged,
      ` ${hint}`,
    );
  }

  /** Undefined if the effect is not judged. */
  guaranteeOf(effect: string | null): Guarantee | undefined {
    return this.effects.find(({ name }) => name === effect)?.guarantee;
  }

  /** Whether a deviation is a violation now, and was none for the check. */
  isNew({ kind, effect }: Pick<Finding, 'kind' | 'effect'>): boolean {
    const [now, before] = [this.guaranteeOf(effect), this.#summary.effects.find(({ name }) => name === effect)];
    return now !== undefined && !allows(now, kind) && (before === undefined || allows(before.guarantee, kind));
  }

  get isStricter(): boolean {
    const kinds = ['lost', 'duplicated'] as const;
    return this.effects.some(({ name: effect }) => kinds.some((kind) => this.isNew({ kind, effect })));
  }

  /** Under `at-most-once`, a check puts no message into the broker twice, unless `--faults` asks for that. */
  get countsCopies(): boolean {
    return !this.isAtMostOnce || this.wasAtMostOnce || this.#summary.faults.includes('duplicate');
  }
}
