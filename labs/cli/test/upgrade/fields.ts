import type { Judgment } from '../../../check/service/saved/judge-again.ts';

/** The path and the type of each field. */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return [`${path}: array`, ...value.flatMap((each) => fieldsOf(each, `${path}[]`))];
  if (value === null) return [`${path}: null`];
  if (typeof value !== 'object') return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([name, each]) => fieldsOf(each, `${path}.${name}`));
}

/** The fields of `released` that `current` lacks, or has with another type. Null is compatible with any type. */
export function missingFields(released: unknown, current: unknown): string[] {
  const fields = fieldsOf(current);
  const pathOf = (field: string): string => field.slice(0, field.lastIndexOf(': '));
  const paths = new Set(fields.map(pathOf));
  return fieldsOf(released).filter(
    (field) =>
      !fields.includes(field) &&
      !fields.includes(`${pathOf(field)}: null`) &&
      !(field.endsWith(': null') && paths.has(pathOf(field))),
  );
}

/** Leaves out the text for people, which may change. */
export function decisionsOf({ verdict, service, violations, warnings, reason, accepted }: Judgment): object {
  const found = violations.map(({ kind, ids, fault, effect, effects, causeId, reproduced, attempts }) => {
    return { kind, ids, fault, effect, effects, causeId, reproduced, attempts };
  });
  return { verdict, service, found, warnings: warnings.map(({ kind }) => kind), reason, accepted };
}
