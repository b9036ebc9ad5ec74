/** Chooses the sentences about the remedies and the rehearsal. The terminal and the report lay them out. */

import { largest } from '@mqlab/core/support/lists.ts';
import { consumeRateFor } from '../../common/drain-time.ts';
import type { Forecast } from '../forecast.ts';
import { type Advice, type Remedy, threadsToKeepUp } from '../model/advice.ts';
import { compactionRisks } from '../model/compaction.ts';
import { type Consumer, lagOf, produceRateOf, slowestOf, utilizationOf } from '../model/consumer.ts';
import { keylessLagShare, usesTemporaryTopic } from '../model/remedies.ts';
import { omissionsOf } from '../omissions.ts';
import type { Rehearsal } from '../rehearsal/result.ts';
import { startsOf } from '../remedy/actions.ts';
import { procedureOf } from '../remedy/procedure.ts';
import { isKafka } from '../remedy/safeguards.ts';
import { pairsOf } from './commands.ts';
import { type Fact, sentences } from './facts.ts';
import { firstText } from './loss.ts';
import { about } from './quantities.ts';
import type { Words } from './words.en.ts';

/** With less spare capacity, a small error in a rate changes the drain time a lot. */
const SPARE_MIN = 0.1;

const spareOf = (consumers: readonly Consumer[]): number => 1 - utilizationOf(slowestOf(consumers));

export const remedyTitle = (
  { name, size, rateLimit }: Pick<Remedy, 'name' | 'size' | 'rateLimit'>,
  words: Words,
): string => (name === 'wait' && rateLimit !== null ? words.rateLimitOnly : words.remedies[name](size));

export function remedyRows(forecast: Forecast, words: Words): string[][] {
  const { remedies } = forecast.advice!;
  const isPartial = omissionsOf(forecast).length > 0;
  return remedies.map((remedy) => {
    const { name, size, seconds, loss, callsPerSecond, limit } = remedy;
    const { order, duplicates } = procedureOf(forecast, remedy);
    const isCompacted = compactionRisks(forecast.backlog, remedy.readers, 0, 0).length > 0;
    const expired = loss?.records === Infinity ? words.endless : words.estimate(Math.round(loss?.records ?? 0));
    return [
      name === 'consumers' && size === remedies[0]!.size ? words.moreConsumers : remedyTitle(remedy, words),
      words.time(seconds),
      loss === null && isCompacted ? words.compacted : loss === null && isPartial ? '?' : expired,
      about(callsPerSecond),
      words.orders[order],
      words.duplicates[duplicates],
      limit === null ? '' : words.limits[limit],
    ];
  });
}

/** What a remedy needs besides its size, for a reader who does not ask for the steps. */
function conditionsText(forecast: Forecast, remedy: Remedy | null, words: Words): string {
  const { actions } = procedureOf(forecast, remedy);
  const limit = actions.find((action) => action.kind === 'limit-rate');
  const polls = pairsOf(startsOf(actions)[0]?.settings ?? {}).filter((pair) => pair.startsWith('max.poll.'));
  return sentences(
    words,
    limit !== undefined && words.needsRateLimit(limit.callsPerSecond),
    polls.length > 0 && isKafka(forecast) && words.needsPolls(words.list(polls)),
  );
}

function remedyText(forecast: Forecast, remedy: Remedy, words: Words): string {
  const { name, size, seconds, callsPerSecond, diskBytes, consumers } = remedy;
  const { actions, order } = procedureOf(forecast, remedy);
  return sentences(
    words,
    name === 'wait' && startsOf(actions).length > 0
      ? words.sameConsumers
      : words.explained[name](size, order !== 'lost'),
    conditionsText(forecast, remedy, words),
    diskBytes !== null && words.disk(diskBytes, forecast.goal.freeDiskBytes),
    words.takes(seconds, callsPerSecond),
    seconds < Infinity && spareOf(consumers) < SPARE_MIN && words.tight(spareOf(consumers)),
  );
}

/** What the promised order rests on, and what it costs. */
function orderText(forecast: Forecast, { remedies }: Advice, words: Words): string {
  const { backlog, plan, goal } = forecast;
  if (goal.isUnordered) return '';
  const keyless = keylessLagShare(backlog);
  const isUnseen = backlog.partitions.some((each) => each.lag > 0 && each.keyless === undefined);
  const unordered = remedies.find(
    ({ name, seconds }) => name === 'round-robin' && seconds < (plan?.seconds ?? Infinity),
  );
  return sentences(
    words,
    keyless > 0 && (keyless > 1 - 1e-9 ? words.allKeyless : words.partlyKeyless(keyless)),
    isUnseen && procedureOf(forecast, plan).order === 'per-key' && words.keysUnseen,
    remedies.some(({ limit }) => limit === 'key-runs') && words.keyRuns,
    unordered !== undefined && words.ifAnyOrder(unordered.seconds),
  );
}

export function adviceFacts(forecast: Forecast, words: Words): Fact[] {
  const { advice, plan, goal, backlog } = forecast;
  const { labels } = words;
  const first = sentences(words, firstText(forecast, words), plan === null && conditionsText(forecast, null, words));
  const facts: Fact[] = first === '' ? [] : [[labels.first, first]];
  if (advice === null) return facts;
  const { recommended, fastest, deadlineSeconds } = advice;
  const textOf = (remedy: Remedy): string => remedyText(forecast, remedy, words);
  if (goal.chosen !== null && plan !== recommended) facts.push([labels.chosen, textOf(plan!)]);
  if (recommended !== null) facts.push([labels.recommended, textOf(recommended)]);
  else {
    const calls = consumeRateFor(lagOf(backlog.partitions), produceRateOf(backlog.partitions), deadlineSeconds);
    const why = sentences(
      words,
      words.missed(deadlineSeconds, !goal.isUnordered),
      calls > goal.downstreamRate ? words.downstreamNeeded(calls) : words.otherwise,
    );
    facts.push([labels.missed, sentences(words, why, fastest && words.fastest, fastest && textOf(fastest))]);
  }
  const order = orderText(forecast, advice, words);
  if (order !== '') facts.push([words.orderLabel, order]);
  const relapse = plan !== null && usesTemporaryTopic(plan.name) && relapseText(forecast, words);
  return relapse ? [...facts, [labels.afterward, relapse]] : facts;
}

/** A warning if the original consumers cannot keep up after a fan-out. */
export function relapseText({ status, consumersNeeded, backlog }: Forecast, words: Words): string | false {
  const fallsBehind = status === 'never' || consumersNeeded === null;
  return fallsBehind && words.fallsBehindAgain(consumersNeeded ?? threadsToKeepUp(backlog));
}

export function rehearsalFact({ plan }: Forecast, rehearsal: Rehearsal | null, words: Words): Fact {
  if (rehearsal === null) return [words.labels.rehearsal, words.nothingToRehearse];
  const { run, kills, duplicated, deduplicated, failures, keyless, callsPerSecond } = rehearsal;
  return [
    words.labels.rehearsal,
    remedyTitle(plan!, words),
    sentences(
      words,
      failures.length > 0 && words.failed,
      words.rehearsed(rehearsal),
      run.downstreamRate < Infinity && words.calls(callsPerSecond, run.downstreamRate),
    ),
    sentences(
      words,
      words.killed(kills),
      deduplicated > 0 && words.deduplicated(deduplicated),
      duplicated > 0 && words.needsIdempotence,
    ),
    sentences(
      words,
      words.setup(
        run.records,
        run.consumers,
        plan!.consumers.length,
        largest(run.handlerMs, (ms) => ms),
      ),
      run.replay !== null && words.replayed,
      keyless > 0 && words.hadKeyless(keyless),
      run.invalidOffsets.size > 0 && words.hadInvalidOffsets(run.invalidOffsets.size),
      run.procedure.actions.some(({ kind }) => kind === 'restore') && words.expiryUntested,
      Math.abs(run.timeFactor - 1) > 0.01 && words.timeScaled(run.timeFactor),
      run.hasFewerArrivals && words.fewerArrivals,
    ),
  ];
}
