/**
 * Measures the cost of each strategy with one consumer, against SQLite with an fsync per commit or the user's servers.
 *
 * Rounds are interleaved, and every record is new. The loop is closed, as for any consumer of one partition.
 */

import { join } from 'node:path';
import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { measureRounds } from '@mqlab/bench/common/measure/rounds.ts';
import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import type { BarChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure, PriceRow } from '@mqlab/reports/run-data.ts';
import { Bench } from 'tinybench';
import { flightsOf } from '../../../kit/application/flights.ts';
import { EmbeddedDatabase } from '../../../kit/stores/embedded-database.ts';
import { EmbeddedRedis } from '../../../kit/stores/embedded-redis.ts';
import { uniqueStoreName } from '../../../kit/stores/open-stores.ts';
import { type DatabaseServer, inTransaction, type KeyValueServer } from '../../../kit/stores/store.ts';
import { CHECK_PROCESS_SET, SET_NX_FIRST, SET_NX_LEASE } from '../strategies/global-id.ts';
import { INSERT, LOOK_UP_THEN_INSERT, UPSERT } from '../strategies/primary-key.ts';
import { readOrder, type Stores, type Strategy } from '../strategies/strategy.ts';
import { OUTBOX_RELAY, UNIQUE } from '../strategies/unique-constraint.ts';

const MEASURED: readonly Strategy[] = [
  INSERT,
  LOOK_UP_THEN_INSERT,
  UPSERT,
  CHECK_PROCESS_SET,
  SET_NX_FIRST,
  SET_NX_LEASE,
  UNIQUE,
  OUTBOX_RELAY,
];

interface Subject {
  readonly strategy: Strategy;
  readonly stores: Stores;
  readonly rates: number[];
  readonly p99s: number[];
  readonly close: () => Promise<void>;
}

interface Price {
  readonly figures: Readonly<Record<string, Figure>>;
  readonly charts: Readonly<Record<string, BarChart>>;
  readonly price: readonly PriceRow[];
  /** The stores that were measured. */
  readonly stores: string;
}

export async function measurePrice(
  input: readonly InputRecord[],
  options: Readonly<Record<string, string>>,
  roundMs: number,
  rounds = 5,
): Promise<Price> {
  const folder = scratchDirectory('dedup');
  const subjects: Subject[] = [];
  let name = '';
  try {
    for (const strategy of MEASURED) {
      const { subject, storesName } = await openSubject(strategy, folder, options);
      subjects.push(subject);
      name = storesName;
    }
    const flights = flightsOf(
      Array.from({ length: 4096 }, (_, at) => ({ key: at % 8 })),
      input,
    ).map(readOrder);
    let next = 0;
    await measureRounds(
      subjects,
      { rounds, warmupRounds: 1 },
      async ({ strategy, stores, rates, p99s }, { isWarmup }) => {
        const handleNext = async (): Promise<void> => {
          const sequence = next++;
          await strategy.handle({ ...flights[sequence % flights.length]!, id: `v${sequence}`, sequence }, stores);
          await strategy.afterPoll?.(stores);
        };
        const bench = new Bench({ time: isWarmup ? roundMs / 4 : roundMs, iterations: 1, warmup: false, throws: true });
        const [task] = await bench.add(strategy.id, handleNext, { async: true }).run();
        const { result } = task!;
        if (result.state !== 'completed') throw new Error(`The measurement of ${strategy.id} is ${result.state}`);
        if (isWarmup) return;
        rates.push(1000 / result.latency.mean);
        p99s.push(result.latency.p99);
      },
    );
    return priceOf(subjects, name);
  } finally {
    for (const { close } of subjects) await close();
    removeScratch(folder);
  }
}

async function openSubject(
  strategy: Strategy,
  folder: string,
  options: Readonly<Record<string, string>>,
): Promise<{ subject: Subject; storesName: string }> {
  const clock = { monotonic: () => performance.now() };
  const { postgres, redis } = options;
  const own = uniqueStoreName();
  const database: DatabaseServer =
    postgres === undefined
      ? new EmbeddedDatabase(strategy.tables, join(folder, `${strategy.id}.db`))
      : await (await import('../../../kit/stores/postgres.ts')).openPostgres(postgres, own, strategy.tables);
  const keyValue: KeyValueServer =
    redis === undefined
      ? new EmbeddedRedis(clock, join(folder, `${strategy.id}.kv`))
      : await (await import('../../../kit/stores/redis.ts')).openRedis(redis, `${own}:`);
  const [session, commands] = await Promise.all([database.connect(), keyValue.connect()]);
  const stores: Stores = {
    database: {
      query: (sql, values) => session.query(sql, values),
      transaction: (body) => inTransaction(session, body),
    },
    redis: commands,
    sleep: () => Promise.reject(new Error('No other consumer holds a lease in this measurement')),
  };
  const subject: Subject = {
    strategy,
    stores,
    rates: [],
    p99s: [],
    close: async () => {
      session.disconnect();
      commands.disconnect();
      await database.close();
      await keyValue.close();
    },
  };
  const keyValueName = redis === undefined ? 'embedded key-value store in a file' : keyValue.name;
  return { subject, storesName: `${database.name}${postgres === undefined ? ' in a file' : ''}, ${keyValueName}` };
}

function priceOf(subjects: readonly Subject[], stores: string): Price {
  const figures: Record<string, Figure> = {};
  const source = `${stores}; one consumer, one record at a time, median of interleaved rounds`;
  for (const { strategy, rates, p99s } of subjects) {
    figures[`throughput.${strategy.id}`] = medianFigure(rates, 'records/s', source);
    figures[`p99.${strategy.id}`] = medianFigure(p99s, 'ms', source);
  }
  const bars = (metric: 'throughput' | 'p99', title: string, unit: string): BarChart => {
    const of = subjects.map(({ strategy }) => figures[`${metric}.${strategy.id}`]!);
    return {
      type: 'bar',
      horizontal: true,
      title,
      caption:
        'One record per transaction, with embedded stores. The whiskers span all rounds. If they overlap, the difference is within the noise.',
      source: `measured: ${source}`,
      x: { name: 'strategy', unit: '' },
      y: { name: metric === 'p99' ? 'p99 latency per record' : 'throughput', unit },
      categories: subjects.map(({ strategy }) => strategy.title),
      series: [
        {
          name: metric === 'p99' ? 'p99' : 'throughput',
          values: of.map(({ value }) => value),
          min: of.map(({ min }) => min!),
          max: of.map(({ max }) => max!),
        },
      ],
    };
  };
  const pair = (before: Strategy, after: Strategy, words: string): PriceRow[] => [
    { metric: `throughput: ${words}`, before: `throughput.${before.id}`, after: `throughput.${after.id}` },
    { metric: `p99 latency per record: ${words}`, before: `p99.${before.id}`, after: `p99.${after.id}` },
  ];
  return {
    figures,
    charts: {
      'price-throughput': bars('throughput', 'Throughput of one consumer with each strategy', 'records/s'),
      'price-p99': bars('p99', 'p99 latency with each strategy', 'ms'),
    },
    price: [
      ...pair(INSERT, UNIQUE, 'plain insert → unique id in the same transaction'),
      ...pair(LOOK_UP_THEN_INSERT, UPSERT, 'look up, then insert → one upsert'),
      ...pair(CHECK_PROCESS_SET, UNIQUE, 'GET, process, SET → unique id in the same transaction'),
      ...pair(UNIQUE, OUTBOX_RELAY, 'inbox → inbox, outbox and relay'),
    ],
    stores,
  };
}
