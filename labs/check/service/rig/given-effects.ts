/** The places where the effects of messages can be seen. Each returns all effects so far, oldest first. */

import { recordText } from '../brokers/kafka/bodies.ts';
import { CLOCK } from '../clock.ts';
import { CALL_MS_MAX } from '../timing.ts';
import type { Cluster } from '../brokers/kafka/cluster.ts';
import { CollectedEffects, type EffectSource } from './effect-source.ts';
import { type CommandResult, lastOutputOf } from './real/processes.ts';

export { CollectedEffects, type Effect, type EffectSource } from './effect-source.ts';
export { httpEffects } from './real/http-stub.ts';

const READ_COMMITTED = 1;
const LATEST_TIMESTAMP = -1;

export function commandEffects(
  run: () => Promise<CommandResult>,
  mask: (text: string) => string = String,
): EffectSource {
  return {
    flag: '--effects',
    name: 'effects',
    unit: 'line',
    read: async () => {
      const result = await run();
      const { exitCode, stdout, stderr, isTruncated } = result;
      // A line that was cut off would look like a loss.
      if (isTruncated) throw new Error('printed more than 64 MB');
      // grep exits with 1 if it finds nothing.
      if (exitCode === 0 || (exitCode === 1 && stderr.trim() === ''))
        return stdout.split('\n').map((text) => ({ text }));
      const how = exitCode === null ? 'timed out' : `exited with code ${exitCode}`;
      throw new Error(`${how}: ${lastOutputOf(result, mask)}`);
    },
  };
}

export function functionEffects(read: () => Iterable<unknown> | Promise<Iterable<unknown>>): EffectSource {
  const textOf = (each: unknown): string => (typeof each === 'object' ? JSON.stringify(each) : String(each));
  return {
    flag: '--effects',
    name: 'effects',
    unit: 'line',
    read: async () => {
      const found = await read();
      return [...(typeof found === 'string' ? found.split('\n') : found)].map((each) => ({ text: textOf(each) }));
    },
  };
}

/** Returns everything up to the last stable offset. */
export function topicEffects(cluster: Cluster, name: string, decode: (bytes: Buffer) => string = String): EffectSource {
  const topic = cluster.nameOf(name);
  const reader = cluster.newReader();
  const effects = new CollectedEffects('--effects-topic');
  return {
    flag: effects.flag,
    name: `topic ${name}`,
    unit: 'record',
    read: async () => {
      // The service may add partitions.
      const [described] = await cluster.admin.describeTopics([topic]);
      const partitions = described!.partitions.map(({ index }) => ({ topic, partition: index }));
      if (partitions.length !== reader.assignment().length) reader.assign(partitions);
      const queries = partitions.map((each) => ({ ...each, timestamp: LATEST_TIMESTAMP }));
      const ends = await cluster.admin.listOffsets(queries, READ_COMMITTED);
      const deadlineMs = CLOCK.real() + CALL_MS_MAX;
      for (const each of partitions) {
        while ((await reader.position(each)) < ends.get(`${topic}-${each.partition}`)!.offset) {
          if (CLOCK.real() > deadlineMs) throw new Error(`timed out while reading ${name}`);
          for (const record of await reader.poll(20)) {
            const [key, value] = [record.key, record.value].map((part) => (part === null ? '' : decode(part)));
            effects.add({
              text: recordText({ ...record, key, value }),
              partition: record.partition,
              key: key!,
              value: value!,
            });
          }
        }
      }
      return effects.read();
    },
    close: () => reader.close({ timeoutMs: 0 }),
  };
}
