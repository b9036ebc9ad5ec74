import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { sentence } from '../phrases/sentence.ts';
import { HANDLER_SILENCE_MS, TIMER_MS } from '../timing.ts';
import { restartUnaided } from './instances.ts';
import type { FaultDefinition } from './plugin.ts';
import type { Search } from './profile.ts';
import { awaitBatch, noteAtBroker } from './steps.ts';

const DOWNTIME = sentence('downtime', {
  en: () => ['Messages arrived while the service was down.', 'downtime'],
  zh: () => ['服务停机期间，有新消息写入。', '停机期间写入'],
});

const IDLE = sentence('idle', {
  en: () => ['Every message had taken effect, and the service was idle.', 'idle'],
  zh: () => ['所有消息都已生效，服务处于空闲状态。', '空闲'],
});

export const downtime: FaultDefinition = {
  description: 'The service stops cleanly, and messages arrive before it starts again.',
  details: 'It must find its position by itself. With `--send`, the messages come after the start.',
  title: 'messages while the service is down',
  titleZh: '停机期间有新消息',
  sentences: [DOWNTIME, IDLE],
  phase: 'restart',
  cost: 3.9,
  confirms: 'unsaved-position',
  weakerForms: ['sigterm'],
  whyNoPoint: 'It needs a consumer, or a producer with a database.',
  points: ({ isFirst, search }) =>
    isFirst && (search.feed.source.isLog || mayHaveRelay(search)) ? [{ point: 'idle' }] : [],
  whyImpossible: () => platformLacks('sigterm'),
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, profile } = scene;
    const { conversation } = rig;
    const { offsets } = conversation;
    scene.give(feed.createRound());
    const isComplete = await awaitBatch(scene, profile.stuckMs);
    // A relay saves its position after it has sent a message.
    const isIdle = (): boolean => rig.now() - conversation.activeAtMs > HANDLER_SILENCE_MS + profile.workMs;
    if (isComplete && mayHaveRelay(scene) && (await rig.until(isIdle, profile.stuckMs)))
      noteAtBroker(scene, 'idle', IDLE({}));
    if (!feed.source.isLog) return restartUnaided(scene, () => {}).then(() => scene.give(feed.createRound()));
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

function mayHaveRelay({ rig: { routine, settings }, feed }: Search): boolean {
  return feed.source.isLog ? routine.isDeferred : settings.dependencies.length + settings.sqlite.length > 0;
}
