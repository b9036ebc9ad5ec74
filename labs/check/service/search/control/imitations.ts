/**
 * A learned outcome can hide a fault: a service may store its ordinary rejection after an error.
 *
 * Invariant: a message that a fault has touched keeps its outcome only if the controls next to it have that outcome too,
 * or if the outcome comes by chance and a repeat of the fault does not show it. Otherwise the check cannot pass.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { FULL_SIZE, type Search } from '../../faults/profile.ts';
import { finalReadOf } from '../../judge/history.ts';
import { sightingsIn } from '../../judge/sightings.ts';
import { channelOf, type Fault, faultName, faultTitle } from '../../plan/fault.ts';
import type { Message } from '../../rig/messages.ts';
import type { Outcome } from '../../rig/outcomes.ts';
import { readEffects, unreadable } from '../../rig/readings.ts';
import { marksText } from '../../run/marks.ts';
import { idsOf, readOf } from '../../run/observe.ts';
import type { Run } from '../../run/run.ts';
import { touchedOn } from '../../run/touched.ts';
import { isRefusal } from '../../stores/names.ts';
import { QUICK_REPEATS_MS, REPEATS_MS } from '../../timing.ts';
import { sizesOf } from '../repeat.ts';
import { type Hits, hitIn, majorityGapOf } from './bypassed.ts';
import { type Company, Neighbors } from './neighbors.ts';
import { control, type Play, type Suspect, type Trial, trialOf } from './trials.ts';

/** From the one that a business rule explains least. */
const COMPANIES: readonly Company[] = ['none', 'end', 'onset', 'both'];
/** No series begins after this many times the time for the repeats of a finding. */
const BUDGETS = { suspect: 3, untested: 2 };

/** A repeat in which the messages that the fault has touched are judged without their outcome. */
interface Imitation {
  readonly run: Run;
  readonly suspect: Suspect;
  readonly repeats: number;
}

export class Imitations {
  /** Why the check is inconclusive. */
  gap: string | undefined;
  readonly hits: Hits = new Map();
  readonly #search: Search;
  readonly #play: Play;
  readonly #reviewed = new Set<Message>();
  /** Each outcome with the kinds of fault that are known to cause it. The search only goes on if the user allows that. */
  readonly #proven = new Set<string>();
  #spentMs = 0;
  #isExhausted = false;

  constructor(search: Search, play: Play) {
    this.#search = search;
    this.#play = play;
  }

  /**
   * Reviews the touched messages that have got an outcome since the last call. Stops at the first that its fault caused.
   * @param mayRepeat Whether a repeat of a fault can show anything new.
   */
  async next(mayRepeat: (fault: Fault) => boolean): Promise<Imitation | undefined> {
    const { outcomes, settings } = this.#search.rig;
    const touched = touchedOn(this.#search.rig);
    if (outcomes.known.length === 0 || settings.isBrief || settings.expect === 'at-most-once') return undefined;
    const open = [...touched.keys()].filter((each) => !this.#reviewed.has(each) && mayHarm(outcomes.firstOf(each)));
    const keyOf = (each: Message): string =>
      `${faultName(touched.get(each)!.fault)} ${marksText(outcomes.firstOf(each)!)}`;
    for (const messages of groupBy(open, keyOf).values()) {
      for (const each of messages) this.#reviewed.add(each);
      const imitation = await this.#review(messages, mayRepeat);
      if (imitation !== undefined) return imitation;
    }
    return undefined;
  }

  doubt({ message, outcome, fault }: Suspect): void {
    const marks = this.#search.rig.masks.text(marksText(outcome));
    this.gap ??= `During ${faultTitle(faultName(fault))}, ${message.id} ended with ${marks}. mqlab cannot tell whether the fault or a business rule caused that. If the rule is a stock, a quota or a rate limit, raise it for the check, for example with --seed COMMAND.`;
  }

  async #review(messages: readonly Message[], mayRepeat: (fault: Fault) => boolean): Promise<Imitation | undefined> {
    const search = this.#search;
    const { rig, feed } = search;
    const { fault, size } = touchedOn(rig).get(messages[0]!)!;
    const outcome = rig.outcomes.firstOf(messages[0]!)!;
    const proof = `${fault.kind} ${marksText(outcome)}`;
    if (this.#proven.has(proof)) return void this.hits.delete(faultName(fault));
    const suspectOf = (message: Message, isSporadic = false): Suspect => ({ message, outcome, fault, isSporadic });
    let neighbors = new Neighbors(search, outcome);
    if (messages.some((each) => neighbors.companyOf(each) === undefined)) {
      await control(search, this.#play, suspectOf(messages[0]!));
      neighbors = new Neighbors(search, outcome);
    }
    const companyOf = (each: Message): Company => neighbors.companyOf(each) ?? 'none';
    const rankOf = (each: Message): number => COMPANIES.indexOf(companyOf(each));
    for (const message of messages.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, FULL_SIZE)) {
      const [company, suspect] = [companyOf(message), suspectOf(message, neighbors.isSporadic)];
      // The rule may reject that record.
      if (rig.settings.input !== undefined && (await control(search, this.#play, suspect)) === false) continue;
      const isRefuted = company === 'none' || company === 'end';
      const small = Math.min(size, sizesOf(search, fault, 'lost')[0]!);
      const sizes = new Set(isRefuted && this.gap === undefined ? [small, size] : [small]);
      const first = feed.sent.length;
      const trial = mayRepeat(fault) && this.#affords(company, fault) ? await this.#try(suspect, sizes) : undefined;
      for (const each of feed.sent.slice(first)) if (rig.outcomes.firstOf(each)) this.#reviewed.add(each);
      if (trial?.type === 'caused') {
        this.#proven.add(proof);
        this.hits.delete(faultName(fault));
        return { run: await judgedWithout(search, trial.run, trial.refused), suspect, repeats: trial.repeats };
      }
      if (trial?.type === 'clean') this.hits.set(faultName(fault), hitIn(trial.run));
      const isChance = new Neighbors(search, outcome).isSporadic;
      const isExplained = trial?.type === 'clean' ? company !== 'none' || isChance : !isRefuted;
      if (!isExplained || trial?.type === 'unclear') this.doubt(suspect);
      break;
    }
    return undefined;
  }

  /** A fault between two rejected messages has only tested nothing. One repeat for each sort of fault makes up for that. */
  #affords(company: Company, fault: Fault): boolean {
    const { rig, profile } = this.#search;
    const spent = this.#spentMs / (profile.isQuick ? QUICK_REPEATS_MS : REPEATS_MS);
    // A plan takes long, and is worth that only while the check can still pass.
    if (fault.plan !== undefined && (company === 'both' || (this.gap ?? majorityGapOf([this.#search])))) return false;
    if (company !== 'both') return spent < BUDGETS.suspect;
    const sortOf = ({ kind, service, point }: Fault): string => `${kind} ${service} ${channelOf(point)}`;
    const isTested = [...touchedOn(rig)].some(
      ([message, cause]) => sortOf(cause.fault) === sortOf(fault) && rig.outcomes.firstOf(message) === undefined,
    );
    return !isTested && !this.#isExhausted && spent < BUDGETS.untested;
  }

  /** A small repeat is the least likely to reach a limit, but may miss a bug that needs several messages. */
  async #try(suspect: Suspect, sizes: ReadonlySet<number>): Promise<Trial> {
    const { rig } = this.#search;
    const beganMs = rig.now();
    let trial: Trial = { type: 'untried' };
    for (const size of sizes) {
      trial = await trialOf(this.#search, this.#play, suspect, size);
      if (trial.type !== 'clean' && trial.type !== 'untried') break;
    }
    this.#isExhausted ||= trial.type === 'exhausted';
    this.#spentMs += rig.now() - beganMs;
    return trial;
  }
}

/** If the first messages were rejected, the other outcome is a success, which the delay of a fault can bring about. */
function mayHarm(outcome: Outcome | undefined): boolean {
  return outcome !== undefined && ![...outcome.values.keys()].some(({ perMessage = '' }) => isRefusal(perMessage));
}

/** Appends a read in which some messages are compared with the reference, and are due at once. */
async function judgedWithout({ rig }: Search, run: Run, refused: readonly Message[]): Promise<Run> {
  const { outcomes, conversation } = rig;
  for (const each of refused) outcomes.denied.add(each);
  try {
    // The copy leaves out the totals, to which the last control has added since.
    const readings = new Map(await readEffects(rig).catch(unreadable));
    const messages = finalReadOf(run.history).messages.map(({ id }) => conversation.messages.get(id)!);
    const limits = { graceMs: 0, lateMs: 0 };
    const read = readOf(rig, messages, readings, { kind: 'again', ids: idsOf(refused), beganAtMs: rig.now(), limits });
    const own = read.messages.map((each) => ({ ...each, isEarlier: !run.batch.some(({ id }) => id === each.id) }));
    const history = [...run.history, { ...read, messages: own }];
    return { ...run, history, sightings: sightingsIn(history) };
  } finally {
    outcomes.denied.clear();
  }
}
