/** Inputs of the capacity model for tests. */
import fc from 'fast-check';
import { RECORDED_CONSTANTS } from '../measurement/kafka/recorded.ts';
import { CATALOG } from '../model/catalog.ts';
import { COMPRESSIONS } from '../model/constants.ts';
import { DEFAULT_POLICY, type Hardware, type Policy, type Question, type TopicLoad } from '../model/question.ts';
import { PROVIDERS } from '../providers/providers.ts';

const [DAY, AMPLE] = [86_400, 1e18];

/** Published examples ignore record and protocol overhead and expired segments. Other resources are ample. */
export function question(
  topic: Partial<TopicLoad>,
  hardware: Partial<Hardware> = {},
  policy: Partial<Policy> = {},
): Question {
  const ample = { cores: 1e6, memoryBytes: AMPLE, diskBytes: AMPLE, partitionsMax: 1e9, dollarsPerHour: 1 };
  const load = { name: 't', bytesPerSecond: 100e6, recordBytes: 1024, peakFactor: 1, replicas: 3, diskRatio: 1 };
  const readers = { consumerGroups: 1, consumerMsPerRecord: null };
  return {
    ...DEFAULT_POLICY,
    segmentBytes: 0,
    linkEfficiency: 1,
    ...policy,
    topics: [{ ...load, ...readers, retentionSeconds: 7 * DAY, compression: 'none', ...topic }],
    hardware: { name: 'test', ...ample, diskBytesPerSecond: AMPLE, networkBytesPerSecond: AMPLE, ...hardware },
    prices: CATALOG.prices,
    constants: RECORDED_CONSTANTS,
  };
}

export const between = (min: number, max: number): fc.Arbitrary<number> => fc.integer({ min, max });
const sometimes = <T>(value: fc.Arbitrary<T>) => fc.oneof(fc.constant(undefined), value);

/** @param rateMax The logarithm of the highest rate of a topic. */
export function questionsUpTo(rateMax: number): fc.Arbitrary<Question> {
  const topic = fc.record({
    name: fc.constant('t'),
    bytesPerSecond: between(30, rateMax * 10).map((tenths) => 10 ** (tenths / 10)),
    recordBytes: between(10, 100_000),
    peakFactor: between(1, 20),
    replicas: fc.oneof(fc.constant(3), between(1, 5)),
    retentionSeconds: between(60, 30 * DAY),
    localRetentionSeconds: sometimes(between(60, DAY)),
    consumerGroups: between(0, 10),
    consumerMsPerRecord: fc.option(between(1, 50)),
    compression: fc.constantFrom(...COMPRESSIONS),
    producers: sometimes(between(1, 1000)),
    batchBytes: sometimes(between(0, 1e6)),
    lingerMs: sometimes(between(0, 100)),
    isKeyed: fc.boolean(),
    compactedBytes: fc.oneof(
      { weight: 5, arbitrary: fc.constant(undefined) },
      { weight: 1, arbitrary: between(1e6, 2e9) },
    ),
  });
  const machines = fc
    .constantFrom(...PROVIDERS.values())
    .chain(({ instances, prices }) => fc.constantFrom(...instances.values()).map((hardware) => ({ hardware, prices })));
  const policy = fc
    .record({
      topics: fc.array(topic, { minLength: 1, maxLength: 3 }),
      zones: fc.oneof(fc.constant(3), between(1, 4)),
      tolerate: fc.constantFrom(0, 1, 2, 'zone' as const),
      tls: fc.boolean(),
      targetUtilization: between(10, 100).map((percent) => percent / 100),
    })
    .filter(({ zones, tolerate }) => zones > 1 || tolerate !== 'zone');
  return fc
    .tuple(machines, policy)
    .map(([machine, each]) => ({ ...question({}), ...DEFAULT_POLICY, ...machine, ...each }));
}

export const anyQuestion = questionsUpTo(9.5);
