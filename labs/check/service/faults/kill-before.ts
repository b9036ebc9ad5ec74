import { SHORT_HOLD_MS } from '../timing.ts';
import { NO_WORK } from './obstacles.ts';
import type { FaultDefinition, Points, Spot } from './plugin.ts';
import { handlerMsOf } from './profile.ts';
import { canKeepSession, restartWithinSession, SESSION, SESSION_SENTENCES } from './session.ts';
import { isCommit, kill, killIfOvertaken, requestName } from './steps.ts';

export const killBefore: FaultDefinition = {
  description: 'SIGKILL before a request reaches its destination.',
  details:
    'Once, the service restarts [within the session timeout](check-faults.md#a-restart-within-the-session-timeout).',
  variantDescriptions: {
    [SESSION]: 'SIGKILL before a request reaches its destination, and a restart before the old session has expired.',
  },
  sentences: SESSION_SENTENCES,
  title: 'a crash before a request arrives',
  titleZh: '请求送达前杀掉进程',
  phase: 'restart',
  kills: 'at once',
  cost: 10,
  standsFor: 'crashes',
  picks: { rank: 170, count: -1, mayWait: true },
  whyNoPoint: NO_WORK,
  points(points) {
    const spots = spotsOf(points);
    if (spots.length === 0 || !canKeepSession(points)) return spots;
    // The first request has left nothing that could expire during the longer restart. The last is the quick profile's.
    return [{ ...spots[0]!, variant: SESSION }, ...(spots.length > 1 ? spots.slice(1) : spots)];
  },

  inject: (moment) => async () => {
    const { profile } = moment;
    const holdMs = isCommit(moment) ? 0 : SHORT_HOLD_MS + (profile.commitsPromptly ? handlerMsOf(profile) : 0);
    if (!(await killIfOvertaken(moment, () => false, holdMs)))
      kill(moment, { type: 'before-arrival', request: requestName(moment) });
    const { instance } = moment.call;
    if (moment.fault.variant === SESSION && instance.isSignaled) moment.track(restartWithinSession(moment, instance));
  },

  beforeTimer(scene, instance) {
    const { rig, fault } = scene;
    instance.kill();
    rig.conversation.noteFault(instance.name, 'SIGKILL', { type: 'killed', when: { type: 'before-commit' } });
    if (fault.variant === SESSION) scene.track(restartWithinSession(scene, instance));
  },
};

/** A crash rolls back a transaction wherever it happens, so the kill before its COMMIT stands for the others. */
function spotsOf({ work, commits }: Points): Spot[] {
  return [
    ...work.filter((each, at) => {
      const hasCommit = work.slice(at).some(({ channel, role }) => channel === each.channel && role === 'commit');
      return at === 0 || !each.isInTransaction || !hasCommit;
    }),
    ...commits,
  ];
}
