/**
 * The checker's `backlog`, after a pilot whose calls wait for each other. On a busy machine, a call could otherwise end
 * before the service has had the CPU time to start the others.
 */
import { backlog } from '../../../check/service/faults/backlog.ts';
import { held } from '../../../check/service/faults/conditions/calls.ts';
import { under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import { giveBacklog } from '../../../check/service/faults/pace.ts';
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';
import { awaitEffects } from '../../../check/service/rig/readings.ts';
import { TIMER_MS } from '../../../check/service/timing.ts';

/** Three messages share a key, and the keys must reach every worker. */
const MESSAGES_PER_CALL = 12;

export const concurrency: FaultPlugin = {
  ...backlog,

  async load(scene) {
    const { rig, profile, batch } = scene;
    const [api, required] = [rig.http!, rig.settings.minConcurrency!];
    const calls = held(({ protocol }) => protocol === 'http');
    api.peak = 0;
    await under({ ...stageOf(scene), note: () => {} }, calls, async () => {
      giveBacklog(scene, MESSAGES_PER_CALL * required);
      await rig.until(() => rig.conversation.held.size >= required, TIMER_MS);
    });
    await awaitEffects(rig, batch, profile.stuckMs);
    const { peak } = api;
    await backlog.load!(scene);
    api.peak = Math.max(api.peak, peak);
  },
};
