/**
 * A restart that is faster than the session timeout. A Kafka member outlives any crash. A connection to RabbitMQ
 * outlives one that sends no FIN, such as that of a host.
 */
import { eventsOf } from '../judge/history.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Instance } from '../rig/instance.ts';
import { CONNECT_MS_MAX, HANDLER_SILENCE_MS, MEMBER_SILENCE_MS, START_MS_MAX } from '../timing.ts';
import type { Points, Scene } from './plugin.ts';

export const SESSION = 'session';

const KEPT = sentence('session-kept', {
  en: (_, c) => [
    `${c.who} started while ${c.broker} still had the ${c.hasQueues ? 'connection' : 'session'} of the killed instance.`,
    'starts',
  ],
  zh: (_, c) => [t`${c.who}启动时，${c.broker}仍保留着被杀实例的${c.hasQueues ? '连接' : '会话'}。`, '启动'],
});

const EXPIRED = sentence('session-expired', {
  en: (_, c) => [`The ${c.hasQueues ? 'connection' : 'session'} of the killed instance timed out.`, 'timeout'],
  zh: (_, c) => [`被杀实例的${c.hasQueues ? '连接因心跳超时被关闭' : '会话超时'}。`, '超时'],
});

export const SESSION_SENTENCES = [KEPT, EXPIRED];

export function canKeepSession({ isConsumer, hasGroup, search: { rig } }: Points): boolean {
  const { ordered, sequence, isBrief } = rig.settings;
  const { acknowledgements } = rig.broker;
  if (isBrief || !isConsumer) return false;
  if (acknowledgements === undefined) return hasGroup;
  // The old connection is a second consumer. Whether the order survives one is left to the faults that start two.
  return (!ordered && sequence === undefined) || acknowledgements.isExclusive === true || !acknowledgements.isShared;
}

/** Call it in the same event as the kill. The session ends when a new instance has had time to react to it. */
export async function restartWithinSession(scene: Scene, killed: Instance): Promise<void> {
  const { rig } = scene;
  const { conversation } = rig;
  let isGone = false;
  let expire = (): void => {};
  killed.keepSession = () => {
    isGone = true;
    return new Promise((resolve) => (expire = resolve));
  };
  try {
    await rig.until(() => isGone || !rig.instances.includes(killed), START_MS_MAX);
    const successor = await rig.startInstance(killed.service);
    successor.isDelayed = true;
    conversation.noteFault(successor.name, 'session kept', KEPT({}));
    await awaitReaction(scene, successor);
    conversation.noteFault(conversation.broker, 'session expired', EXPIRED({}));
  } finally {
    killed.keepSession = undefined;
    expire();
  }
  await rig.until(() => !rig.instances.includes(killed), START_MS_MAX);
}

/** An exit ends the wait, so the fault causes no crash loop. */
async function awaitReaction({ rig }: Scene, successor: Instance): Promise<void> {
  const until = (isOver: () => boolean, msMax: number) => rig.until(() => isOver() || !successor.isAlive, msMax);
  const isRefused = (): boolean =>
    eventsOf(rig.conversation.history, 'fault').some(
      ({ process, fact }) => process === successor.name && fact?.type === 'channel-closed',
    );
  await until(() => successor.joinAtMs !== null || isRefused(), 2 * rig.startMs + CONNECT_MS_MAX);
  // One that consumes may still subscribe to something else.
  await until(() => false, HANDLER_SILENCE_MS);
  await until(() => successor.positions.size > 0 && !isRefused(), MEMBER_SILENCE_MS - HANDLER_SILENCE_MS);
}
