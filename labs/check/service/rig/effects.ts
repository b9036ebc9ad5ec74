/** The places where the effects of messages can be seen. Each returns all effects so far, oldest first. */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gunzipSync } from 'node:zlib';
import type { Cluster } from './cluster.ts';
import { recordText } from './kafka-bodies.ts';
import type { Messages } from './messages.ts';
import type { CommandResult } from './processes.ts';

const EFFECTS_MAX = 200_000;
const BODY_BYTES_MAX = 16 * 1024 * 1024;
const READ_MS_MAX = 10_000;
const READ_COMMITTED = 1;
const LATEST_TIMESTAMP = -1;

export interface Effect {
  readonly text: string;
  /** For a record: its partition and key. Order is defined only within them. */
  readonly partition?: number;
  readonly key?: string;
}

export interface EffectSource {
  /** The flag that selects it. */
  readonly flag: string;
  /** @throws Error if the effects cannot be read now. */
  read(): Promise<readonly Effect[]>;
  close?(): Promise<void>;
}

export function commandEffects(run: () => Promise<CommandResult>): EffectSource {
  return {
    flag: '--effects',
    read: async () => {
      const { exitCode, stdout, stderr } = await run();
      // grep exits with 1 if it finds nothing.
      if (exitCode === 0 || (exitCode === 1 && stderr.trim() === ''))
        return stdout.split('\n').map((text) => ({ text }));
      const how = exitCode === null ? 'timed out' : `exited with code ${exitCode}`;
      throw new Error(`${how}: ${(stderr || stdout).trim().slice(-500)}`);
    },
  };
}

export function functionEffects(read: () => Iterable<unknown> | Promise<Iterable<unknown>>): EffectSource {
  const textOf = (each: unknown): string => (typeof each === 'object' ? JSON.stringify(each) : String(each));
  return {
    flag: '--effects',
    read: async () => {
      const found = await read();
      return [...(typeof found === 'string' ? found.split('\n') : found)].map((each) => ({ text: textOf(each) }));
    },
  };
}

/** Effects that mqlab is told about as they happen. */
export class CollectedEffects implements EffectSource {
  readonly flag: string;
  readonly #effects: Effect[] = [];

  constructor(flag: string) {
    this.flag = flag;
  }

  add(effect: Effect): void {
    if (this.#effects.length < EFFECTS_MAX) this.#effects.push(effect);
  }

  async read(): Promise<readonly Effect[]> {
    return [...this.#effects];
  }
}

/** Returns everything up to the last stable offset. */
export function topicEffects(cluster: Cluster, name: string): EffectSource {
  const topic = cluster.nameOf(name);
  const reader = cluster.newReader();
  const effects = new CollectedEffects('--effects-topic');
  return {
    flag: effects.flag,
    read: async () => {
      // The service may add partitions.
      const [described] = await cluster.admin.describeTopics([topic]);
      const partitions = described!.partitions.map(({ index }) => ({ topic, partition: index }));
      if (partitions.length !== reader.assignment().length) reader.assign(partitions);
      const queries = partitions.map((each) => ({ ...each, timestamp: LATEST_TIMESTAMP }));
      const ends = await cluster.admin.listOffsets(queries, READ_COMMITTED);
      const deadlineMs = performance.now() + READ_MS_MAX;
      for (const each of partitions) {
        while ((await reader.position(each)) < ends.get(`${topic}-${each.partition}`)!.offset) {
          if (performance.now() > deadlineMs) throw new Error(`timed out while reading ${name}`);
          for (const record of await reader.poll(20)) {
            effects.add({ text: recordText(record), partition: record.partition, key: String(record.key) });
          }
        }
      }
      return effects.read();
    },
    close: () => reader.close({ timeoutMs: 0 }),
  };
}

/** A downstream service that accepts every request. Like a payment API, it ignores a repeated `Idempotency-Key`. */
export async function httpEffects(messages: Messages): Promise<EffectSource & { readonly port: number }> {
  const effects = new CollectedEffects('--effects-http');
  const keys = new Set<string>();
  const server = createServer((request, response) => {
    textOf(request).then(
      (text) => {
        const key = request.headers['idempotency-key'] ?? request.headers['x-idempotency-key'];
        const scopedKey = key === undefined ? null : `${request.url} ${key}`;
        if (scopedKey === null || !keys.has(scopedKey)) effects.add({ text });
        if (scopedKey !== null && messages.in(text).length > 0 && keys.size < EFFECTS_MAX) keys.add(scopedKey);
        response.writeHead(200, { 'content-type': 'application/json', 'content-length': 2 }).end('{}');
      },
      () => response.destroy(),
    );
  });
  // An idle connection that closes is a fault, and faults are injected only on purpose.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    flag: effects.flag,
    port: (server.address() as AddressInfo).port,
    read: () => effects.read(),
    close: async () => server.close().closeAllConnections(),
  };
}

async function textOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
  }
  const body = Buffer.concat(chunks);
  const isCompressed = request.headers['content-encoding'] === 'gzip';
  return `${request.method} ${request.url} ${isCompressed ? gunzipSync(body, { maxOutputLength: BODY_BYTES_MAX }) : body}`;
}
