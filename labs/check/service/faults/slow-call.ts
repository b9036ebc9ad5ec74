import { SHORT_HOLD_MS } from '../timing.ts';
import { held } from './conditions/calls.ts';
import { NO_WORK } from './obstacles.ts';
import type { FaultDefinition } from './plugin.ts';
import { handlerMsOf, isWork } from './profile.ts';
import { hold, note, requestName } from './steps.ts';

export const slowCall: FaultDefinition = {
  description: 'One request is slow, so that others can overtake it.',
  title: 'one slow call',
  titleZh: '某次调用变慢',
  phase: 'no restart',
  cost: 3,
  picks: { rank: 160, count: 1 },
  whyNoPoint: NO_WORK,
  points: ({ work }) => work,

  inject: (moment) => async () => {
    note(moment, 'delayed', { type: 'delayed', request: requestName(moment) });
    await hold(moment, () => false, SHORT_HOLD_MS + handlerMsOf(moment.profile));
    note(moment, 'arrives', { type: 'arrived' });
  },

  step: {
    code: 4,
    family: 'delay',
    isLong: true,
    applies: ({ work }) => work.length > 0,
    start: ({ some }) => held(some(isWork)),
  },
};
