/** How a service gets its messages. They come from the broker, or from a caller (`command.ts`). */

import type { CommandResult } from '../rig/child.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';

export interface Source {
  /** Messages wait in the broker, until the service commits or acknowledges them. */
  readonly isLog: boolean;
  /** The number of lanes, such as partitions, in each of which messages keep their order. */
  readonly lanes: number;
  /** The last command that failed. */
  readonly lastFailure: CommandResult | null;
  /** Gives the messages in order, or all at once. Resolves when each has been acknowledged or has failed. */
  give(messages: readonly Message[], isConcurrent: boolean): Promise<void>;
  /** Gives many messages in order, as fast as it can. Those after the first failure are not given. */
  giveSeries?(messages: readonly Message[]): Promise<void>;
  /** Whether the service has declared that it is done with the message. */
  isDeclaredDone(message: Message): boolean;
  /** Makes a stopped service skip what it has not processed. */
  skipBacklog(): Promise<void>;
}

/** The point of the moment at which a caller has its acknowledgement. */
export const ACKNOWLEDGED = 'acknowledged#1';

export function brokerSource(rig: Rig): Source {
  const input = rig.broker.inputOf(rig);
  return {
    isLog: true,
    lanes: rig.settings.partitions,
    lastFailure: null,
    give: (messages) => input.give(messages),
    isDeclaredDone: (message) => rig.conversation.isCommitted(message),
    skipBacklog: () => input.skipBacklog(),
  };
}
