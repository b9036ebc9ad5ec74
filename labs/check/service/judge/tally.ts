/** Says which messages lack an effect in one read. The rig applies the same rules to its live readings. */
import type { MessageState, ReadEvent } from './history.ts';
import { mayBeHeld } from './holding.ts';
import { deviationOf, type Sum } from './total.ts';

/** Sums of decimals are not exact. */
export const TOLERANCE = 1e-6;

type Subject = Pick<MessageState, 'isAcknowledged' | 'isPoison' | 'deadLetter'>;

/** A total lacks something, with or without the messages that may still be held. */
export interface Shortfall {
  readonly withHeld: boolean;
  readonly withoutHeld: boolean;
}

export interface Tally<M> {
  /** How often each effect with ids has the message. Only `isStrict` includes those that may be lost. */
  timesOf(message: M, isStrict: boolean): number[];
  isHeld(message: M): boolean;
  isInTotals(message: M): boolean;
  readonly shortfall?: Shortfall | undefined;
}

export function hasEffect<M>(message: M, tally: Tally<M>): boolean {
  return tally.timesOf(message, true).some((times) => times > 0);
}

export function lacksEffect<M>(message: M, tally: Tally<M>, isStrict = true): boolean {
  return tally.timesOf(message, isStrict).some((times) => times < 1 - TOLERANCE);
}

export function isPartlyApplied<M>(message: M, tally: Tally<M>): boolean {
  return tally.timesOf(message, true).length > 1 && hasEffect(message, tally) && lacksEffect(message, tally);
}

/** Whether an effect is due and missing. A message that was not acknowledged must have all its effects or none. */
export function isMissing<M extends Subject>(message: M, tally: Tally<M>, isStrict = true): boolean {
  if (message.isPoison || message.deadLetter !== undefined) return false;
  if (lacksEffect(message, tally, isStrict)) return message.isAcknowledged || hasEffect(message, tally);
  if (!tally.shortfall?.withHeld || !message.isAcknowledged || !tally.isInTotals(message)) return false;
  return tally.shortfall.withoutHeld || tally.isHeld(message);
}

/** @param counted The messages that may have added to the sums. */
export function shortfallOf<M extends Subject>(
  sums: readonly (Sum & { amountOf(message: M): number })[],
  counted: readonly M[],
  tally: Tally<M>,
): Shortfall {
  const isShort = (isRequired: (message: M) => boolean): boolean =>
    sums.some((sum) => {
      const optional = counted.filter((each) => !isRequired(each)).map(sum.amountOf);
      return deviationOf(sum, counted.filter(isRequired).map(sum.amountOf), optional)?.kind === 'lost';
    });
  const isDue = (each: M): boolean =>
    each.isAcknowledged && !each.isPoison && each.deadLetter === undefined && !lacksEffect(each, tally);
  return { withHeld: isShort(isDue), withoutHeld: isShort((each) => isDue(each) && !tally.isHeld(each)) };
}

/** By name, how much each sum lacks of what all its messages add. */
export function shortfallsOf({ effects }: Pick<ReadEvent, 'effects'>): Map<string, number> {
  return new Map(
    effects.flatMap((sum) => {
      if (sum.kind !== 'total' || sum.guarantee === 'at-most-once') return [];
      const deviation = deviationOf(sum, Object.values(sum.amounts), []);
      return deviation?.kind === 'lost' ? [[sum.name, Math.abs(deviation.expected - sum.actual)] as const] : [];
    }),
  );
}

const tallies = new WeakMap<ReadEvent, Tally<MessageState>>();

export function tallyOf(read: ReadEvent): Tally<MessageState> {
  if (tallies.has(read)) return tallies.get(read)!;
  const { messages, effects, service } = read;
  const byId = effects.filter((each) => each.kind !== 'total');
  const sums = effects
    .filter((each) => each.kind === 'total')
    .filter(({ guarantee }) => guarantee !== 'at-most-once')
    .map((sum) => ({ ...sum, amountOf: ({ id }: MessageState) => sum.amounts[id]! }));
  const habits = { ...service, polled: new Set(service.polled) };
  const tally: Tally<MessageState> = {
    timesOf: ({ id }, isStrict) =>
      byId.filter(({ guarantee }) => isStrict || guarantee !== 'at-most-once').map((each) => each.byId[id]?.times ?? 0),
    isInTotals: ({ id }) => sums.some(({ amounts }) => Object.hasOwn(amounts, id)),
    isHeld(message) {
      const { writes = [] } = message;
      const isInRetryTopic = Boolean(message.isInRetryTopic || message.isRescheduled);
      const evidence = { ...habits, writes, isInRetryTopic, isPartlyApplied: isPartlyApplied(message, tally) };
      return mayBeHeld(evidence, service.routine);
    },
  };
  return tallies
    .set(read, { ...tally, shortfall: shortfallOf(sums, messages.filter(tally.isInTotals), tally) })
    .get(read)!;
}
