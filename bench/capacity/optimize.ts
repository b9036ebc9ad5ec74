/** Runs `--optimize`, and explains why it finds nothing. */

import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { changeText } from './advice.ts';
import { hardwareOf } from './input/hardware.ts';
import type { QuestionFlags } from './input/question.ts';
import { flagOf } from './input/topic-fields.ts';
import { proposalFor, SAME_COST } from './model/advice.ts';
import { type Optimized, optimizeDesigns } from './model/alternatives.ts';
import { tieredQuestions } from './model/in-place.ts';
import { type Configuration, optimize, type SearchSpace } from './model/optimize.ts';
import type { Question } from './model/question.ts';
import { remedyText } from './output/order.ts';
import { dollars } from './output/text.ts';
import { designViolations, violationsOf } from './providers/limits.ts';
import { machinesText } from './providers/order.ts';
import { providerOfHardware } from './providers/providers.ts';

/** The flags that take a choice away from the optimizer. */
const FIXED = ['brokers', 'instance', 'diskSize', 'diskThroughput', 'partitions'] as const;
type Fixed = (typeof FIXED)[number];

/** @throws UsageError if the provider sells no such cluster. */
export function optimizedOf(flags: QuestionFlags, question: Question, space: SearchSpace): Optimized {
  const fixed = ['provider', 'instance', 'instances', 'brokers', 'diskSize', 'diskThroughput', 'brokerPrice'] as const;
  const isOpen = [...fixed, 'targetUtilization' as const].every((name) => flags[name] === undefined);
  const optimized = optimizeDesigns(question, space, isOpen);
  if (optimized !== null) return optimized;
  if (space.types.every(({ dollarsPerHour }) => dollarsPerHour === null))
    throw new UsageError('--optimize needs prices. Leave out --cores, --memory and --network, or give --broker-price');
  const broken = [...designViolations(question), ...violationsOf(question, space.brokers ?? question.zones)];
  if (broken[0] === undefined) throw new UsageError(`--optimize: ${blockedText(flags, question, space)}`);
  throw new UsageError(`--optimize: ${broken[0].message.en} ${remedyText(question, [broken[0]]).en}`);
}

/** For a load that no cluster within the provider's limits carries, names the local retention with which one does. */
export function tieringNotes(question: Question, space: SearchSpace): Bilingual[] {
  for (const { hours, question: tiered } of tieredQuestions(question)) {
    const proposal = proposalFor(tiered, space);
    if (proposal !== null) return [changeText(`--local-retention ${hours}h`, proposal, question)];
  }
  return [];
}

/** Returns the cheapest cluster without these flags, if there is one. */
function offersWithout(freed: readonly Fixed[], flags: QuestionFlags, question: Question, { brokers }: SearchSpace) {
  const kept = Object.fromEntries(Object.entries(flags).filter(([name]) => !freed.includes(name as Fixed)));
  const { provider } = question.hardware;
  const { space } = hardwareOf({ ...kept, ...(provider !== undefined && { provider }) });
  const topics = freed.includes('partitions')
    ? question.topics.map((each) => (each.retentionBytes === undefined ? { ...each, partitions: undefined } : each))
    : question.topics;
  return optimize({ ...question, topics }, { ...space, brokers: freed.includes('brokers') ? undefined : brokers })
    .slice(0, 1)
    .map((offer) => ({ ...offer, freed }));
}

/** Names the fewest flags to leave out, more of them if that costs less, and tiered storage. The cheapest is first. */
function blockedText(flags: QuestionFlags, question: Question, space: SearchSpace): string {
  const given = FIXED.filter((name) => flags[name] !== undefined);
  const subsets = given.reduce<Fixed[][]>((all, name) => all.flatMap((each) => [each, [...each, name]]), [[]]);
  const all = subsets
    .slice(1)
    .flatMap((freed) => offersWithout(freed, flags, question, space))
    .sort((a, b) => a.freed.length - b.freed.length || a.dollarsPerMonth - b.dollarsPerMonth);
  if (all.length > 0) {
    const lowest = Math.min(...all.map((each) => each.dollarsPerMonth));
    const cheapest = all.find((each) => each.dollarsPerMonth <= lowest * (1 + SAME_COST));
    const offers = all.filter((each) => each === cheapest || each.freed.length === all[0]!.freed.length);
    const blocking = given.filter((name) => offers.some(({ freed }) => freed.includes(name)));
    const tiered = tieredQuestions(question).flatMap((each) =>
      optimize(each.question, space).map((offer) => ({ ...offer, how: `With --local-retention ${each.hours}h` })),
    );
    const wayText = ({ how, hardware, brokers, dollarsPerMonth }: Configuration & { how: string }): string =>
      `${how}: ${machinesText({ ...question, hardware }, brokers)}, for ${dollars(dollarsPerMonth)} per month`;
    const ways = [
      ...offers.map((each) => ({ ...each, how: `Without ${each.freed.map(flagOf).join(' and ')}` })),
      ...tiered.slice(0, 1),
    ].sort((a, b) => a.dollarsPerMonth - b.dollarsPerMonth);
    const values = blocking.map((name) => `${flagOf(name)} ${flags[name]}`).join(' and ');
    return [`no cluster with ${values} carries this load`, ...ways.map(wayText)].join('. ');
  }
  const quota = providerOfHardware(question.hardware)?.brokerQuota ?? Infinity;
  const within = quota < Infinity ? ` within the quota of ${quota} brokers` : '';
  const partitions = question.topics.some((each) => each.partitions !== undefined) ? 'more partitions, ' : '';
  return `no cluster${within} carries this load. Try ${partitions}--local-retention or another --provider`;
}
