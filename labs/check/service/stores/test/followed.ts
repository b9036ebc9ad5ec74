/** A store's reader beside a dependency proxy, as a check has them. */
import { onTestFinished } from 'vitest';
import { proxied } from '../../rig/test/proxied.ts';
import { State } from '../state.ts';
import { newLens } from './lens.ts';

export async function followed(serverUrl: string, env: Record<string, string> = {}) {
  const proxy = await proxied(serverUrl);
  // From then on, a write without the message's id can fail too.
  proxy.conversation.firstDeliveryAtMs = 0;
  const { wire } = proxy.conversation;
  const state = await State.open([{ name: 'DB', text: serverUrl, env }], '.', newLens(), wire);
  onTestFinished(() => state.close());
  /** By collection: the ids of its entries, sorted. */
  const ids = async (): Promise<Record<string, string[]>> => {
    const { collections } = await state.snapshot();
    return Object.fromEntries(
      collections.map(({ name, entries }) => [name, entries.flatMap((each) => each.ids).sort()]),
    );
  };
  return { ...proxy, wire, state, ids };
}
