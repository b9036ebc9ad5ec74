// Startup with a port in use, a locked or mismatched directory, and corrupt indexes and logs. The broker either fails
// with the reason, or repairs the damage and logs it. Records before the damage are preserved.
import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { batchesIn } from '../../protocol/record-batch.ts';
import { batchOf, createTopic, fetch, produce, Wire } from '../behaviours/wire.ts';
import { eventually, type ForeignBroker, freshName, startBroker } from '../foreign/harness.ts';
import { mqlab, sets } from './mqlab.ts';

const batchCount = 40;
const valueBytes = 1000;

describe('broker startup', () => {
  let broker: ForeignBroker;
  let wire: Wire;

  beforeAll(async () => {
    broker = await startBroker();
    wire = await Wire.open(broker);
  });
  afterAll(async () => {
    wire?.close();
    await broker?.dispose();
  });

  async function createTopicWithRecords(stem: string): Promise<{ topic: string; directory: string }> {
    const topic = freshName(stem);
    await createTopic(wire, topic);
    for (let i = 0; i < batchCount; i++) {
      expect((await produce(wire, topic, batchOf([String(i).padEnd(valueBytes, '.')]))).baseOffset).toBe(i);
    }
    return { topic, directory: join(broker.dataDir, `${topic}-0`) };
  }

  async function restartBroker(): Promise<void> {
    await broker.restart();
    wire.close();
    wire = await Wire.open(broker);
  }

  /** The first bytes of each value, from the start of the log. */
  async function values(topic: string): Promise<number[]> {
    await eventually('a leader', async () => (await fetch(wire, topic, 0)).errorCode === 0);
    const { records } = await fetch(wire, topic, 0);
    return [...batchesIn(records!)].map((batch) => {
      expect(batch.isCrcValid).toBe(true);
      return batch.baseOffset;
    });
  }
  const upTo = (count: number) => Array.from({ length: count }, (_, i) => i);

  test('fails with a clear error if the port is in use', async () => {
    const listeners = `PLAINTEXT://${broker.bootstrap}`;
    const { code, stdout, stderr } = await mqlab([
      'broker',
      ...sets({ listeners, 'log.dirs': `${broker.dataDir}/other` }),
    ]);
    expect([code, stdout]).toEqual([1, '']);
    expect(stderr).toContain(String(broker.port));
    expect(stderr).toMatch(/EADDRINUSE|in use/);
  });

  test('fails if a running broker has locked the data directory', async () => {
    const listeners = 'PLAINTEXT://127.0.0.1:0';
    const { code, stdout, stderr } = await mqlab(['broker', ...sets({ listeners, 'log.dirs': broker.dataDir })]);
    expect([code, stdout]).toEqual([1, '']);
    expect(stderr).toContain(broker.dataDir);
    expect(stderr).toContain('.lock');
  });

  test('fails if the data directory belongs to another node or cluster', async () => {
    const { topic } = await createTopicWithRecords('owner');
    expect(await broker.stop()).toBe(0);
    const listeners = 'PLAINTEXT://127.0.0.1:0';
    const other = await mqlab(['broker', ...sets({ listeners, 'log.dirs': broker.dataDir, 'node.id': 7 })]);
    expect([other.code, other.stdout]).toEqual([1, '']);
    expect(other.stderr).toMatch(/node\.id 1.*node\.id 7/);
    const meta = join(broker.dataDir, 'meta.properties');
    const before = readFileSync(meta, 'utf8');
    for (const [text, says] of [
      [before.replace(/^node\.id=.*$/m, 'node.id=9'), /node\.id 9/],
      [before.replace(/^cluster\.id=.*\n/m, ''), /cluster\.id/],
      ['nonsense', /meta\.properties/],
    ] as const) {
      writeFileSync(meta, text);
      const rejected = await mqlab(['broker', ...sets({ listeners, 'log.dirs': broker.dataDir })]);
      expect([rejected.code, rejected.stdout]).toEqual([1, '']);
      expect(rejected.stderr).toMatch(says);
    }
    writeFileSync(meta, before);
    // Two directories that belong to different clusters.
    const second = `${broker.dataDir}/second`;
    expect((await import('node:fs')).mkdirSync(second)).toBeUndefined();
    writeFileSync(join(second, 'meta.properties'), before.replace(/^cluster\.id=.*$/m, 'cluster.id=another'));
    const mixed = await mqlab(['broker', ...sets({ listeners, 'log.dirs': `${broker.dataDir},${second}` })]);
    expect([mixed.code, mixed.stdout]).toEqual([1, '']);
    expect(mixed.stderr).toMatch(/cluster\.id another/);
    await restartBroker();
    expect(await values(topic)).toEqual(upTo(batchCount));
  });

  test('rebuilds corrupt and missing indexes, after a clean shutdown and after a kill', async () => {
    for (const end of ['stop', 'kill'] as const) {
      const topics = [
        await createTopicWithRecords('index'),
        await createTopicWithRecords('index'),
        await createTopicWithRecords('index'),
      ];
      await broker[end]();
      for (const [i, { directory }] of topics.entries()) {
        for (const name of readdirSync(directory).filter((each) => /\.(index|timeindex)$/.test(each))) {
          const path = join(directory, name);
          const bytes = readFileSync(path);
          if (i === 0) writeFileSync(path, Buffer.alloc(bytes.length + 5, 0xff));
          else if (i === 1) writeFileSync(path, bytes.reverse());
          else (await import('node:fs')).rmSync(path);
        }
      }
      await restartBroker();
      for (const { topic } of topics) {
        expect(await values(topic)).toEqual(upTo(batchCount));
        const middle = await fetch(wire, topic, 25, { partitionMaxBytes: 1 });
        expect([...batchesIn(middle.records!)].map(({ baseOffset }) => baseOffset)).toEqual([25]);
        expect((await produce(wire, topic, batchOf(['after']))).baseOffset).toBe(batchCount);
      }
    }
    expect(broker.stderr()).toMatch(/index.*rebuilding the indexes/);
  });

  test('truncates a torn tail or a corrupt batch, and leaves the other logs intact', async () => {
    const [torn, flipped, whole] = [
      await createTopicWithRecords('torn'),
      await createTopicWithRecords('flipped'),
      await createTopicWithRecords('whole'),
    ];
    await broker.kill();
    const logOf = ({ directory }: { directory: string }) => join(directory, '00000000000000000000.log');
    const size = statSync(logOf(torn)).size;
    truncateSync(logOf(torn), size - 7);
    const bytes = readFileSync(logOf(flipped));
    const at = [...batchesIn(bytes)][20]!.position;
    bytes[at + 200]! ^= 0x10;
    writeFileSync(logOf(flipped), bytes);
    await restartBroker();
    expect(await values(torn.topic)).toEqual(upTo(batchCount - 1));
    expect(await values(flipped.topic)).toEqual(upTo(20));
    expect(await values(whole.topic)).toEqual(upTo(batchCount));
    expect(broker.stderr()).toContain(torn.topic);
    expect(broker.stderr()).toContain(flipped.topic);
    expect((await produce(wire, torn.topic, batchOf(['after']))).baseOffset).toBe(batchCount - 1);
    expect((await produce(wire, flipped.topic, batchOf(['after']))).baseOffset).toBe(20);
  });
});
