import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { S3_LOGIN, s3Request, startS3, whyNoS3 } from '../../../../kit/test/s3-server.ts';
import { directoryWith } from '../../test/checks.ts';
import { followed } from '../test/followed.ts';
import { checksOn } from '../test/found.ts';
import { dataAfter, guarded, UNTOUCHED } from '../test/guarded.ts';
import { textsIn } from './xml.ts';

let server: Awaited<ReturnType<typeof startS3>>;

beforeAll(async () => {
  if (whyNoS3() === null) server = await startS3();
});
afterAll(() => server?.stop());
beforeEach(({ skip }) => skip(whyNoS3() !== null, whyNoS3() ?? ''));

test('a server that the user has not named is accepted only while it has no object', async () => {
  const check = checksOn(server.url, S3_LOGIN);
  await check();
  await s3Request(server.url, 'PUT', '/lab/found', 'real');
  await expect(check()).rejects.toThrow('and it has data');
  await s3Request(server.url, 'DELETE', '/lab/found');
});

test('a signed request passes the proxy, and the reader follows an object until it is deleted', async () => {
  const { url, ids } = await followed(server.url);
  const path = `/lab/orders/day%3D1/${encodeURIComponent("a+b (订单)'1")}.json.gz`;
  await s3Request(url, 'PUT', path, gzipSync('{"id":"order-1"}\n{"id":"order-2"}\n'));
  expect(await ids()).toEqual({ 'lab/orders/*.json.gz': ['order-1', 'order-2'] });
  await s3Request(url, 'PUT', path, gzipSync('{"id":"order-3"}'));
  expect(await ids()).toEqual({ 'lab/orders/*.json.gz': ['order-3'] });
  await s3Request(url, 'DELETE', path);
  expect(await ids()).toEqual({ 'lab/orders/*.json.gz': [] });
});

test('an error inside the 200 of CompleteMultipartUpload leaves the upload open for a retry', async () => {
  const { url, ids, failNext } = await followed(server.url);
  failNext('internal-error');
  const [id] = textsIn(await (await s3Request(url, 'POST', '/lab/parts/1?uploads')).text(), 'UploadId');
  const part = await s3Request(url, 'PUT', `/lab/parts/1?partNumber=1&uploadId=${id}`, 'order-1');
  const parts = `<Part><PartNumber>1</PartNumber><ETag>${part.headers.get('etag')}</ETag></Part>`;
  const complete = () =>
    s3Request(
      url,
      'POST',
      `/lab/parts/1?uploadId=${id}`,
      `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`,
    );
  const failed = await complete();
  expect([failed.status, textsIn(await failed.text(), 'Code'), await ids()]).toEqual([200, ['InternalError'], {}]);
  await complete();
  expect(await ids()).toEqual({ 'lab/parts/*': ['order-1'] });
});

test.for([
  ['SlowDown', 503, 'slow-down'],
  ['NoSuchBucket', 404, 'no-bucket'],
] as const)('%s stores nothing', async ([code, status, name]) => {
  const { url, failNext } = await followed(server.url);
  failNext(name);
  const response = await s3Request(url, 'PUT', '/lab/slow', 'order-1');
  expect([response.status, textsIn(await response.text(), 'Code')]).toEqual([status, [code]]);
  expect((await s3Request(url, 'GET', '/lab/slow')).status).toBe(404);
});

test('an object in another format is a problem of its collection', async () => {
  const { url, state } = await followed(server.url);
  await s3Request(url, 'PUT', '/lab/tables/1.parquet', 'PAR1\0\x01order-1');
  expect((await state.snapshot()).collections).toMatchObject([{ problem: expect.stringContaining('text or JSON') }]);
});

test('if the requests cannot be decoded, the listing of the bucket is read to its last page', async () => {
  await s3Request(server.url, 'PUT', '/many');
  const { wire, ids } = await followed(server.url, { S3_BUCKET: 'many' });
  wire.opaque.add('DB');
  for (let n = 0; n < 1010; n++) await s3Request(server.url, 'PUT', `/many/order-${n}`, '');
  expect((await ids())['many/*']).toHaveLength(1010);
});

test('a wrong secret key is an error without that key, and a missing login leaves the store unread', async () => {
  const { origin } = new URL(server.url);
  const login = (secret: string) => ({ AWS_ACCESS_KEY_ID: S3_LOGIN.accessKeyId, AWS_SECRET_ACCESS_KEY: secret });
  await expect(followed(origin, login('hunter22'))).rejects.toThrow(
    /^(?!.*hunter22).*SignatureDoesNotMatch.*authentication failed/,
  );
  expect((await followed(origin, login(S3_LOGIN.secretAccessKey))).state.unread).toEqual([]);
  expect((await followed(origin)).state.withoutLogin).toEqual(['DB']);
});

test("a check may replace the objects of an earlier check, but not the user's", async (context) => {
  vi.stubEnv('XDG_CACHE_HOME', directoryWith(context, {}));
  context.onTestFinished(() => void vi.unstubAllEnvs());
  const first = await guarded(server.url);
  for (const name of ['own', 'edited']) await s3Request(first.url, 'PUT', `/lab/offsets/${name}`, 'order-1');
  expect(await first.finish()).toEqual([]);
  for (const name of ['edited', 'state']) await s3Request(server.url, 'PUT', `/lab/offsets/${name}`, 'precious');
  const { url, guards, finish } = await guarded(server.url);
  expect((await s3Request(url, 'PUT', '/lab/offsets/own', 'order-2')).status).toBe(200);
  // A read allows an update of that object only.
  await (await s3Request(url, 'GET', '/lab/offsets/state')).text();
  expect((await s3Request(url, 'PUT', '/lab/offsets/state', 'new state')).status).toBe(200);
  await expect(s3Request(url, 'PUT', '/lab/offsets/edited', 'order-3')).rejects.toThrow();
  expect(guards.refusal).toMatch(/lab\/offsets\/edited in DB, which existed before the check/);
  expect(await finish()).toMatchObject([{ changed: 2, examples: ['lab/offsets/own', 'lab/offsets/state'] }]);
});

const put = (url: string) => s3Request(url, 'PUT', '/lab/kept', 'new');
const FORM = '--b\r\nContent-Disposition: form-data; name="key"\r\n\r\nkept\r\n--b--';

test.for<[string, (url: string) => Promise<unknown>, string?]>([
  ['a PUT, even if it is empty', put, ''],
  ['a PUT after a GET of its tags', (url) => s3Request(url, 'GET', '/lab/kept?tagging').then(() => put(url))],
  ['a PUT that is too large to decode', (url) => s3Request(url, 'PUT', '/lab/kept', Buffer.alloc(9 * 2 ** 20))],
  ['a form upload', (url) => s3Request(url, 'POST', '/lab', FORM)],
  ['a DELETE', (url) => s3Request(url, 'DELETE', '/lab/kept')],
  [
    'DeleteObjects',
    (url) => s3Request(url, 'POST', '/lab?delete', '<Delete><Object><Key>kept</Key></Object></Delete>'),
  ],
])('an existing object survives %s', async ([, write, content = 'precious']) => {
  await s3Request(server.url, 'PUT', '/lab/kept', content);
  const { url, guards } = await guarded(server.url);
  await expect(write(url)).rejects.toThrow();
  expect(guards.refusal).toMatch(/lab\/kept in DB, which existed/);
  expect(await (await s3Request(server.url, 'GET', '/lab/kept')).text()).toBe(content);
});

test('the guard is on for HOST:PORT and for judged routes, and without a login forwards only new names', async () => {
  await s3Request(server.url, 'PUT', '/lab/kept', 'precious');
  const dependencies = { DB: new URL(server.url).host };
  const env = { MINIO_ACCESS_KEY: S3_LOGIN.accessKeyId, MINIO_SECRET_KEY: S3_LOGIN.secretAccessKey };
  for (const options of [{ dependencies, env, effects: 'true' }, { ignore: ['DB PUT /lab/*'] }]) {
    const { url, guards, data } = await guarded(server.url, options);
    await expect(put(url)).rejects.toThrow();
    expect([guards.refusal, data.gaps]).toEqual([expect.stringContaining('which existed'), []]);
  }
  const { url, id, data, guards } = await guarded(server.url, { dependencies });
  await s3Request(url, 'PUT', `/lab/orders/${id}`, 'new');
  await expect(put(url)).rejects.toThrow();
  expect(guards.refusal).toMatch(/^Cannot tell whether lab\/kept exists.*--reader/);
  expect(data.gaps).toEqual([expect.stringContaining('DB is not guarded, because mqlab has no login')]);
});

const LIFECYCLE = `<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix></Prefix></Filter>
  <Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>`;

test.for<[string, string, RegExp, string?]>([
  ['PUT', '/old', UNTOUCHED],
  ['DELETE', '/old?cors', UNTOUCHED],
  ['PUT', '/new?lifecycle', UNTOUCHED, LIFECYCLE],
  ['PUT', '/old?lifecycle', /cannot tell.* of old .*lifecycle/, LIFECYCLE],
  ['DELETE', '/old', /cannot tell.* of old /],
])('existing data after %s %s', async ([method, path, expected, body]) => {
  for (const each of ['/new', '/old', '/old/kept']) await s3Request(server.url, 'PUT', each);
  expect(await dataAfter(server.url, (url) => s3Request(url, method, path, body))).toMatch(expected);
});
