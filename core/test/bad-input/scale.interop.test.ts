// One broker serves 1,000 partitions and 2,000 connections in bounded memory, and still responds promptly. Most
// connections are idle, some are in the middle of a frame, and some wait for records.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { Metadata } from '../../protocol/messages/03-metadata.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { median } from '../../support/statistics.ts';
import {
  batchOf,
  createTopic,
  fetch,
  fetchBody,
  headerBytes,
  produce,
  produceBody,
  requestBytes,
  Wire,
} from '../behaviours/wire.ts';
import { type ForeignBroker, freshName, skipped, startBroker } from '../foreign/harness.ts';

const CONNECTIONS = 2000;
const PARTITIONS = 1000;
/** A descriptor for each connection and partition, plus a margin. */
const DESCRIPTORS_MIN = 4096;
/** The number of concurrent connection attempts. A listener's backlog is bounded. */
const CONNECTING = 200;
const mib = 1024 * 1024;

function skipReason(): string | null {
  if (process.platform !== 'linux') return 'needs /proc';
  const limit = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'));
  const descriptors = Number(limit?.[1] ?? 0);
  return descriptors >= DESCRIPTORS_MIN ? null : `${descriptors} open files are allowed, ${DESCRIPTORS_MIN} needed`;
}
const reason = skipReason();

describe.skipIf(reason !== null && skipped('scale', reason))('scale', () => {
  let broker: ForeignBroker;
  let wire: Wire;
  let topic: string;
  const others: Wire[] = [];

  beforeAll(async () => {
    broker = await startBroker({ set: { 'log.cleaner.enable': false } });
    wire = await Wire.open(broker);
    topic = freshName('busy');
    await createTopic(wire, topic);
  });
  afterAll(async () => {
    for (const each of others) each.close();
    wire?.close();
    await broker?.dispose();
  });

  const residentBytes = (): number => {
    const match = /^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${broker.pid}/status`, 'utf8'));
    return Number(match![1]) * 1024;
  };

  const cpuMs = (): number => {
    const [user, system] = readFileSync(`/proc/${broker.pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ').slice(11);
    return 10 * (Number(user) + Number(system));
  };

  async function open(count: number): Promise<Wire[]> {
    const opened: Wire[] = [];
    while (opened.length < count) {
      const some = Array.from({ length: Math.min(CONNECTING, count - opened.length) }, () => Wire.open(broker));
      opened.push(...(await Promise.all(some)));
    }
    others.push(...opened);
    return opened;
  }

  /** Produces, fetches and requests metadata ten times. Returns the broker's median and maximum CPU time per round. */
  async function work(): Promise<{ medianMs: number; longestMs: number }> {
    const times: number[] = [];
    for (let i = 0; i < 10; i++) {
      const began = cpuMs();
      const { errorCode, baseOffset } = await produce(wire, topic, batchOf(['work']));
      expect(errorCode).toBe(0);
      expect((await fetch(wire, topic, baseOffset)).highWatermark).toBe(baseOffset + 1);
      expect((await wire.request(Metadata, 9, { topics: [{ name: topic }] })).topics[0]!.errorCode).toBe(0);
      times.push(cpuMs() - began);
    }
    return { medianMs: median(times), longestMs: Math.max(...times) };
  }

  test(`one broker creates and writes ${PARTITIONS} partitions in under 80 MiB of extra memory, and stays responsive`, async () => {
    const before = residentBytes();
    const names = Array.from({ length: 10 }, (_, i) => freshName(`wide-${i}`));
    const created = await wire.request(CreateTopics, 7, {
      timeoutMs: 30_000,
      topics: names.map((name) => ({
        name,
        numPartitions: PARTITIONS / 10,
        replicationFactor: 1,
        assignments: [],
        configs: [],
      })),
    });
    expect(created.topics.map(({ errorCode }) => errorCode)).toEqual(names.map(() => 0));
    // One batch to each of them, in one request.
    const topicData = names.map((name) => ({
      name,
      partitionData: Array.from({ length: PARTITIONS / 10 }, (_, index) => ({ index, records: batchOf(['first']) })),
    }));
    const stored = await wire.request(Produce, 9, { acks: -1, timeoutMs: 30_000, topicData });
    const responses = stored.responses.flatMap(({ partitionResponses }) => partitionResponses);
    expect([responses.length, responses.filter(({ errorCode }) => errorCode !== 0)]).toEqual([PARTITIONS, []]);
    const { topics } = await wire.request(Metadata, 9, { topics: null });
    expect(topics.flatMap(({ partitions }) => partitions).length).toBe(PARTITIONS + 1);
    expect(residentBytes() - before).toBeLessThan(80 * mib);
    const { medianMs } = await work();
    expect(medianMs).toBeLessThan(500);
  });

  test(`one broker holds ${CONNECTIONS} connections in under 150 MiB of extra memory, and stays responsive`, async () => {
    const before = residentBytes();
    // Four kinds: idle, idle after a 0.5 MB request, inside a frame that declares 100 MB, and in a long poll.
    const share = CONNECTIONS / 4;
    await open(share);
    const large = Buffer.concat(requestBytes(Produce, 9, produceBody('no-such-topic', Buffer.alloc(500_000)), 1));
    for (const each of await open(share)) {
      each.write(large);
      await each.frame();
    }
    const claim = Buffer.alloc(4);
    claim.writeInt32BE(100_000_000);
    for (const each of await open(share)) each.write(claim, headerBytes(0, 9));
    const waiting = fetchBody([{ topic, offset: 1_000_000 }], { maxWaitMs: 60_000 });
    const { logStartOffset, highWatermark } = await fetch(wire, topic, 0);
    expect(logStartOffset).toBe(0);
    const parked = fetchBody([{ topic, offset: highWatermark }], { maxWaitMs: 60_000, minBytes: 1_000_000_000 });
    for (const [i, each] of (await open(share)).entries()) each.send(Fetch, 12, i === 0 ? waiting : parked);
    const { medianMs, longestMs } = await work();
    const grownBytes = residentBytes() - before;
    expect(medianMs).toBeLessThan(500);
    expect(longestMs).toBeLessThan(3000);
    expect(grownBytes).toBeLessThan(150 * mib);
    console.log(
      `${CONNECTIONS} connections, ${PARTITIONS} partitions: ${Math.round(residentBytes() / mib)} MiB ` +
        `(${Math.round(grownBytes / 1024 / CONNECTIONS)} KiB a connection); median ${medianMs.toFixed(1)} ms, longest ${longestMs.toFixed(1)} ms`,
    );
    for (const each of others) each.close();
    others.length = 0;
    expect((await work()).medianMs).toBeLessThan(500);
  });
});
