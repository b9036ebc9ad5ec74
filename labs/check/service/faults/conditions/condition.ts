/**
 * A condition is a fault that lasts until it is healed. It acts only through a `Stage`, and healing removes only what
 * it added, so any number of conditions can overlap.
 */

import type { Deed } from '../../phrases/sentence.ts';
import type { Call, Interceptor, Outage } from '../../rig/conversation.ts';
import type { Instance } from '../../rig/instance.ts';

export type Heal = () => void;
export type Condition = (stage: Stage) => Heal;

export interface Stage {
  /** The broker's channel. */
  readonly broker: string;
  /** Decides what happens to calls. */
  intercept(interceptor: Interceptor): Heal;
  /** Fails every request and connection on a channel. */
  cutOff(channel: string, mode: Outage['mode']): Heal;
  delayRebalances(ms: number): Heal;
  delay(ms: number): Promise<void>;
  /** Records what happened to a call, to an instance, or to a whole channel. */
  note(subject: Call | Instance | string, label: string, what: Deed): void;
  /** Records that a call was made to fail. */
  noteFailure(call: Call): void;
}

export function together(...conditions: readonly Condition[]): Condition {
  return (stage) => {
    const heals = conditions.map((condition) => condition(stage));
    return () => {
      for (const heal of heals) heal();
    };
  };
}

/** Keeps a condition in force while `work` runs. */
export async function under(stage: Stage, condition: Condition, work: () => Promise<unknown>): Promise<void> {
  const heal = condition(stage);
  await work().finally(heal);
}
