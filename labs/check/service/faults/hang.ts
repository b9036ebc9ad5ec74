/** A service needs no timeout to pass: in the end the connection closes, as it does after TCP keepalives. */

import { eventsOf } from '../judge/history.ts';
import { sentence } from '../phrases/sentence.ts';
import { lastingMsOf, QUICK_FAULT_MS } from '../timing.ts';
import { stageOf } from './conditions/stage.ts';
import { HEARTBEATS_MISSED, Heartbeats } from './heartbeat.ts';
import { NO_CALLS } from './obstacles.ts';
import { firstCalls } from './outage.ts';
import type { FaultDefinition } from './plugin.ts';
import { hold, noteFailure, requestName, withTraffic } from './steps.ts';
import { WINDOW, watchWindow, windowFillerOf } from './window.ts';

const HUNG_UP = sentence('hung-up', {
  en: () => ['The connection closed, and the request was not processed.', 'connection closed'],
  zh: () => ['连接断开，该请求没有被处理。', '连接断开'],
});

export const hang: FaultDefinition = {
  description: 'A request gets no response, while its partition keeps receiving messages.',
  queueDescription: 'A request gets no response, while the queue keeps receiving messages.',
  details:
    'Its connection closes after 12 s, or after 36 s if the service makes other calls meanwhile. It also outlasts a [heartbeat timeout](check-faults.md#the-limits-of-a-service) of up to 30 s. A consumer that works past it gets [more messages than its window holds](check-faults.md#a-call-that-hangs).',
  title: 'a call that hangs',
  titleZh: '调用没有响应',
  sentences: [HUNG_UP, HEARTBEATS_MISSED],
  phase: 'waiting',
  cost: 15,
  confirms: 'overlap',
  weakerForms: ['dependency-error', 'slow-call'],
  outlasts: 'timeout',
  whyNoPoint: NO_CALLS,
  points(points) {
    const { rig, feed } = points.search;
    const hasWindow = points.isConsumer && feed.source.isLog && !rig.settings.isBrief;
    return firstCalls(points).map((spot) => (hasWindow ? { ...spot, variant: WINDOW } : spot));
  },
  smallerSizes: () => [],

  inject: (moment) => async () => {
    const { rig, call, feed, profile, fault } = moment;
    const { history } = rig.conversation;
    const sinceMs = rig.now();
    const { hang: shortMs, longHang: longMs } = lastingMsOf(rig.settings);
    const hasGivenUp = (): boolean => eventsOf(history, 'fault').some(({ label }) => label === 'gives up');
    stageOf(moment).note(call, 'delayed', { type: 'no-response', request: requestName(moment) });
    const heartbeats = new Heartbeats(moment, call.instance);
    const wait = async (): Promise<void> => {
      await hold(moment, hasGivenUp, Math.min(shortMs, profile.isQuick ? QUICK_FAULT_MS : Infinity));
      if (profile.isQuick) return;
      // A thread that is not blocked by the call may stop waiting for it.
      const isConcurrent =
        feed.source.isLog && eventsOf(rig.conversation.eventsSince(sinceMs), 'request').some(({ ids }) => ids[0]);
      if (isConcurrent) await hold(moment, hasGivenUp, longMs - shortMs);
      await heartbeats.outlast(hasGivenUp);
    };
    if (fault.variant === WINDOW) {
      let isOver = false;
      const traffic = withTraffic(moment, wait, windowFillerOf(moment)).finally(() => (isOver = true));
      await Promise.all([traffic, watchWindow(moment, () => isOver || hasGivenUp())]);
    } else await withTraffic(moment, wait);
    heartbeats.note();
    if (hasGivenUp() || !call.instance.isAlive) return;
    noteFailure(moment, 'connection closed', HUNG_UP({}));
    call.abort!();
  },
};
