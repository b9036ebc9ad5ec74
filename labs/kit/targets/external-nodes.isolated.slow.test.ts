/** The check before a broker of a user's cluster is killed or paused. The commands only record that they ran. */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin, type NewTopic } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { startCluster, type TestCluster } from '@mqlab/core/testing/test-cluster.ts';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { openExternalTarget } from './external-target.ts';

let cluster: TestCluster;
let admin: Admin;
beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
  admin = new Admin(realPorts(), { 'bootstrap.servers': cluster.bootstrapServers });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

function recordedCommands() {
  const directory = scratchDirectory('commands');
  onTestFinished(() => removeScratch(directory));
  const log = join(directory, 'log');
  appendFileSync(log, '');
  const [kill, pause] = ['kill', 'pause'].map((word) => `echo ${word} {id} >> ${log}`);
  const nodeCommands = { kill, pause, start: 'true', resume: 'true' };
  return {
    settings: { seed: 1, bootstrap: cluster.bootstrapServers, nodeCommands },
    ran: () => readFileSync(log, 'utf8'),
  };
}

async function open() {
  const { settings, ran } = recordedCommands();
  const target = await openExternalTarget(settings);
  onTestFinished(() => target.close());
  return { target, ran };
}

async function createUsersTopic(topic: Omit<NewTopic, 'name'>): Promise<void> {
  const name = `payments-${expect.getState().currentTestName!.length}`;
  await admin.createTopics([{ name, ...topic }]);
  onTestFinished(() => admin.deleteTopics([name]));
  for (const { address } of cluster.brokers) {
    const each = new Admin(realPorts(), { 'bootstrap.servers': address });
    await expect.poll(() => each.listTopics(), { timeout: 60_000 }).toContain(name);
    await each.close();
  }
}

test("a lab may take its own partition offline, but a second broker is refused for the quorum's sake", async () => {
  const { target, ran } = await open();
  const own = await target.app('operator').client('mqlab').admin();
  await own.createTopic('single-replica', 3, {}, 1);
  const [first, second] = await Promise.allSettled([target.killBroker(1), target.pauseBroker(2)]);
  expect(first.status).toBe('fulfilled');
  expect(second).toMatchObject({ reason: { message: expect.stringContaining('no majority without brokers 1 and 2') } });
  await target.startBroker(1);
  await target.pauseBroker(2);
  expect(ran()).toBe('kill 1\npause 2\n');
});

test.each([
  ['would go offline', { assignments: [[2]] }],
  ['would fall below min.insync.replicas=2', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } }],
])('a broker is neither killed nor paused if a topic that was created during the run %s', async (reason, topic) => {
  const { target, ran } = await open();
  await createUsersTopic(topic);
  await expect(target.killBroker(2)).rejects.toThrow(reason);
  await expect(target.pauseBroker(2)).rejects.toThrow(reason);
  await target.killBroker(3);
  expect(ran()).toBe('kill 3\n');
});

test('a run fails if its fault is refused, even if the scenario does not wait for the fault', async () => {
  const { target } = await open();
  await createUsersTopic({ assignments: [[1]] });
  const run = target.run(async () => void target.killBroker(1));
  await expect(run).rejects.toThrow(/Refusing to kill broker 1, because topic payments-\d+ would go offline/);
});
