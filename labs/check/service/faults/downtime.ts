import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { sentence } from '../phrases/sentence.ts';
import { TIMER_MS } from '../timing.ts';
import { restartUnaided } from './instances.ts';
import { NO_INPUT } from './obstacles.ts';
import type { FaultDefinition } from './plugin.ts';
import { awaitBatch, noteAtBroker } from './steps.ts';

const DOWNTIME = sentence('downtime', {
  en: () => ['Messages arrived while the service was down.', 'downtime'],
  zh: () => ['服务停机期间，有新消息写入。', '停机期间写入'],
});

export const downtime: FaultDefinition = {
  description: 'The service stops cleanly, and messages arrive before it starts again.',
  details: 'It must find its position by itself.',
  title: 'messages while the service is down',
  titleZh: '停机期间有新消息',
  sentences: [DOWNTIME],
  phase: 'restart',
  cost: 3.9,
  confirms: 'unsaved-position',
  weakerForms: ['sigterm'],
  whyNoPoint: NO_INPUT,
  points: ({ isFirst, search }) => (isFirst && search.feed.source.isLog ? [{ point: 'idle' }] : []),
  whyImpossible: () => platformLacks('sigterm'),
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, profile } = scene;
    const { conversation } = rig;
    const { offsets } = conversation;
    scene.give(feed.createRound());
    await awaitBatch(scene, profile.stuckMs);
    // A group that has run for a while has offsets, unless it never saves any.
    const hasOffsets = (): boolean =>
      offsets.ends.every(({ topic, partition }) => offsets.committed(topic, partition) > 0);
    const hasShownNone = conversation.commitAtMs === null && rig.starts > rig.settings.services.length;
    if (conversation.groupStart !== null) await rig.until(hasOffsets, hasShownNone ? TIMER_MS : profile.stuckMs);
    await restartUnaided(scene, async () => {
      const messages = feed.createRound();
      scene.give(messages);
      await rig.until(() => messages.every(({ places }) => places.length > 0), TIMER_MS);
      noteAtBroker(scene, 'downtime', DOWNTIME({}));
    });
  },
};
