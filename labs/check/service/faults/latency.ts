import { HANDLER_SILENCE_MS, lastingMsOf, SLOW_CALL_MS } from '../timing.ts';
import { isWorkOrCommit, quietlySlow, slow } from './conditions/calls.ts';
import { together, under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import { deepSizeWithin } from './dose.ts';
import { giveBacklog, measurePace } from './pace.ts';
import type { FaultDefinition } from './plugin.ts';
import { isWork, type Search } from './profile.ts';

function sizeOf(search: Search): number {
  return deepSizeWithin(search, lastingMsOf(search.rig.settings).hang / 2);
}

export const latency: FaultDefinition = {
  description: 'Every call is slow while the service drains a backlog.',
  details: 'It adds 300 ms for 12 s. The backlog has up to 2,500 messages.',
  title: 'a slow network',
  titleZh: '所有调用变慢',
  phase: 'waiting',
  cost: { runsWith: 'backlog' },
  weakerForms: ['slow-call', 'backlog'],
  outlasts: 'timeout',
  whyNoPoint: 'It needs a consumer whose handler makes a request.',
  points: ({ work, isConsumer, search }) =>
    isConsumer && search.feed.source.isLog && work.length > 0 ? [{ point: 'backlog' }] : [],
  size: sizeOf,
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, profile, batch } = scene;
    if (profile.messageMs === null) await measurePace(scene);
    const size = sizeOf(scene);
    const isOver = (): boolean =>
      !feed.isBusy &&
      rig.now() - rig.conversation.activeAtMs > 2 * SLOW_CALL_MS &&
      batch.every((each) => feed.source.isDeclaredDone(each));
    rig.conversation.noteFault(rig.latest!.name, 'slow calls', { type: 'slow-calls', ms: SLOW_CALL_MS, size });
    await under(stageOf(scene), quietlySlow(isWork, SLOW_CALL_MS), async () => {
      giveBacklog(scene, size);
      await rig.until(() => isOver() || !rig.isUp, lastingMsOf(rig.settings).hang);
    });
  },

  step: {
    code: 5,
    family: 'delay',
    isLoad: true,
    quick: [0.55, 0.2],
    applies: ({ work }) => work.length > 0,
    start: ({ period }) =>
      together(slow(isWorkOrCommit, Math.round((2 * SLOW_CALL_MS) / period)), (stage) =>
        stage.delayRebalances(HANDLER_SILENCE_MS),
      ),
  },
};
