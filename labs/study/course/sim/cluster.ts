/**
 * The nodes of a run, and their controller. Before stage 8 there is one node, without a role.
 *
 * Invariants:
 * - Only an eligible node becomes leader. A node is eligible from the first new batch that was acknowledged with it in
 *   the role, until it leaves the role or loses its disk. One eligible node always remains.
 * - In stage 8, no follower keeps a record that its leader lacks.
 */

import type { Role } from '../host/protocol.ts';
import { SINCE } from '../host/stages.ts';
import { type Crash, NODES, type NodeName, type StepOf } from '../plans/plan.ts';
import { Durability } from './durability.ts';
import { Network } from './network.ts';
import { Node, type NodeOptions } from './node.ts';
import type { Simulation } from './simulation.ts';

export class Cluster {
  readonly nodes: readonly Node[];
  readonly network: Network;
  readonly durability = new Durability();
  leader: Node;
  /** It rises with every crash, also of a single node. A request from an earlier epoch needs no reply. */
  epoch = 0;
  /** The batches that were sent and never acknowledged. */
  unacknowledged = 0;
  crashCount = 0;
  readonly #simulation: Simulation;
  readonly #mayDiverge: boolean;
  #members: readonly Node[];
  #eligible: readonly Node[];
  #crashes: Crash[] = [];

  constructor(simulation: Simulation, stage: number, options: NodeOptions) {
    this.#simulation = simulation;
    this.#mayDiverge = stage >= SINCE.epochs;
    this.network = new Network(simulation, this.#mayDiverge);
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
    return this.#members.length === 1 || this.network.connects(this.#members);
  }

  get hasCrashesLeft(): boolean {
    return this.#crashes.length > 0;
  }

  node(name: NodeName | undefined): Node {
    return this.nodes.find((each) => each.name === name) ?? this.leader;
  }

  isEligible(node: Node): boolean {
    return this.#eligible.includes(node);
  }

  mayCrash(node: Node): boolean {
    return node !== this.leader || this.#mayLoseLeader;
  }

  /** Whether it has read a role in which another node leads. From stage 9, a node that is left out gets none. */
  mustRedirect(node: Node): boolean {
    return node !== this.leader && (this.#members.includes(node) || !this.#mayDiverge);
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
    if (crashes[0] !== undefined) this.node(crashes[0].nodes?.[0]).arm(crashes[0], () => this.crashNow());
  }

  crashNow(): void {
    const [crash, ...rest] = this.#crashes as [Crash, ...Crash[]];
    this.crashCount++;
    this.expect(rest);
    const chosen = crash.nodes?.map((name) => this.node(name)) ?? [this.leader];
    const nodes = chosen.filter((node) => this.mayCrash(node));
    if (nodes.length === 0) return;
    for (const node of nodes) node.crash(crash);
    const leader = this.#eligible.find(({ name }) => name === crash.leader) ?? this.leader;
    if (leader === this.leader || this.#mayDiverge) this.#assign(leader, this.#members, nodes);
    else this.replace(NODES.filter((name) => name !== leader.name));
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

  get #mayLoseLeader(): boolean {
    return !this.isReplicated || this.#mayDiverge || this.unacknowledged === 0;
  }

  #assign(leader: Node, members: readonly Node[], restarted: readonly Node[] = []): void {
    this.durability.assigned(++this.epoch, leader, members);
    if (!this.isReplicated) return;
    this.network.startEpoch(this.epoch);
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
    if (to !== undefined) this.network.send(from, to, body);
    return to !== undefined;
  }
}
