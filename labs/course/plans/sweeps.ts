/**
 * Crashes a program after each command of an operation in turn, however many its design has. In a cluster, a sweep
 * goes through the network faults instead.
 *
 * Exactly one more operation and a restart follow. With none, the remains of the crash would not be written to. With
 * several, they could be repaired before a restart reads them.
 */

import { epochSweeps, replicationSweeps } from './cluster-scripts.ts';
import type { Crash, Script, Step } from './plan.ts';
import { ONE, READ } from './steps.ts';

/** What a plan that passed has shown about the design. */
export interface Observed {
  /** At the first crash whose moment came, or null if there was none. */
  readonly unflushedFiles: number | null;
  /** Retention has deleted a record. */
  readonly hasExpired: boolean;
}

export type Scripts = Generator<Script, void, Observed>;

interface Sweep {
  readonly retention?: number;
  readonly before: readonly Step[];
  readonly operation: Extract<Step, { do: 'produce' | 'commit' | 'join' }>;
  readonly after: Step;
  /** The first command to crash after, and how many to try at most. */
  readonly from?: Crash['at'];
  readonly points?: number;
  readonly hasPowerFailures?: boolean;
}

/** Records per batch. The last is more than recovery may read, so it fills a segment of any allowed size. */
const ROLL_SIZES = [8, 300, 1000];

export function* sweepsOf(stage: number): Scripts {
  if (stage >= 2 && stage <= 4) {
    const operation = { do: 'produce', batches: stage === 4 ? 2 : 1, records: 2 } as const;
    yield* sweep({ before: [ONE], operation, after: ONE, hasPowerFailures: stage > 2 });
  }
  if (stage === 5 || stage === 6) yield* rolls();
  if (stage === 7) {
    const before: Step[] = [
      { do: 'commit', group: 'shipping', offset: 1 },
      { do: 'commit', offset: 2 },
    ];
    const after: Step = { do: 'commit', partition: 1, offset: 3 };
    yield* sweep({ before, operation: { do: 'join' }, after: { do: 'join' } });
    yield* sweep({ before, operation: { do: 'commit', offset: 10 }, after });
    // For a design that compacts its file now and then.
    yield* sweep({ before, operation: { do: 'commit', offset: 10, rounds: 300 }, after, from: 'create', points: 5 });
  }
  if (stage >= 8) for (const script of stage === 8 ? replicationSweeps : epochSweeps) yield script;
}

/** Finds a load that makes this design start one segment and delete another, and sweeps that. */
function* rolls(): Scripts {
  for (const records of ROLL_SIZES) {
    const operation = { do: 'produce', batches: 2, records, text: 'sized' } as const;
    const [retention, before] = [8, [operation, ONE]];
    const { hasExpired } = yield { retention, steps: [...before, { ...operation, peek: true }] };
    if (hasExpired || records === ROLL_SIZES.at(-1)) return yield* sweep({ retention, before, operation, after: ONE });
  }
}

function* sweep(options: Sweep): Scripts {
  const { retention, before, operation, after, from = 'write', points = 20, hasPowerFailures = true } = options;
  const restart: Step = { do: 'crash', crashes: [hasPowerFailures ? { power: 'lost' } : {}] };
  for (let later = 0; later < points; later++) {
    const script = (crash: Crash, ...then: Step[]): Script => ({
      retention,
      steps: [...before, { ...operation, crashes: [{ ...crash, at: from, later }] }, READ, ...then],
    });
    const { unflushedFiles } = yield script(hasPowerFailures ? { power: 'cut' } : {}, after, restart);
    if (unflushedFiles === null) return;
    if (!hasPowerFailures || unflushedFiles === 0) continue;
    yield script({ power: 'lost' }, after);
    // A kill leaves the data unflushed, and recovery may rely on it.
    yield script({}, { do: 'retry' }, restart);
    if (unflushedFiles > 1) for (const spared of [1, 2]) yield script({ power: 'lost', spared }, after);
  }
}
