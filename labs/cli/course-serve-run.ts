/** Runs `mqlab course serve` until a signal. It prints `ready HOST:PORT` to stdout, and everything else to stderr. */
import { join, resolve } from 'node:path';
import { registerCleanup } from '@mqlab/bench/common/cleanup/cleanups.ts';
import { withCleanup } from '@mqlab/bench/common/cleanup/with-cleanup.ts';
import { sayReady } from '@mqlab/core/cli/kit/fixture-flags.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { UsageError, wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { visible } from '@mqlab/core/support/visible.ts';
import { bannerOf } from '../study/course/serve/banner.ts';
import { MESSAGES, ServeFailure } from '../study/course/serve/messages.ts';
import { type ServeOptions, startServer } from '../study/course/serve/server.ts';
import { openCourse } from '../study/course/workspace.ts';
import { courseCommandLine, launchOf } from './course-program.ts';
import { langOf } from './learner-text.ts';

export interface ServeFlags {
  readonly port?: string;
  readonly dataDir?: string;
  readonly retention?: string;
  readonly partitions?: string;
  readonly timeout?: string;
  readonly lang?: string;
}

/** The program's stderr is dropped while this much of it is unread. */
const STDERR_BYTES_MAX = 16 * 1024 * 1024;

export async function serve(directory: string, given: readonly string[], flags: ServeFlags): Promise<void> {
  const port = wholeNumber('--port', flags.port ?? '9092', 0, 65_535);
  const retention = wholeNumber('--retention', flags.retention ?? '1000000', 8, 1_000_000_000);
  const partitions = wholeNumber('--partitions', flags.partitions ?? '1', 1, 1000);
  const course = openCourse(directory);
  const [stage, lang] = [course.passed, langOf(flags, course.lang)];
  if (stage === 0) throw new UsageError(MESSAGES.notPassed(courseCommandLine('check', directory, [], given))[lang]);
  const run = async (): Promise<never> => {
    const options: ServeOptions = {
      dataDir: resolve(flags.dataDir ?? join(directory, 'data', `stage-${stage}`)),
      launch: await launchOf({ ...course, lang }, given, flags.timeout),
      stage,
      port,
      retention,
      partitions,
      report: (message) => note(message[lang]),
      onStderr(text) {
        if (process.stderr.writableLength < STDERR_BYTES_MAX) process.stderr.write(visible(text));
      },
    };
    const server = await startServer(options);
    registerCleanup({ run: server.close, leftovers: () => null });
    note(bannerOf(server, options, lang));
    sayReady(addressText(server.address));
    return server.program.failed;
  };
  await withCleanup(run, { interruptedExitCode: 0 }).catch((error: unknown) => {
    throw error instanceof ServeFailure ? new Error(error.explanation[lang]) : error;
  });
}
