/** Runs the plan of a replay token in the simulator, optionally with another scenario or plan. */

import { nameInput, sharedInput } from '@mqlab/bench/common/records-file/input.ts';
import type { Lab } from '../lab.ts';
import { scenarioOf } from '../registry.ts';
import { configured } from './configure.ts';
import { parseReplayToken, type Replay, tokenOfRun } from './replay-token.ts';
import { type OpenTarget, type PlanRun, runPlan } from './run-plan.ts';

export type LoadLab = (name: string) => Promise<Lab>;

interface Changes extends Partial<Pick<Replay, 'scenario' | 'plan'>> {
  readonly open?: OpenTarget;
}

/** Cached, because hashing the input records is slow. */
let inputName: string | undefined;

/** @returns The run, and the token that replays it. */
export async function runToken(
  token: string,
  loadLab: LoadLab,
  changes: Changes = {},
): Promise<PlanRun & { readonly token: string }> {
  const given = parseReplayToken(token);
  const input = await sharedInput();
  inputName ??= nameInput(input);
  if (inputName !== given.input) throw new Error('The token was created with different input records');
  const lab = configured(await loadLab(given.lab), { parameters: given.parameters, input });
  const scenario = scenarioOf(lab, changes.scenario ?? given.scenario);
  const { plan = given.plan, open } = changes;
  const where = { target: 'sim', client: 'mqlab' } as const;
  const run = await runPlan(scenario, plan, { ...where, seed: given.seed, input, options: {}, open });
  const replay = { ...given, ...where, scenario: scenario.id, variant: scenario.variant, plan };
  return { ...run, token: tokenOfRun(replay, run.historyHash) };
}
