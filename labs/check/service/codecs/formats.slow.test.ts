import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { startRegistry } from '@mqlab/core/registry/registry.ts';
import fc from 'fast-check';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { CheckSetupError } from '../result.ts';
import { loadAvro } from './avro-schema.ts';
import { type FormatOptions, openFormats } from './formats.ts';
import { loadProtobuf } from './protobuf-schema.ts';
import { recordDecoder } from './record-decoder.ts';

const UUID = '7c9e6679-7425-40de-944b-e07fc1f90ae7';
const cwd = mkdtempSync(join(tmpdir(), 'mqlab-codecs-'));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

function write(name: string, content: string | Buffer | object): string {
  mkdirSync(dirname(join(cwd, name)), { recursive: true });
  writeFileSync(
    join(cwd, name),
    typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content),
  );
  return name;
}

const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});
const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more });
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const encode = async (options: Omit<FormatOptions, 'cwd'>, json: string): Promise<Buffer> =>
  (await openFormats({ cwd, ...options })).encodeValue('orders', json);

async function registryForTest() {
  const registry = await startRegistry();
  onTestFinished(() => registry.stop());
  return registry;
}

write('avro/common/address.avsc', `// A comment\r\n${JSON.stringify(record('common.Address', { city: 'string' }))}`);
write(
  'avro/Customer.avsc',
  Buffer.from(`\ufeff${JSON.stringify(record('shop.Customer', { id: 'string', home: 'common.Address' }))}`, 'utf16le'),
);
const AVRO = write(
  'avro/shop/order.avsc',
  record('shop.OrderPlaced', {
    customer: 'Customer',
    orderId: 'string',
    amount: 'long',
    status: { type: 'enum', name: 'Status', symbols: ['UNKNOWN', 'PAID'] },
    lines: { type: 'array', items: record('Line', { count: 'int' }) },
    next: ['null', 'OrderPlaced'],
  }),
);
const AVRO_ORDER =
  '{"customer":{"id":"c","home":{"city":"Köln"}},"orderId":"order-15","amount":9007199254740993,"status":"PAID","lines":[{"count":2}],"next":null}';

write('proto/common/line.proto', 'syntax = "proto3"; package common; message Line { uint32 count = 1; }');
const PROTO = write(
  'proto/shop/v1/order_placed.proto',
  `syntax = "proto3";
   package shop.v1;
   import "common/line.proto";
   import "google/protobuf/timestamp.proto";
   import "google/type/money.proto";
   import "validate/validate.proto";
   message OrderCancelled { bytes order_id = 1; }
   message OrderPlaced {
     enum Status { STATUS_UNSPECIFIED = 0; PAID = 1; }
     string customer_id = 1 [(validate.rules).string.min_len = 1];
     string order_id = 2;
     uint64 amount = 3;
     Status status = 4;
     repeated common.Line lines = 5;
     map<string, google.type.Money> fees = 6;
     google.protobuf.Timestamp at = 7;
     oneof payment { string card = 8; string iban = 9; }
   }`,
);

describe('Avro', () => {
  // The bytes follow the binary encoding in the Avro specification.
  test.each<[unknown, string, string]>([
    ['long', '9223372036854775807', 'feffffffffffffffff01'],
    ['long', '"-64"', '7f'],
    [['null', 'string'], '"a"', '02 02 61'],
    [['null', 'string'], '{"string":"a"}', '02 02 61'],
    [['long', 'string'], '"5"', '02 02 35'],
    [['int', 'long'], '4294967296', '02 8080808020'],
    [[record('A', { a: 'int' }), record('B', { b: 'int' })], '{"b":1}', '02 02'],
    [[record('x.A', { a: 'int' }), record('x.B', { a: 'int' })], '{"B":{"a":1}}', '02 02'],
    [{ type: 'map', values: 'boolean' }, '{"k":true}', '02 02 6b 01 00'],
    [logical('int', 'date'), '"1970-01-03"', '04'],
    [logical('int', 'time-millis'), '"00:00:00.05"', '64'],
    [logical('long', 'timestamp-micros'), '"1970-01-01T01:00:00.000003+01:00"', '06'],
    [logical('long', 'timestamp-millis'), '3', '06'],
    [logical('bytes', 'decimal', { precision: 4, scale: 2 }), '1.28', '04 0080'],
    [logical('bytes', 'decimal', { precision: 30, scale: 1 }), '922337203685477580.7', '10 7fffffffffffffff'],
    [logical('fixed', 'decimal', { name: 'D', size: 2, precision: 4, scale: 2 }), '"-0.01"', 'ffff'],
    [logical('fixed', 'uuid', { name: 'U', size: 16 }), `"${UUID}"`, UUID.replaceAll('-', '')],
  ])(
    'a field of type %j with the JSON value %s is encoded as the Avro specification requires',
    async (type, json, bytes) => {
      const schema = write('one/value.avsc', record('One', { value: type }));
      expect(await encode({ schema }, `{"value":${json}}`)).toEqual(hex(bytes));
    },
  );

  test('a field that the JSON message omits is encoded with its default, or as null', async () => {
    const fields = [
      { name: 'a', type: 'int', default: 3 },
      { name: 'b', type: ['string', 'null'] },
      { name: 'c', type: logical('bytes', 'decimal', { precision: 4 }), default: '0' },
    ];
    const schema = write('one/defaults.avsc', { type: 'record', name: 'Defaults', fields });
    expect(await encode({ schema }, '{}')).toEqual(hex('06 02 0230'));
  });

  test.each([
    ['"count":2', '"count":2147483648', 'field "lines[0].count": expected a 32-bit integer, got 2147483648'],
    ['"city":"Köln"', '', 'field "customer.home.city": it is missing'],
    [
      '"orderId"',
      '"order_id"',
      'field "order_id": shop.OrderPlaced has no such field. Its fields are customer, orderId',
    ],
    ['"PAID"', '"SENT"', 'field "status": expected one of UNKNOWN, PAID, got "SENT"'],
    ['"next":null', '"next":{"customer":5}', 'field "next.customer": expected an object'],
    ['}]', ']', 'not valid JSON'],
  ])(
    'replacing %s with %s in a valid message gives an error that names the problem and its field',
    async (from, to, message) => {
      await expect(encode({ schema: AVRO }, AVRO_ORDER.replace(from, to))).rejects.toThrow(message);
    },
  );

  test.each<[unknown, string]>([
    [logical('bytes', 'decimal', { precision: 4, scale: 2 }), '1.234'],
    [logical('int', 'date'), '"2026-02-30"'],
    [logical('string', 'uuid'), '"order-1"'],
  ])('encoding a field of logical type %j rejects the value %s', async (type, json) => {
    const schema = write('one/value.avsc', record('One', { value: type }));
    await expect(encode({ schema }, `{"value":${json}}`)).rejects.toThrow('field "value": expected');
  });

  test.each<[Record<string, unknown>, string]>([
    [{ customerId: 'string', eventId: logical('string', 'uuid') }, '{"customerId":"sample","eventId":"{uuid}"}'],
    [{ name: 'string', id: ['null', 'long'] }, '{"name":"sample","id":{n}}'],
    [{ amount: 'long', name: 'string' }, '{"amount":1,"name":"{id}"}'],
  ])('the message template generated for the fields %j is %s', async (fields, template) => {
    const formats = await openFormats({ cwd, schema: write('one/value.avsc', record('One', fields)) });
    expect(formats.defaultMessage()).toBe(template);
  });
});

describe('Protobuf', () => {
  test('encoding accepts camelCase and snake_case field names, and keeps 64-bit integers exact', async () => {
    const json = '{"customerId":"c","order_id":"o","amount":18446744073709551615,"at":"1970-01-01T00:00:05Z"}';
    expect(await encode({ schema: PROTO }, json)).toEqual(hex('0a0163 12016f 18ffffffffffffffffff01 3a020805'));
  });

  test.each([
    ['order-15', '0a08 6f726465722d3135'],
    ['AQID', '0a03 010203'],
    [UUID, `0a10 ${UUID.replaceAll('-', '')}`],
    ['00f067aa0ba902b7', '0a08 00f067aa0ba902b7'],
  ])('a bytes field is encoded from the text, base64, hex or UUID string %s', async (text, bytes) => {
    expect(await encode({ schema: `${PROTO}:OrderCancelled` }, `{"order_id":"${text}"}`)).toEqual(hex(bytes));
  });

  test.each([
    ['{"lines":[{},{"count":-1}]}', 'field "lines[1].count": out of range'],
    ['{"fees":{"tax":{"unit":1}}}', 'field "fees.tax.unit": google.type.Money has no such field'],
    ['{"status":"SENT"}', 'Expected one of STATUS_UNSPECIFIED, PAID'],
    ['{"at":"yesterday"}', 'field "at": invalid timestamp'],
    ['{"order_id":12345678901234567890}', 'field "order_id": expected string'],
    ['{"card":"a","iban":"b"}', 'field "iban": it cannot be set together with "card"'],
  ])(
    'encoding the invalid message %s fails with an error that names the field or its allowed values',
    async (json, message) => {
      await expect(encode({ schema: PROTO }, json)).rejects.toThrow(message);
    },
  );
});

test.each([AVRO, PROTO])(
  'the message template generated from %s puts {id} in the order id field, and round-trips through the schema',
  async (schema) => {
    const formats = await openFormats({ cwd, schema });
    const template = formats.defaultMessage()!;
    expect(template).toMatch(/"order_?id":"\{id\}".*"status":"PAID"/i);
    const decode = await recordDecoder({ cwd, schemas: [schema] });
    const decoded = decode(await formats.encodeValue('orders', template.replace('{id}', 'order-15')));
    expect(JSON.parse(decoded)).toMatchObject({ [schema === AVRO ? 'orderId' : 'order_id']: 'order-15' });
  },
);

test('with a schema registry, records get the Confluent wire format header, and schemas registered later can be decoded', async () => {
  const registry = await registryForTest();
  const decode = await recordDecoder({ cwd, registry });
  const avro = await encode({ schema: AVRO, registry }, AVRO_ORDER);
  expect([avro.subarray(0, 5), decode(avro)]).toEqual([hex('00 00000001'), AVRO_ORDER]);
  // Id 2 is the import. The topic's subject has an Avro schema already.
  const json = '{"order_id":"order-15","amount":18446744073709551615,"lines":[{"count":2}]}';
  const protobuf = await encode({ schema: PROTO, registry }, json);
  expect([protobuf.subarray(0, 7), decode(protobuf)]).toEqual([hex('00 00000003 0202'), json]);
  registry.register('invoices-value', { schemaType: 'JSON', schema: '{}' });
  expect(decode(Buffer.concat([hex('00 00000004'), Buffer.from('{"id": "order-15"}')]))).toBe('{"id":"order-15"}');
});

test.each([
  ['string', '订单', 'e8aea2e58d95'],
  ['long', '9007199254740993', '0020000000000001'],
  ['int', '-2', 'fffffffe'],
  ['uuid', UUID, UUID.replaceAll('-', '')],
  [write('key.avsc', '"string"'), 'order-1', '0e 6f726465722d31'],
  ['key.avsc', '15', '04 3135'],
])('--key-format %s serializes the key %s to the expected bytes', async (keyFormat, text, bytes) => {
  expect(await (await openFormats({ cwd, keyFormat })).encodeKey('orders', text)).toEqual(hex(bytes));
});

test('an encode command gets the message on stdin, and its failure is reported with its stderr', async () => {
  const command = (code: string) => `"${process.execPath}" -e "${code}"`;
  const reverse = command('process.stdout.write(fs.readFileSync(0).reverse())');
  expect(await encode({ encode: reverse }, '{}')).toEqual(Buffer.from('}{'));
  const fail = command("console.error('no ' + 'codec'); process.exit(3)");
  await expect(encode({ encode: fail }, '{}')).rejects.toThrow('it exited with 3\nno codec');
});

test.each<[Omit<FormatOptions, 'cwd'>, string]>([
  [{ schema: 'missing.avsc' }, 'does not exist'],
  [{ schema: 'order.xml' }, 'an .avsc or .proto file'],
  [{ schema: `${PROTO}:Refund` }, 'Its types are shop.v1.OrderCancelled, shop.v1.OrderPlaced'],
  [{ schema: write('two.proto', 'message A {} message B {}') }, 'Write FILE:TYPE with one of A, B'],
  [{ schema: write('alone.avsc', record('A', { b: 'B' })) }, 'the type B is not defined'],
  [{ schema: AVRO, encode: 'cat' }, 'cannot be used together'],
  [{ keyFormat: 'short' }, 'expected string, long, int, uuid'],
  [{ keyFormat: 'int' }, 'the key "2147483648" is not a 32-bit integer'],
])('the format options %j throw CheckSetupError with the cause', async (options, message) => {
  const result = openFormats({ cwd, ...options }).then((formats) => formats.encodeKey('orders', '2147483648'));
  await expect(result).rejects.toThrow(message);
  await expect(result).rejects.toBeInstanceOf(CheckSetupError);
});

describe('the record decoder', () => {
  const text = (value: string): string => Buffer.from(value).toString('hex');

  test.each([
    [text('{"id": "order-1"}'), '{"id": "order-1"}'],
    [text('order-15'), 'order-15'],
    ['000000000001e240', '123456'],
    ['0001e240', '123456'],
    [UUID.replaceAll('-', ''), UUID],
    // The tag and the value of field 6 are the digits "05", and every byte is printable.
    [`0a0a ${text('order-1234')} 3035`, '{"1":"order-1234","6":53}'],
    [`1206 08c0c407 1001 1a10 ${UUID.replaceAll('-', '')}`, `{"2":{"1":123456,"2":1},"3":"${UUID}"}`],
  ])('decodes the bytes %s as text, an integer, a UUID or Protobuf without a schema', async (bytes, expected) => {
    expect((await recordDecoder({ cwd }))(hex(bytes))).toBe(expected);
  });

  test.each([
    ['a message of the size of an integer', '08c0c407', '{"1":123456}'],
    ['a packed field', '0a04 c0c407 01', '123456'],
    ['an unknown schema id', `00 00000063 00 0a07 ${text('order-1')} 3035`, '"order-1"'],
    ['a windowed key', `${text('order-1')} 0000019400000000`, 'order-1\0'],
  ])('the decoded text contains the message id for %s', async (_, bytes, part) => {
    expect((await recordDecoder({ cwd }))(hex(bytes))).toContain(part);
  });

  test('decodes a Protobuf message by field number if it has a field that the given schema lacks', async () => {
    const decode = await recordDecoder({ cwd, schemas: [`${PROTO}:OrderCancelled`] });
    expect(decode(hex(`0a0161 1207 ${text('order-1')}`))).toBe('{"1":"a","2":"order-1"}');
  });

  test('returns a string for random bytes and for a huge declared array length, without throwing', async () => {
    const registry = await registryForTest();
    await openFormats({ cwd, schema: AVRO, registry, topic: 'a' });
    await openFormats({ cwd, schema: PROTO, registry, topic: 'b' });
    registry.register('c', { schema: '{"type":"array","items":"null"}' });
    const decode = await recordDecoder({ cwd, registry, schemas: [AVRO, PROTO] });
    expect(decode(hex('00 00000004 feffffffffffff7f 00'))).toBeTypeOf('string');
    const header = fc.constantFrom('', '0000000001', '000000000300', '00000000030202', '0000000004');
    const property = fc.property(header, fc.uint8Array({ maxLength: 40 }), (start, rest) => {
      expect(decode(Buffer.concat([hex(start), rest]))).toBeTypeOf('string');
    });
    fc.assert(property, { seed: 1, numRuns: 3000 });
  });
});

test('a file named .avro may be a schema, but not a data file', async () => {
  write('named/part.avro', record('Part', { id: 'string' }));
  const schema = write('named/whole.avro', record('Whole', { part: 'Part' }));
  expect(await encode({ schema }, '{"part":{"id":"a"}}')).toEqual(hex('02 61'));
  const data = write('named/data.avro', Buffer.from('Obj\x01\x04\x16avro.schema'));
  await expect(encode({ schema: data }, '{}')).rejects.toThrow(/has data, not a schema/);
});

test('a Protobuf type name is resolved in the enclosing scopes, and not in a sibling message', async () => {
  const schema = write(
    'scopes/request.proto',
    `syntax = "proto3"; package shop;
    message Request {
      message Order { Column column = 1; }
      message Limit { message Column { string label = 2; } }
      Order order = 1;
    }
    message Column { string label = 3; }`,
  );
  expect(await encode({ schema }, '{"order":{"column":{"label":"a"}}}')).toEqual(hex('0a05 0a03 1a01 61'));
});

describe('schemas that describe a huge number of values', () => {
  const doubling = (depth: number, more = {}): object => ({
    type: 'record',
    name: `R${depth}`,
    fields:
      depth === 0
        ? []
        : [
            { name: 'a', type: doubling(depth - 1, more), ...more },
            { name: 'b', type: `R${depth - 1}`, ...more },
          ],
  });

  test('Avro records that each contain the next one twice are rejected by the sampler, the encoder and the decoder', () => {
    const schema = loadAvro(join(cwd, write('huge/doubling.avsc', doubling(40, { default: {} }))), undefined, cwd);
    expect(() => schema.sample()).toThrow('more than 50000 values');
    expect(() => schema.encode({})).toThrow('too complex');
    expect(() => schema.decode(hex('00'))).toThrow('too many values');
  });

  test('a value in 40 nested unions of similar records is encoded', async () => {
    const second = record('B', { next: ['null', 'A', 'B'], tag: 'string' });
    const schema = write('huge/unions.avsc', record('A', { next: ['null', 'A', second], tag: 'boolean' }));
    const json = `${'{"next":'.repeat(41)}null${',"tag":"x"}'.repeat(40)},"tag":true}`;
    expect(await encode({ schema }, json)).toEqual(hex(`${'04'.repeat(40)}00${'0278'.repeat(40)}01`));
  });

  test('the sample of a Protobuf message with 200 optional messages at each level leaves most of them out', () => {
    const fields = (type: number) => Array.from({ length: 200 }, (_, at) => `M${type} f${at} = ${at + 1};`).join('');
    const messages = [0, 1, 2, 3, 4].map((at) => `message M${at} { ${fields(at + 1)} }`).join('');
    const file = write('huge/wide.proto', `syntax = "proto3"; ${messages} message M5 {}`);
    expect(JSON.stringify(loadProtobuf(join(cwd, file), 'M0', cwd).sample()).length).toBeLessThan(50_000);
  });

  test('a decimal with a scale of 300 million is rejected', async () => {
    const schema = write(
      'huge/scale.avsc',
      record('D', { d: logical('bytes', 'decimal', { precision: 4, scale: 3e8 }) }),
    );
    await expect(encode({ schema }, '{"d":1}')).rejects.toThrow('expected a decimal');
  });
});

test.each<[unknown[], string]>([
  [['null', 'float', 'long'], '624210061'],
  [['double', 'long'], '9007199254740993'],
  [['float', 'double'], '0.1'],
  [['double', 'string'], '"NaN"'],
  [['double', logical('bytes', 'decimal', { precision: 30, scale: 2 })], '12345678901234567890.12'],
  [[record('A', { n: ['null', 'float'] }), record('B', { n: 'long' })], '{"n":624210061}'],
])('the Avro union %j keeps the value %s exact', async (union, value) => {
  const [schema, json] = [write('exact/union.avsc', record('R', { u: union })), `{"u":${value}}`];
  expect((await recordDecoder({ cwd, schemas: [schema] }))(await encode({ schema }, json))).toContain(json);
});

test.each([
  ['int64', '624210061'],
  ['int64', '12345678'],
  ['int64', '0'],
  ['sint64', '-9223372036854775808'],
  ['sfixed64', '-1'],
  ['uint64', '18446744073709551615'],
  ['fixed64', '18446744073709551615'],
  ['uint32', '4294967295'],
  ['bool', 'false'],
])('a Protobuf map key of type %s decodes to %s', async (type, key) => {
  const schema = write('exact/map.proto', `syntax = "proto3"; message M { map<${type}, string> m = 1; }`);
  const json = `{"m":{"${key}":"x"}}`;
  expect((await recordDecoder({ cwd, schemas: [schema] }))(await encode({ schema }, json))).toContain(json);
});
