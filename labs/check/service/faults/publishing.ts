/** The broker does not store a message. Only a publisher that waits for the confirm, and looks at it, can know. */

import type { RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import { REACTION_MS } from '../timing.ts';
import { errorsOf, failingAtBroker } from './conditions/calls.ts';
import { noteClosed } from './connection.ts';
import { NO_OUTPUT } from './obstacles.ts';
import type { FaultDefinition } from './plugin.ts';
import { failWith, hold, isOvertaken, note, noteFailure, requestName, withTraffic } from './steps.ts';

export const nack: FaultDefinition = {
  description:
    'RabbitMQ cannot store a message, as when its queue is full or has no leader. A confirm is a basic.nack.',
  details: 'It finds a publisher that does not wait for the confirm, or does not check it.',
  title: 'a message that the broker cannot store',
  titleZh: 'RabbitMQ 未能保存消息',
  needs: ['confirms'],
  phase: 'no restart',
  cost: { inPlaceOf: 'leader-change' },
  picks: { rank: 30, count: 1 },
  whyNoPoint: NO_OUTPUT,
  dose: 'a failed request',
  points: ({ produces }) => produces,

  inject: (moment) => failWith(moment, errorsOf(moment.call)[0]!),

  step: { code: 15, rank: 7, family: 'broker', applies: ({ produces }) => produces.length > 0, start: failingAtBroker },
};

const DIVERTED = sentence('diverted', {
  en: ({ request, to }: { request: RequestName; to: string }, c) => [
    `No queue was bound for ${c.named(request)}, so an alternate exchange routed it to ${c.name(to)}.`,
    'unroutable',
  ],
  zh: ({ request, to }, c) => [t`${c.named(request)}没有匹配的绑定，备用交换机把它路由到了${c.name(to)}。`, '无法路由'],
});

export const unroutable: FaultDefinition = {
  description: 'No queue is bound for a message, as while a consumer replaces its binding. RabbitMQ still confirms it.',
  details:
    'An alternate exchange gets it. If that routes it to no queue, a `mandatory` message is returned. It finds an ignored return.',
  sentences: [DIVERTED],
  title: 'a message that no queue is bound for',
  titleZh: '消息无法路由',
  needs: ['routing'],
  phase: 'last',
  cost: { inPlaceOf: 'aborted' },
  isQuick: () => true,
  whyNoPoint: NO_OUTPUT,
  points: ({ produces }) => produces.slice(0, 1),

  inject(moment) {
    const { isMandatory = false, alternates: [to] = [] } = moment.call;
    const request = requestName(moment);
    if (to !== undefined) note(moment, 'unroutable', DIVERTED({ request, to }));
    else noteFailure(moment, 'unroutable', { type: 'unroutable', request, isMandatory });
    return 'unroutable';
  },
};

const BLOCKED = sentence('blocked', {
  en: ({ request }: { request: RequestName }, c) => [
    `${c.broker} blocked the connection of ${c.who}, and did not read ${c.named(request)}.`,
    'blocked',
  ],
  zh: ({ request }, c) => [t`${c.broker} 阻塞了${c.who}的连接，没有读取${c.named(request)}。`, '连接被阻塞'],
});
const UNBLOCKED = sentence('unblocked', {
  en: (_, c) => [`${c.broker} unblocked the connection.`, 'unblocked'],
  zh: (_, c) => [`${c.broker} 解除了连接的阻塞。`, '解除阻塞'],
});

export const blocked: FaultDefinition = {
  description:
    'A resource alarm blocks the connection for half of --outage. If the publisher does not wait, it then closes.',
  details: 'It finds messages that exist only in a buffer.',
  title: 'a broker that blocks publishers',
  titleZh: '连接被阻塞',
  sentences: [BLOCKED, UNBLOCKED],
  needs: ['connections'],
  phase: 'waiting',
  cost: { inPlaceOf: 'retriable-error' },
  whyNoPoint: NO_OUTPUT,
  points: ({ produces }) => produces.slice(0, 1),
  smallerSizes: () => [],

  inject: (moment) => async () => {
    const { rig, call } = moment;
    const connections = rig.broker.connections!;
    const sinceMs = rig.now();
    // A relay starts when the caller has its acknowledgement. A write shows that it has let go of the message.
    const isRelayed = rig.routine.isDeferred && rig.routine.writeCount > 0;
    const hasLetGo = (): boolean =>
      isOvertaken(moment) && (!isRelayed || moment.message!.writes.some(({ atMs }) => atMs > sinceMs));
    note(moment, 'blocked', BLOCKED({ request: requestName(moment) }));
    // A client may reject messages while it is blocked.
    noteClosed(moment);
    connections.setBlocked(call.instance, true);
    await withTraffic(moment, () =>
      hold(moment, () => hasLetGo() && rig.now() - sinceMs > REACTION_MS, rig.settings.outageMs / 2),
    );
    if (!call.instance.isAlive) return;
    if (hasLetGo()) {
      note(moment, 'connection closed', { type: 'connection-forced', when: { type: 'before-delayed' } });
      connections.close(call.instance);
    } else {
      note(moment, 'arrives', UNBLOCKED({}));
      connections.setBlocked(call.instance, false);
    }
  },
};
