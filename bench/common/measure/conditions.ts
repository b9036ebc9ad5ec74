/** The conditions of a benchmark run that a reader must know: program versions, and the load from other programs. */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { backgroundLoadMeter } from './process-usage.ts';
import { thisRelease } from './release.ts';
import { BACKGROUND_LOAD_MAX } from './rounds.ts';

const SAMPLE_MS = 300;

/** Returns mqlab's version with its commit, and that of Java if it is installed. */
export function programVersions(): Record<string, string> {
  const { status, stdout } = spawnSync('java', ['--version'], { encoding: 'utf8' });
  return { mqlab: thisRelease(), ...(status === 0 && { Java: stdout.split('\n')[0]!.trim() }) };
}

/** Prints a warning if other programs are using the CPUs now. Call it before a benchmark starts. */
export async function warnIfBusy(): Promise<void> {
  const meter = backgroundLoadMeter();
  await sleep(SAMPLE_MS);
  const share = Math.min(1, meter() ?? 0);
  if (share <= BACKGROUND_LOAD_MAX) return;
  process.stderr.write(
    `Warning: other programs are using ${Math.round(share * 100)} % of the CPUs. ` +
      'The run will take longer, and its results will be less reliable.\n',
  );
}
