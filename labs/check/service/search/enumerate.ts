/** Lists every fault for the points of the baseline, likeliest first, and says what cannot be tried. */
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { isWork } from './baseline.ts';
import { ACKNOWLEDGED, BUSY_COMMIT, COMMIT_APIS, type Fault, type FaultKind, TIMED } from './fault.ts';
import type { ObservedPoint, Search } from './profile.ts';

/** Spread over the batch, and over the steps of the handler for any number of messages. */
const KILL_TIMES = [0.09, 0.31, 0.53, 0.21, 0.44, 0.66, 0.14, 0.37, 0.61, 0.27];
const PAUSE_TIMES = [0.12, 0.41, 0.29, 0.56];

type Place = Pick<Fault, 'point'> & Partial<ObservedPoint>;

export interface Enumeration {
  readonly faults: readonly Fault[];
  readonly outOfReach: readonly string[];
}

export function enumerate({ rig, profile }: Search): Enumeration {
  const { settings, conversation } = rig;
  const { traits } = conversation;
  const isSend = settings.send !== undefined;
  const hasGroup = !isSend && traits.groups.size > 0;
  const work = profile.points.filter(isWork);
  const calls = work.filter(({ protocol }) => protocol !== 'kafka');
  const httpCalls = calls.filter(({ protocol }) => protocol === 'http');
  const produces = work.filter(({ protocol }) => protocol === 'kafka');
  const seenCommits = profile.points.filter(({ channel }) => COMMIT_APIS.includes(channel));
  // The baseline does not wait for an automatic commit.
  const commits: Place[] = seenCommits.length > 0 || !hasGroup ? seenCommits : [{ point: 'OffsetCommit#1' }];
  const isOnTimer = hasGroup && !profile.commitsPromptly;
  const isBlind = !isSend && work.length === 0;
  const timed = (shares: readonly number[]): Place[] =>
    isBlind ? shares.map((each) => ({ point: TIMED + each })) : [];
  const acknowledged: Place[] = isSend ? [{ point: ACKNOWLEDGED }] : [];
  const midBatch: Place[] = [...work.slice(0, 1), ...timed([0.25])];
  // If no commit passes the last request, none passes an earlier one. The first finds most bugs sooner.
  const [firstHold, lastHold] = hasGroup || isSend ? [work.slice(0, 1), work.slice(1).slice(-1)] : [[], []];

  const of = (kind: FaultKind, places: readonly Place[], more: Partial<Fault> = {}): Fault[] =>
    places.map(({ point, isAtEnd }) => ({ kind, point, ...(isAtEnd ? { isAtEnd } : {}), ...more }));
  const atCommits = [
    ...of('kill-before', commits),
    ...of('kill-after', commits),
    ...of('lost-response', commits),
    ...of('retriable-error', commits),
    ...of('evict', hasGroup ? commits : []),
  ];
  const all = [
    ...of('hold-then-kill', isOnTimer || isSend ? firstHold : []),
    ...of('kill-before', work),
    ...of('kill-after', [...work, ...acknowledged]),
    ...(isOnTimer ? [] : atCommits),
    ...of('kill-after', [...(isBlind && hasGroup ? [{ point: BUSY_COMMIT }] : []), ...timed(KILL_TIMES)]),
    ...of('duplicate', isSend ? [] : [{ point: 'adjacent' }, { point: 'later' }]),
    ...of('dependency-error', calls),
    ...of('dependency-error', httpCalls, { variant: 'http-503' }),
    ...of('lost-response', work),
    ...of('slow-call', work),
    ...of('retriable-error', produces),
    ...of('leader-change', [...produces, ...(isSend ? [] : [{ point: 'Fetch#1' }])]),
    ...of('sigterm', [...midBatch, ...acknowledged]),
    ...of('zombie', hasGroup ? [...work.toReversed(), ...timed(PAUSE_TIMES), ...(isOnTimer ? [] : commits)] : []),
    // A service that commits by itself may have left automatic commits on as well.
    ...of('hold-then-kill', isOnTimer || isSend ? lastHold : [...firstHold, ...lastHold]),
    ...of('sigint', midBatch),
    ...(isOnTimer ? atCommits : []),
    ...of('join', hasGroup ? midBatch : []),
    ...of('leave', hasGroup ? midBatch : []),
  ];

  const { named, selected } = settings.faults;
  const outOfReach: string[] = [];
  const excluded = new Set<string>();
  const exclude = (kinds: readonly FaultKind[], reason: string | null): void => {
    const affected = kinds.filter((kind) => selected.includes(kind) && all.some((each) => each.kind === kind));
    if (reason === null || affected.length === 0) return;
    for (const kind of affected) excluded.add(kind);
    outOfReach.push(`${affected.join(', ')}: ${reason}.`);
  };
  exclude(['zombie'], platformLacks('pause-signals'));
  exclude(['sigterm', 'sigint', 'leave'], platformLacks('sigterm'));
  if (!named.includes('duplicate')) {
    const isPerOffset = settings.expect === 'at-most-once' || traits.apis.has('TxnOffsetCommit');
    const what = settings.expect === 'at-most-once' ? 'at-most-once' : 'a transaction';
    exclude(
      ['duplicate'],
      isPerOffset ? `${what} applies to each offset, not to each id. Try it with --faults duplicate` : null,
    );
  }
  const unselected = [...new Set(all.map(({ kind }) => kind as FaultKind))].filter((kind) => !selected.includes(kind));
  if (unselected.length > 0) outOfReach.push(`${unselected.join(', ')}: left out by --faults.`);
  if (isBlind) {
    outOfReach.push(
      'Kills inside the handler were only timed, because no request of the handler passed through a --dependency.',
    );
  }
  if (calls.length > 1 && settings.effects !== undefined) {
    outOfReach.push(
      `Writes that --effects does not list. The handler makes ${calls.length} requests per message, and a counter or a ` +
        'balance among them can be wrong although the listed effects are right.',
    );
  }
  if (isSend && calls.length === 0) {
    outOfReach.push(
      'No fault was injected between the steps of the service that are not Produce requests. Add --dependency.',
    );
  }
  if (!hasGroup)
    outOfReach.push(
      `Rebalances and zombies: ${isSend ? '--send checks one instance' : 'the service uses no consumer group'}.`,
    );
  for (const { name } of settings.dependencies) {
    if (traits.readableDependencies.has(name)) continue;
    outOfReach.push(
      work.some(({ channel }) => channel === name)
        ? `No request to ${name} contains an id, so its fault points are counted from the delivery. Is it encrypted?`
        : `${name}: the service sent no request to the address in this variable while it handled messages.`,
    );
  }
  return { faults: all.filter(({ kind }) => selected.includes(kind as FaultKind) && !excluded.has(kind)), outOfReach };
}
