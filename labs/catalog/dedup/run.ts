/**
 * One run: a consumer writes the effects of records to a store under faults, and a second one starts if it pauses. The
 * stores and the topic are read at the end.
 *
 * The broker causes every redelivery, after a restart or a rebalance. The stores outlive every consumer.
 */

import { finalRead } from '../../kit/application/finish-run.ts';
import { flightsOf } from '../../kit/application/flights.ts';
import { memberOf } from '../../kit/application/group-settings.ts';
import { type Life, Members } from '../../kit/application/members.ts';
import { withRecordedAssignments } from '../../kit/application/recorded-clients.ts';
import { sendInOrder } from '../../kit/application/recorded-send.ts';
import type { Fault } from '../../kit/faults/plan.ts';
import type { RunContext } from '../../kit/lab.ts';
import { openStores } from '../../kit/stores/open-stores.ts';
import { consume } from './application.ts';
import { Connections } from './connections.ts';
import { type InHand, linkConsumer, linkStores } from './links.ts';
import type { DedupPlan } from './plan.ts';
import { momentOf, noProgress } from './progress.ts';
import { type Order, readOrder, type Strategy } from './strategies/strategy.ts';

const TOPIC = 'flights';
const GROUP = 'departures';

/** A short session timeout keeps runs short. */
export const SESSION_MS = { sim: 100, local: 500, external: 6000 } as const;
/** The time limit for draining. */
export const DRAIN_MS_MAX = 20_000;
const LOOK_MS = 10;
const CONSUMERS = ['c1', 'c2'] as const;

export interface RunSettings {
  readonly strategy: Strategy;
  /** The strategy writes an id in addition to the effect. */
  readonly usesId: boolean;
}

export async function runDedup(plan: DedupPlan, settings: RunSettings, context: RunContext): Promise<void> {
  const stores = await openStores(context.target.kind, context.target.clock, settings.strategy.tables, context.options);
  const connections = new Connections(stores);
  try {
    await runWith(connections, plan, settings, context);
  } finally {
    await connections.end();
  }
}

async function runWith(
  connections: Connections,
  plan: DedupPlan,
  { strategy, usesId }: RunSettings,
  context: RunContext,
): Promise<void> {
  const { target, recorder, client } = context;
  const sessionTimeoutMs = SESSION_MS[target.kind];
  const flights = flightsOf(plan.records, context.input);
  const driver = target.app('p1').client(client);
  const admin = await driver.admin();
  await admin.createTopic(TOPIC, 1);
  const producer = await driver.producer({ acks: -1 });
  let logEnd = 0;
  let sending = 0;
  const send = async (flight: (typeof flights)[number]): Promise<void> => {
    sending++;
    await sendInOrder(producer, recorder, 'p1', [{ topic: TOPIC, ...flight }]);
    sending--;
    logEnd++;
  };
  for (const flight of flights) await send(flight);

  /** By consumer, across all its incarnations. */
  const inHand = new Map(CONSUMERS.map((name): [string, InHand] => [name, { flights: [], progress: noProgress() }]));
  const delivered = new Set<string>();
  let committed = 0;
  const onPolled = (life: Life, records: readonly Order[]): void => {
    const others = members.lives.filter(({ name }) => name !== life.name);
    for (const { id } of records) {
      if (delivered.has(id)) recorder.reach('redelivered');
      delivered.add(id);
      if (others.some(({ name }) => inHand.get(name)!.flights.some((flight) => flight.id === id)))
        recorder.reach('two at once');
    }
  };
  const noteMoment = (life: Life, { kind }: Fault): void => {
    const moment = momentOf(inHand.get(life.name)!.progress, usesId);
    recorder.reach(`${kind === 'crash-app' ? 'crash' : 'pause'}: ${moment}`);
  };

  const main = async (life: Life): Promise<void> => {
    const own = inHand.get(life.name)!;
    const { database, redis } = await connections.open(life);
    const member = { ...memberOf(GROUP, [TOPIC], sessionTimeoutMs), maxPollRecords: plan.pollRecords };
    const watch = { recorder, process: life.name };
    const consumer = await life.app.client(client).consumer(withRecordedAssignments(member, watch));
    const link = {
      life,
      inHand: own,
      recorder,
      clock: target.clock,
      storeMs: plan.storeMs,
      recordOf: (id: string) => flights[Number(id.slice(1))]?.value ?? id,
      generation: () => consumer.generation,
    };
    const linked = linkConsumer(consumer, {
      ...link,
      group: GROUP,
      polled: (records) => onPolled(life, records),
      committed: (offset) => {
        committed = Math.max(committed, offset);
      },
    });
    const followed: Strategy = {
      ...strategy,
      handle: (flight, its) => {
        own.current = flight;
        own.progress = noProgress();
        return strategy.handle(flight, its);
      },
      afterPoll: async (its) => {
        life.isBusy = true;
        await strategy.afterPoll?.(its);
        life.rounds++;
      },
    };
    await consume(linked, followed, linkStores(database, redis, link));
  };

  const members = new Members(context, {
    names: CONSUMERS,
    faults: plan.faults,
    main,
    // The plan's durations are sized for the simulator's session timeout.
    slower: sessionTimeoutMs / SESSION_MS.sim,
    lookMs: LOOK_MS,
    standbyOf: (name) => (name === 'c1' ? 'c2' : 'c1'),
    holds: ({ name }) => inHand.get(name)!.flights.length > 0,
    on: {
      'crash-app': noteMoment,
      'pause-app': noteMoment,
      // The producing application sends the same record again.
      redeliver: ({ name }) => {
        const id = inHand.get(name)!.flights[0]?.id;
        const flight = flights.find((one) => readOrder(one).id === id);
        if (flight !== undefined) void send(flight);
      },
    },
    ended: (life, how) => {
      connections.close(life);
      if (how === 'crashed') inHand.get(life.name)!.flights = [];
    },
  });
  members.start('c1');
  const isDone = (): boolean => sending === 0 && committed >= logEnd && members.lives.every(({ rounds }) => rounds > 0);
  await members.finish(isDone, DRAIN_MS_MAX);

  recorder.note('kit', await connections.readEffects(strategy, flights.map(readOrder)));
  await finalRead(target, recorder, [TOPIC], { client });
  await admin.close();
}
