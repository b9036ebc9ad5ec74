// Services on RabbitMQ. `npm run corpus -- amqp` selects them.

import type { Cause } from '../../../service/judge/causes.ts';
import { POST_ORDER, type ViolationKind } from '../../harness/run-check.ts';
import { AT_LEAST_ONCE, HTTP_EFFECTS, ORDERED, PORT, pair, row, type Service } from './row.ts';

const SENDER = ['--send', POST_ORDER, ...PORT];
/** For a service whose calls have no idempotency key. */
const NO_LOSS = [...HTTP_EFFECTS, ...AT_LEAST_ONCE];
const STUCK_SOON = ['--outage', '3', '--late-timeout', '8', '--stuck-timeout', '8'];

type Details = Parameters<typeof pair>[3];

/** A pair whose bug only the fault `quick` has to show. By default, it is a consumer that calls `{http}`. */
function bug(
  name: string,
  command: string,
  kind: ViolationKind,
  quick: string,
  cause: Cause,
  details: Details = {},
): Service[] {
  const rabbitmq = quick === 'broker-restart' ? 'own' : 'shared';
  const [buggy, fixed] = pair(name, command, kind, { rabbitmq, flags: HTTP_EFFECTS, quick, cause, ...details });
  return [kind === 'stuck' ? { ...buggy!, quickTimeouts: STUCK_SOON } : buggy!, fixed!];
}

function amqplib(program: string, kind: ViolationKind, quick: string, cause: Cause, details?: Details): Service[] {
  return bug(`node-amqp-${program}`, `amqp/${program}.mjs`, kind, quick, cause, details);
}

function correct(program: string, details: Details): Service {
  return row(`node-amqp-${program}`, `amqp/${program}.mjs`, 'pass', { rabbitmq: 'shared', ...details });
}

const CONSUMERS: readonly Service[] = [
  ...amqplib('auto-ack', 'lost', 'hold-then-kill', 'automatic-ack', { advice: 'amqplib-ack' }),
  ...amqplib('early-ack', 'lost', 'hold-then-kill', 'early-ack'),
  ...amqplib('multiple-ack', 'lost', 'hold-then-kill', 'multiple-ack'),
  ...amqplib('skipped-redelivery', 'lost', 'kill-before', 'skipped-redelivery'),
  ...amqplib('not-idempotent', 'duplicated', 'lost-ack', 'redelivered'),
  ...amqplib('competing-consumers', 'reordered', 'join', 'concurrent-instances', {
    flags: [...HTTP_EFFECTS, ...ORDERED],
  }),
  ...amqplib('never-settled', 'stuck', 'dependency-error', 'never-settled'),
  ...amqplib('requeue-loop', 'stuck', 'poison', 'requeue-loop', { faults: 'poison', advice: 'amqplib-requeue' }),
  ...amqplib('ignored-cancel', 'stuck', 'cancel', 'ignored-cancel', { advice: 'amqplib-cancel' }),
  ...amqplib('no-recovery', 'stuck', 'channel-close', 'no-recovery', {
    flags: [...HTTP_EFFECTS, ...PORT],
    advice: 'amqplib-recovery',
  }),
  ...amqplib('stale-ack', 'stuck', 'connection-close', 'stale-ack', { faults: 'connection-close' }),
];

const QUEUES: readonly Service[] = [
  ...amqplib('rejected', 'lost', 'dependency-error', 'rejected'),
  ...amqplib('unbound-dlx', 'lost', 'dependency-error', 'no-dead-letter-route'),
  ...amqplib('delivery-limit', 'lost', 'outage', 'delivery-limit'),
  ...amqplib('expired', 'lost', 'outage', 'expired'),
  ...bug('node-amqp-exclusive', 'amqp/temporary-queue.mjs exclusive', 'lost', 'downtime', 'temporary-queue'),
  ...bug('node-amqp-auto-delete', 'amqp/temporary-queue.mjs autoDelete', 'lost', 'downtime', 'temporary-queue'),
  ...amqplib('purged', 'lost', 'downtime', 'purged'),
  ...amqplib('transient-queue', 'lost', 'broker-restart', 'transient-queue'),
];

const PUBLISHERS: readonly Service[] = [
  ...amqplib('no-confirms', 'lost', 'nack', 'no-confirms', { flags: SENDER, advice: 'amqplib-confirms' }),
  ...amqplib('ignored-nack', 'lost', 'nack', 'ignored-confirm', { flags: SENDER }),
  ...amqplib('not-mandatory', 'lost', 'unroutable', 'not-mandatory', { flags: SENDER, faults: 'unroutable' }),
  ...amqplib('ignored-return', 'lost', 'unroutable', 'ignored-return', { flags: SENDER }),
  ...amqplib('transient-message', 'lost', 'broker-restart', 'transient-message', {
    flags: SENDER,
    advice: 'amqplib-persistent',
  }),
];

const OTHER_CLIENTS: readonly Service[] = [
  ...bug('python-amqp-auto-ack', 'amqp_auto_ack.py', 'lost', 'hold-then-kill', 'automatic-ack', {
    flags: NO_LOSS,
    advice: 'pika-ack',
  }),
  ...bug('python-amqp-no-confirms', 'amqp_no_confirms.py', 'lost', 'nack', 'no-confirms', {
    flags: SENDER,
    advice: 'pika-confirms',
  }),
  ...bug('python-amqp-no-recovery', 'amqp_no_recovery.py', 'stuck', 'lost-confirm', 'no-recovery', {
    flags: SENDER,
    advice: 'pika-recovery',
  }),
  ...bug('go-amqp-auto-ack', 'amqp-auto-ack', 'lost', 'hold-then-kill', 'automatic-ack', {
    flags: NO_LOSS,
    advice: 'amqp091-ack',
  }),
  ...bug('go-amqp-no-confirms', 'amqp-no-confirms', 'lost', 'blocked', 'no-confirms', {
    flags: SENDER,
    advice: 'amqp091-confirms',
  }),
  ...bug('go-amqp-no-recovery', 'amqp-ended-range', 'stuck', 'connection-close', 'no-recovery', {
    flags: NO_LOSS,
    advice: 'amqp091-recovery',
  }),
  ...bug('go-amqp-ignored-cancel', 'amqp-ended-range', 'stuck', 'cancel', 'ignored-cancel', {
    flags: NO_LOSS,
    advice: 'amqp091-cancel',
  }),
  ...bug('spring-amqp-ack-none', 'acknone.AckNoneApplication', 'lost', 'hold-then-kill', 'automatic-ack', {
    flags: NO_LOSS,
    advice: 'spring-amqp-ack',
  }),
  ...bug('spring-amqp-no-confirms', 'template.TemplateApplication', 'lost', 'nack', 'no-confirms', {
    flags: SENDER,
    advice: 'spring-amqp-confirms',
  }),
  ...bug('spring-amqp-requeue-loop', 'requeue.RequeueApplication', 'stuck', 'poison', 'requeue-loop', {
    flags: NO_LOSS,
    faults: 'poison',
    advice: 'spring-amqp-requeue',
  }),
];

const CORRECT: readonly Service[] = [
  correct('dead-letter', { flags: HTTP_EFFECTS, quick: 'dependency-error,lost-ack', hasDeadLetters: true }),
  correct('retry-queue', { flags: HTTP_EFFECTS, quick: 'dependency-error,lost-ack' }),
  correct('quorum', { flags: HTTP_EFFECTS, quick: 'dependency-error,poison', hasDeadLetters: true }),
  correct('forwarder', { quick: 'nack,lost-confirm,unroutable' }),
  correct('outbox', { store: 'postgres', flags: SENDER, quick: 'nack,lost-confirm,kill-after' }),
  row('spring-amqp-inbox', 'rabbitinbox.RabbitInboxApplication', 'pass', {
    rabbitmq: 'shared',
    store: 'spring-datasource',
    quick: 'dependency-error,lost-ack,poison',
  }),
];

/** Rows that start fast and wait for no timeout. The saved histories `amqp-*` test the causes. */
const IN_CI = [
  'auto-ack',
  'multiple-ack',
  'skipped-redelivery',
  'not-idempotent-fixed',
  'unbound-dlx',
  'ignored-cancel-fixed',
  'stale-ack-fixed',
  'transient-queue',
  'no-confirms',
  'ignored-nack-fixed',
  'ignored-return-fixed',
  'retry-queue',
].map((name) => `node-amqp-${name}`);

export const RABBITMQ: readonly Service[] = [...CONSUMERS, ...QUEUES, ...PUBLISHERS, ...OTHER_CLIENTS, ...CORRECT].map(
  (service) => ({ ...service, isInCi: IN_CI.includes(service.name) }),
);
