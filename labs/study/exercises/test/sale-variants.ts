// Tempting fixes of the flash sale, and correct ones of other shapes.
import type { Variant } from './variants.ts';

type Edit = Variant['edits'][number];

const RESERVE = / {2}if \(!\(await redis\.eval.*\n/;
const RELAY = /async function relay[\s\S]*?\n}\n/;
const LOOP = 'for (; ; await sleep(100)) await retry(relay);';
const STORE = 'retry(() => store(JSON.parse(message.value)))';
const PENDING = "redis.call('SADD', KEYS[3], ARGV[2])";
/** The script returns 2 for a repeated click, and 1 for a retry of the same call. */
const sendingInline = (send: string): Edit[] => [
  ['then return 1 end', "then return 2 - redis.call('SISMEMBER', KEYS[3], ARGV[2]) end"],
  [
    RESERVE,
    `const result = await redis.eval(RESERVE, 3, ...keys, buyer, body);
    if (result === 0) throw new Conflict();
    if (result === 1) ${send};`,
  ],
  [LOOP, ''],
];
const watching = (onConflict: string): Edit => [
  RESERVE,
  `const own = new Redis(process.env.REDIS_URL, { retryStrategy: null }).on('error', () => {});
  try {
    for (;;) {
      await own.watch(keys[0], keys[1]);
      const stock = Number(await own.get(keys[0]));
      if (await own.sismember(keys[1], buyer)) return;
      if (stock <= 0) throw new Conflict();
      if (await own.multi().decr(keys[0]).sadd(keys[1], buyer).sadd(keys[2], body).exec()) return;
      ${onConflict}
    }
  } finally {
    own.disconnect();
  }`,
];
const IN_CI = ['remembers a buyer for a day', 'a lock in the process', 'returns the stock after a failed send'];

function variant(what: string, expected: Variant['expected'], ...edits: Edit[]): Variant {
  return {
    exercise: 'flash-sale',
    from: 'solution',
    what,
    expected,
    edits,
    isExtra: !IN_CI.includes(what) || undefined,
  };
}

export const SALE_VARIANTS: readonly Variant[] = [
  variant(
    'a lock in the process',
    'oversold',
    [/ {2}if tonumber.*\n/, ''],
    [
      RESERVE,
      `if (await redis.sismember(keys[1], buyer)) return;
      if (Number(await redis.get(keys[0])) <= 0) throw new Conflict();\n$&`,
    ],
    [
      'serve(buy);',
      'let last = Promise.resolve();\nserve((body) => (last = last.catch(() => {}).then(() => buy(body))));',
    ],
  ),
  variant(
    'checks the buyer outside the script',
    'ordered-twice',
    ['KEYS[2], ARGV[1]) == 1', 'KEYS[2], ARGV[2]) == 1'],
    ["'SADD', KEYS[2], ARGV[1]", '$&, ARGV[2]'],
    [RESERVE, 'if (await redis.sismember(keys[1], buyer)) return;\n$&'],
  ),
  variant('checks the stock before the buyer', 'unwanted-order', [/( {2}if redis.call.*\n)(.*\n)/, '$2$1']),
  variant('remembers a buyer for 5 seconds', 'ordered-twice', [PENDING, "$& redis.call('EXPIRE', KEYS[2], 5)"]),
  variant('remembers a buyer for a day', 'ordered-twice', [PENDING, "$& redis.call('EXPIRE', KEYS[2], 86400)"]),
  variant('keeps the last unit', 'refused', ['<= 0', '<= 1']),
  variant('refuses everybody', 'error', [RESERVE, 'throw new Conflict();']),
  variant('a script and then a send', ['stranded', 'no-order'], ...sendingInline('await retry(() => publish(body))')),
  variant(
    'returns the stock after a failed send',
    ['oversold', 'no-order'],
    ['await publish(body);', "await publish(body).catch(() => redis.incr(key('stock:' + JSON.parse(body).item)));"],
  ),
  variant(
    'pops before the send',
    ['no-order', 'stranded'],
    ['srandmember', 'spop'],
    ['await publish(body)', 'await retry(() => publish(body))'],
  ),
  variant('recovers only at startup', 'stranded', [RESERVE, '$& await retry(relay);'], [LOOP, 'await retry(relay);']),
  variant(
    'says sold out after an error',
    ['unwanted-order', 'refused'],
    ['REDIS_URL)', 'REDIS_URL, { maxRetriesPerRequest: 2 })'],
    ['buyer, body)', '$&.catch(() => 0)'],
  ),
  variant('says sold out after a conflict', ['unwanted-order', 'refused'], watching('throw new Conflict();')),
  variant('no primary key', 'ordered-twice', [' PRIMARY KEY', '']),
  variant('commits before the insert', 'no-order', [STORE, 'void $&']),
  variant(
    'a relay with a lease, and a cache that expires',
    'pass',
    [
      'async function relay() {',
      `$&
      await redis.set(key('lease'), process.pid, 'PX', 3000, 'NX');
      if ((await redis.get(key('lease'))) !== String(process.pid)) return;`,
    ],
    [PENDING, "$& redis.call('SET', KEYS[2] .. ':last', ARGV[1], 'EX', 3600)"],
  ),
  variant(
    'a log of clicks in SQLite ranks the buyers, without Lua',
    'pass',
    [
      'function store(',
      "database.exec('CREATE TABLE IF NOT EXISTS clicks (id, item, buyer, total, isSent, UNIQUE (item, buyer))');\n$&",
    ],
    [
      RESERVE,
      `const total = Number(await redis.get(key('total:' + item)));
      database.prepare('INSERT OR IGNORE INTO clicks VALUES (?, ?, ?, ?, 0)').run(JSON.parse(body).id, item, buyer, total);
      const first = database.prepare('SELECT buyer FROM clicks WHERE item = ? ORDER BY rowid LIMIT ?').all(item, total);
      if (!first.some((row) => row.buyer === buyer)) throw new Conflict();`,
    ],
    [
      RELAY,
      `async function relay() {
        const ranked = 'SELECT *, row_number() OVER (PARTITION BY item ORDER BY rowid) AS place FROM clicks';
        const due = database.prepare('SELECT * FROM (' + ranked + ') WHERE place <= total AND NOT isSent').all();
        for (const { id, item, buyer, total, place } of due) {
          await redis.zadd(key('sold:' + item), place, buyer);
          await redis.set(key('stock:' + item), total - (await redis.zcard(key('sold:' + item))));
          await publish(JSON.stringify({ id, item, buyer }));
          database.prepare('UPDATE clicks SET isSent = 1 WHERE id = ?').run(id);
        }
      }`,
    ],
  ),
  variant('WATCH and MULTI', 'pass', watching('')),
  variant(
    'a stream with a consumer group',
    'pass',
    [PENDING, "redis.call('XADD', KEYS[3], '*', 'body', ARGV[2])"],
    [
      RELAY,
      `const reader = redis.duplicate().on('error', () => {});
    const [stream, name] = [key('pending'), String(process.pid)];
    await redis.xgroup('CREATE', stream, 'relay', 0, 'MKSTREAM').catch(() => {});
    async function relay() {
      await reader.xreadgroup('GROUP', 'relay', name, 'BLOCK', 500, 'STREAMS', stream, '>');
      for (const [id, [, body]] of (await reader.xautoclaim(stream, 'relay', name, 0, 0))[1]) {
        await publish(body);
        await redis.xack(stream, 'relay', id);
      }
    }`,
    ],
  ),
  variant(
    'the database decides, and Redis is reconciled',
    'pass',
    [
      STORE,
      `retry(async () => {
      const { id, item, buyer } = JSON.parse(message.value);
      const total = Number(await redis.get(key('total:' + item)));
      database.prepare(\`INSERT INTO orders SELECT ?, ?, ? WHERE (SELECT count(*) FROM orders WHERE item = ?) < ?
        ON CONFLICT DO NOTHING\`).run(id, item, buyer, item, total);
    })`,
    ],
    ['buyer TEXT', '$&, UNIQUE (item, buyer)'],
    [
      RESERVE,
      `const total = Number(await redis.get(key('total:' + item)));
    for (await publish(body); ; await sleep(50)) {
      const rows = database.prepare('SELECT buyer FROM orders WHERE item = ?').all(item);
      if (rows.some((row) => row.buyer === buyer)) return;
      if (rows.length >= total) throw new Conflict();
    }`,
    ],
    [
      RELAY,
      `async function relay() {
      for (const { item, sold } of database.prepare('SELECT item, count(*) AS sold FROM orders GROUP BY item').all()) {
        const [total, stock] = await redis.mget(key('total:' + item), key('stock:' + item));
        if (Number(stock) !== total - sold) await redis.set(key('stock:' + item), total - sold);
      }
    }`,
    ],
  ),
  variant(
    'expiring reservations that the consumer confirms',
    'pass',
    [PENDING, "redis.call('ZADD', KEYS[3], redis.call('TIME')[1] + 8, ARGV[2])"],
    [
      STORE,
      `retry(async () => {
      const confirm = \`if redis.call('ZREM', KEYS[1], ARGV[1]) == 1 then redis.call('SADD', KEYS[2], ARGV[1]) end
        return redis.call('SISMEMBER', KEYS[2], ARGV[1])\`;
      if (await redis.eval(confirm, 2, key('pending'), key('confirmed'), message.value)) store(JSON.parse(message.value));
    })`,
    ],
    [
      RESERVE,
      `$& await publish(body);
    for (let tries = 0; tries < 100; tries++, await sleep(100))
      if (database.prepare('SELECT 1 FROM orders WHERE item = ? AND buyer = ?').all(item, buyer).length > 0) return;
    throw new Error('Still queued');`,
    ],
    [
      RELAY,
      `const relay = () => redis.eval(\`
      for _, body in ipairs(redis.call('ZRANGEBYSCORE', KEYS[1], 0, redis.call('TIME')[1])) do
        local order = cjson.decode(body)
        redis.call('ZREM', KEYS[1], body)
        redis.call('SREM', ARGV[1] .. 'buyers:' .. order.item, order.buyer)
        redis.call('INCR', ARGV[1] .. 'stock:' .. order.item)
      end\`, 1, key('pending'), key(''));`,
    ],
  ),
];
