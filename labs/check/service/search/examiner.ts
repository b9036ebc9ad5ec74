/** Gathers the further evidence that the sightings of a run need, by later reads and repeats, and keeps the results. */

import { causeIn } from '../brokers/list.ts';
import type { Search } from '../faults/profile.ts';
import { isAccepted } from '../judge/accepted.ts';
import type { EffectCause } from '../judge/causes.ts';
import { after } from '../judge/confirmation.ts';
import { Evidence } from '../judge/evidence.ts';
import { type Event, eventsOf, finalReadOf, type History, scenarioOf } from '../judge/history.ts';
import { type Entry, idsWith } from '../judge/ledger.ts';
import { isAbsence, isMinor, type Sighting, sightingsFrom, toleratedAs, weigh } from '../judge/sightings.ts';
import { acceptedFindingsOf, deviationsOf, type Finding } from '../judge/verdict.ts';
import type { EarlyFinding } from '../options.ts';
import { type Fault, faultName } from '../plan/fault.ts';
import type { TriedFault } from '../result.ts';
import { readEffects } from '../rig/readings.ts';
import { judgedNames } from '../run/accounting.ts';
import { NoReferenceError } from '../run/no-reference.ts';
import { idsOf } from '../run/observe.ts';
import { run as play, type Run, startOver } from '../run/run.ts';
import type { Activity } from '../symptom.ts';
import { Announcer, overdueText } from './announcer.ts';
import { AvoidableDuplicates } from './avoidable.ts';
import { confirmFinding, type Found } from './confirm-finding.ts';
import { controlWarning, StaleReferenceError } from './control/control.ts';
import { ExtraWrites } from './control/extra-writes.ts';
import { Imitations } from './control/imitations.ts';
import { afterEarlyControl, judgeLater } from './control/judge-later.ts';
import { decisionsIn, learnOutcomes, noteReference } from './control/learn.ts';
import { Unexplained } from './control/unexplained.ts';
import { effectsOf, isDoubtful } from './doubts.ts';
import { isPartialLoss, isSameBug, needsCopy } from './extent.ts';
import { awaitLost, lateLimitsOf, Overdue, reread } from './overdue.ts';
import type { Confirmed } from './repeat.ts';
import { tracedTo } from './suspects.ts';

type Report = (activity: Activity, finding?: EarlyFinding) => void;

export class Examiner {
  readonly evidence: Evidence;
  /** By kind of violation, and with `--all` by its cause too. One that needs a producer's duplicate has its own key. */
  readonly found = new Map<string, Found>();
  /** The runs whose violations are only warnings. */
  readonly warned: Confirmed[] = [];
  /** What needed a repeat and got none, which is a warning too. */
  readonly unrepeated: Confirmed[] = [];
  readonly avoidable = new AvoidableDuplicates();
  /** By the name of a fault, if it did not pass. */
  readonly outcomes = new Map<string, TriedFault['outcome']>();
  /** One example of each kind, effect and kind of fault that was accepted, or overlooked after its kind had been found. */
  readonly excused = new Map<string, Finding & { readonly under: string }>();
  /** For each kind and effect that was overlooked. */
  readonly causes: EffectCause[] = [];
  /** Messages before this position in `feed.sent` have been examined. */
  since = 0;
  readonly overdue: Overdue;
  readonly announcer: Announcer;
  readonly imitations: Imitations;
  readonly #search: Search;
  readonly #report: Report;
  readonly #extraWrites: ExtraWrites;
  readonly #unexplained: Unexplained;
  #previous: Run | undefined;
  #examined: Run | undefined;
  /** A run for `imitations` has ended the search. */
  #isOver = false;
  /** For the run whose sightings are being pursued. */
  #judgeAgain!: () => Promise<Run>;

  constructor(search: Search, report: Report) {
    this.announcer = new Announcer((finding) => report({ type: 'examining', kind: finding.kind }, finding));
    this.evidence = new Evidence(lateLimitsOf(search));
    this.overdue = new Overdue(search);
    this.#extraWrites = new ExtraWrites(search);
    this.#unexplained = new Unexplained(search);
    this.imitations = new Imitations(search, (fault, size) => this.#play(fault, size));
    this.#search = search;
    this.#report = report;
  }

  /** Returns true if the search is over. Faults would only repeat a violation that needs none. */
  async examineBaseline(first: Run): Promise<boolean> {
    this.since = this.#search.feed.sent.indexOf(first.batch[0]!);
    noteReference(this.#search, first.settled.readings);
    const { uncommittedRestart } = this.#search.profile;
    if (uncommittedRestart !== undefined) this.avoidable.add(uncommittedRestart, first.fault);
    const [sighting] = first.sightings;
    if (sighting !== undefined && causeIn(sighting) === 'offset-reset') {
      this.found.set(sighting.kind, { run: first, sighting, reproduced: 0, attempts: 0, state: 'confirmed' });
      this.since = this.#search.feed.sent.length;
      return !this.#search.rig.settings.all;
    }
    const isOver = await this.examine(first);
    return (
      isOver || [...this.found.values()].some(({ sighting, reproduced }) => sighting.kind === 'stuck' && reproduced > 0)
    );
  }

  /** Returns true if the search is over. */
  async examine(run: Run): Promise<boolean> {
    return (await this.#examine(run)) || this.#reviewOutcomes();
  }

  async #examine(given: Run): Promise<boolean> {
    const search = this.#search;
    const { length } = search.rig.outcomes.known;
    this.#examined = given;
    const result = await afterEarlyControl(search, given);
    const previous = this.#previous;
    this.#previous = this.#examined = result;
    this.overdue.add(result);
    const looksLost = ({ sightings }: Run): boolean => weigh(sightings).failures.slice(0, 1).some(isAbsence);
    this.announcer.announce(weigh(result.sightings).failures);
    // The late effect of an accepted loss would look like a duplicate in the sums of the next run.
    const mayCountLate = search.rig.totals.effects.length > 0 && excusedIn(result).some(({ kind }) => kind === 'lost');
    const run = looksLost(result) || mayCountLate ? await awaitLost(search, result) : result;
    if (looksLost(result) && !looksLost(run)) {
      extendGrace(search);
      if (run.sightings.length === 0) await startOver(search);
    }
    let isOver = await this.#pursueAll(await this.#extraWrites.judge(run), previous).finally(() => {
      // What looked like a duplicate may have been another outcome.
      if (search.rig.outcomes.known.length === length) this.avoidable.add(result.history, result.fault);
    });
    this.#examined = undefined;
    this.#unexplained.review();
    this.overdue.prune();
    if (!isOver && this.overdue.urgent.length > 0) isOver = await this.#resolve(({ stage }) => stage !== 'rescheduled');
    return isOver;
  }

  /** Waits for what may still be held, and judges everything once more. Returns true if the search is over. */
  async finalRead(): Promise<boolean> {
    const isOver = (await this.#resolve(() => true)) || (await this.#reviewOutcomes());
    if (!isOver) this.overdue.close();
    return isOver;
  }

  /** Finds the faults that give a message a learned outcome, which is a loss. Returns true if the search is over. */
  async #reviewOutcomes(): Promise<boolean> {
    const { imitations, outcomes, found } = this;
    const mayRepeat = (fault: Fault): boolean => !outcomes.has(faultName(fault));
    while (!this.#isOver && ![...found.values()].some(({ sighting }) => sighting.kind === 'lost')) {
      const imitation = await imitations.next(mayRepeat);
      if (imitation === undefined) break;
      const { run, suspect, repeats: attempts } = imitation;
      const sighting = weigh(run.sightings).failures.find(({ kind }) => kind === 'lost');
      this.#noteExcused(run);
      // Otherwise the user allows that loss.
      if (!deviationsOf(run.history).some(({ kind }) => kind === 'lost')) imitations.doubt(suspect);
      if (sighting === undefined) continue;
      const counts = { reproduced: attempts, attempts, control: { reproduced: 0, attempts } };
      found.set(this.#keyOf(sighting), { run, sighting, ...counts, state: 'confirmed' });
      outcomes.set(faultName(run.fault), 'fail');
      this.#keep(run.history);
      return !this.#search.rig.settings.all;
    }
    return this.#isOver;
  }

  async #play(fault: Fault, size: number): Promise<Run | undefined> {
    const search = this.#search;
    if (this.#isOver || search.profile.isBlocked) return undefined;
    const run = await play(search, fault, size, this.since, { isControl: fault.kind === 'none' });
    // A message in a retry table has no outcome yet.
    const isOwn = ({ id }: Entry): boolean => run.batch.some((each) => each.id === id);
    const isUnfinished = (): boolean => [...search.profile.ledger.entries.values()].some(isOwn);
    this.#isOver = (await this.#examine(run)) || (isUnfinished() && (await this.#resolve(isOwn)));
    return this.#isOver || isUnfinished() ? undefined : run;
  }

  async #resolve(isAwaited: (entry: Entry) => boolean): Promise<boolean> {
    const { rig, profile } = this.#search;
    if (this.#previous === undefined || profile.isBlocked) return false;
    const entries = [...profile.ledger.entries.values()].filter(isAwaited);
    const run = await this.overdue.resolve(entries, this.#previous, this.since, () => {
      const late = this.overdue.urgent.filter(({ sinceMs }) => rig.now() - sinceMs > profile.lossGraceMs);
      if (late.length > 0) this.announcer.say('lost', overdueText(late, this.overdue.origins.get(late[0]!.id)!.fault));
      this.#report({ type: 'waiting', seconds: rig.settings.lateTimeoutMs / 1000 });
    });
    const isOver = await this.#pursueAll(run, undefined);
    this.overdue.prune();
    // If this run's loss was accepted or refuted, that says nothing about what another run lacks.
    return (
      isOver || (idsWith('lost', profile.ledger).length > 0 && !this.found.has('lost') && this.#resolve(isAwaited))
    );
  }

  /**
   * Ends an examination that was cut short, and drops what needed a repeat and got none. Returns the faults after which
   * that was a stall.
   *
   * @param isSpare The check fails anyway, so nothing else is kept without a repeat either.
   */
  dropUnconfirmed(isSpare = false): Fault[] {
    const dropped = [...this.found].filter(
      ([, each]) => each.state === 'seen' && (isSpare || after(each, { type: 'end' }).state === 'withdrawn'),
    );
    for (const [key] of dropped) this.found.delete(key);
    const name = this.#examined && faultName(this.#examined.fault);
    if (name !== undefined && this.#examined!.sightings.length > 0 && !this.outcomes.has(name))
      this.outcomes.set(
        name,
        [...this.found.values()].some(({ run }) => faultName(run.fault) === name) ? 'fail' : 'untried',
      );
    for (const [id, { fault }] of this.overdue.origins)
      if (this.#search.profile.ledger.entries.has(id) && !this.outcomes.has(faultName(fault)))
        this.outcomes.set(faultName(fault), 'untried');
    return dropped.flatMap(([, { run, sighting }]) => (sighting.kind === 'stuck' ? run.fault : []));
  }

  /** Gives up a finding that another job reports. Its effects still belong in an entry of `accept`. */
  giveUp(key: string): void {
    const { run, sighting } = this.found.get(key)!;
    this.found.delete(key);
    this.#overlook(sighting, run.fault);
  }

  /** Returns true if the search is over. */
  async #pursueAll(first: Run, previous: Run | undefined): Promise<boolean> {
    this.#judgeAgain = judgeLater(this.#search, first);
    // Each round has learned an outcome or withdrawn an effect, and both are bounded.
    for (let run = first; ; run = await this.#judgeAgain()) {
      try {
        return await this.#pursueEach(run, previous);
      } catch (error) {
        if (!(error instanceof StaleReferenceError)) throw error;
      }
    }
  }

  async #pursueEach(run: Run, previous: Run | undefined): Promise<boolean> {
    const search = this.#search;
    const { failures, warning } = weigh(run.sightings);
    if (warning !== undefined && failures.length === 0) await controlWarning(search, run, warning);
    const later: Event[] = [];
    const isDisturbed = this.#noteExcused(run);
    this.announcer.announce(failures);
    for (const sighting of failures) {
      const isInDoubt = isDoubtful(search, sighting);
      const first = { ...tracedTo(this.overdue.origins.get(sighting.id), run, sighting), reproduced: 0, attempts: 0 };
      if (await this.#pursue(first, [run, previous], later)) {
        if (!this.#mayHideMore(first)) {
          this.#keep(run.history);
          return true;
        }
        if (!needsCopy(sighting)) search.profile.overlooked = [...(search.profile.overlooked ?? []), sighting.kind];
      }
      if (!search.rig.settings.all && !isInDoubt && this.found.has(this.#keyOf(sighting))) break;
    }
    this.announcer.withdrawExcept([...this.found.values()].map(({ sighting }) => sighting.kind));
    if (warning !== undefined) {
      this.warned.push({ run, sighting: warning, reproduced: 0, attempts: 0 });
      const isKnown = isAccepted({ kind: toleratedAs(warning)! }, search.rig.settings.accept);
      if (!this.outcomes.has(faultName(run.fault)))
        this.outcomes.set(faultName(run.fault), isKnown ? 'accepted' : 'warning');
      for (const { id } of run.batch) this.overdue.origins.delete(id);
    }
    this.#keep([...run.history, ...later]);
    const loss = search.profile.overlooked?.includes('lost') ? this.found.get('lost') : undefined;
    if (loss !== undefined && !this.#mayHideMore(loss)) return true;
    if (run.sightings.length === 0 && !isDisturbed) return false;
    this.since = search.feed.sent.length;
    await startOver(search);
    return false;
  }

  /** Whether the search goes on after this violation: for a worse one, or for the other effects that it damages. */
  #mayHideMore({ run, sighting }: Confirmed): boolean {
    const { settings, accept } = this.#search.rig;
    if (settings.replay !== undefined || settings.isBrief) return false;
    if (isAbsence(sighting) && this.found.get(this.#keyOf(sighting))?.control?.reproduced) return false;
    if (isMinor(sighting.kind) || needsCopy(sighting)) return true;
    // Each further loss of this sort would take --late-timeout again.
    if (eventsOf(run.history, 'read').at(-1)!.wait?.kind === 'final') return false;
    const others = [...this.excused.values(), ...(this.found.get('lost')?.sighting.findings ?? [])];
    return run.fault.kind !== 'none' && isPartialLoss(sighting, others, accept);
  }

  #keyOf(sighting: Sighting): string {
    if (this.#search.rig.settings.all) return `${sighting.kind} ${causeIn(sighting)}`;
    return needsCopy(sighting) ? `${sighting.kind} copy` : sighting.kind;
  }

  /**
   * An accepted duplicate is treated as under `at-least-once`, so later runs still judge the messages of its run.
   * Returns true if there is any other finding, whose missing effects would disturb those runs.
   */
  #noteExcused(run: Run): boolean {
    const name = faultName(run.fault);
    const findings = excusedIn(run);
    const own = new Set(idsOf(run.batch));
    this.#overlook({ findings, history: run.history }, run.fault);
    for (const finding of findings) {
      const { kind, ids } = finding;
      if (ids.some((id) => own.has(id)) && this.outcomes.get(name) !== 'fail')
        this.outcomes.set(
          name,
          isAccepted({ ...finding, under: run.fault.kind }, this.#search.rig.accept) ? 'accepted' : 'fail',
        );
      // The recovery skips the backlog and resets the effects.
      if (kind === 'stuck') this.overdue.origins.clear();
    }
    return findings.some(({ kind }) => kind !== 'duplicated');
  }

  #overlook({ findings, history }: Pick<Sighting, 'findings' | 'history'>, { kind: under }: Fault): void {
    for (const each of findings) {
      const key = `${each.kind} ${each.effect} ${under}`;
      if (!this.excused.has(key)) this.excused.set(key, { ...each, under });
      const { kind, effect } = each;
      if (effect === null || isAccepted({ ...each, under }, this.#search.rig.accept)) continue;
      if (this.causes.some((known) => known.kind === kind && known.effect === effect)) continue;
      this.causes.push({
        kind,
        effect,
        cause: causeIn(sightingsFrom([each], history, scenarioOf(history).target)[0]!),
      });
    }
  }

  #keep(history: History): void {
    const { rig } = this.#search;
    const effects = finalReadOf(history).effects.flatMap(({ name }) => (judgedNames(rig).includes(name) ? [] : name));
    const withdrawn: Event = { type: 'withdrawn', process: 'mqlab', atMs: rig.now(), effects };
    const isInDoubt = (finding: Finding): boolean => isDoubtful(this.#search, { findings: [finding] });
    this.evidence.add(effects.length === 0 ? history : [...history, withdrawn], isInDoubt);
  }

  /**
   * Repeats a sighting, unless its cause is known. Returns true if the search is over.
   *
   * @param later Gets the read that refutes it.
   */
  async #pursue(first: Confirmed, runs: readonly [Run, Run | undefined], later: Event[]): Promise<boolean> {
    const { all } = this.#search.rig.settings;
    const { run, sighting } = first;
    const key = this.#keyOf(sighting);
    const isRepeated = (its: string): boolean => (this.found.get(its)?.reproduced ?? 0) > 0;
    const [earlier, copy] = [this.found.get(key), `${sighting.kind} copy`];
    if ((isRepeated(copy) && isSameBug(this.found.get(copy)!.sighting, sighting)) || (all && isRepeated(key))) {
      this.outcomes.set(faultName(run.fault), 'fail');
      this.#overlook(sighting, run.fault);
      return !all;
    }
    const keep = (kept: Found | undefined): unknown => (kept ? this.found.set(key, kept) : this.found.delete(key));
    const repeated = await confirmFinding(this.#search, first, runs, (step) => {
      keep(step);
      this.#report({ type: 'repeating', kind: sighting.kind, fault: faultName(step.run.fault) });
    }).catch((error: unknown) => {
      if (error instanceof StaleReferenceError || error instanceof NoReferenceError) keep(earlier);
      throw error;
    });
    const found = await this.#reread(first, repeated, later);
    // The smallest run may show a cause that is already known.
    const isKnown = this.#keyOf(found.sighting) !== key && isRepeated(this.#keyOf(found.sighting));
    keep(found.state === 'withdrawn' || isKnown ? earlier : found);
    if (found.doubt === 'chance') this.unrepeated.push(first);
    if (found.doubt === 'expectation' || found.doubt === 'rule') await this.#doubt(first, found.doubt, later);
    if (found.state === 'withdrawn') return false;
    if (run.fault.during !== undefined) this.outcomes.set(faultName(run.fault.during), 'untried');
    this.outcomes.set(faultName(found.run.fault), 'fail');
    // An entry of `accept` must also list the kinds of the runs that do not become the example.
    if (isAbsence(sighting) && (isKnown || found.run.fault.kind !== run.fault.kind))
      this.#overlook(sighting, run.fault);
    // After repeats that failed, another fault may give a token that reproduces the violation.
    return (found.reproduced > 0 || found.attempts === 0) && !all;
  }

  /** What no repeat has shown may be a rare decision of the service, such as a partial order for the last units. */
  async #doubt({ run, sighting }: Confirmed, doubt: 'expectation' | 'rule', later: Event[]): Promise<void> {
    const { rig } = this.#search;
    if (doubt === 'rule' && (await learnOutcomes(rig, await decisionsIn(rig, await this.#judgeAgain()), 'fault')))
      throw new StaleReferenceError();
    later.push({ type: 'withdrawn', process: 'mqlab', atMs: rig.now(), effects: effectsOf(sighting) });
    this.#unexplained.add(run, sighting, doubt === 'expectation');
  }

  /** The repeats have given the effects of a lost message more time. */
  async #reread({ run, sighting }: Confirmed, found: Found, later: Event[]): Promise<Found> {
    const search = this.#search;
    const mayBeLate = found.state === 'confirmed' && sighting.kind === 'lost' && !sighting.finding.isAnonymous;
    const readings = mayBeLate && (await readEffects(search.rig).catch(() => null));
    if (!readings) return found;
    // The copy leaves out the totals, to which other runs have added since.
    const { history, sightings } = reread(search, run, new Map(readings));
    const result = { ...found, ...after(found, { type: 'reread', history }) };
    if (result.state === 'confirmed') return result;
    later.push(history.at(-1)!);
    extendGrace(search);
    // A duplicate or a wrong order in that read is a violation of its own.
    for (const each of weigh(sightings.filter(({ kind }) => run.sightings.every((one) => one.kind !== kind))).failures)
      if (!isAbsence(each) && !isDoubtful(search, each) && !this.found.has(each.kind))
        this.found.set(each.kind, { run, sighting: each, reproduced: 0, attempts: 0, state: 'confirmed' });
    return result;
  }
}

/** After an effect has come late, a run waits for the next ones almost as long as for a stall. */
function extendGrace({ profile }: Search): void {
  profile.lossGraceMs = Math.max(profile.lossGraceMs, 0.9 * profile.stuckMs);
}

function excusedIn({ history }: Run): Finding[] {
  return acceptedFindingsOf(history, scenarioOf(history).promises);
}
