/**
 * Makes sure that messages take the service's main path without faults. Otherwise the faults would test only a part of
 * it, or its error handling, and a verdict would mean nothing.
 */

import { shellQuoted, shellWord } from '@mqlab/core/support/shell-word.ts';
import { destinationIn, isInternal, titleOf } from '../broker-terms.ts';
import { canStopGracefully, restartUnaided } from '../faults/instances.ts';
import { COMMIT_WAIT_MS, type Search, START_MS_MAX } from '../faults/profile.ts';
import { alwaysRejected, destinationOf } from '../judge/failed-calls.ts';
import { eventsOf } from '../judge/history.ts';
import { suspicionsOf } from '../judge/suspicions.ts';
import type { CheckSetupError } from '../result.ts';
import { nameOf } from '../rig/effect-source.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import { storedOffsetsIn } from '../stores/stored-offsets.ts';
import type { Problem } from '../symptom.ts';
import { isErrorLine } from '../text/log-line.ts';
import { effectsError, firstErrorOf, latenessError, setupError } from './explain-setup.ts';
import { idsOf } from './observe.ts';
import { evidenceAdvice, LOGGED_ERRORS, rejectionAdvice } from './setup-advice.ts';

/** The name by which `--ignore` accepts a service that commits nothing. */
export const NO_COMMIT = 'no-commit';
const UNKNOWN_TOPIC = /unknown.?topic|topic.{0,80}not (present|found|exist)/i;

function topicHintOf({ rig }: Search): string {
  const { missingOutput } = rig.settings.brokerDefinition.hints;
  return missingOutput === undefined ? '' : ` ${missingOutput}`;
}

function causeHintOf(search: Search, [first]: readonly Message[]): string {
  const { rig } = search;
  const lacksTopic = rig.conversation.errorLines.some((line) => UNKNOWN_TOPIC.test(line));
  return lacksTopic ? topicHintOf(search) : (evidenceAdvice(rig, first!, firstErrorOf(rig)) ?? '');
}

function isPublished({ forwardedTo, places }: Message): boolean {
  return forwardedTo.size > 0 || places.length > 0;
}

/**
 * With `--send`, waits until the latest messages have reached the broker.
 * @throws CheckSetupError if no record does, or if they take too long for a search.
 */
export async function awaitRecords(search: Search): Promise<void> {
  const { rig, feed, profile } = search;
  const { lateTimeoutMs, stuckTimeoutMs } = rig.settings;
  const { relay } = profile;
  if (feed.source.isLog || relay.isAnonymous) return;
  const instances = rig.running;
  const hasExited = (): boolean => instances.some(({ isAlive }) => !isAlive);
  await rig.until(() => !feed.isBusy || hasExited(), START_MS_MAX);
  const batch = feed.sent
    .slice(relay.awaited)
    .filter((each) => each.isAcknowledged && rig.conversation.batch.has(each));
  relay.awaited = feed.sent.length;
  if (batch.length === 0) return;
  const beganMs = rig.now();
  const hasRecord = await rig.until(() => batch.some(isPublished) || hasExited(), lateTimeoutMs);
  // One poll of a relay can fall in the middle of the batch.
  if (hasRecord) await rig.until(() => isPublished(batch.at(-1)!) || hasExited(), stuckTimeoutMs);
  if (hasExited()) return;
  if (!feed.sent.some(isPublished)) return requireAnyRecord(search);
  const lateMs = Math.max(...batch.map(({ outputAtMs }) => outputAtMs ?? 0)) - beganMs;
  if (lateMs > stuckTimeoutMs) throw latenessError(search, batch, lateMs);
  relay.delayMs = Math.max(relay.delayMs, lateMs);
  // If the effects are given, the run without faults reports this as a stall.
  if (!hasRecord && rig.settings.isAutomatic) throw noRecord(search);
}

function noRecord(search: Search): CheckSetupError {
  const { rig } = search;
  const { service, lateTimeoutMs } = rig.settings;
  const problem = `Without any fault, ${service} acknowledged messages, but none of them reached ${rig.conversation.broker} within ${lateTimeoutMs / 1000} s.`;
  const advice = `If a relay publishes them, run it too. Shorten its polling interval for the check, or raise --late-timeout.${topicHintOf(search)}`;
  return setupError(rig, { text: problem, advice, symptom: { type: 'unpublished', seconds: lateTimeoutMs / 1000 } });
}

/** Records without ids show that the service publishes, but not what. */
function requireAnyRecord(search: Search): void {
  const { rig, profile } = search;
  const topics = [...rig.conversation.traits.producedTopics].filter((each) => !isInternal(each));
  if (topics.length === 0) throw noRecord(search);
  profile.relay.isAnonymous = true;
  const name = topics.map(titleOf).find((each) => !isIgnored(each, rig.settings));
  if (name !== undefined)
    profile.gap ??= `No record in ${name} contains the id of a message. Put {id} in a field that the service publishes, or add --ignore ${shellQuoted(name)}.`;
}

/** @throws CheckSetupError if every message of the batch fails at some step. */
export async function checkMainPath(search: Search, batch: readonly Message[]): Promise<void> {
  const { rig, feed } = search;
  if (!feed.source.isLog && !feed.sent.some(isPublished)) requireAnyRecord(search);
  const isSuspect = (name: string): boolean =>
    destinationIn(name) !== undefined && rig.deadLetters.isSuspect(destinationIn(name)!);
  if (rig.totals.effects.length === 0 && rig.sources.map(nameOf).every(isSuspect))
    throw await effectsError(search, batch, null);
  const problem = rejectedStep(search, batch) ?? (await failedCommit(search, batch)) ?? loggedErrors(search, batch);
  if (problem !== undefined) throw setupError(rig, { ...problem, text: `Without any fault, ${problem.text}` });
}

function rejectedStep({ rig }: Search, batch: readonly Message[]): Problem | undefined {
  const { conversation, settings } = rig;
  const call = alwaysRejected(conversation.history, idsOf(batch));
  if (call === undefined) return undefined;
  const name = `errors of ${destinationOf(call)}`;
  if (isIgnored(name, settings)) return undefined;
  const api = settings.brokerDefinition.requests.publish;
  const what = call.type === 'request' ? `"${call.label}"` : `the ${api} request`;
  return {
    text: `one step of ${settings.service} fails for every message: ${what} to ${destinationOf(call)} got ${call.outcome}.`,
    advice: `${rejectionAdvice(rig, call)} If that is intended, add --ignore ${shellWord(name)}.`,
    symptom: {
      type: 'rejected',
      label: call.type === 'request' ? call.label : api,
      to: destinationOf(call),
      outcome: call.outcome!,
    },
  };
}

/** A line that only quotes a message is not an error of the service. */
function errorLinesOf({ rig }: Search, batch: readonly Message[]): readonly string[] {
  return batch.some(({ value }) => isErrorLine(value)) ? [] : rig.conversation.errorLines;
}

function loggedErrors(search: Search, batch: readonly Message[]): Problem | undefined {
  const { settings } = search.rig;
  const lines = errorLinesOf(search, batch);
  const lacksTopic = lines.filter((line) => UNKNOWN_TOPIC.test(line)).length >= batch.length;
  const isEachNamed = batch.every(({ id }) => lines.some((line) => line.includes(id)));
  if (!(lacksTopic || isEachNamed) || isIgnored(LOGGED_ERRORS, settings)) return undefined;
  return {
    text: `${settings.service} logs an error for every message, so it may never reach a part of its work.`,
    advice: `${causeHintOf(search, batch)} If the errors are harmless, add --ignore ${LOGGED_ERRORS}.`,
    symptom: { type: 'logs-errors' },
  };
}

/** Whether the service consumes as a member, has finished no message in the broker, and is expected to. */
export function owesCommit({ rig: { conversation, settings }, feed }: Search): boolean {
  const isMember = feed.source.isLog && conversation.traits.members.size > 0;
  return isMember && conversation.commitAtMs === null && !isIgnored(NO_COMMIT, settings);
}

/** A service that logs an error for every message and commits none may fail at its last step. */
async function failedCommit(search: Search, batch: readonly Message[]): Promise<Problem | undefined> {
  const { rig } = search;
  if (!owesCommit(search) || storesOffsets(search) || errorLinesOf(search, batch).length < batch.length)
    return undefined;
  if (await rig.until(() => !owesCommit(search), COMMIT_WAIT_MS)) return undefined;
  return {
    text: `${rig.settings.service} committed nothing, and logged errors. Every message may fail before its commit.`,
    advice:
      `${causeHintOf(search, batch)} If it commits rarely, lower the interval for the check. ` +
      `If it never commits on purpose, add --ignore ${NO_COMMIT}.`,
    symptom: { type: 'no-commit' },
  };
}

function storesOffsets({ rig: { stores } }: Search): boolean {
  return stores !== undefined && storedOffsetsIn(stores.latest).length > 0;
}

/** Whether a member of a group saves no position, so that it reads its messages again after a clean restart. */
export async function neverCommits(search: Search, batch: readonly Message[]): Promise<boolean> {
  const { rig } = search;
  const { conversation, settings } = rig;
  if (!owesCommit(search) || storesOffsets(search)) return false;
  // It may commit when it is stopped.
  if (!canStopGracefully()) return false;
  // Effects that the user has listed define the main path. Kafka Streams commits every 30 s.
  if (!settings.isAutomatic || conversation.traits.clientNames.has('assignor stream')) return false;
  if (await rig.until(() => !owesCommit(search), Math.max(COMMIT_WAIT_MS, settings.stuckTimeoutMs))) return false;
  return !(await resumesPast(search, batch));
}

/** Whether the service starts past its messages after a clean restart. It may also skip what it has not read. */
async function resumesPast(search: Search, batch: readonly Message[]): Promise<boolean> {
  const { rig } = search;
  await restartUnaided(search, () => {});
  const { history, commitAtMs } = rig.conversation;
  search.profile.suspicions.push(...suspicionsOf(history));
  const skipped = eventsOf(history, 'resumed').flatMap(({ records }) => records.map(({ id }) => id));
  return commitAtMs !== null || batch.some(({ id }) => skipped.includes(id));
}
