/** Runs the server until a signal. It prints one line to stdout, `ready HOST:PORT`, and everything else to stderr. */
import { sayReady } from '@mqlab/core/cli/kit/fixture-flags.ts';
import { onNpxEnd } from '@mqlab/core/cli/kit/npx-end.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { visible } from '@mqlab/core/cli/kit/visible.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { SHUTDOWN_SIGNALS } from '@mqlab/core/ports/real/platform.ts';
import type { Lang } from '../../exercises/text.ts';
import { bannerOf } from './banner.ts';
import { ServeFailure } from './messages.ts';
import { type CourseServer, type ServeOptions, startServer } from './server.ts';

/** The program's stderr is dropped while this much of it is unread. */
const STDERR_BYTES_MAX = 16 * 1024 * 1024;

export async function serveInForeground(given: Omit<ServeOptions, 'report' | 'onStderr'>, lang: Lang): Promise<void> {
  const options: ServeOptions = {
    ...given,
    report: (message) => note(message[lang]),
    onStderr(text) {
      if (process.stderr.writableLength < STDERR_BYTES_MAX) process.stderr.write(visible(text));
    },
  };
  let server: CourseServer | undefined;
  try {
    server = await startServer(options);
    const stopped = new Promise<void>((resolve) => {
      for (const signal of SHUTDOWN_SIGNALS) process.once(signal, () => resolve());
      onNpxEnd(resolve);
    });
    note(bannerOf(server, options, lang));
    sayReady(addressText(server.address));
    await Promise.race([stopped, server.program.failed]);
  } catch (error) {
    throw error instanceof ServeFailure ? new Error(error.explanation[lang]) : error;
  } finally {
    await server?.close();
  }
}
