import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { FoundStores } from '../existing/found-stores.ts';

/** Returns a function that runs `work` as a check would on a store from `.env`, or rejects as that check would. */
export function checksOn(text: string, env: Record<string, string> = {}) {
  const cache = mkdtempSync(join(tmpdir(), 'mqlab-found-'));
  vi.stubEnv('XDG_CACHE_HOME', cache);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(cache, { recursive: true });
  });
  return async (work: () => unknown = () => {}): Promise<void> => {
    const stores = new FoundStores();
    await stores.admit([{ name: 'DB', text, env, origin: '.env' }]);
    await work();
    await stores.close();
  };
}
