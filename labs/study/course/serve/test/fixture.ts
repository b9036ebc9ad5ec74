/** A server with a stage's Node solution, and a connection to it. Both are closed when the test ends. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { Produce } from '@mqlab/core/protocol/messages/00-produce.ts';
import { Fetch } from '@mqlab/core/protocol/messages/01-fetch.ts';
import { CreateTopics } from '@mqlab/core/protocol/messages/19-create-topics.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import { batchesIn } from '@mqlab/core/protocol/record-batch.ts';
import { type BatchOptions, buildBatch, type RecordInput } from '@mqlab/core/protocol/record-batch-builder.ts';
import { RPC_CLIENT_DEFAULTS, RpcClient } from '@mqlab/core/rpc/rpc-client.ts';
import { expect, onTestFinished, vi } from 'vitest';
import { sourcesOf } from '../../sources.ts';
import { type CourseServer, type ServeOptions, startServer } from '../server.ts';

export const until = <T>(check: () => T): Promise<T> => vi.waitFor(check, { timeout: 60_000, interval: 10 });

export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-serve-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** `edit` replaces one text of the solution. */
export function solution(stage: number, edit?: readonly [from: string, to: string]): ServeOptions {
  const directory = temporaryDirectory();
  const sources = sourcesOf(stage, 'node');
  if (edit) expect([...sources.values()].join()).toContain(edit[0]);
  for (const [name, text] of sources) writeFileSync(join(directory, name), edit ? text.replace(...edit) : text);
  const launch = { directory, command: [process.execPath, 'broker.cjs'], env: process.env, timeoutMs: 60_000 };
  const dataDir = join(directory, 'data');
  return { launch, stage, dataDir, port: 0, retention: 1_000_000, partitions: 1, report() {}, onStderr() {} };
}

/** Also creates the topic `t`. */
export async function serve(options: ServeOptions) {
  const output: string[] = [];
  const server = await startServer({
    ...options,
    report: ({ en }) => output.push(en),
    onStderr: (text) => output.push(text),
  });
  onTestFinished(() => server.close());
  const connection = await connect(server);
  await connection.create('t');
  const kill = async (): Promise<void> => {
    process.kill(server.program.pid!, 'SIGKILL');
    const from = output.length;
    await until(() => expect(output.slice(from).join()).toContain('Restarted'));
  };
  return { ...connection, server, kill, output: () => output.join('\n') };
}

export async function connect({ address }: CourseServer) {
  const client = await RpcClient.connect(realPorts(), address, RPC_CLIENT_DEFAULTS);
  onTestFinished(() => client.close());
  return {
    client,
    async create(name: string, numPartitions = -1) {
      const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }];
      return (await client.send(CreateTopics, { topics, timeoutMs: 30_000 })).topics[0]!;
    },
    async produce(values: readonly (string | RecordInput)[], options: BatchOptions = {}, index = 0) {
      const records = values.map((value) => (typeof value === 'string' ? { value } : value));
      const topicData = [{ name: 't', partitionData: [{ index, records: buildBatch({ ...options, records }) }] }];
      const request = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData };
      return (await client.send(Produce, request, { versionMax: 12 })).responses[0]!.partitionResponses[0]!;
    },
    /** The fields are those of the first partition, and `values` are those of all. */
    async fetch(fetchOffset = 0, { maxWaitMs = 0, minBytes = 1, maxBytes = 1 << 20, indexes = [0] } = {}) {
      const partitions = indexes.map((partition) => ({ partition, fetchOffset, partitionMaxBytes: maxBytes }));
      const request = { maxWaitMs, minBytes, maxBytes, topics: [{ topic: 't', partitions }] };
      const results = (await client.send(Fetch, request, { versionMax: 12 })).responses[0]!.partitions;
      const batches = results.flatMap(({ records }) => [...batchesIn(records!)]);
      const records = batches.flatMap((batch) => [...recordsOf(batch)]);
      const bytes = batches.reduce((sum, batch) => sum + batch.bytes, 0);
      return { ...results[0]!, records, bytes, values: records.map(({ value }) => String(value)) };
    },
  };
}
