/** Says why the run without faults did not work: what the service did, its first error, and what to change. */

import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { titleOf } from '../broker-terms.ts';
import type { Search } from '../faults/profile.ts';
import { CheckSetupError } from '../result.ts';
import { endingOf, lastOutputOf } from '../rig/child.ts';
import { nameOf } from '../rig/effect-source.ts';
import { usesPort } from '../rig/environment.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import { hardCodedHint } from '../rig/off-limits.ts';
import { appliedOf } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { withStubNames } from '../rig/stub-names.ts';
import type { Problem } from '../symptom.ts';
import { firstErrorIn, isStackFrame } from '../text/first-error.ts';
import { errorShapeOf, shortLogLine } from '../text/log-line.ts';
import { JOIN_MS_MAX } from '../timing.ts';
import { bypassesOf } from './bypasses.ts';
import { hasSeenFailure, receptionText } from './reception.ts';
import {
  evidenceAdvice,
  isAboutFormat,
  LOGGED_ERRORS,
  lookupAdvice,
  messageAdvice,
  startAdvice,
} from './setup-advice.ts';
import { workAtMsOf } from './signs-of-life.ts';
import type { Settled } from './wait.ts';

const OUTPUT_LINES_SHOWN = 15;
/** After its first error, the end of the output matters less. */
const FURTHER_LINES_SHOWN = 5;
const LINE_CHARACTERS_SHOWN = 200;

export function explainStart(rig: Rig): string {
  return startError(rig).message;
}

export function startError(rig: Rig): CheckSetupError {
  const instance =
    [...rig.instances, rig.previous, rig.latest].find((each) => each?.exit) ??
    rig.running.find(({ isReady }) => !isReady) ??
    rig.latest!;
  const { text, advice: ofBroker, symptom } = startProblem(rig, instance);
  const error = firstErrorOf(rig, instance);
  const hasClue = error.length > 0 || ofBroker !== undefined || instance.exit !== null;
  const advice = hasClue ? startAdvice(rig.settings, error, instance.output, ofBroker) : undefined;
  const maybeSlow =
    instance.isAlive && instance.exit === null && !rig.conversation.traits.consumers.has(instance.service);
  const lines = [advice, maybeSlow && slowStartAdvice(rig, instance)].filter(Boolean);
  return setupError(rig, { text, advice: lines.join('\n'), symptom }, instance);
}

function slowStartAdvice(rig: Rig, instance: Instance): string {
  const seconds = Math.round((rig.now() - instance.startedAtMs) / 1000);
  const idleMs = rig.now() - Math.max(instance.signAtMs, workAtMsOf(rig, instance));
  const state = idleMs < JOIN_MS_MAX / 2 ? 'It was still active after' : 'mqlab waited';
  return `${state} ${seconds} s. If it only starts slowly, add --start-timeout ${Math.max(5, Math.ceil(seconds / 20))}m.`;
}

function startProblem(rig: Rig, instance: Instance): Problem {
  const { settings, broker, conversation } = rig;
  const { send, brokerDefinition } = settings;
  const { apis } = conversation.traits;
  const { exit, child } = instance;
  const service = instance.service || settings.service;
  const addressing = brokerDefinition.hints.address;
  if (broker.refusal) return { text: `${service} ${broker.refusal}.` };
  if (instance.startError !== undefined)
    return {
      text: `${service} did not start: it ${exit}. Check the command after --.`,
      symptom: { type: 'not-started', error: instance.startError },
    };
  const { explanation } = rig.existingData.tasks;
  if (explanation !== undefined && apis.size === 0 && send === undefined) return { text: `${service} ${explanation}` };
  if (exit !== null) {
    const hasConnected = apis.size > 0;
    const when = hasConnected
      ? 'before it was ready. It must keep running in the foreground.'
      : `before it connected to ${conversation.broker}.`;
    return {
      text: `${service} did not start: it ${exit} ${when}`,
      advice: hasConnected ? undefined : addressing.exited,
      symptom: { type: 'exited', code: child.exitCode, signal: child.signalCode, hasConnected },
    };
  }
  if (send !== undefined)
    return { text: `${service} never listened on the port that it got as {port}.`, symptom: { type: 'not-listening' } };
  if (apis.size === 0) {
    return {
      text: `${service} never connected to ${conversation.broker}.`,
      advice: addressing.silent,
      symptom: { type: 'not-connected' },
    };
  }
  return broker.whyNotConsuming?.(service, rig) ?? { text: `${service} connected, but consumed nothing.` };
}

/** `settled` is null if no `--send` command succeeded. */
export async function effectsError(
  search: Search,
  batch: readonly Message[],
  settled: Settled | null,
): Promise<CheckSetupError> {
  return setupError(search.rig, await effectsProblem(search, batch, settled));
}

/** For first messages that keep failing. @param hasEffects Some of their work succeeds. */
export function rejectionError(search: Search, batch: readonly Message[], hasEffects: boolean): CheckSetupError {
  const { rig } = search;
  const isRetried = !rig.conversation.isCommitted(batch[0]!) && !isAboutFormat(firstErrorOf(rig));
  const otherwise = [
    ...(isRetried ? ['If the service only needs time to warm up, add --stuck-timeout with that time.'] : []),
    ...(firstErrorOf(rig).length > 0 && !hasSeenFailure(batch[0]!, rig)
      ? [`If the error is harmless, add --ignore ${LOGGED_ERRORS}.`]
      : []),
  ];
  const problem: Problem = {
    text: `${receptionText(rig, batch[0]!)}. ${hasEffects ? 'Its handler keeps failing' : 'The message had no effect'}, without any fault.`,
    advice: [adviceFor(search, batch), ...otherwise].join('\n'),
    symptom: { type: 'incomplete' },
  };
  return setupError(rig, failureOf(search, batch) ?? problem);
}

/** @param found The effects that are not the service's work. */
export function noEffectsError(search: Search, batch: readonly Message[], found: readonly string[]): CheckSetupError {
  return setupError(search.rig, failureOf(search, batch) ?? noEffectsProblem(search, batch, found));
}

function noEffectsProblem(search: Search, batch: readonly Message[], found: readonly string[]): Problem {
  const { rig } = search;
  const { service, stuckTimeoutMs, brokerDefinition } = rig.settings;
  if (found.length > 0)
    return {
      text: `${service} wrote only to ${found.join(', ')}, which looks like a record of failures or attempts.`,
      advice: `${adviceFor(search, batch)} If that is its work, add --expect ${shellQuoted(`${found[0]}=exactly-once`)}.`,
    };
  const rows = rig.accounts.rows.filter(({ status, isGuess }) => status === 'unaccounted' || isGuess);
  if (rows.length > 0) {
    const written = rows.slice(0, 5).map(({ name, reason }) => `${name} (${reason})`);
    const hint = rows[0]!.isGuess
      ? `That is a guess from the name. If it is wrong, add --expect ${shellQuoted(`${rows[0]!.name}=exactly-once`)}.`
      : 'If the service only needs longer, raise --stuck-timeout. Otherwise list its effects with --effects.';
    return { text: `mqlab cannot judge anything that ${service} writes: ${written.join(', ')}. ${hint}` };
  }
  const isSilent = firstErrorOf(rig).length === 0;
  const slow = `If it flushes on a timer or has a slow handler, raise --stuck-timeout (${stuckTimeoutMs / 1000} s) above that time.`;
  return {
    text: `${receptionText(rig, batch[0]!)}, but mqlab found no effect in a database, a ${brokerDefinition.hints.destination} or an HTTP call.`,
    advice: [blindSpotOf(search), adviceFor(search, batch), isSilent && slow].filter(Boolean).join('\n'),
  };
}

/** Where the service may write without mqlab seeing it. */
function blindSpotOf(search: Search): string | undefined {
  const { stores, settings } = search.rig;
  const [[bypass], unread] = [bypassesOf(search), stores?.unread ?? []];
  if (bypass !== undefined)
    return `It is connected to ${bypass}. If that is its database, add --dependency NAME=ADDRESS with the variable that it reads.${hardCodedHint(bypass)}`;
  if (unread.length > 0) return `mqlab cannot read ${unread.join(', ')}. List the effects there with --effects.`;
  if (settings.dependencies.length + settings.sqlite.length > 0) return undefined;
  return 'Name its database with --dependency NAME=ADDRESS or --sqlite FILE, or list the effects with --effects.';
}

export function latenessError({ rig, feed }: Search, batch: readonly Message[], lateMs: number): CheckSetupError {
  const { stuckTimeoutMs } = rig.settings;
  const earlier = feed.sent.find(
    (each) => each.isAcknowledged && !batch.includes(each) && each.seenAtMs - each.declaredAtMs! < stuckTimeoutMs,
  );
  return setupError(rig, {
    text:
      `Without any fault, ${earlier === undefined ? '' : `${earlier.id} took effect in time, but `}${rangeOf(batch)} were late: they took ` +
      `${Math.round(lateMs / 1000)} s, and --stuck-timeout is ${stuckTimeoutMs / 1000} s. Shorten the service's polling ` +
      'interval for the check, or raise --stuck-timeout, --late-timeout and --time-limit.',
    symptom: { type: 'late', seconds: Math.round(lateMs / 1000) },
  });
}

function rangeOf(batch: readonly Message[]): string {
  return batch.length === 1 ? batch[0]!.id : `${batch[0]!.id} to ${batch.at(-1)!.id}`;
}

function adviceFor({ rig }: Search, [first]: readonly Message[]): string {
  const error = firstErrorOf(rig);
  const ofSetup = evidenceAdvice(rig, first!, error);
  return ofSetup ?? [lookupAdvice(rig, first!), messageAdvice(rig, first!, error)].filter(Boolean).join('\n');
}

/** The reasons that do not depend on where the effects are. */
function failureOf(search: Search, batch: readonly Message[]): Problem | null {
  const { rig, feed } = search;
  const { service, services } = rig.settings;
  if (feed.lastFailure !== null && batch.some(({ isAcknowledged }) => !isAcknowledged)) {
    const output = lastOutputOf(feed.lastFailure, rig.conversation.mask);

    return {
      text: `The --send command ${endingOf(feed.lastFailure)} without any fault. Exit code 0 must mean that the service accepted the message.\n${output}`,
      advice:
        rig.conversation.traits.apis.size === 0 && !usesPort(services[0]!)
          ? 'If the service only starts slowly, add --start-timeout 5m.'
          : undefined,
      symptom: { type: 'send-failed', hasTimedOut: feed.lastFailure.exitCode === null, output },
    };
  }
  // If nothing else happens to the messages, only the name of their topic tells failure from work.
  const lettersOf = ({ deadLetter, forwardedTo }: Message): string[] =>
    [...forwardedTo].filter((topic) => topic === deadLetter || rig.deadLetters.isSuspect(topic));
  const topics = new Set(batch.flatMap(lettersOf));
  if (topics.size > 0) {
    const count = batch.every((each) => lettersOf(each).length > 0) ? 'all' : 'some';
    return {
      text: `Without any fault, ${service} did no work: no message had an effect, and ${count} went to the dead-letter ${[...topics].map(titleOf).join(', ')}.`,
      advice: `${adviceFor(search, batch)}\nOnly if that ${rig.settings.brokerDefinition.hints.destination} is its normal output, add --expect ${shellQuoted(`${titleOf([...topics][0]!)}=at-least-once`)}.`,
      symptom: { type: 'dead-letters', topics: [...topics] },
    };
  }
  const exits = rig.starts - services.length;
  if (exits > 0 && rig.previous?.exit)
    return {
      text: `${service} exited ${exits} times while it handled messages, without any fault. The first was ${batch[0]!.id}.`,
      advice: adviceFor(search, batch),
      symptom: { type: 'crashing', exits },
    };
  return rig.http?.problem ? { text: rig.http.problem } : null;
}

async function effectsProblem(search: Search, batch: readonly Message[], settled: Settled | null): Promise<Problem> {
  const { rig, feed } = search;
  const { service, partitions } = rig.settings;
  const failure = failureOf(search, batch);
  if (
    settled?.readError &&
    (failure === null || batch.every(({ isAcknowledged }) => isAcknowledged)) &&
    !rig.previous?.exit &&
    !batch.some(({ deadLetter }) => deadLetter)
  ) {
    return { text: `Cannot read the effects: ${settled.readError.message}`, symptom: { type: 'unreadable' } };
  }
  if (failure !== null || settled === null) return failure ?? { text: `${service} accepted no message.` };
  for (const [source, reading] of settled.readings) {
    if (!feed.sent.some((message) => reading.has(message))) {
      const lines = (await source.read().catch(() => [])).map(({ text }) => text).filter((text) => text.trim() !== '');
      const sample = lines.length === 0 ? undefined : rig.mask(lines.at(-1)!).slice(0, LINE_CHARACTERS_SHOWN);
      const shown = sample === undefined ? 'nothing' : `lines such as "${sample}"`;
      const topics = [...new Set(batch.flatMap(({ forwardedTo }) => [...forwardedTo]))];
      const went = topics.length === 0 ? '' : `It wrote them to ${topics.join(', ')}. `;
      return {
        text: `${service} received ${rangeOf(batch)}, but no effect contains an id: ${source.flag} shows ${shown}. ${went}`,
        advice: `Each effect must contain the id of its message. ${adviceFor(search, batch)}`,
        symptom: {
          type: 'no-effect',
          effect: nameOf(source),
          sample,
          message: feed.source.isLog ? rig.mask(batch[0]!.value).slice(0, LINE_CHARACTERS_SHOWN) : undefined,
        },
      };
    }
    const [first] = batch;
    if (batch.every((message) => appliedOf(message, source, reading, rig).times > 1)) {
      const lines = reading.get(first!)!.map(({ text }) => `  ${rig.mask(text).slice(0, LINE_CHARACTERS_SHOWN)}`);
      const problem = `Without any fault, ${source.flag} shows ${first!.id} ${lines.length} times. It must show one line per message.`;
      return {
        text: [problem, ...lines.slice(0, 3)].join('\n'),
        symptom: { type: 'repeated', effect: nameOf(source), id: first!.id, times: lines.length },
      };
    }
  }
  const isAssignedByHand = rig.supports('partitions') && rig.conversation.traits.members.size === 0;
  if (feed.source.isLog && isAssignedByHand && rig.latest!.positions.size < partitions)
    return {
      text: `${service} does not read every partition, so it never processes the messages of the others. That is a bug unless the real topic has one partition, or other instances read the rest. To check the partition that it reads, add --partitions 1.`,
    };
  return {
    text: 'Without any fault, no message had all of its effects.',
    advice: adviceFor(search, batch),
    symptom: { type: 'incomplete' },
  };
}

/** Once the service has had a message, an error from its start says nothing about that. */
export function firstErrorOf({ conversation, latest }: Rig, instance = latest): string[] {
  return firstErrorIn(conversation.deliveryAtMs > 0 ? conversation.earlyOutput.lines : (instance?.output ?? []));
}

export function setupError(
  rig: Rig,
  { text, advice = '', symptom }: Problem,
  instance = rig.previous?.exit ? rig.previous : rig.latest,
): CheckSetupError {
  const short = (line: string): string => shortLogLine(line, 2 * LINE_CHARACTERS_SHOWN);
  const error = firstErrorOf(rig, instance).map(short);
  const output = (instance?.output ?? []).filter((line) => line.trim() !== '' && !isStackFrame(line));
  const last = output.slice(-OUTPUT_LINES_SHOWN).map(short);
  // A retry loop prints the same lines again and again.
  const shapes = new Set(error.map(errorShapeOf));
  const isNew = (line: string): boolean => shapes.size < shapes.add(errorShapeOf(line)).size;
  const further = error.length === 0 ? last : last.slice(-FURTHER_LINES_SHOWN).filter(isNew);
  const shown = (heading: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [heading, ...lines.map((line) => `  | ${line}`)];
  // The name in an `--ignore` stays as it is.
  const named = (sentences: string): string =>
    sentences.trim().replace(/(?<= to )\w+/g, (name) => withStubNames(name, rig.settings.stubNames));
  const { incompatibility, clues = [] } = rig.broker;
  const message = [
    incompatibility ?? named(text),
    ...shown('Its first error was:', error),
    ...clues,
    ...(incompatibility || advice.trim() === '' ? [] : [named(advice)]),
    ...(error.length + last.length === 0 ? ['The service printed nothing.'] : shown('Its output ended with:', further)),
  ].join('\n');
  return new CheckSetupError(message, {
    symptom: incompatibility ? undefined : symptom,
    output: [...error.filter((line) => !last.includes(line)), ...last],
  });
}
