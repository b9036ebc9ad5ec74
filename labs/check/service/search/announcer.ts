/** Reports a finding as soon as it is seen, because the waits and repeats that confirm it take much longer. */
import { withoutColumns } from '../judge/columns.ts';
import { scenarioOf } from '../judge/history.ts';
import type { Entry } from '../judge/ledger.ts';
import { isAmbiguous, type Sighting } from '../judge/sightings.ts';
import type { ViolationKind } from '../kinds.ts';
import type { EarlyFinding } from '../options.ts';
import { type Fault, faultName, faultTitle } from '../plan/fault.ts';
import { firstOf } from '../text/words.ts';

const SYMPTOMS: Readonly<Record<ViolationKind, string>> = {
  lost: 'seems to be lost',
  duplicated: 'seems to be duplicated',
  reordered: 'seems to be out of order',
  stuck: 'seems to be stuck',
  aborted: 'seems to have taken effect although it was aborted',
  slow: 'seems to be processed too slowly',
};

/** Such as `order-1 is overdue after a lost response, and lacks its effect on payments`. */
export function overdueText(entries: readonly Entry[], fault?: Fault): string {
  const rows = withoutColumns([...new Set(entries.flatMap(({ effects }) => effects))]);
  const [is, lacks] = entries.length > 1 ? ['are', 'lack their'] : ['is', 'lacks its'];
  return `${firstOf(entries.map(({ id }) => id))} ${is} overdue${fault ? whenOf(faultName(fault)) : ''}, and ${lacks} effect on ${rows.join(', ')}`;
}

function whenOf(fault: string): string {
  return fault === 'none' ? ' without any fault' : ` after ${faultTitle(fault)}`;
}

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
    for (const sighting of sightings) {
      const { kind, id, history } = sighting;
      const when = whenOf(scenarioOf(history).fault.name);
      this.say(kind, `${isAmbiguous(sighting) ? 'A message' : id} ${SYMPTOMS[kind]}${when}`);
    }
  }

  say(kind: ViolationKind, what: string): void {
    if (this.#announced.size < this.#announced.add(kind).size)
      this.#tell({
        kind,
        text: `${what}. This is not confirmed yet. Repeats use new message ids.`,
        isWithdrawn: false,
      });
  }

  withdrawExcept(standing: readonly ViolationKind[]): void {
    for (const kind of this.#announced) {
      if (standing.includes(kind)) continue;
      this.#announced.delete(kind);
      this.#tell({ kind, text: `That finding (${kind}) was not confirmed.`, isWithdrawn: true });
    }
  }
}
