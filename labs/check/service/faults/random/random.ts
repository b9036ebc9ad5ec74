import type { Heal } from '../conditions/condition.ts';
import { stageOf } from '../conditions/stage.ts';
import type { FaultPlugin, Scene } from '../plugin.ts';
import { withTraffic } from '../steps.ts';
import { Fleet } from './fleet.ts';
import type { Plan, Step } from './plan.ts';
import { conditionOf } from './steps.ts';

export const random: FaultPlugin = {
  description: 'Faults start and end at random, and overlap, while two instances get steady traffic.',
  phase: 'waiting',
  // The search generates the plans, so that listing the kinds does not load fast-check.
  points: () => [],

  async load(scene) {
    const { rig, feed, fault, size } = scene;
    const fleet = new Fleet(scene);
    if (fault.plan!.instances > 1) await fleet.grow();
    scene.give(feed.create(size));
    await withTraffic(scene, () => play(fault.plan!, scene, fleet));
    await fleet.finishShutdowns();
    if (!rig.conversation.history.some((each) => each.type === 'fault' && each.step !== undefined))
      scene.skip('No fault of the plan hit the service.');
  },
};

async function play({ steps }: Plan, scene: Scene, fleet: Fleet): Promise<void> {
  const { rig, profile } = scene;
  const beganMs = rig.now();
  const waiting = new Set(steps);
  const active = new Map<Step, Heal>();
  try {
    for (; waiting.size + active.size > 0; await rig.tick()) {
      const nowMs = rig.now() - beganMs;
      for (const [step, heal] of active) {
        if (nowMs < step.atMs + step.forMs) continue;
        active.delete(step);
        heal();
        if (step.kind.endsWith('outage')) profile.limits.outageMs = Math.max(profile.limits.outageMs, step.forMs);
      }
      for (const step of waiting) {
        if (nowMs < step.atMs) continue;
        waiting.delete(step);
        const stage = stageOf(scene, { kind: step.kind, step: steps.indexOf(step) });
        active.set(step, conditionOf(step, scene, fleet)(stage));
      }
      await fleet.supervise();
    }
  } finally {
    for (const heal of active.values()) heal();
  }
}
