/** The words for the causes that are the same on every broker. A rule names no API: a broker's `advice` does. */
import type { Cause } from '../judge/causes.ts';

/** `question` is the page of the study guide that a diagnosis links to. */
export type Rule = readonly [question: string, cause: string, fix: string];

export const ATOMIC =
  'Record the id and do the work in one atomic step, such as a transaction with a unique key on the id, or a Redis script.';
export const IDEMPOTENT = `${ATOMIC} If duplicates are acceptable, use --expect NAME=at-least-once.`;
export const LONGER = 'If it only needs longer, raise --stuck-timeout.';

export const GENERAL_RULES = {
  unknown: [
    'lost',
    'Unknown. The steps that mqlab observed support none of the usual causes.',
    "Replay the fault, and follow the message through the steps and the service's log to where it was last seen.",
  ],
  'extra-write': [
    'consume-once',
    'When a message comes again, the service makes a write that no first delivery makes, such as a refund. It takes the repeat for a second request.',
    'If the id is already recorded, finish the message and change nothing. Compensate only for a different id, and at most once for each. If that write is only a log or a statistic, add --ignore with its name.',
  ],
  'early-update': [
    'lost',
    'One service updated the row of the message before another had inserted it. The update matched no row, and was not repeated.',
    'Commit the row before the message is published, for example through an outbox. If an update matches no row, retry it and do not finish the message.',
  ],
  'only-together': [
    'lost',
    'Messages that came one at a time had all of their effects, but messages that came together did not. mqlab saw no overlapping requests, so look first at how the service handles a batch.',
    'Do the work for every message of a batch, also for several with one key. If a lock or a queue in the process is busy, wait for it and do not skip the message.',
  ],
  race: [
    'lost',
    'Messages that came one at a time had all of their effects, but messages that came together did not. Their handlers may overwrite shared state, or give up after a conflict.',
    'Change a shared row in one atomic statement or under a lock, and keep no per-message state in shared variables. If an optimistic lock fails, roll back and run that transaction again.',
  ],
  'stale-checkpoint': [
    'consume-once',
    'The service had finished the message before it stopped cleanly, but the next instance sent it again. The saved position was before that message.',
    'Save the position after the last finished message, not the one at its start. If you save it on a timer, also save it on SIGTERM.',
  ],
  erased: [
    'lost',
    'The write succeeded, but a new instance then dropped or emptied tables, as a schema script does that runs at every start.',
    'Create the schema with migrations that keep existing data. If only the test configuration recreates it, turn that off for the check.',
  ],
  overwritten: [
    'lost',
    'The write succeeded, but the service later wrote other messages under the same name, which replaced the object.',
    'Give each object a name that no other batch can get, also after a restart and in another instance, such as one with a UUID.',
  ],
  'unread-error': [
    'keeps-failing',
    'The response had the status 200, and reported a failure in its body. The service did not send that write again.',
    'Check the body of each response, and every item of a bulk response. Retry the items with a transient error, and dead-letter the other failed ones, before you commit or acknowledge.',
  ],
  'missing-destination': [
    'keeps-failing',
    'The table, index, alias or bucket was missing for a moment, as during a migration or a rollover. The service dropped a valid message after that error.',
    'Do not treat this error as a bad message. Retry until the destination is back, exit before the message is committed or acknowledged, or dead-letter it.',
  ],
  'skip-ahead': [
    'lost',
    'The service committed or acknowledged a record that it skipped. That also covered an earlier message, whose work was not done.',
    'Mark a skipped record as done in the same way as any other. Commit, or acknowledge several messages at once, only up to the first unfinished one.',
  ],
  'stale-check': [
    'consume-once',
    'The check for the id found nothing, and another instance then processed the message. A later read saw that work, so the write that should have conflicted did not.',
    'Claim the id with a write that fails if it exists, such as a plain INSERT with a unique key, in one atomic step with the work. Do not use a save or merge that reads first and then updates.',
  ],
  'failed-deduplication': [
    'consume-once',
    'The call that would have recognized a duplicate failed. The service then treated the message as new, or removed what its first delivery had written.',
    'If the check for an id fails, retry it or exit, and do not assume that the id is new. After an error, undo only what this attempt has written.',
  ],
  'failed-bad-record': [
    'keeps-failing',
    'The service gets past a malformed or empty message, but not if the call for that message fails. It then stopped, or abandoned the messages around it.',
    'Retry the deletion or the dead letter like any other call, or exit before the batch is marked as done. Make sure that the error handler does not need a parsed value.',
  ],
  'full-buffer': [
    'lost',
    'More messages arrived than the client could buffer while the broker took none. The service then dropped messages, or waited for space that never became free.',
    'When the buffer is full, keep polling the client for its delivery reports while you wait, and then send the message again. Or reject the message before you acknowledge it.',
  ],
  'wrong-item': [
    'keeps-failing',
    'After one item of a batch failed, the service retried or rejected an earlier message in its place. An index into a filtered batch does not fit the original one.',
    'Keep each item together with its original record when you filter a batch. Find the failed message through that record or its id, not by its position.',
  ],
  'unacknowledged-write': [
    'lost',
    'The write was not stored, and the service could not notice, because it does not wait for an acknowledgement.',
    'Retry a failed write, and commit or acknowledge the message only after the store has acknowledged it.',
  ],
  'marked-early': [
    'consume-once',
    'The message was marked as processed before its work was done, so a retry or a redelivery found that mark and skipped the rest.',
    ATOMIC,
  ],
  'failed-schema-lookup': [
    'keeps-failing',
    'The service could not get a schema, and skipped a valid message as if it were a bad record.',
    'Retry or exit if the Schema Registry is unreachable. A deserializer may wrap that error in the exception for bad data, so check its cause.',
  ],
  'overlapping-sends': [
    'lost',
    'Concurrent sends interfered with each other, for example by sharing a sequence number or a buffer.',
    'Do not share per-message state between callers. If the client library does, upgrade it, or send one batch at a time.',
  ],
  'late-commit': [
    'dual-write',
    'The relay moved past the event before its transaction had committed. Sequence numbers and timestamps are not in commit order.',
    'Select the events that are not yet marked as sent, not those after the last sequence number or timestamp.',
  ],
  'pending-row': [
    'dual-write',
    'The row is stored, but never got the state that follows a send. No relay sent it again in the time that mqlab waited.',
    'Let a relay send every row that is not marked as sent, also after a restart. If it only takes old rows, shorten that delay for the check, or raise --late-timeout.',
  ],
  'no-deduplication': [
    'consume-once',
    'The service does not recognize the message by its id before this write, so a second copy takes effect again.',
    ATOMIC,
  ],
  'repeated-call': [
    'consume-once',
    'The service repeated a call after a lost response or a later error, and the call is not idempotent.',
    IDEMPOTENT,
  ],
  'repeated-work': [
    'consume-once',
    'The service does the same work more than once for one message.',
    'Look for a second code path, listener or timer that handles it, and for a batch that contains it twice or is not cleared.',
  ],
  'stale-overwrite': [
    'order',
    'An older message of the entity was processed again, and overwrote newer state.',
    'Store a version or a rank of the state with the entity, and ignore a message that is not newer. Compare and write in one atomic step.',
  ],
  'unordered-batch': [
    'order',
    'One batch had the messages of a key in the wrong order. Its buffer does not keep the order, or several threads fill it.',
    'Buffer in a list or a queue, not in a set or a hash map, and add the messages of one key from one thread.',
  ],
  hung: [
    'keeps-failing',
    'Without any fault, the service kept running but stopped processing. A call or a worker may hang, or an error may have ended its loop.',
    `Take a thread dump, or read its log, to see where it waits. Give calls a timeout, and exit when the consumer has stopped. ${LONGER}`,
  ],
  'unreleased-claim': [
    'keeps-failing',
    'The service had dead-lettered a message, and never finished a second copy of it. Its calls for that copy succeeded, so it may be waiting for a lock or a claim that the failed attempt left behind.',
    'When you give up on a message, release its claim or record that it has failed. A copy of it must then be processed, skipped or dead-lettered, and must not wait.',
  ],
  'left-behind': [
    'keeps-failing',
    'After the fault, the service processed other messages, but never finished this one.',
    'Retry a failed message or dead-letter it, and resume whatever was paused for it. If the retry only comes later, raise --late-timeout.',
  ],
  stopped: [
    'keeps-failing',
    'After the fault, the service was running, but processed no more messages.',
    `Reconnect and retry, or exit when the consumer has stopped, so that the service is restarted. Give calls a timeout, and locks an expiry. ${LONGER}`,
  ],
  'failed-recovery': [
    'keeps-failing',
    'A call failed while the service was recovering from an earlier failure. The service neither repeated its recovery nor exited.',
    'Retry the whole recovery until it succeeds, or exit so that the service is restarted. Do not continue with a default, and do not let the error end only a thread or a task.',
  ],
  'failed-start': [
    'keeps-failing',
    'The new instance started while the broker still had the session of the old one. It kept running, but did not consume even after that session had ended.',
    `Retry joining or subscribing until it succeeds, or exit so that the service is restarted. After a crash, the old session lasts until its timeout. ${LONGER}`,
  ],
  'failed-bookkeeping': [
    'keeps-failing',
    'The framework could not write its own record of the task, and dropped the task before its handler ran.',
    'Turn off the record that the framework writes before a task starts.',
  ],
  'late-relay': [
    'dual-write',
    'Without any fault, the service acknowledged the message but did not publish it in time.',
    "Shorten the relay's polling interval for the check, or raise --stuck-timeout and --late-timeout.",
  ],
} satisfies Partial<Record<Cause, Rule>>;
