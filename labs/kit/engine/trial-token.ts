/** The replay token of a run of a lab file. Pure. */

import { type Application, variantOf } from '../user-lab/file/definition.ts';
import { clientsText } from '../user-lab/output/result.ts';
import type { SeededPlan } from '../user-lab/plan.ts';
import type { Trial } from '../user-lab/trial.ts';
import { type Replay, tokenOfRun } from './replay-token.ts';

export function tokenOfTrial(
  application: Application,
  run: SeededPlan & Partial<Trial>,
  circumstances: Pick<Replay, 'lab' | 'target' | 'input' | 'parameters'>,
): string {
  const { plan, seed, historyHash, client = 'mqlab' } = run;
  const ofVariant = { scenario: application.side, variant: variantOf(application) };
  return tokenOfRun(
    { ...circumstances, ...ofVariant, client, seed, plan, clients: clientsText(run) || undefined },
    historyHash,
  );
}
