/** Runs a load test on a cluster: creates its topics, runs the steps and the phases, and deletes the topics. */

import { type ClusterAccess, ClusterResources, connectTo } from '../../cleanup/cluster-resources.ts';
import type { Budget } from '../../write-limit/budget.ts';
import {
  type Bound,
  type ClusterSpace,
  limitOf,
  type Need,
  placedNeeds,
  withEarlierDisks,
} from '../../write-limit/limit.ts';
import { WriteGuard } from '../../write-limit/write-guard.ts';
import { type FittedSchedule, fitSchedule, type GeneratorKind, logBytesOf } from './estimate.ts';
import { CLIENT_ID, type CreatedTopic, type OpenGenerator, type TestTopic } from './generator.ts';
import { checkPlacement } from './phases/broker-watch.ts';
import { type PhaseOptions, type PhasesRun, runPhases, skippedPhases } from './phases/run-phases.ts';
import { outcomeOf, runSteps, type Schedule, type Step, type StepObserver } from './steps.ts';

export interface LoadTestOptions {
  readonly access: ClusterAccess & { readonly security: Readonly<Record<string, string>> };
  readonly topics: readonly TestTopic[];
  readonly schedule: Schedule;
  readonly openGenerator: OpenGenerator;
  readonly generatorKind: GeneratorKind;
  /** The total that the user allows. Null if the free space decides. */
  readonly maxBytes: Bound | null;
  /** What the confirmed limit was derived from. A reading that fails later must not raise the limit. */
  readonly confirmedSpace?: ClusterSpace;
  /** Called with the steps that fit the disks on which the brokers have placed the partitions. */
  readonly observerOf: (fitted: FittedSchedule) => StepObserver;
  /** For a cluster that is deleted after the test. Ctrl-C may already have stopped its brokers. */
  readonly keepsTopics?: boolean;
  readonly phases?: PhaseOptions | null;
}

export interface LoadTestRun extends PhasesRun {
  readonly generator: string;
  readonly differences: readonly string[];
  readonly schedule: Schedule;
  readonly steps: readonly Step[];
  readonly stopReason: string | null;
}

/** The controller accepts at most 10,000 metadata records in one operation. */
const PARTITIONS_PER_REQUEST = 2000;
/** Kafka's default `max.message.bytes`, rounded down. */
const MESSAGE_BYTES = 1_000_000;
/** If mqlab is killed, the brokers still delete the data. */
const RETENTION_MS = 24 * 3_600_000;

function configsOf({ recordBytes, batchBytes }: TestTopic, hasBacklog: boolean): Record<string, string> {
  const messageBytes = 2 * Math.max(recordBytes, batchBytes);
  return {
    'retention.ms': String(RETENTION_MS),
    // The brokers' default might delete the backlog before it is read.
    ...(hasBacklog && { 'retention.bytes': '-1' }),
    ...(messageBytes > MESSAGE_BYTES && { 'max.message.bytes': String(Math.max(messageBytes, 2 ** 21)) }),
  };
}

async function createTopics(
  resources: ClusterResources,
  topics: readonly CreatedTopic[],
  hasBacklog: boolean,
): Promise<void> {
  for (let next = 0; next < topics.length; ) {
    const some: CreatedTopic[] = [];
    for (let partitions = 0; next < topics.length && partitions < PARTITIONS_PER_REQUEST; next++) {
      some.push(topics[next]!);
      partitions += topics[next]!.partitions;
    }
    await resources.createTopics(
      some.map((each) => ({
        name: each.topic,
        partitions: each.partitions,
        replicationFactor: each.replicas,
        configs: configsOf(each, hasBacklog),
      })),
    );
  }
}

function fitToPlacement(options: LoadTestOptions, topics: readonly CreatedTopic[], budget: Budget): FittedSchedule {
  const { limit, placement } = budget;
  const isUncertain = ({ topic }: CreatedTopic): boolean => placement.get(topic)!.mayBeRecompressed;
  const needsOf = (schedule: Schedule): Need[] => {
    const bytesOf = (each: CreatedTopic): number =>
      logBytesOf(each, schedule, options.generatorKind, isUncertain(each)) / each.partitions;
    const bytes = new Map(topics.map((each) => [each.topic, bytesOf(each)]));
    return placedNeeds(limit, placement, (topic) => bytes.get(topic)!);
  };
  const advice = ". Batches count uncompressed, because the topics' compression.type is unreadable or is not producer";
  return fitSchedule(options.schedule, needsOf, topics.some(isUncertain) ? advice : '');
}

/**
 * Call it inside `withCleanup`, which also deletes the topics after an error or a signal.
 *
 * @throws UsageError if the steps through the peak do not fit the limit. No record was written then.
 */
export async function runLoadTest(options: LoadTestOptions): Promise<LoadTestRun & { cleanUp(): Promise<void> }> {
  const access = { ...options.access, clientId: CLIENT_ID };
  const resources = new ClusterResources(access);
  if (options.keepsTopics) resources.keep();
  const guard = await WriteGuard.open(connectTo(access), (space) =>
    limitOf(withEarlierDisks(space, options.confirmedSpace ?? space), options.maxBytes),
  );
  // The plan's names may be too long, or have characters that Kafka rejects.
  const topics = options.topics.map((each, index) => ({ ...each, topic: `${resources.prefix}${index}` }));
  const [{ phases }, names] = [options, topics.map(({ topic }) => topic)];
  await createTopics(resources, topics, Boolean(phases?.backlogSeconds));
  const fitted = fitToPlacement(options, topics, await guard.place(names));
  if (phases?.broker) {
    const calls = connectTo(access);
    await checkPlacement(calls, phases.broker.id, names).finally(() => calls.close());
  }
  const { schedule } = fitted;
  const observer = options.observerOf(fitted);
  const { bootstrap, security } = access;
  const target = { bootstrap, security, resources, topics, guard, p99Ms: schedule.p99Ms };
  const generator = await options.openGenerator(target);
  let stopReason: string | null = null;
  const steps = await runSteps(generator, topics, schedule, observer, () => {
    stopReason = guard.stopReason;
    return stopReason !== null;
  });
  const afterSteps = async (): Promise<PhasesRun> => {
    if (!phases) return { catchUp: null, brokerLoss: null, timeline: null };
    if (stopReason !== null) return skippedPhases(phases, 'the byte limit had stopped the test');
    if (outcomeOf(steps).verdict !== 'held') return skippedPhases(phases, 'no step had sustained the peak');
    await generator.settle?.(schedule.stepSeconds);
    await generator.close();
    return runPhases(phases, target, schedule, connectTo(access));
  };
  const cleanUp = async (): Promise<void> => {
    await generator.close();
    await guard.close();
    await resources.remove();
  };
  const differences = [...generator.differences, ...(guard.unguarded === null ? [] : [guard.unguarded])];
  return { generator: generator.name, differences, schedule, steps, stopReason, ...(await afterSteps()), cleanUp };
}
