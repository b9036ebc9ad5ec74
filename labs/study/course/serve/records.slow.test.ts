import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { ListOffsets } from '@mqlab/core/protocol/messages/02-list-offsets.ts';
import { CODECS } from '@mqlab/core/protocol/record-batch.ts';
import { expect, test } from 'vitest';
import { connect, serve, solution, until } from './test/fixture.ts';

test('keys, values, headers and timestamps survive a kill with every compression, and text stays readable', async () => {
  const { produce, fetch, kill, server } = await serve(solution(7));
  const binary = Buffer.from([0, 0xff, 0xed, 0xa0, 0x80]);
  const headers = [null, binary, Buffer.alloc(0)].map((value) => ({ key: 'h', value }));
  const records = [
    { timestamp: 5, key: null, value: Buffer.from('\ufeffhello 订单\n"😀"'), headers: [] },
    { timestamp: -1, key: binary, value: null, headers },
    { timestamp: 3, key: Buffer.alloc(0), value: Buffer.alloc(3), headers: [] },
  ];
  for (const compression of CODECS) await produce(records, { compression });
  await kill();
  expect((await fetch()).records).toEqual(CODECS.flatMap(() => records).map((each, offset) => ({ ...each, offset })));
  expect(readFileSync(join(server.disk, '0-0.log'), 'utf8')).toContain('hello 订单');
});

test('a kill loses the records of stage 1, because mqlab keeps no copy', async () => {
  const { produce, fetch, kill, output } = await serve(solution(1));
  await produce(['a']);
  expect((await fetch()).values).toEqual(['a']);
  await kill();
  expect(output()).toContain('Your program exited (SIGKILL).');
  expect(await fetch()).toMatchObject({ values: [], highWatermark: 0 });
  expect((await fetch(1)).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
});

test.each([
  [5, ['a', 'a', 'gap', 'new epoch'], ErrorCode.NONE],
  [6, ['a', 'new epoch'], ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER],
])('with a retry and a sequence gap, stage %i stores %j', async (stage, values, errorCode) => {
  const { produce, fetch } = await serve(solution(stage));
  const first = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
  await produce(['a'], first);
  await produce(['a'], first);
  expect(await produce(['gap'], { ...first, baseSequence: 5 })).toMatchObject({ errorCode });
  await produce(['new epoch'], { ...first, producerEpoch: 1 });
  expect((await fetch()).values).toEqual(values);
});

test('five requests of one connection can share an fsync, and keep their order', async () => {
  const { produce } = await serve(solution(7, ['this.waiting.length === 0', 'this.waiting.length === 4']));
  const results = await Promise.all([1, 5000, 1, 50_000, 1].map((length) => produce(['x'.repeat(length)])));
  expect(results.map(({ baseOffset }) => baseOffset)).toEqual([0, 1, 2, 3, 4]);
});

test('a fetch waits for its minimum bytes, also if the program returns one record at a time', async () => {
  const single = ['fetch(request) {', 'fetch(request) { request.max = 1; console.error("fetching");'] as const;
  const { produce, server, output } = await serve(solution(1, single));
  const waiting = (await connect(server)).fetch(0, { maxWaitMs: 600_000, minBytes: 200 });
  await until(() => expect(output()).toContain('fetching'));
  await produce(['a', 'b']);
  await produce(['c'.repeat(200)]);
  expect((await waiting).values).toEqual(['a', 'b', 'c'.repeat(200)]);
});

test('only the first record of a response can exceed the byte limit', async () => {
  const { produce, fetch } = await serve({ ...solution(7), partitions: 2 });
  for (const index of [0, 1]) await produce(Array(50).fill('x'.repeat(100)), {}, index);
  expect((await fetch(0, { maxBytes: 1, indexes: [0, 1] })).values).toHaveLength(1);
  const { bytes } = await fetch(0, { maxBytes: 2000, indexes: [0, 1] });
  expect(bytes).toBeGreaterThanOrEqual(1000);
  expect(bytes).toBeLessThanOrEqual(2000);
});

test('a fetch requests few records from a partition that has a large one, also after a restart', async () => {
  const options = solution(2, ['fetch(request) {', 'fetch(request) { if (request.max > 8) throw new Error();']);
  const before = await serve(options);
  await before.produce([...Array(20).fill('a'), 'x'.repeat(900_000)]);
  const tooLarge = await before.produce(['x'.repeat(5_000_000)], { compression: 'gzip' });
  expect(tooLarge.errorCode).toBe(ErrorCode.MESSAGE_TOO_LARGE);
  await before.server.close();
  expect((await (await serve(options)).fetch()).values).toHaveLength(21);
});

test('ListOffsets finds the start, the end and timestamps after retention has deleted records', async () => {
  const { produce, fetch, client } = await serve({ ...solution(5), retention: 8 });
  for (let offset = 0; offset < 20; offset++) await produce([{ timestamp: offset === 17 ? 900 : offset * 10 }]);
  const { errorCode, logStartOffset } = await fetch(0);
  expect(errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  const offsets = [-2, -1, -3, 145, 901].map(async (timestamp) => {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp }] }];
    return (await client.send(ListOffsets, { replicaId: -1, topics })).topics[0]!.partitions[0]!.offset;
  });
  expect(await Promise.all(offsets)).toEqual([logStartOffset, 20, 17, 15, -1]);
});

test.each([
  ['push(record)', 'push(record.slice(1))', ErrorCode.CORRUPT_MESSAGE, 'not produced, at offset 0 of partition 0'],
  ['{ records, start', '{ records: [], start', ErrorCode.UNKNOWN_SERVER_ERROR, 'does not meet the requirements'],
])('a wrong fetch reply fails the fetch, and is explained: %s becomes %s', async (from, to, errorCode, message) => {
  const { produce, fetch, output } = await serve(solution(1, [from, to]));
  await produce(['a']);
  expect(await fetch()).toMatchObject({ errorCode });
  expect(output()).toContain(message);
});
