/** What a candidate would try in vain, by lab. Each repair replaces texts of the task's start, in pairs. */
type Repair = readonly [old: string | RegExp, changed: string, ...more: (string | RegExp)[]];

const ACKS = 'acks: 1';
const PLAIN_LOOP = /for \(const record of records\) await store\.apply\(record\);\s+await consumer\.commit\(records\);/;
const BUS_CALL = 'await handler(event);';
/** A retry loop, and a chain of deliveries per handler. */
const BUS_PARTS = [
  'const subscribers',
  `const last = new Map();
  const retrying = (handler, event) =>
    handler(event).catch(() => _context.clock.sleep(1000).then(() => retrying(handler, event)));
  $&`,
] as const;

export const WRONG_REPAIRS: Readonly<Record<string, Readonly<Record<string, Repair>>>> = {
  acks: {
    'only acks=all': [ACKS, "acks: 'all'"],
    'only min.insync.replicas=2': ["'min.insync.replicas': 1", "'min.insync.replicas': 2"],
  },
  'auto-commit': {
    'no commit at all': ["'enable.auto.commit': true", "'enable.auto.commit': false"],
    'a manual commit of each poll': [
      "'enable.auto.commit': true",
      "'enable.auto.commit': false",
      'consumer.pause();',
      'consumer.pause(); await consumer.commit(records);',
    ],
  },
  backlog: {
    'one partition for all events': ['turn++ % parameters.factor', '0'],
    'round-robin, one send at a time': [
      /await Promise\.all.*/,
      "for (const event of events) await producer.send('drain', event, next());",
    ],
  },
  'cache-sync': {
    'the writer sets the new row': [
      /await commit\(sql, change\);\s+await redis\.delete\('product'\);/,
      "await redis.set('product', await commit(sql, change));",
    ],
    'a delayed double delete': [
      "await redis.delete('product');",
      "await redis.delete('product'); await new Promise((done) => setTimeout(done, 500)); await redis.delete('product');",
    ],
  },
  dedup: {
    'a set of ids in memory': [
      'while (',
      'const seen = new Set(); while (',
      'await store.apply(order);',
      'if (!seen.has(order.id)) await store.apply(order); seen.add(order.id);',
    ],
    'SET NX before the payment': [
      'await store.apply(order);',
      'if (await store.set(order.id, true, { ifAbsent: true })) await store.apply(order);',
    ],
  },
  delay: {
    'a timer in memory': [
      /await clock\.sleep.*\s+await store\.apply\(timeout\);/,
      'setTimeout(() => store.apply(timeout), Math.max(0, dueAt(timeout) - clock.now()));',
    ],
    'a shorter sleep': ['Math.max(0, dueAt(timeout) - clock.now())', '5000'],
  },
  delivery: {
    'no commit at all': ['await consumer.commit(orders);', ''],
    'a commit before each order': [
      'await consumer.commit(orders);',
      '',
      'await store.apply(order);',
      '{ await consumer.commit(order); await store.apply(order); }',
    ],
  },
  'duplicate-write': {
    'no retries': ["'enable.idempotence': false", '$&, retries: 0'],
    'idempotence, and a second send': ["idempotence': false", "idempotence': true", "=== 'on-error'", ''],
    'one request in flight': ["'enable.idempotence': false", "$&, 'max.in.flight.requests.per.connection': 1"],
  },
  eos: {
    'only an idempotent producer': ["'isolation.level': 'read_committed'", "$&, 'enable.idempotence': true"],
    'a transaction without the offsets': [
      'while (',
      "producer.configure({ 'transactional.id': 'payments' }); await producer.initTransactions(); while (",
      /for \(const order.*/,
      'if (orders.length === 0) continue; await producer.beginTransaction(); $& await producer.commitTransaction();',
    ],
  },
  expiry: {
    'a reset to the latest offset': ["'earliest'", "'latest'"],
    'no reset, and no handler for the error': ["'earliest'", "'none'"],
  },
  'flash-sale': {
    'the send before the confirmation': [/(await source\.accept.*)\s+(await producer\.send.*)/, '$2\n$1'],
    'the send before the reservation': [/(if \(!\(await redis.*\s+.*)\s+(await producer\.send.*)/, '$2\n$1'],
  },
  'hot-partition': {
    'no salt': [/#\$\{sent.*?\}/, ''],
    'a random salt': ['sent % shop.parameters.salts', 'Math.floor(Math.random() * 8)'],
  },
  notifications: {
    'retries of an expired code': [/; mail\.value === 'ad' \|\|.*?;/, '; ;'],
    'a longer backoff for all mails': [/Math\.min\(200.*?\)/, '2000 * 2 ** attempt'],
  },
  ordering: {
    'one worker': ['Array(parameters.workers)', 'Array(1)'],
    'a queue per worker, filled in turn': [
      /Array\(parameters\.workers\).*/,
      '[...Map.groupBy(events, (_, at) => at % parameters.workers).values()];',
    ],
  },
  'partition-growth': {
    'a fixed wait': ["shop.admin.addPartitions('orders', total)", 'shop.clock.sleep(500).then(() => $&)'],
    'no growth': ["shop.admin.addPartitions('orders', total)", 'Promise.resolve()'],
  },
  poison: {
    'the dead-letter queue at once': ["isRetry ? 'dead' : 'retry'", "'dead'"],
    'retries in place': ['attempt <= parameters.retries', '', 'clock.sleep(parameters.backoff)', 'clock.sleep(100)'],
    'no wait in the retry topic': ["isRetry ? 'dead' : 'retry'", "'retry'", /if \(isRetry\) await.*/, ''],
  },
  'pub-sub': {
    'a catch that logs the error': [BUS_CALL, 'await handler(event).catch(console.error);'],
    'retries inside publish': [...BUS_PARTS, BUS_CALL, 'await retrying(handler, event);'],
    'an unbounded queue per subscriber': [
      ...BUS_PARTS,
      BUS_CALL,
      'last.set(handler, Promise.resolve(last.get(handler)).then(() => retrying(handler, event)));',
      'async close() {}',
      'async close() { await Promise.all(last.values()); }',
    ],
  },
  rebalance: {
    'one record per poll': ['parameters.interval }', "parameters.interval, 'max.poll.records': 1 }"],
    'the commit first': [
      PLAIN_LOOP,
      'await consumer.commit(records); for (const record of records) await store.apply(record);',
    ],
    'a commit after each record': [
      PLAIN_LOOP,
      'for (const record of records) { await store.apply(record); await consumer.commit(record); }',
    ],
  },
  reorder: {
    'one request in flight': ["connection': 5", "connection': 1"],
    'one send at a time': ['producer.send(', 'await producer.send('],
  },
  replication: {
    'min.insync.replicas=3': [ACKS, "acks: 1, 'min.insync.replicas': 3"],
    'an fsync of each record': [ACKS, "acks: 1, 'flush.messages': 1"],
  },
  storage: {
    'a shorter retention': ['604_800_000', "$&, 'retention.ms': 1000"],
    'more frequent retention checks': ['604_800_000', "$&, 'log.retention.check.interval.ms': 10"],
  },
  'two-models': {
    'more partitions': ['{ orders: { partitions } }', '{ orders: { partitions: 4 } }'],
    'another group.instance.id': ["'email', { ", "$&'group.instance.id': 'mail', "],
  },
  'why-queue': {
    'retries in the checkout': ['retries = parameters.retries', 'retries = 20'],
    'a confirmation before the calls': ['try {', 'try { await source.accept(order);'],
  },
};
