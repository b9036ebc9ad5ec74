/**
 * What each kind of fault does once its point is reached.
 *
 * Invariant: a script does only what can happen in production, and every wait in it is bounded. A correct service
 * passes whether or not a wait ends early.
 */
import type { Action, Call } from '../rig/conversation.ts';
import type { Instance } from '../rig/instance.ts';
import { RETRIABLE_ERRORS } from '../rig/kafka-faults.ts';
import type { Message } from '../rig/messages.ts';
import { ACKNOWLEDGED, COMMIT_APIS, type Fault } from './fault.ts';
import { COMMIT_WAIT_MS, quietMsOf, type Search } from './profile.ts';

/** Long enough for other threads to finish their messages and commit. */
const SHORT_HOLD_MS = 250;
const ACKNOWLEDGEMENT_WAIT_MS = 1500;
const SHUTDOWN_HOLD_MS = 800;
const SHUTDOWN_MS_MAX = 8000;
/** A member learns of a rebalance from its next heartbeat. The usual interval is 3 s. */
const HEARTBEAT_WAIT_MS = 3600;
const REVOKE_WAIT_MS = 700;

export interface Moment extends Search {
  readonly fault: Fault;
  readonly call: Call;
  /** Null if the call does not show which message it is for. */
  readonly message: Message | null;
  /** For a timed fault: the time since the delivery. */
  readonly afterMs: number | undefined;
}

/** A function holds the request until it calls `release` or ends. */
type Script = (moment: Moment) => Exclude<Action, Promise<void>> | ((release: () => void) => Promise<void>);

export const SCRIPTS: Readonly<Record<Fault['kind'], Script>> = {
  none: () => 'pass',
  duplicate: () => 'pass',

  'hold-then-kill': (moment) => async () => {
    const isSend = moment.rig.settings.send !== undefined;
    const holdMs = isSend ? ACKNOWLEDGEMENT_WAIT_MS : COMMIT_WAIT_MS + moment.profile.workMs;
    note(moment, 'delayed', `${capital(requestName(moment))} was delayed.`);
    if (!(await killIfDone(moment, () => false, holdMs))) kill(moment, ' before the request arrived');
  },

  'kill-before': (moment) => async () => {
    const isOvertaken = await killIfDone(moment, () => false, isCommit(moment) ? 0 : SHORT_HOLD_MS);
    if (!isOvertaken) kill(moment, ` before ${requestName(moment)} arrived`);
  },

  // Killing at once has the same effect as killing when the response arrives, and leaves no race.
  'kill-after': (moment) => {
    kill(moment, isRequest(moment) ? ` before the response to ${requestName(moment)}` : '');
    return 'pass';
  },

  'dependency-error': (moment) => {
    const is503 = moment.fault.variant === 'http-503';
    const what = is503 ? 'got HTTP 503' : 'failed, because the connection closed';
    note(
      moment,
      is503 ? 'HTTP 503' : 'connection closed',
      `${capital(requestName(moment))} ${what}. It was not processed.`,
    );
    return is503 ? 'error' : 'disconnect';
  },

  'lost-response': (moment) => {
    note(moment, 'response lost', `${capital(requestName(moment))} was processed, but the response was lost.`);
    return 'drop-response';
  },

  'retriable-error': (moment) => {
    const error = RETRIABLE_ERRORS[isCommit(moment) ? 'commit' : 'Produce'];
    note(moment, error, `${capital(requestName(moment))} failed with ${error}.`);
    return 'error';
  },

  'leader-change': (moment) => {
    const { acks = -1 } = moment.call;
    const outcome = acks === -1 ? 'got NOT_LEADER_OR_FOLLOWER' : `had acks=${acks}, and was lost with the old leader`;
    note(moment, 'leader change', `The partition got a new leader. ${capital(requestName(moment))} ${outcome}.`);
    return 'leader-change';
  },

  'slow-call': (moment) => async () => {
    note(moment, 'delayed', `${capital(requestName(moment))} was delayed.`);
    await moment.rig.until(() => false, SHORT_HOLD_MS + moment.profile.workMs);
    note(moment, 'arrives', 'The delayed request arrived.');
  },

  sigterm: (moment) => (release) => shutDown(moment, 'SIGTERM', release),
  sigint: (moment) => (release) => shutDown(moment, 'SIGINT', release),

  evict: (moment) => async () => {
    note(
      moment,
      'evicted',
      `${moment.call.instance.name} was removed from the group just before ${requestName(moment)}.`,
    );
    await moment.call.instance.evict();
  },

  zombie: (moment) => async () => {
    const { instance } = moment.call;
    instance.signal('SIGSTOP');
    const when = isRequest(moment) ? ` before ${requestName(moment)} went out` : timing(moment);
    note(moment, 'paused', `${instance.name} was paused${when}, and lost its partitions.`);
    await instance.evict();
    // It cannot fetch while the paused instance has offsets in an open transaction.
    const isUp = ({ isReady, joinAtMs }: Instance): boolean =>
      isReady || (joinAtMs !== null && performance.now() - joinAtMs > HEARTBEAT_WAIT_MS + moment.rig.startMs / 2);
    await workOf(moment, await startSecond(moment, isUp));
    instance.signal('SIGCONT');
    note(moment, 'resumes', `${instance.name} resumed${isRequest(moment) ? ', and its request went out' : ''}.`);
  },

  join: (moment) => (release) =>
    duringRebalance(moment, release, async () => {
      const second = await startSecond(moment, ({ joinAtMs }) => joinAtMs !== null);
      if (second.joinAtMs !== null)
        moment.rig.conversation.noteFault(second.name, 'joins', `${second.name} joined the group.`);
      return second;
    }),

  leave: (moment) => (release) =>
    duringRebalance(moment, release, async () => {
      const other = moment.rig.running.find((each) => each !== moment.call.instance);
      if (other === undefined) return undefined;
      moment.rig.conversation.noteFault(other.name, 'SIGTERM', `${other.name} got SIGTERM and left the group.`);
      other.signal('SIGTERM');
      await awaitExit(moment, other);
      return undefined;
    }),
};

function isCommit({ call }: Moment): boolean {
  return COMMIT_APIS.includes(call.channel);
}

function isRequest({ afterMs, fault }: Moment): boolean {
  return afterMs === undefined && fault.point !== ACKNOWLEDGED;
}

function requestName({ call, message, fault }: Moment): string {
  if (call.channel === 'Fetch') return 'the next Fetch request';
  const request = call.protocol === 'kafka' ? `the ${call.channel} request` : `the request to ${call.channel}`;
  // A request without an id may already be for the next message.
  if (fault.point.includes('+') && call.label !== '')
    return `the request "${call.label.split(' ')[0]}" to ${call.channel}`;
  return message === null ? request : `${request} for ${message.id}`;
}

function timing({ afterMs }: Moment): string {
  return afterMs === undefined ? '' : ` ${Math.round(afterMs)} ms after the delivery`;
}

function capital(text: string): string {
  return text[0]!.toUpperCase() + text.slice(1);
}

function note({ rig, call }: Moment, label: string, sentence: string): void {
  rig.conversation.noteFault(call.instance.name, label, sentence);
}

function kill(moment: Moment, when = ''): void {
  const { instance } = moment.call;
  if (!instance.isAlive) return;
  instance.kill();
  note(moment, 'SIGKILL', `${instance.name} was killed (SIGKILL)${when || timing(moment)}.`);
}

/** Whether the service has declared the message done: by a commit, or by acknowledging it. */
function isDeclaredDone({ rig, message }: Moment): boolean {
  if (message === null) return false;
  return rig.settings.send === undefined ? rig.conversation.isCommitted(message) : message.isAcknowledged;
}

/** Keeps the request pending. Kills the instance and returns true if it declares the message done meanwhile. */
async function killIfDone(moment: Moment, isOver: () => boolean, msMax: number): Promise<boolean> {
  const isOvertaken = (): boolean => isRequest(moment) && isDeclaredDone(moment);
  await moment.rig.until(() => isOvertaken() || isOver() || !moment.call.instance.isAlive, msMax);
  if (isOvertaken()) kill(moment, ` while ${requestName(moment)} was still pending`);
  return isOvertaken();
}

async function shutDown(moment: Moment, signal: 'SIGTERM' | 'SIGINT', release: () => void): Promise<void> {
  const { instance } = moment.call;
  const when = isRequest(moment) ? ` while ${requestName(moment)} was pending` : timing(moment);
  note(moment, signal, `${instance.name} got ${signal}${when}.`);
  instance.signal(signal);
  if (isRequest(moment) && (await killIfDone(moment, () => false, SHUTDOWN_HOLD_MS))) return;
  release();
  await awaitExit(moment, instance);
}

async function awaitExit({ rig }: Moment, instance: Instance): Promise<void> {
  const hasExited = await rig.until(() => !instance.isAlive, SHUTDOWN_MS_MAX);
  if (!hasExited) instance.kill();
  const sentence = hasExited ? 'exited' : `was killed, because it had not exited after ${SHUTDOWN_MS_MAX / 1000} s`;
  rig.conversation.noteFault(instance.name, hasExited ? 'exit' : 'SIGKILL', `${instance.name} ${sentence}.`);
}

/** Also records whether the two instances can coexist. */
async function startSecond({ rig, profile, call }: Moment, isUp: (second: Instance) => boolean): Promise<Instance> {
  const second = await rig.startInstance();
  await rig.until(() => isUp(second) || !second.isAlive, 2 * rig.startMs + 2000);
  if (second.exit !== null && second.joinAtMs === null) {
    profile.singleInstance = `a second instance ${second.exit}. If the service listens on a port, pass {port} to it`;
  }
  const identitiesOf = ({ members, transactionalIds }: Instance): (string | null)[] => [
    ...[...members.values()].map(({ groupInstanceId }) => groupInstanceId),
    ...transactionalIds,
  ];
  await rig.until(() => second.members.size > 0 || !second.isAlive, SHORT_HOLD_MS);
  if (identitiesOf(second).some((id) => id !== null && identitiesOf(call.instance).includes(id))) {
    profile.singleInstance = 'instances share a group.instance.id or transactional.id, so each fences the one before';
  }
  return second;
}

/** Waits until an instance has done what it can. It may be blocked by a lock of the other instance. */
async function workOf({ rig, profile }: Moment, instance: Instance): Promise<void> {
  const isIdle = (): boolean => performance.now() - rig.conversation.activeAtMs > SHORT_HOLD_MS + quietMsOf(profile);
  const hasHadTime = (): boolean => performance.now() - (instance.readyAtMs ?? 0) > profile.timed.workMs;
  await rig.until(() => !instance.isReady || (isIdle() && hasHadTime()), COMMIT_WAIT_MS + 2 * profile.workMs);
}

/** Stalls all work of the instance while `change` causes a rebalance, until the instance has had time to react. */
async function duringRebalance(
  moment: Moment,
  release: () => void,
  change: () => Promise<Instance | undefined>,
): Promise<void> {
  const { rig, call, profile } = moment;
  const { instance } = call;
  let resume = (): void => {};
  const stalled = new Promise<void>((resolve) => {
    resume = resolve;
  });
  const isWork = (other: Call): boolean => other.protocol !== 'kafka' || other.channel === 'Produce';
  rig.conversation.intercept = (other) => (other.instance === instance && isWork(other) ? stalled : 'pass');
  try {
    if (isRequest(moment))
      note(moment, 'delayed', `${capital(requestName(moment))} was delayed, and so were those after it.`);
    const sinceMs = performance.now();
    const second = await change();
    const hasNoticed = (): boolean =>
      instance.rebalanceAtMs > sinceMs || second?.isReady === true || second?.isAlive === false;
    if (await killIfDone(moment, hasNoticed, HEARTBEAT_WAIT_MS)) return;
    if (await killIfDone(moment, () => false, REVOKE_WAIT_MS)) return;
    if (second !== undefined) await workOf(moment, second);
    if (isRequest(moment) && instance.isAlive) note(moment, 'arrives', 'The delayed requests arrived.');
  } finally {
    rig.conversation.intercept = () => 'pass';
    release();
    resume();
  }
  // The rest of the rebalance belongs to this run.
  await rig.until(
    () => rig.running.every(({ isReady }) => isReady) || profile.singleInstance !== null,
    HEARTBEAT_WAIT_MS,
  );
}
