import type { Event } from '../../judge/history.ts';
import type { Heal } from '../conditions/condition.ts';
import { stageOf } from '../conditions/stage.ts';
import { measurePace } from '../pace.ts';
import type { FaultDefinition, Scene } from '../plugin.ts';
import { withTraffic } from '../steps.ts';
import { Fleet } from './fleet.ts';
import { durationOf, PLANS_PER_SEED, type Plan, type Step } from './plan.ts';
import { stepSceneOf } from './step.ts';

type Definitions = (kind: string) => FaultDefinition | undefined;

/** @param definitionOf Gives the steps. The list of kinds has this one too, so it cannot be imported here. */
export const randomOf = (definitionOf: Definitions): FaultDefinition => ({
  description: 'Faults start and end at random, and overlap, while two instances get steady traffic.',
  details: 'See [random faults](check-faults.md#random-faults).',
  title: 'several faults at once',
  titleZh: '随机故障组合',
  phase: 'waiting',
  cost: 21,
  plans: PLANS_PER_SEED,
  // The search generates the plans, so that listing the kinds does not load fast-check.
  points: () => [],

  async load(scene) {
    const { rig, feed, profile, fault, size } = scene;
    // Another shard may have the backlog, whose measurement sizes the traffic.
    if (rig.settings.part !== undefined && feed.source.isLog && profile.messageMs === null) await measurePace(scene);
    const fleet = new Fleet(scene);
    if (fault.plan!.instances > 1) await fleet.grow();
    scene.give(feed.create(size));
    await withTraffic(scene, () => play(fault.plan!, scene, fleet, definitionOf));
    await fleet.finishShutdowns();
  },
});

/**
 * A fault is wasted on a service that is starting or rebalancing. The plan's time is paused meanwhile, for at most
 * as long as the plan is. A step that has hit the service lasts for its own time from then on.
 */
async function play(plan: Plan, scene: Scene, fleet: Fleet, definitionOf: Definitions): Promise<void> {
  const { rig } = scene;
  const { observers } = rig.conversation;
  const beganMs = rig.now();
  const waiting = new Set(plan.steps);
  const active = new Map<Step, Heal>();
  const hitAtMs = new Map<Step, number>();
  const observe = (event: Event): void => {
    const step = event.type === 'fault' ? plan.steps[event.step ?? -1] : undefined;
    if (step !== undefined && !hitAtMs.has(step)) hitAtMs.set(step, event.atMs);
  };
  observers.add(observe);
  try {
    for (let planMs = 0, lastMs = beganMs; waiting.size + active.size > 0; await rig.tick()) {
      const nowMs = rig.now();
      if (fleet.isServing || nowMs - beganMs - planMs > durationOf(plan)) planMs += nowMs - lastMs;
      lastMs = nowMs;
      for (const [step, heal] of active) {
        if ((hitAtMs.has(step) ? nowMs - hitAtMs.get(step)! : planMs - step.atMs) < step.forMs) continue;
        active.delete(step);
        heal();
      }
      for (const step of waiting) {
        if (planMs < step.atMs) continue;
        waiting.delete(step);
        const stage = stageOf(scene, { kind: step.kind, step: plan.steps.indexOf(step) });
        const condition = definitionOf(step.kind)!.step!.start(stepSceneOf(scene, fleet, step.choice));
        active.set(step, condition(stage));
      }
      await fleet.supervise();
    }
  } finally {
    observers.delete(observe);
    for (const heal of active.values()) heal();
  }
  if (hitAtMs.size === 0) scene.skip('No fault of the plan hit the service.', true);
}
