/** Derives the named crash points of a strategy from the labels of its calls. */
import type { CrashPoint } from '../parameters.ts';
import type { LabeledSql, Purpose, Stores } from '../strategies/strategy.ts';

/** `id` names the order, if it may differ from the current one. The strategy continues when the promise resolves. */
export type Reach = (point: CrashPoint, id?: string) => Promise<void>;

export function withCrashPoints({ database, redis, sleep }: Stores, reach: Reach): Stores {
  async function after<Result>(
    call: Promise<Result>,
    { check, mark, effect }: Purpose = {},
    isWritten: (result: Result) => boolean = Boolean,
  ): Promise<Result> {
    const result = await call;
    if (check) await reach('after-check');
    if (mark && isWritten(result)) await reach('after-mark');
    if (effect !== undefined) await reach('after-effect', effect);
    return result;
  }
  const sqlOf = (inner: LabeledSql): LabeledSql => ({
    query: (sql, values, purpose) => after(inner.query(sql, values, purpose), purpose, ({ changes }) => changes > 0),
  });
  return {
    database: {
      ...sqlOf(database),
      async transaction(body) {
        const result = await database.transaction((inner) => body(sqlOf(inner)));
        await reach('after-transaction');
        return result;
      },
    },
    redis: {
      get: (key) => after(redis.get(key), { check: true }),
      set: (key, value, options) => after(redis.set(key, value, options), options),
      append: (key, value, purpose) => after(redis.append(key, value, purpose), purpose),
      setIfNewer: (key, version, value, purpose) => after(redis.setIfNewer(key, version, value, purpose), purpose),
    },
    sleep,
  };
}
