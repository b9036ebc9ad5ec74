/** Runs `PacedLoad.java`, and measures the brokers' CPU time during its window. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { cpuStopwatch } from '../../../common/measure/process-usage.ts';
import { killOnExit } from '../../../common/programs/kill-on-exit.ts';
import { kafkaClasspath } from '../../../internal/peers/kafka/classpath.ts';

/** Rates are per second. */
export interface Round {
  /** CPU seconds per second of all brokers, without their JIT compilers. */
  readonly cores: number;
  /** The same for their JIT compilers, which slow the clients down while they run. */
  readonly jitCores?: number;
  readonly records: number;
  readonly payloadBytes: number;
  /** As the producers counted them. Null for Kafka's performance tools. */
  readonly requests: number | null;
}

export interface PacedLoad {
  run(settings: Readonly<Record<string, string | number | boolean>>, brokerPids: readonly number[]): Promise<Round>;
  stop(): void;
}

const SOURCE = fileURLToPath(new URL('PacedLoad.java', import.meta.url));
const JVM = ['-Xmx1G', '-XX:+UseParallelGC', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'];
const RUN_MS_MAX = 120_000;

export function startPacedLoad(): PacedLoad {
  const found = kafkaClasspath();
  if ('missing' in found) throw new Error(found.missing);
  const jvm = spawn('java', [...JVM, '-cp', found.classpath, SOURCE], { stdio: ['pipe', 'pipe', 'inherit'] });
  killOnExit(jvm);
  const lines = createInterface(jvm.stdout)[Symbol.asyncIterator]();
  const next = async (): Promise<number[]> => {
    const line = await lines.next();
    if (line.done) throw new Error('The load generator exited');
    return line.value.split(' ').slice(1).map(Number);
  };
  const stop = (): void => void jvm.kill('SIGKILL');
  return {
    stop,
    async run(settings, brokerPids) {
      const timer = setTimeout(stop, RUN_MS_MAX);
      try {
        const properties = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
        jvm.stdin.write(`${properties.join('\t')}\n`);
        const before = await next();
        const [began, stopwatch] = [performance.now(), cpuStopwatch(brokerPids)];
        const after = await next();
        const seconds = (performance.now() - began) / 1000;
        const { all, withoutJit } = stopwatch()!;
        const [cores, jitCores] = [withoutJit / seconds, (all - withoutJit) / seconds];
        await next();
        const rate = (field: number): number => (1e6 * (after[field]! - before[field]!)) / (after[3]! - before[3]!);
        return { cores, jitCores, records: rate(0), payloadBytes: rate(1), requests: rate(2) };
      } finally {
        clearTimeout(timer);
      }
    },
  };
}
