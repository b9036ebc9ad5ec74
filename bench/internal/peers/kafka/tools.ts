/** Runs Kafka's performance tools as load generators, and parses their output. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { type Payload, valuesOf } from '../../../common/workload/payload.ts';
import { kafkaClasspath } from './classpath.ts';
import { propertiesText } from './node.ts';
import { ToolJvm } from './tool-jvm.ts';

interface ProducerPerformance {
  readonly records: number;
  readonly recordsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
}

interface ConsumerPerformance {
  readonly records: number;
  /** Excludes the time to join the group. */
  readonly recordsPerSecond: number;
  readonly bytesPerSecond: number;
}

interface EndToEndLatency {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
}

export interface ToolRun {
  readonly address: string;
  readonly topic: string;
  readonly records: number;
  /** The producer's rate. Default: no limit. */
  readonly recordsPerSecond?: number | 'max';
  /** Client properties. */
  readonly settings: Readonly<Record<string, string>>;
}

/** A payload in the format of `--payload-file`. */
interface PayloadFile {
  readonly path: string;
  readonly meanBytes: number;
}

const MIB = 1024 * 1024;
/** ASCII's record separator. A value can contain line breaks. */
const DELIMITER = '\x1e';

export function kafkaToolsMissing(): string | null {
  const at = kafkaClasspath();
  return 'missing' in at ? at.missing : null;
}

/** The producer and the consumer have separate JVMs, so that they can run at the same time. */
export class KafkaTools {
  readonly #producer = new ToolJvm();
  readonly #consumer = new ToolJvm();
  readonly #directory = scratchDirectory('tools');
  readonly #files = new Map<Payload, PayloadFile>();
  #groups = 0;

  /**
   * `ProducerPerformance` draws its records from this file. Generating them would take 30 % of its time, and they would
   * not compress like real ones.
   */
  fileOf(payload: Payload): PayloadFile {
    let file = this.#files.get(payload);
    if (file === undefined) {
      // The tool reads text. Decoding replaces a character that was cut in two.
      const values = valuesOf(payload).map((value) => value.toString().replaceAll(DELIMITER, ' '));
      const text = Buffer.from(values.join(DELIMITER));
      const path = join(this.#directory, `records-${this.#files.size}.txt`);
      writeFileSync(path, text);
      file = { path, meanBytes: (text.length + 1) / values.length - 1 };
      this.#files.set(payload, file);
    }
    return file;
  }

  /**
   * At a fixed rate, the result leaves out the first quarter of the records. They would dominate the tail latency,
   * because they wait for the producer to connect.
   *
   * @throws Error unless all records were acknowledged.
   */
  async produce(run: ToolRun, payload: Payload): Promise<ProducerPerformance> {
    const { address, topic, records, recordsPerSecond = 'max', settings } = run;
    const warmup = recordsPerSecond === 'max' ? 0 : Math.floor(records / 4);
    const output = await this.#producer.run('org.apache.kafka.tools.ProducerPerformance', [
      ...['--bootstrap-server', address, '--topic', topic, '--num-records', String(records)],
      ...['--throughput', recordsPerSecond === 'max' ? '-1' : String(recordsPerSecond)],
      ...(warmup > 0 ? ['--warmup-records', String(warmup)] : []),
      ...['--payload-file', this.fileOf(payload).path, '--payload-delimiter', '\\x1e'],
      ...['--command-config', this.#configFile('producer', settings), '--reporting-interval', '600000'],
    ]);
    return complete(parseProducerPerformance(output), records - warmup, output);
  }

  /**
   * Reads from the beginning, as the only member of a new group.
   *
   * @throws Error unless all records were received.
   */
  async consume({ address, topic, records, settings }: ToolRun): Promise<ConsumerPerformance> {
    const output = await this.#consumer.run('org.apache.kafka.tools.ConsumerPerformance', [
      ...['--bootstrap-server', address, '--topic', topic, '--num-records', String(records), '--timeout', '30000'],
      ...['--group', `bench-${this.#groups++}`, '--hide-header'],
      ...['--command-config', this.#configFile('consumer', settings), '--reporting-interval', '600000'],
    ]);
    return complete(parseConsumerPerformance(output), records, output);
  }

  /** This tool exits its JVM when it is done, so each run starts a new one. */
  async endToEnd(run: Omit<ToolRun, 'settings'>, recordBytes: number): Promise<EndToEndLatency> {
    const jvm = new ToolJvm();
    const output = await jvm
      .run('org.apache.kafka.tools.EndToEndLatency', [
        ...['--bootstrap-server', run.address, '--topic', run.topic, '--num-records', String(run.records)],
        ...['--producer-acks', '1', '--record-size', String(recordBytes)],
      ])
      .finally(() => jvm.stop());
    return parseEndToEndLatency(output);
  }

  /** Kills the tools that are running. Later runs start new JVMs. */
  async abort(): Promise<void> {
    await Promise.all([this.#producer.stop(), this.#consumer.stop()]);
  }

  async close(): Promise<void> {
    await this.abort();
    removeScratch(this.#directory);
  }

  #configFile(name: string, settings: ToolRun['settings']): string {
    const path = join(this.#directory, `${name}.properties`);
    writeFileSync(path, propertiesText(settings));
    return path;
  }
}

export async function withKafkaTools<T>(use: (tools: KafkaTools) => Promise<T>): Promise<T> {
  const tools = new KafkaTools();
  try {
    return await use(tools);
  } finally {
    await tools.close();
  }
}

/** The tools exit with 0 after a failed send or a timeout. */
function complete<Result extends { readonly records: number }>(
  result: Result,
  records: number,
  output: string,
): Result {
  if (result.records >= records) return result;
  throw new Error(`Expected ${records} records, but the tool transferred ${result.records}: ${output.slice(-1000)}`);
}

/** Parses the steady-state summary, or the overall summary if there was no warm-up. */
export function parseProducerPerformance(output: string): ProducerPerformance {
  const line =
    /^(\d+) (?:steady state )?records sent, ([\d.]+) records\/sec \(([\d.]+) MB\/sec\), .* (\d+) ms 50th, \d+ ms 95th, (\d+) ms 99th, (\d+) ms 99\.9th\.$/gm;
  const found = [...output.matchAll(line)].at(-1);
  if (found === undefined) throw new Error(`ProducerPerformance printed no summary: ${output.slice(-500)}`);
  const field = (index: number): number => Number(found[index]);
  return {
    records: field(1),
    recordsPerSecond: field(2),
    bytesPerSecond: field(3) * MIB,
    p50Ms: field(4),
    p99Ms: field(5),
    p999Ms: field(6),
  };
}

export function parseConsumerPerformance(output: string): ConsumerPerformance {
  // start, end, MB, MB/s, records, records/s, rebalance ms, fetch ms, fetch MB/s, fetch records/s
  const fields = output
    .trim()
    .split('\n')
    .map((line) => line.split(', '))
    .findLast((line) => line.length === 10 && line.slice(2).every((field) => Number.isFinite(Number(field))));
  if (fields === undefined) throw new Error(`ConsumerPerformance printed no summary: ${output.slice(-500)}`);
  return { records: Number(fields[4]), bytesPerSecond: Number(fields[8]) * MIB, recordsPerSecond: Number(fields[9]) };
}

/** The tool reports whole milliseconds only. */
export function parseEndToEndLatency(output: string): EndToEndLatency {
  const found = /Percentiles: 50th = (\d+), 99th = (\d+), 99\.9th = (\d+)/.exec(output);
  if (found === null) throw new Error(`EndToEndLatency printed no percentiles: ${output.slice(-500)}`);
  return { p50Ms: Number(found[1]), p99Ms: Number(found[2]), p999Ms: Number(found[3]) };
}
