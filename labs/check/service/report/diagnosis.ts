/** Names the cause of a violation and its fix, from the fault and from what the history shows about the message. */
import type { Operation } from '../../../kit/history/history.ts';
import type { Violation } from '../result.ts';
import { channelOf } from '../search/fault.ts';
import type { Sighting } from '../search/judge.ts';
import type { Search } from '../search/profile.ts';
import type { Run } from '../search/run.ts';
import { type ClientFixes, GENERIC } from './clients.ts';

/** The questions of the study guide that a diagnosis can link to. */
export const QUESTIONS = [
  'lost',
  'consume-once',
  'stored-twice',
  'exactly-once',
  'rebalance',
  'order',
  'keeps-failing',
  'dual-write',
] as const;

type Question = (typeof QUESTIONS)[number];
type Diagnosis = Pick<Violation, 'cause' | 'fix'> & { readonly question: Question };

interface Evidence {
  readonly sighting: Sighting;
  readonly run: Run;
  readonly search: Search;
  readonly client: ClientFixes | null;
}

const ATOMIC = 'Record the id and do the work in one atomic step, such as one transaction with a unique key on the id.';
const OUTBOX =
  'Keep the event in an outbox, written atomically with the data (in one SQL transaction, or MULTI in Redis). ' +
  'Remove it only after Kafka has acknowledged it.';
const TRANSACTION = 'Write the output and the offsets in one Kafka transaction (sendOffsetsToTransaction).';

export function diagnose(evidence: Evidence): Diagnosis {
  const { kind } = evidence.sighting;
  const facts = factsOf(evidence);
  if (kind === 'lost') return facts.isSend ? lostByProducer(facts) : lostByConsumer(facts);
  if (kind === 'duplicated') return duplicated(facts);
  return kind === 'reordered' ? reordered(facts) : stuck(facts);
}

type Facts = ReturnType<typeof factsOf>;

function factsOf({ sighting, run, search, client }: Evidence) {
  const { settings, conversation } = search.rig;
  const { operations } = sighting.history;
  const [id] = sighting.finding.values;
  const message = search.feed.sent.find((each) => each.id === id)!;
  const firstOf = (matches: (operation: Operation) => boolean): number => operations.find(matches)?.index ?? Infinity;
  const faultAt = (...kinds: string[]): number =>
    firstOf(({ data }) => data.type === 'fault' && kinds.includes(data.kind));
  const [place] = message.places;
  const isPast = ({ partition, offset }: { partition: number; offset: number }): boolean =>
    partition === place?.partition && offset > place.offset;
  const commitAt = firstOf(({ data }) => data.type === 'commit' && isPast(data));
  const deliveries = operations.filter(
    ({ data }) => data.type === 'poll' && data.records.some(({ value }) => value === id),
  );
  return {
    fault: run.fault.kind,
    isAtProduce: channelOf(run.fault.point) === 'Produce',
    hasDatabase: conversation.traits.readableDependencies.size > 0,
    isSend: settings.send !== undefined,
    isOutputTopic: settings.effectsTopic !== undefined && message.forwardedTo.has(settings.effectsTopic),
    fixes: client ?? GENERIC,
    producer: conversation.traits.producer,
    commitsOffsetsInTransaction: conversation.traits.apis.has('TxnOffsetCommit'),
    commitsOnTimer: !search.profile.commitsPromptly,
    isAcknowledged: message.isAcknowledged,
    isSkippedOnResume: firstOf(({ data }) => data.type === 'seek' && isPast(data)) < commitAt,
    isCommittedAfterSignal: commitAt > faultAt('SIGTERM', 'SIGINT'),
    hasGivenUp: faultAt('gives up') < commitAt,
    isRedelivered: deliveries.length > 1,
    readers: new Set(deliveries.map(({ process }) => process)).size,
    exits: operations.filter(({ data }) => data.type === 'fault' && data.kind === 'exit').length,
  };
}

function weakAcks({ fault, isAtProduce, producer, fixes }: Facts): Diagnosis | null {
  if (!isAtProduce || producer === null || producer.acks === -1) return null;
  if (producer.acks === 1 && fault !== 'leader-change') return null;
  const cause = `The producer uses acks=${producer.acks}, so a record counts as sent before it is replicated.`;
  return { cause, fix: fixes.acks, question: 'lost' };
}

function lostByConsumer(facts: Facts): Diagnosis {
  const { fault, fixes } = facts;
  const of = (cause: string, fix: string, question: Question = 'lost'): Diagnosis => ({ cause, fix, question });
  const isFailure = ['dependency-error', 'lost-response', 'retriable-error', 'leader-change'].includes(fault);
  if (weakAcks(facts) !== null) return weakAcks(facts)!;
  if (facts.isRedelivered) {
    const cause = 'The message was marked as processed before its work was done, so it was skipped when it came again.';
    return of(cause, ATOMIC, 'consume-once');
  }
  if (facts.isSkippedOnResume) {
    const fix = `Resume from the committed offset, not from the end of the topic. ${fixes.resume ?? ''}`.trim();
    return of('After the restart, the service started past the message, although no commit had passed it.', fix);
  }
  if ((isFailure || facts.hasGivenUp) && facts.exits === 0) {
    const fix =
      'Retry the failed call, or exit without committing. Send a message that keeps failing to a dead-letter topic.';
    return of('A call failed, and the service committed past the message without completing it.', fix, 'keeps-failing');
  }
  if (facts.isAtProduce) {
    return of(
      'The offset was committed before Kafka had acknowledged the output.',
      `${fixes.flush} Commit only after that. ${fixes.commit}`,
    );
  }
  if (fault === 'join' || fault === 'leave') {
    return of(
      'During the rebalance, the service committed an offset whose work had not finished.',
      fixes.commit,
      'rebalance',
    );
  }
  if (facts.isCommittedAfterSignal || facts.exits > 0) {
    return of('The service committed an offset whose work had not finished when it shut down.', fixes.commit);
  }
  const how = facts.commitsOnTimer ? 'An automatic commit stored the offset' : 'The offset was committed';
  return of(`${how} before the work had finished.`, fixes.commit);
}

function lostByProducer(facts: Facts): Diagnosis {
  if (weakAcks(facts) !== null) return weakAcks(facts)!;
  const { isAcknowledged, hasDatabase, fixes } = facts;
  const outbox = `${OUTBOX} ${fixes.flush} An outbox can publish an event twice.`;
  if (!isAcknowledged) {
    const cause = 'The database and Kafka are written separately, and only one of the writes happened.';
    return { cause, fix: outbox, question: 'dual-write' };
  }
  const cause =
    'The service had acknowledged the message, but kept nothing from which to send it again when Kafka did not get it.';
  return hasDatabase
    ? { cause, fix: outbox, question: 'dual-write' }
    : { cause, fix: `${fixes.flush} Acknowledge the caller only after that.`, question: 'lost' };
}

function duplicated(facts: Facts): Diagnosis {
  const { fault, producer } = facts;
  const of = (cause: string, fix = ATOMIC, question: Question = 'consume-once'): Diagnosis => ({
    cause,
    fix,
    question,
  });
  if (fault === 'duplicate')
    return of('The service does not recognize a message by its id, so a second copy takes effect again.');
  if (facts.isAtProduce && fault === 'lost-response' && !facts.isRedelivered && facts.exits === 0) {
    return producer?.isIdempotent
      ? of(
          'The service sent the record again itself, which idempotence does not cover.',
          'Leave retries to the client.',
          'stored-twice',
        )
      : of('The producer retried without idempotence after a lost response.', facts.fixes.idempotence, 'stored-twice');
  }
  if (facts.isSend) {
    const fix =
      'An outbox delivers at least once. Deduplicate by id in the consumers, and check with --expect at-least-once.';
    return of(
      'The record was published again, because the service had not recorded the first time.',
      fix,
      'stored-twice',
    );
  }
  if (facts.isOutputTopic && facts.commitsOffsetsInTransaction) {
    const fix =
      "Pass the consumer's group metadata with the offsets, and seek back to the committed offsets after an abort.";
    return of('A transaction committed output for a message that had already been processed.', fix, 'exactly-once');
  }
  if (facts.isOutputTopic) {
    const how = producer?.isTransactional
      ? 'The offsets are committed outside the transaction'
      : 'The output and the offsets are written separately';
    return of(`${how}, so a redelivered message produces its output again.`, TRANSACTION, 'exactly-once');
  }
  if (facts.readers > 1 && ['zombie', 'join', 'leave'].includes(fault)) {
    return of(
      'Two instances processed the message at the same time, and nothing rejected the second write.',
      ATOMIC,
      'rebalance',
    );
  }
  const fix = `${ATOMIC} For an HTTP call, send the id as an Idempotency-Key. If duplicates are acceptable, use --expect at-least-once.`;
  return facts.isRedelivered
    ? of('The message was redelivered because its offset was not committed, and the handler is not idempotent.', fix)
    : of('The service repeated a call whose outcome it did not know, and the call is not idempotent.', fix);
}

function reordered({ fault, isAtProduce, fixes }: Facts): Diagnosis {
  const of = (cause: string, fix: string): Diagnosis => ({ cause, fix, question: 'order' });
  const inTurn = 'Process the messages of one key in turn, for example with one worker per partition or per key hash.';
  if (isAtProduce && fault !== 'slow-call')
    return of('A retried Produce request was overtaken by a later one.', fixes.idempotence);
  if (fault === 'none')
    return of(
      'Messages of one key take effect out of order without any fault.',
      `${inTurn} Also check that --effects lists the oldest effect first.`,
    );
  if (['dependency-error', 'lost-response'].includes(fault)) {
    return of(
      'A failed message was retried after later messages of its key.',
      'Retry in place, or park the whole key until the retry succeeds.',
    );
  }
  if (['zombie', 'join', 'leave'].includes(fault)) {
    return of(
      'Two instances processed messages of one key at the same time.',
      'Store a version or offset per key, and reject older writes.',
    );
  }
  return of('Messages of one key are processed concurrently.', inTurn);
}

function stuck({ exits, isRedelivered, fault }: Facts): Diagnosis {
  const of = (cause: string, fix: string, question: Question = 'keeps-failing'): Diagnosis => ({
    cause,
    fix,
    question,
  });
  if (exits > 2 || (fault === 'duplicate' && !isRedelivered)) {
    const fix =
      'Treat a message that was already processed as a success. Send one that keeps failing to a dead-letter topic.';
    return of('The service fails on a message every time it is delivered, which blocks the partition.', fix);
  }
  const limit = 'If it only needs longer, raise --stuck-timeout.';
  if (['zombie', 'join', 'leave', 'evict'].includes(fault)) {
    return of(
      'The service kept running after the rebalance, but stopped processing.',
      `Rejoin the group after a failed commit, or exit. ${limit}`,
      'rebalance',
    );
  }
  return of(
    'The service kept running after the fault, but stopped processing.',
    `Reconnect and retry, or exit so that it is restarted. Give locks an expiry. ${limit}`,
  );
}
