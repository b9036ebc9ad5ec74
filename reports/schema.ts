/**
 * Building blocks for the valibot schemas of run data. They add error messages that say what is allowed, and types
 * that are read-only.
 */
import * as v from 'valibot';

type DeepReadonly<T> = T extends object ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> } : T;

/** The type of the values that a schema accepts. */
export type TypeOf<Schema extends v.GenericSchema> = DeepReadonly<v.InferOutput<Schema>>;

/** Returns a message function that states what was expected and what was received. */
export const expected =
  (what: string) =>
  ({ input }: v.BaseIssue<unknown>): string => {
    const received =
      typeof input === 'number'
        ? String(input)
        : (JSON.stringify(input) ?? (input === undefined ? 'nothing' : `a ${typeof input}`));
    return `expected ${what}, got ${received.length > 60 ? `${received.slice(0, 57)}...` : received}`;
  };

export const matching = (pattern: RegExp, what: string) =>
  v.pipe(v.string(expected(what)), v.regex(pattern, expected(what)));

export const string = v.string(expected('a string'));
export const text = matching(/\S/, 'a non-empty string');
export const number = v.message(v.pipe(v.number(), v.finite()), expected('a finite number'));
export const count = v.message(v.pipe(v.number(), v.safeInteger(), v.minValue(0)), expected('a non-negative integer'));

export const oneOf = <const Option extends string>(...options: Option[]) =>
  v.picklist(options, expected(`one of ${options.join(' | ')}`));

export const nonEmptyArray = <Item extends v.GenericSchema>(item: Item) =>
  v.pipe(v.array(item), v.nonEmpty(expected('at least one entry')));

/** A map from names to values. Unlike `v.record`, it rejects an array. */
export const mapOf = <Value extends v.GenericSchema>(value: Value, key: v.GenericSchema<string> = text) =>
  v.pipe(
    v.custom<Record<string, unknown>>((input) => !Array.isArray(input), expected('an object')),
    v.record(key, value, expected('an object')),
  );

/** An object that rejects unknown properties, so that a misspelled optional property is not silently ignored. */
export const object = <Entries extends v.ObjectEntries>(entries: Entries) =>
  v.strictObject(entries, (issue) => {
    if (issue.expected === 'Object') return expected('an object')(issue);
    if (issue.expected === 'never') return `unknown property; allowed: ${Object.keys(entries).join(', ')}`;
    return 'required property is missing';
  });

/** A union of objects that are distinguished by the value of the property `key`. */
export const variant = <Key extends string, const Options extends v.VariantOptions<Key>>(key: Key, options: Options) =>
  v.variant(key, options, (issue) =>
    expected(issue.path === undefined ? 'an object' : `one of ${issue.expected.replace(/["()]/g, '')}`)(issue),
  );

/**
 * Validates a value.
 *
 * @param root The name of the value in messages.
 * @returns One line per problem, such as `run.verdicts[3].runs: expected a non-negative integer, got "many"`.
 */
export function schemaProblems(schema: v.GenericSchema, value: unknown, root: string): string[] {
  return (v.safeParse(schema, value).issues ?? []).map(({ path = [], message }) => {
    const keys = path.map(({ key }) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`));
    return `${root}${keys.join('')}: ${message}`;
  });
}
