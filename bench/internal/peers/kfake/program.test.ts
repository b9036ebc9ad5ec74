import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { kfake } from './peers.ts';
import { installKfake } from './program.ts';

test('without Go, kfake cannot be installed and is skipped with the reason', async () => {
  const cache = scratchDirectory('cache');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    removeScratch(cache);
  });
  vi.stubEnv('XDG_CACHE_HOME', cache);
  vi.stubEnv('MQLAB_GO_COMMAND', 'no-such-go');
  await expect(installKfake(() => {})).rejects.toThrow('no-such-go is not installed');
  expect(await kfake.find()).toEqual({ isThere: false, why: expect.stringContaining('bench install kfake') });
});
