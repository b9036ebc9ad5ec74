/** Keeps the instances of one service running during a plan, as an orchestrator would. */

import type { Instance } from '../../rig/instance.ts';
import { REACTION_MS } from '../../timing.ts';
import type { Condition, Heal, Stage } from '../conditions/condition.ts';
import { addSecond, awaitSharing, retireOlder } from '../instances.ts';
import type { Scene } from '../plugin.ts';
import { awaitExit } from '../steps.ts';

export class Fleet {
  readonly #scene: Scene;
  readonly #service: string;
  readonly #shutdowns = new Set<Instance>();
  #size = 1;
  #startAtMs = 0;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#service = scene.fault.service ?? '';
  }

  /** Whether an instance can get messages. */
  get isServing(): boolean {
    const { rig } = this.#scene;
    const isConsumer = rig.conversation.traits.consumers.has(this.#service);
    return rig
      .runningOf(this.#service)
      .some(({ isReady, positions }) => isReady && (!isConsumer || positions.size > 0));
  }

  /** Adds a second instance, if two can run together. */
  async grow(): Promise<void> {
    const scene = { ...this.#scene, skip: () => {} };
    await addSecond(scene, this.#service);
    if (await awaitSharing(scene, this.#service)) this.#size = 2;
    else await retireOlder(scene, this.#service);
  }

  /** Replaces an instance that has ended, with a backoff. */
  async supervise(): Promise<void> {
    const { rig } = this.#scene;
    if (rig.now() < this.#startAtMs + REACTION_MS / 3) return;
    this.#startAtMs = rig.now();
    if (rig.instances.filter(({ service }) => service === this.#service).length < this.#size)
      (await rig.startInstance(this.#service)).isDelayed = true;
    await rig.supervise();
  }

  /** The grace period starts when the plan has healed, because a fault can delay a shutdown for any time. */
  shutDown(instance: Instance, stage: Stage): void {
    stage.note(instance, 'SIGTERM', { type: 'signaled', signal: 'SIGTERM' });
    instance.signal('SIGTERM');
    this.#shutdowns.add(instance);
    instance.child.once('close', () => {
      if (this.#shutdowns.delete(instance)) stage.note(instance, 'stopped', { type: 'stopped' });
    });
  }

  async finishShutdowns(): Promise<void> {
    const instances = [...this.#shutdowns];
    this.#shutdowns.clear();
    await Promise.all(instances.map((instance) => awaitExit(this.#scene, instance)));
  }

  /** A condition on the instance that `choice` selects. */
  on(choice: number, start: (instance: Instance, stage: Stage) => Heal | undefined): Condition {
    return (stage) => {
      const ready = this.#scene.rig.runningOf(this.#service).filter((each) => each.isReady && !each.isSignaled);
      // An instance that is in the middle of another fault has more to get wrong.
      const troubled = this.#scene.rig.conversation.history.findLast(
        (each) => each.type === 'fault' && each.ids,
      )?.process;
      const instance = (choice % 3 > 0 && ready.find(({ name }) => name === troubled)) || ready[choice % ready.length];
      return (instance && start(instance, stage)) ?? (() => {});
    };
  }
}
