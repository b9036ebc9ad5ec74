import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { levelProblems } from './compatibility.ts';
import { Journal } from './journal.ts';
import { parseSchema, readProblems, type SchemaType } from './schema.ts';
import { SchemaStore } from './store.ts';
import { WorkBudget } from './work-budget.ts';

const range = <T>(length: number, item: (at: number) => T): T[] => Array.from({ length }, (_, at) => item(at));
const repeat = (length: number, item: (at: number) => string): string => range(length, item).join('');
const parse = (type: SchemaType, schema: unknown) =>
  parseSchema(type, typeof schema === 'string' ? schema : JSON.stringify(schema), new Map());
const record = (name: string, ...types: unknown[]) => ({
  type: 'record',
  name,
  fields: types.map((type, at) => ({ name: `f${at}`, type })),
});
const TOO_COMPLEX = expect.objectContaining({ code: 42209 });

test.each<[string, SchemaType, (leaf: string) => unknown]>([
  [
    'nested nullable arrays',
    'AVRO',
    (leaf) => `${'["null",{"type":"array","items":'.repeat(100)}"${leaf}"${'}]'.repeat(100)}`,
  ],
  ['a wide enum', 'AVRO', (leaf) => ({ type: 'enum', name: 'E', symbols: [...range(10_000, (at) => `s${at}`), leaf] })],
  [
    'a wide union of chained records',
    'AVRO',
    (leaf) => range(1000, (at) => record(`R${at}`, at ? `R${at - 1}` : leaf)),
  ],
  [
    'a chain of messages',
    'PROTOBUF',
    (leaf) =>
      `${repeat(3000, (at) => `message M${at} { optional M${at + 1} a = 1; }`)} message M3000 { optional ${leaf} a = 1; }`,
  ],
  [
    'definitions that each refer to the next one twice',
    'JSON',
    (leaf) => {
      const next = (at: number) => ({ $ref: `#/$defs/${at}` });
      return {
        ...next(0),
        $defs: { ...range(1000, (at) => ({ items: [next(at + 1), next(at + 1)] })), 1000: { const: leaf } },
      };
    },
  ],
])('a change in %s is found within 100,000 steps (%s)', (_, type, schema) => {
  const [reader, writer] = [parse(type, schema('string')), parse(type, schema('double'))];
  expect(readProblems(reader, writer, new WorkBudget('compare', '', 100_000))).toHaveLength(1);
});

test('a recursive Avro record is incompatible, also if it was first compared inside a union branch that failed', () => {
  const cycle = (leaf: string) => record('a.A', record('B', ['null', 'a.A']), leaf);
  const reader = parse('AVRO', record('R', [cycle('int'), record('b.A')], 'a.B'));
  expect(readProblems(reader, parse('AVRO', record('R', cycle('string'), 'a.B')))).toEqual([
    'A.f1: string cannot be read as int',
  ]);
});

test.each<[string, SchemaType, unknown]>([
  ['18,000 fields', 'PROTOBUF', `message A { ${repeat(18_000, (at) => `optional int32 f${at} = ${at + 1};`)} }`],
  [
    '18,000 oneofs',
    'PROTOBUF',
    `message A { ${repeat(18_000, (at) => `oneof o${at} { int32 f${at} = ${at + 1}; }`)} }`,
  ],
  ['20,000 services', 'PROTOBUF', repeat(20_000, (at) => `service S${at} {}`)],
  ['20,000 options', 'PROTOBUF', repeat(20_000, (at) => `option (o${at}).a = 1;`)],
  ['a long package name', 'PROTOBUF', `package ${'a'.repeat(100_000)}; ${repeat(5000, (at) => `message M${at} {}`)}`],
  ['a long namespace', 'AVRO', record(`${'a'.repeat(100_000)}.R`, ...range(5000, () => 'R'))],
  ['deep nesting', 'JSON', `${'{"items":'.repeat(9000)}{}${'}'.repeat(9000)}`],
])('a schema with %s is rejected with 42209 (%s)', (_, type, schema) => {
  expect(() => parse(type, schema)).toThrow(TOO_COMPLEX);
});

test('the references of a schema share one budget', () => {
  const text = JSON.stringify({ title: 'a'.repeat(1_000_000) });
  expect(() => parseSchema('JSON', '{}', new Map(range(200, (at) => [`r${at}`, text])))).toThrow(TOO_COMPLEX);
});

test('the versions of a transitive check share one budget', () => {
  const parsed = parse('AVRO', { type: 'enum', name: 'E', symbols: range(1000, (at) => `s${at}`) });
  const earlier = range(5000, (version) => ({ version, schema: { parsed } }));
  expect(levelProblems('FULL', parsed, earlier)).toEqual([]);
  expect(() => levelProblems('FULL_TRANSITIVE', parsed, earlier)).toThrow(TOO_COMPLEX);
});

test('a stored schema that exceeds the limits loads, and a producer that registers it again gets its id', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-registry-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const input = { schemaType: 'JSON', schema: `${'{"items":'.repeat(600)}{}${'}'.repeat(600)}` } as const;
  expect(() => new SchemaStore().register('a', input)).toThrow(TOO_COMPLEX);
  new Journal(directory).append({ kind: 'register', subject: 'a', version: 1, id: 7, references: [], ...input });
  expect(new SchemaStore(new Journal(directory)).register('a', input).schema.id).toBe(7);
});
