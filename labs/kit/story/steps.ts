/**
 * Extracts the story of a run: the steps that concern the affected records, in the order of their effect. One step of a
 * finding is decisive: the last fault before the violation, or else the last piece of evidence.
 *
 * Invariant: every step is in the history, and the decisive step is never omitted. The reports turn steps into
 * sentences.
 */
import type { StoryStep } from '@mqlab/reports/run-data.ts';
import type { Finding } from '../checkers/finding.ts';
import { type CompleteCall, callsOf } from '../checkers/index-history.ts';
import type { History, OperationData, SeenRecord } from '../history/history.ts';
import { operationText } from './story.ts';

/** The maximum length of a story. */
const STEPS_MAX = 14;

/** Internal operations of the kit and the group protocol, which a story omits. */
const UNTOLD: ReadonlySet<OperationData['type']> = new Set([
  'reach',
  'heal',
  'drained',
  'effects-read',
  'final-read',
  'assign',
  'revoke',
]);

/** The steps of a finding. For a run without one, the steps of the records in `of`. */
export function stepsOf(history: History, finding: Finding | null, of: readonly string[] = []): StoryStep[] {
  return placedStepsOf(history, finding, of).map(({ step }) => step);
}

/** Like `stepsOf`, with the index of the operation at which each step took effect. */
export function placedStepsOf(
  history: History,
  finding: Finding | null,
  of: readonly string[] = [],
): { readonly step: StoryStep; readonly at: number }[] {
  const values = new Set(finding?.values ?? of);
  const calls = withoutRepeats(callsOf(history.operations));
  const evidence = new Set(finding?.operations ?? []);
  const isEvidence = (call: CompleteCall): boolean => evidence.has(call.start) || evidence.has(call.end ?? -1);
  const places = placesOf(calls, values);
  const told = calls
    .filter((call) => !UNTOLD.has(call.data.type))
    .filter((call) => isEvidence(call) || concerns(call.data, values, places));
  const moments = withoutEchoes(momentsOf(told));
  const decisive = finding === null ? undefined : decisiveOf(moments, isEvidence);
  const last = moments.findLastIndex((moment) => isEvidence(moment.call) || moment === decisive);
  // Steps after the violation are included only if something is missing, or if it was detected at the end.
  const isSeenAtEnd = calls.some((call) => isEvidence(call) && UNTOLD.has(call.data.type));
  const isWhole = finding === null || MISSING.has(finding.name) || isSeenAtEnd || last < 0;
  return shortened(
    isWhole ? moments : moments.slice(0, last + 1),
    (moment) => moment === decisive || isEvidence(moment.call),
  ).map((moment) => ({ step: stepOf(moment, values, moment === decisive), at: moment.at }));
}

/** The time at which a call took effect. A send that overlaps other steps appears at its start and at its response. */
interface Moment {
  readonly call: CompleteCall;
  readonly at: number;
  readonly part: 'whole' | 'begin' | 'end';
}

function momentsOf(told: readonly CompleteCall[]): Moment[] {
  const ends = (call: CompleteCall): number => call.end ?? call.start;
  const isBetween = (call: CompleteCall, at: number): boolean => at > call.start && at < ends(call);
  return told
    .flatMap((call): Moment[] => {
      const isParted = told.some(
        (other) => other !== call && (isBetween(call, other.start) || isBetween(call, ends(other))),
      );
      if (call.data.type !== 'send' || !isParted) return [{ call, at: ends(call), part: 'whole' }];
      return [
        { call, at: call.start, part: 'begin' },
        { call, at: ends(call), part: 'end' },
      ];
    })
    .sort((a, b) => a.at - b.at);
}

/** Collapses repeated identical steps. */
function withoutEchoes(moments: readonly Moment[]): Moment[] {
  const nameOf = ({ call, part }: Moment): string =>
    `${call.process} ${part} ${call.outcome} ${operationText(call.data)}`;
  return moments.filter((moment, at) => at === 0 || nameOf(moment) !== nameOf(moments[at - 1]!));
}

const MISSING: ReadonlySet<string> = new Set([
  'EFFECT-LOSS',
  'CONSERVATION',
  'LOST-WRITE',
  'UNSEEN',
  'TORN',
  'LIVENESS',
]);

/** Removes the `crash` that duplicates its fault, and lookups that repeat with the same result. */
function withoutRepeats(calls: readonly CompleteCall[]): CompleteCall[] {
  const asked = new Map<string, Set<string>>();
  let crashed: string | undefined;
  return calls.filter(({ data, process }) => {
    if (data.type === 'fault') {
      crashed = data.kind.startsWith('crash') ? data.detail : undefined;
      asked.clear();
      return true;
    }
    if (data.type === 'crash') {
      const isTold = crashed === process;
      crashed = undefined;
      return !isTold;
    }
    if (data.type !== 'store' || data.answer === undefined) return true;
    const question = `${operationText(data)} ${data.answer}`;
    const own = asked.get(process) ?? new Set();
    asked.set(process, own);
    if (own.has(question)) return false;
    own.add(question);
    return true;
  });
}

/** The offsets of the records, which link commits and expirations to them. */
function placesOf(calls: readonly CompleteCall[], values: ReadonlySet<string>): Map<string, number> {
  const places = new Map<string, number>();
  const see = (record: Pick<SeenRecord, 'topic' | 'partition' | 'offset' | 'value'>): void => {
    if (!values.has(record.value)) return;
    const name = `${record.topic}-${record.partition}`;
    places.set(name, Math.min(places.get(name) ?? Number.POSITIVE_INFINITY, record.offset));
  };
  for (const { data } of calls) {
    if (data.type === 'poll' || data.type === 'final-read') data.records.forEach(see);
    if (data.type === 'send' && data.offset !== undefined && data.partition !== undefined)
      see({ ...data, offset: data.offset, partition: data.partition });
  }
  return places;
}

function concerns(data: OperationData, values: ReadonlySet<string>, places: ReadonlyMap<string, number>): boolean {
  switch (data.type) {
    case 'send':
    case 'effect':
    case 'dead-letter':
      return values.has(data.value);
    case 'store':
      return data.value === undefined || values.has(data.value);
    case 'poll':
      return data.records.some(({ value }) => values.has(value));
    case 'commit':
      return data.offset > (places.get(`${data.topic}-${data.partition}`) ?? Number.POSITIVE_INFINITY);
    case 'seek':
    case 'expire':
    case 'alarm':
      return places.size === 0 || places.has(`${data.topic}-${data.partition}`);
    default:
      return true;
  }
}

function decisiveOf(moments: readonly Moment[], isEvidence: (call: CompleteCall) => boolean): Moment | undefined {
  const lastEvidence = moments.findLastIndex(({ call }) => isEvidence(call));
  const isFault = ({ call }: Moment): boolean => call.data.type === 'fault' || call.data.type === 'crash';
  const before = moments.findLast((moment, at) => isFault(moment) && (lastEvidence < 0 || at < lastEvidence));
  return before ?? moments.findLast(isFault) ?? moments[lastEvidence] ?? moments.at(-1);
}

/** Keeps at most `STEPS_MAX` steps: the required ones, the first and last, and then the earliest. */
function shortened(moments: readonly Moment[], mustStay: (moment: Moment) => boolean): readonly Moment[] {
  if (moments.length <= STEPS_MAX) return moments;
  const rank = (moment: Moment, at: number): number => {
    if (mustStay(moment)) return 0;
    if (at === 0 || at === moments.length - 1) return 1;
    const { type } = moment.call.data;
    // State reports of nodes are only context.
    if (type === 'store' && moment.call.process.startsWith('node ')) return 6;
    return type === 'fault' ? 2 : type === 'effect' ? 3 : type === 'poll' ? 5 : 4;
  };
  const ranked = moments.map((moment, at) => ({ moment, at, rank: rank(moment, at) }));
  const chosen = ranked.toSorted((a, b) => a.rank - b.rank || a.at - b.at).slice(0, STEPS_MAX);
  return chosen.sort((a, b) => a.at - b.at).map(({ moment }) => moment);
}

function stepOf({ call, part }: Moment, values: ReadonlySet<string>, isDecisive: boolean): StoryStep {
  const { data, process, outcome, time } = call;
  return {
    actor: process,
    kind: part === 'end' && outcome === 'ok' ? 'stored' : data.type,
    outcome: part === 'begin' ? 'ok' : outcome,
    timeMs: time,
    label: operationText(data),
    ...partsOf(data, values),
    ...(isDecisive ? { decisive: true } : {}),
  };
}

/** The fields that a sentence can refer to, by operation type. */
function partsOf(data: OperationData, values: ReadonlySet<string>): Partial<StoryStep> {
  switch (data.type) {
    case 'send': {
      const { value, key, topic, partition, offset } = data;
      return {
        records: [value],
        topic,
        ...(key === null ? {} : { key }),
        ...(partition === undefined ? {} : { partition }),
        ...(offset === undefined ? {} : { offset }),
      };
    }
    case 'effect':
      return { records: [data.value], ...(data.key === null ? {} : { key: data.key }) };
    case 'dead-letter':
      return { records: [data.value] };
    case 'poll': {
      const shown = data.records.filter(({ value }) => values.size === 0 || values.has(value));
      const { topic, partition, offset } = shown[0] ?? {};
      return {
        records: shown.map(({ value }) => value),
        ...(topic === undefined ? {} : { topic }),
        ...(partition === undefined ? {} : { partition }),
        ...(offset === undefined ? {} : { offset }),
      };
    }
    case 'store':
      return {
        ...(data.value === undefined ? {} : { records: [data.value] }),
        ...(data.answer === undefined ? {} : { answer: data.answer }),
      };
    case 'commit':
    case 'seek':
      return { topic: data.topic, partition: data.partition, offset: data.offset };
    case 'expire':
      return { topic: data.topic, partition: data.partition, offset: data.logStartOffset };
    case 'alarm':
      return { topic: data.topic, partition: data.partition, offset: data.from };
    case 'fault':
      return {
        ...(data.detail === undefined ? {} : { target: data.detail }),
        ...(data.role === undefined ? {} : { role: data.role }),
      };
    default:
      return {};
  }
}
