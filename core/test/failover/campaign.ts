import { ClientError } from '../../client/client-error.ts';
import { KillableCluster } from './cluster.ts';
import { checkDataDirectories } from './folders.ts';
import { judge } from './judge.ts';
import { electedMs, GapWatch, type Kill, type LogLine } from './kill.ts';
import { type Load, readAll } from './load.ts';
import type { Campaign } from './verdict.ts';

/**
 * A campaign: three brokers under load whose leaders are killed one after the other, followed by checks of the stored records.
 *
 * A killed broker is restarted only after every partition that it led accepts writes again, so that the measured gap ends by the election of a new leader.
 */
interface CampaignOptions {
  readonly minutes: number;
  /** Ends the campaign after this many kills, instead of after `minutes`. */
  readonly kills?: number;
  readonly partitions: number;
  readonly sessionMs: number;
  readonly openLoad: (bootstrap: string, topic: string, partitions: number) => Load;
  readonly onKill: (kill: Kill) => void;
  /** Reports progress after the kills. */
  readonly onStep: (step: string) => void;
}

const TOPIC = 'failover';
/** The pause between a full ISR and the next kill. */
const CALM_MS = 1_000;
const DOWN_MS_MIN = 1_000;
const IN_SYNC_MS_MAX = 60_000;
const LOG_LINES_MAX = 1_000;
const ACTIVE = /controller (\d+) is active in epoch (\d+)/;
/** The timestamp at the start of each log line. */
const TIME = /^\d{4}-\S+Z /;

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** The nodes' log lines, and the active controller according to them. */
class NodeLogs {
  readonly lines: LogLine[] = [];
  activeController = -1;
  private epoch = -1;

  take(nodeId: number, line: string): void {
    const text = line.replace(TIME, '');
    this.lines.push({ atMs: performance.now(), nodeId, text });
    if (this.lines.length > LOG_LINES_MAX) this.lines.shift();
    const active = ACTIVE.exec(text);
    if (active === null || Number(active[2]) <= this.epoch) return;
    this.epoch = Number(active[2]);
    this.activeController = Number(active[1]);
  }

  since(ms: number): LogLine[] {
    return this.lines.filter(({ atMs }) => atMs >= ms).map((each) => ({ ...each, atMs: Math.round(each.atMs - ms) }));
  }
}

export async function runCampaign(options: CampaignOptions): Promise<Campaign> {
  const { minutes, partitions, sessionMs, openLoad, onKill, onStep } = options;
  const logs = new NodeLogs();
  const cluster = await KillableCluster.start(
    3,
    {
      'broker.session.timeout.ms': String(sessionMs),
      'broker.heartbeat.interval.ms': '500',
      // Kafka's dump-log needs quadratic time in the segment length to verify a time index.
      'log.segment.bytes': '8388608',
      'offsets.topic.num.partitions': '6',
    },
    (nodeId, line) => logs.take(nodeId, line),
  );
  try {
    await createTopic(cluster, partitions);
    await until(() => isAllInSync(cluster), 'all in sync');
    const load = openLoad(cluster.bootstrap, TOPIC, partitions);
    const kills: Kill[] = [];
    const isRunning = (): boolean => load.acknowledged.size === partitions;
    await until(isRunning, 'an acknowledgement in each partition');
    const endMs = performance.now() + minutes * 60_000;
    while (options.kills === undefined ? performance.now() < endMs : kills.length < options.kills) {
      await sleep(CALM_MS);
      const kill = await killOnce(cluster, load, logs, kills.length % partitions);
      kills.push(kill);
      onKill(kill);
    }
    onStep('the load ends');
    await load.stop();
    onStep('what is stored is read');
    const stored = await readAll(cluster.bootstrap, TOPIC, partitions);
    const judged = judge(load.acknowledged, stored, await load.consumed(stored));
    onStep('the brokers stop');
    await cluster.stopAll();
    onStep('the data folders are looked at');
    const dirs = cluster.ids.map((id) => cluster.logDir(id));
    const directories = await checkDataDirectories(dirs, TOPIC, partitions);
    return { load: load.name, partitions, sessionMs, ...judged, failed: load.failed, kills, folders: directories };
  } catch (error) {
    for (const { atMs, nodeId, text } of logs.lines.slice(-40)) {
      process.stderr.write(`${Math.round(atMs)} ${nodeId}: ${text}\n`);
    }
    throw error;
  } finally {
    await cluster.stopAll().catch(() => {});
    cluster.remove();
  }
}

async function createTopic({ admin }: KillableCluster, partitions: number): Promise<void> {
  const topic = { name: TOPIC, partitions, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } };
  try {
    await admin.createTopics([topic]);
  } catch (error) {
    // The response to the first attempt was lost.
    if (!(error instanceof ClientError) || error.kind !== 'TOPIC_ALREADY_EXISTS') throw error;
  }
}

/** Kills the leader of the partition, and restarts it after the election. */
async function killOnce(cluster: KillableCluster, load: Load, logs: NodeLogs, partition: number): Promise<Kill> {
  const leaders = await leadersOf(cluster);
  const victim = leaders[partition]!;
  const led = leaders.flatMap((leader, at) => (leader === victim ? [at] : []));
  const wasController = logs.activeController === victim;
  const killedMs = performance.now();
  const watch = new GapWatch(led, killedMs, () => electedMs(logs.since(killedMs), victim) !== null);
  load.onAck = (at) => watch.acked(at, performance.now());
  await cluster.kill(victim);
  await sleep(DOWN_MS_MIN);
  await until(
    () => watch.isOver,
    () => `acknowledgements of ${watch.waitingCount} partitions without their leader`,
    IN_SYNC_MS_MAX,
    20,
  );
  load.onAck = null;
  const log = logs.since(killedMs);
  await cluster.restart(victim);
  await until(() => isAllInSync(cluster), 'all in sync');
  const { gapsMs } = watch;
  return { victim, wasController, partitionsLed: led.length, electedMs: electedMs(log, victim), gapsMs, log };
}

async function leadersOf(cluster: KillableCluster): Promise<number[]> {
  const [topic] = await cluster.admin.describeTopics([TOPIC]);
  return topic!.partitions.map(({ leader }) => leader);
}

async function isAllInSync(cluster: KillableCluster): Promise<boolean> {
  // Lists all topics, because a broker may not know this one yet.
  const topic = (await cluster.admin.describeTopics(null)).find(({ name }) => name === TOPIC);
  return topic?.partitions.every(({ isr }) => isr.length === cluster.ids.length) ?? false;
}

async function until(
  condition: () => boolean | Promise<boolean>,
  what: string | (() => string),
  msMax = IN_SYNC_MS_MAX,
  intervalMs = 100,
): Promise<void> {
  const deadline = performance.now() + msMax;
  while (!(await condition())) {
    if (performance.now() > deadline) {
      throw new Error(`${typeof what === 'string' ? what : what()}: not within ${msMax} ms`);
    }
    await sleep(intervalMs);
  }
}
