/** The plans of a stage: its scenarios, variations of what the program did in them, and random plans. */
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { SINCE } from '../host/stages.ts';
import { clusterScenarios, randomElections } from './cluster-scenarios.ts';
import { interrupted, varyCrashes } from './crash-variations.ts';
import { MessageSearch } from './message-variations.ts';
import { randomScript } from './random-plans.ts';
import { scenarios } from './scenarios.ts';
import { Budget, Selection } from './selection.ts';
import { inLanes, type Run } from './trial.ts';

export interface Search {
  readonly seed: number;
  /** The number of random plans. */
  readonly runs: number;
  /** Multiplies the number of variations. */
  readonly breadth: number;
}

/** The most plans of each kind, at a breadth of 1. The crashes are by stage. */
const PLANS = {
  crashes: [0, 30, 80, 60, 110, 110, 75, 35, 50],
  messages: 40,
  /** The screens have tried the delays, and stage 8 most losses. */
  messagesAfterScreens: 18,
  elections: 5,
  leads: 300,
  leadsOfScenario: 60,
  doubts: 30,
};

/** Without random plans, a tenth of the variations remain. From five on, they grow together. */
export function searchOf(seed: number, runs: number): Search {
  return { seed, runs, breadth: runs === 0 ? 0.1 : Math.max(1, runs / 5) };
}

export async function searchStage(runOnce: Run, stage: number, { seed, runs, breadth }: Search): Promise<void> {
  const run = followingDoubts(runOnce, new Budget(PLANS.doubts * breadth));
  const selection = new Selection(new SimRandom(seed, 'variations'));
  const bases = await (stage < SINCE.replication ? scenarios : clusterScenarios)(run, stage);
  const messages = new MessageSearch(run, stage, selection, new Budget(PLANS.leads * breadth));
  if (stage >= SINCE.epochs) {
    const scripts = bases.filter((base) => base.messages.length > 0).map(({ script }) => script);
    for (let at = 0; at < PLANS.elections * breadth; at++)
      scripts.push({ ...scripts[0], steps: randomElections(new SimRandom(seed, `elections/${at}`)) });
    await inLanes(scripts, (script) => messages.screen({ ...script, brief: true }, PLANS.leadsOfScenario));
  }
  await varyCrashes(run, stage, bases, selection, PLANS.crashes[stage - 1]! * breadth);
  await messages.vary(bases, (stage < SINCE.epochs ? PLANS.messages : PLANS.messagesAfterScreens) * breadth);
  await inLanes(Array(runs).keys(), (random) =>
    run({ script: randomScript(stage, new SimRandom(seed, `${stage}/${random}`)), random }),
  );
}

/** After a run in which a node seemed to lack a committed record, the next plan elects it at that moment. */
function followingDoubts(run: Run, budget: Budget): Run {
  return async (trial) => {
    const { script, copies, random } = trial;
    const observed = await run(trial);
    const { doubt } = observed;
    // The record may be missing from the page cache, or only from the disk.
    for (const power of [undefined, 'lost'] as const) {
      if (doubt !== undefined && copies === undefined && !budget.isSpent)
        budget.spend(await run({ script: interrupted(script, doubt, { power, leader: doubt.node }), random }));
    }
    return observed;
  };
}
