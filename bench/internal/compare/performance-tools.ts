/**
 * Runs Kafka's ProducerPerformance, ConsumerPerformance and EndToEndLatency against every Kafka-compatible system, as a
 * neutral client. Each system has one replica and uses neither TLS nor compression.
 */
import { randomTextPayload } from '../../common/workload/payload.ts';
import { type KafkaTools, withKafkaTools } from '../peers/kafka/tools.ts';
import type { Recorder } from './recorder.ts';
import { Session, type System } from './session.ts';
import { measureFloors } from './tools/floors.ts';
import { measureToolRounds, type Step, stepOf } from './tools/tool-rounds.ts';
import type { ToolLoad } from './tools/tool-run.ts';
import { TOOL_CLIENT } from './tools/tool-workload.ts';

interface NeutralOptions {
  /** Default: JVMs that only this measurement uses. */
  readonly tools?: KafkaTools;
  readonly systems: readonly System[];
  readonly pairs: number;
  readonly records: number;
  readonly recordBytes: number;
  readonly endToEndRecords: number;
  readonly progress: (text: string) => void;
}

export const NEUTRAL = 'kafka-tools-1k';
export const NEUTRAL_LARGE_BATCHES = 'kafka-tools-1k-64k';
const GROUP = 'Kafka’s performance tools';
const PAYLOAD_SEED = 20_261_130;

/** The default batch size, and four times that. The consumer reads the output of the first. */
const TOOL_PRODUCERS = [
  { workload: NEUTRAL, settings: { acks: '1', 'batch.size': '16384' } },
  { workload: NEUTRAL_LARGE_BATCHES, settings: { acks: '1', 'batch.size': '65536' } },
] as const;

/** Returns the tool settings, for the report. */
export function toolSettings(): Record<string, string> {
  return Object.fromEntries(
    TOOL_PRODUCERS.map(({ workload, settings }) => [
      `ProducerPerformance in ${workload}`,
      Object.entries(settings)
        .map(([key, value]) => `${key}=${value}`)
        .join(', '),
    ]),
  );
}

export async function measureWithTools(options: NeutralOptions, recorder: Recorder, failures: string[]): Promise<void> {
  const { tools, pairs, records, recordBytes, progress } = options;
  if (tools === undefined)
    return withKafkaTools((own) => measureWithTools({ ...options, tools: own }, recorder, failures));
  const payload = randomTextPayload(recordBytes, PAYLOAD_SEED);
  const loads = TOOL_PRODUCERS.map(
    ({ workload: name, settings }): ToolLoad => ({
      tools,
      payload,
      workload: {
        name,
        about: GROUP,
        client: TOOL_CLIENT,
        partitions: 1,
        replicationFactor: 1,
        tls: false,
        compression: 'none',
        acks: settings.acks,
        batchBytes: Number(settings['batch.size']),
        lingerMs: 5,
        consumer: name === NEUTRAL ? 'backlog' : 'none',
        recordsPerSecond: 'max',
        megabytes: (records * recordBytes) / 1e6,
      },
    }),
  );
  const steps = [...loads.map((load) => stepOf(GROUP, load)), endToEndStep(tools, options)];
  const systems = options.systems.filter(({ peer }) => peer.speaksKafka);
  const open = (system: System): Promise<Session> => Session.open(system, false);
  await measureToolRounds({ systems, open, steps, pairs, progress }, { recorder, failures });
  await measureFloors(loads, { recorder, failures }, progress);
}

function endToEndStep(tools: KafkaTools, { recordBytes, endToEndRecords: records }: NeutralOptions): Step {
  return {
    group: GROUP,
    workload: NEUTRAL,
    isFor: ({ isSink }) => records > 0 && !isSink,
    async run(session) {
      const topics = await session.newTopics(1, 1);
      const latency = await tools.endToEnd(
        { address: session.running.address, topic: topics[0]!.name, records },
        recordBytes,
      );
      await session.dropTopics(topics);
      return {
        'end to end p50 by EndToEndLatency': latency.p50Ms,
        'end to end p99 by EndToEndLatency': latency.p99Ms,
        'end to end p99.9 by EndToEndLatency': latency.p999Ms,
      };
    },
  };
}
