import type { RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import { awaitEffects } from '../rig/readings.ts';
import { LATENCY_MS, TIMER_MS } from '../timing.ts';
import { quietlySlow } from './conditions/calls.ts';
import { under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import { takesEffect } from './lost-response.ts';
import type { FaultDefinition } from './plugin.ts';
import { isWork } from './profile.ts';
import { hold, note, requestName } from './steps.ts';

const CALLERS = 12;
const NOT_OVERTAKEN =
  "Commits out of order: a second caller's message did not take effect while the first COMMIT was delayed. It may have waited for a lock.";

const OVERTAKEN = sentence('overtaken', {
  en: ({ request, id }: { request: RequestName; id: string }, c) => [
    `${c.named(request)} was delayed, and another caller sent ${id}.`,
    'delayed',
  ],
  zh: ({ request, id }, c) => [t`${c.named(request)}被延迟，期间另一个调用方发来了${id}。`, '请求被延迟'],
});

export const concurrent: FaultDefinition = {
  description: 'Several --send commands run at once, and their transactions commit in any order.',
  details: "First twelve at once. Then one caller's `COMMIT` waits until another's message is published.",
  title: 'concurrent callers',
  titleZh: '并发请求',
  sentences: [OVERTAKEN],
  phase: 'no restart',
  cost: 1.1,
  isFaultless: true,
  picks: { rank: 40, count: 2 },
  whyNoPoint: 'It applies only to a service that takes requests, which --send gives it.',
  points({ isFirst, calls, search }) {
    const commit = calls.find((each) => each.role === 'commit' && takesEffect(each));
    return isFirst && !search.feed.source.isLog ? [{ point: 'callers' }, ...(commit ? [commit] : [])] : [];
  },
  size: (_, { point }) => (point === 'callers' ? CALLERS : 1),
  smallerSizes: () => [],

  /** Transactions then commit in another order than the one in which they took their sequence numbers. */
  inject: (moment) => async () => {
    const { rig, feed, profile } = moment;
    const second = feed.createIn(0);
    Object.assign(second, { key: second.id });
    note(moment, 'delayed', OVERTAKEN({ request: requestName(moment), id: second.id }));
    moment.overtakeWith(second);
    // The second caller may be waiting for the first one's lock. A brief stall must not be taken for that.
    const msMax = TIMER_MS + profile.workMs;
    await hold(moment, () => second.isAcknowledged, msMax);
    const isComplete = second.isAcknowledged && (await awaitEffects(rig, [second], msMax)) !== null;
    if (!isComplete) profile.notes.push(NOT_OVERTAKEN);
    note(moment, 'arrives', { type: 'arrived', after: isComplete ? second.id : undefined });
  },

  async load(scene) {
    const { rig, feed, size, profile } = scene;
    const messages = Array.from({ length: size }, () => feed.createIn(0));
    // Concurrent messages have no order.
    for (const message of messages) Object.assign(message, { key: message.id });
    scene.give(messages, true);
    await under(stageOf(scene), quietlySlow(isWork, LATENCY_MS), () => rig.until(() => !feed.isBusy, profile.stuckMs));
  },
};
