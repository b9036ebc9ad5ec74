/** Finds the work that a service does only after a fault, such as a refund for each redelivery. */
import type { Search } from '../../faults/profile.ts';
import { redeliveredIdsIn } from '../../judge/overlap.ts';
import { isFaultless } from '../../plan/fault.ts';
import { isSameTable } from '../../rig/background.ts';
import type { Message } from '../../rig/messages.ts';
import { lacksEffect } from '../../rig/readings.ts';
import { type NewTotal, newTotalsOf } from '../../run/new-writes.ts';
import type { Run } from '../../run/run.ts';
import type { Snapshot } from '../../stores/collection.ts';
import { judgeLater } from './judge-later.ts';

export class ExtraWrites {
  readonly #search: Search;
  readonly #seen = new Set<string>();
  #before: Snapshot | undefined;

  constructor(search: Search) {
    this.#search = search;
  }

  /** Such a write becomes an effect that no message may have. Returns the run, judged with it. */
  async judge(run: Run): Promise<Run> {
    const { rig } = this.#search;
    const written = (await newTotalsOf(rig, this.#before)).filter(({ name }) => !this.#seen.has(name));
    for (const { name } of written) this.#seen.add(name);
    this.#before = rig.stores?.latest;
    const extra = extraWritesIn(this.#search, run, written);
    if (extra.length === 0) return run;
    // Without `has`, it is the mark of no outcome.
    rig.totals.effects.push(...extra.map(({ has, ...total }) => total));
    rig.totals.include(
      run.batch.filter((each) => !rig.totals.open.has(each)),
      () => undefined,
    );
    return judgeLater(this.#search, run)();
  }
}

/**
 * What the service wrote for a message that it got or tried again, where no message of the reference wrote anything.
 * A write for a message without its usual effects may be a dead letter, and is left to the accounts.
 */
function extraWritesIn({ rig }: Search, run: Run, written: readonly NewTotal[]): NewTotal[] {
  if (written.length === 0 || isFaultless(run.fault) || run.sightings.length > 0) return [];
  const again = redeliveredIdsIn(run.history);
  const isComplete = (each: Message): boolean => !lacksEffect(each, run.settled.readings, rig);
  const repeated = run.batch.filter((each) => (again.has(each.id) || each.hasFailedCall) && isComplete(each));
  if (repeated.length === 0 || !run.batch.every(isComplete)) return [];
  const hasRestarted = rig.latest!.startedAtMs > run.history[0]!.atMs;
  const isTheirs = ({ has, collection }: NewTotal): boolean => {
    if (has !== undefined) {
      const owners = rig.stores!.subjects.filter(has);
      return owners.every((each) => repeated.includes(each) && again.has(each.id));
    }
    const isIt = (target: string): boolean => isSameTable(target.replace(/\d+/g, '*'), collection!);
    // An instance may write something when it starts.
    return !hasRestarted || repeated.some(({ writes }) => writes.some(({ targets }) => targets.some(isIt)));
  };
  const isKnown = ({ name, collection = name }: NewTotal): boolean => rig.conversation.background.has(collection);
  return written.filter((each) => each.isWork && !isKnown(each) && isTheirs(each));
}
