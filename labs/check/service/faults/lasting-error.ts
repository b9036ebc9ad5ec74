/** Fast errors use up a retry budget that an outage does not, because a connection pool waits through an outage. */
import { groupBy } from '../group-by.ts';
import { eventsOf } from '../judge/history.ts';
import { isHeld } from '../rig/readings.ts';
import { lastingMsOf, REACTION_MS } from '../timing.ts';
import { CLOSED, errorsOf, type Failure, failing, type Selector } from './conditions/calls.ts';
import { under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import type { FaultPlugin, Moment } from './plugin.ts';
import type { ObservedPoint } from './profile.ts';
import { isOvertaken, note, requestName, withTraffic } from './steps.ts';

const ATTEMPTS_MAX = 30;
const EXITS_MAX = 3;
/** A backoff grows by at most this factor. */
const BACKOFF_GROWTH_MAX = 3;

export const lastingError: FaultPlugin = {
  description: "One message's call fails every time, until the service gives up or has retried for long.",
  phase: 'waiting',
  points: ({ work }) => [...groupBy(work, ({ channel }) => channel).values()].map(lastWriteOf),
  smallerSizes: () => [],

  inject(moment) {
    const { call } = moment;
    if (call.acks === 0) {
      moment.skip('A Produce request with acks=0 gets no response.', true);
      return 'pass';
    }
    const failureOf = (each: typeof call): Failure => errorsOf(each)[0] ?? CLOSED;
    const { action, label, text } = failureOf(call);
    // One sentence stands for all attempts.
    const stage = { ...stageOf(moment), note: () => {} };
    note(moment, label, `${requestName(moment)} ${text}, and kept failing.`);
    stage.noteFailure(call);
    const condition = failing(attemptsOf(moment), failureOf);
    moment.track(under(stage, condition, () => withTraffic(moment, () => awaitDecision(moment))));
    return action;
  },
};

/** An outage hits the first request. A failure of the last write also leaves earlier work behind. */
function lastWriteOf(points: readonly ObservedPoint[]): ObservedPoint {
  const named = points.filter(({ point }) => !point.includes('+'));
  return named.findLast(({ role }) => role !== 'read') ?? named[0] ?? points[0]!;
}

function attemptsOf({ call: first, message }: Moment): Selector {
  let attempts = 1;
  return ({ channel, role, protocol, label, points }) => {
    // A write to another topic, such as a dead-letter topic, succeeds.
    const isSameTopic =
      protocol !== 'kafka' || label.split(', ').some((each) => first.label.split(', ').includes(each));
    const isOwn = message === null || points.get(message)?.includes('+') === false;
    return channel === first.channel && role === first.role && isSameTopic && isOwn && attempts++ < ATTEMPTS_MAX;
  };
}

async function awaitDecision(moment: Moment): Promise<void> {
  const { rig, call } = moment;
  const deadlineMs = rig.now() + lastingMsOf(rig.settings).errors;
  while (rig.now() < deadlineMs && !hasDecided(moment)) {
    await rig.supervise();
    await rig.tick();
  }
  rig.conversation.noteFault(call.protocol === 'kafka' ? 'Kafka' : call.channel, 'healed', 'The errors ended.');
}

function hasDecided(moment: Moment): boolean {
  const { rig, profile, message } = moment;
  const { history } = rig.conversation;
  const times = eventsOf(history, 'failed').map(({ atMs }) => atMs);
  const exits = eventsOf(history, 'fault').filter(({ label }) => label === 'exit');
  if (times.length >= ATTEMPTS_MAX || exits.length >= EXITS_MAX) return true;
  if (message === null) return false;
  if ([...message.forwardedTo].some((topic) => rig.isDeadLetterTopic(topic))) return true;
  const isOver = isOvertaken(moment) || eventsOf(history, 'sent').some(({ id }) => id === message.id);
  const gapMs = Math.max(0, ...times.slice(1).map((atMs, at) => atMs - times[at]!));
  const isSilent = rig.now() - times.at(-1)! > REACTION_MS + profile.workMs + BACKOFF_GROWTH_MAX * gapMs;
  // A retry topic or an outbox has a budget too.
  return isOver && isSilent && !isHeld(message, new Map(), rig);
}
