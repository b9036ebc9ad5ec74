/**
 * One run: departures are sent to a topic with short retention while the consumer is down. It then restarts, and
 * traffic continues until it receives a record.
 *
 * Invariant: only the broker's retention deletes. The group commits before the first send, so its offset expires
 * instead of being absent. Retention is disabled before the final read, so skipped records are not deleted afterwards.
 */

import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '@mqlab/core/client/consumer/timestamps.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead, healAll } from '../../kit/application/finish-run.ts';
import { flightsOf } from '../../kit/application/flights.ts';
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { linkConsumer } from '../../kit/application/linked-clients.ts';
import { Exit, type Life, Members } from '../../kit/application/members.ts';
import { sendInOrder } from '../../kit/application/recorded-send.ts';
import type { OffsetReset } from '../../kit/drivers/driver.ts';
import type { RunContext } from '../../kit/lab.ts';
import { type Application, type Bounds, type Departure, GROUP, type SourceRow, TOPIC } from './app/application.ts';
import { CHECK_MS, type ExpiryPlan, RETENTION_BYTES, RETENTION_MS, type Retention } from './plan.ts';

const SESSION_MS = { sim: 100, local: 500, external: 6000 } as const;
export const BROKER_SETTINGS: Readonly<Record<string, string>> = {
  ...QUICK_GROUPS,
  'log.retention.check.interval.ms': String(CHECK_MS),
};

export interface Way {
  readonly main: (application: Application) => Promise<never>;
  /** Default: the client's default, which is `latest` in all of them. */
  readonly reset?: OffsetReset;
  /** Disables retention when the consumer returns, so skipped records do not count as expired. */
  readonly isKept?: boolean;
  /** The sampling interval of the log start offset. */
  readonly lookMs?: number;
  /** The effect is keyed by the departure's id, so a duplicate is rejected. */
  readonly isUnique?: boolean;
}

/** The interval of the ongoing traffic. */
const TRAFFIC_MS = 120;
/** Coarse, to keep the search fast. */
const LOOK_MS = 2 * CHECK_MS;
/** The supervisor's restart delay after an error. */
const RESTART_MS = 200;
const DEPARTURES_MAX = 60;
const DRAIN_MS_MAX = { sim: 4000, local: 20_000, external: 60_000 } as const;

/** Added to the outage on real clocks, so that it reliably exceeds retention. */
const SLACK_MS = { sim: 0, local: 300, external: 300 } as const;

const AT = { topic: TOPIC, partition: 0 } as const;

function topicConfigs(retention: Retention): Record<string, string> {
  const own: Record<string, string> =
    retention === 'ms'
      ? { 'retention.ms': String(RETENTION_MS) }
      : { 'retention.ms': '-1', 'retention.bytes': String(RETENTION_BYTES) };
  // One segment per departure, unless two are sent at once.
  return { 'segment.ms': '10', 'file.delete.delay.ms': '0', ...own };
}

export async function runExpiry(plan: ExpiryPlan, context: RunContext, way: Way): Promise<void> {
  const { target, recorder, client, input } = context;
  const { clock } = target;
  const kit = target.app('p1');
  const admin = new Admin(kit.ports, { 'bootstrap.servers': target.bootstrap });
  await admin.createTopics([{ name: TOPIC, partitions: 1, configs: topicConfigs(plan.retention) }]);
  await admin.alterConsumerGroupOffsets(GROUP, [{ ...AT, offset: 0 }]);
  recorder.note('kit', { type: 'commit', group: GROUP, ...AT, offset: 0 });
  const producer = await kit.client('mqlab').producer({ acks: -1, lingerMs: 0 });

  const rows: SourceRow[] = [];
  const saved = new Map<string, number>();
  let lastSavedAtMs = clock.now();
  let isOver = false;
  const flights = flightsOf(
    Array.from({ length: DEPARTURES_MAX }, (_, at) => ({ key: plan.departures[at]?.key ?? 0 })),
    input,
  );
  const sendNext = async (): Promise<void> => {
    const flight = flights[rows.length]!;
    const sentAtMs = clock.now();
    const ends = await sendInOrder(producer, recorder, 'p1', [{ ...AT, ...flight }]);
    rows.push({ ...flight, offset: ends.get(0)! - 1, sentAtMs });
  };

  const bounds = async (): Promise<Bounds> => {
    const [offsets, committed] = [await logBounds(admin), await admin.listConsumerGroupOffsets(GROUP, [AT])];
    return { ...offsets, committed: [...committed.values()][0]?.offset ?? 0 };
  };

  const main = async (life: Life): Promise<void> => {
    const sessionTimeoutMs = SESSION_MS[target.kind];
    const opened = await life.app.client(client).consumer({
      group: GROUP,
      topics: [TOPIC],
      autoCommit: false,
      maxPollRecords: 1,
      sessionTimeoutMs,
      heartbeatIntervalMs: Math.floor(sessionTimeoutMs / 4),
      ...(way.reset === undefined ? {} : { offsetReset: way.reset }),
    });
    const save = async ({ key, value }: Departure): Promise<void> => {
      await life.step();
      const isNew = way.isUnique !== true || !saved.has(value);
      if (isNew && plan.workMs > 0) await sleep(life.app.ports.clock, plan.workMs);
      await life.goOn();
      lastSavedAtMs = clock.now();
      const times = saved.get(value) ?? 0;
      if (way.isUnique === true && times > 0) {
        recorder.note(life.name, { type: 'store', text: 'it is there already', value });
        return;
      }
      saved.set(value, times + 1);
      recorder.note(life.name, { type: 'effect', key, value, generation: opened.generation, ...AT });
    };
    const read = async (found: readonly SourceRow[], text: string): Promise<readonly SourceRow[]> => {
      await life.step();
      recorder.note(life.name, { type: 'store', text: `${text}: ${found.length}` });
      return found;
    };
    try {
      await way.main({
        consumer: linkConsumer(opened, life, { recorder, group: GROUP }),
        ledger: {
          save,
          get lastSavedAtMs() {
            return lastSavedAtMs;
          },
        },
        source: {
          between: (from, to) => {
            life.isBusy = true;
            const found = rows.filter(({ offset }) => offset >= from && offset < to);
            return read(found, `rows of the source at ${from}…${to - 1}`);
          },
          since: (timeMs) =>
            read(
              rows.filter(({ sentAtMs }) => sentAtMs >= timeMs),
              'rows of the source since then',
            ),
        },
        bounds,
        alarm: (from, to) => recorder.note(life.name, { type: 'alarm', ...AT, from, to }),
      });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      // The error is unhandled, so the process exits.
      await opened.close();
      await sleep(life.app.ports.clock, RESTART_MS);
      throw new Exit(error.kind);
    }
  };
  const members = new Members(context, {
    names: ['c1'],
    faults: plan.faults,
    main,
    slower: SESSION_MS[target.kind] / SESSION_MS.sim,
  });

  const watch = async (): Promise<void> => {
    let known = 0;
    while (!isOver) {
      const { start } = await logBounds(admin);
      if (start > known) {
        const unread = rows.filter(({ offset, value }) => offset >= known && offset < start && !saved.has(value));
        recorder.note('kit', { type: 'expire', ...AT, logStartOffset: start });
        recorder.note('kit', { type: 'fault', kind: 'expire', detail: TOPIC, inFlight: unread.length > 0 });
        known = start;
      }
      await sleep(clock, way.lookMs ?? LOOK_MS);
    }
  };
  const produce = async (): Promise<void> => {
    for (const { gapMs } of plan.departures) {
      await sleep(clock, gapMs);
      await sendNext();
    }
  };
  const keepAll = (): Promise<void> => admin.incrementalAlterConfigs([{ type: 'topic', name: TOPIC, changes: KEEP }]);
  const watching = watch();
  const producing = produce();
  recorder.note('c1', { type: 'store', text: `out for ${plan.outageMs} ms` });
  await sleep(clock, plan.outageMs + SLACK_MS[target.kind]);
  if (way.isKept === true) await keepAll();
  members.start('c1');
  await producing;
  // Traffic continues until the consumer receives some, which shows that its position is settled.
  const first = rows.length;
  const hasSettled = (): boolean => rows.slice(first).some(({ value }) => saved.has(value));
  const deadline = clock.monotonic() + DRAIN_MS_MAX[target.kind];
  while (!hasSettled() && rows.length < flights.length && clock.monotonic() < deadline) {
    await sendNext();
    await sleep(clock, TRAFFIC_MS);
  }
  const end = rows.at(-1)!.offset + 1;
  const drained = await members.until(
    async () => (await bounds()).committed >= end,
    Math.max(0, deadline - clock.monotonic()),
  );
  await members.stopFaults();
  members.end();
  isOver = true;
  await watching;
  await healAll(target, recorder);
  await keepAll();
  if (drained) recorder.note('kit', { type: 'drained' });
  await finalRead(target, recorder, [TOPIC], { client });
  recorder.note('kit', {
    type: 'effects-read',
    counts: rows.map(({ value }) => [value, saved.get(value) ?? 0] as const),
  });
  await producer.close();
  await admin.close();
}

const KEEP = [
  { name: 'retention.ms', operation: 'set', value: '-1' },
  { name: 'retention.bytes', operation: 'set', value: '-1' },
] as const;

async function logBounds(admin: Admin): Promise<{ readonly start: number; readonly end: number }> {
  const at = async (timestamp: number): Promise<number> =>
    [...(await admin.listOffsets([{ ...AT, timestamp }])).values()][0]?.offset ?? 0;
  const start = await at(EARLIEST_TIMESTAMP);
  return { start, end: await at(LATEST_TIMESTAMP) };
}
