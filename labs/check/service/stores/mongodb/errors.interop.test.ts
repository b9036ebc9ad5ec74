import { type ClientSession, MongoClient, type MongoClientOptions } from 'mongodb';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type MongoServer, startMongo, whyNoMongo } from '../../../../kit/test/mongo-server.ts';
import { errorOf, proxied } from '../../rig/test/proxied.ts';

const FIELDS = ['code', 'codeName', 'errorLabels'];

describe.skipIf(whyNoMongo() !== null)('MongoDB', () => {
  let server: MongoServer;
  beforeAll(async () => {
    server = await startMongo();
  });
  afterAll(() => server.stop());

  async function open(options: MongoClientOptions = {}) {
    const rig = await proxied(server.url);
    const client = new MongoClient(rig.url, { directConnection: true, heartbeatFrequencyMS: 500, ...options });
    onTestFinished(() => client.close());
    const orders = client.db().collection('orders');
    await orders.deleteMany();
    await orders.insertOne({ id: rig.id, n: 0 });
    const add = (session?: ClientSession) => orders.updateOne({ id: rig.id }, { $inc: { n: 1 } }, { session });
    const begin = (): ClientSession => {
      const session = client.startSession();
      session.startTransaction();
      return session;
    };
    return { ...rig, client, orders, add, begin, count: async () => (await orders.findOne())!.n };
  }

  // With an API version, the handshake is an OP_MSG.
  test.for([{}, { serverApi: '1' }] as const)(
    'a client with compressors and %j gets injected errors',
    async (options) => {
      const { add, begin, failNext } = await open({ compressors: ['zlib'], ...options });
      failNext('write-conflict');
      await expect(add(begin())).rejects.toMatchObject({ codeName: 'WriteConflict' });
    },
  );

  test('a write with w=0 is lost without an error, and the history names the setting', async () => {
    const { orders, id, count, failNext, requests } = await open();
    failNext('not-primary');
    await orders.updateOne({ id }, { $inc: { n: 1 } }, { writeConcern: { w: 0 } });
    await expect.poll(() => requests().at(-1)!.unacknowledged?.setting, { timeout: 30_000 }).toBe('w=0');
    expect(await count()).toBe(0);
  });

  test('an injected write conflict equals the real one', async () => {
    const { orders, add, begin, failNext } = await open();
    const observe = async (prepare: () => unknown): Promise<unknown[]> => {
      const session = begin();
      await orders.insertOne({}, { session });
      await prepare();
      const errors = [await errorOf(add(session), ...FIELDS), await errorOf(session.commitTransaction(), ...FIELDS)];
      return [errors, await orders.countDocuments()];
    };
    expect(await observe(() => failNext('write-conflict'))).toEqual(await observe(add));
  });

  test('the driver retries a write, a read and a transaction, and each applies once', async () => {
    const { client, add, count, failNext } = await open();
    failNext('not-primary');
    await add();
    let attempts = 0;
    await client.startSession().withTransaction(async (session) => {
      if (++attempts === 1) failNext('write-conflict');
      await add(session);
      if (attempts === 2) failNext('not-primary');
    });
    failNext('not-primary');
    expect([attempts, await count()]).toEqual([3, 2]);
  });

  test('an injected "not primary" equals that after a stepdown', async () => {
    const { client, orders, add, begin, conversation } = await open();
    const [first, second] = [begin(), begin()];
    for (const session of [first, second]) await orders.insertOne({}, { session });
    const observe = async (session: ClientSession): Promise<unknown[]> => [
      await errorOf(session.commitTransaction(), ...FIELDS),
      await errorOf(add(), ...FIELDS),
      await errorOf(orders.deleteMany(), ...FIELDS),
      await errorOf(add(begin()), ...FIELDS),
    ];
    conversation.interceptors.add(() => ({ name: 'not-primary', text: '' }));
    const injected = await observe(first);
    conversation.interceptors.clear();
    await client.db('admin').command({ replSetStepDown: 600, secondaryCatchUpPeriodSecs: 0, force: true });
    expect(injected).toEqual(await observe(second));
  });
});
