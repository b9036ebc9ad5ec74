import { expect, test } from 'vitest';
import { SimWorld } from '../ports/sim/world.ts';
import { Snapshots } from './snapshots.ts';

/** A snapshot file is complete or absent, whatever fails. */
const DIRECTORY = '/log';
const id = { offset: 1234, epoch: 5 };
const values = Array.from({ length: 30_000 }, (_, index) => Buffer.from(`value ${index}`.padEnd(80)));
const NAME = '/log/00000000000000001234-0000000005.checkpoint';

function read(snapshots: Snapshots) {
  const found: Buffer[] = [];
  let timestamp = -1;
  snapshots.read(id, { header: (time) => void (timestamp = time), values: (some) => found.push(...some) });
  return { count: found.length, first: String(found[0]).trim(), last: String(found.at(-1)).trim(), timestamp };
}

const WHOLE = { count: 30_000, first: 'value 0', last: 'value 29999', timestamp: 99 };

test("a metadata snapshot round-trips, and uses Kafka's file name", async () => {
  const world = new SimWorld({ seed: 1 });
  const { files } = world.process('n').ports;
  const snapshots = new Snapshots(files, DIRECTORY);
  await world.settle(snapshots.create(id, 99, values));
  expect(snapshots.ids).toEqual([id]);
  expect(files.exists(NAME)).toBe(true);
  const again = new Snapshots(files, DIRECTORY);
  expect(again.ids).toEqual([id]);
  expect(read(again)).toEqual(WHOLE);
  expect(again.timestampOf(id)).toBe(99);
});

test('an empty state can be snapshotted', async () => {
  const world = new SimWorld({ seed: 2 });
  const snapshots = new Snapshots(world.process('n').ports.files, DIRECTORY);
  await world.settle(snapshots.create(id, 7, []));
  expect(read(snapshots)).toMatchObject({ count: 0, timestamp: 7 });
});

test('a snapshot copied in chunks equals the original, and a chunk at the wrong position is rejected', async () => {
  const world = new SimWorld({ seed: 3 });
  const from = new Snapshots(world.process('a').ports.files, DIRECTORY);
  await world.settle(from.create(id, 99, values));
  const to = new Snapshots(world.process('b').ports.files, DIRECTORY);
  const { size } = from.piece(id, 0, 1)!;
  for (let position = 0; position < size;) {
    const { bytes } = from.piece(id, position, 100_000)!;
    to.take(id, position, bytes);
    position += bytes.length;
  }
  expect(to.ids).toEqual([]);
  expect(await world.settle(to.finish(() => true, expect.fail))).toBe(true);
  expect(read(to)).toEqual(WHOLE);
  expect(from.piece(id, size, 10)).toEqual({ size, bytes: Buffer.alloc(0) });
  expect(from.piece({ offset: 1, epoch: 1 }, 0, 10)).toBeNull();
  expect(() => to.take(id, 10, Buffer.from('x'))).toThrow(/at position 10, expected 0/);
});

test('a downloaded snapshot is discarded if it is truncated, corrupt or no longer needed', async () => {
  const world = new SimWorld({ seed: 4 });
  const from = new Snapshots(world.process('a').ports.files, DIRECTORY);
  await world.settle(from.create(id, 99, values.slice(0, 100)));
  const { bytes } = from.piece(id, 0, 1_000_000)!;
  const { files } = world.process('b').ports;
  const to = new Snapshots(files, DIRECTORY);
  const damaged = Buffer.from(bytes);
  damaged[500]! ^= 1;
  const problems: string[] = [];
  for (const [what, isWanted] of [
    [bytes.subarray(0, 300), true],
    [bytes.subarray(0, bytes.length - 1), true],
    [damaged, true],
    [Buffer.concat([bytes, bytes]), true],
    [bytes, false],
  ] as const) {
    to.take(id, 0, what);
    expect(
      await world.settle(
        to.finish(
          () => isWanted,
          (message) => problems.push(message),
        ),
      ),
    ).toBe(false);
    expect(to.ids).toEqual([]);
    expect(files.list(DIRECTORY)).toEqual([]);
  }
  expect(problems).toHaveLength(4);
  expect(problems[0]).toMatch(/1234-0000000005\.checkpoint\.part is not a valid snapshot/);
});

test('the error for a corrupt snapshot names the file', async () => {
  const world = new SimWorld({ seed: 5 });
  const process = world.process('n');
  const snapshots = new Snapshots(process.ports.files, DIRECTORY);
  await world.settle(snapshots.create(id, 99, values.slice(0, 100)));
  process.disk.corrupt(NAME, 400, Buffer.from([0xff, 0xff]));
  expect(() => read(snapshots)).toThrow(/00000000000000001234-0000000005\.checkpoint is not a valid snapshot: .*CRC/);
});

test('a power loss leaves a complete snapshot or none', async () => {
  for (let seed = 10; seed < 30; seed++) {
    const world = new SimWorld({ seed, flushLatencyMs: [1, 10] });
    const process = world.process('n');
    const creating = new Snapshots(process.ports.files, '/').create(id, 99, values.slice(0, 200));
    creating.catch(() => {});
    await world.run({ untilTimeMs: (seed - 10) * 0.8 });
    world.powerCut(['n']);
    const { files } = process.restart();
    const snapshots = new Snapshots(files, '/');
    if (snapshots.ids.length > 0) expect(read(snapshots)).toMatchObject({ count: 200 });
    expect(files.list('/').filter(({ name }) => name.endsWith('.part'))).toEqual([]);
  }
});

test('the newest snapshot is never deleted', async () => {
  const world = new SimWorld({ seed: 6 });
  const { files } = world.process('n').ports;
  const snapshots = new Snapshots(files, DIRECTORY);
  for (const offset of [10, 30, 20]) await world.settle(snapshots.create({ offset, epoch: 1 }, 1, []));
  expect(snapshots.ids.map(({ offset }) => offset)).toEqual([10, 20, 30]);
  snapshots.removeOldest();
  snapshots.removeOldest();
  expect(snapshots.latest).toEqual({ offset: 30, epoch: 1 });
  expect(() => snapshots.removeOldest()).toThrow('the latest snapshot cannot be deleted');
  expect(files.list(DIRECTORY)).toHaveLength(1);
});
