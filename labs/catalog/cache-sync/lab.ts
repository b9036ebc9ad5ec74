// A product is stored in a database and cached in Redis. The producer changes its price while a reader fills the cache.
import {
  defineLab,
  type LabMessage,
  type LabOutcome,
  type LabRedis,
  type LabRow,
  type LabSql,
  type LabVariant,
} from 'mqlab';

export const select = async (sql: LabSql): Promise<LabRow> => (await sql.query('SELECT * FROM product')).rows[0]!;

export function commit(sql: LabSql, change: LabMessage): Promise<LabRow> {
  return sql.transaction(async (tx) => {
    await tx.apply(change);
    const update = 'UPDATE product SET version = version + 1, price = $1 RETURNING *';
    return (await tx.query(update, [change.value.price])).rows[0]!;
  });
}

// #excerpt versions
/** One Lua script, for readers and writers. */
export function setIfNewer(redis: LabRedis, row: LabRow, ttlMs?: number): Promise<boolean> {
  return redis.script(`set version ${row.version} if newer`, ({ get, set }) => {
    const cached = get('product')?.version ?? 0;
    return row.version > cached && set('product', row, { ttlMs });
  });
}
// #end

/** In the end, the cache is empty or has the database's version. */
function converges({ tables, redis }: LabOutcome): true | string {
  const { version } = tables.product![0]!;
  const cached = redis.product?.version ?? version;
  return cached === version || `The cache keeps version ${cached}, but the database has version ${version}.`;
}

export default defineLab({
  title: 'Keeping a cache in step',
  parameters: {
    fault: { about: 'What happens to the reader or the writer.', choices: ['pause', 'crash'], default: 'pause' },
    lasts: { about: 'How long the fault lasts.', unit: 'ms', min: 10, max: 60_000, default: 5000 },
  },
  sql: ['CREATE TABLE product (version INTEGER, price INTEGER)', 'INSERT INTO product VALUES (1, 100)'],
  redis: {},
  topics: { changes: {} },
  records: [{ value: { price: 80 }, delayMs: 100, once: true }],
  faults: ({ fault }) => [fault],
  faultMs: ({ lasts }) => lasts,
  maxFaults: 1,
  checks: [converges],

  // Cache-aside. The delete cannot stop a reader that has already selected the old row.
  bug: {
    // #excerpt cache-aside
    programs: {
      async reader({ redis, sql }) {
        if ((await redis.get('product')) === null) await redis.set('product', await select(sql));
      },
    },
    async producer({ source, redis, sql }) {
      while (source.running) {
        for (const change of await source.poll()) {
          await commit(sql, change);
          await redis.delete('product');
          await source.accept(change);
        }
      }
    },
    // #end
  },

  // The newer version stays in the cache, so it can reject the older one.
  fix: {
    programs: {
      async reader({ redis, sql }) {
        if ((await redis.get('product')) === null) await setIfNewer(redis, await select(sql));
      },
    },
    async producer({ source, redis, sql }) {
      while (source.running) {
        for (const change of await source.poll()) {
          await setIfNewer(redis, await commit(sql, change));
          await source.accept(change);
        }
      }
    },
  },

  // A writer that crashes after its commit never reaches the cache. Only change data capture covers that.
  expect: ({ fault, lasts }) => ({
    bug: fault === 'crash' || lasts > 500 ? 'fail' : lasts < 100 ? 'pass' : 'either',
    fix: fault === 'crash' ? 'fail' : 'pass',
  }),
});

/** In the practice task, a second read fills the cache again. */
export const practice: LabVariant = {
  programs: {
    async reader({ redis, sql, clock }) {
      for (const waitMs of [0, 1000]) {
        await clock.sleep(waitMs);
        if ((await redis.get('product')) === null) await redis.set('product', await select(sql));
      }
    },
  },
};

/** Without faults, the cache ends with the new price. */
export const practiceGoal = ({ redis }: LabOutcome): true | string =>
  redis.product?.price === 80 || 'Without a fault, the cache must end with the new price, and not empty.';
