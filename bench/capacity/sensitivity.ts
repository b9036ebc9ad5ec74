/**
 * Finds the assumed input that moves a plan most, by planning again at both ends of each plausible range.
 *
 * Invariant: the results are those of the whole workload. A sample of a large workload only ranks the inputs.
 */

import { sum } from '@mqlab/core/support/lists.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Load } from './input/load.ts';
import type { QuestionFlags } from './input/question.ts';
import { type Range, rangesOf } from './input/ranges.ts';
import { flagOf } from './input/topic-fields.ts';
import { proposalFor, SAME_COST } from './model/advice.ts';
import { searchSpacesOf } from './model/alternatives.ts';
import { type Distribution, firstOverloaded } from './model/balance/fullest.ts';
import type { SearchSpace } from './model/optimize.ts';
import { type Question, scaled, type TopicLoad } from './model/question.ts';
import { headroomOf } from './model/size-cluster.ts';
import { firstUnmet } from './model/topic-constraints.ts';
import { isMisplaced } from './output/balance.ts';
import { carriesLoad, isSold } from './output/order.ts';
import { lacksPartitions } from './output/partitions.ts';
import { violationsOf } from './providers/limits.ts';
import type { Answer, RangeEnd, Sensitivity } from './result.ts';

interface Variant {
  readonly question: Question;
  readonly space: SearchSpace;
  readonly distribution: Distribution | null;
}

/** Returns what the command would plan for these topics with further flags. */
export type VariantOf = (change: QuestionFlags, topics: readonly TopicLoad[]) => Variant;

/** The index of a topic, and the number of topics that it stands for. */
type Sample = readonly (readonly [at: number, copies: number])[];

/** A smaller workload is not sampled. */
const SAMPLED_TOPICS_MIN = 60;
/** Divided by the topics, this is the number of inputs to plan for the whole workload. */
const REPLANNED_TOPICS_MAX = 1000;
const HEADROOM_PRECISION = 1e-3;

/** Groups the topics by rate, and takes a typical one of each group. The busiest topics have the smallest groups. */
function sampleOf(topics: readonly TopicLoad[]): Sample {
  const order = [...topics.keys()].sort((a, b) => topics[b]!.bytesPerSecond - topics[a]!.bytesPerSecond);
  const sample: Sample[number][] = [];
  for (let size = 1; order.length > 0; size = Math.min(size * 1.2, topics.length / 16)) {
    const group = order.splice(0, Math.floor(size));
    const mean = sum(group, (at) => topics[at]!.bytesPerSecond) / group.length;
    sample.push([group.find((at) => topics[at]!.bytesPerSecond <= mean) ?? group[0]!, group.length]);
  }
  return sample;
}

/** Returns null if there is no such cluster, or if the provider does not sell it. */
function resultOf(answer: Answer, { question, space, distribution }: Variant): Omit<RangeEnd, 'flags'> | null {
  const { mode, plan, isOptimized } = answer;
  const isOffered = (asked: Question, brokers: number): boolean =>
    answer.balance !== null || violationsOf(asked, brokers).every(({ isQuota }) => isQuota);
  if (mode === 'size' || isOptimized || !(carriesLoad(answer) || isMisplaced(answer))) {
    for (const within of isOptimized ? searchSpacesOf(space) : [null]) {
      const found = proposalFor(question, within);
      if (found === null) continue;
      const { brokers, dollarsPerMonth } = found;
      return isOffered(found.question, brokers)
        ? { brokers, dollarsPerMonth, bytesPerSecond: null, headroom: null }
        : null;
    }
    return null;
  }
  const headroom = headroomOf((factor) => {
    const grown = scaled(question, factor);
    return (
      firstUnmet(grown, plan.brokers) ?? (distribution === null ? undefined : firstOverloaded(grown, distribution))
    );
  }, HEADROOM_PRECISION);
  if (headroom === null || !isOffered(question, plan.brokers)) return null;
  const bytesPerSecond = headroom.factor * sum(question.topics, (each) => each.bytesPerSecond);
  return {
    brokers: plan.brokers,
    dollarsPerMonth: null,
    bytesPerSecond,
    headroom: mode === 'maximum' ? null : headroom.factor,
  };
}

function ratioOf({ ends }: Sensitivity, of: (end: RangeEnd) => number | null): number {
  const [a, b] = ends.map(of);
  return a && b ? Math.max(a / b, b / a) : 1;
}

const brokersRatio = (each: Sensitivity): number => ratioOf(each, (end) => end.brokers);
const otherRatio = (each: Sensitivity): number =>
  ratioOf(each, (end) => end.headroom ?? end.bytesPerSecond ?? end.dollarsPerMonth);

const byEffect = (a: Sensitivity, b: Sensitivity): number =>
  brokersRatio(b) - brokersRatio(a) || otherRatio(b) - otherRatio(a);

function moves(each: Sensitivity | null): each is Sensitivity {
  return each !== null && (brokersRatio(each) > 1 || otherRatio(each) > 1 + SAME_COST);
}

function wordsOf(change: QuestionFlags): string[] {
  return Object.entries(change).flatMap(([field, value]) =>
    value === true ? [flagOf(field)] : [flagOf(field), String(value)],
  );
}

/** Returns null if no assumed input moves the plan, or if the plan must change anyway. */
export function sensitivityOf(
  answer: Answer,
  flags: QuestionFlags,
  load: Load,
  variantOf: VariantOf,
): Sensitivity | null {
  if (!isSold(answer) || lacksPartitions(answer)) return null;
  const all: Sample = load.topics.map((_, at) => [at, 1]);
  const sample = all.length < SAMPLED_TOPICS_MIN ? all : sampleOf(load.topics);
  const replanned = ({ name, ends: changes, isAssumedBy }: Range, among: Sample): Sensitivity | null => {
    const isVaried = (at: number): boolean => isAssumedBy?.(load.textsOf(at)) === true;
    if (isAssumedBy !== undefined && !among.some(([at]) => isVaried(at))) return null;
    try {
      const [first, second] = changes.map((change) => {
        const topics = among.map(([at, copies]) => {
          const topic = isVaried(at) ? load.topicWith(at, change) : load.topics[at]!;
          return copies === 1 ? topic : { ...topic, copies };
        });
        const variant = variantOf(change, topics);
        const result = resultOf(answer, among === all ? variant : { ...variant, distribution: null });
        return result && { flags: wordsOf(change), ...result };
      });
      return first && second ? { input: name, flag: second.flags[0]!, ends: [first, second] } : null;
    } catch (error) {
      // An end can contradict what the user gave, as a retention below the local retention does.
      if (error instanceof UsageError || error instanceof RangeError) return null;
      throw error;
    }
  };
  const ranked = rangesOf(flags, answer)
    .filter(({ ends }) => !Object.keys(ends[1]).some((field) => load.measured?.includes(field)))
    .flatMap((range) => [replanned(range, sample)].filter(moves).map((found) => ({ range, found })))
    .sort((a, b) => byEffect(a.found, b.found));
  if (sample === all) return ranked[0]?.found ?? null;
  const tries = Math.ceil(REPLANNED_TOPICS_MAX / all.length);
  const bestOf = (some: typeof ranked): Sensitivity | undefined =>
    some
      .map(({ range }) => replanned(range, all))
      .filter(moves)
      .sort(byEffect)[0];
  return bestOf(ranked.slice(0, tries)) ?? bestOf(ranked.slice(tries, tries + 1)) ?? null;
}
