/** What each kind of step does, and to which services it applies. */
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { COMMIT_APIS, isToBroker } from '../../broker-terms.ts';
import type { Call } from '../../rig/conversation.ts';
import { HANDLER_SILENCE_MS, REACTION_MS, SLOW_CALL_MS, TRAFFIC_INTERVAL_MS } from '../../timing.ts';
import {
  CLOSED,
  errorsOf,
  failing,
  held,
  quietlySlow,
  RESPONSE_LOST,
  type Selector,
  slow,
  unavailable,
} from '../conditions/calls.ts';
import { type Condition, together } from '../conditions/condition.ts';
import { duplicate } from '../duplicate.ts';
import type { Points, Scene } from '../plugin.ts';
import { FULL_SIZE, handlerMsOf, isWork, messageMsOf } from '../profile.ts';
import { canTakeMore } from '../steps.ts';
import type { Fleet } from './fleet.ts';
import { STEP_KINDS, type Step, type StepKind } from './plan.ts';

/** A step hits one call or message in this many. */
const PERIODS = [3, 5, 7];
const BACKLOG_MAX = 600;
const COPIES = 3;

export function stepKindsOf({ work, calls, hasGroup, isConsumer, isFirst, search }: Points): StepKind[] {
  const { settings } = search.rig;
  const isFed = isFirst && search.feed.source.isLog;
  const applies: Record<StepKind, boolean> = {
    'server-error': calls.some((each) => errorsOf(each).length > 0),
    'lasting-error': calls.length > 0,
    'dependency-error': calls.length > 0,
    'lost-response': work.length > 0 || hasGroup,
    'slow-call': work.length > 0,
    latency: work.length > 0,
    outage: calls.length > 0,
    'retriable-error': work.length > calls.length || hasGroup,
    'broker-outage': true,
    duplicate: isFed && settings.steps.length === 1 && duplicate.whyLeftOut!(search) === null,
    backlog: isFed,
    'kill-after': true,
    sigterm: platformLacks('sigterm') === null,
    zombie: hasGroup && platformLacks('pause-signals') === null,
    evict: hasGroup,
    nack: work.length > calls.length,
    'connection-close': true,
    cancel: isConsumer,
  };
  return STEP_KINDS.filter((kind) => applies[kind] && settings.faults.combined.includes(kind));
}

export function conditionOf({ kind, choice }: Step, scene: Scene, fleet: Fleet): Condition {
  const pick = <T>(all: readonly T[]): T | undefined => all[choice % all.length];
  const own = scene.profile.points.filter(({ service }) => service === (scene.fault.service ?? ''));
  const dependency = pick(own.filter((each) => isWork(each) && !isToBroker(each)));
  const isCall: Selector = ({ channel }) => channel === dependency?.channel;
  const isWrite: Selector = (call) => isWork(call) || COMMIT_APIS.includes(call.channel);
  const { broker } = scene.rig.conversation;
  const hasCoordinator = scene.rig.rabbitmq === undefined && scene.feed.source.isLog;
  const period = pick(PERIODS)!;
  switch (kind) {
    case 'server-error':
      return failing(someCalls(isCall, period), (call) => pick(errorsOf(call)));
    case 'lasting-error':
      return failing(someMessages(isCall, period), (call) => pick(errorsOf(call)) ?? CLOSED);
    case 'dependency-error':
      return failing(someCalls(isCall, period), () => CLOSED);
    case 'lost-response':
      return failing(someCalls(isWrite, period), () => RESPONSE_LOST);
    case 'retriable-error':
    case 'nack':
      return failing(
        (call) => isToBroker(call) && isWrite(call),
        (call) => errorsOf(call)[0],
      );
    case 'slow-call':
      return held(someCalls(isWork, period));
    case 'latency':
      return together(slow(isWrite, Math.round((2 * SLOW_CALL_MS) / period)), (stage) =>
        stage.delayRebalances(HANDLER_SILENCE_MS),
      );
    case 'outage':
      return unavailable(dependency?.channel ?? broker, 'down');
    case 'broker-outage':
      return unavailable(broker, choice % 2 === 0 || !hasCoordinator ? 'down' : 'unavailable');
    case 'duplicate':
      return copies(scene);
    case 'backlog':
      // Without a delay, a fast service would need many thousands of messages to fall behind.
      return together(quietlySlow(isWork, period), backlog(scene));
    case 'kill-after':
      return fleet.crash(choice);
    case 'sigterm':
      return fleet.shutdown(choice);
    case 'zombie':
      return fleet.pause(choice);
    case 'evict':
      return fleet.eviction(choice);
    case 'connection-close':
      return fleet.disconnection(choice);
    case 'cancel':
      return fleet.cancellation(choice);
  }
}

function someCalls(hits: Selector, period: number): Selector {
  let count = 0;
  return (call) => hits(call) && count++ % period === 1;
}

/** Every call that names one of the chosen messages, or any call if none shows its message. */
function someMessages(hits: Selector, period: number): Selector {
  const chosen = new Map<object, boolean>();
  const isChosen = (message: object): boolean =>
    chosen.get(message) ?? chosen.set(message, chosen.size % period === 1).get(message)!;
  return (call: Call) =>
    hits(call) &&
    [...call.points].some(([message, point]) => point.includes('#0+') || (!point.includes('+') && isChosen(message)));
}

/** With `--ordered`, a copy of a dead letter could rightly take effect after later messages, so none is copied. */
function copies(scene: Scene): Condition {
  const { rig, feed, batch } = scene;
  return (stage) => {
    const messages = batch.filter(
      (each) => !rig.settings.ordered || (feed.source.isDeclaredDone(each) && !each.hasFailedCall),
    );
    scene.give(messages.slice(-COPIES));
    if (messages.length > 0) stage.note(rig.conversation.broker, 'copies', { type: 'copies' });
    return () => {};
  };
}

function backlog(scene: Scene): Condition {
  const { rig, feed, profile } = scene;
  // Before a backlog has measured the handler, a flush interval would count as work.
  const isUnmeasured = profile.messageMs === null && profile.bufferMs > REACTION_MS;
  const messageMs = isUnmeasured ? handlerMsOf(profile) / FULL_SIZE : messageMsOf(profile);
  const size = Math.min(BACKLOG_MAX, Math.ceil((2 * REACTION_MS) / messageMs));
  return (stage) => {
    stage.note(rig.conversation.broker, 'backlog', { type: 'backlog', size });
    profile.limits.backlog = Math.max(profile.limits.backlog, size);
    const stop = rig.clock.every(TRAFFIC_INTERVAL_MS, () => {
      if (canTakeMore(scene, size / 2)) scene.give(feed.create(size));
    });
    return () => {
      stop();
      stage.note(rig.conversation.broker, 'normal traffic', { type: 'normal-traffic' });
    };
  };
}
