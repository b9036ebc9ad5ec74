import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import { HEARTBEAT_WAIT_MS, STEP_MS } from '../timing.ts';
import { duringRebalance, stopGracefully } from './instances.ts';
import { NO_GROUP } from './obstacles.ts';
import { type FaultDefinition, TRAFFIC } from './plugin.ts';
import { withTraffic } from './steps.ts';

const LEFT = sentence('left', {
  en: (_, c) => [`${c.who} got SIGTERM${c.hasQueues ? '' : ' and left the group'}.`, 'SIGTERM'],
  zh: (_, c) => [t`${c.who}收到 SIGTERM${c.hasQueues ? '' : '，退出了消费者组'}。`, 'SIGTERM'],
});

export const leave: FaultDefinition = {
  description: 'A second instance leaves the group, in the middle of a batch or during steady traffic.',
  queueDescription: 'A second instance stops, in the middle of a batch or during steady traffic.',
  title: 'an instance that leaves',
  titleZh: '实例退出消费者组',
  sentences: [LEFT],
  phase: 'waiting',
  cost: { runsWith: 'join' },
  needsPair: true,
  hitsAnyMessage: true,
  whyNoPoint: NO_GROUP,
  points: ({ hasGroup, midBatch }) => (hasGroup ? [...midBatch, { point: TRAFFIC }] : []),
  whyImpossible: () => platformLacks('sigterm'),
  smallerSizes: () => [],

  inject: (moment) => (release) =>
    duringRebalance(moment, release, async () => {
      const { instance } = moment.call;
      const other = moment.rig.runningOf(instance.service).find((each) => each !== instance);
      if (other !== undefined) await stopGracefully(moment, other, LEFT({}));
      else moment.skip('The second instance had exited.');
      return undefined;
    }),

  load: (scene) =>
    withTraffic(scene, async () => {
      const { rig, feed, fault, size } = scene;
      const [first, second] = rig.runningOf(fault.service ?? '');
      scene.give(feed.create(size));
      if (first === undefined || second === undefined) return scene.skip('The second instance had exited.');
      await rig.wait(STEP_MS);
      const moved = [...second.positions.keys()];
      await stopGracefully(scene, second, LEFT({}));
      await rig.until(() => !first.isAlive || moved.every((name) => first.positions.has(name)), 2 * HEARTBEAT_WAIT_MS);
      await rig.wait(STEP_MS);
    }),
};
