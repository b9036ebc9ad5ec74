/**
 * A client hides retriable errors from the service. This one reaches its code, as when an ACL is being replaced.
 * The service may stop on it, and is then restarted. It must not carry on without the messages.
 */

import type { Cause, RequestName } from '../phrases/parts.ts';
import { DENIED } from '../rig/action.ts';
import type { Call, Interceptor } from '../rig/conversation.ts';
import { awaitEffects } from '../rig/readings.ts';
import { OBSTACLES } from '../symptom.ts';
import { PROBE_INTERVAL_MS, REACTION_MS } from '../timing.ts';
import { CLOSED, type Failure } from './conditions/calls.ts';
import { evictAtCommit } from './evict.ts';
import { retire } from './instances.ts';
import { keepFailing } from './lasting-error.ts';
import type { FaultDefinition, Moment } from './plugin.ts';
import { FALLBACK, failRecovery, RECOVERY } from './recovery.ts';
import { note, requestName } from './steps.ts';

/** librdkafka rejects sends locally until its next metadata refresh, so the first new messages may fail too. */
const ROUNDS_AFTER_PRODUCE = 3;
const DENIAL: Cause = { type: 'error', text: DENIED };
const OFFSET_APIS = ['OffsetCommit', 'TxnOffsetCommit'];

export const denied: FaultDefinition = {
  description: 'A request fails with TOPIC_AUTHORIZATION_FAILED, as after a change of ACLs.',
  details: "It hits a Produce request, a commit or one partition's fetch. The service may stop, but not skip messages.",
  title: 'a denied request',
  titleZh: '权限被拒',
  variantDescriptions: {
    [FALLBACK]: "One message's call keeps failing, and the write that puts it aside is denied.",
    [RECOVERY]: 'The member is removed from the group, and is then denied its offsets.',
  },
  needs: ['permissions'],
  phase: 'last',
  cost: 8,
  // A client retries transient Produce errors by itself, so only a denial shows whether the service checks its sends.
  isQuick: ({ variant }) => variant === 'Produce',
  smallerSizes: () => [],

  points({ produces, midBatch, isConsumer, commitsOnTimer, hasGroup }) {
    const variants = [...(isConsumer ? ['Fetch'] : []), ...(hasGroup && !commitsOnTimer ? ['commit'] : [])];
    return [
      ...produces.slice(0, 1).map((each) => ({ ...each, variant: 'Produce' })),
      ...midBatch.flatMap((each) => variants.map((variant) => ({ ...each, variant }))),
    ];
  },

  inject(moment) {
    if (moment.fault.variant === RECOVERY) return (release) => denyRecovery(moment, release);
    if (moment.fault.variant !== FALLBACK) return (release) => denyOnce(moment, release);
    return keepFailing(moment, denialOf, () => restartIfStopped(moment));
  },
};

export function denialOf({ reject }: Call): Failure {
  return reject !== undefined ? { action: 'denied', label: DENIED, cause: DENIAL } : CLOSED;
}

async function denyOnce(moment: Moment, release: () => void): Promise<void> {
  const { rig, call, fault } = moment;
  if (fault.variant === 'Produce') {
    if (call.acks === 0) return moment.skip(OBSTACLES['no-acks'], true);
    note(moment, DENIED, { type: 'failed', request: requestName(moment), cause: DENIAL });
    // The client may reject later sends by itself.
    rig.conversation.noteHiddenFailures();
    call.reject!('denied');
    release();
  } else if (!(await denyNext(moment, release))) {
    return moment.skip(`The service sent no ${fault.variant} request in time.`, true);
  }
  await restartIfStopped(moment);
}

async function denyRecovery(moment: Moment, release: () => void): Promise<void> {
  await Promise.all([failRecovery(moment, moment.call.instance, 'denied'), evictAtCommit(moment, release)]);
  await restartIfStopped(moment);
}

async function restartIfStopped(moment: Moment): Promise<void> {
  // The later steps of a sequence wait for the end of the fault.
  if (moment.rig.settings.sequence === undefined && (await hasStopped(moment)))
    await retire(moment, moment.call.instance, { type: 'stopped-on-error' });
}

/** Whether the instance still runs, but does not process new messages. */
async function hasStopped(moment: Moment): Promise<boolean> {
  const { rig, profile, fault } = moment;
  const { instance } = moment.call;
  await rig.until(() => !instance.isAlive, profile.workMs);
  const rounds = fault.variant === 'Produce' ? ROUNDS_AFTER_PRODUCE : 1;
  for (let round = 0; round < rounds && instance.isAlive; round++) if (await processesRound(moment)) return false;
  return instance.isAlive;
}

async function processesRound(moment: Moment): Promise<boolean> {
  const { rig, feed } = moment;
  const { instance } = moment.call;
  const later = feed.createRound();
  moment.give(later);
  const deadlineMs = rig.now() + reactionMsOf(moment);
  while (instance.isAlive && rig.now() < deadlineMs) {
    if (!later.every(({ isAcknowledged }) => isAcknowledged)) await rig.tick();
    else if ((await awaitEffects(rig, later, PROBE_INTERVAL_MS)) !== null) return true;
  }
  return false;
}

function reactionMsOf({ profile }: Moment): number {
  return REACTION_MS + 3 * profile.workMs;
}

/** Denies the instance's next commit, or one partition of its next Fetch response, while more records are waiting. */
async function denyNext(moment: Moment, release: () => void): Promise<boolean> {
  const { rig, feed, fault, size } = moment;
  const { instance } = moment.call;
  let isDenied = false;
  const deny = (request: RequestName): void => {
    isDenied = true;
    note(moment, DENIED, { type: 'failed', request, cause: DENIAL });
  };
  const denyCommit: Interceptor = (call) => {
    if (isDenied || call.instance !== instance || !OFFSET_APIS.includes(call.channel)) return 'pass';
    deny({ type: 'next', api: call.channel });
    return 'denied';
  };
  if (fault.variant === 'Fetch') instance.onDeniedFetch = (partition) => deny({ type: 'next-fetch', partition });
  else rig.conversation.interceptors.add(denyCommit);
  try {
    moment.give(feed.create(size));
    await rig.until(() => !feed.isBusy, REACTION_MS);
    release();
    await rig.until(() => isDenied || !instance.isAlive, reactionMsOf(moment));
    return isDenied;
  } finally {
    instance.onDeniedFetch = undefined;
    rig.conversation.interceptors.delete(denyCommit);
  }
}
