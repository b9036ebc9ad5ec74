/** Compares what two JSON Schemas allow inside an object or an array. */
import { all, type Condition } from '../conditions.ts';
import type { WorkBudget } from '../work-budget.ts';
import type { Patterns } from './patterns.ts';
import type { Plain, Shape } from './shapes.ts';
import { listOf, objectOf } from './values.ts';

export interface Comparer {
  readonly budget: WorkBudget;
  readonly patterns: Patterns;
  compare(reader: Shape, writer: Shape, path: string): Condition;
  /** For a rule that can prove only compatibility. Unless the proof holds, the keyword is undecided. */
  unlessProven(keyword: string, path: string, proof?: Iterable<Condition>): Condition;
}

interface Properties {
  readonly named: Map<string, Shape>;
  readonly patterned: Map<string, Shape>;
  readonly rest: Shape;
}

export function* compareObjects(reader: Plain, writer: Plain, path: string, comparer: Comparer): Iterable<Condition> {
  const { budget, patterns } = comparer;
  const required = new Set(listOf(writer.keywords.required));
  const declared = objectOf(reader.keywords.properties);
  budget.spend(8 + required.size);
  for (const name of listOf(reader.keywords.required)) {
    // Confluent checks only the required properties that the reader declares.
    const isNew = typeof name === 'string' && !required.has(name) && Object.hasOwn(declared, name);
    yield !isNew ||
      objectOf(declared[name]).default !== undefined ||
      `${path}/${name}: only the reader requires it, and it has no default`;
  }

  const [read, written] = [propertiesOf(reader, budget), propertiesOf(writer, budget)];
  for (const name of new Set([...written.named.keys(), ...read.named.keys()])) {
    const place = `${path}/${name}`;
    const [reading, writing] = [propertyOf(read, name, patterns), propertyOf(written, name, patterns)];
    if (reading === undefined || writing === undefined) yield comparer.unlessProven('patternProperties', place);
    else if (written.named.has(name)) yield comparer.compare(reading, writing, place);
    else
      yield all(
        [comparer.compare(reading, writing, place)],
        `${place}: the writer's "additionalProperties" allows other values for this property`,
      );
  }
  yield comparer.compare(read.rest, written.rest, `${path}/additionalProperties`);
  if (read.patterned.size + written.patterned.size > 0) {
    yield comparer.unlessProven('patternProperties', path, comparePatterns(read, written, path, comparer));
  }
  if (reader.keywords.propertyNames !== undefined) {
    yield comparer.unlessProven('propertyNames', path, [compareAt('propertyNames', reader, writer, path, comparer)]);
  }
  yield* compareDependencies(reader, writer, path, comparer);
}

export function* compareArrays(reader: Plain, writer: Plain, path: string, comparer: Comparer): Iterable<Condition> {
  const [read, written] = [itemsOf(reader), itemsOf(writer)];
  for (let at = 0; at < Math.max(read.first.length, written.first.length); at++) {
    yield comparer.compare(read.first[at] ?? read.rest, written.first[at] ?? written.rest, `${path}/items/${at}`);
  }
  yield comparer.compare(read.rest, written.rest, `${path}/items`);
  if (reader.keywords.contains === undefined) return;
  const proof = [
    compareAt('contains', reader, writer, path, comparer),
    reader.keywords.maxContains === undefined || compareAt('contains', writer, reader, path, comparer),
  ];
  const isOptional =
    writer.keywords.contains === undefined || (writer.keywords.minContains === 0 && reader.keywords.minContains !== 0);
  yield comparer.unlessProven('contains', path, isOptional ? undefined : proof);
}

export function compareAt(keyword: string, reader: Plain, writer: Plain, path: string, comparer: Comparer): Condition {
  return comparer.compare(
    reader.shapes.of(reader.keywords[keyword]),
    writer.shapes.of(writer.keywords[keyword]),
    `${path}/${keyword}`,
  );
}

/** Assumes that any two different patterns can match the same name. */
function* comparePatterns(
  read: Properties,
  written: Properties,
  path: string,
  comparer: Comparer,
): Iterable<Condition> {
  for (const [pattern, shape] of read.patterned) {
    const same = written.patterned.get(pattern);
    const named = (): Shape[] =>
      [...written.named].flatMap(([name, each]) => (comparer.patterns.test(pattern, name) === false ? [] : [each]));
    const others = same === undefined ? [written.rest, ...written.patterned.values(), ...named()] : [same];
    for (const other of others) yield comparer.compare(shape, other, `${path}/${pattern}`);
  }
  for (const [pattern, shape] of written.patterned) {
    yield read.patterned.has(pattern) || comparer.compare(read.rest, shape, `${path}/${pattern}`);
  }
}

function* compareDependencies(reader: Plain, writer: Plain, path: string, comparer: Comparer): Iterable<Condition> {
  const { dependencies, dependentRequired, dependentSchemas } = writer.keywords;
  for (const keyword of ['dependencies', 'dependentRequired', 'dependentSchemas']) {
    for (const [name, read] of Object.entries(objectOf(reader.keywords[keyword]))) {
      const place = `${path}/${keyword}/${name}`;
      const written =
        objectOf(Array.isArray(read) ? dependentRequired : dependentSchemas)[name] ?? objectOf(dependencies)[name];
      if (written === undefined) yield `${place}: only the reader has this dependency`;
      else if (Array.isArray(read)) {
        const names = new Set(listOf(written));
        comparer.budget.spend(listOf(written).length + read.length);
        yield read.every((each) => names.has(each)) || `${place}: the reader requires more properties`;
      } else yield comparer.compare(reader.shapes.of(read), writer.shapes.of(written), place);
    }
  }
}

function propertiesOf({ keywords, shapes }: Plain, budget: WorkBudget): Properties {
  const { additionalProperties, unevaluatedProperties } = keywords;
  const others =
    additionalProperties === undefined && unevaluatedProperties !== undefined ? shapes.appliedWith(keywords) : [];
  const collect = (keyword: string): Map<string, Shape> => {
    // What another subschema evaluates is compared there.
    const entries = [...others, keywords].flatMap((each) =>
      Object.entries(objectOf(each[keyword])).map(
        ([name, schema]) => [name, each !== keywords || shapes.of(schema)] as const,
      ),
    );
    budget.spend(2 * entries.length);
    return new Map(entries);
  };
  const isEvaluated = others.some((each) => (each.additionalProperties ?? each.unevaluatedProperties) !== undefined);
  return {
    named: collect('properties'),
    patterned: collect('patternProperties'),
    rest: isEvaluated || shapes.of(additionalProperties ?? unevaluatedProperties),
  };
}

/** Undefined if a pattern cannot be evaluated. */
function propertyOf({ named, patterned, rest }: Properties, name: string, patterns: Patterns): Shape | undefined {
  if (named.has(name)) return named.get(name);
  const matching: Shape[] = [];
  for (const [pattern, shape] of patterned) {
    const isMatch = patterns.test(pattern, name);
    if (isMatch === undefined) return undefined;
    if (isMatch) matching.push(shape);
  }
  return matching.length > 1
    ? { kind: 'allOf', length: matching.length, part: (at) => matching[at]! }
    : (matching[0] ?? rest);
}

function itemsOf({ keywords, shapes }: Plain): { first: Shape[]; rest: Shape } {
  const split = ({ items, prefixItems, additionalItems }: Plain['keywords']): [readonly unknown[], unknown] =>
    Array.isArray(items) ? [items, additionalItems] : [listOf(prefixItems), items ?? additionalItems];
  const [tuple, rest] = split(keywords);
  const first = tuple.map((each) => shapes.of(each));
  if (rest !== undefined || keywords.unevaluatedItems === undefined) return { first, rest: shapes.of(rest) };
  for (const other of shapes.appliedWith(keywords)) {
    const [evaluated, remaining = other.unevaluatedItems] = split(other);
    if (remaining !== undefined) return { first, rest: true };
    while (first.length < evaluated.length) first.push(true);
  }
  return { first, rest: shapes.of(keywords.unevaluatedItems) };
}
