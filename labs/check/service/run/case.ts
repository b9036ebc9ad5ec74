/** Completes the history of a run with its reads and its scenario, so that `../judge/` needs nothing else. */

import { IMPLIED_BROKER, isPublish, isToBroker } from '../broker-terms.ts';
import { definitionOf } from '../faults/list.ts';
import { failsOwnCall } from '../faults/own-call.ts';
import { isWork, type Search } from '../faults/profile.ts';
import { duplicateCountsIn } from '../judge/avoidable.ts';
import type { Promises, ScenarioEvent } from '../judge/context.ts';
import type { Event, History } from '../judge/history.ts';
import { withstoodAfter } from '../judge/idempotence.ts';
import { type Sighting, sightingsIn, toleratesStall, warningKindOf } from '../judge/sightings.ts';
import { channelOf, type Fault, faultName } from '../plan/fault.ts';
import { nameOf } from '../rig/effect-source.ts';
import { isIgnored } from '../rig/expectations.ts';
import { OverflowError } from '../rig/history-bound.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { judgedEffects } from './accounting.ts';
import { NO_COMMIT } from './main-path.ts';
import { readOf } from './observe.ts';
import type { Settled } from './wait.ts';

/** Judges `messages`, which may include those of earlier runs. */
export function judged(
  search: Search,
  fault: Fault,
  messages: readonly Message[],
  settled: Settled,
  target?: string,
): { readonly history: History; readonly sightings: readonly Sighting[] } {
  const history = [...historyOf(search.rig, messages, settled), { ...scenarioFor(search, fault), target }];
  const counts = [...duplicateCountsIn(history)].map(([id, { times }]) => [id, times]);
  search.profile.duplicated.latest = Object.fromEntries(counts);
  search.profile.withstood = withstoodAfter(history, search.profile.withstood);
  return { history, sightings: sightingsIn(history) };
}

/** @throws OverflowError if the history is incomplete. */
function historyOf(rig: Rig, messages: readonly Message[], { reads = [], readings }: Settled): History {
  if (rig.conversation.overflow !== null) throw new OverflowError(rig.conversation.overflow);
  return [...rig.conversation.history, ...reads, readOf(rig, messages, readings)];
}

export function promisesOf({ settings: { ordered, minConcurrency, sequence } }: Rig): Promises {
  return { ordered, minConcurrency, isSequence: sequence !== undefined };
}

export function isStrictAbout(fault: Fault, { settings: { strict, replay, faults, accept } }: Rig): boolean {
  const { kind } = fault;
  if (accept?.some((entry) => entry.kind === warningKindOf(kind))) return false;
  // A service that gets past a bad record has no policy of stopping at one.
  return strict === true || replay !== undefined || faults.named.includes(kind) || failsOwnCall(fault);
}

/** A stall without a fault cannot be accepted, because no fault could be judged. One that is a warning stays one. */
function acceptedUnder(fault: Fault, { rig, profile }: Search): Pick<Promises, 'accepted'> {
  const keepsStalls = fault.kind === 'none' || toleratesStall(fault.kind);
  const kinds = [fault.kind, fault.during?.kind];
  const accepted = [
    ...rig.accept.flatMap(({ reason, faults, ...entry }) =>
      (entry.kind === 'stuck' && keepsStalls) || faults?.some((each) => kinds.includes(each)) === false ? [] : entry,
    ),
    ...(profile.overlooked ?? []).map((kind) => ({ kind })),
  ];
  return accepted.length === 0 ? {} : { accepted };
}

export function promisesUnder(fault: Fault, search: Search): Promises {
  return { ...promisesOf(search.rig), ...acceptedUnder(fault, search) };
}

function scenarioFor(search: Search, fault: Fault): Event & ScenarioEvent {
  const { rig, feed, profile } = search;
  const { traits, broker, wire } = rig.conversation;
  const strayCommits = isIgnored(NO_COMMIT, rig.settings) ? undefined : rig.conversation.offsets.strayCommits;
  const work = profile.points.filter(isWork);
  const produces = work.filter(({ channel }) => isPublish(channel));
  const hasDatabase = work.some(
    (each) => !isToBroker(each) && (!/^(http|smtp)/.test(each.protocol) || wire.apis.has(each.channel)),
  );
  return {
    type: 'scenario',
    process: 'mqlab',
    atMs: rig.now(),
    isStrict: isStrictAbout(fault, rig),
    promises: { ...promisesUnder(fault, search), isBaseline: fault.kind === 'none' },
    setup: {
      services: rig.settings.services.length,
      hasEffectsCommand: rig.settings.effects !== undefined,
      stores: rig.stores?.products,
      routes: [...rig.httpRoutes.sources.keys()],
      deduplicated: [...profile.withstood].flatMap(([name, hasWithstood]) => (hasWithstood ? name : [])),
      bookkeeping: judgedEffects(rig).flatMap((each) => (each.isBookkeeping ? nameOf(each) : [])),
      ...(rig.settings.input !== undefined && { hasVariedInput: true }),
    },
    ...(Object.keys(profile.duplicated.before).length > 0 && { duplicatedBefore: profile.duplicated.before }),
    fault: {
      name: faultName(fault),
      kinds: definitionOf(fault.kind)?.parts?.[fault.variant!] ?? [fault.kind],
      isAtProduce: isPublish(channelOf(fault.point)),
    },
    habits: {
      ...(broker !== IMPLIED_BROKER && { broker }),
      isProducer: !feed.source.isLog,
      commitsOnTimer: !profile.commitsPromptly,
      commitsOffsetsInTransaction: traits.apis.has('TxnOffsetCommit'),
      commitsOneShort: rig.conversation.offsets.isOneShort,
      ...(profile.uncommittedRestart && rig.conversation.commitAtMs === null && { neverCommits: true }),
      ...(strayCommits && { strayCommits }),
      ...(profile.hasReference && rig.settings.input === undefined && { hasReference: true }),
      hasDatabase,
      hasHiddenStore: rig.settings.sqlite.length > 0,
      hasRelay:
        hasDatabase &&
        produces.length > 0 &&
        rig.routine.isDeferred &&
        (rig.routine.isTwoPhase || traits.polledDependencies.size > 0),
      isVisible: work.some(({ point }) => !point.includes('#0+')),
      isSequence: rig.settings.sequence !== undefined,
      producer: traits.producer,
      readsCommitted: !traits.readsUncommitted,
      outputTopics: produces.flatMap(({ label }) => label.split(', ')),
      readTopics: [...traits.fetchedTopics],
    },
  };
}
