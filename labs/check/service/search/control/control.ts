/**
 * The control of a finding: messages without a fault, between its repeats.
 *
 *     one message ── like the reference ──▶ it counts for the finding
 *          └─ differs ─▶ restart ── like the reference ──▶ the fault had left the process broken
 *                           └─ differs ─┬─ stuck, or duplicated ──▶ the finding stands
 *                                       ├─ has marks ─────────────▶ a further outcome is learned
 *                                       └─ has none ──────────────▶ those effects are no longer judged
 *
 * Invariant: no control withdraws a stall in which the service has not finished its messages.
 */
import { retireAll } from '../../faults/instances.ts';
import { FULL_SIZE, type Search } from '../../faults/profile.ts';
import { isAlike } from '../../judge/deviations.ts';
import { eventsOf, finalReadOf } from '../../judge/history.ts';
import { hasConcurrentWork, hasLostUpdate } from '../../judge/overlap.ts';
import { isAbsence, type Sighting, sightingsFrom } from '../../judge/sightings.ts';
import { deviationsOf, type Finding } from '../../judge/verdict.ts';
import { isFaultless } from '../../plan/fault.ts';
import type { Counts } from '../../result.ts';
import type { Message } from '../../rig/messages.ts';
import { isLeftOut, isMovedByJob } from '../../run/atomic-writes.ts';
import { promisesOf } from '../../run/case.ts';
import { type Load, runControl } from '../../run/control.ts';
import { type Example, examplesIn, isFailure, isNewlyRejected } from '../../run/marks.ts';
import type { Run } from '../../run/run.ts';
import type { Patience } from '../../run/wait.ts';
import { LONG_CONTROL_MS, REPEATS_MS } from '../../timing.ts';
import { effectsOf, isDoubtful, isOnlyInSums, onsetText, withdraw } from '../doubts.ts';
import { isLeftBroken, isRefused, isUnfinished, stopsAt, switchReadIn } from './broken.ts';
import { agedIn, decisionsIn, learnOutcomes, type Origin } from './learn.ts';

const MESSAGES_MAX = 600;
const BRIEF: Patience = { held: 'ignore' };

/** What is expected of a message has changed, so the run of the finding must be judged again. */
export class StaleReferenceError extends Error {}

export class Control {
  /** After the latest fault, the service failed until it was restarted. */
  isLasting = false;
  /** It also fails after a restart, so further controls would show nothing new. */
  isBroken = false;
  /** The messages of the finding look as if the service had decided them differently. */
  isDecided = false;
  /** Their own entries say that the service has rejected them. */
  isRejected = false;
  /** They have the marks of an outcome. */
  #isMarked = false;
  /** They have other values or entries, even if those speak of a failure. */
  #hasMarks = false;
  readonly #search: Search;
  readonly #run: Run;
  readonly #sighting: Sighting;
  readonly #lane: number;
  /** The finding is a stall that no business rule explains. */
  readonly #isStall: boolean;
  readonly #counts = { reproduced: 0, attempts: 0 };

  constructor(search: Search, run: Run, sighting: Sighting) {
    const { messages } = search.rig.conversation;
    this.#search = search;
    this.#run = run;
    this.#sighting = sighting;
    this.#lane = (messages.get(sighting.id)?.partition ?? 0) % search.feed.source.lanes;
    this.#isStall = sighting.kind === 'stuck' && sighting.ids.some((id) => isUnfinished(search, messages.get(id)!));
  }

  get counts(): Counts {
    return { ...this.#counts };
  }

  /**
   * Looks at what the run itself shows of messages without a fault. Call it before any other run.
   * @throws StaleReferenceError
   */
  async inspect(): Promise<void> {
    const [search, run, sighting] = [this.#search, this.#run, this.#sighting];
    const { rig, profile } = search;
    if (this.#isStall) return;
    const own = sighting.ids.map((id) => rig.conversation.messages.get(id)!);
    const examples = await examplesIn(rig, own, run.settled.readings);
    this.#hasMarks = examples.length > 0;
    this.#isMarked = rig.settings.sequence === undefined && examples.some((each) => !isFailure(each));
    const effects = sighting.finding.isAnonymous || sighting.kind === 'duplicated' ? [] : effectsOf(sighting);
    const isRejected = (each: Message): boolean => isNewlyRejected(rig, each);
    // A sum does not show which of its messages is missing.
    this.isRejected =
      (isAbsence(sighting) || sighting.kind === 'stuck') &&
      (sighting.finding.isAnonymous ? own.some(isRejected) : own.every(isRejected));
    this.isDecided =
      this.#isMarked || this.isRejected || own.some((each) => effects.some((name) => isLeftOut(rig, each, name)));
    // Nothing waits in the broker, so the backlog need not be skipped.
    if (run.settled.stuck.every((each) => !isUnfinished(search, each))) profile.isBlocked &&= !this.isDecided;
    await this.#learn(await agedIn(search, run), 'fault');
    const sinceMs = Math.min(run.history[0]!.atMs, ...[...rig.totals.open].slice(0, 1).map(({ seenAtMs }) => seenAtMs));
    const isOfJob = ({ effect, isAnonymous }: Finding): boolean =>
      isAnonymous === true && isMovedByJob(rig, effect!, sinceMs);
    if (sighting.findings.every(isOfJob)) this.#withdraw(sighting.findings);
    if (!isFaultless(run.fault)) return;
    await this.#learn(await decisionsIn(rig, run), 'control');
    if (isDoubtful(search, sighting)) this.#withdraw(sighting.findings);
  }

  /** @throws StaleReferenceError */
  async once(): Promise<void> {
    if (this.isBroken) return;
    const search = this.#search;
    const first = await this.#give();
    this.isLasting = false;
    if (!(await this.#differs(first))) return this.#count(false);
    if ((this.#isStall && isFaultless(this.#run.fault)) || this.#showsBug(first)) return this.#stand();
    await retireAll(search);
    const second = await this.#give();
    const { deadLetter } = second.batch[0]!;
    // The first orders that a service rejects may have come during a failure.
    if (deadLetter !== undefined && search.rig.deadLetters.disprove(deadLetter)) await search.rig.readDeadLetters();
    const isMarked = await this.#hasDecision(second);
    // A new instance may first repeat older work, or wait for a lease.
    const patience: Patience = { held: 'await', stuckMs: search.rig.settings.lateTimeoutMs };
    const third = (await this.#differs(second)) ? await this.#give({}, isMarked ? BRIEF : patience) : undefined;
    if (third !== undefined && (await this.#differs(third))) return this.#explain(third);
    this.isLasting = !isFaultless(this.#run.fault);
    this.#count(!this.isLasting);
  }

  /**
   * A rule may apply only to every 50th message, or once a minute. This control is as large as the check so far, and
   * lasts as long as the runs that showed the finding.
   *
   * @throws StaleReferenceError
   */
  async atLength(runsMs: number, sizeMax: number): Promise<void> {
    if (this.isBroken || this.#isStall) return;
    const { rig, feed, profile } = this.#search;
    if (this.isRejected && !isFaultless(this.#run.fault)) await this.#atSameRate();
    const isBurst = this.#isMarked && sizeMax > MESSAGES_MAX && !hasConcurrentWork(this.#run.history);
    const givingMs = Math.min(LONG_CONTROL_MS, rig.settings.outageMs);
    const affordable = isBurst
      ? Math.max(FULL_SIZE, this.#run.batch.length, givingMs / (profile.messageMs ?? 1 + profile.workMs / FULL_SIZE))
      : Infinity;
    const size = Math.ceil(Math.min(MESSAGES_MAX, sizeMax, feed.sent.length, affordable));
    const lastsMs = this.#isMarked || isOnlyInSums(this.#sighting) ? Math.min(runsMs, REPEATS_MS) : 0;
    const control = await this.#give({ size, isBurst, givingMs, lastsMs });
    await this.#learn(await (isBurst ? decisionsIn(rig, control) : this.#examplesOf(control)), 'control');
    const findings = this.#findingsOf(control).filter((each) => this.#isExcusable(each, control));
    if (findings.length > 0 && !isBurst) this.#withdraw(findings);
    this.#count(this.#findingsOf(control).length > 0);
  }

  /** The messages of a run can exceed a rate limit by themselves. Twice as many do so even if a window ends among them. */
  async #atSameRate(): Promise<void> {
    const { rig, profile } = this.#search;
    const control = await this.#give({ size: Math.min(MESSAGES_MAX, 2 * this.#run.batch.length), isBurst: true });
    await this.#learn(await decisionsIn(rig, control), 'control');
    if (control.batch.some((each) => isNewlyRejected(rig, each))) profile.rejectsByRule = true;
  }

  #give(load: Partial<Load> = {}, patience = BRIEF): Promise<Run> {
    const give = (): Promise<Run> => runControl(this.#search, { lane: this.#lane, ...load }, patience);
    // With `--input`, a rule may reject just that record.
    const isSame = this.#hasMarks && load.size === undefined;
    return isSame ? this.#search.rig.conversation.messages.withRecordOf(this.#sighting.id, give) : give();
  }

  #count(differs: boolean): void {
    this.#counts.attempts++;
    if (differs) this.#counts.reproduced++;
  }

  #stand(): void {
    this.isBroken = true;
    this.#count(true);
  }

  /** Its deviations that are like the finding, whatever the guarantees allow. */
  #findingsOf({ history }: Run): Finding[] {
    const { kind, findings } = this.#sighting;
    const isLike = (each: Finding): boolean =>
      kind === 'stuck'
        ? each.kind === 'lost'
        : findings.some(isAlike(each)) ||
          findings.some(({ effect, isAnonymous }) => isAnonymous && effect === each.effect && each.kind === 'lost');
    return deviationsOf(history, promisesOf(this.#search.rig)).filter(isLike);
  }

  async #examplesOf({ batch, settled }: Run): Promise<Example[]> {
    return this.#isStall ? [] : examplesIn(this.#search.rig, batch, settled.readings);
  }

  async #hasDecision(control: Run): Promise<boolean> {
    const isRejected = this.isRejected && isNewlyRejected(this.#search.rig, control.batch[0]!);
    return isRejected || (await this.#examplesOf(control)).length > 0;
  }

  async #differs(control: Run): Promise<boolean> {
    const { batch, settled } = control;
    if (settled.stuck.length > 0 || batch.some(({ isAcknowledged }) => !isAcknowledged)) return true;
    if (this.#isStall) return false;
    const isDeadLetter = this.#sighting.kind === 'stuck' && batch.some(({ deadLetter }) => deadLetter !== undefined);
    return isDeadLetter || this.#findingsOf(control).length > 0 || (await this.#examplesOf(control)).length > 0;
  }

  /** Its requests show a bug that needs no fault: an update before its row, a lost update, or a reused key. */
  #showsBug({ batch, history }: Run): boolean {
    const { findings } = this.#sighting;
    return (
      batch.some((each) => this.#search.rig.conversation.earlyUpdates.has(each)) ||
      findings.some(({ effect, isAnonymous }) => isAnonymous && hasLostUpdate(history, effect!)) ||
      eventsOf(history, 'key-reused').length > 0
    );
  }

  /** Two identical entries for one message are never a business rule. */
  #isExcusable(finding: Finding, control: Run): boolean {
    if (this.#showsBug(control)) return false;
    const [sighting] = sightingsFrom([finding], control.history);
    return (
      isAbsence(sighting!) || finding.isAnonymous === true || this.#isMarked || isDoubtful(this.#search, sighting!)
    );
  }

  /** The service differs from the reference without a fault, also after a restart. */
  async #explain(control: Run): Promise<void> {
    if (this.#showsBug(control)) return this.#stand();
    const search = this.#search;
    const [message] = control.batch;
    const examples = await this.#examplesOf(control);
    if (this.#isStall || isLeftBroken(search, control, await this.#hasDecision(control))) return this.#stand();
    const hasFault = !isFaultless(this.#run.fault);
    const switchAtMs = hasFault ? switchReadIn(search, this.#run, control) : undefined;
    const isSwitched = switchAtMs !== undefined;
    if (isSwitched && examples.length === 0 && stopsAt(control, switchAtMs)) return this.#stand();
    if (isSwitched || (hasFault && examples.some(isFailure)))
      search.profile.gap ??= onsetText(this.#run, effectsOf(this.#sighting));
    else await this.#learn(examples, 'control');
    const isGone = message!.deadLetter !== undefined || isRefused(search, message!);
    const effects = isGone
      ? finalReadOf(control.history).effects.map(({ name }) => name)
      : (search.profile.ledger.entries.get(message!.id)?.effects ?? []);
    const findings = this.#findingsOf(control).filter((each) => this.#isExcusable(each, control));
    if (effects.length + findings.length === 0) return this.#stand();
    this.#withdraw([...findings, ...effects.map((effect) => ({ effect }))]);
  }

  async #learn(examples: readonly Example[], origin: Origin): Promise<void> {
    if (await learnOutcomes(this.#search.rig, examples, origin)) throw new StaleReferenceError();
  }

  #withdraw(findings: readonly Pick<Finding, 'effect'>[]): void {
    if (withdraw(this.#search, findings, this.#run)) throw new StaleReferenceError();
  }
}

/**
 * A warning is not repeated, so it gets a control only if a business rule may explain it.
 * @throws StaleReferenceError
 */
export async function controlWarning(search: Search, run: Run, warning: Sighting): Promise<void> {
  if (search.rig.settings.isBrief) return;
  const control = new Control(search, run, warning);
  await control.inspect();
  if (control.isDecided) await control.once();
}
