/** A case is a design, the speeds at which it runs, and the check that it gets. */
import { deriveSeed } from '@mqlab/core/ports/sim/random.ts';
import fc from 'fast-check';
import { definitionOf, FAULTS } from '../../../service/faults/list.ts';
import type { ServiceCheck } from '../../../service/options.ts';
import type { Conditions } from '../simulate.ts';
import { BUGS, type Bug, faultsFor, imitatesRejection, type Variant, withBug } from './bugs.ts';
import { type Design, designs } from './designs.ts';
import { type Feature, fits, REJECTING, SEPARATE, withFeatures } from './rules.ts';

export interface Case {
  readonly design: Design<Variant>;
  readonly conditions: Required<Pick<Conditions, 'seed' | 'startMs' | 'latencyMs'>>;
  /** The part of a default check that it gets. */
  readonly check: Pick<ServiceCheck, 'shard' | 'jobs' | 'faults'>;
}

/**
 * Each run judges the messages of all earlier runs again, so a whole check costs more than its shards together. A shard
 * also begins with a fault that a whole check gives only after many others.
 */
const SHARDS = 16;

const conditions = fc.record({
  seed: fc.integer({ min: 1, max: 1_000_000 }),
  startMs: fc.constantFrom(100, 20, 1000, 6000),
  latencyMs: fc.constantFrom(0.5, 0.1, 2, 5),
});
const jobs = fc.oneof({ arbitrary: fc.constant(1), weight: 9 }, fc.constant(2));

const correctCases: fc.Arbitrary<Case> = fc.record({
  design: designs,
  conditions,
  check: fc.record({
    shard: fc.option(
      fc.integer({ min: 1, max: SHARDS }).map((at) => `${at}/${SHARDS}`),
      { nil: undefined, freq: 100 },
    ),
    jobs,
  }),
});

/** A case depends only on the seed and its index. */
export function correctCase(seed: number, index: number, feature?: Feature): Case {
  // The whole check of a pipeline costs as much as a hundred other cases.
  const affordable = correctCases.filter(
    ({ design, check }) => fits(design, feature) && (design.stages.length === 1 || check.shard !== undefined),
  );
  return drawCase(affordable, seed, index, feature);
}

/** The bugs that a design with this feature can have. */
export function bugsWith(feature?: Feature): Bug[] {
  if (feature === undefined) return BUGS;
  const sample = fc.sample(designs, { seed: 1, numRuns: 2000, unbiased: true }).filter((each) => fits(each, feature));
  const possible = BUGS.filter((bug) => REJECTING.includes(feature) || !imitatesRejection({ bug }));
  return possible.filter((bug) => sample.some((each) => withBug(each, bug).length > 0));
}

/** The bugs take turns. A whole check would cost several times as much as the faults that suit the bug. */
export function buggyCase(seed: number, index: number, bug: Bug = BUGS[index % BUGS.length]!, feature?: Feature): Case {
  const design = designs
    .map((each) => (fits(each, feature) ? withBug(each, bug) : []))
    .filter((variants) => variants.length > 0)
    .chain((variants) => fc.constantFrom(...variants));
  const check = fc.record({ jobs, faults: fc.constant(allExcluded(faultsFor(bug))) });
  return drawCase(fc.record({ design, conditions, check }), seed, index, feature);
}

/** Naming a kind would turn its warnings into violations, which a default check does not do. */
function allExcluded(except: readonly string[]): string {
  const kept = except.flatMap((kind) => [kind, ...(definitionOf(kind)!.weakerForms ?? [])]);
  return Object.keys(FAULTS)
    .flatMap((kind) => (kept.includes(kind) ? [] : `-${kind}`))
    .join();
}

/** The features have a separate seed, so that `none` gives the same case without them. */
function drawCase(cases: fc.Arbitrary<Case>, seed: number, index: number, feature?: Feature): Case {
  const plain = draw(cases, seed, String(index));
  const only = feature ?? draw(separateRules(plain.design), seed, `rule of ${index}`);
  return { ...plain, design: draw(withFeatures(plain.design, only), seed, `features of ${index}`) };
}

function separateRules(design: Design<Variant>): fc.Arbitrary<Feature | undefined> {
  if (design.stages.some(imitatesRejection)) return fc.constantFrom(...REJECTING);
  const fitting = SEPARATE.filter((each) => fits(design, each));
  return fc.constantFrom(...fitting, ...Array<undefined>(12).fill(undefined));
}

/** In one long sample of fast-check, the first choice of each case is far from uniform. */
function draw<T>(values: fc.Arbitrary<T>, seed: number, label: string): T {
  return fc.sample(values, { seed: deriveSeed(seed, label), numRuns: 1, unbiased: true })[0]!;
}
