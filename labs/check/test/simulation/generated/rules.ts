/** The business rules and audit logs that a service can have. `business.ts` has their code. */
import fc from 'fast-check';
import { VirtualClock } from '../virtual-clock.ts';
import { breaksInbox, decides, imitatesRejection, type Variant } from './bugs.ts';
import { type Audit, type Design, hasInbox, type Rule, type Stage, writesRows } from './designs.ts';

const RULE_FITS: Record<Rule['name'], (stage: Stage) => boolean> = {
  stock: decides,
  restock: decides,
  expiry: decides,
  quota: decides,
  'window-quota': decides,
  purge: hasInbox,
  archive: hasInbox,
  tier: decides,
  bonus: decides,
  balance: decides,
  price: decides,
  day: decides,
  'rate-limit': decides,
  screening: decides,
};
const AUDIT_FITS: Record<Audit, (stage: Stage) => boolean> = {
  'duplicate-log': hasInbox,
  'duplicate-count': hasInbox,
  'error-log': writesRows,
};
const FITS = { ...RULE_FITS, ...AUDIT_FITS, none: () => true };
const RULES = Object.keys(RULE_FITS) as Rule['name'][];
/** The rules that reject orders. */
export const REJECTING: readonly Feature[] = [
  'stock',
  'restock',
  'expiry',
  'quota',
  'window-quota',
  'rate-limit',
  'screening',
];
/** `cases.ts` draws these separately, so that they leave the other cases of a seed as they are. */
export const SEPARATE: readonly Feature[] = ['rate-limit', 'screening'];
const AUDITS = Object.keys(AUDIT_FITS) as Audit[];

/** A value of `--rule`. */
export type Feature = keyof typeof FITS;
export const FEATURES = Object.keys(FITS) as Feature[];

/** A value of each range is equally likely, so that a rule takes hold in any phase of a check, or never. */
function spread(...bounds: readonly number[]): fc.Arbitrary<number> {
  return fc.oneof(...bounds.slice(1).map((max, at) => fc.integer({ min: bounds[at]!, max })));
}

function rules(stage: Variant, names: readonly Rule['name'][]): fc.Arbitrary<Rule> {
  const refusals: Rule['onRejected'][] = ['status'];
  if (hasInbox(stage)) refusals.push('table');
  // Only an intact inbox tells the oracle which orders the statistic has counted.
  if (hasInbox(stage) && !breaksInbox(stage) && !imitatesRejection(stage)) refusals.push('count');
  return fc.record({
    name: fc.constantFrom(...names),
    limit: spread(2, 8, 20, 50, 120, 400, 5000),
    periodMs: spread(3, 10, 30, 60, 180, 600).map((seconds) => 1000 * seconds),
    epochMs: fc.constant(new VirtualClock().wall()),
    jobMs: fc.constantFrom(1000, 5000, 15_000),
    onRejected: fc.constantFrom(...refusals),
  });
}

export function fits({ stages }: Design, feature: Feature = 'none'): boolean {
  return stages.some(FITS[feature]);
}

/** Gives one service the feature. By default, about half of all designs get a rule, and some an audit log. */
export function withFeatures(design: Design<Variant>, only?: Feature): fc.Arbitrary<Design<Variant>> {
  const { stages } = design;
  const variants = stages.flatMap((stage, at) => {
    if (stages.some(imitatesRejection) && !imitatesRejection(stage)) return [];
    const isWanted = (name: Feature): boolean => (only ? only === name : !SEPARATE.includes(name)) && FITS[name](stage);
    const [names, audits] = [RULES.filter(isWanted), AUDITS.filter(isWanted)];
    if (names.length + audits.length === 0) return [];
    const inPercent = <T>(weight: number, arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
      only ? arbitrary : fc.oneof({ arbitrary, weight }, { arbitrary: fc.constant(undefined), weight: 100 - weight });
    return fc
      .record({
        rule: names.length > 0 ? inPercent(75, rules(stage, names)) : fc.constant(undefined),
        audit: audits.length > 0 ? inPercent(25, fc.constantFrom(...audits)) : fc.constant(undefined),
      })
      .map((features) => ({ ...design, stages: stages.with(at, { ...stage, ...features }) }));
  });
  return variants.length > 0 ? fc.oneof(...variants) : fc.constant(design);
}

export function hasRule({ stages }: Design): boolean {
  return stages.some(({ rule }) => rule !== undefined);
}

/** The rule of a design, or else its audit log. */
export function featureOf({ stages }: Design): Feature {
  return stages.flatMap(({ rule, audit }) => rule?.name ?? audit ?? [])[0] ?? 'none';
}
