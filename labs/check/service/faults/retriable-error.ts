import type { Cause, RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { OBSTACLES } from '../symptom.ts';
import { SHORT_HOLD_MS } from '../timing.ts';
import { errorsOf, failingAtBroker } from './conditions/calls.ts';
import type { FaultDefinition, Moment } from './plugin.ts';
import { followRecovery, RECOVERY_VARIANT } from './recovery.ts';
import { failWith, hold, noteFailure, requestName } from './steps.ts';

const FAILED_LATE = sentence('failed-late', {
  en: ({ request, cause }: { request: RequestName; cause: Cause }, c) =>
    c.failed(`${c.named(request)} was delayed, and then`, cause, '.'),
  zh: ({ request, cause }, c) => c.failed(`${c.named(request)}被延迟，随后`, cause, '。'),
});

export const retriableError: FaultDefinition = {
  description: 'A commit or a Produce request gets a retriable error, at once or when later requests are in flight.',
  details: 'The late error is tried with `--ordered`.',
  title: 'a retriable error from the broker',
  titleZh: 'Kafka 返回可重试的错误',
  sentences: [FAILED_LATE],
  needs: ['retriable-errors'],
  variantDescriptions: RECOVERY_VARIANT,
  phase: 'no restart',
  cost: 2,
  picks: { rank: 150, count: 2 },
  whyNoPoint: 'The service neither produces nor commits.',
  dose: 'a failed request',
  points: ({ produces, commits, search }) => [
    ...produces,
    // Only the order depends on the requests behind it.
    ...(search.rig.settings.ordered ? produces.map((each) => ({ ...each, variant: 'late' })) : []),
    ...commits,
  ],

  inject(moment) {
    if (moment.fault.variant === 'late') return () => failLate(moment);
    followRecovery(moment, moment.call.instance);
    return failWith(moment, errorsOf(moment.call)[0]!);
  },

  step: {
    code: 7,
    family: 'broker',
    applies: ({ produces, hasGroup }) => produces.length > 0 || hasGroup,
    start: failingAtBroker,
  },
};

async function failLate(moment: Moment): Promise<void> {
  const { call, profile } = moment;
  if (call.acks === 0) return moment.skip(OBSTACLES['no-acks'], true);
  await hold(moment, () => false, SHORT_HOLD_MS + profile.workMs);
  const error = call.retriableError!;
  noteFailure(moment, error, FAILED_LATE({ request: requestName(moment), cause: { type: 'error', text: error } }));
  call.reject!('error');
}
