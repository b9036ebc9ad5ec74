/**
 * Loses or delays each message of a run that has passed. As in Molly (Alvaro et al., SIGMOD 2015), the faults come from
 * what the good run relied on.
 *
 * Trying each message at each later step would take thousands of plans. So copies screen them: first all messages at
 * all steps, then one message at all steps. Only a lead is followed up with real delays.
 */
import { SINCE } from '../host/stages.ts';
import type { Script, Step } from './plan.ts';
import { Budget, type Candidate, type Selection } from './selection.ts';
import { RETRY, WAIT } from './steps.ts';
import { type Baseline, baselineOf, inLanes, type Observed, type Run, type SeenMessage } from './trial.ts';

interface Variation extends Candidate {
  /** It loses the message, unless a `release` is added. */
  readonly script: Script;
  /** The step that has the message. */
  readonly step: number;
  readonly stalls: boolean;
}

const RELEASE: Step = { do: 'release' };

export class MessageSearch {
  readonly #run: Run;
  readonly #stage: number;
  readonly #selection: Selection;
  /** A correct program that relies on having no duplicates gives false leads. */
  readonly #leads: Budget;

  constructor(run: Run, stage: number, selection: Selection, leads: Budget) {
    this.#run = run;
    this.#stage = stage;
    this.#selection = selection;
    this.#leads = leads;
  }

  /** Varies the messages of a scenario only if copies of them do harm. */
  async screen(script: Script, plans: number): Promise<void> {
    const lead = leadOf(await this.#run({ script, copies: 'all' }));
    if (lead === undefined) return;
    const base = await baselineOf(this.#run, script, 0, lead + 1);
    const budget = new Budget(plans);
    for (const variation of this.#selection.of(variationsOf(base, 0), budget)) {
      if (this.#leads.isSpent) return;
      this.#leads.spend(budget.spend(await this.#delay(variation)));
    }
  }

  async vary(bases: readonly Baseline[], plans: number): Promise<void> {
    const budget = new Budget(plans);
    await inLanes(this.#selection.of(bases.flatMap(variationsOf), budget), async (variation) => {
      const { script, step, stalls } = variation;
      if (this.#stage >= SINCE.epochs) budget.spend(await this.#delay(variation));
      // The sender repeats itself meanwhile, and all its messages arrive together.
      else
        budget.spend(await this.#run({ script: stalls ? inserted(script, step + 1, RETRY, WAIT, RELEASE) : script }));
    });
  }

  async #delay({ script, step }: Variation): Promise<Observed> {
    const observed = await this.#run({ script, copies: 'held' });
    const lead = leadOf(observed);
    if (lead === undefined) return observed;
    await this.#run({ script });
    for (let at = Math.min(lead + 1, script.steps.length); at > step && !this.#leads.isSpent; at--)
      this.#leads.spend(await this.#run({ script: inserted(script, at, RELEASE) }));
    return observed;
  }
}

/** The step by which something had gone wrong. */
function leadOf({ doubt, hasFailed, startsMs }: Observed): number | undefined {
  return doubt?.step ?? (hasFailed ? startsMs.length - 1 : undefined);
}

function inserted(script: Script, at: number, ...steps: Step[]): Script {
  return { ...script, brief: true, steps: script.steps.toSpliced(at, 0, ...steps) };
}

function variationsOf({ script, messages }: Baseline, origin: number): Variation[] {
  const variationOf = ({ step, from, to, later, shape, isDelivered }: SeenMessage, stalls: boolean): Variation => ({
    script: inserted(script, step, { do: 'hold', from, to, later, stalls: stalls || undefined }),
    step: step + 1,
    stalls,
    traits: [
      `${shape} ${stalls} ${isDelivered} ${script.steps[step]?.do}`,
      `${shape} ${stalls} ${origin}`,
      `${origin} ${step} ${from} ${to}`,
    ],
  });
  return messages.flatMap((each) => [variationOf(each, false), ...(each.isDelivered ? [variationOf(each, true)] : [])]);
}
