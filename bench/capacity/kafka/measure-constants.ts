/**
 * Measures Apache Kafka's CPU time per GB and its bytes on disk per byte of payload.
 *
 * The result is CPU time and not throughput, so the speed of the client and of the disk does not enter it.
 */
import { cpus } from 'node:os';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { processUsage } from '../../load/process-usage.ts';
import { thisMachine } from '../../machine.ts';
import { measureRounds } from '../../measure/rounds.ts';
import { median } from '../../measure/statistics.ts';
import { meanBytes, type Payload, valuesOf } from '../../payload.ts';
import { kafkaClasspath, kafkaVersion } from '../../peers/kafka/classpath.ts';
import { removeScratch, scratchDirectory } from '../../scratch-directory.ts';
import { COMPRESSIONS, type Compression, type Constant, type Constants, type CpuCosts } from '../model/constants.ts';
import { type BrokerPair, cpuStopwatch, startBrokerPair } from './broker-pair.ts';
import { awaitLeaders, BATCH_BYTES, fetchAll, logBytesOn, PRODUCER_SETTINGS, produceUntil } from './transfer.ts';

export interface MeasureOptions {
  readonly payload: Payload;
  /** The command that repeats the measurement. */
  readonly command: string;
  readonly progress: (text: string) => void;
}

const ROUNDS = 3;
const STEP_MS = 2_000;
/** Long enough for the JIT compiler to compile the produce, replication and fetch paths. */
const WARMUP_STEP_MS = 14_000;
/** Keeps a step in the page cache, and bounds the disk space of the measurement. */
const STEP_BYTES_MAX = 1.5e9;
const PARTITIONS = [0, 1, 2];
const METHOD =
  `Two brokers on loopback with a 1 GiB heap. One idempotent producer (acks=all, batch.size=${BATCH_BYTES}) writes to ` +
  `${PARTITIONS.length} partitions at full speed, and one consumer reads them from the page cache. CPU time is that ` +
  `of all threads of both brokers except the JIT compiler. Replication is the cost with two replicas minus the cost ` +
  `with one. Each value is the median of ${ROUNDS} rounds of ${STEP_MS / 1000} s, after a warm-up round.`;

/** A compression type with one replica, or two replicas without compression. */
type Step = Compression | 'replicated';

interface Sample {
  readonly payloadBytes: number;
  readonly logBytes: number;
  readonly produceSeconds: number;
  /** Only the step `none` fetches. */
  readonly fetchSeconds: number;
}

type Samples = ReadonlyMap<Step, readonly Sample[]>;

/** Returns the reason why Apache Kafka cannot be measured on this machine, or null. */
export function cannotMeasureKafka(): string | null {
  const found = kafkaClasspath();
  return 'missing' in found ? found.missing : platformLacks('proc');
}

/** Starts its own brokers in a temporary directory. Takes three to four minutes. */
export async function measureConstants({ payload, command, progress }: MeasureOptions): Promise<Constants> {
  const at = new Date().toISOString();
  const [began, busyBefore, ownBefore] = [performance.now(), busySeconds(), process.cpuUsage()];
  const values = valuesOf(payload);
  let brokerSeconds = 0;

  const measure = async (usesTls: boolean, steps: readonly Step[]): Promise<Samples> => {
    const name = usesTls ? 'TLS' : 'plaintext';
    const directory = scratchDirectory('capacity');
    progress(`${name}: starting two brokers`);
    const pair = await startBrokerPair(directory, usesTls);
    const admin = new Admin(realPorts(), pair.client);
    try {
      return await measureRounds(steps, { rounds: ROUNDS, warmupRounds: 1 }, (step, round) => {
        progress(`${name}, ${round.label}: ${step === 'replicated' ? 'two replicas' : `compression ${step}`}`);
        return runStep(pair, admin, step, `${step}-${round.index + 1}`, values, round.isWarmup);
      });
    } finally {
      for (const pid of pair.pids) brokerSeconds += processUsage(pid)?.cpuSeconds ?? 0;
      await admin.close();
      await pair.stop();
      removeScratch(directory);
    }
  };
  const plaintext = await measure(false, ['replicated', ...COMPRESSIONS]);
  const tls = await measure(true, ['replicated', 'none']);

  const { user, system } = process.cpuUsage(ownBefore);
  const others = busySeconds() - busyBefore - brokerSeconds - (user + system) / 1e6;
  const codecOf = (codec: Compression) => ({
    produce: constantOf(plaintext.get(codec)!.map((each) => (each.produceSeconds / each.payloadBytes) * 1e9)),
    diskRatio: constantOf(plaintext.get(codec)!.map((each) => each.logBytes / each.payloadBytes)),
  });
  return {
    system: `Apache Kafka ${kafkaVersion()}`,
    machine: thisMachine(),
    at,
    command,
    method: METHOD,
    payload: payload.name,
    recordBytes: Math.round(meanBytes(payload)),
    backgroundLoad: rounded(Math.max(0, others) / ((performance.now() - began) / 1000) / cpus().length),
    plaintext: costsOf(plaintext),
    tls: costsOf(tls),
    codecs: Object.fromEntries(COMPRESSIONS.map((codec) => [codec, codecOf(codec)])) as Constants['codecs'],
  };
}

async function runStep(
  pair: BrokerPair,
  admin: Admin,
  step: Step,
  topic: string,
  values: readonly Buffer[],
  isWarmup: boolean,
): Promise<Sample> {
  await admin.createTopics([
    { name: topic, assignments: PARTITIONS.map(() => (step === 'replicated' ? [1, 2] : [1])) },
  ]);
  const codec = step === 'replicated' ? 'none' : step;
  const transfer = { topic, partitions: PARTITIONS };
  const producer = new Producer(realPorts(), { ...pair.client, ...PRODUCER_SETTINGS, 'compression.type': codec });
  const consumer = new Consumer(realPorts(), { ...pair.client, 'auto.offset.reset': 'earliest' });
  let sample: Sample;
  try {
    await awaitLeaders(producer, transfer);
    const limit = { ms: isWarmup && codec === 'none' ? WARMUP_STEP_MS : STEP_MS, bytes: STEP_BYTES_MAX };
    const producing = cpuStopwatch(pair.pids);
    const { records, payloadBytes } = await produceUntil(producer, transfer, values, limit);
    const produceSeconds = producing();
    const logBytes = await logBytesOn(admin, 1, topic);
    const fetching = cpuStopwatch(pair.pids);
    if (step === 'none') await fetchAll(consumer, transfer, records);
    sample = { payloadBytes, logBytes, produceSeconds, fetchSeconds: fetching() };
  } finally {
    await Promise.all([producer.close(), consumer.close()]);
  }
  await admin.deleteTopics([topic]);
  return sample;
}

function costsOf(samples: Samples): CpuCosts {
  const perGb = (step: Step, seconds: 'produceSeconds' | 'fetchSeconds'): number[] =>
    samples.get(step)!.map((each) => (each[seconds] / each.logBytes) * 1e9);
  const produce = perGb('none', 'produceSeconds');
  return {
    produce: constantOf(produce),
    replication: constantOf(perGb('replicated', 'produceSeconds').map((both, i) => Math.max(0, both - produce[i]!))),
    fetch: constantOf(perGb('none', 'fetchSeconds')),
  };
}

export function constantOf(values: readonly number[]): Constant {
  return { median: rounded(median(values)), min: rounded(Math.min(...values)), max: rounded(Math.max(...values)) };
}

function rounded(value: number): number {
  return Number(value.toPrecision(4));
}

function busySeconds(): number {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / 1000;
}
