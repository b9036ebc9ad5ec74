/** Pauses all consumers, and measures how they drain the backlog while the peak continues. */
import { messageOf } from '../../../common/cleanup/with-cleanup.ts';
import { backlogBytesPerSecondOf, drainSecondsMax } from './plan.ts';
import type { Recorder } from './recorder.ts';
import { type Drain, type Phase, phaseOf, type Stage } from './result.ts';

/** Some lag is normal, so the backlog is drained when less than both of these is left. */
const REST = { share: 0.02, seconds: 1 } as const;
/** A backlog that keeps this share until the time limit is not shrinking. */
const STUCK_SHARE = 0.95;
/** A consumer alternates between waiting for a fetch and handling it. From here on, it is the slower side. */
const CONSUMERS_BUSY_MAX = 0.5;

export async function runCatchUp(recorder: Recorder, backlogSeconds: number): Promise<Phase<Drain>> {
  const { load, topics, schedule } = recorder;
  const stages: Stage[] = [];
  try {
    stages.push(await recorder.baseline());
    if (stages[0]!.shortfall !== null) return phaseOf<Drain>(stages, null);
    recorder.mark('pause');
    await load.pauseConsumers(true);
    stages.push(await recorder.stage('backlog', backlogSeconds, { isLagging: () => false }));

    const [began, backlog] = [recorder.mark('resume'), recorder.lagSeconds];
    await load.pauseConsumers(false);
    if (backlog === 0) return phaseOf<Drain>(stages, null, 'no backlog was built');
    let [seconds, left, isDrained] = [0, backlog, false];
    const drain = await recorder.stage('drain', drainSecondsMax(backlogSeconds, schedule.stepSeconds), {
      isOver() {
        [seconds, left] = [recorder.now.seconds - began, recorder.lagSeconds];
        isDrained = left <= Math.min(REST.seconds, backlog * REST.share);
        if (isDrained) recorder.mark('drained');
        return isDrained;
      },
      isLagging: () => left > backlog * STUCK_SHARE,
    });
    const peak = backlogBytesPerSecondOf(topics);
    const measured: Drain = {
      ...{ backlogBytes: backlog * peak, seconds, bytesPerSecond: ((backlog - left) * peak) / seconds, isDrained },
      isLimitedByGenerator: (drain.consumersBusy * drain.seconds) / seconds >= CONSUMERS_BUSY_MAX,
    };
    const isUnfinished = !isDrained && drain.shortfall !== 'lag';
    const doubt = `the backlog was not drained in ${Math.round(seconds)} s (a longer --step-time allows more)`;
    return phaseOf([...stages, drain], measured, isUnfinished ? doubt : null);
  } catch (error) {
    return phaseOf<Drain>(stages, null, messageOf(error));
  }
}
