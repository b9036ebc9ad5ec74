/** The generated handlers for Redis and MongoDB. Each adds its accounts on `direct`, and then works on `proxied`. */
import { Redis } from 'ioredis';
import { Decimal128, type Document, Long, MongoClient } from 'mongodb';
import type { Case, Handler } from './cases.ts';

export async function redis(it: Case, direct: string, proxied: string): Promise<Handler> {
  const { table, column } = it;
  const db = it.place === 'other-database' ? 3 : 0;
  const [admin, home, own] = [new Redis(direct, { db }), new Redis(proxied), new Redis(proxied, { db })];
  const isJson = it.type === 'nested';
  /** The commands that read, set and increment an account. */
  const commandsOf = (owner: string, value: string): [string, ...string[]][] => {
    const key = `${table}:${column}`;
    if (it.type === 'exotic')
      return [
        ['ZSCORE', key, owner],
        ['ZADD', key, value, owner],
        ['ZINCRBY', key, value, owner],
      ];
    const place =
      it.place === 'variant'
        ? [key, owner]
        : isJson || it.type === 'text'
          ? [`${column}:${owner}`]
          : [`${table}:${owner}`, column];
    const type = place.length === 2 ? 'H' : '';
    return [
      [`${type}GET`, ...place],
      [`${type}SET`, ...place, isJson ? `{"${column}":${value}}` : value],
      [`${type}INCRBY${it.type === 'integer' ? '' : 'FLOAT'}`, ...place, value],
    ];
  };
  const seed = it.write === 'append' ? ['RPUSH', table, '{"name":"@"}'] : commandsOf('@', String(it.opening))[1]!;
  await admin.flushall();
  await admin.eval(
    `for n = 1, ${it.size} do redis.call(${seed.map((each) => `'${each.replace('@', "c' .. n .. '")}'`)}) end`,
    0,
  );
  return {
    claim: async (id) => (await home.sadd(it.inbox, id)) === 1,
    async credit(owner, amount, id) {
      if (it.write === 'append')
        return own.rpush(table, JSON.stringify({ name: owner, [column]: amount, ...(it.hasLastOrder && { id }) }));
      if (it.hasLastOrder) await own.hset(`${table}:${owner}`, 'last_order', id);
      const [get, , increment] = commandsOf(owner, String(amount));
      if (!isJson && it.write === 'increment') return own.call(...increment!);
      if (!isJson && it.write === 'hidden') return own.eval('return redis.call(unpack(ARGV))', 0, ...increment!);
      const old = JSON.parse(String(await own.call(...get!)));
      return own.call(...commandsOf(owner, String(((isJson ? old?.[column] : old) ?? 0) + amount))[1]!);
    },
    touch: (owner) =>
      own.multi().hincrby(`${table}:${owner}`, 'version', 1).hset(`${table}:${owner}`, 'updated', Date.now()).exec(),
    close: () => Promise.all([admin, home, own].map((each) => each.quit())),
  };
}

export async function mongodb(it: Case, direct: string, proxied: string): Promise<Handler> {
  const [admin, client] = [direct, proxied].map((url) => new MongoClient(url, { directConnection: true })) as [
    MongoClient,
    MongoClient,
  ];
  const database = it.place === 'other-database' ? 'bank' : 'lab';
  const key = it.place === 'variant' || it.write === 'append' ? 'name' : '_id';
  const path = it.type === 'nested' ? `wallet.${it.column}` : it.column;
  const stored = (value: number): unknown => {
    if (it.type === 'decimal') return Decimal128.fromString(value.toFixed(4));
    if (it.type === 'integer') return Long.fromNumber(value);
    return it.type === 'text' ? String(value) : it.type === 'exotic' ? [value] : value;
  };
  const documentOf = (owner: string, value: number): Document => {
    const amount = { [it.column]: stored(value) };
    return { [key]: owner, ...(it.type === 'nested' ? { wallet: amount } : amount) };
  };
  for (const name of ['lab', 'bank']) await admin.db(name).dropDatabase();
  const seed = Array.from({ length: it.size }, (_, at) => documentOf(`c${at + 1}`, it.opening));
  if (it.size > 0) await admin.db(database).collection(it.table).insertMany(seed);
  await admin.close();
  const [inbox, accounts] = [client.db().collection(it.inbox), client.db(database).collection(it.table)];
  return {
    claim: async (id) =>
      (await inbox.updateOne({ id }, { $setOnInsert: { id } }, { upsert: true })).upsertedCount === 1,
    async credit(owner, amount, id) {
      const last = it.hasLastOrder ? { last_order: id } : {};
      const update = (change: Document) => accounts.updateOne({ [key]: owner }, change, { upsert: true });
      const isNumber = it.type !== 'text' && it.type !== 'exotic';
      if (it.write === 'append') return accounts.insertOne({ ...documentOf(owner, amount), ...last });
      if (isNumber && it.write === 'increment') return update({ $inc: { [path]: stored(amount) }, $set: last });
      if (isNumber && it.write === 'hidden')
        return update([{ $set: { ...last, [path]: { $sum: [`$${path}`, stored(amount)] } } }]);
      const old = await accounts.findOne({ [key]: owner });
      return update({
        $set: { ...last, [path]: stored(Number(String((old?.wallet ?? old)?.[it.column] ?? 0)) + amount) },
      });
    },
    touch: (owner) => accounts.updateOne({ [key]: owner }, { $inc: { version: 1 }, $set: { updated: new Date() } }),
    close: () => client.close(),
  };
}
