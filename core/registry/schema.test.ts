import { describe, expect, test } from 'vitest';
import { BUILT_IN } from './protobuf/built-in.ts';
import { builtInSource } from './protobuf/built-in-source.ts';
import { encodeDescriptor, indexesOf, messageAt } from './protobuf/descriptor.ts';
import { parseSchema, readProblems, type SchemaType } from './schema.ts';

/** The writer's schema, the reader's schema, and a part of the problem, or null if the reader can read the data. */
type Case<T> = [writer: T, reader: T, problem: string | null];

function check(type: SchemaType, [writer, reader, problem]: Case<string>): void {
  const problems = readProblems(parseSchema(type, reader, new Map()), parseSchema(type, writer, new Map()));
  expect(problems).toEqual(problem === null ? [] : [expect.stringContaining(problem)]);
}

describe('Avro', () => {
  const record = (...fields: object[]) => ({ type: 'record', name: 'R', fields });
  const a = (type: unknown, more = {}) => record({ name: 'a', type, ...more });
  const symbols = (text: string, more = {}) => ({ type: 'enum', name: 'E', symbols: [...text], ...more });

  test.each<Case<unknown>>([
    [a('int'), a('double'), null],
    [a('long'), a('int'), 'R.a: long cannot be read as int'],
    [a('bytes'), a('string'), null],
    [a('int'), a(['null', 'long']), null],
    [a(['null', 'int']), a('int'), 'R.a: null cannot be read as int'],
    [a(['null', 'int']), a(['int', 'string']), 'union has no null'],
    [record(), a('int'), 'R.a: the writer lacks this field'],
    [record(), a(['string', 'null'], { default: null }), null],
    [a('int'), record({ name: 'b', aliases: ['a'], type: 'int' }), null],
    [record(), { ...record(), name: 'S' }, 'R cannot be read as S'],
    [record(), { ...record(), name: 'S', aliases: ['R'] }, null],
    [record(), { ...record(), namespace: 'other' }, null],
    [symbols('AB'), symbols('A'), 'lacks B'],
    [symbols('AB'), symbols('A', { default: 'A' }), null],
    [{ type: 'fixed', name: 'F', size: 4 }, { type: 'fixed', name: 'F', size: 8 }, '4 bytes'],
    [a({ type: 'map', values: 'string' }), a({ type: 'map', values: 'int' }), 'R.a: string'],
    [a(['null', 'R']), a(['null', 'int', 'R']), null],
  ])('the compatibility check of writer schema %j against reader schema %j reports: %s', (writer, reader, problem) => {
    check('AVRO', [JSON.stringify(writer), JSON.stringify(reader), problem]);
  });

  test('parseSchema() keeps a 64-bit default value without losing precision', () => {
    const text = '{"type":"record","name":"R","fields":[{"name":"a","type":"long","default":9223372036854775807}]}';
    expect(parseSchema('AVRO', text.replaceAll(',', ', '), new Map()).text).toBe(text);
  });
});

describe('Protobuf', () => {
  test.each<Case<string>>([
    ['int32 a = 1;', 'uint64 renamed = 1; string b = 2;', null],
    ['int32 a = 1;', '', null],
    ['int32 a = 1;', 'sint32 a = 1;', 'M.a: int32 cannot be read as sint32'],
    ['int32 a = 1;', 'E a = 1; enum E { X = 0; }', null],
    ['string a = 1;', 'repeated bytes a = 1;', null],
    ['int32 a = 1;', 'repeated int32 a = 1;', null],
    ['optional int32 a = 1;', 'repeated int32 a = 1;', 'cannot be read as repeated int32'],
    ['string a = 1;', 'optional string a = 1;', null],
    ['map<string, int32> a = 1;', 'map<string, string> a = 1;', 'M.a: map<string, int32>'],
    ['message N {}', '', 'M.N: the reader lacks this message'],
    ['N a = 1; message N { bool b = 1; }', 'N a = 1; message N { float b = 1; }', 'M.N.b'],
    ['int32 a = 1;', 'oneof o { int32 a = 1; int32 b = 2; }', null],
    ['int32 a = 1; int32 b = 2;', 'oneof o { int32 a = 1; int32 b = 2; }', 'several fields of this oneof'],
    ['oneof o { int32 a = 1; int32 b = 2; }', 'oneof o { int32 a = 1; }', 'M.b: the reader lacks'],
  ])('the compatibility check of writer { %s } against reader { %s } reports: %s', (writer, reader, problem) => {
    const file = (body: string) => `syntax = "proto3"; message M { ${body} }`;
    check('PROTOBUF', [file(writer), file(reader), problem]);
  });

  test.each<Case<string>>([
    ['message M {}', 'message M { required int32 a = 1; }', 'the writer lacks this required field'],
    ['message M { required int32 a = 1; }', 'message M {}', 'the reader lacks this required field'],
    ['message M { optional int32 a = 1; }', 'message M { required int32 a = 1; }', 'as required int32'],
    ['message M { required bool a = 1; }', 'message M { optional bool a = 1; }', 'as optional bool'],
    ['message M { optional string a = 1; }', 'message M { required string a = 1; }', null],
    ['package a; message M {}', 'package b; message M {}', 'package'],
  ])('the compatibility check of writer %s against reader %s reports: %s', (...each) => check('PROTOBUF', each));

  const parse = (text: string) => {
    const parsed = parseSchema('PROTOBUF', text, new Map());
    return parsed.type === 'PROTOBUF' ? parsed : expect.unreachable();
  };

  test.each([
    `syntax = "proto3"; package a.b; import "google/type/money.proto"; import "validate/validate.proto";
     option java_multiple_files = true; option optimize_for = SPEED;
     message M { map<int64, N> by_id = 1; message N { optional E e = 1 [json_name = "kind"]; }
       oneof o { google.type.Money money = 2; bytes raw = 3 [(validate.rules).bytes.len = 4]; }
       repeated int32 numbers = 4 [packed = false]; }
     enum E { option allow_alias = true; X = 0; Y = 0; Z = -1; }
     service S { rpc Call(M) returns (unknown.Type); }`,
    `message M { required string a = 1 [default = "x\\"y"]; optional E e = 2 [default = B];
       repeated int32 n = 3 [packed = true]; enum E { A = 1; B = 2; } }`,
    'edition = "2023"; message M { string a = 1; repeated int32 n = 2; }',
  ])(
    'a .proto text and its binary descriptor count as the same schema, and a changed field number does not (%#)',
    (text) => {
      const { descriptor, identity } = parse(text);
      expect(parse(encodeDescriptor(descriptor)).identity).toBe(identity);
      expect(parse(text.replace(/(\w) = 2/, '$1 = 9')).identity).not.toBe(identity);
    },
  );

  test('a map field and its expanded map_entry message, as Java prints it, count as the same schema', () => {
    const entry = 'message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; }';
    const printed = parse(`syntax = "proto3"; message M { repeated .M.TagsEntry tags = 1; ${entry} }`);
    expect(printed.text).toContain('map<string, int32> tags = 1;');
    expect(printed.identity).toBe(parse('syntax = "proto3"; message M { map<string, int32> tags = 1; }').identity);
  });

  test('message indexes count declared messages, and not the entries of maps', () => {
    const { descriptor } = parse('package p; message A {} message B { map<string, A> m = 1; message C {} }');
    expect(indexesOf(descriptor, 'p.B.C')).toEqual([1, 0]);
    expect([messageAt(descriptor, [1, 0]), messageAt(descriptor, [2])]).toEqual(['p.B.C', undefined]);
  });

  test('the error for an unknown type lists the imports that were not found', () => {
    expect(() => parse('import "a.proto"; message M { optional A a = 1; }')).toThrow(/'A'.*not found: a\.proto/);
  });

  test.each(['any', 'struct', 'timestamp', 'wrappers'])(
    'the bundled google/protobuf/%s.proto parses and declares messages',
    (name) => {
      expect(parse(builtInSource(`google/protobuf/${name}.proto`)!).descriptor.messageType).not.toEqual([]);
    },
  );

  test('a schema that imports every bundled .proto file parses', () => {
    const imports = [...BUILT_IN.keys()];
    expect(parse(imports.map((name) => `import "${name}";`).join('\n')).descriptor.dependency).toEqual(imports);
  });
});

describe('JSON Schema', () => {
  const text = { type: 'string' };
  const open = (properties: object, more = {}) => ({ type: 'object', properties, ...more });
  const closed = (properties: object, more = {}) => open(properties, { additionalProperties: false, ...more });
  const viaRef = (item: object) => ({ items: { $ref: '#/$defs/item' }, $defs: { item } });
  const sealed = (properties: object) => open(properties, { unevaluatedProperties: false });
  const beside = (more: object, draft: string) => ({
    $schema: `https://json-schema.org/${draft}/schema`,
    items: { $ref: '#/$defs/text', ...more },
    $defs: { text },
  });
  const nothing = { type: 'null' };
  const checkJson = (writer: object, reader: object, problem: string | null) =>
    check('JSON', [JSON.stringify(writer), JSON.stringify(reader), problem]);

  test.each<Case<object>>([
    [{ type: 'integer' }, { type: ['number', 'null'], title: 'n' }, null],
    [{ type: 'number' }, { type: 'integer' }, '"type" is stricter'],
    [closed({}), closed({ a: text }), null],
    [open({}), open({ a: text }), '#/a: the writer\'s "additionalProperties"'],
    [open({ a: text }), open({}), null],
    [closed({ a: text }), closed({}), '#/a: the reader does not allow it'],
    [open({}), closed({}), 'additionalProperties'],
    [open({ a: text }), open({ a: text }, { required: ['a'] }), 'only the reader requires it'],
    [open({}), open({}, { required: ['undeclared'] }), null],
    [sealed({}), sealed({ a: text }), null],
    [sealed({ a: text }), sealed({}), '#/a: the reader does not allow it'],
    [beside({}, 'draft/2020-12'), beside({ maxLength: 3 }, 'draft/2020-12'), '"maxLength"'],
    [beside({}, 'draft-07'), beside({ maxLength: 3 }, 'draft-07'), null],
    [{ items: text }, { items: { $ref: '#t' }, $defs: { a: { $anchor: 't', ...nothing } } }, '"type"'],
    [text, { oneOf: [nothing, text] }, null],
    [{ oneOf: [nothing, text] }, text, '"type"'],
    [{ type: ['string', 'null'] }, { anyOf: [nothing, text] }, null],
    [{ anyOf: [text, {}] }, { oneOf: [text, {}] }, '"oneOf" is stricter'],
    [{ allOf: [text, { maxLength: 3 }] }, text, null],
    [text, { allOf: [text, { maxLength: 3 }] }, '"maxLength"'],
    [{ not: { type: 'integer' } }, { not: { type: 'number' } }, '"not"'],
    [{ allOf: [false, text] }, { allOf: [false, text] }, null],
    [{ multipleOf: 0.3 }, { multipleOf: 0.1 }, null],
    [{ multipleOf: 0.1 }, { multipleOf: 0.3 }, '"multipleOf"'],
    [{ items: [text], additionalItems: false }, { items: [text, nothing] }, null],
    [{ prefixItems: [text] }, { prefixItems: [text, nothing] }, '#/items/1'],
    [{ dependentRequired: { a: ['b'] } }, { dependentRequired: { a: ['b', 'c'] } }, 'requires more'],
    [closed({ x1: text }), closed({}, { patternProperties: { '^x': text, '^y': nothing } }), null],
    [closed({ [`${'a'.repeat(90)}!`]: text }), closed({}, { patternProperties: { '^(a+)+$': text } }), 'not allow'],
    [{ enum: [1] }, { enum: [1, 2] }, null],
    [{ enum: [1, 2] }, { enum: [1] }, '"enum"'],
    [{ maxLength: 1, minimum: 5 }, { maxLength: 2 }, null],
    [{}, { maxLength: 2 }, '"maxLength"'],
    [viaRef(text), viaRef({ type: 'null' }), '#/items'],
    [closed({ next: { $ref: '#' } }), closed({ next: { $ref: '#' }, a: text }), null],
  ])('the compatibility check of writer schema %j against reader schema %j reports: %s', checkJson);

  test('the compatibility check throws "does not implement" for a changed condition instead of guessing', () => {
    expect(() => checkJson({ if: text, else: false }, { if: nothing, else: false }, null)).toThrow(
      /does not implement.*"if" at #/,
    );
  });
});
