/** The consumer of a user's lab: mqlab's Kafka consumer, recorded and with fault points. It joins at the first `poll`. */
import { count, expected, object, oneOf, string } from '@mqlab/reports/schema.ts';
import * as v from 'valibot';
import { joinGroup } from '../../application/linked-clients.ts';
import { nextOffsets } from '../../application/next-offsets.ts';
import type { CommitOffset, ConsumerDriver } from '../../drivers/driver.ts';
import type { LabConsumer, LabPartition } from '../define-lab.ts';
import { callable, DURATION_MS_MAX, integer, within } from '../file/definition.ts';
import type { UserProcess } from './process.ts';
import { fromKafka } from './wire.ts';

/** The lowest that Kafka allows by default. It is the same on every target, so that a lab's durations mean the same. */
const SESSION_MS = 6000;
export const HEARTBEAT_MS = 1000;
const POLL_MS = 200;
/** The error of a commit that the fault `commit-error` has dropped. */
export const COMMIT_ERROR = 'the commit timed out';

const duration = v.optional(integer(1, DURATION_MS_MAX));
const CONFIG = object({
  'enable.auto.commit': v.optional(v.boolean(expected('true or false'))),
  'auto.commit.interval.ms': duration,
  'auto.offset.reset': v.optional(oneOf('earliest', 'latest')),
  'max.poll.records': v.optional(integer(1, 1_000_000)),
  'max.poll.interval.ms': duration,
  'partition.assignment.strategy': v.optional(oneOf('range', 'roundrobin', 'sticky', 'cooperative-sticky')),
  onAssigned: v.optional(callable),
  onRevoked: v.optional(callable),
});
const PARTITION = v.object({ topic: string, partition: count }, expected('{ topic, partition }'));
const PARTITIONS = v.array(PARTITION, expected('an array'));
const POSITION = v.object({ ...PARTITION.entries, offset: integer(-1, 2 ** 31) }, expected('a polled record'));
const TIMEOUT = within(0, 10_000);

export const groupOf = (topic: string): string => `${topic}-group`;

export function consumerOf(process: UserProcess, topic: string): { consumer: LabConsumer; close: () => Promise<void> } {
  const { life, run, instance } = process;
  const group = groupOf(topic);
  const assigned = new Set<number>();
  /** The next offset of each assigned partition that has returned a record. */
  const positions = new Map<number, CommitOffset>();
  let config: v.InferOutput<typeof CONFIG> = {};
  let handlesShutdown = false;
  let driver: ConsumerDriver | undefined;

  const listener = (type: 'assign' | 'revoke') => async (changed: readonly LabPartition[], generation: number) => {
    const partitions = changed.map(({ partition }) => ({ topic, partition }));
    if (partitions.length === 0) return;
    run.recorder.note(life.name, { type, group, generation, partitions });
    for (const { partition } of partitions) assigned.add(partition);
    // The user's callback can hang like any other code.
    const { polledAtMs } = process;
    process.polledAtMs = run.target.clock.monotonic();
    try {
      await config[type === 'assign' ? 'onAssigned' : 'onRevoked']?.(structuredClone(partitions));
    } catch (error) {
      // The process or the run ends here, so the client must not continue.
      await new Promise(() => process.onUncaught(error));
    }
    process.polledAtMs = polledAtMs;
    for (const { partition } of type === 'revoke' ? partitions : []) {
      assigned.delete(partition);
      positions.delete(partition);
    }
  };
  const join = (): Promise<ConsumerDriver> =>
    joinGroup(life, run, {
      group,
      topics: [topic],
      sessionTimeoutMs: SESSION_MS,
      heartbeatIntervalMs: HEARTBEAT_MS,
      autoCommit: process.usesAutoCommit,
      autoCommitIntervalMs: config['auto.commit.interval.ms'],
      offsetReset: config['auto.offset.reset'] ?? 'earliest',
      maxPollRecords: Math.min(run.plan.pollRecords, config['max.poll.records'] ?? Number.POSITIVE_INFINITY),
      maxPollIntervalMs: config['max.poll.interval.ms'],
      assignor: config['partition.assignment.strategy'],
      onAssigned: listener('assign'),
      onRevoked: listener('revoke'),
    });
  const joined = (): ConsumerDriver =>
    driver ?? instance.refuse('the consumer has no partitions before its first poll');
  const isOwn = (at: LabPartition): boolean => at.topic === topic && assigned.has(at.partition);
  const owned = (name: string, partitions: readonly LabPartition[] | undefined): LabPartition[] =>
    partitions === undefined
      ? [...assigned].map((partition) => ({ topic, partition }))
      : process.argument(PARTITIONS, partitions, `${name}: partitions`).filter(isOwn);

  const consumer: LabConsumer = {
    topic,
    get running() {
      handlesShutdown = true;
      return !life.isStopping;
    },
    configure(given) {
      if (driver !== undefined) instance.refuse('configure must come before the first poll');
      config = { ...config, ...process.argument(CONFIG, given, 'configure: config') };
      process.usesAutoCommit = config['enable.auto.commit'] === true;
    },
    async poll(timeoutMs = POLL_MS) {
      if (process.polledAtMs === null) instance.refuse('poll was called during another poll. Is an await missing?');
      const waitMs = Math.max(1, process.argument(TIMEOUT, timeoutMs, 'poll: timeoutMs'));
      // Like Kafka's `wakeup`, a shutdown request ends a loop that does not look at `running`.
      if (life.isStopping && !handlesShutdown) return new Promise(() => process.exit.resolve());
      process.polledAtMs = null;
      driver ??= await join();
      const records = await driver.poll(waitMs);
      process.polledAtMs = run.target.clock.monotonic();
      if (records.length > 0) run.activity.call();
      for (const at of nextOffsets(records)) positions.set(at.partition, at);
      return records.map(fromKafka);
    },
    async commit(...given) {
      // An undefined argument is a mistake, such as the last record of an empty poll.
      const records = given.flat().map((record) => process.argument(POSITION, record, 'commit: record'));
      const offsets =
        given.length === 0 ? [...positions.values()] : nextOffsets(records.sort((a, b) => a.offset - b.offset));
      if (offsets.length === 0) return true;
      return process.call(async () => {
        if (process.fire('commit-error') === undefined) return (await joined().commit(offsets)).outcome === 'ok';
        for (const at of offsets)
          run.recorder.fail(run.recorder.invoke(life.name, { type: 'commit', group, ...at }), COMMIT_ERROR);
        await life.workFor(1);
        return false;
      });
    },
    seek(record) {
      const [member, at] = [joined(), process.argument(POSITION, record, 'seek: record')];
      if (!isOwn(at)) return;
      positions.set(at.partition, at);
      void member.seek(at);
    },
    pause: (partitions) => driver?.pause(owned('pause', partitions)),
    resume: (partitions) => driver?.resume(owned('resume', partitions)),
  };
  return { consumer, close: async () => driver?.close() };
}
