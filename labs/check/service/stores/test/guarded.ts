/** A dependency proxy with the guard that a check with listed effects would give it. */
import { onTestFinished } from 'vitest';
import type { Setting } from '../../discovery/application.ts';
import type { ServiceCheck } from '../../options.ts';
import type { HttpApi } from '../../protocols/http-api.ts';
import { dataLines } from '../../report/existing-data.ts';
import { ExistingData } from '../../rig/existing-data.ts';
import { REAL_MACHINE } from '../../rig/real/machine.ts';
import { proxied } from '../../rig/test/proxied.ts';
import { settingsOf } from '../../setup/settings.ts';

export async function guarded(serverUrl: string, options: ServiceCheck = {}, configured: Setting[] = []) {
  const proxy = await proxied(serverUrl);
  const settings = settingsOf({ command: 'x', topic: 'orders', dependencies: { DB: serverUrl }, ...options });
  const data = new ExistingData({ ...settings, configured }, proxy.conversation, { ...REAL_MACHINE, env: {} });
  await data.open(undefined);
  let closed: Promise<void> | undefined;
  /** Ends the check, and returns its changes. */
  const finish = () => (closed ??= data.close()).then(() => data.changes.rows);
  onTestFinished(async () => void (await finish()));
  return { ...proxy, guards: proxy.conversation.guards, data, finish };
}

/** The `Data` lines of a check in which the service does this through the proxy, or why the check stops. */
export async function dataAfter(
  serverUrl: string,
  act: (url: string, id: string) => Promise<unknown>,
  api?: HttpApi,
): Promise<string> {
  const { url, id, data, conversation, finish } = await guarded(serverUrl);
  if (api !== undefined) conversation.wire.apis.set('DB', api);
  await act(url, id).catch((error) => conversation.guards.refusal ?? Promise.reject(error));
  if (conversation.guards.refusal !== undefined) return conversation.guards.refusal;
  return dataLines({
    existingData: { changes: await finish(), stores: ['DB'], unguarded: data.gaps },
  }).join('\n');
}

export const UNTOUCHED = /^No existing data.*$/;
export const BLOCKED = /tried to write to the database other .* did not forward/;
