/** When a plan's last fault strikes: plans whose faults count steps or milliseconds (`kit/faults/plan.ts`), and those of the lab `design`. */

interface Struck {
  readonly faults?: readonly { readonly at?: { readonly step?: number; readonly ms?: number } }[];
  readonly mishaps?: readonly { readonly order: number }[];
}

/** Null: no fault whose moment could change. */
export function momentOf(plan: unknown): number | null {
  const { faults = [], mishaps = [] } = plan as Struck;
  const at = faults.at(-1)?.at;
  return at?.step ?? at?.ms ?? mishaps.at(-1)?.order ?? null;
}

/** The same plan, with its last fault at another moment. */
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
