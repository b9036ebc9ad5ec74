/** The rules of "Schema Resolution" in the Avro specification. As in Java, names are compared without namespaces. */
import type { Type } from 'avsc';
import { all, any, type Condition, PairGoals, problemsOf } from '../conditions.ts';
import type { WorkBudget } from '../work-budget.ts';
import { branchesOf, elementOf, fieldsOf, kindOf, sizeOf, sourceOf, symbolsOf } from './compile.ts';

/** The other types that each type can read. */
const PROMOTIONS: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  string: ['bytes'],
  bytes: ['string'],
};

/** Why `reader` cannot read data that was written with `writer`. Empty if it can. */
export function avroProblems(reader: Type, writer: Type, budget: WorkBudget): string[] {
  const goals = new PairGoals<Type>();
  const indexes = new Map<Type, Map<string, Type[]>>();

  function compare(reader: Type, writer: Type, place: string): Condition {
    budget.spend(1, writer.name?.length);
    if (kindOf(writer) === 'union') {
      const conditions = branchesOf(writer).map((branch) => compare(reader, branch, place));
      return conditions.every((each) => each === true) || all(conditions);
    }
    const candidates = candidatesFor(reader, writer);
    if (candidates.length === 1) return compareContent(candidates[0]!, writer, place);
    if (candidates.length > 1) return any(alternatives(candidates, writer, place));
    return kindOf(reader) === 'union'
      ? `${place}: the reader's union has no ${writer.branchName}`
      : `${place}: ${writer.branchName} cannot be read as ${reader.branchName}`;
  }

  /** The reader, or those of its branches, whose kind and name match the writer's. The same full name is first. */
  function candidatesFor(reader: Type, writer: Type): Type[] {
    const [index, kind, { name }] = [indexOf(reader), kindOf(writer), writer];
    if (name === undefined) return index.get(kind)?.slice(0, 1) ?? [];
    const found = [`${kind} ${name}`, `${kind} *.${simpleName(name)}`].flatMap((key) => index.get(key) ?? []);
    budget.spend(found.length);
    return [...new Set(found)];
  }

  function indexOf(reader: Type): Map<string, Type[]> {
    if (indexes.has(reader)) return indexes.get(reader)!;
    const index = new Map<string, Type[]>();
    for (const branch of kindOf(reader) === 'union' ? branchesOf(reader) : [reader]) {
      for (const key of readableBy(branch)) {
        budget.spend(1, key.length);
        (index.get(key) ?? index.set(key, []).get(key)!).push(branch);
      }
    }
    indexes.set(reader, index);
    return index;
  }

  function* alternatives(candidates: readonly Type[], writer: Type, place: string): Iterable<Condition> {
    for (const each of candidates) yield compareContent(each, writer, place);
  }

  function compareContent(reader: Type, writer: Type, place: string): Condition {
    const kind = kindOf(reader);
    if (kind === 'array' || kind === 'map') return compare(elementOf(reader), elementOf(writer), place);
    if (kind === 'fixed' && sizeOf(reader) !== sizeOf(writer)) {
      return `${place}: a fixed of ${sizeOf(writer)} bytes cannot be read as one of ${sizeOf(reader)}`;
    }
    if (kind === 'enum' && sourceOf(reader).default === undefined) {
      return goals.of(reader, writer, () => all(compareSymbols(reader, writer, place)));
    }
    return kind !== 'record' || goals.of(reader, writer, () => all(compareFields(reader, writer)));
  }

  function* compareSymbols(reader: Type, writer: Type, place: string): Iterable<Condition> {
    for (const symbol of symbolsOf(writer)) budget.spend(1, symbol.length);
    const missing = symbolsOf(writer).filter((symbol) => !reader.isValid(symbol));
    if (missing.length > 0) yield `${place}: the reader's enum has no default, and lacks ${missing.join(', ')}`;
  }

  function* compareFields(reader: Type, writer: Type): Iterable<Condition> {
    const written = new Map(fieldsOf(writer).map(({ name, type }) => [name, type]));
    budget.spend(written.size, reader.name!.length);
    const record = simpleName(reader.name!);
    for (const field of fieldsOf(reader)) {
      budget.spend(field.aliases.length, field.name.length);
      const place = `${record}.${field.name}`;
      const name = [field.name, ...field.aliases].find((each) => written.has(each));
      if (name !== undefined) yield compare(field.type, written.get(name)!, place);
      else yield field.default !== undefined || `${place}: the writer lacks this field, and it has no default`;
    }
  }

  return problemsOf(compare(reader, writer, 'the schema'), budget);
}

/** The kinds that a type can read, each with a name if it has one. `*` is any namespace. */
function readableBy(type: Type): string[] {
  const kind = kindOf(type);
  if (type.name === undefined) return [kind, ...(PROMOTIONS[kind] ?? [])];
  return [type.name, `*.${simpleName(type.name)}`, ...(type.aliases ?? [])].map((name) => `${kind} ${name}`);
}

function simpleName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}
