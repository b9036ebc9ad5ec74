// Malformed network input: oversized, truncated and unknown frames, random bytes, TLS on a plaintext port, and clients
// that stall or disconnect. Each may affect only its own connection. A witness client produces and fetches throughout,
// and all of its acknowledged records must exist at the end.

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { recordsOf } from '../../protocol/record.ts';
import { batchesIn } from '../../protocol/record-batch.ts';
import { decodeResponse } from '../../rpc/request-codec.ts';
import {
  batchOf,
  createTopic,
  fetch,
  fetchBody,
  framed,
  headerBytes,
  produce,
  produceBody,
  requestBytes,
  Wire,
} from '../behaviours/wire.ts';
import { eventually, type ForeignBroker, freshName, startBroker } from '../foreign/harness.ts';

const frameBytesMax = 2 * 1024 * 1024;
const idleMsMax = 3000;
/** Invalid input must close the connection immediately, not through the idle timeout. */
const rejectMsMax = 2500;
const mib = 1024 * 1024;

describe('malformed network input', () => {
  let broker: ForeignBroker;
  let wire: Wire;
  let topic: string;
  let isOver = false;
  let witness: Promise<number>;

  /** Produces, reads back and counts records until the tests end. Any error fails the test. */
  async function runWitness(): Promise<number> {
    const own = await Wire.open(broker);
    let count = 0;
    for (; !isOver; count++) {
      const response = await produce(own, topic, batchOf([`witness ${count}`]));
      expect([response.errorCode, response.baseOffset]).toEqual([0, count]);
      expect((await fetch(own, topic, count)).highWatermark).toBe(count + 1);
      await sleep(10);
    }
    own.close();
    return count;
  }

  beforeAll(async () => {
    broker = await startBroker({
      set: { 'socket.request.max.bytes': frameBytesMax, 'connections.max.idle.ms': idleMsMax },
    });
    wire = await Wire.open(broker);
    topic = freshName('witness');
    await createTopic(wire, topic);
    wire.close();
    witness = runWitness();
    witness.catch(() => {});
  });

  afterAll(async () => {
    isOver = true;
    await broker?.dispose();
  });

  async function closes(what: string, write: (other: Wire) => void, msMax?: number): Promise<void> {
    const other = await Wire.open(broker);
    write(other);
    expect(await other.isClosedBy(msMax), what).toBe(true);
    other.close();
  }
  const size = (bytes: number): Buffer => {
    const field = Buffer.alloc(4);
    field.writeInt32BE(bytes);
    return field;
  };

  // Behaviors: W7
  test('a frame above socket.request.max.bytes, even 2 GiB, closes the connection before its body arrives', async () => {
    await closes('one byte too many', (other) => other.write(size(frameBytesMax + 1)), rejectMsMax);
    await closes('2 GiB', (other) => other.write(size(0x7fff_ffff)), rejectMsMax);
    await eventually('the logged reason', () => broker.stderr().includes(`${frameBytesMax + 1} bytes`));
  });

  test('a frame with a negative size, zero size or no space for a header closes the connection', async () => {
    await closes('−1', (other) => other.write(size(-1)), rejectMsMax);
    await closes('least', (other) => other.write(size(-0x8000_0000)), rejectMsMax);
    await closes('0', (other) => other.write(size(0)), rejectMsMax);
    await closes('3', (other) => other.write(size(3), Buffer.alloc(3)), rejectMsMax);
  });

  test('a truncated request closes the connection, and one with trailing bytes gets a normal response, as in Kafka', async () => {
    const [whole] = requestBytes(ApiVersions, 3, { clientSoftwareName: 'wire', clientSoftwareVersion: '1' }, 1);
    const body = whole!.subarray(4);
    for (let cut = 8; cut < body.length; cut++) {
      await closes(`cut at ${cut}`, (other) => other.write(framed(body.subarray(0, cut))), rejectMsMax);
    }
    const longer = await Wire.open(broker);
    longer.write(framed(body, Buffer.from('more')));
    expect(decodeResponse(ApiVersions, 3, await longer.frame()).errorCode).toBe(0);
    longer.close();
    const parts = Buffer.concat(requestBytes(Produce, 9, produceBody(topic, batchOf(['cut'])), 1)).subarray(4);
    for (const cut of [9, 20, 30, 60, parts.length - 3]) {
      await closes(`produce cut at ${cut}`, (other) => other.write(framed(parts.subarray(0, cut))), rejectMsMax);
    }
  });

  // Behaviors: W6
  test('an unknown API key, an unknown version or an array length beyond the frame closes the connection', async () => {
    await closes('key', (other) => other.write(framed(headerBytes(4711, 0))), rejectMsMax);
    await closes('version', (other) => other.write(framed(headerBytes(3, 99))), rejectMsMax);
    // Metadata v1 for 2^31−1 topics in a frame of 18 bytes.
    await closes('count', (other) => other.write(framed(headerBytes(3, 1), size(0x7fff_ffff))), rejectMsMax);
    // Metadata v9 with a compact array of 2^31 topics.
    await closes(
      'varint',
      (other) => other.write(framed(headerBytes(3, 9), Buffer.from([0, 0xff, 0xff, 0xff, 0xff, 0x0f]))),
      rejectMsMax,
    );
  });

  test('a request with too many array elements closes the connection', async () => {
    // Metadata v1 for 600,000 topics: 1.8 MB that would decode to hundreds of MB.
    const topics = Buffer.alloc(600_000 * 3, Buffer.from([0, 1, 0x61]));
    await closes('topics', (other) => other.write(framed(headerBytes(3, 1), size(600_000), topics)), rejectMsMax);
    await eventually('the logged reason', () => /600000 elements exceeds the limit/.test(broker.stderr()));
  });

  test('random bytes, an HTTP request or a TLS hello on a plaintext port close the connection', async () => {
    await closes('HTTP', (other) => other.write(Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')), rejectMsMax);
    const hello = Buffer.from('16030100c8010000c40303', 'hex');
    await closes('TLS', (other) => other.write(hello, Buffer.alloc(190, 7)), rejectMsMax);
    let state = 12345;
    const random = (): number => (state = (Math.imul(state, 1103515245) + 12345) & 0x7fff_ffff) >>> 8;
    await Promise.all(
      Array.from({ length: 60 }, async (_, i) => {
        const bytes = Buffer.from(Array.from({ length: 1 + (random() % 300) }, () => random() & 0xff));
        // Every second input is a well-formed frame with a random body. An incomplete frame is closed by the idle
        // timeout.
        await closes(
          `garbage ${i}`,
          (other) => other.write(i % 2 === 0 ? framed(headerBytes(random() % 90, random() % 20), bytes) : bytes),
          idleMsMax + 8000,
        );
      }),
    );
  });

  // Behaviors: W7
  test('a silent client and one that stops mid-frame are disconnected after connections.max.idle.ms', async () => {
    const began = Date.now();
    await Promise.all([
      closes('silent', () => {}, idleMsMax + 8000),
      closes('half a size', (other) => other.write(Buffer.from([0, 0])), idleMsMax + 8000),
      closes('half a frame', (other) => other.write(size(1000), headerBytes(3, 1)), idleMsMax + 8000),
      closes('a large claim', (other) => other.write(size(frameBytesMax), headerBytes(0, 9)), idleMsMax + 8000),
    ]);
    expect(Date.now() - began).toBeGreaterThanOrEqual(idleMsMax - 100);
    // A client in a long poll is not idle.
    const waiting = await Wire.open(broker);
    const quiet = freshName('quiet');
    await createTopic(waiting, quiet);
    const parked = waiting.request(Fetch, 12, fetchBody([{ topic: quiet, offset: 0 }], { maxWaitMs: idleMsMax + 500 }));
    expect((await parked).errorCode).toBe(0);
    waiting.close();
  });

  test('a client that disconnects during a Produce request leaves no partial batch in the log', async () => {
    const name = freshName('leaves');
    const admin = await Wire.open(broker);
    await createTopic(admin, name);
    const bytes = Buffer.concat(requestBytes(Produce, 9, produceBody(name, batchOf(['x'.repeat(100_000)])), 1));
    for (const cut of [10, 1000, 99_999]) {
      const other = await Wire.open(broker);
      other.write(bytes.subarray(0, cut));
      await sleep(20);
      other.close();
    }
    expect((await fetch(admin, name, 0)).highWatermark).toBe(0);
    for (let i = 0; i < 5; i++) {
      const other = await Wire.open(broker);
      other.write(bytes);
      if (i % 2 === 0) await sleep(20);
      other.close();
    }
    // Data sent before the disconnect may still arrive, so wait until the log stops growing.
    let settled = -2;
    for (let now = -1; now !== settled;) {
      settled = now;
      await sleep(300);
      now = (await fetch(admin, name, 0)).highWatermark;
    }
    // A batch is stored completely or not at all.
    const { records, highWatermark } = await fetch(admin, name, 0);
    const batches = [...batchesIn(records ?? Buffer.alloc(0))];
    expect(batches.map(({ baseOffset, isCrcValid }) => [baseOffset, isCrcValid])).toEqual(
      batches.map((_, i) => [i, true]),
    );
    expect(batches.length).toBe(highWatermark);
    expect((await produce(admin, name, batchOf(['next']))).baseOffset).toBe(highWatermark);
    admin.close();
  });

  test.skipIf(process.platform !== 'linux')(
    "20 clients that request 4.5 GB and never read it grow the broker's memory by less than 100 MiB",
    async () => {
      const name = freshName('slow');
      const admin = await Wire.open(broker);
      await createTopic(admin, name);
      for (let i = 0; i < 16; i++) {
        expect((await produce(admin, name, batchOf(['z'.repeat(900_000)]))).errorCode).toBe(0);
      }
      const before = residentBytes(broker.pid!);
      const readers = await Promise.all(Array.from({ length: 20 }, () => Wire.open(broker)));
      for (const reader of readers) {
        reader.stopReading();
        // Each client requests 16 × 14 MB at once, which is 4.5 GB in total.
        const body = fetchBody([{ topic: name, offset: 0 }], { partitionMaxBytes: 32 * mib, maxBytes: 32 * mib });
        for (let i = 0; i < 16; i++) reader.write(...requestBytes(Fetch, 12, body, i));
      }
      await sleep(700);
      expect(residentBytes(broker.pid!) - before).toBeLessThan(100 * mib);
      // A client that does read gets the data.
      expect((await fetch(admin, name, 0, { partitionMaxBytes: 32 * mib })).records!.length).toBeGreaterThan(
        14_000_000,
      );
      for (const reader of readers) reader.close();
      admin.close();
    },
  );

  test('a well-behaved client sees no error during the malformed input, and its records survive a kill', async () => {
    isOver = true;
    const count = await witness;
    expect(count).toBeGreaterThan(20);
    await broker.kill();
    await broker.restart();
    const own = await Wire.open(broker);
    const found: string[] = [];
    for (let offset = 0; offset < count; offset = found.length) {
      const { records, errorCode } = await fetch(own, topic, offset, { maxWaitMs: 500 });
      if (errorCode !== 0) await sleep(20);
      for (const batch of batchesIn(records ?? Buffer.alloc(0))) {
        for (const record of recordsOf(batch)) found.push(record.value!.toString());
      }
    }
    expect(found).toEqual(Array.from({ length: count }, (_, i) => `witness ${i}`));
    own.close();
  });
});

function residentBytes(pid: number): number {
  const match = /^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  return Number(match![1]) * 1024;
}
