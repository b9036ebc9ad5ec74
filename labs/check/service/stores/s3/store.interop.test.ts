import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { S3_LOGIN, s3Request, startS3, whyNoS3 } from '../../../../kit/test/s3-server.ts';
import { guardObjects } from '../../rig/stores.ts';
import { settingsOf } from '../../setup/settings.ts';
import { directoryWith } from '../../test/checks.ts';
import { followed } from '../test/followed.ts';
import { textsIn } from './xml.ts';

let server: Awaited<ReturnType<typeof startS3>>;

beforeAll(async () => {
  if (whyNoS3() === null) server = await startS3();
}, 120_000);
afterAll(() => server?.stop());
beforeEach(({ skip }) => skip(whyNoS3() !== null, whyNoS3() ?? ''));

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

test('SlowDown stores nothing', async () => {
  const { url, failNext } = await followed(server.url);
  failNext('slow-down');
  const response = await s3Request(url, 'PUT', '/lab/slow', 'order-1');
  expect([response.status, textsIn(await response.text(), 'Code')]).toEqual([503, ['SlowDown']]);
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
  const guarded = async () => {
    const { url, conversation } = await followed(server.url);
    const settings = settingsOf({ command: 'x', topic: 'orders', dependencies: { DB: server.url } });
    context.onTestFinished(await guardObjects(settings, conversation, { env: {} }));
    return { url, guards: conversation.objectGuards };
  };
  await s3Request(server.url, 'PUT', '/lab/offsets/0', 'precious');
  await s3Request(server.url, 'PUT', '/lab/offsets/2', 'state');
  await s3Request((await guarded()).url, 'PUT', '/lab/offsets/1', 'order-1');
  const { url, guards } = await guarded();
  expect((await s3Request(url, 'PUT', '/lab/offsets/1', 'order-2')).status).toBe(200);
  // A read allows an update of that object only.
  await (await s3Request(url, 'GET', '/lab/offsets/2')).text();
  expect((await s3Request(url, 'PUT', '/lab/offsets/2', 'new state')).status).toBe(200);
  await expect(s3Request(url, 'PUT', '/lab/offsets/0', 'order-3')).rejects.toThrow();
  expect(guards.refusal).toMatch(/lab\/offsets\/0 in DB, which existed before the check/);
  expect(await (await s3Request(server.url, 'GET', '/lab/offsets/0')).text()).toBe('precious');
});
