/** Probes the dependencies before a check starts. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { CheckSetupError } from '../../result.ts';
import type { Dependency } from '../../stores/address.ts';
import { CONNECT_MS_MAX } from '../../timing.ts';

/** One of several hosts is enough. */
export async function checkReachable({ name, addresses }: Dependency): Promise<void> {
  const reasons = await Promise.all(addresses.map(whyUnreachable));
  if (reasons.includes(null)) return;
  throw new CheckSetupError(
    `--dependency ${name}: cannot connect to ${addressText(addresses[0]!)} (${reasons[0]}). Start it first.`,
  );
}

async function whyUnreachable(address: Address): Promise<string | null> {
  const socket = connect({ ...address, autoSelectFamily: true });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_MS_MAX) });
    return null;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code?.replace('ABORT_ERR', 'timed out') ?? String(error);
  } finally {
    socket.destroy();
  }
}
