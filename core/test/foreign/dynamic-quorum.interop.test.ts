// Kafka 4's recipe for a cluster, with Kafka's own tools: kafka-metadata-quorum changes the voters while a producer and
// an admin client write, and kafka-dump-log reads the result.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runHere } from '../../cli/test/run-program.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { NodeProcess } from '../../local-cluster/node-process.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { eventually, owned } from './harness.ts';
import { dumpLog, java, kafkaClasspath } from './java.ts';

const classpath = kafkaClasspath();
if ('missing' in classpath) console.log(`skipped: a dynamic quorum with Kafka's tools: ${classpath.missing}`);
const IDS = [1, 2, 3];
const TOPIC = 'orders';
const WAIT_MS = 40_000;

describe.skipIf(!owned || 'missing' in classpath)('a dynamic quorum', () => {
  const root = mkdtempSync(join(tmpdir(), 'mqlab-dynamic-'));
  const nodes = new Map<number, NodeProcess>();
  const fileOf = (id: number): string => join(root, `${id}.properties`);
  let brokers: string[];
  let controllers: string[];
  let admin: Admin;

  beforeAll(async () => {
    const addresses = (await freePorts(6)).map((port) => `127.0.0.1:${port}`);
    [brokers, controllers] = [addresses.slice(0, 3), addresses.slice(3)];
    for (const id of IDS) {
      const settings = {
        'process.roles': 'broker,controller',
        'node.id': String(id),
        'controller.quorum.bootstrap.servers': controllers[0]!,
        'controller.listener.names': 'CONTROLLER',
        listeners: `PLAINTEXT://${brokers[id - 1]},CONTROLLER://${controllers[id - 1]}`,
        'log.dirs': join(root, `data-${id}`),
      };
      writeFileSync(
        fileOf(id),
        Object.entries(settings)
          .map((pair) => `${pair.join('=')}\n`)
          .join(''),
      );
      const how = id === 1 ? '--standalone' : '--no-initial-controllers';
      expect(
        (await runHere('storage', 'format', '-t', 'MkU3OEVBNTcwNTJENDM2Qk', '-c', fileOf(id), how)).error,
      ).toBeNull();
      nodes.set(id, new NodeProcess(settings));
    }
    await Promise.all([...nodes.values()].map((each) => each.start()));
    admin = new Admin(realPorts(), { 'bootstrap.servers': brokers.slice(1).join() });
    await admin.createTopics([
      { name: TOPIC, partitions: 3, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } },
    ]);
  });
  afterAll(async () => {
    await admin?.close();
    await Promise.all([...nodes.values()].map((each) => each.kill()));
    rmSync(root, { recursive: true, force: true });
  });

  async function tool(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await java('quorum', args, '', WAIT_MS);
    expect(code, stderr).toBe(0);
    return stdout;
  }

  test('kafka-metadata-quorum adds two voters and removes the leader, and no acknowledged write is lost', async () => {
    const producer = new Producer(realPorts(), { 'bootstrap.servers': brokers.join() });
    const [values, topics]: [string[], string[]] = [[], []];
    let isLoaded = true;
    const load = async (acknowledged: string[], write: (name: string) => Promise<unknown>): Promise<void> => {
      for (let n = 0; isLoaded; n++) {
        // A write that fails may or may not be stored.
        await write(`n${n}`).then(
          () => acknowledged.push(`n${n}`),
          () => {},
        );
        await new Promise((resolve) => setTimeout(resolve, acknowledged === topics ? 100 : 2));
      }
    };
    const loads = [
      load(values, (value) => producer.send({ topic: TOPIC, key: value, value })),
      load(topics, (name) => admin.createTopics([{ name, partitions: 1, replicationFactor: 2 }])),
    ];
    const progress = (): Promise<unknown> => {
      const [records, created] = [values.length, topics.length];
      return eventually('more writes', () => values.length > records + 20 && topics.length > created, WAIT_MS);
    };
    try {
      await progress();
      await tool('--bootstrap-server', brokers[1]!, '--command-config', fileOf(2), 'add-controller');
      await tool('--bootstrap-controller', controllers[0]!, '--command-config', fileOf(3), 'add-controller');
      const { leaderId, voters } = await admin.describeQuorum();
      expect(voters.map(({ replicaId }) => replicaId)).toEqual(IDS);
      await progress();
      const { directoryId } = voters[leaderId - 1]!;
      await tool(
        '--bootstrap-server',
        brokers[2]!,
        'remove-controller',
        '-i',
        String(leaderId),
        `--controller-directory-id=${directoryId}`,
      );
      await progress();
      const others = IDS.filter((id) => id !== leaderId);
      const status = await tool('--bootstrap-controller', controllers[others[0]! - 1]!, 'describe', '--status');
      const listed = JSON.parse(/CurrentVoters: +(.*)/.exec(status)![1]!);
      expect(listed).toEqual(
        others.map((id) => ({
          id,
          directoryId: voters[id - 1]!.directoryId,
          endpoints: [`CONTROLLER://${controllers[id - 1]}`],
        })),
      );
      await nodes.get(leaderId)!.stop(WAIT_MS);
      await progress();
    } finally {
      isLoaded = false;
      await Promise.all(loads);
      await producer.close();
    }
    const consumer = new Consumer(realPorts(), {
      'bootstrap.servers': brokers.join(),
      'auto.offset.reset': 'earliest',
    });
    consumer.assign([0, 1, 2].map((partition) => ({ topic: TOPIC, partition })));
    const missing = new Set(values);
    await eventually(
      'every acknowledged record is read',
      async () => {
        for (const { value } of await consumer.poll(200)) missing.delete(String(value));
        return missing.size === 0;
      },
      WAIT_MS,
    ).finally(() => consumer.close());
    await eventually(
      'every acknowledged topic is listed',
      async () => {
        const names = new Set((await admin.describeTopics(null)).map(({ name }) => name));
        return topics.every((name) => names.has(name));
      },
      WAIT_MS,
    );
  }, 180_000);

  test('mqlab quorum finds the leader from any controller', async () => {
    const { leaderId, voters } = await admin.describeQuorum();
    const follower = voters.find(({ replicaId }) => replicaId !== leaderId)!;
    const run = (...args: string[]) =>
      runHere('quorum', '--bootstrap-controller', controllers[follower.replicaId - 1]!, ...args);
    expect(JSON.parse((await run('describe', '--status', '--json')).stdout).currentVoters).toHaveLength(2);
    const again = await run('--command-config', fileOf(follower.replicaId), 'add-controller');
    expect([again.error?.message, again.stderr]).toEqual([expect.stringContaining('DUPLICATE_VOTER'), '']);
  });

  test('kafka-features shows kraft.version 1, and kafka-dump-log reads every voter change', async () => {
    const features = await java('features', ['--bootstrap-server', brokers.join(), 'describe']);
    expect(features.stdout).toMatch(/kraft\.version.*FinalizedVersionLevel: 1/);
    const dump = async (id: number, name: string): Promise<number[][]> => {
      const path = join(root, `data-${id}`, '__cluster_metadata-0', name);
      const { stdout, errorLines } = await dumpLog([path], '--cluster-metadata-decoder');
      expect(errorLines.filter((line) => !/^(\| offset|Snapshot end offset)/.test(line))).toEqual([]);
      expect(stdout).toMatch(/KRaftVersion.*"kRaftVersion":1/);
      const records = [...stdout.matchAll(/KRaftVoters (.*)/g)].map(([, json]) => JSON.parse(json!));
      return records.map(({ voters }) => voters.map(({ voterId }: { voterId: number }) => voterId));
    };
    expect(await dump(1, '00000000000000000000-0000000000.checkpoint')).toEqual([[1]]);
    const { voters } = await admin.describeQuorum();
    const rest = voters.map(({ replicaId }) => replicaId);
    expect(await dump(rest[0]!, '00000000000000000000.log')).toEqual([[1], [1, 2], IDS, rest]);
  });
});
