/** The end of `mqlab check` after a signal. */
import { registerCleanup } from '@mqlab/bench/common/cleanup/cleanups.ts';
import { STOPPED } from '@mqlab/bench/common/cleanup/with-cleanup.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { closingLines } from '../check/service/report/network.ts';
import { Footprint } from '../check/service/rig/footprint.ts';

/** The process exits only when `work` has reported what was tried, or else what the service has changed. */
export function reportingOnSignal<T>(work: (footprint: Footprint) => Promise<T>): Promise<T> {
  const footprint = new Footprint();
  // Cleanups run newest first, so this one waits when the rigs have been closed.
  const cleanup = registerCleanup({ run: async () => void (await reported.catch(() => {})), leftovers: () => null });
  const reported = work(footprint)
    .catch((error: unknown) => {
      // After a signal, the error is not printed.
      if (STOPPED.aborted) for (const [label, text] of closingLines(footprint)) note(`${label}: ${visibleName(text)}`);
      throw error;
    })
    .finally(cleanup.cancel);
  return reported;
}
