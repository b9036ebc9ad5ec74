/** Derives what a step of a plan hits from its `choice`. */
import { isToBroker } from '../../broker-terms.ts';
import type { Scene, StepScene } from '../plugin.ts';
import { isWork } from '../profile.ts';
import type { Fleet } from './fleet.ts';

/** A step hits one call or message in this many. */
const PERIODS = [3, 5, 7];

export function stepSceneOf(scene: Scene, fleet: Fleet, choice: number): StepScene {
  const pick = <T>(all: readonly T[]): T | undefined => all[choice % all.length];
  const own = scene.profile.points.filter(({ service }) => service === (scene.fault.service ?? ''));
  const dependency = pick(own.filter((each) => isWork(each) && !isToBroker(each)))?.channel;
  const period = pick(PERIODS)!;
  return {
    ...scene,
    ...{ choice, period, dependency, pick },
    isToDependency: ({ channel }) => channel === dependency,
    some(hits) {
      let count = 0;
      return (call) => hits(call) && count++ % period === 1;
    },
    onInstance: (start) => fleet.on(choice, start),
    shutDown: (instance, stage) => fleet.shutDown(instance, stage),
  };
}
