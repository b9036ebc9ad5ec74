/**
 * Compares the cheapest configuration with the next ones, and with designs that the user must choose: tiered storage,
 * follower fetching, and the provider's other product.
 */

import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { withTieredStorage } from '../providers/limits.ts';
import { PROVIDERS, providerOfHardware } from '../providers/providers.ts';
import { throughputMax, withVolume } from '../providers/volume.ts';
import type { ConstraintName } from './constraints.ts';
import { type Configuration, optimize, type SearchSpace } from './optimize.ts';
import type { Question } from './question.ts';
import { assessCluster, type ClusterPlan, countBrokers } from './size-cluster.ts';

export type DesignChange = 'tiered-storage' | 'follower-fetching' | 'provider';

export interface Alternative {
  /** Empty if only the machines differ. */
  readonly changes: readonly DesignChange[];
  readonly question: Question;
  readonly plan: ClusterPlan;
}

export interface Optimized {
  readonly cheapest: Configuration;
  /** The next two instance types, the other designs that cost less, and last the cheapest combination of them. */
  readonly alternatives: readonly Alternative[];
}

/** Long enough that consumers read from the brokers after an outage overnight. */
const LOCAL_RETENTION_SECONDS = DAY_SECONDS;
const RUNNERS_UP = 2;
/** A change of design that saves less is not worth a line. */
const SAVING_MIN = 0.01;
const HEADROOM_PRECISION = 1e-3;

type Design = readonly [changes: readonly DesignChange[], question: Question, space: SearchSpace];

function canFetchFromFollower({ fetchFromFollower, zones, prices }: Question): boolean {
  return !fetchFromFollower && zones > 1 && prices.crossZonePerGib > 0;
}

function designsOf(question: Question, space: SearchSpace, isProviderOpen: boolean): Design[] {
  const designs: Design[] = [];
  const topics = withTieredStorage(question.topics, LOCAL_RETENTION_SECONDS, question.hardware);
  const canTier =
    question.hardware.rated === undefined &&
    question.topics.every(({ localRetentionSeconds }) => localRetentionSeconds === undefined) &&
    topics.some((topic, i) => topic !== question.topics[i]);
  if (canTier) designs.push([['tiered-storage'], { ...question, topics }, space]);
  if (canFetchFromFollower(question))
    designs.push([['follower-fetching'], { ...question, fetchFromFollower: true }, space]);
  const other = PROVIDERS.get(providerOfHardware(question.hardware)?.alternative ?? '');
  if (isProviderOpen && other !== undefined) {
    const { prices, targetUtilization = question.targetUtilization } = other;
    designs.push([['provider'], { ...question, prices, targetUtilization }, { types: [...other.instances.values()] }]);
  }
  return designs;
}

function assessed(
  changes: readonly DesignChange[],
  design: Question,
  space: SearchSpace,
  each: Configuration,
): Alternative {
  const asked = { ...design, hardware: each.hardware };
  const plan = assessCluster(asked, each.brokers, HEADROOM_PRECISION);
  const bottleneck = space.brokers === undefined ? bottleneckOf(asked, space, each.brokers) : plan.bottleneck;
  return { changes, question: asked, plan: { ...plan, bottleneck } };
}

function runnersUp(question: Question, space: SearchSpace, others: readonly Configuration[]): Alternative[] {
  return others.slice(0, RUNNERS_UP).map((each) => assessed([], question, space, each));
}

/**
 * Returns null if the provider sells no cluster for this load.
 *
 * @param isProviderOpen Whether the user has fixed nothing that rules out the provider's other product.
 */
export function optimizeDesigns(question: Question, space: SearchSpace, isProviderOpen: boolean): Optimized | null {
  const [cheapest, ...others] = optimize(question, space);
  if (cheapest === undefined) return null;
  const ifCheaper = ([changes, design, within]: Design, than: number) => {
    const [best] = optimize(design, within);
    const saves = best !== undefined && best.dollarsPerMonth < than * (1 - SAVING_MIN);
    return saves ? [{ design, within, alternative: assessed(changes, design, within, best) }] : [];
  };
  const designs = designsOf(question, space, isProviderOpen)
    .flatMap((design) => ifCheaper(design, cheapest.dollarsPerMonth))
    .sort((a, b) => a.alternative.plan.cost.total! - b.alternative.plan.cost.total!);
  // Tiered storage and the other product exclude each other. Follower fetching saves the same with either.
  const storage = designs.find(({ design }) => design.fetchFromFollower === question.fetchFromFollower);
  if (storage !== undefined && canFetchFromFollower(question)) {
    const changes = [...storage.alternative.changes, 'follower-fetching' as const];
    const both: Design = [changes, { ...storage.design, fetchFromFollower: true }, storage.within];
    designs.push(...ifCheaper(both, designs[0]!.alternative.plan.cost.total!));
  }
  return {
    cheapest,
    alternatives: [...runnersUp(question, space, others), ...designs.map(({ alternative }) => alternative)],
  };
}

/** The given space, and the wider ones to search if it has no cluster. */
export function searchSpacesOf(given: SearchSpace): SearchSpace[] {
  const beyondQuota = { ...given, ignoresQuota: true };
  return [given, beyondQuota, { ...beyondQuota, ignoresSkew: true }];
}

/**
 * Returns the cheapest configuration and the next instance types. If the provider sells none, it returns the cheapest
 * that exceeds the provider's limits, so that the plan can name them. Returns null if the given values rule out all.
 */
export function closestOffer(
  question: Question,
  given: SearchSpace,
): (Optimized & { readonly space: SearchSpace }) | null {
  for (const space of searchSpacesOf(given)) {
    const [cheapest, ...others] = optimize(question, space, false);
    if (cheapest !== undefined) return { cheapest, alternatives: runnersUp(question, space, others), space };
  }
  return null;
}

/**
 * An optimized disk is always as full as it may be. It sets the number of brokers only if it cannot be larger. Its
 * provisioned throughput does so only if a faster disk would save brokers, or cannot be ordered.
 *
 * @param chosen The brokers that the optimizer chose. It adds some if given partition counts overfill a disk.
 */
export function bottleneckOf(question: Question, space: SearchSpace, chosen = 0): ConstraintName {
  const { hardware } = question;
  const volume = hardware.hasLocalDisk ? null : providerOfHardware(hardware)?.volume;
  const diskBytes = space.diskBytes ?? volume?.bytesMax ?? hardware.diskBytes;
  if (volume?.provisioned && space.diskBytesPerSecond === undefined && chosen > 0) {
    const fastest = withVolume(hardware, volume, diskBytes, throughputMax(hardware, volume, diskBytes));
    const count = countBrokers({ ...question, hardware: fastest });
    if (count.brokers === chosen) return count.bottleneck;
  }
  const { brokers, bottleneck } = countBrokers({ ...question, hardware: { ...hardware, diskBytes } });
  return space.brokers === undefined && chosen > brokers ? 'disk-size' : bottleneck;
}
