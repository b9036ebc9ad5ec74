import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';
import { UnmetError, WORST_CASE } from '../catalog.ts';

/** The checker adapts its waits to a slow relay. The ticket does not. */
export const deadline: FaultPlugin = {
  description: 'No fault. An order arrives just after the relay has run, and must be published in time.',
  phase: 'no restart',
  points: () => [{ point: 'publish' }],
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed } = scene;
    const expected = WORST_CASE.publishSeconds;
    // The first order shows when the relay runs.
    for (const message of [feed.createIn(0), feed.createIn(0)]) {
      scene.give([message]);
      await rig.until(() => !feed.isBusy, 1000 * expected);
      const isOver = (): boolean => message.outputAtMs !== null || !message.isAcknowledged || !rig.isUp;
      if (!(await rig.until(isOver, 1000 * expected))) throw new UnmetError({ kind: 'late', expected });
    }
  },
};
