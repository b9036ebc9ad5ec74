import type { ERRORS } from '../phrases/faults.en.ts';
import { errorsOf, failing } from './conditions/calls.ts';
import type { FaultDefinition } from './plugin.ts';
import type { ObservedPoint } from './profile.ts';
import { followRecovery, isFirstWrite, RECOVERY, RECOVERY_VARIANT } from './recovery.ts';
import { failWith } from './steps.ts';

/** These can come with a successful response, so a handler of every other error can miss them. */
const SILENT: readonly unknown[] = [
  'item-rejected',
  'internal-error',
  'too-many-parts',
] satisfies (keyof typeof ERRORS)[];

const isLate = ({ role }: ObservedPoint): boolean => role === 'unknown' || role === 'commit';

export const serverError: FaultDefinition = {
  description: 'A dependency responds once with one of its transient errors, such as a deadlock or HTTP 429.',
  details: 'See [the errors](check-faults.md#errors-of-dependencies).',
  title: 'a transient error from a dependency',
  titleZh: '依赖返回临时错误',
  variantDescriptions: RECOVERY_VARIANT,
  phase: 'no restart',
  cost: 6,
  // Earlier kinds find its bugs in the corpus. It is picked for handlers that treat each failure differently.
  picks: { rank: 220, count: -2 },
  isQuick: ({ variant }) => SILENT.includes(variant),
  weakerForms: ['dependency-error', 'lost-response'],
  whyNoPoint: 'No request was seen in a protocol whose errors mqlab can give.',

  /**
   * Each request gets an error, and each error of a dependency is tried. A write gets those that are still untried.
   * Plain writes come first, because a routine may only read.
   */
  points({ calls }) {
    const tried = new Set<string>();
    const variants = new Map<ObservedPoint, string[]>();
    for (const call of calls.toSorted((a, b) => Number(isLate(a)) - Number(isLate(b)))) {
      const all = errorsOf(call).map(({ label }) => label);
      const fresh = call.role === 'read' ? [] : all.filter((name) => !tried.has(`${call.channel} ${name}`));
      for (const name of fresh) tried.add(`${call.channel} ${name}`);
      variants.set(call, fresh.length > 0 ? fresh : all.slice(0, 1));
    }
    return calls.flatMap((call) => variants.get(call)!.map((variant) => ({ ...call, variant })));
  },

  inject(moment) {
    const { call, fault } = moment;
    const errors = errorsOf(call);
    const failure = fault.variant === RECOVERY ? errors[0] : errors.find(({ label }) => label === fault.variant);
    if (failure !== undefined && failure === errors[0] && isFirstWrite(moment)) followRecovery(moment, call.instance);
    if (failure !== undefined) return failWith(moment, failure);
    moment.skip('The request at this point cannot get this error.');
    return 'pass';
  },

  step: {
    code: 0,
    family: 'error',
    quick: [0.05, 0.1],
    applies: ({ calls }) => calls.some((each) => errorsOf(each).length > 0),
    start: ({ some, isToDependency, pick }) => failing(some(isToDependency), (call) => pick(errorsOf(call))),
  },
};
