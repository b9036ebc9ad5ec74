/**
 * Measures the CPU time of three Apache Kafka brokers under each workload.
 *
 * Costs drift as the JIT compiler works and as other programs come and go. So fit and validation workloads alternate,
 * and the second round runs them in reverse order.
 */
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { orderPayload } from '../../../common/workload/orders.ts';
import { type Payload, recordPayload, valuesOf } from '../../../common/workload/payload.ts';
import { findSystems, Session } from '../../../internal/compare/session.ts';
import { LIVE_CPU, PRODUCE_CPU, runToolWorkload, WITHOUT_JIT } from '../../../internal/compare/tools/tool-run.ts';
import { productionWorkloads } from '../../../internal/compare/workload.ts';
import { withPrefaultedMemory } from '../../../internal/load/memory-reserve.ts';
import { kafka } from '../../../internal/peers/kafka/kafka.ts';
import { type KafkaTools, withKafkaTools } from '../../../internal/peers/kafka/tools.ts';
import { type PacedLoad, type Round, startPacedLoad } from './paced-load.ts';
import { CPU_WORKLOADS, type CpuWorkload } from './workloads.ts';

export interface Measurement extends CpuWorkload {
  readonly rounds: readonly Round[];
}

export const BROKERS = 3;
const SETTLE_MS = 1200;
const WINDOW_MS = 3000;
/** These reach the code of requests, bytes and decompression. Each runs for `WARM_UP_MS`, and is not recorded. */
const WARM_UP: readonly Partial<CpuWorkload>[] = [
  { recordsPerSecond: 3000, producers: 3, lingerMs: 0, consumerGroups: 1 },
  { recordsPerSecond: 8000, producers: 2, compression: 'zstd', keyed: true, consumerGroups: 2 },
  { recordsPerSecond: 3000, producers: 3, lingerMs: 0, consumerGroups: 1 },
];
const WARM_UP_MS = 30_000;
/** Above this rate of appended bytes, the first touch of a virtual machine's memory would count as Kafka's CPU time. */
const PREFAULT_FROM = 20e6;

interface Rig {
  readonly session: Session;
  readonly tools: KafkaTools;
  readonly load: PacedLoad;
  readonly payloadOf: (recordBytes: number | 'real') => Payload;
}

let topics = 0;

async function pacedRound({ session, tools, load, payloadOf }: Rig, each: CpuWorkload, ms: number): Promise<Round> {
  const { address, clientSettings, pids } = session.running;
  const client = { 'bootstrap.servers': address, ...clientSettings };
  const admin = new Admin(realPorts(), client);
  const name = `cpu-${topics++}`;
  const assignments = Array.from({ length: each.partitions }, (_, partition) =>
    Array.from({ length: each.replicas }, (_, replica) => 1 + ((partition + replica) % BROKERS)),
  );
  const settings = {
    ...client,
    ...{ 'batch.size': each.batchBytes, 'linger.ms': each.lingerMs, 'compression.type': each.compression },
    ...{ 'load.topic': name, 'load.payload': tools.fileOf(payloadOf(each.recordBytes)).path },
    ...{ 'load.rate': each.recordsPerSecond, 'load.producers': each.producers, 'load.keyed': each.keyed },
    ...{ 'load.groups': each.consumerGroups, 'load.settleMs': SETTLE_MS, 'load.windowMs': ms },
  };
  try {
    await admin.createTopics([{ name, assignments }]);
    const run = (): Promise<Round> => load.run(settings, pids);
    const appended = Number(each.recordsPerSecond) * each.recordBytes * each.replicas;
    const round = await (appended > PREFAULT_FROM && each.compression === 'none' ? withPrefaultedMemory(run) : run());
    await admin.deleteTopics([name]);
    return round;
  } finally {
    await admin.close();
  }
}

async function toolRound({ session, tools, payloadOf }: Rig, { name }: CpuWorkload): Promise<Round> {
  const found = productionWorkloads().find((each) => each.name === name)!;
  const isLive = found.consumer === 'live';
  const workload = { ...found, consumer: isLive ? 'live' : 'none' } as const;
  const metrics = await runToolWorkload(session, { tools, workload, payload: payloadOf('real') });
  const payloadBytes = metrics['produce throughput']!;
  const cores = (metrics[(isLive ? LIVE_CPU : PRODUCE_CPU) + WITHOUT_JIT]! * payloadBytes) / 1e9;
  return { cores, records: metrics['produce rate']!, payloadBytes, requests: null };
}

/** Spreads the workloads of each use evenly over a round. */
function interleaved(workloads: readonly CpuWorkload[]): CpuWorkload[] {
  const position = (each: CpuWorkload): number => {
    const peers = workloads.filter(({ use }) => use === each.use);
    return (peers.indexOf(each) + 0.5) / peers.length;
  };
  return workloads.toSorted((a, b) => position(a) - position(b));
}

async function measureOn(rig: Rig, workloads: readonly CpuWorkload[], progress: (text: string) => void) {
  for (const each of WARM_UP) await pacedRound(rig, { ...workloads[0]!, replicas: 3, ...each }, WARM_UP_MS);
  const roundOf = (each: CpuWorkload): Promise<Round> =>
    each.recordsPerSecond === 'max' ? toolRound(rig, each) : pacedRound(rig, each, WINDOW_MS);
  // The JVMs of the performance tools need a warm-up too.
  for (const each of workloads) if (each.recordsPerSecond === 'max') await roundOf(each);
  const rounds = new Map(workloads.map((each) => [each, [] as Round[]]));
  const order = interleaved(workloads);
  for (const each of [...order, ...order.toReversed()]) {
    const round = await roundOf(each);
    rounds.get(each)!.push(round);
    progress(`${each.use} ${each.name}: ${JSON.stringify(round)}`);
  }
  return workloads.map((each): Measurement => ({ ...each, rounds: rounds.get(each)! }));
}

/** Takes about ten minutes. Needs Linux, a JDK and `mqlab bench install kafka`. */
export async function measureCpu(progress: (text: string) => void): Promise<{ version: string; all: Measurement[] }> {
  const { systems, skipped } = await findSystems([kafka]);
  const [system] = systems;
  if (system === undefined) throw new Error(skipped[0]!.why);
  const orders = orderPayload();
  const texts = valuesOf(orders).map(String);
  const payloads = new Map<number | 'real', Payload>([['real', orders]]);
  const payloadOf = (bytes: number | 'real'): Payload =>
    payloads.get(bytes) ?? payloads.set(bytes, recordPayload(texts, bytes, orders.name)).get(bytes)!;
  const load = startPacedLoad();
  const all: Measurement[] = [];
  try {
    await withKafkaTools(async (tools) => {
      for (const [tls, workloads] of Map.groupBy(CPU_WORKLOADS, (each) => each.tls)) {
        const session = await Session.openCluster(system, { brokers: BROKERS, tls });
        const rig = { session, tools, load, payloadOf };
        all.push(...(await measureOn(rig, workloads, progress).finally(() => session.close())));
      }
    });
  } finally {
    load.stop();
  }
  return { version: system.version, all };
}
