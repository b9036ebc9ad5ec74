/**
 * Reads and changes the time of a plan's last fault. Supports the plans of `kit/faults/plan.ts`, timed in steps or ms,
 * and those of the `design` lab.
 */

interface Struck {
  readonly faults?: readonly { readonly at?: { readonly step?: number; readonly ms?: number } }[];
  readonly mishaps?: readonly { readonly order: number }[];
}

/** Returns null if the plan has no fault that can be moved. */
export function momentOf(plan: unknown): number | null {
  const { faults = [], mishaps = [] } = plan as Struck;
  const at = faults.at(-1)?.at;
  return at?.step ?? at?.ms ?? mishaps.at(-1)?.order ?? null;
}

/** Returns the plan with its last fault at another time. */
export function movedTo(plan: unknown, moment: number): unknown {
  const { faults = [], mishaps = [] } = plan as Struck;
  const fault = faults.at(-1);
  const mishap = mishaps.at(-1);
  const unit = fault?.at?.ms === undefined ? 'step' : 'ms';
  if (fault?.at !== undefined)
    return { ...(plan as object), faults: [...faults.slice(0, -1), { ...fault, at: { [unit]: moment } }] };
  if (mishap === undefined) return plan;
  return { ...(plan as object), mishaps: [...mishaps.slice(0, -1), { ...mishap, order: moment }] };
}
