/** Reports a finding as soon as it is seen, because the waits and repeats that confirm it take much longer. */
import { scenarioOf } from '../judge/history.ts';
import { isAmbiguous, type Sighting } from '../judge/sightings.ts';
import type { EarlyFinding } from '../options.ts';
import { faultTitle } from '../plan/fault.ts';
import type { ViolationKind } from '../result.ts';

const SYMPTOMS: Readonly<Record<ViolationKind, string>> = {
  lost: 'seems to be lost',
  duplicated: 'seems to be duplicated',
  reordered: 'seems to be out of order',
  stuck: 'seems to be stuck',
  aborted: 'seems to have taken effect although it was aborted',
  slow: 'seems to be processed too slowly',
};

export class Announcer {
  readonly #announced = new Set<ViolationKind>();
  readonly #tell: (finding: EarlyFinding) => void;

  constructor(tell: (finding: EarlyFinding) => void) {
    this.#tell = tell;
  }

  has(kind: ViolationKind): boolean {
    return this.#announced.has(kind);
  }

  /** Reports each kind once. */
  announce(sightings: readonly Sighting[]): void {
    for (const sighting of sightings.filter(({ kind }) => !this.#announced.has(kind))) {
      const { kind, id, history } = sighting;
      const { name } = scenarioOf(history).fault;
      const when = name === 'none' ? 'without any fault' : `after ${faultTitle(name)}`;
      const text = `${isAmbiguous(sighting) ? 'A message' : id} ${SYMPTOMS[kind]} ${when}. This is not confirmed yet.`;
      this.#announced.add(kind);
      this.#tell({ kind, text, isWithdrawn: false });
    }
  }

  withdrawExcept(standing: readonly ViolationKind[]): void {
    for (const kind of this.#announced) {
      if (standing.includes(kind)) continue;
      this.#announced.delete(kind);
      this.#tell({ kind, text: `That finding (${kind}) was not confirmed.`, isWithdrawn: true });
    }
  }
}
