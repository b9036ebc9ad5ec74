/**
 * What goes wrong in a run, and when. A moment is a place where it can: before and after a record is handled, after a commit, and wherever the handler says.
 *
 * The smallest plans come first: every single fault at every moment, then pairs by chance, from a seed. So the first plan that breaks something is the one to read.
 */
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';

export type FaultKind = 'crash' | 'pause' | 'short pause';

export interface PlannedFault {
  /** Which moment of the run, from 0. */
  readonly at: number;
  readonly kind: FaultKind;
}

const KINDS: readonly FaultKind[] = ['crash', 'pause', 'short pause'];

/** `moments`: how many a run without faults has. */
export function* plansOf(moments: number, seed: number): Generator<readonly PlannedFault[]> {
  const singles = KINDS.flatMap((kind) => Array.from({ length: moments }, (_, at) => ({ at, kind })));
  for (const fault of singles) yield [fault];
  const random = new SimRandom(seed, 'pairs of faults');
  const any = (): PlannedFault => singles[random.integer(singles.length)]!;
  // A second fault may strike those who took over: their moments come after those of a run without faults.
  for (;;) yield [any(), { ...any(), at: random.integer(2 * moments) }];
}
