/**
 * The fault plans of `checkConsumer`. There is a fault point before and after each record, after each commit, and
 * wherever the handler adds one.
 *
 * Every single fault is tried at every point, then seeded random pairs. The first failing plan is therefore small.
 */
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';

export type FaultKind = 'crash' | 'pause' | 'short pause';

export interface PlannedFault {
  /** The index of the fault point in the run, from 0. */
  readonly at: number;
  readonly kind: FaultKind;
}

const KINDS: readonly FaultKind[] = ['crash', 'pause', 'short pause'];

/** `moments` is the number of fault points in a run without faults. */
export function* plansOf(moments: number, seed: number): Generator<readonly PlannedFault[]> {
  const singles = KINDS.flatMap((kind) => Array.from({ length: moments }, (_, at) => ({ at, kind })));
  for (const fault of singles) yield [fault];
  const random = new SimRandom(seed, 'pairs of faults');
  const any = (): PlannedFault => singles[random.integer(singles.length)]!;
  // The second fault can hit a member that took over, whose fault points lie beyond those of a fault-free run.
  for (;;) yield [any(), { ...any(), at: random.integer(2 * moments) }];
}
