/** The only fault that is not played by the proxy. Which messages survive is read from the server. */

import { sentence } from '../phrases/sentence.ts';
import { SESSION_MS, STEP_MS } from '../timing.ts';
import { beginOutage } from './conditions/stage.ts';
import type { FaultDefinition } from './plugin.ts';
import { awaitBatch, noteAtBroker } from './steps.ts';

const BROKER_STOPPING = sentence('broker-stopping', {
  en: (_, c) => [`${c.broker} closed all connections for a clean shutdown.`, 'shutdown'],
  zh: (_, c) => [`${c.broker} 准备正常停机，关闭了所有连接。`, '停机'],
});
const BROKER_RESTARTED = sentence('broker-restarted', {
  en: (_, c) => [`${c.broker} restarted.`, 'restart'],
  zh: (_, c) => [`${c.broker} 完成了重启。`, '重启'],
});

export const brokerRestart: FaultDefinition = {
  description: 'RabbitMQ shuts down cleanly and starts again, while messages wait in its queues.',
  details: 'mqlab then reads the queues. It finds a queue that is not durable, and transient messages.',
  title: 'a restart of the broker',
  titleZh: 'RabbitMQ 重启',
  sentences: [BROKER_STOPPING, BROKER_RESTARTED],
  needs: ['restart'],
  phase: 'waiting',
  cost: { inPlaceOf: 'denied' },
  backoffMs: () => SESSION_MS,
  picks: { rank: 180, count: 1 },
  // A restart takes long, so it comes early only if the declarations suggest a loss.
  points: ({ isFirst, search }) =>
    isFirst ? [{ point: 'server', phase: search.rig.broker.restart!.looksTransient ? 'restart' : 'waiting' }] : [],
  whyLeftOut: ({ rig }) => rig.broker.restart!.obstacle,
  size: () => 1,
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, profile } = scene;
    const { conversation } = rig;
    const { connections, restart } = rig.broker;
    await restart!.drainOutputs();
    // What the service publishes for this one waits for a consumer.
    if (!feed.source.isLog || conversation.traits.producedTopics.size > 0) {
      scene.give([feed.createIn(0)]);
      await awaitBatch(scene, profile.stuckMs);
      await rig.wait(STEP_MS);
    }
    noteAtBroker(scene, 'connection closed', BROKER_STOPPING({}));
    for (const instance of rig.running) connections!.close(instance);
    const outage = beginOutage(scene, conversation.broker, 'down', () => true);
    try {
      if (feed.source.isLog) scene.give([feed.createIn(0)]);
      await rig.until(() => !feed.isBusy, profile.stuckMs);
      let isOver = false;
      const restarted = restart!
        .run(() => noteAtBroker(scene, 'restart', BROKER_RESTARTED({})))
        .finally(() => (isOver = true));
      await Promise.all([restarted, rig.until(() => isOver, rig.settings.timeLimitMs)]);
    } finally {
      conversation.outages.delete(outage);
    }
  },
};
