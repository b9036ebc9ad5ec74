// Apache Kafka's Connect worker, in distributed mode, copies a file to a topic and the topic to a second file. The
// worker is killed before it has stored the source's latest position. Skipped, with a printed reason, without Java.
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually, type ForeignBroker, owned, skipped, startBroker } from '../../foreign/harness.ts';
import { exposedPorts } from '../../listening.ts';
import { type JavaProcess, javaApplication, runJava } from '../java-application.ts';

const application = owned
  ? await javaApplication(import.meta.dirname)
  : { missing: 'an external broker keeps earlier runs' };
const missing = 'missing' in application ? application.missing : undefined;

const WAIT_MS_MAX = 60_000;
const ORDERS_PER_BATCH = 50;
const batch = (number: number): string[] =>
  Array.from({ length: ORDERS_PER_BATCH }, (_, at) => `order ${number * ORDERS_PER_BATCH + at}`);

describe.skipIf(missing !== undefined && skipped('Kafka Connect', missing))(
  'Kafka Connect',
  { timeout: 200_000 },
  () => {
    let broker: ForeignBroker;
    let directory = '';
    let worker: JavaProcess | undefined;
    const path = (name: string): string => join(directory, name);
    const append = (lines: readonly string[]): void => appendFileSync(path('source.txt'), `${lines.join('\n')}\n`);
    const copied = (): string[] =>
      existsSync(path('sink.txt')) ? readFileSync(path('sink.txt'), 'utf8').split('\n').slice(0, -1) : [];
    const untilCopied = (lines: readonly string[]): Promise<unknown> =>
      eventually(`${lines.at(-1)} in the sink`, () => copied().includes(lines.at(-1)!), WAIT_MS_MAX).catch((error) => {
        throw new Error(`${error.message}\n${worker?.stderr().slice(-3_000)}`);
      });

    /** Starts the worker, and resolves with the URL of its REST API. */
    async function startWorker(): Promise<string> {
      const internalTopics = ['config', 'offset', 'status'].flatMap((name) => [
        `${name}.storage.topic=connect-${name}`,
        `${name}.storage.replication.factor=1`,
      ]);
      const settings = [
        `bootstrap.servers=${broker.bootstrap}`,
        'group.id=connect',
        'listeners=http://127.0.0.1:0',
        'plugin.discovery=service_load',
        'key.converter=org.apache.kafka.connect.storage.StringConverter',
        'value.converter=org.apache.kafka.connect.storage.StringConverter',
        // Offsets are then stored only on a graceful shutdown, so the test decides what a crash repeats.
        'offset.flush.interval.ms=3600000',
        'scheduled.rebalance.max.delay.ms=0',
        ...['', 'consumer.'].flatMap((of) => [`${of}session.timeout.ms=3000`, `${of}heartbeat.interval.ms=500`]),
        ...internalTopics,
        'offset.storage.partitions=1',
        'status.storage.partitions=1',
      ];
      writeFileSync(path('worker.properties'), settings.join('\n'));
      const started = runJava(application, 'connect.Worker', [path('worker.properties')]);
      worker = started;
      const url = await eventually(
        'the worker',
        () => started.lines.find((line) => line.startsWith('http')),
        WAIT_MS_MAX,
      );
      expect(exposedPorts([started.child.pid!])).toEqual([]);
      return url;
    }

    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), 'mqlab-connect-'));
      broker = await startBroker({ set: { 'group.min.session.timeout.ms': 1000, 'auto.create.topics.enable': true } });
    });

    afterAll(async () => {
      await worker?.end('SIGKILL');
      await broker?.dispose();
      rmSync(directory, { recursive: true, force: true });
    });

    test('a source and a sink connector copy every line in order, and resume after a graceful restart', async () => {
      append(batch(0));
      const url = await startWorker();
      const connectors = {
        source: { 'connector.class': 'FileStreamSource', file: path('source.txt'), topic: 'orders' },
        sink: { 'connector.class': 'FileStreamSink', file: path('sink.txt'), topics: 'orders' },
      };
      for (const [name, config] of Object.entries(connectors)) {
        const request = {
          method: 'PUT',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify(config),
        };
        const create = async (): Promise<boolean> => (await fetch(`${url}connectors/${name}/config`, request)).ok;
        await eventually(`the connector ${name}`, create, WAIT_MS_MAX);
      }
      await untilCopied(batch(0));
      await worker!.end('SIGTERM');
      append(batch(1));
      await startWorker();
      await untilCopied(batch(1));
      expect(copied()).toEqual([...batch(0), ...batch(1)]);
    });

    test('after a worker is killed, the file source and sink resume from their offsets, with duplicates but no loss', async () => {
      await worker!.end('SIGKILL');
      append(batch(2));
      await startWorker();
      await untilCopied(batch(2));
      // The second batch was copied before the crash. The sink reads it again, and the source sends it again.
      expect(copied()).toEqual([0, 1, 1, 1, 2].flatMap(batch));
    });
  },
);
