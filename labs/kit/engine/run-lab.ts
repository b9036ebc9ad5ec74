/**
 * Runs labs: what mostly computes beside what mostly waits, and measurements alone.
 *
 * Invariant: a lab's phases go in order, and its verdicts do not depend on which labs run beside it: campaigns count plans by number, worlds share
 * nothing. Figures are taken one lab after the other, when all searches and all real processes have ended.
 */
import os from 'node:os';
import { CampaignPool } from './campaign.ts';
import { type LabRun, LabRunner, type RunLabOptions } from './lab-runner.ts';
import { Lanes } from './lanes.ts';

/** Labs that search at once: while one shrinks a plan, on one core, the other's campaign has the rest. */
const SEARCH_LANES = 2;
/** Of a quick run of several labs: what they may search together beyond what is promised, while others wait to begin. */
const QUICK_SEARCH_MS = 16_000;
/** Scenarios on real processes at once. */
const LOCAL_LANES = 4;

export async function runLab(name: string, options: RunLabOptions): Promise<LabRun> {
  let only: LabRun | undefined;
  await runLabs([name], options, (run) => {
    only = run;
  });
  return only!;
}

/**
 * Runs labs and passes each result to `onRun`, in the order of the names.
 *
 * @param onError Receives the error of a lab that failed, and the other labs continue. Without it the first error is
 * thrown after the other labs have finished.
 */
export async function runLabs(
  names: readonly string[],
  options: RunLabOptions,
  onRun: (run: LabRun) => void,
  onError?: (lab: string, error: unknown) => void,
): Promise<void> {
  const failed = new Map<string, unknown>();
  const attempt = async (lab: string, phase: () => Promise<unknown>): Promise<void> => {
    if (failed.has(lab)) return;
    try {
      await phase();
    } catch (error) {
      failed.set(lab, error);
      onError?.(lab, error);
    }
  };
  const shared = {
    ...options,
    ...(names.length > 1 && options.profile === 'quick'
      ? { searchMsMax: (QUICK_SEARCH_MS * SEARCH_LANES) / names.length }
      : {}),
  };
  const runners: LabRunner[] = [];
  for (const name of names) await attempt(name, async () => runners.push(await LabRunner.open(name, shared)));
  const workers = options.workers ?? Math.max(1, os.availableParallelism());
  const simulates = runners.some(({ searches }) => searches);
  const pool = workers > 1 && simulates ? new CampaignPool(workers) : undefined;
  const searching = new Lanes(pool === undefined ? 1 : SEARCH_LANES);
  // A cluster that is somebody's own is not asked for more than one thing at a time.
  const real = new Lanes(options.bootstrap === undefined ? LOCAL_LANES : 1);
  try {
    // Those with the most to do on real processes search first: what only waits is then done beside the others' searches.
    const inOrder = runners.toSorted((a, b) => (a.realJobs === b.realJobs ? 0 : b.realJobs - a.realJobs));
    await Promise.all(
      inOrder.map((runner) =>
        attempt(runner.lab.name, async () => {
          await searching.run(() => runner.search(pool));
          await runner.reproduce(real);
        }),
      ),
    );
  } finally {
    await pool?.close();
  }
  for (const runner of runners) {
    await attempt(runner.lab.name, async () => {
      await (onError === undefined ? runner.measure() : untilUncaught(runner.measure()));
      onRun(await runner.result());
    });
  }
  if (onError === undefined && failed.size > 0) throw [...failed.values()][0];
}

/** Measurements run alone, so an uncaught error belongs to the lab that is measuring. It may never finish after one. */
function untilUncaught(measuring: Promise<void>): Promise<void> {
  const uncaught = Promise.withResolvers<never>();
  process.on('uncaughtException', uncaught.reject);
  return Promise.race([measuring, uncaught.promise]).finally(() => process.off('uncaughtException', uncaught.reject));
}
