import { isChangelog } from '../broker-terms.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Interceptor } from '../rig/conversation.ts';
import { awaitEffects } from '../rig/readings.ts';
import { HANDLER_SILENCE_MS } from '../timing.ts';
import { retire } from './instances.ts';
import { NO_INPUT } from './obstacles.ts';
import type { FaultDefinition } from './plugin.ts';
import { noteAtBroker } from './steps.ts';

const MESSAGES = 3;

const NEW_PARTITION = sentence('new-partition', {
  en: ({ partition, count }: { partition: string; count: number }) => [
    `${partition} was added, and got ${count} messages.`,
    'new partition',
  ],
  zh: ({ partition, count }) => [t`新增了分区${partition}，并写入了${count}条消息。`, '新增分区'],
});

export const addPartition: FaultDefinition = {
  description: 'The topic gets another partition, and records arrive there before the group notices.',
  title: 'a new partition',
  titleZh: '新增分区',
  sentences: [NEW_PARTITION],
  needs: ['partitions'],
  phase: 'last',
  cost: 3.1,
  whyNoPoint: NO_INPUT,
  points: ({ isFirst, search }) => (isFirst && search.feed.source.isLog ? [{ point: 'topic' }] : []),
  smallerSizes: () => [],

  whyLeftOut({ rig: { conversation } }) {
    const isStateful = [...conversation.traits.producedTopics].some(
      (topic) => isChangelog(topic) || topic.endsWith('-repartition'),
    );
    if (isStateful) return 'The internal topics of Kafka Streams would have to grow too.';
    return conversation.offsets.inputs.size > 1 ? 'The topics of a sequence would have to grow together.' : null;
  },

  async load(scene) {
    const { rig, feed, profile } = scene;
    const { conversation, broker } = rig;
    const topic = rig.settings.topic!;
    const partition = await broker.partitions!.count(topic);
    const lane = `${topic}-${partition}`;
    await broker.partitions!.grow(topic, partition + 1);
    noteAtBroker(scene, 'new partition', NEW_PARTITION({ partition: lane, count: MESSAGES }));
    scene.give(Array.from({ length: MESSAGES }, () => feed.createIn(partition)));
    await rig.until(() => !feed.isBusy, profile.stuckMs);

    // A client refreshes its metadata every few minutes, or when a partition has a new leader.
    const refresh: Interceptor = ({ channel }) =>
      channel === 'Fetch' && conversation.interceptors.delete(refresh) ? 'leader-change' : 'pass';
    const trigger = [feed.createIn(0)];
    conversation.interceptors.add(refresh);
    scene.give(trigger);
    const isNoticed = (): boolean => rig.running.some(({ positions }) => positions.has(lane));
    const noticed = rig.until(isNoticed, HANDLER_SILENCE_MS + profile.workMs);
    if (await noticed.finally(() => conversation.interceptors.delete(refresh))) return;
    // Other clients notice at their next start.
    await awaitEffects(rig, trigger, profile.lossGraceMs);
    const readers = rig.running.filter(({ positions }) => positions.has(`${topic}-0`));
    for (const instance of readers.length > 0 ? readers : rig.running) await retire(scene, instance);
  },
};
