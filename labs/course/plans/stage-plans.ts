/** The plans of a stage: its scenarios, variations of what the program did in them, and random plans. */
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { SINCE } from '../host/stages.ts';
import { clusterScenarios, randomElections } from './cluster-scenarios.ts';
import { crashTrials, interrupted } from './crash-variations.ts';
import { MessageSearch } from './message-variations.ts';
import { randomScript } from './random-plans.ts';
import { scenarios } from './scenarios.ts';
import { Budget, Selection } from './selection.ts';
import type { Trials } from './trial.ts';

export interface Search {
  readonly seed: number;
  /** The number of random plans. */
  readonly runs: number;
  /** Multiplies the number of variations. */
  readonly breadth: number;
}

/** The most plans of each kind, at a breadth of 1. The crashes are by stage. */
const PLANS = {
  crashes: [0, 30, 80, 60, 110, 110, 110, 40, 50],
  messages: 40,
  elections: 10,
  leads: 300,
  leadsOfScenario: 60,
  doubts: 30,
};

/** Without random plans, a tenth of the variations remain. From five on, they grow together. */
export function searchOf(seed: number, runs: number): Search {
  return { seed, runs, breadth: runs === 0 ? 0.1 : Math.max(1, runs / 5) };
}

/** After a run in which a node seemed to lack a committed record, the next plan elects it at that moment. */
export function* trialsOf(stage: number, search: Search): Trials {
  const doubts = new Budget(PLANS.doubts * search.breadth);
  const trials = allTrials(stage, search);
  for (let next = trials.next(); !next.done; ) {
    const { script, copies, random } = next.value;
    const observed = yield next.value;
    const { doubt } = observed;
    // The record may be missing from the page cache, or only from the disk.
    for (const power of [undefined, 'lost'] as const) {
      if (doubt !== undefined && copies === undefined && !doubts.isSpent)
        doubts.spend(yield { script: interrupted(script, doubt, { power, leader: doubt.node }), random });
    }
    next = trials.next(observed);
  }
}

function* allTrials(stage: number, { seed, runs, breadth }: Search): Trials {
  const selection = new Selection(new SimRandom(seed, 'variations'));
  const bases = yield* stage < SINCE.replication ? scenarios(stage) : clusterScenarios(stage);
  const messages = new MessageSearch(stage, selection, new Budget(PLANS.leads * breadth));
  if (stage >= SINCE.epochs) {
    const scripts = bases.filter((base) => base.messages.length > 0).map(({ script }) => script);
    for (let at = 0; at < PLANS.elections * breadth; at++)
      scripts.push({ ...scripts[0], steps: randomElections(new SimRandom(seed, `elections/${at}`)) });
    for (const script of scripts) yield* messages.screen({ ...script, brief: true }, PLANS.leadsOfScenario);
  }
  yield* crashTrials(stage, bases, selection, PLANS.crashes[stage - 1]! * breadth);
  yield* messages.vary(bases, PLANS.messages * breadth);
  for (let at = 0; at < runs; at++)
    yield { script: randomScript(stage, new SimRandom(seed, `${stage}/${at}`)), random: at };
}
