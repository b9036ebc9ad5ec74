import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Decoder } from '../detect.ts';
import { newLens } from '../test/lens.ts';
import { api } from './api.ts';
import { entriesOf, patternOf } from './objects.ts';

test.for([
  ['lake/orders/2026/01/part-7.json.gz', 'lake/orders/*.json.gz'],
  ['lake/topics/orders/partition=0/orders+0+0000000012.json', 'lake/topics/orders/*.json'],
  ['lake-2/v1/ab/_temporary/3', 'lake-*/v1/*/_temporary/*'],
])('the object %s belongs to %s', ([path, pattern]) => {
  expect(patternOf(path!)).toBe(pattern);
});

test.for<[string, string | Buffer]>([
  ['JSON lines', '{"id":"order-1"}\n{"id":"order-2"}\n'],
  ['an indented JSON array', JSON.stringify([{ id: 'order-1' }, { id: 'order-2' }], null, 2)],
  ['JSON objects without a separator', '{"id":"order-1"}{"id":"order-2"}'],
  ['CSV with a byte order mark and a header', '\uFEFFid,amount\r\norder-1,5\r\norder-2,5\r\n'],
  ['two gzip members', Buffer.concat([gzipSync('order-1\n'), gzipSync('order-2\n')])],
])('an object of %s has one record for each message, although its key names only one', ([, content]) => {
  const entries = entriesOf('lake/order-1', Buffer.from(content), newLens());
  expect(entries!.map(({ ids }) => ids)).toEqual([['order-1'], ['order-2']]);
});

test('a binary object counts if its key has an id', () => {
  expect(entriesOf('lake/order-1.pdf', Buffer.of(0, 1), newLens())).toMatchObject([{ ids: ['order-1'] }]);
  expect(entriesOf('lake/1.pdf', Buffer.of(0, 1), newLens())).toBeUndefined();
});

const decoded = (head: string, body: string) =>
  new Decoder(undefined, api).fromClient(Buffer.from(`${head}\r\nContent-Length: ${body.length}\r\n\r\n${body}`))[0]!;

test('an id is found across the signed chunks of an upload', () => {
  const body = '3;chunk-signature=a\r\nord\r\n4;chunk-signature=b\r\ner-1\r\n0;chunk-signature=c\r\n\r\n';
  expect(decoded('PUT /lake/1 HTTP/1.1\r\nx-amz-decoded-content-length: 7', body).text).toContain('order-1');
});

test('a request for another service of an emulator is judged as plain HTTP', () => {
  const head =
    'PUT /a/b HTTP/1.1\r\nAuthorization: AWS4-HMAC-SHA256 Credential=a/20260101/us-east-1/lambda/aws4_request';
  expect(decoded(head, 'order-1').accesses).toBeUndefined();
});
