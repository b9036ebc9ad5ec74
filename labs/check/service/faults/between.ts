/**
 * A variant of `poison`, `tombstone` and `duplicate`: a write fails between such records, in one partition or queue.
 *
 *     valid   unusual   valid   valid   FAILS   unusual   valid   valid   valid
 *
 * A filter for the first shifts the index of the failed message, and a commit of the second passes it. It is also the
 * middle of the valid ones, which is the item that a bulk request rejects. The variant names the kind of the failure.
 */
import { isToBroker } from '../broker-terms.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Call } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';
import { OBSTACLES } from '../symptom.ts';
import { REACTION_MS, SLOW_CALL_MS } from '../timing.ts';
import { CLOSED, errorsOf, type Failure, failing, transientFailureOf } from './conditions/calls.ts';
import { under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import type { Scenario, Scene } from './plugin.ts';
import { isWork, type ObservedPoint } from './profile.ts';
import { isAcceptedOnlyUnder, noteAtBroker } from './steps.ts';
import { mainWriteOf, mayWrite } from './writes.ts';

/** A check tries the first that `--faults` allows. */
export const BETWEEN_VARIANTS = {
  'lasting-error': 'A write fails for a moment, with such a record before its message and another after it.',
  'server-error': 'A write gets an error, with such a record before its message and another after it.',
  'dependency-error': 'A write fails once, with such a record before its message and another after it.',
};
const ATTEMPTS_MAX = 10;

export interface Between {
  /** The kinds of the unusual records, and of the failure. */
  readonly kind: string;
  readonly failure: string;
  /** Those of the unusual records. */
  readonly ids: readonly string[];
  /** They come before the one message, and after the other, whose write fails. */
  readonly before: string;
  readonly after: string;
}

export const BETWEEN = sentence('between', {
  en: ({ kind, ids, before, after }: Between, c) => {
    const what = { duplicate: `copies of ${ids[0]}`, tombstone: 'tombstones' }[kind] ?? 'text that cannot be parsed';
    return [
      `The ${c.hasQueues ? 'message' : 'record'} before ${before} and the one after ${after} were ${what}.`,
      kind,
    ];
  },
  zh: ({ kind, ids, before, after }) => {
    const label = { duplicate: '重复消息', tombstone: '墓碑消息' }[kind];
    const what = kind === 'duplicate' ? t`${ids[0]!}的重复消息` : (label ?? '无法解析的文本');
    return [t`${before}的前一条和${after}的后一条都是${what}。`, label ?? '坏消息'];
  },
});

/** Only `lasting-error` also stands for the errors of a broker. */
function writeOf({ rig, profile, fault }: Scene, variant: string): ObservedPoint | undefined {
  const failsBroker = variant === 'lasting-error' && rig.conversation.traits.producer?.acks !== 0;
  const writes = profile.points.filter(
    (each) =>
      each.service === (fault.service ?? '') && isWork(each) && mayWrite(each) && (failsBroker || !isToBroker(each)),
  );
  // A relay's write comes after the commit, whatever the consumer does with the other records.
  return writes.length === 0 || rig.routine.isDeferred ? writes[0] : mainWriteOf(writes);
}

/** Call it when the service has finished with the unusual record alone. */
export function proposeBetween(scene: Scene): Scenario | undefined {
  const { rig, profile, fault } = scene;
  const kinds = Object.keys(BETWEEN_VARIANTS);
  if (fault.variant !== undefined || profile.isQuick || isAcceptedOnlyUnder(scene, [...kinds, 'hold-then-kill']))
    return undefined;
  // It would show the accepted loss again, and the result would advise accepting that under this kind too.
  if (rig.accept.some(({ kind, faults }) => kind === 'lost' && faults === undefined)) return undefined;
  const variant = kinds.find((kind) => rig.settings.faults.selected.includes(kind) && writeOf(scene, kind));
  if (variant === undefined) return undefined;
  // A service that retries from memory loses a committed message only in a crash.
  const proposal: Scenario = { ...fault, variant, needsPass: true, isLate: true, watches: '*' };
  scene.propose(proposal);
  return proposal;
}

export async function failBetween(scene: Scene, unusualAt: (side: 'before' | 'after') => Message[]): Promise<void> {
  const { feed } = scene;
  const { kind, variant = '' } = scene.fault;
  const write = writeOf(scene, variant);
  const valid = (length: number): Message[] => Array.from({ length }, () => feed.createIn(0));
  // An idle service may take the first message as a batch of its own.
  const [opening, before, inner, after] = [valid(1), unusualAt('before'), valid(3), unusualAt('after')];
  const target = inner.at(-1)!;
  const unusual = [...before, ...after].map(({ id }) => id);
  noteAtBroker(scene, kind, BETWEEN({ kind, failure: variant, ids: unusual, before: inner[0]!.id, after: target.id }));
  await failBriefly(scene, [...opening, ...before, ...inner, ...after, ...valid(3)], {
    target,
    failure: variant,
    isAttempt: (call, first) => write !== undefined && isAttempt(call, target, write, first),
    // A service with dead letters may pick the wrong message only after its last retry.
    lastsLonger: () => kind === 'poison' && before[0]!.deadLetter !== undefined,
  });
}

interface BriefFailure {
  readonly target: Message;
  /** One of `BETWEEN_VARIANTS`. */
  readonly failure: string;
  isAttempt(call: Call, first: Call | undefined): boolean;
  lastsLonger?(): boolean;
}

/** Gives the messages, and fails the attempts at one of them. */
export async function failBriefly(scene: Scene, messages: readonly Message[], brief: BriefFailure): Promise<void> {
  const { rig, feed, profile } = scene;
  const { target, failure } = brief;
  const failed: Call[] = [];
  const isSpent = (): boolean => failed.length >= (failure === 'lasting-error' ? ATTEMPTS_MAX : 1);
  const hits = (call: Call): boolean => {
    if (isSpent() || !brief.isAttempt(call, failed[0])) return false;
    failed.push(call);
    return true;
  };
  const errors = failing(hits, failure === 'dependency-error' ? () => CLOSED : narrowestFailureOf);
  const isOver = (): boolean => isSpent() || !failed[0]!.instance.isAlive || target.deadLetter !== undefined;
  const isIdle = (): boolean => !feed.isBusy && rig.now() - rig.conversation.activeAtMs > profile.lossGraceMs;
  await under(stageOf(scene), errors, async () => {
    scene.give(messages);
    const deadlineMs = rig.now() + profile.stuckMs;
    while (failed.length === 0) {
      if (isIdle() || rig.now() > deadlineMs) return scene.skip(OBSTACLES.unreached, true);
      await rig.supervise();
      await rig.tick();
    }
    await rig.until(isOver, SLOW_CALL_MS);
    if (brief.lastsLonger?.()) await rig.until(isOver, REACTION_MS - SLOW_CALL_MS);
  });
}

/** A write to another place, such as a dead letter, is not an attempt. */
function isAttempt(call: Call, message: Message, write: ObservedPoint, first: Call | undefined): boolean {
  const point = call.points.get(message);
  if (point === undefined || call.channel !== write.channel || !mayWrite(call)) return false;
  if (point.includes('+') && !write.point.includes('+')) return false;
  if (isToBroker(call)) return call.label.split(', ').some((topic) => write.label.split(', ').includes(topic));
  return first === undefined || call.targets!.every((each) => first.targets!.includes(each));
}

/** Only an error for one item of a batch has an index. */
function narrowestFailureOf(call: Call): Failure {
  return errorsOf(call).find(({ label }) => label === 'item-rejected') ?? transientFailureOf(call);
}
