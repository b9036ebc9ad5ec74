import { UsageError } from '../../support/usage-error.ts';

/**
 * Parses topic arguments: exact names, comma-separated lists, and regular expressions that match the whole name.
 *
 * Invariant: a valid topic name matches only itself. Kafka's scripts treat `a.b` as a pattern, and would also delete
 * `aXb`.
 */
const NAME = /^[A-Za-z0-9._-]+$/;

export interface NameChoice {
  /** Null if any argument is a pattern, in which case all topics must be listed. */
  readonly exact: readonly string[] | null;
  has(name: string): boolean;
}

export function namesOf(flag: string, given: readonly string[]): NameChoice {
  const exact: string[] = [];
  const patterns: RegExp[] = [];
  for (const text of given) {
    const bare = text.trim().replace(/^["']+|["']+$/g, '');
    if (bare === '') throw new UsageError(`${flag} ${text}: expected a name or a regular expression`);
    for (const part of partsOf(bare)) {
      if (NAME.test(part)) exact.push(part);
      else patterns.push(pattern(flag, part));
    }
  }
  const names = new Set(exact);
  return {
    exact: patterns.length === 0 ? [...names] : null,
    has: (name) => names.has(name) || patterns.some((each) => each.test(name)),
  };
}

/** Splits at commas, except inside `{1,3}` and brackets. */
function partsOf(text: string): string[] {
  return (text.match(/(?:\{[^}]*\}|\[[^\]]*\]|\([^)]*\)|[^,])+/g) ?? [])
    .map((part) => part.trim())
    .filter((part) => part !== '');
}

/** Compiles a pattern that must match the whole name. */
export function pattern(flag: string, text: string): RegExp {
  try {
    return new RegExp(`^(?:${text})$`, 'u');
  } catch {
    try {
      return new RegExp(`^(?:${text})$`);
    } catch (error) {
      throw new UsageError(`${flag} ${text}: ${(error as Error).message}`);
    }
  }
}
