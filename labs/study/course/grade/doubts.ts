/** Guesses whether a node lacks a committed record. A guess only leads to a plan that elects the node. */
import type { Node } from '../sim/node.ts';
import type { Happening } from '../sim/timeline.ts';
import type { Context } from './client.ts';

export class Doubts {
  readonly #context: Context;
  /** The records that an append has had as plain text. */
  readonly #legible = new Set<string>();
  readonly #lastMessages = new Map<string, Happening & { kind: 'message' }>();
  /** For a format that hides the records: the nodes that have just discarded data without an apparent reason. */
  readonly #suspects = new Set<string>();
  /** A commit has followed the last produce request, so the logs are probably equal. */
  #isSettled = false;

  constructor(context: Context) {
    this.#context = context;
  }

  note(step: Happening, isPromise: boolean): void {
    if (isPromise || step.kind === 'produce') this.#isSettled = isPromise;
    if (step.kind === 'message') this.#lastMessages.set(step.node, step);
    if (step.kind === 'append') {
      for (const name of step.records ?? []) this.#legible.add(name);
      this.#suspects.delete(step.node);
    }
    if (step.kind !== 'truncate' && step.kind !== 'delete') return;
    const cause = this.#lastMessages.get(step.node);
    const cutsSettledLog = this.#isSettled && step.kind === 'truncate' && step.bytes > 0;
    if (cause?.hasDiscarded && (cause.lateFrom !== undefined || cutsSettledLog)) this.#suspects.add(step.node);
  }

  seemsToLack(node: Node): boolean {
    const { cluster, ledger } = this.#context;
    if (ledger.premature?.finding.node === node.name) return true;
    const log = ledger.partitions.get(0);
    const newest = log?.at.get(log.promisedEnd - 1);
    if (newest === undefined || !cluster.isReplicated || !cluster.isEligible(node)) return false;
    return this.#legible.has(newest.name) ? !node.disk.keeps(`${newest.name}-`) : this.#suspects.has(node.name);
  }
}
