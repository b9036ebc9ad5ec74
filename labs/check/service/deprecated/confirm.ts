/** `search/confirm.ts` of release 3f08882. */
import type { Search } from '../faults/profile.ts';
import type { Run } from '../run/run.ts';
import { awaitLost } from '../search/overdue.ts';

export { type Confirmed, repeat as confirm } from '../search/repeat.ts';

/** @deprecated Use `awaitLost`. */
export async function isStillLost(search: Search, first: Run): Promise<boolean> {
  return first.settled.skipped.length === 0 || (await awaitLost(search, first)).settled.skipped.length > 0;
}
