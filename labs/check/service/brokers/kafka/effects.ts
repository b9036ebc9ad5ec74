/** The records of a topic as effects. */
import { CollectedEffects, type EffectSource } from '../../rig/effect-source.ts';
import { CALL_MS_MAX } from '../../timing.ts';
import { recordText } from './bodies.ts';
import type { Cluster } from './cluster.ts';

const READ_COMMITTED = 1;
const LATEST_TIMESTAMP = -1;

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
      const deadlineMs = cluster.ports.clock.monotonic() + CALL_MS_MAX;
      for (const each of partitions) {
        while ((await reader.position(each)) < ends.get(`${topic}-${each.partition}`)!.offset) {
          if (cluster.ports.clock.monotonic() > deadlineMs) throw new Error(`timed out while reading ${name}`);
          for (const record of await reader.poll(20)) {
            const [key = '', value = ''] = [record.key, record.value].map((part) =>
              part === null ? '' : decode(part),
            );
            effects.add({ text: recordText({ ...record, key, value }), partition: record.partition, key, value });
          }
        }
      }
      return effects.read();
    },
    close: () => reader.close({ timeoutMs: 0 }),
  };
}
