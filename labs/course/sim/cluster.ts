/**
 * The nodes of a run, the network between them, and the controller. Before stage 8 there is one node, without a role.
 *
 * Invariants:
 * - Only an eligible node becomes leader. A node is eligible from the first new batch that was acknowledged with it in
 *   the role, until it leaves the role or loses its disk. One eligible node always remains.
 * - In stage 8, no follower keeps a record that its leader lacks, and no message outlives its epoch.
 */

import type { Role } from '../host/protocol.ts';
import { SINCE } from '../host/stages.ts';
import { type Crash, NODES, type NodeName, type StepOf } from '../plans/plan.ts';
import { Durability } from './durability.ts';
import { Node, type NodeOptions } from './node.ts';
import type { Simulation } from './simulation.ts';

type Cut = StepOf<'isolate'> & { isActive(): boolean };

const MESSAGE_MS = 1;
/** Of each link. Later ones are lost. */
const DELAYED_MAX = 20;

export class Cluster {
  readonly nodes: readonly Node[];
  readonly durability = new Durability();
  leader: Node;
  /** It rises with every crash, also of a single node. A request from an earlier epoch needs no reply. */
  epoch = 0;
  /** The batches that were sent and never acknowledged. */
  unacknowledged = 0;
  /** At the first crash whose moment came. */
  unflushedFiles: number | null = null;
  readonly #simulation: Simulation;
  readonly #mayDiverge: boolean;
  readonly #isolated = new Map<Node, Cut>();
  readonly #delayed = new Map<string, (() => void)[]>();
  #members: readonly Node[];
  #eligible: readonly Node[];
  #crashes: Crash[] = [];

  constructor(simulation: Simulation, stage: number, options: NodeOptions) {
    this.#simulation = simulation;
    this.#mayDiverge = stage >= SINCE.epochs;
    this.nodes = NODES.slice(0, stage >= SINCE.replication ? NODES.length : 1).map(
      (name) =>
        new Node(name, simulation, options, {
          send: (to, body) => this.#send(this.node(name), to, body),
          onFlush: () => this.durability.update(),
        }),
    );
    this.leader = this.nodes[0]!;
    this.#members = this.#eligible = this.nodes;
    this.#assign(this.leader, this.nodes);
  }

  get isReplicated(): boolean {
    return this.nodes.length > 1;
  }

  /** Whether the leader can reach all its followers. */
  get isAvailable(): boolean {
    return this.#members.length === 1 || !this.#members.some((each) => this.#isolated.has(each));
  }

  get hasCrashesLeft(): boolean {
    return this.#crashes.length > 0;
  }

  node(name: NodeName | undefined): Node {
    return this.nodes.find((each) => each.name === name) ?? this.leader;
  }

  isFollower(node: Node): boolean {
    return node !== this.leader && this.#members.includes(node);
  }

  /** A node has acknowledged a batch, which was first sent in `epoch`. */
  acknowledged(node: Node, epoch: number): void {
    this.unacknowledged--;
    if (node === this.leader && epoch === this.epoch) this.#eligible = this.#members;
  }

  /** Each crash waits for its moment, or for `crashNow`. */
  expect(crashes: readonly Crash[]): void {
    this.#crashes = [...crashes];
    for (const node of this.nodes) node.disarm();
    if (crashes[0] === undefined) return;
    const node = this.node(crashes[0].nodes?.[0]);
    node.arm(crashes[0], () => {
      this.unflushedFiles ??= node.unflushedFiles;
      this.crashNow();
    });
  }

  crashNow(): void {
    const [crash, ...rest] = this.#crashes;
    this.expect(rest);
    const chosen = crash!.nodes?.map((name) => this.node(name)) ?? [this.leader];
    const nodes = chosen.filter((node) => node !== this.leader || this.#mayLoseLeader);
    for (const node of nodes) node.crash(crash!);
    if (nodes.length > 0) this.#assign(this.leader, this.#members, nodes);
  }

  elect({ leader: name, without = [] }: Omit<StepOf<'elect'>, 'do'>): void {
    const leader = this.node(name);
    if (leader !== this.leader && !(this.#eligible.includes(leader) && this.#mayDiverge)) return;
    const members = this.nodes.filter((each) => each === leader || !without.includes(each.name));
    const isSame = members.length === this.#members.length && members.every((each) => this.#members.includes(each));
    if (leader !== this.leader || !isSame) this.#assign(leader, members);
  }

  replace(names: readonly NodeName[]): void {
    const leader = [this.leader, ...this.#eligible].find((each) => !names.includes(each.name));
    if (leader === undefined) return;
    const losesAllOthers = leader !== this.leader && !this.#mayLoseLeader;
    const lost = this.nodes.filter((each) => (losesAllOthers ? each !== leader : names.includes(each.name)));
    for (const node of lost) node.replace();
    this.#eligible = this.#eligible.filter((each) => !lost.includes(each));
    this.#assign(leader, this.nodes);
  }

  isolate(step: StepOf<'isolate'>): void {
    const node = this.node(step.node);
    const { appendedBytes } = node.meter;
    this.#isolated.set(node, {
      ...step,
      isActive: () => !step.afterAppend || node.meter.appendedBytes !== appendedBytes,
    });
    this.#simulation.record({ kind: 'isolate', ...step });
  }

  heal({ delayed: fate }: StepOf<'heal'>): void {
    const delayed = fate === 'held' ? [] : [...this.#delayed.values()].flat();
    if (this.#isolated.size + delayed.length === 0) return;
    this.#isolated.clear();
    if (fate !== 'held') this.#delayed.clear();
    this.#simulation.record({ kind: 'heal', delayed: delayed.length });
    for (const deliver of fate === 'reversed' ? delayed.reverse() : delayed) deliver();
  }

  get #mayLoseLeader(): boolean {
    return !this.isReplicated || this.#mayDiverge || this.unacknowledged === 0;
  }

  #assign(leader: Node, members: readonly Node[], restarted: readonly Node[] = []): void {
    this.durability.assigned(++this.epoch, leader, members);
    if (!this.isReplicated) return;
    this.leader = leader;
    this.#members = members;
    this.#eligible = this.#eligible.filter((each) => members.includes(each));
    const followers = members.filter((each) => each !== leader).map(({ name }) => name);
    const role: Role = { leader: leader.name, followers, epoch: this.epoch };
    this.#simulation.record({ kind: 'role', ...role });
    const informed = this.#mayDiverge ? new Set([...members, ...restarted]) : this.nodes;
    for (const node of informed) node.machine.notify({ type: 'role', ...role });
  }

  #send(from: Node, name: string, body: unknown): boolean {
    const to = this.nodes.find((each) => each.name === name);
    if (to === undefined) return false;
    const { epoch } = from;
    const deliver = (): void => {
      if (from === to || this.#mayDiverge || epoch === this.epoch)
        to.machine.notify({ type: 'message', from: from.name, body });
    };
    const [sender, receiver] = [from.machine, to.machine];
    this.#simulation.world.after(MESSAGE_MS, () => {
      if (from.machine !== sender || to.machine !== receiver) return;
      const cut = from === to ? undefined : (this.#cutOf(from, 'out') ?? this.#cutOf(to, 'in'));
      if (cut === undefined) return deliver();
      const link = `${from.name} ${name}`;
      if (cut.delayed) this.#delayed.set(link, [...(this.#delayed.get(link) ?? []), deliver].slice(0, DELAYED_MAX));
    });
    return true;
  }

  #cutOf(node: Node, direction: 'in' | 'out'): Cut | undefined {
    const cut = this.#isolated.get(node);
    return cut?.isActive() && (cut.only ?? direction) === direction ? cut : undefined;
  }
}
