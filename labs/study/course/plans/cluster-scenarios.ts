/**
 * The scenarios of the stages with three nodes: the ways in which their logs can differ. Crashes within a step, and the
 * fate of single messages, are derived from the run.
 */
import type { Random } from '@mqlab/core/ports/random.ts';
import { SINCE } from '../host/stages.ts';
import { NODES, type NodeName, type Script, type Step } from './plan.ts';
import {
  crash,
  elect,
  fill,
  HEAL,
  isolate,
  MULTIBYTE,
  measure,
  ONE,
  produce,
  READ,
  REJOIN,
  RETRY,
  replace,
  START,
  script,
  showLogs,
  TEXTS,
  UNCONFIRMED,
  WAIT,
} from './steps.ts';
import { type Baseline, baselineOf, inLanes, newMoments, type Run } from './trial.ts';

const BLACKOUT = crash({ power: 'lost', nodes: [...NODES] });
const RESTART = crash({ power: 'lost', nodes: ['n1'], leader: 'n1' });
const PEEK = produce({ peek: true });
const FIVE = produce({ batches: 5 });
/** Records per batch. Five of the last are more than recovery may read. A size is varied if it reaches new code. */
const ROLL_SIZES = [8, 90, 250];

const outage = (seconds: number): Script =>
  script(isolate('n2'), ONE, Array<Step>(seconds).fill({ do: 'wait', ms: 1000 }), HEAL, RETRY);

/** Each follower has a batch at some time, but never both. The leader stays the same. */
const NEVER_BOTH = script(
  ONE,
  isolate('n3'),
  PEEK,
  isolate('n2'),
  replace('n2'),
  HEAL,
  isolate('n2'),
  WAIT,
  RETRY,
  READ,
);

const REPLICATION = {
  fixed: [
    script(ONE, replace('n1'), READ, produce({ to: 'n3', peek: true }), UNCONFIRMED, replace('n2', 'n3'), RETRY),
    script(
      [...TEXTS, produce({ batches: 2, anonymous: true }), BLACKOUT, READ, replace('n1'), READ, ONE],
      [produce({ batches: 3, trouble: 'lost-request' }), RETRY, crash({ power: 'lost' }), replace('n2', 'n3')],
    ),
    script(elect('n1', 'n3'), fill(3, 40), produce({ to: 'n3', peek: true }), elect('n1'), measure('network')),
    // A node that is not a follower cannot stand in for one.
    script(ONE, elect('n1', 'n3'), isolate('n2'), PEEK, WAIT, RETRY),
    // A backoff that keeps doubling is late after at least one of these two.
    outage(5),
    outage(8),
  ],
  short: [
    script(
      START,
      MULTIBYTE,
      produce({ batches: 3, peek: 'widely' }),
      produce({ batches: 2, trouble: 'sent-again' }),
      replace('n1'),
      READ,
    ),
    // The followers leave and return, and no producer follows.
    script(isolate('n3'), PEEK, elect('n1', 'n3'), RETRY, elect('n1', 'n2', 'n3'), PEEK, HEAL, elect('n1'), READ),
    NEVER_BOTH,
  ],
};

/** An election in which these nodes, and no others, are cut off. */
const term = (leader: NodeName, ...cut: NodeName[]): Step[] => [
  elect(leader),
  HEAL,
  ...cut.map((each) => isolate(each)),
];

const EPOCHS = {
  fixed: [
    script(elect('n2', 'n1'), produce({ to: 'n1' }), elect('n2'), ONE, elect('n1'), READ, BLACKOUT),
    script(
      [...TEXTS, elect('n2', 'n1'), produce({ to: 'n1', text: 'large' }), produce({ to: 'n1', anonymous: true })],
      [elect('n2'), produce({ to: 'n3', peek: true }), ONE, ONE, crash({ nodes: ['n1'], leader: 'n1' }), READ],
    ),
    script(elect('n1', 'n2', 'n3'), PEEK, replace('n2'), ONE, elect('n2'), READ),
  ],
  short: [
    // The old leader still reaches its followers. It loses all five batches that it remembers of a producer.
    script(
      [START, MULTIBYTE, elect('n2', 'n1'), produce({ to: 'n1', batches: 5, peek: true }), ONE],
      [elect('n2'), ONE, elect('n1'), RETRY],
    ),
    NEVER_BOTH,
    // A tail is rejected by one leader, and committed by the next.
    script(ONE, isolate('n2'), ONE, term('n2', 'n1'), WAIT, term('n1'), RETRY, elect('n2'), READ),
    // A tail is replaced, and its author leads again.
    script(isolate('n3'), produce({ records: 2 }), term('n3'), ONE, term('n1', 'n2'), PEEK, READ),
    // A follower misses the epoch in which its tail is replaced.
    script(FIVE, isolate('n3'), ONE, term('n3', 'n2'), ONE, term('n1', 'n2'), READ, WAIT, HEAL, READ, RETRY),
    // It is not even told of that epoch, so its leader seems never to have changed.
    script(ONE, isolate('n3'), ONE, elect('n3', 'n2'), HEAL, ONE, elect('n1'), READ),
    // Leaders alternate without replicating, so each log lacks epochs of the other.
    script(
      [isolate('n1'), isolate('n2'), produce({ batches: 2 }), elect('n2'), ONE],
      [elect('n1'), ONE, elect('n2'), produce({ batches: 3 })],
    ),
    script(
      ONE,
      isolate('n1'),
      isolate('n2'),
      produce({ batches: 3 }),
      elect('n2'),
      ONE,
      term('n1'),
      WAIT,
      READ,
      elect('n2'),
      WAIT,
    ),
  ],
};

/** Runs the scenarios, and returns those to vary. */
export async function clusterScenarios(run: Run, stage: number): Promise<Baseline[]> {
  const { fixed, short } = stage < SINCE.epochs ? REPLICATION : EPOCHS;
  await run({ script: fixed[0]! });
  await inLanes(fixed.slice(1), (script) => run({ script }));
  const patienceMs = await patience(run);
  const bases: Baseline[] = [];
  await inLanes(short, async ({ steps }) => {
    const whole = { patienceMs, steps: [...steps, ...CONVERGE, ...showLogs(stage, NODES.toReversed())] };
    bases.push(await baselineOf(run, whole, 0, steps.length + CONVERGE.length));
  });
  await inLanes(ROLL_SIZES, async (records) => {
    // No variation reaches it.
    const settings = { retention: 10 * records + 12, patienceMs, brief: true } as const;
    const base = await baselineOf(run, { ...settings, ...acrossSegments(stage, records) }, 2, 8);
    const fresh = newMoments(base, bases);
    if (fresh.length === 0) return;
    bases.push({
      ...base,
      messages: stage < SINCE.epochs ? base.messages.filter(({ step }) => base.script.steps[step] === PEEK) : [],
      moments: base.moments.filter((each) => each.isDiscarding || fresh.includes(each)),
    });
    if (stage >= SINCE.epochs) await run({ script: { ...settings, ...lateDivergence(records) } });
  });
  return bases;
}

/** After this, all logs must be equal. */
const CONVERGE = [...REJOIN, READ, produce({ producer: 9 })];

/** Long enough for this design to replicate twice. */
async function patience(run: Run): Promise<number> {
  const { startsMs } = await run({ script: { ...script(ONE, ONE, ONE), brief: true } });
  const longestMs = Math.max(...[0, 1, 2].map((at) => startsMs[at + 1]! - startsMs[at]!));
  return Math.min(Math.ceil(2 * longestMs) + 10, 2000);
}

const load = (to: NodeName, records: number): Step => produce({ to, batches: 5, records, text: 'sized' });

/** A follower copies several segments. From stage 9, it first truncates as many. */
function acrossSegments(stage: number, records: number): Script {
  if (stage < SINCE.epochs)
    return script(MULTIBYTE, READ, load('n1', records), replace('n3'), PEEK, replace('n1'), ONE, RESTART);
  return script(
    [MULTIBYTE, isolate('n1'), load('n1', records), WAIT, ...term('n2'), ONE, load('n2', records - 1)],
    [elect('n1'), READ, RESTART, READ, RETRY],
  );
}

/** The logs diverge some segments from their start, and the nodes must recover their epochs to find where. */
function lateDivergence(records: number): Script {
  return script(
    [ONE, elect('n2'), load('n2', records), elect('n1'), READ, isolate('n1'), load('n1', records)],
    [elect('n2'), ONE, BLACKOUT, ...CONVERGE, elect('n1'), READ, RETRY, RESTART, READ, elect('n3')],
  );
}

/** A few epochs, each with a random leader, partition and load. */
export function randomElections(random: Random): Step[] {
  const pick = <const T>(...values: readonly T[]): T => values[random.integer(values.length)]!;
  let leader: NodeName = 'n1';
  const epochs = Array.from({ length: 5 }, () => {
    const deposed = leader;
    const node = pick(...NODES);
    leader = pick(...NODES.filter((each) => each !== deposed));
    const load = pick(PEEK, ONE, produce({ batches: 2 }), produce({ records: 2 }), RETRY, WAIT);
    return pick(
      [...term(leader), load],
      [...term(leader, node), load],
      [...term(leader, node), load],
      [...term(leader, leader), load],
      [elect(leader, node), HEAL, load],
      [...term(leader), ONE, isolate(node), load],
      [elect(leader, deposed), produce({ to: deposed, peek: true }), load],
      [pick(crash({ power: 'lost', nodes: [node], leader }), replace(node)), load],
    );
  });
  return [...epochs.flat(), ...CONVERGE, ...showLogs(SINCE.epochs, NODES)];
}
