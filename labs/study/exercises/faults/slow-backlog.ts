/**
 * The checker's `latency`, with a backlog that fits the service, because a concurrent one needs a larger backlog. The
 * calls are fast at first, for a service that sizes a batch by the last one. One whole batch is then slow.
 */

import { quietlySlow } from '../../../check/service/faults/conditions/calls.ts';
import { under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import { latency } from '../../../check/service/faults/latency.ts';
import { giveBacklog } from '../../../check/service/faults/pace.ts';
import type { FaultPlugin, Scene } from '../../../check/service/faults/plugin.ts';
import { isWork } from '../../../check/service/faults/profile.ts';
import { awaitEffects } from '../../../check/service/rig/readings.ts';
import { SLOW_CALL_MS, STEP_MS, TIMER_MS } from '../../../check/service/timing.ts';
import { WORST_CASE } from '../catalog.ts';

/** The share of the backlog after which the calls slow down, if the first batch has not ended by then. */
const FAST_SHARE = 0.1;
/** For each concurrent call. At 100 ms, half of these outlast a timeout of 6 s. */
const SIZE_PER_CALL = 120;
const SIZE_MAX = 5000;
/** For a service that sends a whole batch at once. More connections would test the machine. */
const UNBOUNDED_SIZE = 1000;
const PILOT_SIZES = [6, 24, 96, 384];

export const slowBacklog: FaultPlugin = {
  ...latency,

  async load(scene) {
    const { rig, feed, batch } = scene;
    const { conversation } = rig;
    const slowMs = 1000 * WORST_CASE.hangSeconds;
    const size = await sizeFor(scene);
    giveBacklog(scene, size);
    const sinceMs = rig.now() + STEP_MS;
    const hasCommitted = (): boolean => (conversation.commitAtMs ?? 0) > sinceMs;
    const isUnderWay = (): boolean => batch.at(Math.floor(-(1 - FAST_SHARE) * size))!.outputAtMs !== null;
    await rig.until(() => hasCommitted() || isUnderWay(), TIMER_MS);
    conversation.noteFault(rig.latest!.name, 'slow calls', { type: 'slow-calls', ms: SLOW_CALL_MS, size });
    await under(stageOf(scene), quietlySlow(isWork, SLOW_CALL_MS), async () => {
      if (await rig.until(hasCommitted, slowMs))
        await rig.until(() => feed.source.isDeclaredDone(batch.at(-1)!) || !rig.isUp, slowMs);
    });
  },
};

/** Gives larger and larger batches, until the service has shown how many calls it makes at once. */
async function sizeFor(scene: Scene): Promise<number> {
  const { rig, batch, profile } = scene;
  const api = rig.http!;
  api.peak = 0;
  for (const pilot of PILOT_SIZES) {
    giveBacklog(scene, pilot);
    await rig.until(() => !scene.feed.isBusy, profile.stuckMs);
    await awaitEffects(rig, batch, profile.stuckMs);
    if (api.peak <= pilot / 3) return Math.min(SIZE_MAX, SIZE_PER_CALL * Math.max(1, api.peak));
  }
  return UNBOUNDED_SIZE;
}
