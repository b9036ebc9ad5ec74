/**
 * The links between the nodes of a run.
 *
 * Invariants:
 * - In stage 8, no message outlives its epoch, and a message that `hold` takes is never overtaken.
 * - Only `repeat` delivers a message twice. No stage allows that, so a run that uses it cannot fail a program.
 */
import type { StepOf } from '../plans/plan.ts';
import type { Message, Node } from './node.ts';
import type { Simulation } from './simulation.ts';

export type Fate = 'delivered' | 'cut' | 'held';

type Cut = StepOf<'isolate'> & { isActive(): boolean };

const MESSAGE_MS = 1;
/** Of each link. Later ones are lost. */
const DELAYED_MAX = 20;

export class Network {
  onMessage: ((message: Message, fate: Fate) => void) | undefined;
  /** Of the last role, or of the last message that `hold` took. */
  disturbedAtMs = 0;
  readonly #simulation: Simulation;
  readonly #mayReorder: boolean;
  readonly #isolated = new Map<Node, Cut>();
  readonly #delayed = new Map<string, Message[]>();
  #hold: (StepOf<'hold'> & { left: number }) | null = null;
  #held: Message[] = [];
  #epoch = 0;

  constructor(simulation: Simulation, mayReorder: boolean) {
    this.#simulation = simulation;
    this.#mayReorder = mayReorder;
  }

  get isStalled(): boolean {
    return this.#hold?.stalls === true;
  }

  connects(nodes: readonly Node[]): boolean {
    return !this.isStalled && !nodes.some((each) => this.#isolated.has(each));
  }

  startEpoch(epoch: number): void {
    this.#epoch = epoch;
    this.disturbedAtMs = this.#simulation.world.timeMs;
    if (this.#hold !== null && this.#hold.left < 0) this.#endHold();
  }

  send(from: Node, to: Node, body: unknown): void {
    const message = { from, to, body, epoch: from.epoch };
    const [sender, receiver] = [from.machine, to.machine];
    this.#simulation.world.after(MESSAGE_MS, () => {
      if (from.machine !== sender || to.machine !== receiver) return;
      if (from === to) return to.receive(message, false);
      const fate = this.#route(message);
      this.onMessage?.(message, fate);
    });
  }

  isolate(node: Node, step: StepOf<'isolate'>): void {
    const { appendedBytes } = node.meter;
    this.#isolated.set(node, {
      ...step,
      isActive: () => !step.afterAppend || node.meter.appendedBytes !== appendedBytes,
    });
    this.#simulation.record({ kind: 'isolate', ...step });
  }

  heal({ delayed: fate }: StepOf<'heal'>): void {
    const delayed = fate === 'held' ? [] : [...this.#delayed.values()].flat();
    if (this.#isolated.size + delayed.length === 0 && !this.isStalled) return;
    if (this.isStalled) this.#endHold();
    this.#isolated.clear();
    if (fate !== 'held') this.#delayed.clear();
    this.#simulation.record({ kind: 'heal', delayed: delayed.length });
    for (const message of fate === 'reversed' ? delayed.reverse() : delayed) this.#deliver(message, true);
  }

  hold(step: StepOf<'hold'>): void {
    this.#endHold();
    this.#hold = { ...step, left: step.later ?? 0 };
  }

  release(): void {
    for (const message of this.#held.splice(0)) this.#deliver(message, true);
    this.#endHold();
  }

  repeat(message: Message): void {
    this.#deliver(message, true);
  }

  #endHold(): void {
    this.#hold = null;
    if (!this.#mayReorder) this.#held = [];
  }

  #route(message: Message): Fate {
    const { from, to } = message;
    const hold = this.#hold;
    if (hold?.from === from.name && hold.to === to.name && hold.left-- <= 0) {
      const about = { from: from.name, node: to.name, stalls: this.isStalled };
      if (hold.left === -1) this.#simulation.record({ kind: 'hold', ...about, body: message.body });
      if (this.#held.length < DELAYED_MAX) this.#held.push(message);
      this.disturbedAtMs = this.#simulation.world.timeMs;
      if (!hold.stalls) this.#endHold();
      return 'held';
    }
    const cut = this.#cutOf(from, 'out') ?? this.#cutOf(to, 'in');
    const link = `${from.name} ${to.name}`;
    if (cut === undefined) this.#deliver(message, false);
    else if (cut.delayed) this.#delayed.set(link, [...(this.#delayed.get(link) ?? []), message].slice(0, DELAYED_MAX));
    return cut === undefined ? 'delivered' : 'cut';
  }

  #deliver(message: Message, isDelayed: boolean): void {
    if (this.#mayReorder || message.epoch === this.#epoch) message.to.receive(message, isDelayed);
  }

  #cutOf(node: Node, direction: 'in' | 'out'): Cut | undefined {
    const cut = this.#isolated.get(node);
    return cut?.isActive() && (cut.only ?? direction) === direction ? cut : undefined;
  }
}
