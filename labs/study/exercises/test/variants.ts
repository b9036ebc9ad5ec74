// Tempting fixes that must fail, and other correct fixes that must pass. Each is an edit of the starter or the solution.
import type { Language } from '../catalog.ts';

export interface Variant {
  readonly exercise: string;
  /** Default: node. */
  readonly language?: Language;
  readonly what: string;
  readonly from: 'starter' | 'solution';
  readonly edits: readonly (readonly [before: string | RegExp, after: string])[];
  readonly expected: string | readonly string[];
  /** Only `npm run exercises` tries it. */
  readonly isExtra?: true | undefined;
  /** Only a restart of RabbitMQ shows its bug. */
  readonly needsRestart?: true;
}

const CHARGE = '    const headers =';
const INSERT = "    database.prepare('INSERT INTO payments";
const IS_PAID = "database.prepare('SELECT 1 FROM payments WHERE id = ?').all(order.id).length > 0";
const PUBLISH = "await producer.send({ topic: 'orders', messages: [{ key: order.id, value: body }] });";
const COMMIT_BATCH = `await consumer.commitOffsets([
      { topic: batch.topic, partition: batch.partition, offset: String(Number(batch.lastOffset()) + 1) },
    ]);`;

const setAside = (topic: string): string => `async () => {
  await new Promise((resolve) => setTimeout(resolve, 500));
  await producer.send({ topic: '${topic}', messages: [{ key: message.key, value: message.value }] });
}`;

export const VARIANTS: readonly Variant[] = [
  {
    exercise: 'early-commit',
    what: 'a shorter commit interval',
    from: 'starter',
    edits: [['autoCommitInterval: 1000', 'autoCommitInterval: 10']],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'early-commit',
    what: 'never committing',
    from: 'solution',
    edits: [['await consumer.run({', '$& autoCommit: false,']],
    expected: 'no-commit',
  },
  {
    exercise: 'early-commit',
    what: 'ignoring a failed call',
    from: 'solution',
    edits: [[/retry\(\(\) => (post.*)\);/, '$1.catch(console.error);']],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'early-commit',
    what: 'exiting after a failed call',
    from: 'solution',
    edits: [[/retry\(\(\) => (post.*)\);/, '$1.catch(() => process.exit(1));']],
    expected: 'pass',
    isExtra: true,
  },
  {
    exercise: 'early-commit',
    what: 'retrying without a pause',
    from: 'solution',
    edits: [[/await retry\(\(\) => (post.*)\);/, 'while (await $1.then(() => false, () => true));']],
    expected: 'pass',
    isExtra: true,
  },
  {
    exercise: 'early-commit',
    what: 'a retry topic',
    from: 'solution',
    edits: [
      ["topic: 'orders'", "topics: ['orders', 'orders-retry']"],
      ['await consumer.run', 'const producer = kafka.producer();\nawait producer.connect();\n$&'],
      [/await retry\(\(\) => (post.*)\);/, `await $1.catch(${setAside('orders-retry')});`],
    ],
    expected: 'pass',
    isExtra: true,
  },
  {
    exercise: 'early-commit',
    what: 'a dead-letter topic',
    from: 'solution',
    edits: [
      ['await consumer.run', 'const producer = kafka.producer();\nawait producer.connect();\n$&'],
      [/await retry\(\(\) => (post.*)\);/, `await $1.catch(${setAside('orders-dlt')});`],
    ],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'early-commit',
    language: 'python',
    what: 'no queue, but automatic commits',
    from: 'starter',
    edits: [['queue.submit(ship, record)', 'ship(record)']],
    expected: 'lost',
  },
  {
    exercise: 'early-commit',
    language: 'java',
    what: 'no queue, and automatic commits in poll()',
    from: 'starter',
    edits: [[/queue\.execute\(\(\) -> (.*)\);/, '$1;']],
    expected: 'pass',
    isExtra: true,
  },
  {
    exercise: 'double-charge',
    what: 'look up, then write',
    from: 'starter',
    edits: [[CHARGE, `if (${IS_PAID}) return;\n$&`]],
    expected: 'duplicated',
  },
  {
    exercise: 'double-charge',
    what: 'a set in memory',
    from: 'starter',
    edits: [
      ['const consumer', 'const seen = new Set();\n$&'],
      [CHARGE, 'if (seen.has(order.id)) return;\nseen.add(order.id);\n$&'],
    ],
    expected: 'duplicated',
    isExtra: true,
  },
  {
    exercise: 'double-charge',
    what: 'recording the payment first',
    from: 'starter',
    edits: [[CHARGE, `if (${IS_PAID}) return;\n${INSERT} VALUES (?, ?)').run(order.id, order.amount);\n$&`]],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'double-charge',
    what: 'the offset as the key',
    from: 'starter',
    edits: [['randomUUID() }', 'message.offset }']],
    expected: 'duplicated',
    isExtra: true,
  },
  {
    exercise: 'thread-pool',
    what: 'one thread',
    from: 'starter',
    edits: [['WORKERS = 8', 'WORKERS = 1']],
    expected: 'slow',
  },
  {
    exercise: 'thread-pool',
    what: 'not waiting for the queues',
    from: 'solution',
    edits: [
      ['const hash', 'const tails = [];\n$&'],
      [
        /const results = .*\n.*\n/,
        'queues.forEach((queue, at) => (tails[at] = Promise.resolve(tails[at]).then(() => work(queue))));\n',
      ],
      ['await heartbeat();', ''],
    ],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'backlog',
    what: 'more consumers than partitions',
    from: 'starter',
    edits: [['CONSUMER_COUNT = 1', 'CONSUMER_COUNT = 10']],
    expected: 'slow',
    isExtra: true,
  },
  {
    exercise: 'backlog',
    what: 'dispatching without the key',
    from: 'solution',
    edits: [['({ key, value }) => ({ key, value })', '({ value }) => ({ value })']],
    expected: 'reordered',
  },
  {
    exercise: 'backlog',
    what: 'queues by key in the process',
    from: 'starter',
    edits: [
      [
        /async eachMessage[\s\S]*?\n {4}},/,
        `async eachBatch({ batch }) {
          const tails = new Map();
          for (const { key, value } of batch.messages) {
            const queue = Number(/\\d+/.exec(key)) % 12;
            tails.set(queue, Promise.resolve(tails.get(queue)).then(() => retry(() => post('/points', value))));
          }
          await Promise.all(tails.values());
        },`,
      ],
    ],
    expected: 'pass',
    isExtra: true,
  },
  {
    exercise: 'dual-write',
    what: 'publishing inside the transaction',
    from: 'starter',
    edits: [
      ['store(order);', "database.exec('BEGIN');\ndatabase.prepare('INSERT INTO orders VALUES (?, 1)').run(order.id);"],
      [PUBLISH, "$&\ndatabase.exec('COMMIT');"],
    ],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'dual-write',
    what: 'deleting the event before it is sent',
    from: 'solution',
    edits: [[/( {4}await retry.*\n)(.*\n)/, '$2$1']],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'dual-write',
    what: 'an outbox row in a second transaction',
    from: 'solution',
    edits: [['database.transaction((order, body)', '((order, body)']],
    expected: 'lost',
  },
  {
    exercise: 'dual-write',
    what: 'a relay that runs every 15 seconds',
    from: 'solution',
    edits: [['sleep(100)', 'sleep(15_000)']],
    expected: 'late',
    isExtra: true,
  },
  {
    exercise: 'dual-write',
    what: 'no database',
    from: 'starter',
    edits: [['store(order);', '']],
    expected: 'no effect',
    isExtra: true,
  },
  {
    exercise: 'poison-message',
    what: 'catching and dropping every error',
    from: 'starter',
    edits: [[/await retry\(\(\) => (post.*)\);/, 'try { await $1; } catch (error) { console.error(error.message); }']],
    expected: 'lost',
  },
  {
    exercise: 'poison-message',
    what: 'dead-lettering every error',
    from: 'solution',
    edits: [
      ['receipt = receiptOf(message.value);', "await post('/receipts', receiptOf(message.value));"],
      [/await retry\(\(\) => post.*/, ''],
    ],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'poison-message',
    what: 'dropping bad records',
    from: 'solution',
    edits: [[/await retry\(\(\) => producer\.send.*/, '']],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'poison-message',
    what: 'a dead letter without its key',
    from: 'solution',
    edits: [['key: message.key, ', '']],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'poison-message',
    what: 'not waiting for the dead letter',
    from: 'solution',
    edits: [['await retry(() => producer', 'retry(() => producer']],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'rebalance-loop',
    what: 'committing first',
    from: 'starter',
    edits: [['async eachBatch({ batch }) {', `autoCommit: false,\n$&\n${COMMIT_BATCH}`]],
    expected: 'lost',
    isExtra: true,
  },
  {
    exercise: 'rebalance-loop',
    what: 'a long timeout',
    from: 'starter',
    edits: [['sessionTimeout: 6000', 'sessionTimeout: 60_000']],
    expected: 'timeout',
  },
  {
    exercise: 'rebalance-loop',
    language: 'python',
    what: 'committing each record of a large batch',
    from: 'starter',
    edits: [
      [
        /( {8})retry.*\n/,
        '$&$1try:\n$1    consumer.commit(record, asynchronous=False)\n$1except Exception as error:\n$1    print(error)\n',
      ],
    ],
    expected: 'duplicated',
  },
  {
    exercise: 'copier',
    what: 'an idempotent producer alone',
    from: 'starter',
    edits: [['idempotent: false', 'idempotent: true']],
    expected: 'duplicated',
  },
  {
    exercise: 'copier',
    what: 'the offset outside the transaction',
    from: 'solution',
    edits: [
      [/await transaction\.sendOffsets.*/, ''],
      ['autoCommit: false,', ''],
    ],
    expected: 'duplicated',
    isExtra: true,
  },
  {
    exercise: 'copier',
    language: 'java',
    what: 'the default processor after a rollback',
    from: 'solution',
    edits: [['@Bean', '']],
    expected: 'lost',
  },
  {
    exercise: 'copier',
    what: 'committing first',
    from: 'starter',
    edits: [['async eachBatch({ batch }) {', `autoCommit: false,\n$&\n${COMMIT_BATCH}`]],
    // KafkaJS stops consuming after a rejected write.
    expected: ['lost', 'stuck'],
    isExtra: true,
  },
];
