/**
 * One run: departures are sent without waiting while the link fails, and the log is then read.
 *
 * Invariant: the application sends each record once and in order. Only the client retries.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead, healAll } from '../../kit/application/finish-run.ts';
import { flightsOf } from '../../kit/application/flights.ts';
import { sendRecorded } from '../../kit/application/recorded-send.ts';
import { freshTopic, whenInSync } from '../../kit/application/send-flights.ts';
import type { ClientDriver, OutgoingRecord, ProducerDriver, ProducerSettings } from '../../kit/drivers/driver.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { AppProcess, Target } from '../../kit/targets/target.ts';
import { type Sender, withoutWaiting } from './app/senders.ts';
import { LinkFaults } from './link-faults.ts';
import type { ReorderPlan } from './plan.ts';

export const TOPIC = 'flights';
/** Plan records go to the first partition. A record to the second opens the connection. */
const PARTITIONS = 2;
const PRODUCER = 'p1';

export const BROKERS = 3;
/** Three brokers and a dedicated controller that gets no faults. Short sessions speed up failover. */
export const CLUSTER_SETTINGS: Readonly<Record<string, string>> = {
  'broker.session.timeout.ms': '1000',
  'broker.heartbeat.interval.ms': '250',
  'replica.fetch.wait.max.ms': '100',
  'replica.fetch.backoff.ms': '100',
  'auto.leader.rebalance.enable': 'false',
};
const CLUSTER_SHAPE = { replicas: BROKERS, configs: { 'min.insync.replicas': '2' } } as const;

/** The default before Kafka 4.0. With a linger, the same reordering affects larger batches. */
const LINGER_MS = 0;

/** The producer to use, and whether the application awaits each send. */
export interface SendWay {
  readonly open: (driver: ClientDriver, app: AppProcess) => Promise<ProducerDriver>;
  readonly sender: Sender;
}

/** Uses the client's defaults except for `settings`. */
export function clientWay(settings: ProducerSettings, sender = withoutWaiting): SendWay {
  return { open: (driver) => driver.producer({ lingerMs: LINGER_MS, ...settings }), sender };
}

export async function runReorder(plan: ReorderPlan, context: RunContext, way: SendWay): Promise<void> {
  const { target, recorder, client, input } = context;
  const admin = await target.app('operator').client('mqlab').admin();
  await freshTopic(admin, context, TOPIC, PARTITIONS, target.nodes.length > 1 ? CLUSTER_SHAPE : {});
  await whenWhole(target);
  const app = target.app(PRODUCER);
  const producer = await way.open(app.client(client), app);
  // Get the connection, metadata and producer id before the first fault.
  const recorded: Pick<ProducerDriver, 'send'> = {
    send: (record) => sendRecorded(producer, recorder, PRODUCER, record),
  };
  await recorded.send({ topic: TOPIC, partition: 1, key: null, value: 'hello' });
  const faults = new LinkFaults(plan.faults, { target, recorder, app: PRODUCER, topic: TOPIC });
  const records = async function* (): AsyncGenerator<OutgoingRecord> {
    for (const [at, { key, value }] of flightsOf(plan.records, input).entries()) {
      if (at > 0) await sleep(target.clock, plan.gapMs);
      faults.step();
      yield { topic: TOPIC, partition: 0, key, value };
    }
  };
  await way.sender(recorded, records());
  // Every fault ends, so every send completes.
  await faults.done();
  await healAll(target, recorder);
  await whenWhole(target);
  await producer.close();
  // Any client reads the same log. This one needs no group.
  await finalRead(target, recorder, [TOPIC], { client: 'mqlab' });
  await admin.close();
}

/** With several brokers, waits until every replica is in sync. */
async function whenWhole(target: Target): Promise<void> {
  if (target.nodes.length === 1) return;
  for (let partition = 0; partition < PARTITIONS; partition++) await whenInSync(target, TOPIC, partition);
}
