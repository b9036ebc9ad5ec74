/** The warnings that need no fault. */
import type { Dependency } from '../dependency-address.ts';
import { bypassingConnections } from '../discovery/connections.ts';
import type { Search } from '../faults/profile.ts';
import { CheckSetupError } from '../result.ts';
import type { Rig } from '../rig/rig.ts';

const ADDRESSES_SHOWN_MAX = 5;

export function noteOffsetReset({ rig, profile }: Search): void {
  profile.warnings.push({
    kind: 'offset-reset',
    text: `${rig.settings.service} starts at the end of a partition for which its group has no offset, so it skips the messages that are already there. The check continued as if the group had committed before.`,
    fix: 'Set auto.offset.reset=earliest. Otherwise a new group can lose messages. If the group always has offsets, add --existing-group.',
  });
}

/** The addresses that the service reaches without a proxy. */
export function bypassesOf({ rig }: Search): string[] {
  const registryPort = Number(new URL(rig.registryUrl ?? 'http://none').port);
  const own = rig.running.flatMap(({ ports, addresses }) => [...ports, Number(addresses.port)]);
  const allowed = new Set([...own, registryPort, rig.settings.port ?? 0]);
  return [
    ...new Set(
      rig.running.flatMap(({ child }) => (child.pid === undefined ? [] : bypassingConnections(child.pid, allowed))),
    ),
  ];
}

export function noteBypasses(search: Search): void {
  const all = bypassesOf(search);
  const { settings, conversation, stores } = search.rig;
  const { dependencies, faults } = settings;
  const isProxied = ({ address }: Dependency): boolean =>
    dependencies.some((each) => each.address.port === address.port && conversation.traits.protocols.has(each.name));
  const isUsed = ({ name, address }: Dependency): boolean =>
    all.some((each) => each.endsWith(`:${address.port}`)) ||
    (stores?.latest.collections ?? []).some(
      ({ store, entries }) => store === name && entries.some(({ ids }) => ids.length > 0),
    );
  const missed = dependencies.find((each) => !isProxied(each) && isUsed(each));
  if (missed !== undefined && faults.selected.includes('dependency-error')) {
    search.profile.gap =
      `${settings.service} reaches ${missed.name} without its proxy, so no fault was injected there. Pass {${missed.name}}, or ` +
      `{${missed.name}.host} and {${missed.name}.port}, where it reads that address. If it is hard-coded, add --faults=-dependency-error.`;
  }
  const addresses = all.slice(0, ADDRESSES_SHOWN_MAX);
  if (addresses.length === 0) return;
  search.profile.warnings.push({
    kind: 'bypass',
    text: `${search.rig.settings.service} is connected to ${addresses.join(', ')} without a proxy, so no fault was injected there.`,
    fix: `Add --dependency NAME=${addresses[0]}, where NAME is the variable from which the service reads that address.`,
  });
}

export function oldRequestProblem({ conversation, settings }: Rig): string | undefined {
  return conversation.oldRequests.problemOf(settings.service, conversation.traits.apis);
}

/** @throws CheckSetupError if the broker rejects requests that the service needs. */
export function checkOldRequests({ rig, profile }: Search): void {
  const problem = oldRequestProblem(rig);
  if (problem !== undefined) throw new CheckSetupError(problem);
  if (!rig.conversation.oldRequests.hasUpgradedCommit) return;
  profile.warnings.push({
    kind: 'old-client',
    text: `${rig.settings.service} commits with OffsetCommit v1, which Kafka 4.0 removed. The check accepted it, as Kafka 3 does.`,
    fix: 'Upgrade its Kafka client before you upgrade the cluster.',
  });
}
