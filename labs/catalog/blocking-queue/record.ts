/** Runs the Java files that the study guide shows: as they are, and with `signal()` in place of `signalAll()`. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LabRecorder } from '@mqlab/bench/common/measure/recording.ts';
import { howToInstall } from '@mqlab/bench/common/programs/install-advice.ts';
import { runTool } from '@mqlab/bench/common/toolchains/build.ts';
import { QUICK_JAVAC, QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { QUESTIONS_DIRECTORY } from '@mqlab/reports/content.ts';
import { printed } from '../../kit/recorded-lab.ts';
import type { Results } from './results.ts';

const SOURCES = join(QUESTIONS_DIRECTORY, '38-blocking-queue');
const JDK_VERSION_MIN = 17;
const TOOL_MS_MAX = 120_000;

export const recorder: LabRecorder<Results> = {
  systems: ['java'],
  async measure() {
    const { text } = await runTool('javac', ['-version'], TOOL_MS_MAX);
    if (Number(/^javac (\d+)/m.exec(text)?.[1] ?? 0) < JDK_VERSION_MIN)
      return {
        unavailable: `JDK ${JDK_VERSION_MIN} or later is not installed (${howToInstall('jdk')})`,
      };
    const shown = await runQueueTest((source) => source);
    if (!shown.includes('result passed')) throw new Error(`QueueTest failed:\n${shown.join('\n')}`);
    const mutated = await runQueueTest((source) => source.replace('notEmpty.signalAll()', 'notEmpty.signal()'));
    const blockedIn = (queue: string): string[][] =>
      printed(shown, `${queue} blocks`).map((names) => names.match(/\w+/g) ?? []);
    const deliveriesIn = (lines: readonly string[]): number => Number(printed(lines, 'deliveries')[0]);
    return {
      versions: { java: printed(shown, 'java')[0]! },
      result: {
        blocked: { notify: blockedIn('NotifyQueue'), conditions: blockedIn('AckQueue') },
        deliveries: { signal: deliveriesIn(mutated), signalAll: deliveriesIn(shown) },
      },
    };
  },
};

/** @throws If the edited sources do not compile, or the test does not reach its end. */
async function runQueueTest(edit: (source: string) => string): Promise<string[]> {
  const directory = scratchDirectory('blocking-queue');
  try {
    const files = readdirSync(SOURCES).filter((name) => name.endsWith('.java'));
    for (const name of files) writeFileSync(join(directory, name), edit(readFileSync(join(SOURCES, name), 'utf8')));
    const compiled = await runTool('javac', [...QUICK_JAVAC, '-d', 'out', ...files], TOOL_MS_MAX, directory);
    if (compiled.code !== 0) throw new Error(`The queue does not compile:\n${compiled.text}`);
    const { text } = await runTool('java', [...QUICK_JVM, '-cp', 'out', 'QueueTest'], TOOL_MS_MAX, directory);
    const lines = text.split(/\r?\n/);
    if (printed(lines, 'result').length === 0) throw new Error(`QueueTest did not finish:\n${text}`);
    return lines;
  } finally {
    removeScratch(directory);
  }
}
