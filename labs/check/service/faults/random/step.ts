/** What a kind of fault defines in order to be a step of random plans, and what a step gets when it starts. */
import { isToBroker } from '../../broker-terms.ts';
import type { Instance } from '../../rig/instance.ts';
import type { Selector } from '../conditions/calls.ts';
import type { Condition, Heal, Stage } from '../conditions/condition.ts';
import type { Points, Scene } from '../plugin.ts';
import { isWork } from '../profile.ts';
import type { Fleet } from './fleet.ts';

/** Bugs need a fault of each family more often than two of one, so a plan has some of each. */
export const FAMILIES = ['error', 'delay', 'broker', 'instance'] as const;
/** A step hits one call or message in this many. */
const PERIODS = [3, 5, 7];

export interface StepDefinition {
  /** Stands for the kind in replay tokens, so it never changes. A new step takes the next free number below 36. */
  readonly code: number;
  readonly family: (typeof FAMILIES)[number];
  /** Its place in the family, on which the plans of a seed depend. Default: `code`. */
  readonly rank?: number;
  /** In a soak, it lasts for most of its plan. */
  readonly isLong?: true;
  /** An idle service on a fast network has nothing to get wrong, so a load surrounds each step on an instance. */
  readonly isLoad?: true;
  /**
   * Its start and length in the quick profile's plan, as shares of that plan's length. The plan has the lasting faults
   * that the profile does not try singly, and none that costs a start.
   */
  readonly quick?: readonly [start: number, length: number];
  /** Default: to every service. `whyLeftOut` and `whyImpossible` of the kind also exclude its step. */
  applies?(points: Points): boolean;
  start(scene: StepScene): Condition;
}

/** The members other than `fleet` follow from the step's `choice`, so a replay chooses the same. */
export interface StepScene extends Scene {
  readonly fleet: Fleet;
  readonly choice: number;
  readonly period: number;
  /** The channel of one of the service's dependencies. */
  readonly dependency: string | undefined;
  readonly isToDependency: Selector;
  pick<T>(all: readonly T[]): T | undefined;
  /** One in `period` of these calls. */
  some(hits: Selector): Selector;
  onInstance(start: (instance: Instance, stage: Stage) => Heal | undefined): Condition;
}

export function stepSceneOf(scene: Scene, fleet: Fleet, choice: number): StepScene {
  const pick = <T>(all: readonly T[]): T | undefined => all[choice % all.length];
  const own = scene.profile.points.filter(({ service }) => service === (scene.fault.service ?? ''));
  const dependency = pick(own.filter((each) => isWork(each) && !isToBroker(each)))?.channel;
  const period = pick(PERIODS)!;
  return {
    ...scene,
    ...{ fleet, choice, period, dependency, pick },
    isToDependency: ({ channel }) => channel === dependency,
    some(hits) {
      let count = 0;
      return (call) => hits(call) && count++ % period === 1;
    },
    onInstance: (start) => fleet.on(choice, start),
  };
}
