/** On Windows, mqlab kills an instance where it would send SIGTERM. That must not pass for the effect of another fault. */
import { retiresGracefully } from '../faults/instances.ts';
import type { Search } from '../faults/profile.ts';
import type { Sighting } from '../judge/sightings.ts';
import { NoReferenceError } from './no-reference.ts';

const REASON =
  'This system has no SIGTERM, so mqlab had to kill an instance that had not committed its work. That may have caused what it saw next, and crashes are not among the faults of this check. Add kill to --faults, or run the check on Linux, WSL or macOS.';

/** @throws NoReferenceError if such a kill may explain all sightings, in a check that leaves out crashes. */
export function rejectInterrupted(search: Search, sightings: readonly Sighting[]): void {
  const { interrupted } = search.profile;
  if (interrupted.size === 0 || sightings.length === 0 || !retiresGracefully(search)) return;
  // A sum does not show which message has changed it.
  const isExplained = ({ kind, id, finding }: Sighting): boolean =>
    kind !== 'stuck' && (interrupted.has(id) || finding.isAnonymous === true);
  if (sightings.every(isExplained)) throw new NoReferenceError(REASON);
}
