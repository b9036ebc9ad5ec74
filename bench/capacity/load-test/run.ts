/** Runs a load test on a cluster: creates its topics, runs the steps, and deletes the topics. */
import { type ClusterAccess, ClusterResources } from '../../cleanup/cluster-resources.ts';
import type { CreatedTopic, OpenGenerator, TestTopic } from './generator.ts';
import { runSteps, type Schedule, type Step, type StepObserver } from './steps.ts';

export interface LoadTestOptions {
  readonly access: ClusterAccess & { readonly security: Readonly<Record<string, string>> };
  readonly topics: readonly TestTopic[];
  readonly schedule: Schedule;
  readonly openGenerator: OpenGenerator;
  readonly observer: StepObserver;
  /** For a cluster that is deleted after the test. Ctrl-C may already have stopped its brokers. */
  readonly keepsTopics?: boolean;
}

export interface LoadTestRun {
  readonly generator: string;
  readonly differences: readonly string[];
  readonly steps: readonly Step[];
}

/** The controller accepts at most 10,000 metadata records in one operation. */
const PARTITIONS_PER_REQUEST = 2000;
/** Kafka's default `max.message.bytes`, rounded down. */
const MESSAGE_BYTES = 1_000_000;
/** If mqlab is killed, the brokers still delete the data. */
const RETENTION_MS = 24 * 3_600_000;

function configsOf({ recordBytes, batchBytes }: TestTopic): Record<string, string> {
  const messageBytes = 2 * Math.max(recordBytes, batchBytes);
  return {
    'retention.ms': String(RETENTION_MS),
    ...(messageBytes > MESSAGE_BYTES && { 'max.message.bytes': String(Math.max(messageBytes, 2 ** 21)) }),
  };
}

async function createTopics(resources: ClusterResources, topics: readonly CreatedTopic[]): Promise<void> {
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
        configs: configsOf(each),
      })),
    );
  }
}

/** Call it inside `withCleanup`, which also deletes the topics after an error or a signal. */
export async function runLoadTest(options: LoadTestOptions): Promise<LoadTestRun & { cleanUp(): Promise<void> }> {
  const { access, schedule, openGenerator, observer } = options;
  const resources = new ClusterResources(access);
  if (options.keepsTopics) resources.keep();
  // The plan's names may be too long, or have characters that Kafka rejects.
  const topics = options.topics.map((each, index) => ({ ...each, topic: `${resources.prefix}${index}` }));
  await createTopics(resources, topics);
  const { bootstrap, security } = access;
  const generator = await openGenerator({ bootstrap, security, resources, topics, p99Ms: schedule.p99Ms });
  const steps = await runSteps(generator, topics, schedule, observer);
  const cleanUp = async (): Promise<void> => {
    await generator.close();
    await resources.remove();
  };
  return { generator: generator.name, differences: generator.differences, steps, cleanUp };
}
