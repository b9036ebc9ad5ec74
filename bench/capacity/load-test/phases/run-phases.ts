/** Runs the phases on the topics of the steps. Whatever ends them, the load stops and then the broker is restored. */
import type { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { registerCleanup } from '../../../common/cleanup/cleanups.ts';
import { messageOf } from '../../../common/cleanup/with-cleanup.ts';
import type { Target } from '../../../engine/generator.ts';
import type { BrokerControl } from '../../../engine/local-cluster.ts';
import type { Schedule } from '../steps.ts';
import { runBrokerLoss } from './broker-loss.ts';
import { watchBroker } from './broker-watch.ts';
import { runCatchUp } from './catch-up.ts';
import { openPeakLoad } from './local-peak-load.ts';
import { warmUpSeconds } from './plan.ts';
import { Recorder } from './recorder.ts';
import { type Drain, type Outage, type Phase, phaseOf, type Stage, type Timeline } from './result.ts';

export interface PhaseOptions {
  readonly backlogSeconds: number | null;
  readonly broker: BrokerControl | null;
  readonly onStage: (name: Stage['name']) => void;
}

/** A phase is null if it was not requested. */
export interface PhasesRun {
  readonly catchUp: Phase<Drain> | null;
  readonly brokerLoss: Phase<Outage> | null;
  readonly timeline: Timeline | null;
}

export function skippedPhases({ backlogSeconds, broker }: PhaseOptions, why: string): PhasesRun {
  const skipped = phaseOf<never>([], null, `it did not run, because ${why}`);
  return { catchUp: backlogSeconds === null ? null : skipped, brokerLoss: broker && skipped, timeline: null };
}

/** @param calls It is closed at the end. */
export async function runPhases(
  options: PhaseOptions,
  target: Target,
  schedule: Schedule,
  calls: AdminCalls,
): Promise<PhasesRun> {
  const { backlogSeconds, broker, onStage } = options;
  const restoring = broker && registerCleanup({ run: () => broker.restore(), leftovers: () => broker.leftovers() });
  const over = new AbortController();
  let recorder: Recorder | undefined;
  try {
    const names = target.topics.map(({ topic }) => topic);
    const watch = broker && (await watchBroker(calls, broker.id, names, over.signal));
    recorder = new Recorder(await openPeakLoad(target), target.topics, schedule, onStage);
    await recorder.stage('warm-up', warmUpSeconds(schedule.stepSeconds));
    const catchUp = backlogSeconds === null ? null : await runCatchUp(recorder, backlogSeconds);
    const brokerLoss = broker && (await runBrokerLoss(recorder, broker, watch!));
    return { catchUp, brokerLoss, timeline: await recorder.finish() };
  } catch (error) {
    return skippedPhases(options, `of an error (${messageOf(error)})`);
  } finally {
    over.abort();
    calls.close();
    await recorder?.load.close();
    // A failed cleanup stays registered, and prints its command at the exit.
    await restoring?.run().catch(() => {});
  }
}
