/** Damages one part of a JSON value. */
import fc from 'fast-check';

export type Path = readonly (string | number)[];
type Parent = Record<string | number, unknown>;

/** `remove`, `empty`, or the JSON that replaces the part. */
export const REMOVALS = ['remove', 'empty'];
export const REPLACEMENTS = ['null', '"x"', '-1', '1e308', 'true', '[]', '{}', '[null]', '[[[]]]', '{"type":"x"}'];

function pathsOf(value: unknown, path: Path = []): Path[] {
  if (value === null || typeof value !== 'object') return [];
  return Object.entries(value).flatMap(([key, each]) => {
    const own = [...path, Array.isArray(value) ? Number(key) : key];
    return [own, ...pathsOf(each, own)];
  });
}

/** Each field of the format is equally likely, however often it occurs. A list of paths has all of its places. */
export function placesIn(value: unknown): fc.Arbitrary<readonly Path[]> {
  const fields = [...Map.groupBy(pathsOf(value), (path) => path.filter((key) => !/\d/.test(`${key}`)).join()).values()];
  return fc
    .tuple(fc.constantFrom(...fields), fc.option(fc.nat(), { freq: 3 }))
    .map(([paths, at]) =>
      at === null ? paths.filter(({ length }) => length === paths[0]!.length) : [paths[at % paths.length]!],
    );
}

export function mutated<T>(value: T, paths: readonly Path[], change: string): T {
  const copy = structuredClone(value);
  for (const path of paths.toReversed()) {
    const parent = path.slice(0, -1).reduce<Parent>((each, key) => each[key] as Parent, copy as Parent);
    const key = path.at(-1)!;
    if (change === 'empty') parent[key] = emptied(parent[key]);
    else if (change !== 'remove') parent[key] = JSON.parse(change);
    else if (Array.isArray(parent)) parent.splice(key as number, 1);
    else delete parent[key];
  }
  return copy;
}

function emptied(value: unknown): unknown {
  if (typeof value === 'string') return '';
  return Array.isArray(value) ? [] : typeof value === 'object' && value !== null ? {} : null;
}
