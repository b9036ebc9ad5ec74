import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { afterEach, expect, test, vi } from 'vitest';
import { connect, withWarnings } from './query.ts';

const ADDRESS = 'http://127.0.0.1:9090';
const EMPTY = { status: 'success', data: { result: [] } };

function respond(body: object, status = 200): void {
  vi.spyOn(globalThis, 'fetch').mockImplementation(async () => Response.json(body, { status }));
}

afterEach(() => vi.restoreAllMocks());

test.each([
  ['bad_data', 400, true],
  ['timeout', 503, false],
  ['execution', 422, false],
  ['internal', 500, false],
])('the error %s (HTTP %i) is a usage error: %s', async (errorType, status, isUsage) => {
  respond({ status: 'error', errorType, error: 'the reason' }, status);
  const error = await connect(ADDRESS)('up').catch((each) => each);
  expect([error instanceof UsageError, error.message]).toEqual([isUsage, expect.stringContaining('the reason')]);
});

test.each([
  [
    { warnings: ['remote_read: Post "http://me:secret@store/read?token=1"'] },
    ['remote_read: Post "http://store/read"'],
  ],
  [{ isPartial: true }, ['partial response']],
  [{ warnings: ['PromQL info: metric might not be a counter'], infos: ['a hint'], isPartial: false }, []],
])('a response with %j has the warnings %j', async (fields, warnings) => {
  respond({ ...EMPTY, ...fields });
  expect(await withWarnings(ADDRESS, (query) => query('up'))).toEqual([[], warnings]);
});

test('metrics that are missing from a partial response are not a usage error', async () => {
  respond({ ...EMPTY, warnings: ['store is down'] });
  const error = await withWarnings(ADDRESS, async (query) => {
    await query('up');
    throw new UsageError('no metrics');
  }).catch((each) => each);
  expect([error instanceof UsageError, error.message]).toEqual([false, expect.stringMatching(/no metrics.*is down/)]);
});
