/** The words for each cause on Kafka, and its general fix. A cause that is not here has those of `../rules.ts`. */
import type { Cause, QueueCause } from '../../judge/causes.ts';
import { ATOMIC, type GENERAL_RULES, IDEMPOTENT, LONGER, type Rule } from '../rules.ts';

const RETRY =
  'After a transient error, retry the call with a backoff, seek back to its message, or exit without committing. Skipping one commit is not enough, because the next one covers it. Send a message that cannot succeed to a dead-letter topic.';
const PREFIX =
  'An offset covers all earlier ones, so commit only up to the oldest unfinished message of each partition.';
const IN_TURN = 'Process the messages of one key in turn, for example with one worker per partition or per key hash.';
const BAD_RECORD =
  'Catch the error for that one record, send it to a dead-letter topic, and commit past it. Decode records where you can catch the error.';

export const RULES: Readonly<Record<Exclude<Cause, QueueCause | keyof typeof GENERAL_RULES>, Rule>> = {
  'weak-acks': [
    'lost',
    'The producer does not use acks=all, so a record counts as sent before it is replicated.',
    'Make the producer wait for all in-sync replicas (acks=all).',
  ],
  'key-reused': [
    'consume-once',
    'Two different messages have the same idempotency key, so the second was ignored.',
    "Derive the key from the message's id, or from its topic, partition and offset together.",
  ],
  'dead-lettered': [
    'keeps-failing',
    'The message was dead-lettered, although it is valid and no call for it had failed.',
    'Dead-letter a message only if it cannot succeed. After a shutdown, a rebalance or the failure of another message, leave it uncommitted.',
  ],
  'unread-topic': [
    'keeps-failing',
    'The message was moved to a topic that the service does not read.',
    'Consume that topic again. If it is a dead-letter topic, name it with --dead-letter-topic.',
  ],
  'resumed-late': [
    'lost',
    'After the restart, the service started past the message, although no commit had passed it.',
    'Commit each message after its work, and resume from the committed offset, not from the end of the topic.',
  ],
  'offset-reset': [
    'lost',
    'A group without a committed offset starts at the end of the partition.',
    'Start at the earliest offset if there is no committed one (auto.offset.reset=earliest). If this is intended, add --existing-group.',
  ],
  'new-partition': [
    'lost',
    'The group had no offset for the new partition, and started at its end.',
    'Start at the earliest offset if there is no committed one (auto.offset.reset=earliest).',
  ],
  'poison-batch': ['keeps-failing', 'The service gave up on valid messages together with the bad record.', BAD_RECORD],
  'gave-up': [
    'keeps-failing',
    'The errors outlasted the retries, and the service committed past the message without completing it.',
    RETRY,
  ],
  'gave-up-interrupted': [
    'keeps-failing',
    'A shutdown or a rebalance ended the retries, and the message was then committed as if it had succeeded.',
    'When a retry loop is interrupted, leave its message uncommitted.',
  ],
  'unawaited-failure': [
    'keeps-failing',
    'A call failed, and the service committed past the message without completing it. The error was caught, or nothing waited for the call.',
    RETRY,
  ],
  'unawaited-produce': [
    'lost',
    'The offset was committed before Kafka had acknowledged the output.',
    'Wait for the result of each send and check it. Commit only after that.',
  ],
  'failed-produce': [
    'lost',
    'A send failed, and the service committed past its message. A commit of a later offset also covers the earlier ones.',
    'Check the result of each send before the commit. If a send fails, retry it or exit. Do not continue with the next record.',
  ],
  'failed-fallback': [
    'lost',
    'After a failure, the service tried to put the message aside, as in a dead-letter topic. It moved on although that write had not succeeded.',
    'Wait for that write and check its result before the commit. If it fails, retry it or exit.',
  ],
  unfetched: [
    'lost',
    'During a backlog, the consumer moved past records that it had never fetched. A full Fetch response has no records for some partitions, although they are behind their high watermark.',
    'Advance the position only past records that a response contains, never to the high watermark. If the client library does that, upgrade it.',
  ],
  skipped: [
    'lost',
    'The service moved past the message without processing it. It dropped fetched records, for example when it paused, seeked or filtered.',
    'Commit only the offsets of records that the handler has processed, not the position of the consumer. If the client library drops the records, upgrade it.',
  ],
  'dropped-poll': [
    'keeps-failing',
    'After the error, the service dropped a record that it had fetched but not started, and a later commit passed it.',
    'After an error, process the rest of the poll, or seek each of its partitions back to the first unprocessed record. If the service already does, upgrade its client library.',
  ],
  'no-offset': [
    'keeps-failing',
    'After the failed call, the service did not return to the message. It probably seeks to the committed offset, and a new group has none.',
    'Seek to the offset of the first unprocessed record of each partition, not to the committed offset.',
  ],
  'skipped-on-shutdown': [
    'lost',
    'On shutdown, the service committed messages that it had fetched but not started.',
    'On shutdown, commit only the messages that have been processed, or finish the batch first.',
  ],
  'commit-first': [
    'lost',
    'The service commits an offset before it does the work.',
    'Commit after the work for a message has finished, not before.',
  ],
  'commit-ahead': [
    'lost',
    'When the service had finished one message, it committed an offset that also covered others, which it had not started.',
    `${PREFIX} Name that offset in the commit, because a commit without one covers everything that the consumer has polled.`,
  ],
  'out-of-order-commit': [
    'lost',
    'Messages are processed concurrently, and an offset was committed before the work for an earlier message had finished.',
    PREFIX,
  ],
  'rebalance-commit': [
    'rebalance',
    'During the rebalance, the service committed an offset whose work had not finished.',
    `When partitions are revoked, wait for their work before you commit. ${PREFIX}`,
  ],
  'shutdown-commit': [
    'lost',
    'The service committed an offset whose work had not finished when it shut down.',
    'On shutdown, wait for the work in progress before you commit. Do not commit if it has failed.',
  ],
  'auto-commit': [
    'lost',
    'A periodic commit, automatic or in the code, stored the offset before the work had finished.',
    'Turn automatic commits off, and commit only the offsets of messages whose work has finished.',
  ],
  'early-commit': [
    'lost',
    'The offset was committed before the work had finished.',
    `Commit an offset only after the work for its message has finished. ${PREFIX}`,
  ],
  'passed-uncommitted': [
    'keeps-failing',
    'The service continued with later messages and did not return to this one. No commit to Kafka had passed it.',
    'Retry the message, seek back to it, or exit. If the service stores its own offsets, write them atomically with the work.',
  ],
  'no-reconnect': [
    'keeps-failing',
    'The connection closed, and the service swallowed the error and never reconnected. It also skipped later messages, until it was restarted.',
    'After a connection error, reconnect and retry the message, or exit without committing.',
  ],
  'retry-conflict': [
    'dual-write',
    'The database and Kafka are written separately. The first write had succeeded, so the retry failed on its duplicate key and never reached the send.',
    'Accept the existing row as a success, and still publish. Or keep the event in an outbox, written atomically with the data.',
  ],
  'stored-unsent': [
    'dual-write',
    'Kafka did not get the record, and the service did not send it again from its database. A relay let go of the row too early, or there is no relay.',
    'Mark an outbox row as sent, or delete it, only after Kafka has acknowledged its record. If there is no outbox, write one atomically with the data.',
  ],
  'dual-write': [
    'dual-write',
    'The database and Kafka are written separately, and only one of the writes happened.',
    'Keep the event in an outbox, written atomically with the data. Remove it only after Kafka has acknowledged it. An outbox can publish an event twice.',
  ],
  'unawaited-relay': [
    'dual-write',
    'The relay let go of the event before Kafka had acknowledged it.',
    'Wait for the result of the send and check it. Only then mark the event as sent, or delete it.',
  ],
  'unflushed-shutdown': [
    'lost',
    'The service exited while acknowledged messages were still in its producer.',
    'On shutdown, stop accepting messages, then flush the producer and wait for it.',
  ],
  'early-acknowledgement': [
    'lost',
    'The service had acknowledged the message, but kept nothing from which to send it again when Kafka did not get it.',
    'Wait for the result of each send and check it. Acknowledge the caller only after that.',
  ],
  'producer-retry': [
    'stored-twice',
    'The producer retried without idempotence after a lost response.',
    'Turn on the idempotent producer, unless the client is kafkajs, which can then lose acknowledged records. Without idempotence, deduplicate by id in the consumers of that topic.',
  ],
  'own-retry': [
    'stored-twice',
    'The record was sent again with a new sequence number, which idempotence does not cover.',
    'Leave retries to the client, which repeats only retriable errors, and raise its limit. Otherwise deduplicate by id in the consumers of that topic.',
  ],
  republished: [
    'stored-twice',
    'The record was published again, because the service had not recorded the first time.',
    'An outbox delivers at least once. Deduplicate by id in the consumers, and check with --expect at-least-once.',
  ],
  'transaction-offsets': [
    'exactly-once',
    'A transaction committed output for a message that had already been processed.',
    "Send the consumer's group generation with the offsets, and seek back to the committed offsets after an abort.",
  ],
  'no-transaction': [
    'exactly-once',
    'The output and the offsets are not in one transaction, so a redelivered message produces its output again.',
    'Write the output and the offsets in one Kafka transaction. If duplicates are acceptable, use --expect NAME=at-least-once.',
  ],
  'kept-buffer': [
    'rebalance',
    'The service processed a message but had not committed it when its partition was revoked, so the message was fetched again.',
    'When partitions are revoked, finish and commit their buffered messages, or discard those that have not been started.',
  ],
  'two-instances': [
    'rebalance',
    'Two instances processed the message at the same time, and nothing rejected the second write.',
    ATOMIC,
  ],
  'below-commit': [
    'consume-once',
    'The service read records below the committed offset of its group, and processed them again.',
    'After a start or a rebalance, fetch only when the committed offsets are loaded, and start there. Never seek or commit to an older offset.',
  ],
  'repeated-after-commit': [
    'consume-once',
    'The service finished and committed the message, and then did its work again without fetching it.',
    'Remove a message from every buffer and retry list when its work is done.',
  ],
  'needless-redelivery': [
    'consume-once',
    'The service fetched the message again, although its work had succeeded and nothing had failed.',
    'Seek back or restart the consumer only after a failure, and only to the first unfinished record.',
  ],
  'uncommitted-on-shutdown': [
    'consume-once',
    'The service finished the message, and shut down without committing it. The next instance processed it again.',
    'On SIGTERM, stop polling, commit the finished records, wait for the response, and then close the consumer.',
  ],
  'never-commits': [
    'consume-once',
    'The service commits no offsets, so every restart processes all messages again.',
    'Commit after the work. If it reads the whole topic at each start on purpose, add --ignore no-commit.',
  ],
  'stray-commits': [
    'consume-once',
    'The service sends commits, but its group has no offset for a partition that it reads. Every restart processes that partition again.',
    'Commit each offset under the topic and partition of its record, in the group that reads them. Check the result of each commit.',
  ],
  'off-by-one': [
    'consume-once',
    'The service commits the offset of the record that it has processed. A group resumes at the committed offset, so that record comes again.',
    "Commit the record's offset plus one.",
  ],
  redelivered: [
    'consume-once',
    'The message was redelivered because its offset was not committed, and the handler is not idempotent.',
    IDEMPOTENT,
  ],
  'overtaken-produce': [
    'order',
    'A retried Produce request was overtaken by a later one.',
    'Turn on the idempotent producer, or allow only one request in flight. With kafkajs and @platformatic/kafka, neither keeps the order. Instead, wait for each send before the next one with the same key.',
  ],
  'split-key': [
    'order',
    'Kafka keeps order only within a partition. The output has no key or another key, or the partitioner ignores the key.',
    "Send each record with its entity's key, and use a partitioner that hashes the key. If your topics have one partition, add --partitions 1.",
  ],
  'late-retry': [
    'order',
    'A failed message was retried after later messages of its key.',
    'Retry a transient error in place, or park the whole key until the retry succeeds.',
  ],
  'concurrent-instances': [
    'order',
    'Two instances processed messages of one key at the same time.',
    'Store a version or offset per key, and reject older writes.',
  ],
  'concurrent-handler': ['order', 'Messages of one key are processed concurrently.', IN_TURN],
  poison: [
    'keeps-failing',
    'The service fails on one record every time it reads it, which blocks the partition.',
    BAD_RECORD,
  ],
  tombstone: [
    'keeps-failing',
    'The service fails on a record without a value, which blocks the partition.',
    'Check for a missing value before you decode or dead-letter a record.',
  ],
  'crash-loop': [
    'keeps-failing',
    'The service fails on a message every time it is delivered, which blocks the partition.',
    'Treat a message that was already processed as a success. Send one that keeps failing to a dead-letter topic.',
  ],
  'poll-interval': [
    'rebalance',
    'One poll takes longer than the group allows, so the member is removed before it can commit, and the batch comes again.',
    'Take fewer records per poll, or allow more time between polls, so that a full batch fits.',
  ],
  'stopped-after-rebalance': [
    'rebalance',
    'The service kept running after the rebalance, but stopped processing.',
    `Consume again after each rebalance or failed commit, or exit so that the service is restarted. ${LONGER}`,
  ],
  'left-paused': [
    'rebalance',
    'The rebalance came while the service was retrying, and it never resumed the partition.',
    `When partitions are assigned, resume them and clear their retry state. A client may keep a partition paused across a rebalance. ${LONGER}`,
  ],
  'orphaned-lock': [
    'keeps-failing',
    'The service keeps trying the message, and its calls succeed, but it never does the work. It may be waiting for a lock or a claim that the interrupted attempt left behind.',
    'Give the lock an expiry, because the partition is blocked for as long as it is held. If it has one, set --stuck-timeout above it, or shorten it for the check.',
  ],
  'stopped-producer': [
    'lost',
    'After the fault, the service was running, but published no more messages.',
    `Replace a producer or a connection that an error has left unusable, such as after a failed transaction, or exit so that the service is restarted. ${LONGER}`,
  ],
  sequential: [
    'piled-up',
    'The service does not process enough messages at the same time.',
    `Process different keys concurrently, for example with one queue per key hash. ${PREFIX}`,
  ],
  'mishandled-abort': [
    'exactly-once',
    'The consumer asks for committed records, but did not skip an aborted one whose marker came in a later Fetch response.',
    'Skipping aborted records is the job of the client library, so upgrade it or report the bug. If the topic has no transactions, add --faults=-aborted.',
  ],
  'read-uncommitted': [
    'exactly-once',
    'The consumer also reads the records of open and aborted transactions.',
    'Read only committed records (isolation.level=read_committed).',
  ],
};
