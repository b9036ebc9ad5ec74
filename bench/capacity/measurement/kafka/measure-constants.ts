/**
 * Measures Apache Kafka's CPU time per GB and its bytes on disk per byte of payload, with the production workloads of
 * `mqlab bench compare`.
 *
 * The result is CPU time and not throughput, so the speed of the client and of the disk does not enter it.
 */
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import type { Payload } from '../../../common/workload/payload.ts';
import { runCompare } from '../../../internal/compare/run-compare.ts';
import { loadWorkloads } from '../../../internal/compare/workload.ts';
import { kafka } from '../../../internal/peers/kafka/kafka.ts';
import { kafkaToolsMissing } from '../../../internal/peers/kafka/tools.ts';
import type { Constants } from '../../model/constants.ts';
import { constantsOfRun, PLANNER_WORKLOADS } from './constants-of-run.ts';

interface MeasureOptions {
  readonly payload: Payload;
  /** The command that repeats the measurement. */
  readonly command: string;
  readonly progress: (text: string) => void;
}

const ROUNDS = 5;

/** Returns the reason why Apache Kafka cannot be measured on this machine, or null. */
export function cannotMeasureKafka(): string | null {
  return kafkaToolsMissing() ?? platformLacks('proc');
}

/** Starts its own brokers in a temporary directory. Takes about seven minutes. */
export async function measureConstants({ payload, command, progress }: MeasureOptions): Promise<Constants> {
  const run = await runCompare({
    workloads: loadWorkloads(PLANNER_WORKLOADS),
    payload,
    peers: [kafka],
    pairs: ROUNDS,
    quick: false,
    neutral: false,
    replay: command,
    progress,
    onSkipped: () => {},
  });
  const failure = run.limits.find((limit) => limit.includes(`, ${kafka.name}`));
  if (failure !== undefined) throw new Error(`Cannot measure Apache Kafka: ${failure}`);
  return constantsOfRun(run);
}
