/** mqlab creates an output topic with one partition, which keeps any records in order. A real one has several. */

import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import { readEffects } from '../rig/readings.ts';
import { START_MS_MAX } from '../timing.ts';
import { retire } from './instances.ts';
import type { FaultDefinition, Scene } from './plugin.ts';
import type { Search } from './profile.ts';
import { awaitBatch, noteAtBroker } from './steps.ts';

const PARTITIONS = 8;
/** A sticky partitioner, or a hash with a random seed, chooses another partition in a new process. */
const STARTS = 2;
const STARTS_WITHOUT_KEY = 6;
const BATCHES = 2;

const PARTITIONS_FACT = sentence('partitions', {
  en: ({ topic, count }: { topic: string; count: number }) => [
    `The topic ${topic} had ${count} partitions.`,
    'partitions',
  ],
  zh: ({ topic, count }) => [t`topic ${topic}有${count}个分区。`, '多个分区'],
});

export const spread: FaultDefinition = {
  description: `The output topic has ${PARTITIONS} partitions. The records of one key must stay in one of them.`,
  details:
    'Tried with `--ordered`. Left out with `--partitions 1`, and for a topic that the service reads or creates with ' +
    'one partition.',
  title: 'output to several partitions',
  titleZh: '输出到多个分区',
  sentences: [PARTITIONS_FACT],
  needs: ['partitions'],
  phase: 'waiting',
  cost: 1,
  confirms: 'unkeyed-output',
  whyNoPoint: 'It needs --ordered and an output topic.',
  points: ({ isFirst, search }) =>
    isFirst && search.rig.settings.ordered && outputsOf(search).length > 0 ? [{ point: 'output' }] : [],
  whyLeftOut: ({ rig }) => (rig.settings.partitions === 1 ? 'Left out by --partitions 1.' : null),
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, profile, size, batch } = scene;
    const { broker, conversation } = rig;
    for (const topic of outputsOf(scene)) {
      const count = await broker.partitions!.count(topic);
      const wanted = conversation.traits.createdTopics.get(topic) === 1 ? 1 : Math.max(count, PARTITIONS);
      if (wanted > count) await broker.partitions!.grow(topic, wanted);
      if (wanted > 1) noteAtBroker(scene, 'partitions', PARTITIONS_FACT({ topic, count: wanted }));
    }
    for (let starts = 0; starts < (await startsOf(scene)); starts++) {
      for (const instance of rig.running) await retire(scene, instance);
      await rig.until(() => rig.instances.length === 0, START_MS_MAX);
      await rig.supervise();
      await rig.until(() => rig.isUp || rig.running.length === 0, rig.restartMsMax);
      for (let at = 0; at < BATCHES; at++) {
        scene.give(feed.create(size));
        await awaitBatch(scene, profile.lossGraceMs);
      }
    }
    conversation.note('mqlab', { type: 'partitioned', ids: batch.map(({ id }) => id) });
  },
};

/** A topic between two services would give the second one new partitions, which is another fault. */
function outputsOf({ rig }: Search): string[] {
  const { producedTopics, fetchedTopics } = rig.conversation.traits;
  return [...producedTopics].filter(
    (topic) => !fetchedTopics.has(topic) && rig.sources.some(({ name }) => name === `topic ${topic}`),
  );
}

/** Records without a key can share a partition by chance. */
async function startsOf({ rig, batch }: Scene): Promise<number> {
  const isByChance = [...(await readEffects(rig)).values()].some((reading) => {
    const unkeyed = batch.flatMap((each) => reading.get(each)?.[0] ?? []).filter(({ key }) => key === '');
    return new Set(unkeyed.map(({ partition }) => partition)).size === 1;
  });
  return isByChance ? STARTS_WITHOUT_KEY : STARTS;
}
