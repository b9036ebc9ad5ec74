/** The replay token of a run of a lab file. Pure. */
import { type Replay, tokenOfRun } from '../../engine/replay-token.ts';
import { type Application, variantOf } from '../file/definition.ts';
import type { SeededPlan } from '../plan.ts';
import type { Trial } from '../trial.ts';
import { clientsText } from './result.ts';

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
