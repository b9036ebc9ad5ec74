/**
 * One run: a relay sends an outbox under faults. The stored batches and the records are read at the end.
 *
 * The outbox outlives every process. As in C31, a broker is killed after the ISR has the record and before the response
 * arrives.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import { leaderAfter, waitUntil } from '../../kit/application/failover.ts';
import { finalRead } from '../../kit/application/finish-run.ts';
import { flightsOf } from '../../kit/application/flights.ts';
import { linkTransactional } from '../../kit/application/linked-clients.ts';
import { Exit, type Life, Members } from '../../kit/application/members.ts';
import { sendRecorded } from '../../kit/application/recorded-send.ts';
import { freshTopic, whenInSync } from '../../kit/application/send-flights.ts';
import type { ConsumerDriver, OutgoingRecord, ProducerDriver, TransactionalDriver } from '../../kit/drivers/driver.ts';
import type { Fault } from '../../kit/faults/plan.ts';
import type { RunContext } from '../../kit/lab.ts';
import { leaderOf } from '../../kit/targets/target.ts';
import { type Application, type Outbox, POSITION, TOPIC } from './app/application.ts';
import { IN_OUTBOX, KEEPS } from './checks.ts';
import { BROKER, brokerName, SHAPE } from './cluster.ts';
import { type DuplicatePlan, PROCESS } from './plan.ts';
import { RawLog, type StoredBatch } from './raw-log.ts';
import type { Way } from './ways.ts';

/** The application's own timeout, which is shorter than a client's retry. */
export const PATIENCE_MS = { sim: 50, local: 60, external: 60 } as const;
export const DRAIN_MS_MAX = 20_000;
/** The plan's durations are this many times longer on real processes. */
const SLOWER = { sim: 1, local: 2, external: 4 } as const;
const WAIT_MS = { sim: [5000, 5000], local: [6000, 6000], external: [20_000, 20_000] } as const;
/** The same for a cluster, which needs time for an election. */
const CLUSTER_WAIT_MS = { sim: [20_000, 20_000], local: [30_000, 30_000], external: [90_000, 60_000] } as const;
const LOOKS_MAX = 40;
const LOOK_MS = 1;
/** The maximum number of checks that the followers have the record. */
const CLUSTER_LOOKS_MAX = 2000;
const READ_MS = 50;
const STANDBY = 'p2';
export const IS_BACK = 'is back';
export const LEADS = 'leads from here';
const FENCED: ReadonlySet<string> = new Set(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH']);

export const GOALS = {
  unheard: 'stored, and its answer never heard',
  fenced: 'an older producer of the id was refused',
  both: 'two processes sent at once',
  replaced: 'another leader answered while the old one was away',
} as const;

export async function runDuplicate(plan: DuplicatePlan, context: RunContext, way: Way): Promise<void> {
  await new DuplicateRun(plan, context, way).play();
}

class DuplicateRun {
  readonly #plan: DuplicatePlan;
  readonly #context: RunContext;
  readonly #way: Way;
  readonly #records: readonly OutgoingRecord[];
  readonly #marked = new Set<OutgoingRecord>();
  readonly #log: RawLog;
  #isFinished = false;
  #transactions = 0;

  constructor(plan: DuplicatePlan, context: RunContext, way: Way) {
    this.#plan = plan;
    this.#context = context;
    this.#way = way;
    this.#records = flightsOf(plan.records, context.input).map(({ key, value }) =>
      way.namesPartition ? { topic: TOPIC, partition: 0, key, value } : { topic: TOPIC, key: null, value },
    );
    const { target } = context;
    this.#log = new RawLog(target.app('reader').ports, target.bootstrap, TOPIC, way.partitions);
  }

  async play(): Promise<void> {
    const { target, recorder } = this.#context;
    const admin = await target.app('admin').client('mqlab').admin();
    await freshTopic(admin, this.#context, TOPIC, this.#way.partitions, this.#isCluster ? SHAPE : {});
    await admin.close();
    await this.#whenWhole();
    const members = new Members(this.#context, {
      names: [PROCESS, STANDBY],
      faults: this.#plan.faults,
      inFlightMs: this.#plan.inFlightMs,
      slower: SLOWER[target.kind],
      standbyOf: (name) => (name === PROCESS ? STANDBY : null),
      main: (life) => this.#live(life),
      holds: (life, { kind }) =>
        kind === 'drop-response' || kind === 'kill-broker' ? this.#isSending(life) : life.isBusy,
      on: {
        'drop-response': (life) => this.#dropAnswer(life),
        'kill-broker': (life, fault) => this.#killBroker(life, fault),
      },
    });
    members.start(PROCESS);
    const [quietMs, drainMs] = (this.#isCluster ? CLUSTER_WAIT_MS : WAIT_MS)[target.kind];
    await members.finish(() => this.#isFinished, quietMs, drainMs);
    this.#noteBoth();
    await this.#whenWhole();
    const keeper = this.#isCluster ? brokerName(target, await leaderOf(target, TOPIC, 0)) : BROKER;
    const isReal = this.#context.target.kind !== 'sim';
    for (const batch of await this.#log.batches(isReal)) this.#noteStored(batch, keeper);
    // The reader is not under test.
    await finalRead(target, recorder, [TOPIC], { client: 'mqlab', ...this.#isolation });
    for (const { value } of this.#records)
      recorder.note('kit', { type: 'store', text: `${shortOf(value)} ${IN_OUTBOX}`, value });
    this.#log.close();
  }

  get #isolation(): { readonly committedOnly?: boolean } {
    return this.#way.isTransactional ? { committedOnly: true } : {};
  }

  get #isCluster(): boolean {
    return this.#context.target.nodes.length > 1;
  }

  /** Waits for a full ISR in a cluster. */
  async #whenWhole(): Promise<void> {
    if (this.#isCluster) await whenInSync(this.#context.target, TOPIC, 0);
  }

  #reach(goal: string): void {
    this.#context.recorder.reach(goal);
  }

  #isSending({ name }: Life): boolean {
    return this.#context.recorder.inFlight(({ process, data }) => process === name && data.type === 'send');
  }

  /** Runs the application with wrapped clients. */
  async #live(life: Life): Promise<void> {
    life.isBusy = true;
    const { recorder, client, target } = this.#context;
    const { clock } = life.app.ports;
    const driver = life.app.client(client);
    let producer: ProducerDriver | undefined;
    let transactional: TransactionalDriver | undefined;
    let group: ConsumerDriver | undefined;
    if (this.#way.isTransactional) {
      const opened = await driver.transactional({ transactionalId: 'relay', lingerMs: 0 }).catch((error: Error) => {
        throw new Exit(error.message);
      });
      const nextTransaction = (): string => `tx${this.#transactions++}`;
      transactional = linkTransactional(opened, life, { recorder, group: POSITION, nextTransaction });
      group = await driver.consumer({ group: POSITION, topics: [TOPIC], autoCommit: false });
    } else {
      producer = this.#linkProducer(await driver.producer(this.#way.settings(client)), life);
    }
    const application: Omit<Application, 'producer' | 'transactional' | 'group'> = {
      outbox: this.#outboxOf(life),
      inTime: async (answer) => {
        const timeout = sleep(clock, PATIENCE_MS[target.kind]).then(() => null);
        return (await Promise.race([answer, timeout]))?.outcome === 'ok';
      },
      lastWritten: () => this.#lastWritten(life),
      storedPosition: async () => {
        await life.step();
        const admin = await driver.admin();
        const [stored] = await admin.committed(POSITION, TOPIC);
        await admin.close();
        return Math.max(0, stored?.offset ?? 0);
      },
    };
    try {
      await this.#way.main({ ...application, producer, transactional, group } as Application);
      // Requests that are still in flight belong to this run.
      await producer?.flush();
      this.#isFinished = true;
    } catch (error) {
      // Another instance has fenced this one, so it is not restarted.
      if (!(error instanceof Exit) || !FENCED.has(error.message)) throw error;
      this.#reach(GOALS.fenced);
    }
    life.isBusy = false;
  }

  /** Like the kit's wrapper, but on real processes the fault fires without a timer, before the response can arrive. */
  #linkProducer(producer: ProducerDriver, life: Life): ProducerDriver {
    const { recorder, target } = this.#context;
    const inFlightMs = target.kind === 'sim' ? this.#plan.inFlightMs : 0;
    return {
      send: async (record) => {
        await life.step();
        const answer = sendRecorded(producer, recorder, life.name, record);
        // Nothing awaits it if a fault fires here.
        answer.catch(() => {});
        if (inFlightMs > 0) await sleep(target.clock, inFlightMs);
        await life.step();
        return answer;
      },
      flush: () => producer.flush(),
      close: () => producer.close(),
    };
  }

  #outboxOf(life: Life): Outbox {
    const { recorder } = this.#context;
    return {
      all: this.#records,
      unmarked: () => this.#records.filter((record) => !this.#marked.has(record)),
      mark: async (record) => {
        await life.step();
        this.#marked.add(record);
        recorder.note(life.name, {
          type: 'store',
          text: `marks ${shortOf(record.value)} as sent`,
          value: record.value,
        });
      },
    };
  }

  async #lastWritten(life: Life): Promise<string | null> {
    const { recorder, client } = this.#context;
    await life.step();
    const driver = life.app.client(client);
    const admin = await driver.admin();
    const [log] = await admin.offsets(TOPIC);
    await admin.close();
    let last: string | null = null;
    if (log !== undefined && log.end > log.start) {
      const partitions = [{ topic: TOPIC, partition: 0 }];
      const consumer = await driver.consumer({ partitions, fromBeginning: true, autoCommit: false });
      await consumer.seek({ topic: TOPIC, partition: 0, offset: log.end - 1 });
      while (last === null) last = (await consumer.poll(READ_MS)).at(0)?.value ?? null;
      await consumer.close();
    }
    const text = last === null ? 'reads back: nothing' : `reads back: ${shortOf(last)} is the last`;
    recorder.note(life.name, { type: 'store', text, ...(last === null ? {} : { value: last }) });
    await life.step();
    return last;
  }

  /** Drops the pending response, and records the goal if the log already has the record. */
  async #dropAnswer(life: Life): Promise<void> {
    const isSending = this.#isSending(life);
    this.#context.target.dropNextResponse(life.name);
    if (isSending) await this.#awaitUnheard(life);
  }

  /** Kills the broker between replication and the response. */
  async #killBroker(life: Life, { durationMs = 1 }: Fault): Promise<void> {
    const { target, recorder } = this.#context;
    if (this.#isCluster) return this.#killLeader(life);
    if (this.#isSending(life)) {
      target.dropNextResponse(life.name);
      await this.#awaitUnheard(life);
    }
    await target.killBroker();
    recorder.note(BROKER, { type: 'crash' });
    await sleep(target.clock, durationMs);
    await target.startBroker();
    recorder.note(BROKER, { type: 'store', text: IS_BACK });
  }

  /** The same for the leader of a cluster. Its responses are blocked until it is dead. */
  async #killLeader(life: Life): Promise<void> {
    const { target, recorder } = this.#context;
    const leader = await leaderOf(target, TOPIC, 0);
    if (leader === null) return;
    const isSending = this.#isSending(life);
    if (isSending) {
      target.cutLink(life.name, 'to-app', leader);
      await this.#awaitUnheard(life, CLUSTER_LOOKS_MAX);
    }
    await target.killBroker(leader);
    recorder.note(brokerName(target, leader), { type: 'crash' });
    target.breakLink(life.name);
    target.healLink(life.name, leader);
    const next = await leaderAfter(target, TOPIC, 0, leader);
    if (next !== null) {
      recorder.note(brokerName(target, next), { type: 'store', text: LEADS });
      const isWaiting = this.#isSending(life);
      if ((await waitUntil(target, () => !this.#isSending(life))) && isWaiting) this.#reach(GOALS.replaced);
    }
    await target.startBroker(leader);
    recorder.note(brokerName(target, leader), { type: 'store', text: IS_BACK });
  }

  async #awaitUnheard(life: Life, looksMax = LOOKS_MAX): Promise<void> {
    const { target, recorder } = this.#context;
    for (let look = 0; look < looksMax && this.#isSending(life); look++) {
      const stored = await this.#log.replicated();
      const heard = recorder.operations.filter(({ phase, data }) => phase === 'ok' && data.type === 'send').length;
      if (stored > heard && this.#isSending(life)) return this.#reach(GOALS.unheard);
      await sleep(target.clock, LOOK_MS);
    }
  }

  /** Records whether both processes have sent. */
  #noteBoth(): void {
    const { operations } = this.#context.recorder;
    const senders = new Set(operations.flatMap(({ data, process }) => (data.type === 'send' ? [process] : [])));
    if (senders.size > 1) this.#reach(GOALS.both);
  }

  #noteStored(batch: StoredBatch, keeper: string): void {
    const { partition, offset, values, end } = batch;
    const what = end ?? values.map(shortOf).join(' ');
    const text = `${KEEPS} ${partition}@${offset}: ${what}, ${headerText(batch)}`;
    const [value] = values;
    this.#context.recorder.note(keeper, { type: 'store', text, ...(value === undefined ? {} : { value }) });
  }
}

/** Returns `v0` for `v0 JFK→LAX 2475 mi`. */
export function shortOf(value: string): string {
  return value.split(' ', 1)[0]!;
}

/** The producer fields of a batch header. */
function headerText({ producerId, epoch, sequence }: StoredBatch): string {
  if (producerId < 0) return 'no id';
  return `id ${producerId}, epoch ${epoch}${sequence < 0 ? '' : `, seq ${sequence}`}`;
}
