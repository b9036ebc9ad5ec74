/**
 * Files as spreadsheets and databases save them must give the same records as their clean form, or a one-line error.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { INPUT_CHARACTERS_MAX, type InputOptions, readInput, sharedInput, sharedInputWithNotes } from './input.ts';

const directory = mkdtempSync(join(tmpdir(), 'mqlab-input-'));
afterAll(() => rmSync(directory, { recursive: true }));

function file(name: string, content: string | Buffer): string {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

const CLEAN = 'id,customer,note\n1,José,"gift, wrapped"\n2,Josè,\n3,李雷,"say ""hi"""\n';
const RECORDS = [
  { key: 'José', value: '{"id":"1","customer":"José","note":"gift, wrapped"}' },
  { key: 'Josè', value: '{"id":"2","customer":"Josè","note":""}' },
  { key: '李雷', value: '{"id":"3","customer":"李雷","note":"say \\"hi\\""}' },
];
const utf16 = Buffer.from(CLEAN, 'utf16le');
const tabs = CLEAN.replaceAll(/,(?! )/g, '\t');

test.each<[name: string, content: string | Buffer]>([
  ['clean.csv', CLEAN],
  ['mark.csv', `\uFEFF${CLEAN}`],
  ['crlf.csv', CLEAN.replaceAll('\n', '\r\n')],
  ['cr.csv', CLEAN.replaceAll('\n', '\r')],
  ['utf16le.csv', Buffer.concat([Buffer.from([0xff, 0xfe]), utf16])],
  ['utf16be.csv', Buffer.concat([Buffer.from([0xfe, 0xff]), Buffer.from(utf16).swap16()])],
  ['excel-unicode.txt', Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(tabs, 'utf16le')])],
  ['tabs.tsv', tabs],
  ['semicolons.csv', CLEAN.replaceAll(/,(?! )/g, ';')],
  ['stated.csv', `sep=;\r\n${CLEAN.replaceAll(/,(?! )/g, ';')}`],
  ['spaced.csv', CLEAN.replaceAll(/,(?! )/g, ', ')],
  ['names-with-spaces.csv', CLEAN.replace('id,customer,note', ' id ,customer ,"note "')],
  ['other-case.csv', CLEAN.replace('customer', 'Customer')],
  ['empty-rows.csv', CLEAN.replace('\n2', '\n,,\n\n2') + ',,\n'.repeat(3)],
  ['empty-columns.csv', CLEAN.replaceAll(/\n/g, ',,\n')],
  ['title.csv', `Orders of March\n\n${CLEAN}`],
])('readInput() parses the same three records from the CSV variant %s', async (name, content) => {
  const records = await readInput({ file: file(name, content), key: 'customer' });
  expect(records.map(({ key, value }) => ({ key, value: value.replace('Customer', 'customer') }))).toEqual(RECORDS);
});

test('a non-UTF-8 encoding is never guessed: the error names the line, and naming the encoding reads it', async () => {
  const latin = file('latin.csv', Buffer.from('id,customer\n1,José\n2,Josè\n', 'latin1'));
  await expect(readInput({ file: latin })).rejects.toThrow(
    /latin\.csv: line 2 is not UTF-8\. Save the file as UTF-8, .*--encoding windows-1252/,
  );
  const named = await readInput({ file: latin, key: 'customer', encoding: 'windows-1252' });
  expect(named.map(({ key }) => key)).toEqual(['José', 'Josè']);
  const euro = file('euro.csv', Buffer.from('id\n\x80\n', 'latin1'));
  expect((await readInput({ file: euro, encoding: 'windows-1252' }))[0]!.key).toBe('€');
  expect(await readInput({ file: file('wide.csv', utf16), key: 'customer', encoding: 'utf-16le' })).toEqual(RECORDS);
  const chinese = file('gbk.csv', Buffer.from([...Buffer.from('id,customer\n1,'), 0xc0, 0xee, 0xc0, 0xd7, 0x0a]));
  expect((await readInput({ file: chinese, key: 'customer', encoding: 'gb18030' }))[0]!.key).toBe('李雷');
  await expect(readInput({ file: latin, encoding: 'ebcdic' })).rejects.toThrow('unknown encoding "ebcdic"; allowed: ');
});

test('numbers beyond double precision keep their digits, so adjacent keys stay distinct', async () => {
  const text = '{"n":12345678901234567890,"x":1.0}\n{"n":12345678901234567891,"x":0.30000000000000004}\n';
  const records = await readInput({ file: file('big.jsonl', text), key: 'n' });
  expect(records).toEqual([
    { key: '12345678901234567890', value: '{"n":12345678901234567890,"x":1}' },
    { key: '12345678901234567891', value: '{"n":12345678901234567891,"x":0.30000000000000004}' },
  ]);
});

test('JSON input may have multi-line objects, old line endings and any file extension', async () => {
  const expected = [
    { key: '1', value: '{"a":1,"b":{"c":"}\\n"}}' },
    { key: '2', value: '{"a":2}' },
  ];
  const objects = '{\n "a": 1,\n "b": {"c": "}\\n"}\n}\n{\n "a": 2\n}\n';
  expect(await readInput({ file: file('objects.json', objects) })).toEqual(expected);
  const lines = '{"a":1,"b":{"c":"}\\n"}}\r{"a":2}\r';
  expect(await readInput({ file: file('export.log', lines) })).toEqual(expected);
});

test.each<[name: string, content: string | Buffer, cause: string, options?: InputOptions]>([
  ['equal.csv', 'id,customer,customer\n1,a,b\n', 'line 1: columns 2 and 3 are both named "customer": rename one'],
  ['nameless.csv', 'id,customer,\n1,a,\n2,b,c\n', 'line 3: "c" is in column 3, which has no name'],
  ['orders.xlsx', Buffer.from('504b030414000600', 'hex'), 'a workbook'],
  ['orders.csv.gz', Buffer.from('1f8b0800', 'hex'), 'compressed with gzip'],
  ['zero.csv', 'id\n1\0\n', 'line 2 contains a NUL byte'],
  ['unmarked-accents.csv', utf16, 'line 1 contains a NUL byte'],
  ['unmarked.csv', Buffer.from('id\n1\n', 'utf16le'), '--encoding utf-16le'],
  ['cut.csv', Buffer.from('id\né', 'utf8').subarray(0, 4), 'line 2 ends inside a character'],
  ['quote.csv', 'id,b\n1,2\n2,"x\n', 'a quote is not closed'],
  ['deep.json', `[{"a":${'['.repeat(2e4)}${']'.repeat(2e4)}}]`, 'line 1: it is nested more than 256 levels deep'],
  ['deep.ndjson', `{"a":1}\n${'{"a":'.repeat(257)}1${'}'.repeat(257)}`, 'line 2: it is nested more than 256 levels'],
])('readInput() rejects %s with an error that names the file and the cause', async (name, content, cause, options) => {
  await expect(readInput({ file: file(name, content), ...options })).rejects.toThrow(`${name}`);
  await expect(readInput({ file: file(name, content), ...options })).rejects.toThrow(cause);
});

test('reading input warns about records beyond the first 20,000, empty keys, and a key field chosen by default', async () => {
  const many = file('many.csv', `id,customer\n${'1,a\n2,\n'.repeat(10_001)}`);
  expect(await sharedInputWithNotes({ file: many, key: 'customer' })).toMatchObject({
    records: { length: 20_000 },
    notes: [
      'many.csv: only the first 20000 records are used',
      'many.csv: 10000 records have an empty "customer" and share one key',
    ],
  });
  const exact = file('exact.csv', `id\n${'1\n'.repeat(20_000)}`);
  expect((await sharedInputWithNotes({ file: exact })).notes).toEqual([
    'exact.csv: the key is the first field, "id"; use --key to choose another',
  ]);
});

test.each([
  ['units.csv', 'id,delay\n,min\na,1.5\nb,-2\n', ['line 2 looks like a row of units', 'on line 2 has no key']],
  ['named-units.csv', 'id,delay\ncode,min\na,1.5\nb,-2\n', ['line 2 looks like a row of units']],
  ['totals.csv', 'id,delay\na,1\nb,2\nTotal,3\n', ['line 4 looks like a row of totals']],
  ['blank-keys.csv', 'id,delay\na,1\n ,2\n,3\n', ['2 records have an empty "id" (lines 3, 4)']],
  ['null-key.jsonl', '{"id":"a"}\n{"id":null}\n', ['on line 2 has no key']],
  ['ordinary.csv', 'id,delay,miles\na,n/a,5\nTotally,1,6\n', []],
])(
  'reading %s warns about exactly the rows that look like units or totals, or have no key',
  async (name, content, warnings) => {
    const { notes } = await sharedInputWithNotes({ file: file(name, content), key: 'id' });
    expect(notes).toEqual(warnings.map((text) => expect.stringContaining(text)));
  },
);

test('reading input stops at 16 Mi characters, with a warning, even below the record limit', async () => {
  const long = file('long.jsonl', `{"a":"${'x'.repeat(1_000_000)}"}\n`.repeat(20));
  const { records, notes } = await sharedInputWithNotes({ file: long });
  const held = records.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  expect(held).toBeLessThanOrEqual(INPUT_CHARACTERS_MAX);
  expect(notes[0]).toBe('long.jsonl: only the first 8 records (16 Mi characters) are used');
});

test.each([
  ['key.ndjson', `{"a":"b"}\n{"a":"${'k'.repeat(600_000)}"}\n`],
  ['value.csv', `a,b\nk,${'李'.repeat(400_000)}\n`],
])('the record in %s that exceeds max.request.size is rejected only for a lab', async (name, content) => {
  const options = { file: file(name, content) };
  await expect(sharedInput(options)).rejects.toThrow(new RegExp(`^${name} line 2: .* at most 1047552 bytes$`));
  await expect(readInput(options)).resolves.not.toEqual([]);
});

const SPELLED = ['{"b": 1.50, "2": "\\u00e9\\/", "c": 1e3}', '{"b":"é"}'];

test.each<[name: string, content: string, values: string[]]>([
  ['verbatim.ndjson', `${SPELLED.join('\r\n')}\r\n`, SPELLED],
  ['verbatim.json', `[\n  ${SPELLED.join(',\n  ')}\n]`, SPELLED],
  ['indented.json', '[\n  {\n    "a":1.0,\n    "b":2\n  }\n]', ['{"a":1.0,"b":2}']],
  ['verbatim.csv', 'id,note\r\n1,"a, b"\r\n\r\n2,"x\ny"\r\n3,é', ['1,"a, b"', '2,"x\ny"', '3,é']],
])('the verbatim records of %s are spelled as in the file', async (name, content, values) => {
  const records = await readInput({ file: file(name, content), isVerbatim: true });
  expect(records.map(({ value }) => value)).toEqual(values);
});
