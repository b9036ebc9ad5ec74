import type { AdminCalls } from '../../client/admin/admin-calls.ts';
import { type ClientFlags, clientSettings, serverFlags } from '../kit/client-options.ts';
import { type Flag, flag } from '../kit/flags.ts';
import { warnIfUnreachable } from '../kit/unreachable.ts';

/** The connection of `mqlab quorum`. It can also go to the controllers, because a quorum may have no broker yet. */
export interface QuorumFlags extends ClientFlags {
  readonly bootstrapController?: string;
}

type Operations = typeof import('../../client/admin/cluster.ts');

export function quorumFlags(): Flag[] {
  const controllers = flag(
    '--bootstrap-controller <servers>',
    'HOST:PORT addresses of controllers, instead of brokers',
  );
  return [...serverFlags(), controllers.not('--bootstrap-server')];
}

export async function withQuorum<T>(
  flags: QuorumFlags,
  action: (calls: AdminCalls, operations: Operations) => Promise<T>,
): Promise<T> {
  const { bootstrapController } = flags;
  const isToControllers = bootstrapController !== undefined;
  const settings = clientSettings(
    'admin',
    isToControllers ? { ...flags, bootstrapServer: bootstrapController } : flags,
  );
  const { AdminCalls: Calls } = await import('../../client/admin/admin-calls.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const calls = new Calls(realPorts(), { 'client.id': 'mqlab-quorum', ...settings }, { isToControllers });
  const stopWatch = warnIfUnreachable(settings['bootstrap.servers']);
  try {
    return await action(calls, await import('../../client/admin/cluster.ts'));
  } finally {
    stopWatch();
    calls.close();
  }
}
