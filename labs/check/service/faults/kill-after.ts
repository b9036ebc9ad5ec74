import { takesEffect } from './lost-response.ts';
import { NO_WORK } from './obstacles.ts';
import { BUSY_COMMIT, type FaultDefinition } from './plugin.ts';
import { kill, requestName } from './steps.ts';

/** Spread over the batch, and over the steps of the handler for any number of messages. */
const KILL_TIMES = [0.09, 0.31, 0.53, 0.21, 0.44, 0.66, 0.14, 0.37, 0.61, 0.27];

export const killAfter: FaultDefinition = {
  description: 'SIGKILL after a request is sent, before its response arrives.',
  title: 'a crash after a request',
  titleZh: '请求发出后杀掉进程',
  phase: 'restart',
  kills: 'later',
  cost: 8,
  standsFor: 'crashes',
  // Earlier kinds find its bugs in the corpus. It is picked for handlers that treat each failure differently.
  picks: { rank: 210, count: 2 },
  whyNoPoint: NO_WORK,
  points({ work, acknowledged, commits, timed, hasGroup }) {
    const times = timed(KILL_TIMES);
    const busy = times.length > 0 && hasGroup && commits.length > 0 ? [{ point: BUSY_COMMIT }] : [];
    return [...work.filter(takesEffect), ...acknowledged, ...commits, ...busy, ...times];
  },

  // Killing at once has the same effect as killing when the response arrives, and leaves no race.
  inject(moment) {
    kill(moment, moment.request === 'none' ? undefined : { type: 'before-response', request: requestName(moment) });
    return 'pass';
  },

  step: {
    code: 11,
    family: 'instance',
    start: ({ onInstance }) =>
      onInstance((instance, stage) => {
        instance.kill();
        stage.note(instance, 'SIGKILL', { type: 'killed' });
      }),
  },
};
