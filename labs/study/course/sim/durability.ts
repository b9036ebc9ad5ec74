/**
 * An upper bound on what can be durable on all nodes of a role, without looking into files or messages. A node can have
 * a record only if it has received input after the record was sent, then appended, and then fsynced.
 * Times are lengths of the timeline.
 *
 * Invariant: the bound never falls. What was once on all nodes of a role is committed, also after one loses its disk.
 */
import type { Node } from './node.ts';

export class Durability {
  #bound = 0;
  #roles: { readonly epoch: number; readonly leader: Node; readonly times: Map<Node, number> }[] = [];

  assigned(epoch: number, leader: Node, members: readonly Node[]): void {
    this.#roles.push({ epoch, leader, times: new Map(members.map((node) => [node, 0])) });
    this.update();
  }

  /** A role counts until its leader has read a later one. */
  update(): void {
    this.#roles = this.#roles.filter(({ epoch, leader }) => leader.epoch <= epoch);
    for (const { times } of this.#roles) {
      for (const [node, time] of times) times.set(node, Math.max(time, node.input.flushed));
      this.#bound = Math.max(this.#bound, Math.min(...times.values()));
    }
  }

  /** If a record that was sent at that time cannot be committed, a node of the newest role that lacks it. */
  nodeWithout(sentAt: number): Node | undefined {
    return sentAt < this.#bound ? undefined : [...this.#roles.at(-1)!.times].find(([, time]) => time <= sentAt)![0];
  }
}
