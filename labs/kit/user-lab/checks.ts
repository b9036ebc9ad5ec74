/**
 * Converts the checks of a user's lab to the kit's checkers.
 *
 * A record's way ends at a place: the store, a named effect, or an output topic. The checkers see one history for each, in which the
 * source has sent the records, and each copy at that place is an effect.
 */
import { AssertionError } from 'node:assert';
import { inspect } from 'node:util';
import { type Check, oneCheck, only } from '../checkers/check.ts';
import { commitOrder } from '../checkers/commit-order.ts';
import { effectCount } from '../checkers/effect-count.ts';
import type { CheckerName, CheckResult, Finding } from '../checkers/finding.ts';
import { keyOrder } from '../checkers/key-order.ts';
import type { History, Operation, OperationData } from '../history/history.ts';
import { NOTES } from '../history/notes.ts';
import type { LabCheckName, LabDefinition, LabEffect, LabOutcome, LabReceived, LabSent } from './define-lab.ts';
import type { Topic } from './file/application.ts';
import { type Application, type Encoded, outsideRun, type Setup } from './file/definition.ts';
import { checksIn } from './file/variants.ts';
import { skippedIn } from './output/skipped-time.ts';
import { type UserPlan, WHOLE_POLL } from './plan.ts';
import { commitsOfSeeks, withAutoCommits } from './run/commits.ts';
import type { RunEnd } from './run/run.ts';
import { SOURCE } from './run/source.ts';
import { decoded, fromKafka } from './run/wire.ts';

export const FINDING_OF: Readonly<Record<LabCheckName, CheckerName>> = {
  'no-loss': 'EFFECT-LOSS',
  'no-duplicates': 'EFFECT-DUPLICATE',
  'key-order': 'KEY-ORDER',
  'no-rewind': 'COMMIT-MONOTONIC',
  'no-stall': 'LIVENESS',
};

/** Stands for `store.apply` among the places. No topic can have this name. */
export const STORE = '(store)';
/** Begins the story of a finding that is about one place. The place follows. */
export const IN_PLACE = 'place: ';

/** The same for a named effect. */
export const OF_EFFECT = 'effect: ';

interface Judged {
  readonly setup: Setup;
  readonly application: Application;
  readonly plan: UserPlan;
  /** Those of the plan. */
  readonly records: Application['records'];
  /** Known when the checks are applied. */
  readonly end: () => RunEnd;
}

/** In the order of the file, because shrinking keeps the first violation. */
export function checksOf(judged: Judged): Check[] {
  const effects = effectCount({ topics: [SOURCE] });
  const hasEffects = judged.application.effects.length > 0;
  const stalls = stallCheck(judged);
  const noStall = judged.application.checks.includes('no-stall') ? both(stalls, strayCheck('LIVENESS')) : stalls;
  const named = {
    'no-loss': whenDrained(
      both(
        atPlaces(only(effects, 'EFFECT-LOSS'), judged, (places) => (hasEffects ? [] : [places.flat()])),
        partialLoss(judged),
      ),
    ),
    'no-duplicates': both(
      atPlaces(only(effects, 'EFFECT-DUPLICATE'), judged, (places, deadLetters) => [...places, ...deadLetters]),
      unmarkedDuplicate(judged),
    ),
    // A consumer can read the partitions of an output in any order.
    'key-order': atPlaces(keyOrder, judged, ([store, ...outputs]) => [
      store!,
      ...outputs.flatMap((reads) => [reads, reads.toReversed()]),
    ]),
    'no-rewind': [
      excusingRewinds(only(commitOrder(), 'COMMIT-MONOTONIC')),
      strayCheck('COMMIT-MONOTONIC'),
      ambiguousRewind,
    ].reduce(both),
    'no-stall': noStall,
  };
  const listed = judged.application.checks.map((check, at) =>
    typeof check === 'string' ? named[check] : whenDrained(ownCheck(judged, at)),
  );
  return [...new Set([...listed, noStall])];
}

/** Always applies, because a run that did not finish cannot pass. A program that still waits may yet finish. */
function stallCheck({ application, end }: Judged): Check {
  return oneCheck('LIVENESS', ({ history }, findings) => {
    const stalls = notesOf(history, NOTES.stall);
    const certain = application.checks.includes('no-stall') || !end().isWaiting;
    if (stalls.length > 0) findings.add({ operations: [], certain }, () => stalls.slice(0, 2).join(' '));
  });
}

/** After a stall, a record may still be waiting in a topic or in a process. */
function whenDrained({ names, apply }: Check): Check {
  return { names, apply: (history) => (notesOf(history, NOTES.stall).length === 0 ? apply(history) : []) };
}

function both(first: Check, second: Check): Check {
  return { names: first.names, apply: (history) => [...first.apply(history), ...second.apply(history)] };
}

const ambiguousRewind = oneCheck('COMMIT-MONOTONIC', ({ history }, findings) => {
  for (const [at, isAmbiguous] of commitsOfSeeks(history.operations))
    if (isAmbiguous) findings.add({ operations: [at], certain: false }, () => '');
});

function strayCheck(name: CheckerName): Check {
  return oneCheck(name, ({ history }, findings) => {
    for (const text of notesOf(history, NOTES.stray)) findings.add({ operations: [] }, () => text);
  });
}

type Lab = Pick<Judged, 'application'>;

/** The topics that may be outputs, and that nothing reads. What is wrong in one of them leaves the verdict open. */
function unchecked({ application }: Lab, { operations }: History): string[] {
  if (application.checks.some((check) => typeof check === 'function')) return [];
  const isRead = (name: string): boolean =>
    operations.some(({ data }) => data.type === 'poll' && data.records.some(({ topic }) => topic === name));
  return application.topics.flatMap(({ name, isUnmarked }) => (isUnmarked && !isRead(name) ? name : []));
}

function unmarkedDuplicate(lab: Lab): Check {
  return oneCheck('EFFECT-DUPLICATE', ({ history }, findings) => {
    for (const topic of unchecked(lab, history)) {
      const reads = history.operations.flatMap(({ data }) => (data.type === 'final-read' ? data.records : []));
      const ids = reads.flatMap((record) => (record.topic === topic ? record.value : []));
      if (new Set(ids).size < ids.length) findings.add({ operations: [], certain: false }, () => IN_PLACE + topic);
    }
  });
}

/** The places that each record has reached, unless it is a dead letter. */
function placesByRecord(lab: Lab, history: History): Map<string, Set<string>> {
  const { operations } = history;
  const outputs = [
    ...lab.application.topics.flatMap(({ name, output }) => (output ? name : [])),
    ...unchecked(lab, history),
  ];
  const found = new Map<string, Set<string>>();
  const add = (id: string, place: string): void => void found.set(id, (found.get(id) ?? new Set<string>()).add(place));
  for (const { data, phase } of operations) {
    if (data.type === 'effect' && phase === 'ok' && data.name === undefined) add(data.value, STORE);
    if (data.type === 'final-read' && outputs.includes(data.topic))
      for (const { value } of data.records) add(value, data.topic);
  }
  // A record with only its named effects has reached no other place, and is not a dead letter.
  for (const { data, phase } of operations)
    if (data.type === 'effect' && phase === 'ok' && !found.has(data.value)) found.set(data.value, new Set());
  for (const { data } of operations) if (data.type === 'dead-letter') found.delete(data.value);
  return found;
}

/** The places that every record of this run has reached. There are several after a dual write or a fan-out. */
export function placesOfAll(lab: Lab, history: History): string[] {
  const [first = [], ...others] = placesByRecord(lab, history).values();
  return [...first].filter((place) => others.every((places) => places.has(place)));
}

/** A record that has reached only some of the plan's places. One that went somewhere else took a fallback. */
function partialLoss(judged: Judged): Check {
  const { end } = judged;
  const { places: usual = [] } = judged.plan;
  return oneCheck('EFFECT-LOSS', ({ history }, findings) => {
    const found = usual.length === 0 ? undefined : placesByRecord(judged, history);
    const open = unchecked(judged, history);
    for (const id of found === undefined ? [] : end().accepted) {
      const places = [...(found!.get(id) ?? usual)];
      const absent = usual.filter((place) => !places.includes(place));
      const missing = absent.find((place) => !open.includes(place)) ?? absent[0];
      if (missing !== undefined && places.every((place) => usual.includes(place)) && !end().deleted.includes(id))
        findings.add({ operations: [], values: [id], certain: !open.includes(missing) }, () => IN_PLACE + missing);
    }
  });
}

/**
 * The commit of a seek counts as that seek. The offsets of a recreated topic begin again, as in another group.
 */
function excusingRewinds({ names, apply }: Check): Check {
  const renamed = ({ operations, overflowed }: History): History => {
    const ofSeeks = commitsOfSeeks(operations);
    const suffixes = new Map<string, number>();
    const rename = (operation: Operation): Operation => {
      const { data, index, invoked = index } = operation;
      if (data.type === 'fault' && data.kind === 'recreate-topic') suffixes.set(data.role!, index);
      if (data.type !== 'commit') return operation;
      if (ofSeeks.has(invoked))
        return { ...operation, phase: 'ok', invoked: undefined, data: { ...data, type: 'seek' } };
      const suffix = suffixes.get(data.topic);
      return suffix === undefined ? operation : { ...operation, data: { ...data, group: `${data.group} ${suffix}` } };
    };
    return { operations: operations.map(rename), overflowed };
  };
  return { names, apply: (history) => apply(renamed(withAutoCommits(history))) };
}

function notesOf({ operations }: History, name: string): string[] {
  return operations.flatMap(({ process, data }) => (process === name && data.type === 'store' ? data.text : []));
}

/**
 * @param select Gets the store's effects followed by the final reads of each output, and those of each dead-letter
 *   topic that nothing consumes. Returns what to judge together. Each named effect is also judged.
 */
function atPlaces(
  check: Check,
  judged: Judged,
  select: (places: readonly Operation[][], deadLetters: readonly Operation[][]) => readonly (readonly Operation[])[],
): Check {
  const { topics, effects, roles } = judged.application;
  const outputs = topics.filter(({ output }) => output);
  const dead = topics.filter(({ name, deadLetters }) => deadLetters && !roles.some(({ topic }) => topic === name));
  return {
    names: check.names,
    apply: ({ operations }) => {
      const ofEffect = (name?: string): Operation[] =>
        operations.filter(({ data }) => (data.type === 'effect' && data.name === name) || data.type === 'dead-letter');
      const readsOf = ({ name }: Topic): Operation[] =>
        operations.filter(({ data }) => data.type === 'final-read' && data.topic === name);
      const places = select([ofEffect(), ...outputs.map(readsOf)], dead.map(readsOf));
      return [
        ...effects.flatMap((name) => judgePlace(check, judged, ofEffect(name), OF_EFFECT + name)),
        ...places.flatMap((place) => judgePlace(check, judged, place)),
      ];
    },
  };
}

/** The evidence of a finding refers to the run's history. Its places are the copies in an output. */
function judgePlace(
  check: Check,
  { records, end }: Judged,
  place: readonly Operation[],
  story?: string,
): CheckResult[] {
  const deleted = new Set(end().deleted);
  const required = new Set(end().accepted.filter((id) => !deleted.has(id)));
  const copies = place.flatMap(({ data }) => (data.type === 'final-read' ? data.records : []));
  const own = place.filter(({ data, phase }) => data.type !== 'final-read' && phase === 'ok');
  const steps: OperationData[] = [
    ...own.map(({ data }) => data),
    ...copies.map(({ key, value }) => ({ type: 'effect', key, value, generation: -1 }) as const),
  ];
  const sends = records.map(({ id, key }, offset): OperationData => {
    return { type: 'send', topic: SOURCE, key, value: id, ...(required.has(id) && { partition: 0, offset }) };
  });
  const operations = [...sends, ...steps, { type: 'drained' } as const].map(
    (data, index): Operation => ({ index, time: 0, process: SOURCE, phase: 'ok', data }),
  );
  const located = (finding: Finding): Finding => ({
    ...finding,
    story: story ?? finding.story,
    operations: finding.operations.flatMap((index) => own[index - sends.length]?.index ?? []),
    places: copies
      .filter(({ value }) => finding.values.includes(value))
      .map(({ topic, partition, offset }) => ({ topic, partition, offset })),
  });
  return check
    .apply({ operations, overflowed: false })
    .map((result) => ({ ...result, findings: result.findings.map(located) }));
}

function ownCheck(judged: Judged, at: number): Check {
  const { setup, application, plan, records } = judged;
  const { program } = setup.exam ?? setup;
  const isCalm =
    records.length === application.records.length && plan.faults.length === 0 && plan.pollRecords === WHOLE_POLL;
  return oneCheck('USER-CHECK', ({ history }, findings) => {
    const instance = outsideRun(program);
    const checks =
      setup.exam?.checksOf(instance, isCalm) ?? checksIn(instance.load() as LabDefinition, application.side);
    const check = checks[at] as (outcome: LabOutcome) => unknown;
    const problem = instance.attempt(() => {
      try {
        const result = check(outcomeOf(judged, history));
        if (result === true) return undefined;
        if (result === false) return `${instance.place}: the check returned false.`;
        if (typeof result === 'string' && result !== '') return result;
        if (result instanceof Promise) result.catch(() => {});
        return instance.refuse(
          `a check must return true if it holds, or else false or a message. ${result instanceof Promise ? 'It cannot be async' : `Got ${inspect(result, { depth: 0 })}`}`,
        );
      } catch (error) {
        if (!(error instanceof AssertionError)) throw error;
        return `${program.placeIn(error) ?? instance.place}: ${error.message.trim()}`;
      }
    });
    if (problem !== undefined)
      findings.add({ operations: [], values: [...new Set(problem.match(/\br\d+\b/g))] }, () => problem);
  });
}

function outcomeOf({ setup, application, records, end }: Judged, history: History): LabOutcome {
  const { sentAtMs, epochMs } = end();
  const sent = (record: Encoded) =>
    Object.defineProperty(decoded(record), 'sentAtMs', { value: sentAtMs[record.id] }) as LabReceived & LabSent;
  const messages = new Map(application.records.map((record) => [record.id, sent(record)]));
  const skippedMs = skippedIn(history);
  const effects = history.operations.flatMap(({ phase, data, process, time, index }): LabEffect[] => {
    if (phase !== 'ok' || data.type !== 'effect') return [];
    const times = { sentAtMs: sentAtMs[data.value]!, appliedAtMs: epochMs + time + skippedMs(index) };
    return [{ ...messages.get(data.value)!, effect: data.name, process, ...times }];
  });
  const done = history.operations.flatMap(({ phase, data }) => (phase === 'ok' ? data : []));
  const logged = done.flatMap((data) => (data.type === 'final-read' ? data.records.map(fromKafka) : []));
  return {
    records: records.map(({ id }) => messages.get(id)!),
    accepted: end().accepted.map((id) => messages.get(id)!),
    applied: effects.map(({ id }) => messages.get(id)!),
    effects,
    store: JSON.parse(notesOf(history, NOTES.store)[0]!),
    ...structuredClone(end().stored),
    topics: Object.fromEntries(
      application.topics.map(({ name }) => [name, logged.filter(({ topic }) => topic === name)]),
    ),
    faults: end().fired.map(({ kind }) => kind),
    parameters: setup.values,
  };
}
