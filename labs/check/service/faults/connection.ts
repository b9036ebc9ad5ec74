/** The broker ends a connection, a channel or a consumer. The service must start a new one, or exit. */

import { isPublish } from '../broker-terms.ts';
import type { RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import { ACK_TIMEOUT } from '../rig/action.ts';
import type { Instance } from '../rig/instance.ts';
import { OBSTACLES } from '../symptom.ts';
import { REACTION_MS, STEP_MS, TIMER_MS } from '../timing.ts';
import { NO_OUTPUT } from './obstacles.ts';
import type { FaultDefinition, Moment, Scene } from './plugin.ts';
import { isWork } from './profile.ts';
import { followRecovery, RECOVERY_VARIANT } from './recovery.ts';
import { during, hold, note, noteFailure, requestName } from './steps.ts';

const IDLE = 'idle';
const NO_CONSUMER = 'The service had no consumer.';

/** A client can fail the messages that it was about to publish, without sending them. */
export function noteClosed({ rig, profile }: Scene): void {
  if (profile.points.some(({ channel }) => isPublish(channel))) rig.conversation.noteHiddenFailures();
}

/** Keeps the handler waiting until the service consumes again, so that it finishes with a stale delivery tag. */
async function outlastRecovery(moment: Moment): Promise<void> {
  const { rig, call, profile } = moment;
  const sinceMs = rig.now();
  if (moment.request !== 'held' || isPublish(call.channel)) return;
  const hasRecovered = (): boolean => (call.instance.joinAtMs ?? 0) > sinceMs;
  await hold(moment, hasRecovered, profile.isQuick ? REACTION_MS : TIMER_MS);
  if (hasRecovered()) await hold(moment, () => false, STEP_MS / 2);
}

function firstPointOf({ profile, call, fault }: Moment): string {
  return profile.points.find((each) => each.service === call.instance.service && isWork(each))?.point ?? fault.point;
}

/** Ends something of an idle instance, and then gives it messages. */
async function whileIdle(scene: Scene, end: (instance: Instance) => void): Promise<void> {
  const { rig, feed, fault, size } = scene;
  const [instance] = rig.runningOf(fault.service ?? '');
  if (instance === undefined) return scene.skip(OBSTACLES['not-running']);
  end(instance);
  await rig.wait(STEP_MS);
  scene.give(feed.create(size));
}

export const connectionClose: FaultDefinition = {
  description: 'RabbitMQ closes the connection, as it does when a node shuts down.',
  details:
    'The error is `CONNECTION_FORCED`. A handler waits for up to 6 s, until the service consumes again. It finds ' +
    'a missing recovery, and an ack with a stale delivery tag.',
  title: 'a closed connection',
  titleZh: '连接被关闭',
  needs: ['connections'],
  variantDescriptions: RECOVERY_VARIANT,
  phase: 'no restart',
  cost: { inPlaceOf: 'new-group' },
  picks: { rank: 110, count: 2 },
  points: ({ midBatch, produces, isConsumer }) =>
    isConsumer ? [...new Set([...midBatch, ...produces.slice(0, 1)])] : [...produces.slice(0, 1), { point: IDLE }],

  inject: (moment) => async () => {
    const { rig, call } = moment;
    // Its other point would show the same recovery.
    if (moment.fault.point === firstPointOf(moment)) followRecovery(moment, call.instance);
    note(moment, 'connection closed', { type: 'connection-forced', when: during(moment) });
    noteClosed(moment);
    if (!rig.broker.connections!.close(call.instance)) return moment.skip('The service had no connection.');
    await outlastRecovery(moment);
  },

  load: (scene) =>
    whileIdle(scene, (instance) => {
      noteClosed(scene);
      const fact = { type: 'connection-forced', when: { type: IDLE } } as const;
      if (scene.rig.broker.connections!.close(instance))
        scene.rig.conversation.noteFault(instance.name, 'connection closed', fact);
      else scene.skip('The service keeps no connection open.', true);
    }),

  step: {
    code: 16,
    family: 'instance',
    quick: [0.35, 0.1],
    start: (scene) =>
      scene.onInstance((instance, stage) => {
        stage.note(instance, 'connection closed', { type: 'connection-forced' });
        noteClosed(scene);
        scene.rig.broker.connections!.close(instance);
      }),
  },
};

export const channelClose: FaultDefinition = {
  description:
    'RabbitMQ closes a channel with an error, as after the acknowledgement timeout or a change of permissions.',
  details: 'A publisher gets `ACCESS_REFUSED`. It finds a client that recovers only its connection.',
  title: 'a closed channel',
  titleZh: '信道被关闭',
  needs: ['connections'],
  phase: 'no restart',
  cost: { inPlaceOf: 'add-partition' },
  picks: { rank: 130, count: 1 },
  points: ({ midBatch, produces, isConsumer }) => [
    ...(isConsumer ? midBatch : []),
    ...produces.slice(0, 1).map((each) => ({ ...each, variant: 'publisher' })),
  ],

  inject(moment) {
    const { rig, call, fault } = moment;
    const noteError = (text: string): void =>
      note(moment, 'channel closed', { type: 'channel-closed', text, when: during(moment) });
    noteClosed(moment);
    if (fault.variant !== undefined) {
      noteError('ACCESS_REFUSED');
      return 'denied';
    }
    return async () => {
      noteError(ACK_TIMEOUT);
      if (!rig.broker.connections!.timeOutChannels(call.instance)) return moment.skip(NO_CONSUMER);
      await outlastRecovery(moment);
    };
  },
};

const CONSUMER_CANCELLED = sentence('consumer-cancelled', {
  en: (_, c) => [`${c.broker} cancelled the consumer of ${c.who} (basic.cancel).`, 'basic.cancel'],
  zh: (_, c) => [t`${c.broker} 取消了${c.who}的消费者（basic.cancel）。`, 'basic.cancel'],
});

export const cancel: FaultDefinition = {
  description: "RabbitMQ cancels the consumer with basic.cancel, as when the queue's node fails.",
  details: 'It finds a consumer that stays up and idle.',
  title: 'a cancelled consumer',
  titleZh: '消费者被取消',
  sentences: [CONSUMER_CANCELLED],
  variantDescriptions: RECOVERY_VARIANT,
  needs: ['connections'],
  phase: 'no restart',
  cost: { inPlaceOf: 'evict' },
  picks: { rank: 120, count: 1 },
  whyNoPoint: 'The service consumes nothing.',
  points: ({ isConsumer }) => (isConsumer ? [{ point: IDLE }] : []),
  smallerSizes: () => [],

  load: (scene) =>
    whileIdle(scene, (instance) => {
      followRecovery(scene, instance);
      if (scene.rig.broker.connections!.cancelConsumers(instance))
        scene.rig.conversation.noteFault(instance.name, 'basic.cancel', CONSUMER_CANCELLED({}));
      else scene.skip('The service polls with basic.get, so it has no consumer to cancel.', true);
    }),

  step: {
    code: 17,
    family: 'instance',
    applies: ({ isConsumer }) => isConsumer,
    start: ({ onInstance, rig }) =>
      onInstance((instance, stage) => {
        if (rig.broker.connections!.cancelConsumers(instance))
          stage.note(instance, 'basic.cancel', CONSUMER_CANCELLED({}));
      }),
  },
};

const ACK_LOST = sentence('ack-lost', {
  en: ({ request }: { request: RequestName }, c) => [
    `The connection broke before ${c.named(request)} arrived.`,
    'ack lost',
  ],
  zh: ({ request }, c) => [t`${c.named(request)}还没送达，连接就断了。`, '确认丢失'],
});

export const lostAck: FaultDefinition = {
  description: 'The connection breaks before an acknowledgement reaches RabbitMQ.',
  details: 'It finds a handler that is not idempotent.',
  title: 'a lost acknowledgement',
  titleZh: '消费确认丢失',
  sentences: [ACK_LOST],
  needs: ['acknowledgements'],
  phase: 'no restart',
  cost: { inPlaceOf: 'evict' },
  picks: { rank: 90, count: 1 },
  whyNoPoint: 'The service acknowledges no delivery.',
  points: ({ commits }) => commits,

  inject(moment) {
    note(moment, 'ack lost', ACK_LOST({ request: requestName(moment) }));
    noteClosed(moment);
    return 'disconnect';
  },
};

const CONFIRM_LOST = sentence('confirm-lost', {
  en: ({ request }: { request: RequestName }, c) => [
    `${c.named(request)} arrived, and the connection broke before any response.`,
    'connection closed',
  ],
  zh: ({ request }, c) => [t`${c.named(request)}已送达，但还没收到响应，连接就断了。`, '连接断开'],
});

export const lostConfirm: FaultDefinition = {
  description: 'RabbitMQ stores a message, and the connection breaks before its confirm arrives.',
  details: 'It finds a publisher that hangs, or duplicates.',
  title: 'a lost publisher confirm',
  titleZh: '发布确认丢失',
  sentences: [CONFIRM_LOST],
  needs: ['confirms'],
  phase: 'no restart',
  cost: { inPlaceOf: 'spread' },
  picks: { rank: 100, count: 1 },
  whyNoPoint: NO_OUTPUT,
  dose: 'a lost response',
  points: ({ produces }) => produces,

  inject(moment) {
    noteFailure(moment, 'connection closed', CONFIRM_LOST({ request: requestName(moment) }));
    noteClosed(moment);
    return 'drop-response';
  },
};
