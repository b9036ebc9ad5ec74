import { isToBroker } from '../broker-terms.ts';
import { REACTION_MS, SHORT_HOLD_MS, TIMER_MS } from '../timing.ts';
import { firstCalls } from './outage.ts';
import type { FaultDefinition, Moment, Spot } from './plugin.ts';
import type { ObservedPoint } from './profile.ts';
import { during, hold, isOvertaken, kill, note, requestName } from './steps.ts';

export const holdThenKill: FaultDefinition = {
  description: 'A request is delayed until the service has committed its message or marked it as sent. Then SIGKILL.',
  queueDescription:
    'A request is delayed until the service has acknowledged its message or marked it as sent. Then SIGKILL.',
  details: 'The delay is at most 6 s.',
  title: 'a crash during a slow call',
  titleZh: '调用卡住时杀掉进程',
  phase: 'restart',
  cost: 8,
  confirms: 'early-acknowledgement',
  kills: 'later',
  withoutWait: 'kill-before',
  standsFor: 'crashes',
  // Most of its yield comes from a rule, which moves it to the front.
  picks: { rank: 70, count: 1 },
  outlasts: 'timer',
  whyNoPoint: 'It needs a second request to a dependency. The fault hang covers the first.',

  points(points): Spot[] {
    const { work, hasGroup, isConsumer, commitsOnTimer, search } = points;
    const all = spotsOf(work);
    const late = (spots: readonly Spot[]): Spot[] => spots.map((each) => ({ ...each, phase: 'waiting' }));
    if (!isConsumer) return all;
    // It may save its offsets on a timer, in Kafka or elsewhere.
    if (!hasGroup) return late(all.slice(0, 1));
    if (commitsOnTimer) return [...all.slice(0, 1), ...late(all.slice(1))];
    // Automatic commits may be on as well. A hang shows that at the first request to each dependency.
    const hung = search.rig.settings.faults.selected.includes('hang') ? firstCalls(points) : [];
    return late(all.filter((each) => search.rig.routine.isDeferred || !hung.includes(each)));
  },

  inject: (moment) => async () => {
    const { rig, profile, call, request } = moment;
    const isConsumer = rig.conversation.traits.consumers.has(call.instance.service);
    const sinceMs = rig.now();
    if (request === 'held') note(moment, 'delayed', { type: 'delayed', request: requestName(moment) });
    await hold(moment, () => isOvertaken(moment), isConsumer ? TIMER_MS + profile.workMs : REACTION_MS);
    if (!isOvertaken(moment)) return kill(moment, request === 'held' ? { type: 'before-delayed' } : during(moment));
    await awaitMark(moment, sinceMs);
    kill(moment, during(moment, true));
  },
};

/** The first request finds most bugs. If no commit passes the last request to a dependency, none passes an earlier one. */
function spotsOf(work: readonly ObservedPoint[]): ObservedPoint[] {
  const isLastOutput = (each: ObservedPoint): boolean =>
    (isToBroker(each) || ['http', 'smtp'].includes(each.protocol)) &&
    each === work.findLast(({ channel }) => channel === each.channel);
  return work.filter((each, at) => at === 0 || at === work.length - 1 || isLastOutput(each));
}

/** A relay starts after the acknowledgement. It lets go of a message when it marks it as sent. */
async function awaitMark(moment: Moment, sinceMs: number): Promise<void> {
  const { rig, profile } = moment;
  const { conversation, routine } = rig;
  if (!routine.isDeferred || routine.shapes.length === 0) return;
  // The write that marks the message may be followed by its COMMIT.
  const isMarked = (): boolean =>
    conversation.writeAtMs > sinceMs &&
    moment.message!.writes.at(-1)?.shape === routine.closing &&
    rig.now() - conversation.writeAtMs > SHORT_HOLD_MS;
  await hold(moment, isMarked, Math.min(TIMER_MS, REACTION_MS + profile.workMs));
}
