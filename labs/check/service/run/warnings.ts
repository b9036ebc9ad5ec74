/** The warnings that need no fault. */

import { OLD_REQUEST_FIX } from '../brokers/kafka/old-requests.ts';
import { bypassingConnections } from '../discovery/connections.ts';
import type { Search } from '../faults/profile.ts';
import { CheckSetupError } from '../result.ts';
import type { Rig } from '../rig/rig.ts';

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
  return [
    ...new Set(
      rig.running.flatMap(({ child }) => (child.pid === undefined ? [] : bypassingConnections(child.pid, allowed))),
    ),
  ];
}

export function oldRequestProblem({ conversation, settings }: Rig): string | undefined {
  return conversation.oldRequests.problemOf(settings.service, conversation.traits.apis);
}

/** @throws CheckSetupError if the broker rejects requests that the service needs. */
export function checkOldRequests({ rig }: Search): void {
  const problem = oldRequestProblem(rig);
  if (problem !== undefined) throw new CheckSetupError(problem);
}

export function optionalOldRequests({ conversation, settings }: Rig): string[] {
  return conversation.oldRequests.optionalOf(settings.service, conversation.traits.apis);
}

export function noteOldRequests({ rig, profile }: Search): void {
  for (const text of optionalOldRequests(rig))
    profile.warnings.push({
      kind: 'old-client',
      text: `${text} The service continued without it.`,
      fix: OLD_REQUEST_FIX,
    });
  if (!rig.conversation.oldRequests.hasUpgradedCommit) return;
  profile.warnings.push({
    kind: 'old-client',
    text: `${rig.settings.service} commits with OffsetCommit v1, which Kafka 4.0 removed. The check accepted it, as Kafka 3 does.`,
    fix: 'Upgrade its Kafka client before you upgrade the cluster.',
  });
}

/** Only a restart would turn this into a loss, and mqlab does not restart the user's server. */
export function noteTransient({ rig: { rabbitmq, settings }, profile }: Search): void {
  const isPromised = settings.faults.selected.includes('broker-restart') && settings.expect !== 'at-most-once';
  if (!rabbitmq?.isShared || !rabbitmq.looksTransient || !isPromised) return;
  profile.warnings.push({
    kind: 'transient',
    text: `${settings.service} uses a queue that is not durable, or publishes transient messages. A restart of RabbitMQ would lose them.`,
    fix: 'Declare durable queues, and publish persistent messages (delivery mode 2). To test a restart, use --broker rabbitmq.',
  });
}
