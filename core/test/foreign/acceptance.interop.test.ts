// The acceptance test with third-party clients. kcat, kafkajs and @platformatic/kafka each send 20,000 real records
// through one broker, with all five codecs and consumer groups, while the broker is killed and restarted. Every
// acknowledged record must reach its group unchanged. Unacknowledged records are resent, so duplicates around the kill
// are allowed and counted. Kafka's dump-log then reads the data directory. Parts that need a missing kcat or Java are
// skipped with a reason.
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer, ProduceAcks, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import kafkajs from 'kafkajs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Codec, codecOf, codecs, type FlightRecord, flights, numberOf } from './flights.ts';
import { eventually, type ForeignBroker, freshName, owned, skipped, startBroker } from './harness.ts';
import { dataFiles, dumpLog, kafkaClasspath } from './java.ts';
import { compressionTypes, registerKafkajsCodecs } from './kafkajs-codecs.ts';
import { kcat, kcatMissing } from './kcat.ts';

registerKafkajsCodecs();

const recordCount = 20_000;
const batchRecords = 250;
const partitionCount = 3;
const killAtShare = 0.5;
/** The maximum lead over the slowest client, so that all clients are active at the kill. */
const leadRecordsMax = 4_000;
const deliverMsMax = 60_000;

/** One client's acknowledged records, and the records that its group received. */
class Ledger {
  readonly client: string;
  readonly topic: string;
  readonly group: string;
  readonly records: readonly FlightRecord[];
  acknowledged = 0;
  duplicates = 0;
  /** Whether the next batch may be sent. */
  mayContinue: () => boolean = () => true;
  readonly wrong: string[] = [];
  readonly #delivered: Uint8Array;
  #deliveredCount = 0;

  constructor(client: string, topic: string, records: readonly FlightRecord[]) {
    this.client = client;
    this.topic = topic;
    this.group = `${topic}-group`;
    this.records = records;
    this.#delivered = new Uint8Array(records.length);
  }

  deliver(key: string | undefined, value: string): void {
    const n = numberOf(value);
    const sent = this.records[n];
    if (sent === undefined || sent.key !== key || sent.value !== value) this.wrong.push(`${key}\t${value}`);
    else if (this.#delivered[n] === 1) this.duplicates++;
    else {
      this.#delivered[n] = 1;
      this.#deliveredCount++;
    }
  }

  /** Marks a batch as stored, and waits while the other clients are far behind. */
  async acknowledge(batch: readonly FlightRecord[]): Promise<void> {
    this.acknowledged += batch.length;
    if (!this.mayContinue()) await eventually('the other clients catch up', this.mayContinue, deliverMsMax);
  }

  get complete(): boolean {
    return this.#deliveredCount === this.records.length;
  }

  get missing(): number {
    return this.records.length - this.#deliveredCount;
  }
}

/** The records in the order of sending: runs of one codec, cut into batches. */
function batches(records: readonly FlightRecord[]): { codec: Codec; batch: readonly FlightRecord[] }[] {
  const out: { codec: Codec; batch: readonly FlightRecord[] }[] = [];
  for (let from = 0; from < records.length; from += batchRecords) {
    out.push({ codec: codecOf(from, records.length), batch: records.slice(from, from + batchRecords) });
  }
  return out;
}

/** Resends until the batch is acknowledged, because the client gives up before the broker has restarted. */
async function acknowledged(what: string, send: () => Promise<void>): Promise<void> {
  let last: unknown;
  for (const deadline = Date.now() + deliverMsMax; Date.now() < deadline;) {
    try {
      return await send();
    } catch (error) {
      last = error;
      await sleep(100);
    }
  }
  throw new Error(`${what} was never acknowledged`, { cause: last });
}

interface Flow {
  /** Joins the group with two members and begins to read. */
  join(): Promise<void>;
  produce(): Promise<void>;
  close(): Promise<void>;
}

describe.skipIf(!owned && skipped('acceptance', 'an external broker cannot be killed'))('acceptance', () => {
  let broker: ForeignBroker;
  let kafka: kafkajs.Kafka;
  let admin: kafkajs.Admin;

  beforeAll(async () => {
    broker = await startBroker();
    kafka = new kafkajs.Kafka({
      clientId: 'acceptance-kafkajs',
      brokers: [broker.bootstrap],
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { initialRetryTime: 50, maxRetryTime: 500, retries: 50 },
    });
    admin = kafka.admin();
    await admin.connect();
  });

  afterAll(async () => {
    await admin?.disconnect().catch(() => {});
    await broker?.dispose();
  });

  test('20,000 records per third-party client are all consumed across a broker kill -9, and kafka-dump-log finds the logs valid', async () => {
    const clients: Record<string, (ledger: Ledger) => Flow> = { kafkajs: withKafkajs, platformatic: withPlatformatic };
    if (kcatMissing === undefined) clients.kcat = withKcat;
    else skipped('acceptance: kcat', kcatMissing);

    const ledgers = Object.keys(clients).map((client) => new Ledger(client, freshName(client), flights(recordCount)));
    await admin.createTopics({ topics: ledgers.map(({ topic }) => ({ topic, numPartitions: partitionCount })) });
    for (const ledger of ledgers) {
      ledger.mayContinue = () => ledgers.every((one) => ledger.acknowledged <= one.acknowledged + leadRecordsMax);
    }
    const flows = ledgers.map((ledger) => clients[ledger.client]!(ledger));
    try {
      await Promise.all(flows.map((flow) => flow.join()));
      let done = false;
      const producing = Promise.all(flows.map((flow) => flow.produce())).finally(() => void (done = true));
      const killing = (async () => {
        const killAtCount = recordCount * killAtShare;
        await eventually(
          'half is acknowledged',
          () => done || ledgers.every((one) => one.acknowledged >= killAtCount),
          deliverMsMax,
        );
        const before = ledgers.map((one) => `${one.client} ${one.acknowledged}`).join(', ');
        await broker.kill();
        await broker.restart();
        return before;
      })();
      const [before] = await Promise.all([killing, producing]);
      for (const ledger of ledgers) expect(ledger.acknowledged, ledger.client).toBe(recordCount);
      await eventually('all delivered', () => ledgers.every((one) => one.complete), deliverMsMax).catch(() => {});
      const account = ledgers.map((one) => ({
        client: one.client,
        missing: one.missing,
        wrong: one.wrong.slice(0, 3),
      }));
      expect(account).toEqual(ledgers.map(({ client }) => ({ client, missing: 0, wrong: [] })));
      const again = ledgers.map((one) => `${one.client} ${one.duplicates}`).join(', ');
      process.stderr.write(`acceptance: acknowledged before the kill: ${before}; delivered again: ${again}\n`);
      // Check while the members run. One that restarted after the kill may still be rereading records.
      await endOffsetsAreCommitted(ledgers);
    } finally {
      await Promise.allSettled(flows.map((flow) => flow.close()));
    }
    expect(await broker.stop()).toBe(0);
    const at = kafkaClasspath();
    if ('missing' in at) return void skipped('acceptance: dump-log', at.missing);
    const files = dataFiles(broker.dataDir);
    const [logs, offsets, indexes, snapshots] = await Promise.all([
      dumpLog(files.logs, '--deep-iteration'),
      dumpLog(files.offsets, '--deep-iteration', '--offsets-decoder'),
      files.indexes.length === 0 ? undefined : dumpLog(files.indexes, '--verify-index-only'),
      files.snapshots.length === 0 ? undefined : dumpLog(files.snapshots),
    ]);
    for (const found of [logs, offsets, indexes, snapshots]) expect(found?.errorLines ?? []).toEqual([]);
    expect(logs.records).toBeGreaterThanOrEqual(recordCount * ledgers.length);
    for (const codec of codecs) expect(logs.stdout).toContain(`compresscodec: ${codec} `);
  });

  /** The committed offsets must reach the end of every partition, despite the kill. */
  async function endOffsetsAreCommitted(ledgers: readonly Ledger[]): Promise<void> {
    for (const { client, topic, group } of ledgers) {
      const ends = (await admin.fetchTopicOffsets(topic)).map(({ partition, high }) => `${partition}: ${high}`).sort();
      let committed: string[] = [];
      await eventually(
        'the ends are committed',
        async () => {
          const [found] = await admin.fetchOffsets({ groupId: group, topics: [topic] });
          committed = found!.partitions.map(({ partition, offset }) => `${partition}: ${offset}`).sort();
          return committed.join() === ends.join();
        },
        deliverMsMax,
      ).catch(() => {});
      expect(committed, client).toEqual(ends);
    }
  }

  function withKafkajs(ledger: Ledger): Flow {
    const { topic, group } = ledger;
    const producer = kafka.producer({
      createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
      retry: { retries: 2, initialRetryTime: 50 },
    });
    const members = [0, 1].map(() =>
      kafka.consumer({ groupId: group, heartbeatInterval: 500, maxWaitTimeInMs: 100, rebalanceTimeout: 10_000 }),
    );
    return {
      join: async () => {
        await producer.connect();
        for (const member of members) {
          await member.connect();
          await member.subscribe({ topics: [topic], fromBeginning: true });
          await member.run({
            autoCommitInterval: 500,
            eachMessage: async ({ message }) => ledger.deliver(message.key?.toString(), message.value!.toString()),
          });
        }
      },
      produce: async () => {
        for (const { codec, batch } of batches(ledger.records)) {
          const messages = batch.map(({ key, value }) => ({ key, value }));
          await acknowledged('a kafkajs batch', async () => {
            await producer.send({ topic, messages, acks: -1, compression: compressionTypes[codec] });
          });
          await ledger.acknowledge(batch);
        }
      },
      close: async () => {
        await Promise.allSettled([producer.disconnect(), ...members.map((member) => member.disconnect())]);
      },
    };
  }

  function withPlatformatic(ledger: Ledger): Flow {
    const { topic, group } = ledger;
    const base = {
      clientId: 'acceptance',
      bootstrapBrokers: [broker.bootstrap],
      retryDelay: 100,
      autocreateTopics: false,
    };
    const producer = new Producer({ ...base, retries: 2, serializers: stringSerializers });
    const members = [0, 1].map(
      () =>
        new Consumer({
          ...base,
          retries: true,
          groupId: group,
          deserializers: stringDeserializers,
          autocommit: 500,
          maxWaitTime: 100,
          sessionTimeout: 10_000,
          rebalanceTimeout: 10_000,
          heartbeatInterval: 500,
        }),
    );
    let closing = false;
    // A stream fails when its broker dies. Like an application, open a new one at the committed offsets.
    const read = async (member: (typeof members)[number]): Promise<void> => {
      const stream = await member.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest' });
      stream.on('data', ({ key, value }) => ledger.deliver(key, value));
      stream.once('error', () => {
        if (!closing) void acknowledged('a new stream', () => read(member)).catch(() => {});
      });
    };
    return {
      join: async () => void (await Promise.all(members.map(read))),
      produce: async () => {
        for (const { codec, batch } of batches(ledger.records)) {
          const messages = batch.map(({ key, value }) => ({ topic, key, value }));
          await acknowledged('a platformatic batch', async () => {
            const { unwritableNodes } = await producer.send({ messages, acks: ProduceAcks.ALL, compression: codec });
            if ((unwritableNodes?.length ?? 0) > 0) throw new Error('not written');
          });
          await ledger.acknowledge(batch);
        }
      },
      close: async () => {
        closing = true;
        await Promise.allSettled([producer.close(), ...members.map((member) => member.close(true))]);
      },
    };
  }

  function withKcat(ledger: Ledger): Flow {
    const { topic, group } = ledger;
    const address = ['-b', broker.bootstrap];
    // The commit interval stays at 5 s, because kcat applies that property to the topic, where it has no effect.
    const settings = ['-X', 'auto.offset.reset=earliest', '-X', 'fetch.wait.max.ms=100'];
    // With static membership, a restarted kcat replaces the dead one without waiting for its session timeout.
    const instance = (index: number) => ['-X', `group.instance.id=${group}-${index}`];
    const runBatches = 8;
    let closing = false;
    const stops = new Map<number, () => void>();
    // kcat exits when all brokers are down. Restart it as a service manager would, and the group resumes.
    const member = async (index: number): Promise<void> => {
      while (!closing) {
        await kcat([...address, '-G', group, ...settings, ...instance(index), '-u', '-f', '%k\t%s\n', topic], {
          msMax: 10 * deliverMsMax,
          onLine: (line) => {
            const tab = line.indexOf('\t');
            ledger.deliver(line.slice(0, tab), line.slice(tab + 1));
          },
          onStart: (child) => void stops.set(index, () => child.kill('SIGTERM')),
        });
        if (!closing) await sleep(100);
      }
    };
    let running: Promise<unknown> = Promise.resolve();
    return {
      join: async () => {
        running = Promise.all([0, 1].map(member));
      },
      produce: async () => {
        const cut = batches(ledger.records);
        for (const codec of codecs) {
          const ofCodec = cut.filter((one) => one.codec === codec).flatMap(({ batch }) => batch);
          const size = batchRecords * runBatches;
          for (let from = 0; from < ofCodec.length; from += size) {
            const run = ofCodec.slice(from, from + size);
            const input = run.map(({ key, value }) => `${key}\t${value}\n`).join('');
            // Exit code 0 means that all records were delivered. Any other code acknowledges none of them.
            await acknowledged('a kcat run', async () => {
              const { code, stderr } = await kcat(['-P', ...address, '-t', topic, '-K', '\t', '-z', codec], { input });
              if (code !== 0) throw new Error(stderr);
            });
            await ledger.acknowledge(run);
          }
        }
      },
      close: async () => {
        closing = true;
        for (const stop of stops.values()) stop();
        await running;
      },
    };
  }
});
