/**
 * Gives messages one at a time, which is the reference, and then in bursts. Chooses the samples to learn from.
 *
 * Invariant: a burst is learned from only if it agrees with the reference, or if a note says why there is no reference.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { FULL_SIZE, type Search } from '../faults/profile.ts';
import type { Message } from '../rig/messages.ts';
import { changedBetween } from '../stores/collection.ts';
import { TIMER_MS } from '../timing.ts';
import { giveStepByStep } from './control.ts';
import { differencesOf } from './differences.ts';
import { FirstMessage } from './first-message.ts';
import { awaitRecords } from './main-path.ts';
import { stepsOf } from './relearn.ts';
import type { Sample, Sampler } from './sampler.ts';

const BURST_SIZES = [4, 7];
const REPEATED_RECORDS = 5;

/** The first of the `samples` is a warm-up. `deviant` are the bursts that ended differently from them. */
type Samples = { readonly samples: readonly Sample[]; readonly deviant?: readonly Sample[] };

/** `singles` is empty if the service did not finish single messages in time. */
type Round = { readonly warmUp: Sample; readonly singles: readonly Sample[]; readonly bursts: readonly Sample[] };

/** @param first It has been given. */
export async function takeSamples(search: Search, sampler: Sampler, first: Message): Promise<Samples> {
  const { rig, profile } = search;
  const watch = new FirstMessage(search, first, () => sampler);
  let round = await watch.during(async () => takeRound(search, sampler, await takeFirst(search, sampler, watch)));
  if (round.bursts.length === 0 || sampler.hasGivenUp) return { samples: samplesOf(round) };
  round = (await takeLateWork(search, sampler, round)) ?? round;
  const { singles, bursts } = round;
  const fromBatches = (why: string, samples: readonly Sample[]): Samples => {
    profile.notes.push(`A comparison with one message at a time: ${why}, so mqlab learned the effects from batches.`);
    return { samples };
  };
  if (singles.length === 0) return fromBatches('the service did not finish a single message in 6 s', samplesOf(round));
  // The steps of the very first sequence came together.
  const reference: Sample[] = [{ ...round.warmUp, subjects: [] }, ...singles];
  let differences = await differencesOf(rig, reference, bursts);
  const isRace = (): boolean => differences.some(({ isBatching }) => !isBatching);
  profile.hasReference = differences.length === 0;
  if (isRace()) {
    // The outcome may depend on the record or on chance. As many single messages would then differ too.
    rig.conversation.messages.rewindTo(bursts[0]!.subjects[0]!.id);
    for (const _ of subjectsOf(bursts)) if (!sampler.hasGivenUp) reference.push(await takeSingle(search, sampler));
    differences = await differencesOf(rig, reference, bursts);
    profile.hasReference = isRace();
  }
  if (isRace()) return { samples: reference, deviant: bursts };
  if (differences.length === 0) return { samples: samplesOf(round) };
  for (const { name } of differences) rig.accounts.perBatch.add(name);
  // A column may be the same in every burst. Only the single messages then show that it varies.
  const varies = differences.every(({ isColumn }) => isColumn) && rig.settings.sequence === undefined;
  const samples = varies ? samplesOf(round) : [reference[0]!, ...bursts];
  return fromBatches(`${differences[0]!.name} depends on the batch`, samples);
}

async function takeFirst({ feed }: Search, sampler: Sampler, watch: FirstMessage): Promise<Sample> {
  const sampling = { isFirst: true, isAlone: true };
  const first = await sampler.take([watch.message], { ...sampling, isCutShort: () => watch.isInDoubt });
  if (!watch.isInDoubt) return first;
  const second = feed.createIn(feed.sent.length % feed.source.lanes);
  feed.give([second]);
  return joined([first, await sampler.take([watch.message, second], sampling)]);
}

async function takeRound(search: Search, sampler: Sampler, first: Sample): Promise<Round> {
  const { rig, feed } = search;
  const size = feed.source.isLog ? FULL_SIZE : FULL_SIZE / 2;
  const taken = [first];
  const isPrompt = ({ workMs, subjects: [message] }: Sample, at: number): boolean =>
    workMs === undefined
      ? rig.conversation.isCommitted(message!) &&
        (at > 0 || first.subjects.length > 1 || rig.settings.input !== undefined)
      : (at === 0 || workMs < TIMER_MS) && (feed.source.isLog || message!.outputAtMs !== null);
  const keepsUp = (): boolean => !sampler.hasGivenUp && !rig.settings.hasLateWork && taken.every(isPrompt);
  for (let count = 2; count <= size && keepsUp(); count++)
    taken.push(await takeSingle(search, sampler, count > size / 3 && count < size));
  // The first message of each partition may create shared rows.
  const singles = keepsUp() ? taken.splice(size / 3) : [];
  const given = subjectsOf([...taken, ...singles]);
  if (singles.length === 0 && given.length <= size) {
    const rest = await giveBurst(search, size - given.length);
    taken.push(await sampler.take([...given, ...rest], { isFirst: true }));
  }
  const isFailing = subjectsOf([...taken, ...singles]).every(({ deadLetter }) => deadLetter) || sampler.isBroken;
  return {
    warmUp: joined(taken),
    singles: isFailing ? [] : singles,
    bursts: isFailing ? [] : await takeBursts(search, sampler),
  };
}

function samplesOf({ warmUp, singles, bursts }: Round): Sample[] {
  return [warmUp, ...(singles.length > 0 ? [joined(singles)] : []), ...bursts];
}

function joined(samples: readonly Sample[]): Sample {
  const { before, anonymousBefore } = samples[0]!;
  return { ...samples.at(-1)!, before, anonymousBefore, subjects: [...new Set(subjectsOf(samples))] };
}

export function subjectsOf(samples: readonly Sample[]): Message[] {
  return samples.flatMap(({ subjects }) => subjects);
}

/** The last message of a sample gets the longer wait of a batch. */
async function takeSingle(search: Search, sampler: Sampler, isAlone = true): Promise<Sample> {
  const { feed } = search;
  const message = feed.createIn(feed.sent.length % feed.source.lanes);
  await giveStepByStep(search, message);
  return sampler.take([message], { isAlone });
}

async function giveBurst(search: Search, length: number): Promise<Message[]> {
  const { feed } = search;
  const subjects = Array.from({ length }, (_, at) => feed.createIn(at < 3 ? 0 : at % feed.source.lanes));
  feed.give(subjects);
  await awaitRecords(search);
  return subjects;
}

async function takeBursts(search: Search, sampler: Sampler): Promise<Sample[]> {
  const { rig } = search;
  const bursts: Sample[] = [];
  for (const size of BURST_SIZES) bursts.push(await sampler.take(await giveBurst(search, size)));
  const hasChanged = ({ before, after }: Sample): boolean => changedBetween(before, after).length > 0;
  if (rig.settings.input === undefined || !hasChanged(bursts.at(-1)!)) return bursts;
  // While all customers differ, an upsert looks like an insert.
  rig.conversation.messages.rewind(REPEATED_RECORDS);
  const repeated = await sampler.take(await giveBurst(search, REPEATED_RECORDS));
  // Otherwise the service deduplicates on another field than the id.
  return hasChanged(repeated) ? [...bursts, repeated] : bursts;
}

/** Takes new samples if the service resumes its work on finished messages, or has done so in an earlier search. */
async function takeLateWork(search: Search, sampler: Sampler, round: Round): Promise<Round | undefined> {
  const { rig, profile } = search;
  const stepsIn = (messages: readonly Message[]): string[] => messages.flatMap((each) => stepsOf(each, rig));
  const all = subjectsOf(samplesOf(round));
  const known = stepsIn(all).length;
  if (!(await sampler.awaitFirstPoll())) {
    if (!rig.settings.hasLateWork) return undefined;
    await rig.until(() => stepsIn(all).length > known, rig.settings.lateTimeoutMs);
  }
  profile.hasLateWork = true;
  await sampler.take(all, { isFirst: true });
  // A heartbeat that follows a single message looks like one of its steps.
  const together = round.singles.length > 0 ? subjectsOf(round.bursts) : all;
  const steps = groupBy(stepsIn(together.slice(0, FULL_SIZE)), String);
  sampler.lateSteps = [...steps.keys()].filter((step) => steps.get(step)!.length >= FULL_SIZE / 2);
  // A relay that begins late does the work for several batches at once, so they count as the first one.
  const again = await takeRound(search, sampler, joined([round.warmUp, await sampler.take(all)]));
  profile.relay.delayMs = Math.max(0, ...again.bursts.map(({ workMs = 0 }) => workMs));
  profile.lossGraceMs = Math.max(profile.lossGraceMs, profile.relay.delayMs + TIMER_MS);
  profile.stuckMs = 2 * profile.lossGraceMs;
  return again;
}
