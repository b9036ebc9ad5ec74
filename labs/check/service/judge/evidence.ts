/**
 * Follows every deviation from exactly once through the runs of a search, and keeps the runs that show them. A saved
 * history can therefore be judged with other guarantees, although it has only some of the runs.
 *
 * Invariants:
 * - `deviations` covers every run that was added, also those that are no longer kept.
 * - A run never waits for an effect that may be lost or is set aside. Its loss is sure only if a later run, after the
 *   time that a live check would have waited, still lacks it.
 */
import type { ViolationKind } from '../kinds.ts';
import { type Acceptance, hasEffects, isAccepted } from './accepted.ts';
import type { LateWait } from './context.ts';
import { concluded, effectFindingsIn, isAlike, readingsIn } from './deviations.ts';
import { type EffectReading, eventsOf, finalReadOf, type History, type Read, scenarioOf } from './history.ts';
import { isAbsence, isMinor, type Sighting, sightingsFrom, sightingsIn, weigh } from './sightings.ts';
import { tallyOf } from './tally.ts';
import type { Finding } from './verdict.ts';

/** For the runs that the report does not show. */
export const OTHER_CHARACTERS_MAX = 2_000_000;

export interface Deviation {
  readonly kind: ViolationKind;
  readonly effect: string;
  /** Why it may not count where a guarantee forbids it. A `copy` is a message that mqlab put into the broker twice. */
  readonly excuse?: 'accepted' | 'warning' | 'copy';
}

/** A live check would have gathered more evidence for one that is not sure. */
type Shown = Deviation & { readonly ids: readonly string[]; readonly isSure: boolean };

export interface KeptRun {
  /** Those that no earlier run shows. */
  readonly deviations?: readonly Shown[];
  readonly events: History;
}

interface Followed {
  readonly deviation: Deviation;
  ids: readonly string[];
  isDoubtful: boolean;
  /** For an effect that may still come: when it can no longer be late. */
  dueAtMs: number | undefined;
  readonly isFaultless: boolean;
}

export class Evidence {
  /** The effects whose order a run has shown. */
  readonly ordered = new Set<string>();
  readonly #limits: LateWait['limits'];
  readonly #followed: Followed[] = [];
  #runs: { readonly events: History; readonly own: readonly Followed[] }[] = [];

  constructor(limits: LateWait['limits']) {
    this.#limits = limits;
  }

  get deviations(): Deviation[] {
    return distinct(this.#followed.filter(isStanding).map(({ deviation }) => deviation));
  }

  get runs(): KeptRun[] {
    return this.#runs.map(({ events, own }) => ({ ...(own.some(isStanding) && { deviations: shown(own) }), events }));
  }

  /**
   * Adds the next run. One with a warning is not kept, because the report shows it.
   *
   * @param isInDoubt Whether the finding may only mean that a wrong expectation was learned.
   */
  add(history: History, isInDoubt?: (finding: Finding) => boolean): void {
    const { isSequence } = scenarioOf(history).promises;
    for (const each of finalReadOf(history).effects) if (showsOrder(each, isSequence)) this.ordered.add(each.name);
    const sightings = sightingsIn(history);
    const own = this.#follow(history, sightings, isInDoubt);
    if (weigh(sightings).warning !== undefined) return;
    const named = [...sightings.flatMap((each) => each.findings), ...own].flatMap(({ ids }) => ids);
    this.#runs.push({ events: trimmed(history, named), own });
    const kept = new Set(bounded(this.runs).map(({ events }) => events));
    this.#runs = this.#runs.filter(({ events }) => kept.has(events));
  }

  /** Returns the deviations of the next run, and does not keep it. */
  follow(history: History): Shown[] {
    return shown(this.#follow(history, sightingsIn(history)));
  }

  #follow(history: History, sightings: readonly Sighting[], isInDoubt?: (finding: Finding) => boolean): Followed[] {
    const last = eventsOf(history, 'read').at(-1)!;
    const whole = concluded(history);
    const [findings, judged] = [effectFindingsIn(whole), effectFindingsIn(history)];
    const { isHeld } = tallyOf(eventsOf(whole, 'read').at(-1)!);
    this.#revisit(last, readingsIn(history), findings);
    const own = findings.flatMap((finding): Followed[] => {
      const { kind, effect, isAnonymous = false } = finding;
      const [sighting] = sightingsFrom([finding], history);
      const isAwaited = last.effects.some(({ name, guarantee }) => name === effect && guarantee !== 'at-most-once');
      // The search itself waits for these, and judges them.
      const all = isAwaited && isAbsence(sighting!) ? (judged.find(isAlike(finding))?.ids ?? []) : finding.ids;
      const earlier = this.#followed.filter(({ deviation }) => deviation.effect === effect);
      const known = new Set(earlier.flatMap((each) => (each.deviation.kind === kind ? each.ids : [])));
      const ids = all.filter((id) => !known.has(id));
      if (ids.length === 0 && finding.ids.length > 0) return [];
      const mayCome = !isAwaited && isAbsence(sighting!);
      const mayBeHeld = last.messages.some((each) => ids.includes(each.id) && isHeld(each));
      const isTolerated = !weigh([...sightings, sighting!]).failures.includes(sighting!);
      const excuse = excuseOf({ ...finding, ids }, history, isTolerated);
      // In a sum that is not waited for, a late amount looks like a loss and then like a duplicate.
      const isLagging = isAnonymous && !isAwaited && earlier.some((each) => each.deviation.kind !== kind);
      if (isLagging) for (const each of earlier) each.isDoubtful ||= each.deviation.kind === 'lost';
      const isFaultless = scenarioOf(history).promises.isBaseline === true;
      const isUnsteady = isAnonymous && !isAwaited && (isFaultless || earlier.some((each) => each.isFaultless));
      // After a sighting, the search starts its sums again, and would miss an amount that comes late.
      const isInterrupted = isAnonymous && mayCome && sightings.length > 0;
      return [
        {
          ...{ deviation: { kind, effect, ...(excuse && { excuse }) }, ids, isFaultless },
          isDoubtful: isLagging || isUnsteady || isInterrupted || ids.length === 0 || isInDoubt?.(finding) === true,
          dueAtMs: mayCome ? last.atMs + this.#limits[mayBeHeld ? 'lateMs' : 'graceMs'] : undefined,
        },
      ];
    });
    this.#followed.push(...own);
    return own;
  }

  /** A later read refutes a loss, or shows that it lasts. */
  #revisit({ messages, atMs }: Read, readings: readonly EffectReading[], findings: readonly Finding[]): void {
    const listed = new Map(messages.map((each) => [each.id, each]));
    for (const each of this.#followed) {
      const reading = readings.find(({ name }) => name === each.deviation.effect);
      if (reading === undefined || (each.deviation.kind !== 'lost' && each.dueAtMs === undefined)) continue;
      const lacking = new Set(findings.filter(isAlike(each.deviation)).flatMap(({ ids }) => ids));
      const isRead = (id: string): boolean =>
        listed.has(id) && (reading.kind !== 'total' || Object.hasOwn(reading.amounts, id));
      each.ids = each.ids.filter((id) => lacking.has(id) || !isRead(id));
      if (atMs >= each.dueAtMs! && each.ids.every((id) => listed.get(id)?.isInputCommitted)) each.dueAtMs = undefined;
    }
  }
}

/** Whether a reading shows an order. A sum has none, and a single value only as the end of a sequence. */
function showsOrder(effect: EffectReading, isSequence = false): boolean {
  if (effect.kind !== 'keyed') return effect.kind === 'value' && isSequence;
  return Object.values(effect.byId).some((each) => each?.position !== undefined);
}

function isStanding({ ids, deviation }: Followed): boolean {
  return ids.length > 0 || deviation.kind === 'duplicated';
}

function shown(all: readonly Followed[]): Shown[] {
  return all
    .filter(isStanding)
    .map(({ deviation, ids, isDoubtful, dueAtMs }) => ({ ...deviation, ids, isSure: !isDoubtful && !dueAtMs }));
}

function excuseOf(finding: Finding, history: History, isTolerated: boolean): Deviation['excuse'] {
  if (isAccepted(finding, acceptedIn(history))) return 'accepted';
  if (isTolerated) return 'warning';
  return isOfCopies(finding, history) ? 'copy' : undefined;
}

/** What the user has accepted. A search that continues after a violation also accepts the further ones. */
export function acceptedIn(history: History): Acceptance[] {
  const { accepted = [] } = scenarioOf(history).promises;
  return accepted.filter((each) => hasEffects(each) || !(each.kind === 'lost' || isMinor(each.kind as ViolationKind)));
}

export function isOfCopies({ kind, ids, isAnonymous }: Finding, history: History): boolean {
  const copies = eventsOf(history, 'stored').flatMap(({ isCopy, records }) => (isCopy ? records : []));
  const isCopied = (id: string): boolean => copies.some((each) => each.id === id);
  return kind === 'duplicated' && (isAnonymous ? ids.some(isCopied) : ids.every(isCopied));
}

function keyOf({ kind, effect, excuse }: Deviation): string {
  return `${kind} ${excuse} ${effect}`;
}

export function distinct<T extends Deviation>(deviations: readonly T[]): T[] {
  return [...new Map(deviations.map((each) => [keyOf(each), each])).values()];
}

const sizes = new WeakMap<History, number>();

/**
 * Drops the oldest runs until the rest fit, first those without a deviation. It never drops the first run with each
 * sort of deviation, or the only run.
 */
export function bounded(runs: readonly KeptRun[]): KeptRun[] {
  const seen = new Set<string>();
  const ranked = runs.map((run) => {
    const { events, deviations = [] } = run;
    const known = seen.size;
    for (const each of deviations) seen.add(`${each.isSure} ${keyOf(each)}`);
    const size = sizes.get(events) ?? sizes.set(events, JSON.stringify(events).length).get(events)!;
    const worth = size > OTHER_CHARACTERS_MAX ? 0 : deviations.length === 0 ? 1 : 2;
    return { run, size, worth, isFirst: seen.size > known };
  });
  const kept = new Set(runs);
  let total = ranked.reduce((sum, { size }) => sum + size, 0);
  for (const { run, size } of ranked.filter(({ isFirst }) => !isFirst).sort((a, b) => a.worth - b.worth)) {
    if (total <= OTHER_CHARACTERS_MAX || kept.size === 1) break;
    kept.delete(run);
    total -= size;
  }
  return [...kept];
}

/** Leaves out the messages of earlier runs that play no part in this one. */
export function trimmed(history: History, ids: readonly string[]): History {
  const named = new Set([...ids, ...eventsOf(history, 'read').flatMap(({ wait }) => wait?.ids ?? [])]);
  return history.map((event) => {
    if (event.type !== 'read') return event;
    const sums = readingsIn([event]).filter((each) => each.kind === 'total');
    const messages = event.messages.filter(
      ({ id, isEarlier }) => !isEarlier || named.has(id) || sums.some(({ amounts }) => Object.hasOwn(amounts, id)),
    );
    const cut = (each: EffectReading): EffectReading =>
      each.kind === 'total'
        ? each
        : {
            ...each,
            byId: Object.fromEntries(messages.flatMap(({ id }) => (each.byId[id] ? [[id, each.byId[id]]] : []))),
          };
    const { effects, setAside } = event;
    return { ...event, messages, effects: effects.map(cut), ...(setAside && { setAside: setAside.map(cut) }) };
  });
}
