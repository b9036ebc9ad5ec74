/**
 * The run without faults. It fills in the profile, or explains why the service cannot be checked.
 *
 * Invariant: at least one message has had all of its effects. If others have not, the run has violations.
 */

import { isChangelog } from '../broker-terms.ts';
import { COMMIT_WAIT_MS, FULL_SIZE, isWork, type Search } from '../faults/profile.ts';
import { isAccepted } from '../judge/accepted.ts';
import { routineOf, stepsIn } from '../judge/holding.ts';
import { idsWith } from '../judge/ledger.ts';
import { NO_FAULT } from '../plan/fault.ts';
import type { Warning } from '../result.ts';
import { CheckSetupError } from '../result.ts';
import { MORE_DATA } from '../rig/accounts.ts';
import type { Call, Interceptor } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';
import { appliedOf, awaitEffects, lacksEffect, readEffects } from '../rig/readings.ts';
import { STEP_MS, TIMED_WORK_MS_MIN } from '../timing.ts';
import { judged } from './case.ts';
import { effectsError, latenessError } from './explain-setup.ts';
import { FirstMessage } from './first-message.ts';
import { listsCopies, noteIdentical } from './identical.ts';
import { middlesOf } from './injection.ts';
import { checkExpectations, dropOutdated, learnEffects } from './learn.ts';
import { awaitRecords, checkMainPath, neverCommits, owesCommit } from './main-path.ts';
import { isNewlyRejected, refusalOf } from './marks.ts';
import { NoReferenceError } from './no-reference.ts';
import { idsOf, readOf } from './observe.ts';
import { pointsIn, redeliveredIn } from './points.ts';
import { lastOutputOf, markBadRecords, type Run } from './run.ts';
import { observeIdleStores } from './snapshots.ts';
import { firstSizeOf, giveBatch, start } from './start.ts';
import { noteEarlyOutputs } from './traffic.ts';
import { awaitMessages, type Settled } from './wait.ts';

const TIMED_SIZE_MAX = 400;

/** @throws CheckSetupError */
export async function baseline(search: Search): Promise<Run> {
  const { rig, feed, profile } = search;
  const { conversation, settings } = rig;
  const calls: Call[] = [];
  let [bufferMs, burstMs]: (number | undefined)[] = [];
  const record: Interceptor = (call) => {
    const { firstDeliveryAtMs } = conversation;
    if (isWork(call) && firstDeliveryAtMs !== null) bufferMs ??= rig.now() - firstDeliveryAtMs;
    if (calls.length < 10_000) calls.push(call);
    return 'pass';
  };
  const before = await observeIdleStores(search);
  noteEarlyOutputs(rig);
  conversation.interceptors.add(record);
  let skippedRun: Run | undefined;
  let { batch, skipped } = await start(search, async (early) => {
    const readings = await readEffects(rig).catch(() => new Map());
    const reads = [readOf(rig, early, readings, { kind: 'start', ids: idsOf(early) })];
    const settled = { readings, reads, skipped: early, stuck: [], completeAtMs: 0, idleMs: 0, readError: null };
    skippedRun = runOf(search, early, settled);
  });
  const again = async (): Promise<void> => {
    conversation.beginRun();
    calls.length = 0;
    bufferMs = burstMs = undefined;
    batch = await giveBatch(search, FULL_SIZE);
  };
  if (firstSizeOf(rig) === 1) {
    // A violation among the messages of learning is judged like one in the baseline.
    [batch, burstMs] = await learnEffects(search, batch[0]!, before);
    if (batch.length === 0) await again();
    else if (profile.hasReference) profile.lossGraceMs = burstMs;
  }
  checkExpectations(search);
  const watch = firstSizeOf(rig) === 1 ? undefined : new FirstMessage(search, batch[0]!);
  let settled = await (watch?.during(() => settle(search, batch)) ?? settle(search, batch));
  const coldMs = burstMs ?? workMsOf(search, settled);
  if (coldMs > settings.stuckTimeoutMs && !feed.source.isLog) throw latenessError(search, batch, coldMs);
  const mayBeCold = coldMs > STEP_MS && !settings.isAutomatic && feed.source.isLog;
  if (mayBeCold && runOf(search, batch, settled).sightings.length === 0) {
    await again();
    settled = await settle(search, batch);
  }
  profile.workMs = Math.max(burstMs ?? workMsOf(search, settled), profile.relay.delayMs);
  profile.bufferMs = bufferMs ?? 0;
  profile.lossGraceMs = (feed.source.isLog ? 1000 : 2000) + profile.workMs + Math.max(coldMs, profile.workMs);
  profile.timed = { size: FULL_SIZE, workMs: profile.workMs };
  learnPipeline(search, batch);
  profile.commitsPromptly =
    conversation.consumption.pipeline.size > 0 && (await rig.until(() => conversation.isAllCommitted, STEP_MS));
  conversation.interceptors.delete(record);
  learnHabits(search, batch, calls);
  // Until the usual writes were known, any write seemed to hold its message.
  if (profile.hasReference && idsWith('pending', profile.ledger).length > 0 && settled.stuck.length === 0)
    settled = await settle(search, batch);
  rig.deadLetters.isBaseline = false;
  conversation.earlyOutput.isClosed = true;
  if (rig.broker.incompatibility !== undefined) throw new CheckSetupError(rig.broker.incompatibility);

  const isStrict = settings.strict && !isAccepted({ kind: 'offset-reset' }, settings.accept);
  if (skipped !== null && isStrict && skippedRun?.sightings.length) return skippedRun;
  if (skipped !== null) profile.warnings.push(offsetResetWarning(search));
  profile.isBlocked = settled.stuck.length > 0;
  if (!profile.isBlocked) noteIdentical(rig, batch, settled.readings);
  let result = runOf(search, batch, settled);
  if (result.sightings.length > 0) return result;
  await checkMainPath(search, batch);
  if (rig.supports('acknowledgements')) {
    const unacknowledged = await awaitAcknowledgement(search, batch);
    if (unacknowledged !== undefined) return unacknowledged;
  } else if (await neverCommits(search, batch)) {
    // The restarted service processes its messages again. The sums then start from there.
    const { history } = runOf(search, batch, await awaitMessages(search, batch, null));
    rig.totals.checkpoint(() => true);
    profile.uncommittedRestart = history.map((each) =>
      each.type === 'scenario' ? { ...each, habits: { ...each.habits, neverCommits: true } } : each,
    );
    // The faults start from messages that have been processed once.
    await again();
    noteIdentical(rig, batch, (settled = await settle(search, batch)).readings);
    result = runOf(search, batch, settled);
    if (result.sightings.length > 0) return result;
  }
  if (profile.commitsPromptly && !settled.readings.shortfall?.withHeld) {
    // A commit on a timer can follow one batch by chance, but not two.
    const round = feed.createRound();
    feed.give(round);
    settled = await awaitMessages(search, round, null, { held: 'leave', commitMs: 0, awaitsAcknowledgements: false });
    profile.commitsPromptly = await rig.until(() => conversation.isAllCommitted, STEP_MS);
    if (settled.skipped.length > 0) return runOf(search, [...batch, ...round], settled);
  }
  const violating = feed.source.isLog && !profile.points.some(isWork) ? await calibrate(search) : undefined;
  return violating ?? result;
}

/** Returns the run in which the service is stuck, if it acknowledges no message. */
async function awaitAcknowledgement(search: Search, batch: readonly Message[]): Promise<Run | undefined> {
  const { rig, profile } = search;
  if (!owesCommit(search)) return undefined;
  if (await rig.until(() => !owesCommit(search), COMMIT_WAIT_MS)) return undefined;
  // Every wait now includes the acknowledgements.
  profile.commitsPromptly = true;
  const settled = await awaitMessages(search, batch, null);
  profile.isBlocked = profile.commitsPromptly = owesCommit(search);
  return profile.isBlocked ? runOf(search, batch, settled) : undefined;
}

function runOf(search: Search, batch: readonly Message[], settled: Settled): Run {
  const { rig } = search;
  // A total also covers the batches since its checkpoint.
  const earlier = rig.totals.effects.length === 0 ? [] : rig.totals.open;
  const result = judged(search, NO_FAULT, [...new Set([...earlier, ...batch])], settled);
  return { fault: NO_FAULT, size: FULL_SIZE, hasFired: true, batch, settled, output: lastOutputOf(rig), ...result };
}

/** @throws CheckSetupError if no message works, or if the effects list several different things for every message. */
async function settle(search: Search, batch: readonly Message[]): Promise<Settled> {
  const { rig, feed } = search;
  await awaitRecords(search);
  // After a reference, a message that is held for longer is overdue, and the search waits for it.
  const settled = await awaitMessages(search, batch, null, { held: search.profile.hasReference ? 'leave' : 'await' });
  const { readings } = settled;
  if (dropOutdated(search, readings)) return settle(search, batch);
  const works = (message: Message): boolean =>
    message.deadLetter === undefined &&
    !lacksEffect(message, readings, rig) &&
    (readings.size > 0 || [...(readings.growth?.values() ?? [])].some(Boolean));
  const isRepeated = [...readings].some(([source, reading]) =>
    batch.every((each) => appliedOf(each, source, reading, rig).times > 1 && !listsCopies(source, reading, each)),
  );
  const isForbidden =
    !search.profile.hasReference && runOf(search, batch, settled).sightings.some(({ kind }) => kind === 'duplicated');
  // A service that reads only some partitions needs another option, not a fix.
  const isPartial =
    feed.source.isLog &&
    rig.conversation.traits.members.size === 0 &&
    settled.stuck.length > 0 &&
    rig.latest!.positions.size < rig.settings.partitions;
  const isUsable =
    settled.readError === null && batch.every(({ isAcknowledged }) => isAcknowledged) && feed.sent.some(works);
  const rejected = feed.sent.some(works) ? undefined : feed.sent.find((each) => isNewlyRejected(rig, each));
  if (rejected !== undefined)
    throw new NoReferenceError(
      `${rejected.id} ended with ${refusalOf(rig, rejected)} before mqlab had learned what a message does. ${MORE_DATA}`,
    );
  if (!isUsable || isPartial || (isRepeated && isForbidden)) throw await effectsError(search, batch, settled);
  markBadRecords(search, batch, true);
  return settled;
}

function workMsOf({ rig }: Search, { completeAtMs }: Settled): number {
  return Math.max(0, completeAtMs - (rig.conversation.firstDeliveryAtMs ?? completeAtMs));
}

/** The topics that the service both writes and reads without faults, as between the services of a saga. */
function learnPipeline({ rig }: Search, batch: readonly Message[]): void {
  const { consumption, traits } = rig.conversation;
  for (const { topic } of batch.flatMap(({ places }) => places)) {
    const isRouted =
      batch.filter(({ places }) => places.some((each) => each.topic === topic)).length > batch.length / 2;
    if (isRouted && traits.fetchedTopics.has(topic) && !isChangelog(topic) && !rig.deadLetters.has(topic))
      consumption.pipeline.add(topic);
  }
}

function learnHabits({ rig, feed, profile }: Search, batch: readonly Message[], calls: readonly Call[]): void {
  const { history, traits } = rig.conversation;
  const redelivered = redeliveredIn(history, rig.settings.services.length > 1);
  const { points, omitted, written, positional } = pointsIn(calls, batch, redelivered);
  Object.assign(profile, { points, written });
  for (const name of positional) traits.positionalDependencies.add(name);
  for (const [channel, shapes] of omitted) {
    const shown = [...shapes].slice(0, 3).map((shape) => `"${shape}"`);
    profile.notes.push(
      `Faults at further requests to ${channel}, which repeat or have no fixed place: ${shown.join(', ')}.`,
    );
  }
  const complete = [...middlesOf(batch), ...batch].find((each) => !profile.ledger.entries.has(each.id));
  const { id, writes, outputAtMs, declaredAtMs } = complete ?? middlesOf(batch)[0] ?? batch[0]!;
  const lastAtMs = Math.max(outputAtMs ?? 0, ...writes.map(({ atMs }) => atMs));
  // A later service or step always follows the commit of an earlier one.
  const isDeferred =
    feed.source.isLog && (rig.settings.services.length > 1 || rig.settings.steps.length > 1)
      ? stepsIn(history, [id]).deferred.length > 0
      : declaredAtMs !== null && declaredAtMs < lastAtMs;
  const { inline, deferred } = stepsIn(history, idsOf(batch));
  // A poll that leads to no step after the commit can lead to any step.
  const isKnown = traits.polledDependencies.size === 0 || (deferred.length > 0 && profile.commitsPromptly);
  rig.routine = { ...routineOf(writes, outputAtMs, isDeferred), inline: isKnown ? inline : [] };
}

/**
 * Finds a batch size that keeps the service busy long enough for a timed fault to hit its handler. Returns the run of
 * a batch that has a violation.
 */
async function calibrate(search: Search): Promise<Run | undefined> {
  const { rig, profile } = search;
  const { conversation } = rig;
  for (let size = FULL_SIZE; ; size *= 4) {
    conversation.beginRun();
    const batch = await giveBatch(search, size);
    // Reading the effects takes time too, so the last reading that was incomplete is the better estimate.
    const busyUntilMs = (await awaitEffects(rig, batch, rig.settings.stuckTimeoutMs)) ?? rig.now();
    const result = runOf(search, batch, await settle(search, batch));
    if (result.sightings.length > 0) return result;
    profile.timed = { size, workMs: Math.max(1, busyUntilMs - (conversation.firstDeliveryAtMs ?? busyUntilMs)) };
    if (profile.timed.workMs >= TIMED_WORK_MS_MIN || size * 4 > TIMED_SIZE_MAX) return undefined;
  }
}

function offsetResetWarning({ rig }: Search): Warning {
  if (rig.conversation.traits.members.size === 0 && rig.conversation.commitAtMs === null)
    return {
      kind: 'offset-reset',
      text: `${rig.settings.service} joins no consumer group and starts at the end of a partition, so it skips the messages that are already there.`,
      fix: 'Save its position after each message, in a consumer group or in its database. Without a saved position, start at the earliest offset.',
    };
  return {
    kind: 'offset-reset',
    text: `${rig.settings.service} starts at the end of a partition for which its group has no offset, so it skips the messages that are already there. The check continued as if the group had committed before.`,
    fix: 'Set auto.offset.reset=earliest. Otherwise a new group can lose messages. If the group always has offsets, add --existing-group.',
  };
}
