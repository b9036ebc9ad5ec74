/**
 * The fields and types of a history without a digest, as `../judge/history.ts` and `../judge/context.ts` define them.
 *
 * Invariant: a field is required only if release f02b1aa8 always wrote it. Unknown fields are allowed.
 */

import * as v from 'valibot';
import type { Acknowledgement, Departure } from '../phrases/parts.ts';
import { GUARANTEES } from '../rig/expectations.ts';

const text = v.string();
const name = v.pipe(text, v.nonEmpty());
const texts = v.array(text);
const amount = v.pipe(v.number(), v.finite());
/** A time, a position or a count. */
const number = v.pipe(v.number(), v.minValue(-Number.MAX_SAFE_INTEGER), v.maxValue(Number.MAX_SAFE_INTEGER));
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const maybe = v.optional(v.boolean());
const object = v.looseObject;

const all = <S extends v.GenericSchema>(schema: S, names: string) => v.entriesFromList(names.split(' '), schema);
/** Valibot would also accept a list. */
const byId = (value: v.GenericSchema) =>
  v.pipe(
    v.custom<object>((each) => !Array.isArray(each), 'Expected an object, but received a list'),
    v.record(text, value) as v.GenericSchema<object>,
  );
const event = <T extends string>(type: T, entries: v.ObjectEntries) =>
  object({ type: v.literal(type), process: name, atMs: number, ...entries });

const lane = { source: text, lane: text };
const records = { ...lane, records: v.array(object({ id: name, position: number })), shift: v.optional(number) };
const response = { outcome: v.optional(text), isError: maybe, respondedAtMs: v.optional(number) };
const by = v.picklist(['ack', 'multiple', 'auto', 'reject'] satisfies Acknowledgement[]);
const departure = v.picklist([
  ...(['requeued', 'unacknowledged', 'rejected', 'expired', 'delivery-limit', 'overflow'] satisfies Departure[]),
  ...(['removed', 'no-dead-letter-route', 'no-queue', 'deleted', 'purged'] satisfies Departure[]),
  ...(['transient-queue', 'transient-message'] satisfies Departure[]),
]);

const TRAFFIC = [
  event('stored', { ...records, isCopy: maybe }),
  event('delivered', { ...records, isRedelivered: maybe, committed: v.optional(number) }),
  event('resumed', { ...records, position: number }),
  event('acknowledged', { ...records, group: v.optional(text), by: v.optional(by), offset: v.optional(number) }),
  event('moved', { ...records, reason: departure, to: texts }),
  event('send', { id: name, to: text }),
  event('sent', { id: name, to: text, isAcknowledged: v.boolean(), hasTimedOut: maybe }),
  event('published', { to: text, ids: texts, ...response }),
  event('request', {
    ...{ to: text, label: text, ids: texts, isFollowing: maybe, closedAtMs: v.optional(number) },
    idempotencyKey: v.optional(text),
    repeats: v.optional(texts),
    overwrites: v.optional(texts),
    unacknowledged: v.optional(object({ setting: text, instead: text })),
    ...response,
  }),
  event('key-reused', { ids: texts, by: text }),
  event('fault', {
    ...{ label: text, text, fact: v.optional(object({ type: name })), ids: v.optional(texts) },
    ...{ ...all(v.optional(text), 'kind to'), step: v.optional(number) },
    applied: v.optional(v.record(text, texts)),
  }),
  event('failed', { to: text, ids: texts }),
  event('partitioned', { ids: texts }),
  event('rebalanced', { isEvicted: maybe }),
  event('identical', { effect: text, ids: texts, times: count }),
  event('log', { line: text }),
  event('withdrawn', { effects: texts }),
  event('concurrency', { peak: count, ids: texts }),
];

const guarantee = v.picklist(GUARANTEES);
const named = { name: text, perMessage: text, guarantee };
const applied = object({
  ...{ times: amount, position: v.optional(number), isScattered: maybe },
  ...all(v.optional(text), 'actual lane key'),
});
const EFFECT = v.variant('kind', [
  object({ kind: v.picklist(['keyed', 'value']), ...named, byId: byId(applied) }),
  object({ kind: v.literal('total'), ...named, actual: amount, error: v.optional(amount), amounts: byId(amount) }),
]);

const deviation = {
  ...{ kind: v.picklist(['lost', 'aborted', 'duplicated', 'reordered']), effect: name },
  excuse: v.optional(v.picklist(['accepted', 'warning', 'copy'])),
};
const SUMMARY = object({
  ...{ expectations: v.array(object({ name, guarantee })), ignore: texts, faults: texts },
  ...{ sequenceLength: v.optional(count), effects: v.array(object(named)), deviations: v.array(object(deviation)) },
  setAside: v.array(
    object({ ...named, judgedIf: v.optional(v.picklist(['named', 'matched'])), group: v.optional(text) }),
  ),
  stubNames: v.optional(byId(name)),
  causes: v.optional(v.array(object({ ...deviation, cause: name }))),
  overdue: v.optional(v.array(object({ id: name, effects: texts }))),
  unjudged: v.array(
    object({ name: text, status: v.picklist(['set-aside', 'unaccounted']), reason: name, isGuess: maybe }),
  ),
});

function readOf(flag: v.GenericSchema) {
  const message = object({
    ...{ id: name, key: text, lane: number, seenAtMs: number, isAcknowledged: v.boolean() },
    ...all(flag, 'hasFailedCall isPoison isAborted isEarlier needsCommit isCommitted isInputCommitted'),
    ...all(flag, 'isForwarded isInBroker isInRetryTopic'),
    places: v.array(object({ ...lane, position: number })),
    isRescheduled: maybe,
    deadLetter: v.optional(text),
    writes: v.optional(v.array(object({ channel: text, shape: text, targets: texts, isDelete: flag, atMs: number }))),
  });
  const batch = object({
    ...{ kind: v.literal('batch'), ids: texts, startingAtMs: v.nullable(number), starts: number },
    ...all(flag, 'isProbe isStill isCaughtUp isAllCommitted hasWorked'),
    ...all(number, 'progressAtMs effectAtMs deliveryAtMs activeAtMs'),
    fault: v.nullable(object(all(flag, 'hasFired isPending'))),
    timer: v.optional(object({ isRunning: v.boolean(), untilMs: number, waitMs: number })),
    limits: object({
      awaitsOvertaken: maybe,
      ...all(number, 'graceMs stuckMs lateMs startMs startsMax workMs commitMs'),
      ...{ held: v.picklist(['await', 'leave', 'ignore']), awaitsAcknowledgements: maybe, ignoresTotals: flag },
    }),
  });
  const wait = v.variant('kind', [
    batch,
    object({
      kind: v.picklist(['final', 'again']),
      ids: texts,
      beganAtMs: number,
      limits: object(all(number, 'graceMs lateMs')),
    }),
    object({ kind: v.picklist(['start', 'again']), ids: texts, limits: v.optional(v.never()) }),
    object({ kind: v.literal('probes'), ids: texts, beganAtMs: number, stuckMs: number }),
  ]);
  const routine = object({
    ...{ shapes: texts, writeCount: number, closing: v.nullable(text), inline: v.optional(texts) },
    ...all(flag, 'isTwoPhase isDeferred endsInOutput'),
  });
  const service = object({
    ...{ routine, polled: texts, readyAtMs: number, healedAtMs: v.optional(number) },
    ...all(flag, 'isProducer isSequence hasFetched hasCommitted tracksOutput'),
  });
  const effects = { effects: v.array(EFFECT), setAside: v.optional(v.array(EFFECT)) };
  return event('read', { messages: v.array(message), ...effects, service, wait: v.optional(wait) });
}

function scenarioOf(flag: v.GenericSchema) {
  return event('scenario', {
    fault: object({ name, kinds: v.pipe(v.array(name), v.nonEmpty()), isAtProduce: flag }),
    target: v.optional(text),
    isStrict: flag,
    promises: object({
      accepted: v.optional(
        v.array(
          object({ kind: name, effect: v.optional(text), effects: v.optional(texts), faults: v.optional(texts) }),
        ),
      ),
      minConcurrency: v.optional(number),
      ...all(maybe, 'ordered isBaseline isSequence'),
    }),
    habits: object({
      ...{ broker: v.optional(name), outputTopics: texts, readTopics: texts },
      ...all(maybe, 'readsCommitted neverCommits hasHiddenStore hasReference'),
      ...all(flag, 'isProducer commitsOnTimer commitsOffsetsInTransaction commitsOneShort'),
      ...all(flag, 'hasDatabase hasRelay isVisible isSequence'),
      strayCommits: v.optional(
        object({
          ...all(text, 'source lane group firstId'),
          sent: v.array(object({ ...all(text, 'source lane group'), error: v.optional(text) })),
          count,
        }),
      ),
      producer: v.nullable(object({ acks: number, isIdempotent: flag })),
    }),
    setup: object({
      services: count,
      hasEffectsCommand: flag,
      stores: v.optional(v.record(text, v.optional(text))),
      ...all(v.optional(texts), 'routes deduplicated'),
      bookkeeping: texts,
      hasVariedInput: maybe,
    }),
    duplicatedBefore: v.optional(byId(amount)),
  });
}

function fileOf(flag: v.GenericSchema) {
  const repeats = object({
    kind: name,
    reproduced: count,
    attempts: count,
    isLasting: maybe,
    control: v.optional(object({ reproduced: count, attempts: count })),
  });
  const events = v.array(v.variant('type', [...TRAFFIC, readOf(flag), scenarioOf(flag)]));
  const deviations = v.array(object({ ...deviation, ids: texts, isSure: flag }));
  return object({
    ...{ service: text, client: v.nullable(text), isStrict: flag, gap: v.nullable(name) },
    warnings: v.array(
      object({ kind: name, text, fix: text, effects: v.optional(texts), story: v.optional(v.array(object({ text }))) }),
    ),
    accepted: v.optional(
      v.array(
        object({ kind: name, reason: text, status: name, effects: v.optional(texts), faults: v.optional(texts) }),
      ),
    ),
    summary: v.optional(SUMMARY),
    serviceLimits: v.optional(
      v.array(
        object({
          ...all(name, 'name unit source status'),
          ...all(v.optional(text), 'target options risk'),
          ...all(v.optional(number), 'budgetSeconds messageSeconds'),
          value: number,
        }),
      ),
    ),
    runs: v.array(object({ repeats: v.optional(repeats), deviations: v.optional(deviations), events })),
  });
}

/**
 * Returns the path of the first field that is missing or has a wrong type, and what is wrong with it.
 *
 * @param isTrimmed Flags that are false may be left out.
 */
export function flawOfStructure(data: unknown, isTrimmed: boolean): readonly [string, string] | undefined {
  const [issue] = v.safeParse(fileOf(isTrimmed ? maybe : v.boolean()), data, { abortEarly: true }).issues ?? [];
  if (issue === undefined) return undefined;
  return [v.getDotPath(issue) ?? '', issue.input === undefined ? 'It is missing' : issue.message];
}
