// The variants of the exercises on RabbitMQ. Each is an edit of the solution in Node.js.
import type { Variant } from './variants.ts';

type Edit = Variant['edits'][number];

const variantOf =
  (exercise: string) =>
  (what: string, expected: Variant['expected'], ...edits: Edit[]): Variant => ({
    ...{ exercise, what, expected, edits },
    ...{ from: 'solution', isExtra: true },
  });
const consumer = variantOf('rabbitmq-consumer');
const publisher = variantOf('rabbitmq-publisher');

const REQUEUE = 'return channel.reject(message, true);';
const DEAD_LETTER = 'return channel.reject(message, false);';
const WITH_RETRY: Edit = [/import \{ (post|serve) \}/, 'import { $1, retry }'];
const STAYING_UP: Edit = ['process.exit(1);', 'setInterval(() => {}, 1000);'];
const IS_RETURNED = /if \(returned\.delete.*/;
const PUBLISHING = /const error = await[\s\S]*throw error;/;

/** Runs the rest of the service again after every failure, in the same process. */
const RECONNECTING: readonly Edit[] = [
  [/\/\*\* The supervisor[\s\S]*?\n\}\n/, ''],
  [
    /const connection = (.*)([\s\S]*)/,
    `let handle;
    if (process.env.PORT) serve((body) => handle(body));
    for (;;) {
      let connection;
      const { promise: ended, resolve: exit } = Promise.withResolvers();
      const serve = (next) => (handle = next);
      try {
        connection = $1$2
        await ended;
      } catch (error) {
        console.error(error.message);
      }
      connection?.close().catch(() => {});
      await new Promise((resolve) => setTimeout(resolve, 300));
    }`,
  ],
  // A channel that has closed throws when a delivery is settled.
  [/^/, "process.on('unhandledRejection', (error) => console.error(error.message));\n"],
];

export const RABBITMQ_VARIANTS: readonly Variant[] = [
  consumer('does nothing', 'no effect', [/await post.*/, '']),
  consumer('an ack in finally', 'lost', [
    `${REQUEUE}\n  }\n  channel.ack(message);`,
    '} finally { channel.ack(message); }',
  ]),
  { ...consumer('a reject without a dead-letter queue', 'lost', [/, deadLetterExchange.*'/, '']), isExtra: undefined },
  consumer('dead-lettering a failed charge', 'lost', [REQUEUE, DEAD_LETTER]),
  consumer('requeueing a bad message', 'stuck', [DEAD_LETTER, REQUEUE]),
  consumer('skipping what is redelivered', 'lost', [
    'let order;',
    'if (message.fields.redelivered) return channel.ack(message);\n$&',
  ]),
  consumer('never settling a failed message', 'stuck', [REQUEUE, 'return;']),
  consumer('never acknowledging', 'stuck', ['channel.ack(message);', ''], [/await channel.prefetch.*/, '']),
  consumer('no idempotency key', 'duplicated', [/, \{ 'Idempotency-Key.* \}/, '']),
  consumer('an ack with multiple', ['lost', 'stuck'], ['channel.ack(message)', 'channel.ack(message, true)']),
  consumer('staying up without a consumer', 'stuck', STAYING_UP),
  consumer('retrying in place', 'pass', WITH_RETRY, [/await (post.*);/, 'await retry(() => $1);']),
  consumer('reconnecting', 'pass', ...RECONNECTING),
  consumer(
    'a retry queue with a TTL',
    'pass',
    ['createChannel', 'createConfirmChannel'],
    [
      'await channel.prefetch',
      "await channel.assertQueue('orders-wait', { messageTtl: 2000, deadLetterExchange: '', deadLetterRoutingKey: 'orders' });\n$&",
    ],
    ['await sleep(1000);', ''],
    [REQUEUE, "return forward('orders-wait');"],
    [DEAD_LETTER, "return forward('orders-dlq');"],
    [
      'let order;',
      `const forward = (queue) => channel.sendToQueue(queue, message.content, { persistent: true }, (error) =>
        error ? channel.reject(message, true) : channel.ack(message));\n$&`,
    ],
  ),

  publisher('does nothing', 'no effect', [PUBLISHING, '']),
  publisher('confirms that are not awaited', 'lost', ['await new Promise', 'void new Promise']),
  { ...publisher('confirms that are not checked', 'lost', ['if (error) throw error;', '']), isExtra: undefined },
  publisher('no mandatory flag', 'lost', [', mandatory: true', '']),
  publisher('a return that is only logged', 'lost', [
    IS_RETURNED,
    "if (returned.delete(order.id)) console.error('returned');",
  ]),
  publisher('remembering only the last return', 'lost', ['returned.add(', '(returned.clear(), returned).add(']),
  publisher('a return that the next confirm takes', 'lost', [
    IS_RETURNED,
    "if (returned.delete([...returned][0])) throw new Error('returned');",
  ]),
  publisher('three tries and then 201', 'lost', [
    PUBLISHING,
    'for (let left = 3; left > 0; left--) try { $& return; } catch { await new Promise((resolve) => setTimeout(resolve, 500)); }',
  ]),
  publisher('staying up without a connection', 'stuck', STAYING_UP),
  { ...publisher('transient messages', 'lost', [' persistent: true,', '']), needsRestart: true },
  {
    ...publisher('a queue that is not durable', 'lost', ["'orders', { durable: true", "'orders', { durable: false"]),
    needsRestart: true,
  },
  publisher('retrying in place', 'pass', WITH_RETRY, [PUBLISHING, 'await retry(async () => { $& });']),
  publisher('reconnecting, with a quorum queue', 'pass', ...RECONNECTING, [
    "'orders', { durable: true",
    "$&, arguments: { 'x-queue-type': 'quorum' }",
  ]),
];
