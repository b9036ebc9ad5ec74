/**
 * Measures the cost of transactions by size, against an idempotent producer with the same batches on a real broker.
 *
 * Rounds are interleaved. Throughput is that of one producer with sequential batches. Latency is measured at half that
 * rate, from the intended send time to the acknowledgement or commit.
 */

import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { measureRounds } from '@mqlab/bench/common/measure/rounds.ts';
import { median, percentile } from '@mqlab/core/support/statistics.ts';
import type { BarChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure, PriceRow } from '@mqlab/reports/run-data.ts';
import { QUICK_TRANSACTIONS } from '../../kit/application/group-settings.ts';
import { untilDue } from '../../kit/application/until-due.ts';
import type { ProducerDriver, TransactionalDriver } from '../../kit/drivers/driver.ts';
import { openDriver } from '../../kit/drivers/open-driver.ts';
import type { FigureContext } from '../../kit/lab.ts';

const SIZES = [1, 10, 100, 1000] as const;
const WAYS = ['plain', 'transaction'] as const;
type WayName = (typeof WAYS)[number];
const ROUNDS = { quick: 3, full: 9 } as const;
const ROUND_MS = { quick: 70, full: 500 } as const;
/** The load for the latency runs, as a share of the transactional throughput. */
const LOAD = 0.5;
const TOPIC = 'results';
const LATE_BATCHES_MAX = 2000;

interface Cell {
  readonly way: WayName;
  readonly size: number;
  readonly rates: number[];
  readonly p99s: number[];
}

interface Price {
  readonly figures: Record<string, Figure>;
  readonly charts: Record<string, BarChart>;
  readonly price: readonly PriceRow[];
}

export async function measurePrice(context: FigureContext): Promise<Price> {
  const { profile, input } = context;
  const target = await context.open('local', QUICK_TRANSACTIONS);
  try {
    const app = target.app('price');
    const driver = openDriver('mqlab', app.ports, target.bootstrap);
    const admin = await driver.admin();
    await admin.createTopic(TOPIC, 1);
    const plain = await driver.producer({ idempotence: true });
    const transactional = await driver.transactional({ transactionalId: 'price' });
    let next = 0;
    const value = (): string => input[next++ % input.length]!.value;
    const batchOf = { plain: () => plainBatch(plain, value), transaction: () => transaction(transactional, value) };
    const cells = SIZES.flatMap((size) => WAYS.map((way): Cell => ({ way, size, rates: [], p99s: [] })));
    const roundMs = ROUND_MS[profile];
    const rounds = ROUNDS[profile];
    await measureRounds(cells, { rounds, warmupRounds: 1 }, async ({ way, size, rates }, { isWarmup }) => {
      const rate = await rateOf(batchOf[way](), size, isWarmup ? roundMs / 4 : roundMs);
      if (!isWarmup) rates.push(rate);
    });
    await measureRounds(cells, { rounds }, async ({ way, size, p99s }) => {
      const load = LOAD * median(cellOf(cells, 'transaction', size).rates);
      p99s.push(await p99At(batchOf[way](), size, load, roundMs));
    });
    await plain.close();
    await transactional.close();
    await admin.close();
    return priceOf(cells);
  } finally {
    await target.close();
  }
}

type Batch = (size: number) => Promise<void>;

function plainBatch(producer: ProducerDriver, value: () => string): Batch {
  return async (size) => {
    const sends = Array.from({ length: size }, () =>
      producer.send({ topic: TOPIC, partition: 0, key: null, value: value() }),
    );
    await producer.flush();
    check(await Promise.all(sends));
  };
}

function transaction(producer: TransactionalDriver, value: () => string): Batch {
  return async (size) => {
    check([await producer.begin()]);
    const sends = Array.from({ length: size }, () =>
      producer.send({ topic: TOPIC, partition: 0, key: null, value: value() }),
    );
    // The commit flushes the sends, so they are not awaited one by one.
    check([await producer.commit(), ...(await Promise.all(sends))]);
  };
}

function check(answers: readonly { readonly outcome: string; readonly error?: string }[]): void {
  const bad = answers.find(({ outcome }) => outcome !== 'ok');
  if (bad !== undefined) throw new Error(`A send failed although no fault was injected: ${bad.error}`);
}

/** Returns records per second with sequential batches. */
async function rateOf(batch: Batch, size: number, ms: number): Promise<number> {
  const began = performance.now();
  let records = 0;
  do {
    await batch(size);
    records += size;
  } while (performance.now() - began < ms);
  return (records / (performance.now() - began)) * 1000;
}

/**
 * Records are scheduled at a fixed rate. A batch is sent when its last record is due and the previous batch is done.
 */
async function p99At(batch: Batch, size: number, recordsPerS: number, ms: number): Promise<number> {
  const gapMs = 1000 / recordsPerS;
  const batches = Math.min(LATE_BATCHES_MAX, Math.max(3, Math.round(ms / (gapMs * size))));
  const began = performance.now() + gapMs * size;
  const took: number[] = [];
  for (let at = 0; at < batches; at++) {
    const dueMs = began + at * gapMs * size;
    await untilDue(dueMs);
    await batch(size);
    const done = performance.now();
    for (let record = 0; record < size; record++) took.push(done - (dueMs - (size - 1 - record) * gapMs));
  }
  return percentile(took, 99);
}

function cellOf(cells: readonly Cell[], way: WayName, size: number): Cell {
  return cells.find((cell) => cell.way === way && cell.size === size)!;
}

function priceOf(cells: readonly Cell[]): Price {
  const figures: Record<string, Figure> = {};
  for (const { way, size, rates, p99s } of cells) {
    const source = `mqlab client, one producer, ${size} records to one partition at a time, real processes, no fsync`;
    figures[`rate.${way}.${size}`] = medianFigure(rates, 'records/s', source);
    figures[`p99.${way}.${size}`] = medianFigure(
      p99s,
      'ms',
      `${source}; measured from the intended send time, at half the maximum rate for this transaction size`,
    );
  }
  for (const size of SIZES) {
    figures[`ratio.${size}`] = {
      value: figures[`rate.transaction.${size}`]!.value / figures[`rate.plain.${size}`]!.value,
      unit: 'ratio',
      label: 'derived',
      source: 'throughput with transactions relative to without',
    };
  }
  const bars = (metric: 'rate' | 'p99', title: string, unit: string): BarChart => ({
    type: 'bar',
    title,
    source: 'one broker process and the mqlab client',
    x: { name: 'records per batch', unit: '' },
    y: { name: metric === 'rate' ? 'throughput' : 'p99 latency', unit, scale: 'log' },
    categories: SIZES.map(String),
    series: WAYS.map((way) => ({
      name: way === 'plain' ? 'idempotent producer' : 'one transaction per batch',
      values: SIZES.map((size) => figures[`${metric}.${way}.${size}`]!.value),
      min: SIZES.map((size) => figures[`${metric}.${way}.${size}`]!.min!),
      max: SIZES.map((size) => figures[`${metric}.${way}.${size}`]!.max!),
    })),
  });
  return {
    figures,
    charts: {
      'price-throughput': {
        ...bars('rate', 'Throughput by transaction size', 'records/s'),
        caption: 'The scale is logarithmic. Larger transactions spread the fixed cost of a commit over more records.',
      },
      'price-p99': {
        ...bars('p99', 'Latency by transaction size', 'ms'),
        caption: 'Latency is measured from each record’s scheduled time, at half the maximum throughput.',
      },
    },
    price: SIZES.flatMap((size) => [
      {
        metric: `throughput, ${size} per transaction`,
        before: `rate.plain.${size}`,
        after: `rate.transaction.${size}`,
      },
      { metric: `p99, ${size} per transaction`, before: `p99.plain.${size}`, after: `p99.transaction.${size}` },
    ]),
  };
}
