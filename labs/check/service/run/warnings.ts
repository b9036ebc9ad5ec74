/** The warnings that need no fault. */

import type { Search } from '../faults/profile.ts';

export function noteOffsetReset({ rig, profile }: Search): void {
  if (rig.conversation.traits.members.size === 0 && rig.conversation.commitAtMs === null) {
    profile.warnings.push({
      kind: 'offset-reset',
      text: `${rig.settings.service} joins no consumer group and starts at the end of a partition, so it skips the messages that are already there.`,
      fix: 'Save its position after each message, in a consumer group or in its database. Without a saved position, start at the earliest offset.',
    });
    return;
  }
  profile.warnings.push({
    kind: 'offset-reset',
    text: `${rig.settings.service} starts at the end of a partition for which its group has no offset, so it skips the messages that are already there. The check continued as if the group had committed before.`,
    fix: 'Set auto.offset.reset=earliest. Otherwise a new group can lose messages. If the group always has offsets, add --existing-group.',
  });
}

/** The addresses that the service reaches without a proxy. */
export function bypassesOf({ rig }: Search): string[] {
  const own = rig.running.flatMap(({ ports, addresses }) => [...ports, Number(addresses.port)]);
  const allowed = new Set([...own, rig.settings.port ?? 0]);
  return [...new Set(rig.running.flatMap(({ child }) => rig.machine.connectionsOf?.(child)?.bypassing(allowed) ?? []))];
}
