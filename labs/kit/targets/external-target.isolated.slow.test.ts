import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { NodeProcess } from '@mqlab/core/local-cluster/node-process.ts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openExternalTarget } from './external-target.ts';
import { releaseOf } from './external-version.ts';

const directory = mkdtempSync(join(tmpdir(), 'mqlab-external-'));
let broker: NodeProcess;
let bootstrap = '';
beforeAll(async () => {
  const [port] = (await freePorts(1)) as [number];
  bootstrap = `127.0.0.1:${port}`;
  broker = new NodeProcess({
    'log.dirs': join(directory, 'data'),
    listeners: `PLAINTEXT://${bootstrap}`,
    'node.id': '5',
  });
  await broker.start();
});
afterAll(async () => {
  await broker.kill();
  rmSync(directory, { recursive: true });
});

/** Sends until a lost response has duplicated a record, and returns its offset. The next response may be for Metadata. */
async function duplicated(send: () => Promise<object>, dropNextResponse: () => void): Promise<number> {
  const next = async () => ((await send()) as { offset: number }).offset;
  let [before, offset] = [0, await next()];
  for (let tries = 0; tries < 3 && offset - before !== 2; tries++) {
    dropNextResponse();
    [before, offset] = [offset, await next()];
  }
  expect(offset - before).toBe(2);
  return offset;
}

test("killBroker() and startBroker() run the user's shell commands with the node id, and close() restarts a killed broker", async () => {
  const commandLog = join(directory, 'said');
  const echoCommand = (word: string): string => `echo ${word} {id} >> ${commandLog}`;
  const nodeCommands = {
    kill: echoCommand('kill'),
    start: echoCommand('start'),
    pause: echoCommand('pause'),
    resume: echoCommand('resume'),
    allowsOutage: true,
  };
  const target = await openExternalTarget({ seed: 1, bootstrap, nodeCommands });
  expect(target.nodes.map((node) => node.id)).toEqual([5]);
  expect(target.version).toMatch(/^Kafka protocol of 4\.\d \(metadata\.version \d+\)$/);
  expect([target.can('kill-broker'), target.can('pause-broker'), target.can('power-cut')]).toEqual([true, true, false]);
  await target.killBroker(5);
  await target.killBroker(5);
  await target.startBroker(5);
  await target.killBroker(5);
  await target.close();
  expect(readFileSync(commandLog, 'utf8')).toBe('kill 5\nstart 5\nkill 5\nstart 5\n');
});

test('a lost response and a crash can be injected into an application on an external cluster', async () => {
  const target = await openExternalTarget({ seed: 1, bootstrap });
  expect([target.can('drop-response'), target.can('crash-app')]).toEqual([true, true]);
  const admin = await target.app('operator').client('mqlab').admin();
  await admin.createTopic('lost-answers', 1);
  const app = target.app('p1');
  const producer = await app.client('mqlab').producer({ acks: 1, idempotence: false, lingerMs: 0 });
  const record = { topic: 'lost-answers', partition: 0, key: null, value: 'v' };
  const offset = await duplicated(
    () => producer.send(record),
    () => target.dropNextResponse('p1'),
  );
  let isHeard = false;
  target.cutLink('p1');
  void producer.send(record).then(() => {
    isHeard = true;
  });
  target.crashApp('p1');
  expect(app.alive).toBe(false);
  expect((await admin.offsets('lost-answers'))[0]!.end).toBe(offset + 1);
  expect(isHeard).toBe(false);
  await target.close();
});

test('with 30 applications and no spare proxy, a kafkajs client is rejected but a dropped response still reaches an mqlab client', async () => {
  const target = await openExternalTarget({ seed: 1, bootstrap });
  const app = Array.from({ length: 30 }, (_, at) => target.app(`p${at}`)).at(-1)!;
  expect(() => app.client('kafkajs')).toThrow('No proxy is ready for p29');
  await (await app.client('mqlab').admin()).createTopic('shared', 1);
  const producer = await app.client('mqlab').producer({ acks: 1, idempotence: false, lingerMs: 0 });
  const record = { topic: 'shared', partition: 0, key: null, value: 'v' };
  await duplicated(
    () => producer.send(record),
    () => target.dropNextResponse(app.name),
  );
  await target.close();
});

test('node faults are unavailable without commands, and a failing command is reported with its output', async () => {
  const plain = await openExternalTarget({ seed: 1, bootstrap });
  expect(plain.can('kill-broker')).toBe(false);
  await expect(plain.killBroker(5)).rejects.toThrow('Target external does not support kill-broker');
  await plain.close();
  const nodeCommands = { kill: 'echo no such node {id} >&2; exit 3', start: 'true', allowsOutage: true };
  const failing = await openExternalTarget({ seed: 1, bootstrap, nodeCommands });
  await expect(failing.killBroker(5)).rejects.toThrow(/exit code 3\nno such node 5/);
  await failing.close();
  await expect(openExternalTarget({ seed: 1, bootstrap, brokers: 3 })).rejects.toThrow('needs 3 brokers');
});

test('a metadata.version is mapped to its Kafka release', () => {
  expect([6, 7, 11, 19, 21, 25, 27, 30].map(releaseOf)).toEqual([
    null,
    '3.3',
    '3.5',
    '3.7',
    '3.9',
    '4.0',
    '4.1',
    '4.3',
  ]);
});
