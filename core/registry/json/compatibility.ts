/**
 * Compatibility of JSON Schemas: the reader must accept every document that the writer accepts. As in Confluent's
 * registry, subschemas are compared one with one, and the branches of a `oneOf` are taken to be disjoint.
 *
 * Invariant: a result that depends on a change that is not understood is an error, never a verdict.
 */
import { all, any, type Condition, type Goal, PairGoals, problemsOf } from '../conditions.ts';
import { notImplemented } from '../registry-error.ts';
import type { WorkBudget } from '../work-budget.ts';
import { type Comparer, compareArrays, compareAt, compareObjects } from './containers.ts';
import { Patterns } from './patterns.ts';
import type { JsonDocument } from './references.ts';
import { type Combined, type Plain, type Shape, Shapes } from './shapes.ts';
import { mayBe, narrowedKeywords } from './values.ts';

const STEPS_PER_PAIR = 6;

/**
 * Why `reader` rejects documents that `writer` accepts. Empty if it accepts them all.
 * @throws RegistryError if that cannot be decided.
 */
export function jsonProblems(reader: JsonDocument, writer: JsonDocument, budget: WorkBudget): string[] {
  const [read, written] = [reader, writer].map((each) => new Shapes(each, budget).of(each.json)) as [Shape, Shape];
  const strict = new Comparison(budget, false);
  const problems = problemsOf(strict.compare(read, written, '#'), budget);
  if (problems.length === 0 || strict.undecided.length === 0) return problems;
  const certain = problemsOf(new Comparison(budget, true).compare(read, written, '#'), budget);
  if (certain.length > 0) return certain;
  const what = strict.undecided.find(({ hasFailed }) => hasFailed)?.problem;
  throw notImplemented(
    `the JSON Schema compatibility check for ${what}`,
    "To register the schema, set the subject's compatibility to NONE.",
  );
}

class Comparison implements Comparer {
  readonly budget: WorkBudget;
  readonly patterns: Patterns;
  readonly undecided: Goal[] = [];
  readonly #isLenient: boolean;
  readonly #goals = new PairGoals<Shape>();

  /** @param isLenient Whether an undecided keyword counts as compatible. */
  constructor(budget: WorkBudget, isLenient: boolean) {
    this.budget = budget;
    this.patterns = new Patterns(budget);
    this.#isLenient = isLenient;
  }

  compare(reader: Shape, writer: Shape, path: string): Condition {
    if (reader === true || writer === false) return true;
    if (reader === false) return `${path}: the reader does not allow it`;
    return this.#goals.of(reader, writer, () => all(this.#conditions(reader, writer, path)));
  }

  unlessProven(keyword: string, path: string, proof: Iterable<Condition> = ['unproven']): Condition {
    if (this.#isLenient) return true;
    this.undecided.push(all(proof, `"${keyword}" at ${path}`));
    return this.undecided.at(-1)!;
  }

  *#conditions(reader: Exclude<Shape, boolean>, writer: Exclude<Shape, false>, path: string): Iterable<Condition> {
    this.budget.spend(STEPS_PER_PAIR);
    if (reader.kind === 'unresolved') yield this.unlessProven(`$ref: ${reader.reference}`, path);
    else if (writer !== true && writer.kind === 'unresolved')
      yield this.unlessProven(`$ref: ${writer.reference}`, path);
    else if (reader.kind === 'plain' && (writer === true || writer.kind === 'plain')) {
      yield* this.#comparePlain(reader, writer === true ? { ...reader, keywords: {} } : writer, path);
    } else yield* this.#compareCombined(reader, writer, path);
  }

  *#compareCombined(reader: Plain | Combined, writer: Plain | Combined | true, path: string): Iterable<Condition> {
    const union = writer === true ? undefined : unionOf(writer, this.budget);
    if (reader.kind === 'allOf') {
      for (let at = 0; at < reader.length; at++) {
        const part = reader.part(at);
        const whole = this.compare(part, writer, path);
        if (writer === true || writer.kind !== 'allOf') yield whole;
        else yield any([this.#anyPart(writer, at, (each) => this.compare(part, each, path), path), whole]);
      }
    } else if (reader.kind === 'oneOf' && reader.length > 1 && union?.kind === 'anyOf' && union.length > 1) {
      yield `${path}: the reader's "oneOf" is stricter than "anyOf"`;
    } else if (union !== undefined) {
      for (let at = 0; at < union.length; at++) {
        const part = union.part(at);
        const whole = this.compare(reader, part, path);
        if (reader.kind === 'plain') yield whole;
        else yield any([this.#anyPart(reader, at, (each) => this.compare(each, part, path), path), whole]);
      }
    } else {
      const alternatives: Condition[] = [];
      if (writer !== true && writer.kind === 'allOf')
        alternatives.push(this.#anyPart(writer, 0, (each) => this.compare(reader, each, path), path));
      if (reader.kind !== 'plain')
        alternatives.push(this.#anyPart(reader, 0, (each) => this.compare(each, writer, path), path));
      yield any(alternatives);
    }
  }

  /** Starts at the position of the other schema's part, because most changes keep the order. */
  #anyPart(combined: Combined, start: number, compare: (part: Shape) => Condition, path: string): Condition {
    const { kind, length } = combined;
    function* alternatives(): Iterable<Condition> {
      yield `${path}: no subschema of "${kind}" is compatible`;
      for (let at = 0; at < length; at++) yield compare(combined.part((start + at) % length));
    }
    return any(alternatives());
  }

  *#comparePlain(reader: Plain, writer: Plain, path: string): Iterable<Condition> {
    const [read, written] = [reader.keywords, writer.keywords];
    const narrowed = narrowedKeywords(read, written, this.budget);
    // Kafka Connect writes a decimal as a string or as a number.
    if (narrowed.includes('type') && read['connect.type'] === 'bytes' && written['connect.type'] === 'bytes') return;
    for (const keyword of narrowed) yield `${path}: the reader's "${keyword}" is stricter`;
    if (narrowed.includes('type')) return;
    if (mayBe('object', written)) yield* compareObjects(reader, writer, path, this);
    if (mayBe('array', written)) yield* compareArrays(reader, writer, path, this);
    if (read.not !== undefined) {
      const excluded = this.compare(writer.shapes.of(written.not ?? false), reader.shapes.of(read.not), path);
      yield all([excluded], `${path}: the reader's "not" is stricter`);
    }
    if (read.if !== undefined) {
      const branches = ['if', 'then', 'else'].map((keyword) => compareAt(keyword, reader, writer, path, this));
      const proof = [...branches, compareAt('if', writer, reader, path, this)];
      yield this.unlessProven('if', path, written.if === undefined ? undefined : proof);
    }
    for (const keyword of ['$dynamicRef', '$recursiveRef']) {
      if (read[keyword] !== written[keyword]) yield this.unlessProven(keyword, path);
    }
  }
}

/** A list of types is a union too. */
function unionOf(shape: Plain | Combined, budget: WorkBudget): Combined | undefined {
  if (shape.kind !== 'plain') return shape.kind === 'allOf' ? undefined : shape;
  const { type } = shape.keywords;
  if (!Array.isArray(type)) return undefined;
  budget.spend(type.length * Object.keys(shape.keywords).length);
  return {
    kind: 'anyOf',
    length: type.length,
    part: (at) => ({ ...shape, keywords: { ...shape.keywords, type: type[at] } }),
  };
}
