/**
 * A minimal client. It sends one prebuilt produce frame repeatedly and discards fetched bytes. It uses almost no CPU
 * time, so the broker's cost is visible on a shared machine.
 *
 * Invariant: at most `inFlight` requests are outstanding. Responses are not decoded. A rejected batch shows up later as
 * an empty fetch.
 */
import net from 'node:net';
import tls from 'node:tls';
import { Produce } from '@mqlab/core/protocol/messages/00-produce.ts';
import { Fetch } from '@mqlab/core/protocol/messages/01-fetch.ts';
import { buildBatch } from '@mqlab/core/protocol/record-batch-builder.ts';
import { encodeRequest } from '@mqlab/core/rpc/request-codec.ts';
import { randomTextPayload, valuesOf } from '../../common/workload/payload.ts';

export interface PrebuiltBatch {
  readonly bytes: Buffer;
  readonly records: number;
}

/** A port on loopback. With `authority`, the connection uses TLS and trusts that PEM certificate. */
export type Endpoint = number | { readonly port: number; readonly authority: string };

/** The last versions that use topic names instead of ids. */
const PRODUCE_VERSION = 12;
const FETCH_VERSION = 12;
const SEED = 20_260_105;
const CLIENT_ID = 'prebuilt';
const RECORD_OVERHEAD_BYTES = 8;
const RECEIVE_BYTES = 1024 * 1024;
const SIZE_BYTES = 4;

export function prebuiltBatch(batchBytes: number, recordBytes: number): PrebuiltBatch {
  const values = valuesOf(randomTextPayload(recordBytes, SEED));
  const records = Math.max(1, Math.floor(batchBytes / (recordBytes + RECORD_OVERHEAD_BYTES)));
  const timestamp = Date.now();
  const bytes = buildBatch({
    records: Array.from({ length: records }, (_, i) => ({ timestamp, key: null, value: values[i % values.length]! })),
  });
  return { bytes, records };
}

/**
 * Sends the batch `count` times to partition 0, and resolves after the last response.
 *
 * @param together Requests per write. More make the client cheaper.
 * @param acks 1, or −1 for all replicas.
 */
export function produceFrames(
  endpoint: Endpoint,
  topic: string,
  batch: PrebuiltBatch,
  count: number,
  inFlight: number,
  together = 1,
  acks = 1,
) {
  const topicData = [{ name: topic, partitionData: [{ index: 0, records: batch.bytes }] }];
  const parts = encodeRequest(Produce, PRODUCE_VERSION, 1, CLIENT_ID, { acks, timeoutMs: 30_000, topicData });
  const frame = Buffer.concat(parts as Uint8Array[]);
  const frames = Buffer.concat(Array.from({ length: together }, () => frame));
  let sent = 0;
  let answered = 0;
  return talk(endpoint, (socket) => {
    const fill = (): void => {
      while (sent < count) {
        const next = Math.min(together, count - sent);
        if (sent - answered + next > inFlight) break;
        socket.write(next === together ? frames : frames.subarray(0, next * frame.length));
        sent += next;
      }
      if (answered === count) socket.destroy();
    };
    fill();
    return () => {
      answered++;
      fill();
    };
  });
}

/** Reads `bytes` from the start of a topic that `produceFrames` wrote, with one fetch in flight. */
export function fetchFrames(endpoint: Endpoint, topic: string, batch: PrebuiltBatch, bytes: number, bytesMax: number) {
  let read = 0;
  return talk(endpoint, (socket) => {
    const ask = (): void => {
      const fetchOffset = (read / batch.bytes.length) * batch.records;
      const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: bytesMax }] }];
      const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: bytesMax };
      const parts = encodeRequest(Fetch, FETCH_VERSION, 1, CLIENT_ID, { ...limits, topics, forgottenTopicsData: [] });
      socket.write(Buffer.concat(parts as Uint8Array[]));
    };
    ask();
    return (frameBytes) => {
      const batches = Math.floor(frameBytes / batch.bytes.length);
      if (batches === 0) return socket.destroy(new Error(`A fetch returned no records after ${read} bytes`));
      read += batches * batch.bytes.length;
      if (read >= bytes) socket.destroy();
      else ask();
    };
  });
}

/**
 * Calls `begin` after connecting, and the function that it returns with the size of each response. Resolves when the
 * socket closes.
 */
function talk(endpoint: Endpoint, begin: (socket: net.Socket) => (frameBytes: number) => unknown): Promise<void> {
  const buffer = Buffer.allocUnsafeSlow(RECEIVE_BYTES);
  const sizeField = Buffer.alloc(SIZE_BYTES);
  let sizeBytes = 0;
  let left = 0;
  let onAnswer: (frameBytes: number) => unknown = () => {};
  const take = (length: number): boolean => {
    for (let at = 0; at < length;) {
      if (sizeBytes < SIZE_BYTES) {
        sizeField[sizeBytes++] = buffer[at++]!;
        left = sizeBytes === SIZE_BYTES ? sizeField.readInt32BE(0) : 0;
        continue;
      }
      const taken = Math.min(left, length - at);
      at += taken;
      left -= taken;
      if (left > 0) continue;
      sizeBytes = 0;
      onAnswer(sizeField.readInt32BE(0));
    }
    return true;
  };
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', onread: { buffer, callback: take } };
    const socket =
      typeof endpoint === 'number'
        ? net.connect({ ...options, port: endpoint })
        : tls.connect({ ...options, port: endpoint.port, ca: endpoint.authority });
    socket.setNoDelay(true);
    socket.once('connect', () => {
      onAnswer = begin(socket);
    });
    socket.once('error', reject);
    socket.once('close', () => resolve());
  });
}
