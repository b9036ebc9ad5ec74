/**
 * Reads MongoDB. A standalone server has no snapshots, so the collections are read until two reads agree. Under
 * constant writes, the last read is returned.
 */
import { createHash } from 'node:crypto';
import { BSON, type Document, type Collection as Documents, MongoClient } from 'mongodb';
import { type Collection, changedBetween, type Row, SHORT_TTL_SECONDS } from '../collection.ts';
import type { Census } from '../existing/census.ts';
import type { LargeTable } from '../mirror.ts';
import { CONNECT_TIMEOUT_MS, LARGE_ROWS, type Login, READ_TIMEOUT_MS, type Scope, type Store } from '../store.ts';
import { type Table, Tables } from '../tables.ts';
import { isWritten } from '../wire.ts';

const READS_MAX = 3;
const UNAUTHORIZED = 13;
/** A bucket ends where the start of a document hashes to a multiple of this, so that an insert moves no other bucket. */
const DOCUMENTS_PER_BUCKET = 251;
const HASHED_BYTES = 64;
const SYSTEM_DATABASES = ['admin', 'config', 'local'];
const EXACT = { useBigInt64: true, bsonRegExp: true } as const;

export async function open(login: Login): Promise<Store> {
  const { host, port, user, password, tls, authSource } = login;
  const client = new MongoClient(`mongodb://${host.includes(':') ? `[${host}]` : host}:${port}`, {
    ...(user === undefined ? {} : { auth: { username: user, password }, authSource }),
    ...(tls === undefined ? {} : { tls: true, tlsAllowInvalidCertificates: !tls.rejectUnauthorized }),
    appName: 'mqlab',
    directConnection: true,
    serverSelectionTimeoutMS: CONNECT_TIMEOUT_MS,
    socketTimeoutMS: READ_TIMEOUT_MS,
  });
  await client.connect();
  return new MongoStore(client, login);
}

class MongoStore implements Store {
  readonly #client: MongoClient;
  readonly #database: string | undefined;
  readonly #tables: Tables;
  readonly #shortLived = new Map<string, boolean>();
  /** As of the last read. */
  readonly #listed = new Map<string, Documents>();
  #last: Collection[] = [];

  constructor(client: MongoClient, { name, database }: Login) {
    this.#client = client;
    this.#database = database === 'admin' ? undefined : database;
    this.#tables = new Tables(name);
  }

  async read(scope: Scope): Promise<Collection[]> {
    for (let reads = 0; reads < READS_MAX; reads++) {
      const previous = this.#last;
      this.#last = await this.#tables.read(await this.#list(scope), scope);
      if (changedBetween({ collections: previous }, { collections: this.#last }).length === 0) break;
    }
    return this.#last;
  }

  async #list({ targets, isBlind }: Scope): Promise<Table[]> {
    const tables: Table[] = [];
    this.#listed.clear();
    const listed = this.#database
      ? [...new Set([this.#database, ...targets.filter(isWritten).flatMap(({ database }) => database ?? [])])].map(
          (name) => ({ name }),
        )
      : (await this.#client.db().admin().listDatabases({ nameOnly: true })).databases;
    for (const database of listed.filter(({ name }) => !SYSTEM_DATABASES.includes(name))) {
      const db = this.#client.db(database.name);
      const isOwn = database.name === this.#database;
      // A write to a database that the user cannot read is reported as unaccounted for.
      const collections = await db
        .listCollections({}, { nameOnly: true })
        .toArray()
        .catch((error: { code?: number }) => (error.code === UNAUTHORIZED && !isOwn ? [] : Promise.reject(error)));
      for (const { name, type } of collections) {
        if (type === 'view' || name.startsWith('system.')) continue;
        tables.push(this.#tableOf(db.collection(name), isOwn ? name : `${database.name}.${name}`, isBlind));
      }
    }
    return tables.sort((a, b) => a.name.localeCompare(b.name));
  }

  #tableOf(documents: Documents, name: string, isBlind: boolean): Table {
    this.#listed.set(name, documents);
    let raw: Uint8Array[] = [];
    const schema = { unit: 'document', primaryKey: ['_id'], unique: ['_id'], isShortLived: this.#shortLived.get(name) };
    return {
      name,
      schema,
      checksum: async (limit) => {
        if ((await documents.estimatedDocumentCount()) > limit) return null;
        raw = (await documents.find({}, { raw: true, batchSize: limit }).toArray()) as unknown as Uint8Array[];
        return raw.reduce((hash, each) => hash.update(each), createHash('sha1')).digest('base64');
      },
      rows: async () => {
        // An index with 0 seconds expires each document at a time of its own, which may be far away.
        const isShort = ({ expireAfterSeconds = 0 }) =>
          expireAfterSeconds > 0 && expireAfterSeconds < SHORT_TTL_SECONDS;
        this.#shortLived.set(name, (schema.isShortLived = (await documents.indexes().catch(() => [])).some(isShort)));
        return raw.map((each) => rowOf(BSON.deserialize(each, EXACT)));
      },
      large: () => this.#largeOf(documents, isBlind),
    };
  }

  /** The server's hash functions ignore the fraction of a number, so the checksums are computed here. */
  async #largeOf(documents: Documents, isBlind: boolean): Promise<LargeTable> {
    const [stats] = await documents.aggregate([{ $collStats: { latencyStats: {} } }]).toArray();
    const { lastWrite } = await this.#client.db('admin').command({ hello: 1 });
    const above = (id: string): Document => ({ $gt: new BSON.ObjectId(id) });
    const body = (upTo: string | undefined): Document => (upTo === undefined ? {} : { _id: { $not: above(upTo) } });
    const linesOf = (raw: readonly Buffer[]): string => raw.map((each) => each.toString('base64')).join('\n');
    /** The changed buckets are kept from the scan, because the next one may already differ. */
    const changed = new Map<string, string>();
    return {
      stamp: String(stats?.latencyStats.writes.ops),
      // The commit of a transaction is not counted as a write to the collection.
      activity: `${stats?.latencyStats.writes.ops} ${JSON.stringify(lastWrite?.opTime)}`,
      mayBeWritten: isBlind,
      async boundary() {
        const id: unknown = (await documents.findOne({}, { sort: { _id: -1 }, projection: { _id: 1 } }))?._id;
        return id instanceof BSON.ObjectId ? id.toHexString() : undefined;
      },
      tail: async (id) =>
        linesOf((await documents.find({ _id: above(id) }, { raw: true }).toArray()) as unknown as Buffer[]),
      async buckets(upTo, isNeeded) {
        const buckets: [string, string][] = [];
        for await (const [name, raw] of bucketsOf(documents, body(upTo))) {
          buckets.push([name, '']);
          if (isNeeded(name)) changed.set(name, linesOf(raw));
        }
        return buckets;
      },
      async *linesOf(buckets, upTo) {
        if (buckets.every((name) => changed.has(name))) return yield* changed;
        for await (const [name, raw] of bucketsOf(documents, body(upTo))) yield [name, linesOf(raw)];
      },
      parse: (line) => rowOf(BSON.deserialize(Buffer.from(line, 'base64'), EXACT)),
    };
  }

  async survey(census: Census): Promise<void> {
    this.#tables.survey(census);
  }

  async otherDatabases(): Promise<string[]> {
    // By default, a user without the listDatabases privilege gets only some of them, and no error.
    const options = { nameOnly: true, authorizedDatabases: false };
    const { databases } = await this.#client.db().admin().listDatabases(options);
    return databases
      .map(({ name }) => name)
      .filter((name) => name !== (this.#database ?? name) && !SYSTEM_DATABASES.includes(name));
  }

  async expiryRules(): Promise<Map<string, string>> {
    const rules = new Map<string, string>();
    for (const [name, documents] of this.#listed) {
      // A time series expires by an option, and a capped collection drops its oldest documents.
      const [{ expireAfterSeconds, size, max }, indexes] = await Promise.all([
        documents.options(),
        documents.indexes(),
      ]);
      const ttls = indexes
        .filter((each) => each.expireAfterSeconds !== undefined)
        .map((each) => JSON.stringify([each.key, each.expireAfterSeconds, each.partialFilterExpression]));
      rules.set(name, [expireAfterSeconds, size, max, ...ttls.sort()].join(' ').trim());
    }
    return rules;
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}

/** Each bucket is named by the hash of its documents. */
async function* bucketsOf(documents: Documents, filter: Document): AsyncIterable<[string, Buffer[]]> {
  const named = (raw: Buffer[]): [string, Buffer[]] => [
    createHash('sha1').update(Buffer.concat(raw)).digest('base64'),
    raw,
  ];
  const cursor = documents.find(filter, { raw: true, batchSize: LARGE_ROWS, hint: { $natural: 1 } });
  const bucket: Buffer[] = [];
  try {
    while (await cursor.hasNext()) {
      for (const raw of cursor.readBufferedDocuments() as unknown as Buffer[]) {
        let hash = 0;
        for (let at = Math.min(raw.length, HASHED_BYTES); at-- > 0;)
          hash = (hash * 31 + raw[at]!) % DOCUMENTS_PER_BUCKET;
        if (bucket.push(raw) >= LARGE_ROWS || hash === 0) yield named(bucket.splice(0));
      }
    }
  } finally {
    await cursor.close();
  }
  yield named(bucket);
}

function rowOf(document: Document): Row {
  return Object.fromEntries(Object.entries(document).map(([key, value]) => [key, plain(value)]));
}

function plain(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  if (Array.isArray(value)) return value.map(plain);
  if (value instanceof BSON.Binary) return value.value();
  if (value instanceof BSON.Timestamp) return new Date(value.t * 1000 + value.i);
  // The prefix keeps an ObjectId that consists of digits from being a number.
  if (value instanceof BSON.ObjectId) return `oid:${value.toHexString()}`;
  if (value instanceof BSON.Decimal128) return value.toString();
  return rowOf(value instanceof BSON.DBRef ? value.toJSON() : value);
}
