import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import type { When } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Instance } from '../rig/instance.ts';
import { HEARTBEAT_WAIT_MS } from '../timing.ts';
import type { Heal, Stage } from './conditions/condition.ts';
import { startSecond, workOf } from './instances.ts';
import { NO_GROUP } from './obstacles.ts';
import { excuseBlockedBy, excuseResumed, hasUnknownStore, holdsFileLock } from './pause.ts';
import type { FaultDefinition, Scene } from './plugin.ts';
import { isWork } from './profile.ts';
import { awaitBatch, during, requestName } from './steps.ts';
import { awaitTakeover } from './takeover.ts';

const PAUSE_TIMES = [0.12, 0.41, 0.29, 0.56];
export const BETWEEN_READS = 'between-reads';
/** Each costs a start and a rebalance. */
const READ_PAUSES_MAX = 3;

const PAUSED = sentence('paused', {
  en: ({ when }: { when?: When | undefined }, c) => [
    `${c.who} was paused${c.timed(when)}, and ${c.hasQueues ? `${c.broker} closed its connection` : 'lost its partitions'}.`,
    'paused',
  ],
  zh: ({ when }, c) => [
    c.timed(c.hasQueues ? `被暂停，${c.broker} 因此关闭了它的连接` : '被暂停，并因此失去了分区', when),
    '暂停',
  ],
});
const RESUMED = sentence('resumed', {
  en: ({ hasRequest }: { hasRequest?: boolean }, c) => [
    `${c.who} resumed${hasRequest ? ', and its request went out' : ''}.`,
    'resumes',
  ],
  zh: ({ hasRequest }, c) => [t`${c.who}恢复运行${hasRequest ? '，把之前的请求发了出去' : ''}。`, '恢复运行'],
});

export const zombie: FaultDefinition = {
  description: 'The instance is paused, loses its partitions to a second one, and resumes.',
  queueDescription: 'The instance is paused, loses its connection and its messages to a second one, and resumes.',
  details: 'The pause [outlasts a lease](check-faults.md#a-paused-instance).',
  title: 'a paused instance that resumes',
  titleZh: '实例假死后恢复',
  variantDescriptions: {
    [BETWEEN_READS]: 'The instance is paused between two reads, while a second one processes its message.',
  },
  sentences: [PAUSED, RESUMED],
  phase: 'restart',
  cost: 12,
  startsSecond: true,
  picks: { rank: 200, count: 1 },
  whyImpossible: () => platformLacks('pause-signals'),
  whyNoPoint: NO_GROUP,

  /** A pause matters between a read and the write that rests on it. In a transaction, later writes hold locks. */
  points({ work, hasGroup, timed, commits, commitsOnTimer }) {
    const writes = work.filter(({ role, isInTransaction, channel }, at) => {
      const before = work[at - 1];
      const followsWrite = before?.channel === channel && before.isInTransaction === true && before.role !== 'read';
      return role !== 'read' && !(isInTransaction && followsWrite);
    });
    const chosen = writes.length > 0 ? writes.toReversed() : work.slice(0, 1);
    return hasGroup ? [...chosen, ...timed(PAUSE_TIMES), ...(commitsOnTimer ? [] : commits)] : [];
  },

  inject: (moment) => async () => {
    const { rig, request } = moment;
    const { instance } = moment.call;
    proposeBetweenReads(moment);
    instance.signal('SIGSTOP');
    const when =
      request === 'held' ? ({ type: 'before-sending', request: requestName(moment) } as const) : during(moment);
    rig.conversation.noteFault(instance.name, 'paused', PAUSED({ when }));
    const isInHiddenCall = request === 'none' && hasUnknownStore(moment, instance);
    const unblock = isInHiddenCall || holdsFileLock(moment, instance) ? excuseBlockedBy(moment, instance) : undefined;
    let hasWaited = false;
    try {
      // The next owner's batch is then longer, and the late write may replace it.
      const { isPut } = moment.call;
      if (isPut) moment.give(moment.feed.createRound());
      await instance.evict();
      // It cannot fetch while the paused instance has offsets in an open transaction.
      const isUp = ({ isReady, joinAtMs }: Instance): boolean =>
        isReady || (joinAtMs !== null && rig.now() - joinAtMs > HEARTBEAT_WAIT_MS + rig.startMs / 2);
      const second = await startSecond(moment, instance, isUp);
      await workOf(moment, second);
      hasWaited = unblock === undefined && (await awaitTakeover(moment, second));
      if (isPut) await awaitBatch(moment, moment.profile.stuckMs / 2);
    } finally {
      if (isInHiddenCall || hasWaited) excuseResumed(moment, instance);
      instance.signal('SIGCONT');
      unblock?.();
    }
    rig.conversation.noteFault(instance.name, 'resumes', RESUMED({ hasRequest: request === 'held' }));
  },

  step: {
    code: 13,
    family: 'instance',
    applies: ({ hasGroup }) => hasGroup,
    start: (scene) => scene.onInstance((instance, stage) => pause(scene, instance, stage)),
  },
};

/**
 * Two reads can disagree, as when `exists()` misses a row that `save()` then finds and updates. A pause before a write
 * is therefore followed by one before each read that leads to it, except the handler's first.
 */
function proposeBetweenReads({ rig, profile, fault, propose }: Scene): void {
  const { kind, service, variant } = fault;
  if (variant !== undefined || rig.settings.isBrief) return;
  if (profile.isQuick && !rig.settings.faults.named.includes(kind)) return;
  const work = profile.points.filter((each) => each.service === (service ?? '') && isWork(each));
  const before = work.slice(
    0,
    Math.max(
      0,
      work.findIndex(({ point }) => point === fault.point),
    ),
  );
  const lastWriteAt = before.findLastIndex(({ role }) => role !== 'read');
  // Its locks would keep the second instance from the message.
  if (before[lastWriteAt]?.isInTransaction && before[lastWriteAt].role !== 'commit') return;
  const firstReadAt = before.findIndex(({ role }) => role === 'read');
  const reads = before.slice(Math.max(firstReadAt, lastWriteAt) + 1);
  // A read with the message's id is the most likely to see the other instance's work.
  const named = reads.filter(({ point }) => !point.includes('+'));
  for (const { point, isAtEnd } of named.length > 0 ? named.slice(-READ_PAUSES_MAX) : reads.slice(-1))
    propose({ kind, point, isAtEnd, variant: BETWEEN_READS, needsPass: true, ...(service && { service }) });
}

function pause(scene: Scene, instance: Instance, stage: Stage): Heal {
  instance.signal('SIGSTOP');
  // Calls that wait for a lock in a database can use up a connection pool, which fails further calls unseen.
  const hasDatabase = [...scene.rig.conversation.traits.protocols.values()].some((each) => !/^(http|smtp)/.test(each));
  const mayHoldLock = hasDatabase || hasUnknownStore(scene, instance) || holdsFileLock(scene, instance);
  const unblock = mayHoldLock ? excuseBlockedBy(scene, instance) : undefined;
  stage.note(instance, 'paused', PAUSED({}));
  void instance.evict();
  return () => {
    unblock?.();
    if (!instance.isAlive) return;
    excuseResumed(scene, instance);
    instance.signal('SIGCONT');
    stage.note(instance, 'resumes', RESUMED({}));
  };
}
