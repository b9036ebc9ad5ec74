/** Lists every scenario for the points of the baseline, in the order of the search, and says what is left out. */

import { COMMIT_APIS, isToBroker } from '../broker-terms.ts';
import { ADDED_FAULTS, FAULTS, kindsOn, pluginOf } from '../faults/list.ts';
import { NO_POINT } from '../faults/obstacles.ts';
import { PHASES, type Points, type Spot, TIMED, TRAFFIC } from '../faults/plugin.ts';
import { isWork, type Search } from '../faults/profile.ts';
import { durationOf, RANDOM } from '../faults/random/plan.ts';
import { isPositional } from '../faults/writes.ts';
import { ACKNOWLEDGED } from '../sources/source.ts';
import type { Fault } from './fault.ts';
import { isLateAndQuick, type Listed, picksOf } from './order.ts';
import { isFirstDose, spotsOf } from './owed.ts';
import { DEFAULT_SEED, quickPlanOf, randomFaults } from './plans.ts';

/** The longest plans have outages of over a minute, which outlast a session timeout. */
const SOAK_STRETCHES = [1, 2, 4, 1, 7];
const SEED_MAX = 1e6;
const NO_FILE_ERRORS =
  'No write to a database file failed, because no proxy sees those calls. How the service handles a failed write there is untested.';

export interface Enumeration {
  /** Those of a default check. */
  readonly faults: readonly Fault[];
  /** Those of the quick profile. All but its plan are also among `faults`. */
  readonly quick: readonly Fault[];
  readonly outOfReach: readonly string[];
  /** For each selected kind that has no scenario, why. */
  readonly unlisted: ReadonlyMap<string, string>;
  /** What no fault can reach, although the service writes it. */
  readonly gaps: readonly string[];
}

export function enumerate(search: Search): Enumeration {
  const { services, faults: chosen } = search.rig.settings;
  const active = activeServicesOf(search);
  const byService = active.map((name) => ({ service: name, points: pointsOf(search, name) }));
  const added = [...ADDED_FAULTS].filter(([kind]) => chosen.named.includes(kind));
  const own = kindsOn(search.rig.settings.brokerDefinition).map((kind) => [kind, FAULTS[kind]] as const);
  const all: (Listed & { rank: number })[] = byService.flatMap(({ service, points }) =>
    [...own, ...added].flatMap(([kind, plugin]) =>
      spotsOf(plugin, points, service).map(({ point, isAtEnd, variant, phase = plugin.phase, isAtWrite, owed }) => ({
        fault: {
          kind,
          point,
          ...(isAtEnd && { isAtEnd }),
          ...(variant && { variant }),
          ...(service && { service }),
          ...(isAtWrite && { isAtWrite }),
          ...(owed && { owed }),
        },
        phase,
        // A `leave` takes over the two instances that the `join` before it leaves behind.
        rank: 2 * PHASES.indexOf(phase) + Number(point === TRAFFIC),
      })),
    ),
  );
  for (const { service, points } of byService) {
    const rank = 2 * PHASES.indexOf('waiting') + 1;
    all.push(
      ...randomFaults(points, service, DEFAULT_SEED).map((fault) => ({ fault, rank, phase: 'waiting' as const })),
    );
  }
  const kinds = [...new Set(all.map(({ fault }) => fault.kind))];
  const unselected = kinds.filter((kind) => !chosen.selected.includes(kind));
  const leftOut = new Map(
    kinds.flatMap((kind) => {
      const reason = unselected.includes(kind) ? null : pluginOf(kind).whyLeftOut?.(search);
      return reason ? [[kind, reason] as const] : [];
    }),
  );
  const listed = all.filter(({ fault }) => chosen.selected.includes(fault.kind) && !leftOut.has(fault.kind));
  const picks = picksOf(listed);
  const rest = listed.toSorted((a, b) => a.rank - b.rank).flatMap(({ fault }) => (picks.includes(fault) ? [] : fault));
  const isNamed = ({ kind }: Fault): boolean => search.profile.isQuick === true && chosen.named.includes(kind);
  const hasPlan = chosen.selected.includes(RANDOM) && chosen.named.length === 0;
  const plans = hasPlan ? byService.flatMap(({ service, points }) => quickPlanOf(points, service)) : [];
  const isOwed = (fault: Fault): boolean =>
    isFirstDose(fault, byService.find(({ service }) => service === (fault.service ?? ''))!.points);
  const unlisted = chosen.selected.filter((kind) => !listed.some(({ fault }) => fault.kind === kind));
  const failsRequests = chosen.selected.some((kind) => pluginOf(kind).fitsWrite !== undefined);
  return {
    unlisted: new Map(unlisted.map((kind) => [kind, leftOut.get(kind) ?? pluginOf(kind).whyNoPoint ?? NO_POINT])),
    gaps: [
      ...services.flatMap(({ name }) =>
        active.includes(name) ? [] : `${name} got no message in the run without faults, so it was not checked.`,
      ),
      ...(failsRequests && search.rig.settings.sqlite.length > 0 ? [NO_FILE_ERRORS] : []),
      ...judgedByRequests(search),
      ...tlsGaps(search),
    ],
    faults: [...picks, ...rest],
    quick: [...picks, ...plans, ...rest.filter((each) => isLateAndQuick(each) || isNamed(each) || isOwed(each))],
    outOfReach: [
      ...(unselected.length === 0
        ? []
        : [
            `${unselected.join(', ')}: left out by --faults${chosen.combined.length > chosen.selected.length ? ', except as steps of random plans' : ''}.`,
          ]),
      ...byService.flatMap(({ service, points }) =>
        blindSpotsOf(points).map((text) => (service ? `${service}: ${text}` : text)),
      ),
      ...unreadableDependencies(search),
    ],
  };
}

/** New plans for each service in turn, until the clock reaches `untilMs`. */
export function* soakFaults(search: Search, untilMs: number): Generator<Fault> {
  const { rig } = search;
  for (let isFirst = true; ;) {
    for (const stretch of SOAK_STRETCHES) {
      const seed = DEFAULT_SEED + 1 + rig.machine.random.integer(SEED_MAX - DEFAULT_SEED - 1);
      const plans = activeServicesOf(search).flatMap((name) =>
        randomFaults(pointsOf(search, name), name, seed, stretch),
      );
      if (plans.length === 0 || (rig.now() > untilMs && !isFirst)) return;
      const fault = plans[seed % plans.length]!;
      if (stretch === SOAK_STRETCHES[0] || rig.now() + durationOf(fault.plan!) < untilMs) yield fault;
      isFirst = false;
    }
  }
}

/** The services that take part in the work for a message. A fault in another one would show nothing. */
function activeServicesOf({ rig, feed, profile }: Search): string[] {
  const all = rig.settings.services.map(({ name }) => name);
  const active = all.filter(
    (name, at) =>
      (at === 0 && !feed.source.isLog) ||
      rig.conversation.traits.recipients.has(name) ||
      [...profile.points, ...profile.written].some(({ service }) => service === name),
  );
  return active.length > 0 ? active : all;
}

function pointsOf(search: Search, service: string): Points {
  const { rig, feed, profile } = search;
  const { traits } = rig.conversation;
  const isFirst = service === activeServicesOf(search)[0];
  const own = profile.points.filter((each) => each.service === service);
  const isConsumer = traits.consumers.has(service);
  const { acknowledgements } = rig.broker;
  const hasGroup = isConsumer && traits.members.has(service) && acknowledgements?.isShared !== false;
  const hasCommits = acknowledgements === undefined ? hasGroup : isConsumer && !acknowledgements.isAutomatic;
  const work = own.filter(isWork);
  const seenCommits = own.filter(({ channel }) => COMMIT_APIS.includes(channel));
  const commitsOnTimer =
    hasCommits && (seenCommits.length === 0 || (!profile.commitsPromptly && rig.settings.services.length === 1));
  // The baseline does not wait for an automatic commit.
  const unseen = { point: `${rig.settings.brokerDefinition.requests.commit}#1` };
  const commits: readonly Spot[] = seenCommits.length > 0 || !hasCommits ? seenCommits : [unseen];
  const timed = (shares: readonly number[]): Spot[] =>
    isConsumer && work.length === 0 ? shares.map((each) => ({ point: TIMED + each })) : [];
  return {
    work,
    calls: work.filter((each) => !isToBroker(each)),
    produces: work.filter(isToBroker),
    commits: commitsOnTimer ? commits.map((each) => ({ ...each, phase: 'waiting' })) : commits,
    acknowledged: isFirst && !feed.source.isLog ? [{ point: ACKNOWLEDGED }] : [],
    midBatch: [...work.slice(0, 1), ...timed([0.25])],
    timed,
    ...{ isConsumer, hasGroup, commitsOnTimer, isFirst, search },
  };
}

function blindSpotsOf({ work, calls, isConsumer, hasGroup, search }: Points): string[] {
  const { effects, isAutomatic } = search.rig.settings;
  // A position can belong to a login, or to the next message.
  const writes = calls.filter(({ role, point }) => role !== 'read' && role !== 'commit' && !isPositional(point)).length;
  const texts = [
    isConsumer &&
      work.length === 0 &&
      'Kills inside the handler were only timed, because no request of the handler passed through a --dependency.',
    writes > 1 &&
      effects !== undefined &&
      !isAutomatic &&
      `Writes that --effects does not list. The handler makes ${writes} writes per message, and a counter or a balance among them can be wrong although the listed effects are right. Without --effects, mqlab reads the database itself.`,
    !isConsumer &&
      calls.length === 0 &&
      'No fault was injected between the steps of the service that do not go to the broker. Add --dependency.',
    !hasGroup && search.rig.settings.brokerDefinition.hints.alone(isConsumer),
  ];
  return texts.flatMap((text) => text || []);
}

function judgedByRequests({ rig: { stores, httpRoutes, settings } }: Search): string[] {
  const routes = [...httpRoutes.sources.keys()];
  const written = (stores?.unread ?? []).filter((name) => routes.some((route) => route.startsWith(`${name} `)));
  return (settings.effects === undefined ? written : []).map((name) => {
    const fix = stores!.withoutLogin.includes(name)
      ? `To read it, mqlab needs a login: --reader ${name}=http://USER:PASSWORD@HOST:PORT.`
      : 'If it is a store, list its contents with --effects.';
    return `Only the requests to ${name} were judged, not what it stores. ${fix}`;
  });
}

function tlsGaps({ rig }: Search): string[] {
  return rig.settings.dependencies
    .filter(({ name }) => rig.conversation.traits.protocols.get(name) === 'tls')
    .map(
      ({ name, tlsAdvice }) =>
        `${name} uses TLS, so its requests cannot be read, and its fault points are counted from the delivery. For its server's own errors too, ${tlsAdvice}.`,
    );
}

function unreadableDependencies({ rig, profile }: Search): string[] {
  const { traits } = rig.conversation;
  return rig.settings.dependencies.flatMap(({ name }) => {
    if (traits.readableDependencies.has(name))
      return traits.positionalDependencies.has(name)
        ? `The requests to ${name} show only some ids, so its fault points are counted from the delivery.`
        : [];
    if (traits.protocols.get(name) === 'tls') return [];
    return profile.points.some(({ channel }) => channel === name)
      ? `No request to ${name} contains an id, so its fault points are counted from the delivery.`
      : `${name}: the service sent no request to the address in this variable while it handled messages.`;
  });
}
