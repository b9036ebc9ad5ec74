/** Visits every text in the options of a check, and says what kind of text it is. */
import type { ServiceCheck } from '../options.ts';

export interface TextPlace {
  /** `named` is the value of a variable or a header. `argument` is one word of a command that no shell reads. */
  readonly kind: 'shell' | 'argument' | 'address' | 'named' | 'other';
  /** Such as `['dependencies', 'DATABASE_URL']`. */
  readonly path: readonly string[];
  /** In a list: the items before it. */
  readonly before: readonly unknown[];
}

const KINDS: readonly (readonly [RegExp, TextPlace['kind']])[] = [
  [/^(send|setup|seed|reset|effects|encode|(services\n.*\n)?command)$/, 'shell'],
  [/^(services\n.*\n)?command\n\d+$/, 'argument'],
  [/^(dependencies|readers)\n|^broker$/, 'address'],
  [/(^|\n)(env|headers)\n.*$/, 'named'],
];

/** The result has no `secrets`. */
export function mapTexts(
  { secrets, ...options }: ServiceCheck,
  change: (text: string, place: TextPlace) => string,
): ServiceCheck {
  const visit = (value: unknown, path: readonly string[], before: readonly unknown[] = []): unknown => {
    if (typeof value === 'string') {
      const kind = KINDS.find(([pattern]) => pattern.test(path.join('\n')))?.[1] ?? 'other';
      return change(value, { kind, path, before });
    }
    if (Array.isArray(value)) return value.map((each, at) => visit(each, [...path, String(at)], value.slice(0, at)));
    if (typeof value !== 'object' || value === null || 'toJSON' in value) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, visit(each, [...path, name])]));
  };
  return visit(options, []) as ServiceCheck;
}
