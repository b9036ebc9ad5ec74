/**
 * The program that measures the cases on three Apache Kafka brokers behind rate-limited links. `validate.ts` starts it
 * in an empty network namespace. It prints one JSON object per case.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import { cleanUpOnSignals } from '../../common/cleanup/with-cleanup.ts';
import { VALIDATED } from '../model/warnings.ts';
import { predict, type Setup } from './cases.ts';
import { startLimitedCluster } from './limited-cluster.ts';
import { PARTITIONS, Traffic } from './traffic.ts';

const [WARMUP_MS, MEASURE_MS] = [3_000, 8_000];
/** The producer stays this far ahead of the slowest consumer, so the rate is one that all of them sustain. */
const WINDOW_BYTES = 3e6;
const STEADY_BYTES_PER_SECOND = 0.7e6;
const OUTAGE_SECONDS = 15;
const WAIT_MS_MAX = 90_000;
/** Every broker leads two partitions, and the leaders stay balanced when broker 3 is down. */
const ALL_BROKERS = ['123', '231', '312', '132', '213', '321'];
const WITHOUT_BROKER_3 = ['123', '213', '123', '213', '123', '213'];

function report(name: string, setup: Setup, measured: number): void {
  console.log(JSON.stringify({ name, setup, predicted: predict(setup), measured }));
}

/** Returns the seconds until `isDone` is true. */
async function secondsUntil(what: string, isDone: () => boolean | Promise<boolean>): Promise<number> {
  const began = performance.now();
  while (!(await isDone())) {
    if (performance.now() - began > WAIT_MS_MAX) throw new Error(`Waited ${WAIT_MS_MAX} ms for ${what}`);
    await delay(100);
  }
  return (performance.now() - began) / 1000;
}

async function validate(): Promise<void> {
  cleanUpOnSignals();
  const cluster = await startLimitedCluster(scratchDirectory('validation'), VALIDATED.linkBytesPerSecond);
  const admin = new Admin(realPorts(), { 'bootstrap.servers': cluster.bootstrap });
  const create = (name: string, replicas: number, orders: readonly string[]): Promise<void> =>
    admin.createTopics([{ name, assignments: PARTITIONS.map((i) => [...orders[i]!].slice(0, replicas).map(Number)) }]);
  const logBytes = async (topic: string, ids: readonly number[]): Promise<number> => {
    const directories = [...(await admin.describeLogDirs(ids, { topics: [topic] })).values()].flat();
    return sum(directories, ({ replicas }) => sum(replicas, ({ sizeBytes }) => sizeBytes));
  };
  const ingress = async (name: string, replicas: number, groups: number, down: number): Promise<void> => {
    const topic = `ingress-${replicas}-${groups}-${down}`;
    await create(topic, replicas, down === 0 ? ALL_BROKERS : WITHOUT_BROKER_3);
    const traffic = new Traffic(cluster.bootstrap, topic, groups);
    traffic.due = () => traffic.completed + WINDOW_BYTES;
    await secondsUntil('the first records', () => traffic.completed > 0);
    await delay(WARMUP_MS);
    const [began, before] = [performance.now(), traffic.completed];
    await delay(MEASURE_MS);
    const rate = ((traffic.completed - before) * 1000) / (performance.now() - began);
    report(name, { quantity: 'ingress', replicas, groups, down }, rate);
    await traffic.close();
    await admin.deleteTopics([topic]);
  };

  const steady = { replicas: 3, down: 0, bytesPerSecond: STEADY_BYTES_PER_SECOND };
  await create('steady', 3, ALL_BROKERS);
  const backlog = new Traffic(cluster.bootstrap, 'steady', 2);
  backlog.isConsuming = false;
  backlog.pace(STEADY_BYTES_PER_SECOND);
  await delay(OUTAGE_SECONDS * 1000);
  backlog.isConsuming = true;
  // Even without a backlog, the consumers are about half a second behind.
  const drained = await secondsUntil('the drain', () => backlog.sent - backlog.completed < STEADY_BYTES_PER_SECOND / 2);
  report('Drain, 2 groups', { quantity: 'drain', ...steady, groups: 2, seconds: OUTAGE_SECONDS }, drained);
  await backlog.close();
  const written = { ...steady, groups: 0, seconds: backlog.acknowledged / STEADY_BYTES_PER_SECOND };
  report('Bytes on disk', { quantity: 'disk', ...written }, await logBytes('steady', [1, 2, 3]));

  await ingress('Ingress, 3 replicas, 1 group', 3, 1, 0);
  await ingress('Ingress, 3 replicas, 3 groups', 3, 3, 0);
  await ingress('Ingress, 2 replicas, 4 groups', 2, 4, 0);
  await ingress('Ingress, 2 replicas, 2 groups', 2, 2, 0);
  await ingress('Ingress, 1 replica, 3 groups', 1, 3, 0);
  await cluster.destroy(3);
  await ingress('Ingress, 2 replicas, 2 groups, one broker down, replicas on the survivors', 2, 2, 1);
  await ingress('Ingress, 3 replicas, 3 groups, one broker down, its replicas offline', 3, 3, 1);

  await cluster.start(3);
  const writes = new Traffic(cluster.bootstrap, 'steady', 0);
  writes.pace(STEADY_BYTES_PER_SECOND);
  const isInSync = async (): Promise<boolean> =>
    (await admin.describeTopics(['steady']))[0]!.partitions.every(({ isr }) => isr.length === 3);
  report('Rebuild of an empty broker', { quantity: 'rebuild', ...written }, await secondsUntil('the ISR', isInSync));
  await writes.close();
  await admin.close();
  await cluster.stop();
}

await validate();
