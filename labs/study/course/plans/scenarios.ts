/**
 * The scenarios of the stages with one node. They exercise each requirement of a text, and exceed each number in it.
 * They do not say where a crash matters: `crash-variations.ts` takes that from the run.
 *
 * The first of a stage tells its story, and runs in new processes.
 */
import { SINCE } from '../host/stages.ts';
import { type Script, type Step, TROUBLES } from './plan.ts';
import {
  commit,
  FIVE_UNCONFIRMED,
  fill,
  JOIN,
  KILL,
  MULTIBYTE,
  measure,
  ONE,
  POWER,
  produce,
  READ,
  RETRY,
  START,
  script,
  TEXTS,
  UNCONFIRMED,
} from './steps.ts';
import { type Baseline, baselineOf, newMoments, type Run } from './trial.ts';

interface Scenarios {
  /** Run as they are. */
  readonly fixed: readonly Script[];
  /** Varied at every moment. */
  readonly short?: readonly Script[];
  /** Varied only where the program does something that it has not done in a short one, such as a compaction. */
  readonly long?: readonly Script[];
}

const ROUTE: Step = { do: 'route' };
/** For what a program does on a timer. */
const IDLE: Step = { do: 'wait', ms: 1100 };
const GROUPS = ['billing1', 'Billing', 'billing 0', '', '__proto__', ' 审计 a/b:c|d,"e"\r\n', 'g'.repeat(150)];
/** Records per batch. The last fills segments of any size that the limits allow. */
const ROLL_SIZES = [2, 25, 80, 250, 800];

/** Segments that follow `retention` hold only a few records. */
const tiny: typeof script = (...parts) => ({ ...script(...parts), retention: 8 });
const sized: typeof script = (...parts) => ({ ...script(...parts), retention: 2000 });

const WRITES = script(
  START,
  MULTIBYTE,
  produce({ batches: 3, records: 2, peek: 'widely' }),
  READ,
  IDLE,
  KILL,
  READ,
  ONE,
);
const MANY_WRITES = script(fill(30, 7), produce({ text: 'large' }));

/** Each kind of generation with an equal, a higher and a lower offset, on a used and a new partition. */
const COMMITS = [0, 10].flatMap((partition) =>
  [5, 9, 2].flatMap((offset) =>
    (['old', 'unknown', undefined] as const).flatMap((generation) => [commit(offset, { partition, generation }), READ]),
  ),
);

const STAGES: readonly Scenarios[] = [
  { fixed: [script(ONE, READ, produce({ batches: 3, records: 4 }), READ, TEXTS), script(READ, fill(4, 60))] },
  {
    fixed: [script(ONE, KILL, READ, TEXTS, KILL), script(KILL, READ, KILL, ONE)],
    short: [WRITES],
    long: [MANY_WRITES],
  },
  {
    fixed: [
      script(ONE, POWER, READ, TEXTS, POWER),
      { ...script(produce({ text: 'large', records: 11 }), POWER), brief: true },
    ],
    short: [WRITES],
    long: [MANY_WRITES],
  },
  {
    fixed: [script(ONE, measure('fsyncs'), POWER, READ, TEXTS, POWER)],
    short: [WRITES, script(produce({ batches: 5, peek: true }))],
    long: [MANY_WRITES],
  },
  {
    fixed: [
      sized(measure('storage'), measure('fsyncs')),
      { ...sized(measure('restarts')), brief: true },
      tiny(...TEXTS.map((each, at) => (at % 5 === 4 ? [each, READ, KILL, READ] : each))),
    ],
    long: [MANY_WRITES],
  },
  {
    fixed: [
      script(
        [UNCONFIRMED, RETRY, produce({ batches: 2, text: 'identical' }), produce({ producer: 2, records: 2 })],
        [1, 3].flatMap((producer) => [produce({ producer, batches: 3, records: 2, trouble: 'lost-request' }), RETRY]),
        [produce({ batches: 2, anonymous: true }), FIVE_UNCONFIRMED, POWER, RETRY, READ],
        [
          produce({ batches: 2, trouble: 'sent-twice' }),
          produce({ batches: 2, trouble: 'lost-request' }),
          produce({ anonymous: true }),
        ],
      ),
      tiny(
        Array.from({ length: 20 }, (_, at) => produce({ producer: at + 1 })),
        KILL,
      ),
      sized(FIVE_UNCONFIRMED, measure('storage'), RETRY, measure('fsyncs')),
    ],
    short: [script(MULTIBYTE, produce({ batches: 3, records: 2, trouble: 'sent-again' }), IDLE)],
    long: [MANY_WRITES],
  },
  {
    fixed: [
      tiny(
        [produce({ partitions: [0, 1] }), READ, ROUTE],
        [produce({ partitions: [10, 1, 1000], batches: 2, trouble: 'lost-response' }), POWER, ROUTE, READ],
        [produce({ partitions: [1], batches: 5, records: 5 }), fill(4, 1), RETRY, KILL],
      ),
      script(
        [JOIN, commit(5), JOIN, READ, ...COMMITS, { do: 'join', twice: true }, KILL, READ],
        [...GROUPS.map((group, at) => commit(at + 40, { group })), READ, commit(0), POWER, READ],
        [...Array<Step>(10).fill(JOIN), POWER, commit(3, { generation: 'old' }), commit(14), JOIN],
      ),
      // Each trouble, with equal sequence numbers at different offsets.
      script(
        produce({ partitions: [1], producer: 9, records: 3 }),
        ...TROUBLES.map((trouble) => [produce({ partitions: [0, 1], batches: 2, trouble, peek: 'widely' }), RETRY]),
        measure('fsyncs'),
      ),
    ],
    short: [
      // Only a real file can still have the offsets of the previous plan.
      script(
        [JOIN, READ, { do: 'join', group: '审计' }, commit(1, { group: '审计' })],
        [commit(200, { peek: true }), JOIN, commit(30), IDLE, KILL, READ],
      ),
      script(produce({ partitions: [0, 1], batches: 2, peek: true })),
    ],
    long: [
      script(
        [commit(1), JOIN, { do: 'join', group: 'shipping' }, commit(10, { group: GROUPS.at(-1), rounds: 1100 })],
        [POWER, READ, commit(2, { group: 'shipping' }), commit(4, { generation: 'old' }), JOIN],
      ),
    ],
  },
];

/** Runs the scenarios, and returns those to vary. */
export async function scenarios(run: Run, stage: number): Promise<Baseline[]> {
  const { fixed, short = [], long = [] } = STAGES[stage - 1]!;
  const bases: Baseline[] = [];
  for (const script of fixed) await run({ script });
  for (const script of short) bases.push(await baselineOf(run, script));
  if (stage >= SINCE.retention) bases.push(await rolls(run, stage));
  for (const { steps } of long) {
    const base = await baselineOf(run, { steps: [...steps, stage < SINCE.fsync ? KILL : POWER], brief: true });
    bases.push({ ...base, moments: newMoments(base, bases) });
  }
  return bases;
}

/** Finds the least load with which this design starts and deletes segments. An idle producer's batches expire in it. */
async function rolls(run: Run, stage: number): Promise<Baseline> {
  const partitions = stage >= SINCE.partitions ? [1] : undefined;
  const idle = produce({ producer: 5, partitions: partitions && [1, 10], text: 'awkward', variant: 13 });
  const before = stage === SINCE.idempotence ? [idle, produce({ producer: 5, batches: 5 })] : [idle];
  for (let at = 0; ; at++) {
    const records = ROLL_SIZES[at]!;
    const load = [3, 2, 3, 1, 3].map((batches) => produce({ batches, records, partitions, text: 'sized' }));
    const { steps } = script(START, before, load, READ, IDLE, KILL, READ, { do: 'retry', confirmed: true }, idle);
    const base = await baselineOf(run, { retention: 4 * records, steps });
    if (!base.hasExpired && at < ROLL_SIZES.length - 1) continue;
    // A fetch can meet a roll, and retention must continue after a restart.
    const watched = [...load, ...load].flatMap((step) => [{ ...step, peek: 'widely' } as Step, READ, KILL]);
    await run({ script: { ...base.script, steps: [...before, ...watched] } });
    return base;
  }
}
