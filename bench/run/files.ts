/** Reads `--workload` and `--driver`, which are files of the OpenMessaging Benchmark. */
import { readText } from '@mqlab/core/cli/kit/text-file.ts';
import { checkValues } from '@mqlab/core/ports/real/file-limits.ts';
import { parseJavaProperties } from '@mqlab/core/support/java-properties.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { isOpenMessaging, openMessagingWorkload } from '../common/workload/openmessaging.ts';
import { workloadValues } from '../common/workload/openmessaging-values.ts';
import { type Payload, packed } from '../common/workload/payload.ts';
import { parseYaml } from '../common/workload/yaml.ts';
import type { GeneratorKind } from '../engine/estimate.ts';
import { type Scope, type Sorted, sortSettings } from '../engine/settings.ts';
import { type ShapeName, shapeValue } from './settings.ts';

export interface WorkloadFile extends Sorted {
  readonly seconds: number | undefined;
  readonly warmUpSeconds: number;
  /** Returns null if the file does not describe its values. */
  payloadOf(recordBytes: number): Payload | null;
}

function readDocument<Result>(flag: string, path: string, read: (document: unknown) => Result): Result {
  const text = readText(flag, path, 'settings');
  checkValues(`${flag} ${path}`, text, 'settings');
  try {
    return read(parseYaml(text));
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`${flag} ${path}: ${error.message}`) : error;
  }
}

function unknownFields(flag: string, names: readonly string[]): string[] {
  return names.length === 0 ? [] : [`Ignored ${visibleName(names.join(', '))} of ${flag}: mqlab has no such field.`];
}

export function readWorkloadFile(path: string): WorkloadFile {
  return readDocument('--workload', path, (document) => {
    if (!isOpenMessaging(document))
      throw new UsageError(
        'expected a workload of the OpenMessaging Benchmark, with topics, partitionsPerTopic, messageSize and producersPerTopic. ' +
          "Give its driver files to --driver, and a plan's topics to mqlab capacity --load-test",
      );
    const workload = openMessagingWorkload(document);
    const { producerRate, testDurationMinutes } = workload;
    if (workload.consumerBacklogSizeGB > 0)
      throw new UsageError(
        'consumerBacklogSizeGB: a benchmark builds no backlog. Use mqlab capacity --load-test --catch-up',
      );
    const shape: Omit<Record<ShapeName, number>, 'replicas'> = {
      ...{ topics: workload.topics, partitions: workload.partitionsPerTopic, producers: workload.producersPerTopic },
      ...{ 'consumer-groups': workload.subscriptionsPerTopic, consumers: workload.consumerPerSubscription },
      ...{ 'record-size': workload.messageSize, keys: workload.keys },
    };
    const values = Object.entries(shape).map(([name, value]) => [
      name,
      String(shapeValue(name as ShapeName, String(value))),
    ]);
    return {
      values: { ...Object.fromEntries(values), rate: producerRate === null ? 'max' : `${producerRate}/s` },
      ignored: unknownFields('--workload', workload.unknown),
      seconds: testDurationMinutes * 60 || undefined,
      warmUpSeconds: workload.warmupDurationMinutes * 60,
      payloadOf(bytes) {
        const found = workloadValues(workload, path, bytes);
        return found && packed(found.values, found.name);
      },
    };
  });
}

/** A later section overrides an earlier one. */
const SECTIONS: Readonly<Record<string, readonly Scope[]>> = {
  commonConfig: ['producer', 'consumer'],
  producerConfig: ['producer'],
  consumerConfig: ['consumer'],
  topicConfig: ['topic'],
};

export function readDriverFile(path: string, kind: GeneratorKind): Sorted {
  return readDocument('--driver', path, (document) => {
    const { name: _, driverClass, replicationFactor, ...sections } = Object(document) as Record<string, unknown>;
    if (!/\.(Kafka|Redpanda)BenchmarkDriver$/.test(String(driverClass)))
      throw new UsageError(
        `driverClass: expected OpenMessaging's KafkaBenchmarkDriver, got ${driverClass ?? 'nothing'}`,
      );
    const given = Object.entries(SECTIONS).flatMap(([section, scopes]) => {
      const text = sections[section] ?? '';
      if (typeof text !== 'string')
        throw new UsageError(`${section}: expected lines of NAME=VALUE after "${section}: |"`);
      return [...parseJavaProperties(text)].map(([name, value]) => [scopes, name, value.trim()] as const);
    });
    const { values, ignored } = sortSettings('--driver', given, kind);
    const unknown = Object.keys(sections).filter((name) => !Object.hasOwn(SECTIONS, name));
    return {
      values: { ...values, ...(replicationFactor !== undefined && { replicas: String(replicationFactor) }) },
      ignored: [...ignored, ...unknownFields('--driver', unknown)],
    };
  });
}
