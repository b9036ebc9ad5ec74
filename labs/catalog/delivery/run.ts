/**
 * One run: a consumer processes records under faults. The mailbox, database or result topic is read at the end.
 *
 * The mailbox and the database outlive every consumer, and their final contents decide the verdict.
 */

import { finalRead } from '../../kit/application/finish-run.ts';
import { memberOf } from '../../kit/application/group-settings.ts';
import { linkConsumer, linkTransactional, openProducer } from '../../kit/application/linked-clients.ts';
import { type Life, Members } from '../../kit/application/members.ts';
import { freshTopic, sendFlights } from '../../kit/application/send-flights.ts';
import type { EffectData, SeenRecord } from '../../kit/history/history.ts';
import type { RunContext } from '../../kit/lab.ts';
import { type Application, GROUP, RESULTS, SOURCE } from './app/application.ts';
import { TABLES } from './app/database.ts';
import type { DeliveryPlan } from './plan.ts';
import { LinkedDatabase } from './stores.ts';
import type { EffectPlace, Way } from './ways.ts';

/** A short session timeout keeps runs short. */
export const SESSION_MS = { sim: 100, local: 500, external: 6000 } as const;
/** The time limit for draining. */
export const DRAIN_MS_MAX = 10_000;

export interface Circumstances {
  /** The source was written in transactions, so its offsets have gaps. */
  readonly inTransactions?: boolean;
  /** The time limit after the last fault. */
  readonly drainMsMax?: number;
}

export async function runDelivery(
  plan: DeliveryPlan,
  context: RunContext,
  way: Way,
  { inTransactions = false, drainMsMax = DRAIN_MS_MAX }: Circumstances = {},
): Promise<void> {
  const { target, recorder, client } = context;
  const mails = new Map<string, number>();
  const database = way.effect === 'database' ? new LinkedDatabase(TABLES) : null;
  const { admin, flights, end } = await sendFlights(plan.records, context, SOURCE, { inTransactions });
  const writes = way.effect === 'topic' || way.opens.includes('transactional');
  if (writes) await freshTopic(admin, context, RESULTS, 1);
  let transactions = 0;

  const main = async (life: Life): Promise<void> => {
    const driver = life.app.client(client);
    const opened = await driver.consumer({
      ...(database === null
        ? memberOf(GROUP, [SOURCE], SESSION_MS[target.kind])
        : { partitions: [{ topic: SOURCE, partition: 0 }], fromBeginning: true, autoCommit: false }),
      maxPollRecords: plan.pollRecords,
    });
    const consumer = linkConsumer(opened, life, { recorder, group: GROUP });
    const { name } = life;
    const application: Partial<Application> & Pick<Application, 'consumer' | 'mailbox'> = {
      consumer,
      mailbox: {
        send: async (record) => {
          await life.step();
          recorder.note(name, effectOf(record, opened.generation));
          mails.set(record.value, (mails.get(record.value) ?? 0) + 1);
        },
      },
      ...(way.opens.includes('producer') ? { producer: await openProducer(life, context, { idempotence: true }) } : {}),
      ...(way.opens.includes('transactional')
        ? {
            transactional: linkTransactional(
              await driver.transactional({ transactionalId: `${GROUP}-${name}`, lingerMs: 0 }),
              life,
              { recorder, group: GROUP, nextTransaction: () => `tx${transactions++}` },
            ),
          }
        : {}),
      ...(database === null ? {} : { database: database.connect(life, recorder) }),
    };
    await way.main(application as Application);
  };
  const members = new Members(context, {
    names: ['c1', 'c2'],
    faults: plan.faults,
    inFlightMs: plan.inFlightMs,
    main,
    slower: SESSION_MS[target.kind] / SESSION_MS.sim,
    // A second consumer starts when the first is paused.
    standbyOf: (name) => (name === 'c1' ? 'c2' : null),
    ended: (life) => database?.disconnect(life),
  });
  members.start('c1');
  const isDone = async (): Promise<boolean> => {
    if (database !== null) return database.position() >= end;
    const [committed] = await admin.committed(GROUP, SOURCE);
    return (committed?.offset ?? 0) >= end;
  };
  await members.finish(isDone, drainMsMax);
  await finalRead(target, recorder, writes ? [SOURCE, RESULTS] : [SOURCE], { client, committedOnly: true });
  const found = countsOf(way.effect, mails, database, context);
  recorder.note('kit', {
    type: 'effects-read',
    counts: flights.map(({ value }) => [value, found.get(value) ?? 0] as const),
  });
  database?.close();
  await admin.close();
}

function effectOf({ key, value, topic, partition }: SeenRecord, generation: number): EffectData {
  return { type: 'effect', key, value, generation, topic, partition };
}

/** The number of effects of each record, in the store that the pattern uses. */
function countsOf(
  effect: EffectPlace,
  mails: ReadonlyMap<string, number>,
  database: LinkedDatabase | null,
  { recorder }: RunContext,
): ReadonlyMap<string, number> {
  switch (effect) {
    case 'mailbox':
      return mails;
    case 'database':
      return database!.results();
    case 'topic': {
      const counts = new Map<string, number>();
      for (const { data } of recorder.operations) {
        if (data.type !== 'final-read' || data.topic !== RESULTS) continue;
        for (const { value } of data.records) counts.set(value, (counts.get(value) ?? 0) + 1);
      }
      return counts;
    }
  }
}
