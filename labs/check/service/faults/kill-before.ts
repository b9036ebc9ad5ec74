import { SHORT_HOLD_MS } from '../timing.ts';
import { NO_WORK } from './obstacles.ts';
import type { FaultDefinition } from './plugin.ts';
import { handlerMsOf } from './profile.ts';
import { isCommit, kill, killIfOvertaken, requestName } from './steps.ts';

export const killBefore: FaultDefinition = {
  description: 'SIGKILL before a request reaches its destination.',
  title: 'a crash before a request arrives',
  titleZh: '请求送达前杀掉进程',
  phase: 'restart',
  kills: 'at once',
  cost: 10,
  standsFor: 'crashes',
  picks: { rank: 170, count: -1, mayWait: true },
  whyNoPoint: NO_WORK,
  // A crash rolls back a transaction wherever it happens, so the kill before its COMMIT stands for the others.
  points: ({ work, commits }) => [
    ...work.filter((each, at) => {
      const hasCommit = work.slice(at).some(({ channel, role }) => channel === each.channel && role === 'commit');
      return at === 0 || !each.isInTransaction || !hasCommit;
    }),
    ...commits,
  ],

  inject: (moment) => async () => {
    const { profile } = moment;
    const holdMs = isCommit(moment) ? 0 : SHORT_HOLD_MS + (profile.commitsPromptly ? handlerMsOf(profile) : 0);
    if (!(await killIfOvertaken(moment, () => false, holdMs)))
      kill(moment, { type: 'before-arrival', request: requestName(moment) });
  },

  beforeTimer({ rig }, instance) {
    instance.kill();
    rig.conversation.noteFault(instance.name, 'SIGKILL', { type: 'killed', when: { type: 'before-commit' } });
  },
};
