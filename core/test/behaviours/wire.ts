// A raw client for the behavior tests. It sends any API key, version and bytes over a real socket, and reads responses
// in order. The tests run unchanged against mqlab and Apache Kafka. `MQLAB_FOREIGN_BOOTSTRAP` or
// `MQLAB_FOREIGN_COMMAND` (see ../foreign/harness.ts) select another broker. A test that fails on Kafka is wrong.
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { OffsetFetch } from '../../protocol/messages/09-offset-fetch.ts';
import { FindCoordinator } from '../../protocol/messages/10-find-coordinator.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import type { BatchOptions, RecordInput } from '../../protocol/record-batch-builder.ts';
import { buildBatch } from '../../protocol/record-batch-builder.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../../protocol/schema.ts';
import { decodeResponse, encodeRequest } from '../../rpc/request-codec.ts';

const responseMsMax = 15_000;

/** The broker closed the connection before it responded. */
export class ConnectionClosed extends Error {}

export class Wire {
  readonly #socket: Socket;
  #chunks: Buffer[] = [];
  #receivedBytes = 0;
  #isEnded = false;
  #wake: () => void = () => {};
  #correlationId = 1;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.#receivedBytes += chunk.length;
      this.#wake();
    });
    const ended = (): void => {
      this.#isEnded = true;
      this.#wake();
    };
    socket.on('close', ended).on('end', ended).on('error', ended);
  }

  static open(address: { readonly host: string; readonly port: number }): Promise<Wire> {
    return new Promise((resolve, reject) => {
      const socket = connect(address.port, address.host, () => {
        socket.off('error', reject);
        socket.setNoDelay();
        resolve(new Wire(socket));
      });
      socket.once('error', reject);
    });
  }

  /** Stops reading, so responses accumulate in the broker and the kernel's buffers. */
  stopReading(): void {
    this.#socket.pause();
  }

  write(...bytes: Uint8Array[]): void {
    for (const each of bytes) this.#socket.write(each);
  }

  close(): void {
    this.#socket.destroy();
  }

  /**
   * Sends a request at exactly this version, without waiting. Returns a way to read its response. Read responses in
   * order.
   */
  send<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    version: number,
    body: RequestInput<Api<Req, Res>>,
  ): () => Promise<ResponseOf<Api<Req, Res>>> {
    const correlationId = this.#correlationId++;
    this.write(...requestBytes(api, version, body, correlationId));
    return async () => {
      const frame = await this.frame();
      if (frame.readInt32BE(0) !== correlationId) throw new Error(`unexpected correlation id ${frame.readInt32BE(0)}`);
      return decodeResponse(api, version, frame);
    };
  }

  request<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    version: number,
    body: RequestInput<Api<Req, Res>>,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    return this.send(api, version, body)();
  }

  /** The next frame, without its size. Rejects with `ConnectionClosed` when the broker closes instead. */
  async frame(): Promise<Buffer> {
    for (const deadline = Date.now() + responseMsMax; ;) {
      if (this.#receivedBytes >= 4) {
        if (this.#chunks[0]!.length < 4) this.#join();
        const end = 4 + this.#chunks[0]!.readInt32BE(0);
        if (this.#receivedBytes >= end) {
          const all = this.#join();
          this.#chunks = end < all.length ? [all.subarray(end)] : [];
          this.#receivedBytes -= end;
          return all.subarray(4, end);
        }
      }
      if (this.#isEnded) throw new ConnectionClosed('the broker closed the connection');
      await this.#more(deadline);
    }
  }

  /** True if the broker closes the connection within `msMax` without sending more data. */
  async isClosedBy(msMax = responseMsMax): Promise<boolean> {
    const deadline = Date.now() + msMax;
    while (!this.#isEnded && this.#receivedBytes === 0 && Date.now() < deadline) {
      await this.#more(deadline).catch(() => {});
    }
    return this.#isEnded && this.#receivedBytes === 0;
  }

  #join(): Buffer {
    const all = this.#chunks.length === 1 ? this.#chunks[0]! : Buffer.concat(this.#chunks);
    this.#chunks = [all];
    return all;
  }

  #more(deadline: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error('no response')), Math.max(0, deadline - Date.now()));
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}

/** A whole frame with its size. */
export function requestBytes<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  version: number,
  body: RequestInput<Api<Req, Res>>,
  correlationId: number,
): Buffer[] {
  return encodeRequest(api, version, correlationId, 'wire', body) as Buffer[];
}

/** Wraps these bytes in a frame. */
export function framed(...parts: Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  const frame = Buffer.alloc(4 + body.length);
  frame.writeInt32BE(body.length, 0);
  frame.set(body, 4);
  return frame;
}

/** A request header with key, version, correlation id 7 and client id. Flexible versions need one more byte. */
export function headerBytes(apiKey: number, apiVersion: number): Buffer {
  const header = Buffer.alloc(14);
  header.writeInt16BE(apiKey, 0);
  header.writeInt16BE(apiVersion, 2);
  header.writeInt32BE(7, 4);
  header.writeInt16BE(4, 8);
  header.write('wire', 10);
  return header;
}

export async function createTopic(
  wire: Wire,
  name: string,
  partitionCount = 1,
  configs: Readonly<Record<string, string>> = {},
): Promise<string> {
  const entries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
  const { topics } = await wire.request(CreateTopics, 7, {
    topics: [{ name, numPartitions: partitionCount, replicationFactor: 1, assignments: [], configs: entries }],
  });
  const { errorCode, errorMessage, topicId } = topics[0]!;
  if (errorCode !== 0) throw new Error(`${name}: ${errorCode} ${errorMessage}`);
  // The controller responds slightly before the broker becomes leader.
  for (let partition = 0; partition < partitionCount; partition++) {
    for (const deadline = Date.now() + responseMsMax; Date.now() < deadline; await sleep(20)) {
      const { responses } = await wire.request(Fetch, 12, fetchBody([{ topic: name, partition, offset: 0 }]));
      if (responses[0]!.partitions[0]!.errorCode === 0) break;
    }
  }
  return topicId;
}

/** Returns once the group has a coordinator. */
export async function findCoordinator(wire: Wire, group: string): Promise<void> {
  for (const deadline = Date.now() + responseMsMax; Date.now() < deadline; await sleep(50)) {
    const { coordinators } = await wire.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: [group] });
    if (coordinators[0]!.errorCode !== 0) continue;
    const { groups } = await wire.request(OffsetFetch, 8, { groups: [{ groupId: group, topics: null }] });
    if (groups[0]!.errorCode === 0) return;
  }
  throw new Error(`no coordinator for ${group}`);
}

/** A batch of records with these values and the current timestamp. */
export function batchOf(values: readonly (string | RecordInput)[], options: BatchOptions = {}): Buffer {
  const timestamp = Date.now();
  const records = values.map((each) =>
    typeof each === 'string' ? { timestamp, key: 'k', value: each } : { timestamp, ...each },
  );
  return buildBatch({ ...options, records });
}

/** Produces one batch, and returns the partition's response. */
export async function produce(
  wire: Wire,
  topic: string,
  records: Buffer,
  { version = 9, acks = -1, partition = 0 }: { version?: number; acks?: number; partition?: number } = {},
) {
  const { responses } = await wire.request(Produce, version, produceBody(topic, records, acks, partition));
  return responses[0]!.partitionResponses[0]!;
}

export function produceBody(topic: string, records: Buffer | null, acks = -1, index = 0): RequestInput<typeof Produce> {
  return { acks, timeoutMs: 10_000, topicData: [{ name: topic, partitionData: [{ index, records }] }] };
}

export interface FetchOptions {
  readonly version?: number;
  readonly maxWaitMs?: number;
  readonly minBytes?: number;
  readonly maxBytes?: number;
  readonly partitionMaxBytes?: number;
  readonly isolationLevel?: number;
  readonly currentLeaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
  readonly sessionId?: number;
  readonly sessionEpoch?: number;
}

export function fetchBody(
  requested: readonly { readonly topic: string; readonly partition?: number; readonly offset: number }[],
  options: FetchOptions = {},
): RequestInput<typeof Fetch> {
  return {
    maxWaitMs: options.maxWaitMs ?? 0,
    minBytes: options.minBytes ?? 1,
    maxBytes: options.maxBytes ?? 50_000_000,
    isolationLevel: options.isolationLevel ?? 0,
    sessionId: options.sessionId ?? 0,
    sessionEpoch: options.sessionEpoch ?? -1,
    topics: requested.map(({ topic, partition, offset }) => ({
      topic,
      partitions: [
        {
          partition: partition ?? 0,
          fetchOffset: offset,
          partitionMaxBytes: options.partitionMaxBytes ?? 1_000_000,
          currentLeaderEpoch: options.currentLeaderEpoch ?? -1,
          lastFetchedEpoch: options.lastFetchedEpoch ?? -1,
        },
      ],
    })),
    forgottenTopicsData: [],
    rackId: '',
  };
}

/** Fetches one partition, and returns its response. */
export async function fetch(wire: Wire, topic: string, offset: number, options: FetchOptions = {}) {
  const { responses } = await wire.request(Fetch, options.version ?? 12, fetchBody([{ topic, offset }], options));
  return responses[0]!.partitions[0]!;
}
