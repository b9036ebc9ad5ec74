/**
 * What the name of a table, column or key says about its meaning.
 *
 * A name only breaks a tie that behavior leaves, and the result shows each such guess. The last word of a name decides,
 * so `consumer_spend` is a spend, and not a consumer.
 */
import { wordsOf } from '../text/words.ts';

const words = (pattern: string): RegExp => new RegExp(`\\b(?:${pattern.replace(/\s+/g, '')})\\b`);

const MONEY = words('balances?|amounts?|revenue|price|cents|credits?|debits?|quantity|qty|stock|points|funds');
const COUNT = words('totals?|sum|counts?|cnt');
const STATUS = words('status|state|stage|phase|step');
const FRAMEWORK = words(`migrations?|flyway|databasechangelog(lock)?|alembic|schema (version|history)|goose db|shedlock
  |sequelize meta|mongock|ar internal metadata|qrtz|int lock|hibernate sequences?|token entry|django session`);
const OFFSET = words('offsets?|checkpoints?|watermarks?|cursors?|lsn');
const SEQUENCE = words('seq|sequences?|serial|next (id|val|value)|nextval|last id|id (counter|gen|generator)');
const VERSION = /\b(version|revision|rev|etag|optlock)$|^v$/;
const REFERENCE = /\b(id|fk|pk|ref|no|key)$/;
const TIME = words(`timestamp|ts|time|date|millis|ms|nanos|micros|duration|elapsed|latency|took|ttl|expiry|expires
  |deadline|uptime|heartbeats?|at$|until$`);
const PATH = words(`workers?|host|hostname|instance|node|pod|pid|thread|owner|consumer|member|by$|errors?|exception
  |failure|leased?|lock|locked|claim|claimed|fencing|token|partition|topic|generation|epoch|trace|traceparent|span
  |headers?|batch|redelivered|replayed|recovered|retried|duplicate`);
const ATTEMPTS = words(
  'attempts?|retry|retries|tries|(re)?deliveries|(delivery|receive|seen) count|times seen|duplicates',
);
const AUDIT = words('audit|aud|logs?|history|traces?|metrics?|revinfo');
const PER_BATCH = /\b(batch|batches|polls?|flush|flushes|heartbeats?)( (logs?|runs?|stats|history|count))?$/;
const BATCH_SIZE = /^(batch |(record|message|row|event) )?(size|count|n|records|messages|rows|events|processed)$/;
const FAILURE = words(
  'dl[qt]|dead ?letters?|fail(ed|s|ures?)?|errors?|attempts?|quarantined?|park(ed|ing)|poison|rejected',
);
const FAULT =
  words(`dl[qt]|dead(letters?)?|fail\\w*|err(ors?)?|exceptions?|time ?outs?|retr(y|ies|ied|ying)|dup(e?s?|licate[ds]?)|dedup\\w*
  |redeliver\\w*|replay\\w*|repeat\\w*|again|twice|already|conflicts?|skip\\w*|ignored|dropped|discarded|park(ed|ing)
  |quarantined?|poison|unavailable`);
const MONITORING = words('alerts?|warn\\w*|incidents?|anomal\\w*|stats|statistics');
const REFUSAL = words(
  'rejected|declined|denied|refused|throttled|limited|suppressed|sold.?out|out.of.stock|insufficient|exceeded|exhausted',
);
const AGING = words('expir\\w*|archiv\\w*|overdue|stale|abandoned|lapsed|released?|escalat\\w*');
const COMPENSATION = words('refund\\w*|revers\\w*|compensat\\w*|cancel\\w*|restock\\w*');
const LOCK = words('leases?|locks?|claims?|owners?');

/** The reason for a number that is named like a time. It is still an amount if it adds up a field of the message. */
export const DURATION = 'a time or a duration';
export const RECORDS_PATH = 'a record of how the message was processed';
const A_SEQUENCE = 'a sequence';
export const STORED_OFFSET = 'a stored offset';

function spaced(name: string): string {
  return wordsOf(name.replaceAll('{id}', ''));
}

function lastWord(name: string): string {
  return name.slice(name.lastIndexOf(' ') + 1);
}

function isQuantity(column: string): boolean {
  const name = spaced(column);
  return (
    (MONEY.test(name) || COUNT.test(name)) && ![TIME, REFERENCE, VERSION].some((each) => each.test(lastWord(name)))
  );
}

export function isStatus(column: string): boolean {
  return STATUS.test(spaced(column));
}

/** False for a sequence, which may be allocated in blocks, and for a duration. */
export function growsInSteps(reason: string): boolean {
  return reason !== DURATION && reason !== A_SEQUENCE;
}

export function isFailureRecord(name: string): boolean {
  return FAILURE.test(spaced(name));
}

/** Whether a name or a value speaks of a failure or a duplicate, as a log of faults does. */
export function mentionsFault(text: string): boolean {
  return FAULT.test(spaced(text));
}

export function isLog(name: string): boolean {
  return mentionsFault(name) || isBookkeeping(name) || MONITORING.test(spaced(name));
}

/** Whether a name speaks of what happens to old entries. */
export function isAging(name: string): boolean {
  return AGING.test(spaced(name));
}

export function isArchive(name: string): boolean {
  return /\barchive[ds]?\b/.test(spaced(name));
}

export function isRefusal(value: string): boolean {
  return REFUSAL.test(spaced(value));
}

export function isRejectionRecord(name: string): boolean {
  return isRefusal(name) || /\b(rejections?|rejects|refusals?|denials?|declines)\b/.test(spaced(name));
}

/** Whether a name speaks of money or goods. */
export function isValuable(name: string): boolean {
  return MONEY.test(spaced(name)) || COMPENSATION.test(spaced(name));
}

/** Why the entries of a collection, which have no id, may not be the work for a message. */
export function whyNoWork(collection: string): string | undefined {
  if (isPerBatch(collection)) return 'written per batch';
  return isLock(collection) ? 'a lock' : whyNoAmount(collection, 'entries', []);
}

export function isOutbox(collection: string): boolean {
  return /outbox|event publication/.test(spaced(collection));
}

function isPerBatch(name: string): boolean {
  return PER_BATCH.test(spaced(name));
}

export function isLock(name: string): boolean {
  return LOCK.test(spaced(name));
}

export function isBookkeeping(collection: string, column = ''): boolean {
  return ATTEMPTS.test(spaced(`${collection} ${column}`)) || AUDIT.test(spaced(collection));
}

/** A column that legitimately differs when a message took another way, such as a retry on another instance. */
export function recordsPath(column: string): boolean {
  const name = spaced(column);
  return ATTEMPTS.test(name) || (PATH.test(name) && !isQuantity(column) && !isStatus(column));
}

/**
 * Why a number is not an amount, or undefined if it may be one.
 * @param column Empty for the value of a Redis key, which `collection` then names.
 * @param siblings The other columns of the collection.
 */
export function whyNoAmount(collection: string, column: string, siblings: readonly string[]): string | undefined {
  const [table, name] = [spaced(collection), spaced(column || collection)];
  if (MONEY.test(name) && isQuantity(column || collection)) return undefined;
  if (isPerBatch(name) || (isPerBatch(table) && BATCH_SIZE.test(name))) return 'written per batch';
  if (isQuantity(column || collection)) return undefined;
  const hasPartition = siblings.some((each) => /^(kafka )?(partition|part)( id| no)?$/.test(spaced(each)));
  if (
    OFFSET.test(name) ||
    OFFSET.test(lastWord(table)) ||
    (hasPartition && /\b(pos|position|next|last|committed|off)\b/.test(name))
  ) {
    return STORED_OFFSET;
  }
  if (SEQUENCE.test(name) || SEQUENCE.test(lastWord(table))) return A_SEQUENCE;
  if (FRAMEWORK.test(table)) return 'the state of a framework';
  if (VERSION.test(name)) return 'a version column';
  if (TIME.test(lastWord(name)) || /^(timestamp|duration|elapsed|latency)\b/.test(name)) return DURATION;
  if (column !== '' && REFERENCE.test(name)) return 'a key';
  return column !== '' &&
    PATH.test(lastWord(name.replace(/ (code|size|number|num|index|port)$/, ''))) &&
    !ATTEMPTS.test(name)
    ? RECORDS_PATH
    : undefined;
}
