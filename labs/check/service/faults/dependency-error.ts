import type { Cause, RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { CLOSED, failing, transientFailureOf } from './conditions/calls.ts';
import { NO_CALLS } from './obstacles.ts';
import type { FaultDefinition } from './plugin.ts';
import { followRecovery, isFirstWrite, RECOVERY_FAILED, RECOVERY_VARIANT } from './recovery.ts';
import { failWith, noteFailure, requestName } from './steps.ts';
import { mayWrite } from './writes.ts';

const REJECTED = sentence('rejected', {
  en: ({ request, cause }: { request: RequestName; cause: Cause }, c) =>
    c.failed(c.named(request), cause, '. It was not processed.'),
  zh: ({ request, cause }, c) => c.failed(c.named(request), cause, '，对方没有处理它。'),
});

export const dependencyError: FaultDefinition = {
  description: 'A request to a dependency fails once: a closed connection, or HTTP 503.',
  details: 'A mail also gets SMTP 421.',
  title: 'one failed call',
  titleZh: '调用失败一次',
  sentences: [REJECTED, RECOVERY_FAILED],
  variantDescriptions: RECOVERY_VARIANT,
  phase: 'no restart',
  cost: 4,
  standsFor: 'failing dependencies',
  picks: { rank: 50, count: 5 },
  whyNoPoint: NO_CALLS,
  dose: 'a failed request',
  fitsWrite: mayWrite,
  points: ({ calls }) => [
    ...calls,
    ...calls.filter(({ protocol }) => protocol === 'http').map((each) => ({ ...each, variant: 'http-503' })),
    ...calls.filter(({ protocol }) => protocol === 'smtp').map((each) => ({ ...each, variant: 'smtp-421' })),
  ],

  inject(moment) {
    if (moment.fault.variant === 'smtp-421') return failWith(moment, transientFailureOf(moment.call));
    const is503 = moment.fault.variant === 'http-503';
    if (!is503 && isFirstWrite(moment)) followRecovery(moment, moment.call.instance);
    const cause: Cause = is503 ? { type: 'status', status: 503 } : { type: 'closed' };
    noteFailure(moment, is503 ? 'HTTP 503' : 'connection closed', REJECTED({ request: requestName(moment), cause }));
    return is503 ? 'error' : 'disconnect';
  },

  step: {
    code: 2,
    family: 'error',
    applies: ({ calls }) => calls.length > 0,
    start: ({ some, isToDependency }) => failing(some(isToDependency), () => CLOSED),
  },
};
