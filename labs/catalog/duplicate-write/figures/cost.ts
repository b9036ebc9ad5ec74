/**
 * Measures the cost of idempotence with the mqlab client and acks=all on a real broker.
 *
 * Rounds are interleaved. Throughput uses full batches. Latency uses a low fixed rate and is measured from the intended
 * send time.
 */

import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { measureRounds, type Results } from '@mqlab/bench/common/measure/rounds.ts';
import { pairedRatios, percentile } from '@mqlab/core/support/statistics.ts';
import type { BarChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure, PriceRow } from '@mqlab/reports/run-data.ts';
import { QUICK_TRANSACTIONS } from '../../../kit/application/group-settings.ts';
import { untilDue } from '../../../kit/application/until-due.ts';
import type { ProducerDriver, SendAnswer } from '../../../kit/drivers/driver.ts';
import type { FigureContext } from '../../../kit/lab.ts';

const TOPIC = 'price';
const KINDS = ['plain', 'idempotent'] as const;
type Kind = (typeof KINDS)[number];
const TITLES: Readonly<Record<Kind, string>> = { plain: 'without idempotence', idempotent: 'with idempotence' };
const PAIRS = { quick: 5, full: 12 } as const;
const RATE_MS = { quick: 80, full: 1000 } as const;
const DUE_RECORDS = { quick: 150, full: 3000 } as const;
const DUE_GAP_MS = 0.5;
/** The number of records sent before awaiting them. */
const WAVE = 500;

interface Price {
  readonly figures: Record<string, Figure>;
  readonly charts: Record<string, BarChart>;
  readonly price: readonly PriceRow[];
}

export async function measurePrice(context: FigureContext): Promise<Price> {
  const { profile, input } = context;
  const target = await context.open('local', QUICK_TRANSACTIONS);
  try {
    const driver = target.app('price').client('mqlab');
    const admin = await driver.admin();
    await admin.createTopic(TOPIC, 1);
    const producers = {
      plain: await driver.producer({ acks: -1, idempotence: false }),
      idempotent: await driver.producer({ acks: -1, idempotence: true }),
    };
    let next = 0;
    const send = (producer: ProducerDriver): Promise<SendAnswer> =>
      producer.send({ topic: TOPIC, partition: 0, key: null, value: input[next++ % input.length]!.value });
    const rounds = PAIRS[profile];
    const rates = await measureRounds(KINDS, { rounds, warmupRounds: 1 }, (kind) =>
      rateOf(() => send(producers[kind]), RATE_MS[profile]),
    );
    const p99s = await measureRounds(KINDS, { rounds }, (kind) =>
      p99Of(() => send(producers[kind]), DUE_RECORDS[profile]),
    );
    for (const kind of KINDS) await producers[kind].close();
    await admin.close();
    return priceOf(rates, p99s);
  } finally {
    await target.close();
  }
}

function check(answers: readonly SendAnswer[]): void {
  for (const answer of answers) {
    if (answer.outcome !== 'ok') throw new Error(`A send failed although no fault was injected: ${answer.error}`);
  }
}

/** Returns records per second. */
async function rateOf(send: () => Promise<SendAnswer>, ms: number): Promise<number> {
  const began = performance.now();
  let records = 0;
  do {
    check(await Promise.all(Array.from({ length: WAVE }, send)));
    records += WAVE;
  } while (performance.now() - began < ms);
  return (records / (performance.now() - began)) * 1000;
}

/** The p99 latency from the intended send time. */
async function p99Of(send: () => Promise<SendAnswer>, records: number): Promise<number> {
  const took: number[] = [];
  const sent: Promise<void>[] = [];
  const began = performance.now();
  for (let at = 0; at < records; at++) {
    const dueMs = began + at * DUE_GAP_MS;
    await untilDue(dueMs);
    sent.push(
      send().then((answer) => {
        check([answer]);
        took.push(performance.now() - dueMs);
      }),
    );
  }
  await Promise.all(sent);
  return percentile(took, 99);
}

function priceOf(rates: Results<Kind, number>, p99s: Results<Kind, number>): Price {
  const figures: Record<string, Figure> = {};
  const source = 'mqlab client, acks=all, one partition, real processes, no fsync';
  for (const kind of KINDS) {
    for (const [metric, unit, samples, more] of [
      ['rate', 'records/s', rates.get(kind)!, `bursts of ${WAVE} records`],
      [
        'p99',
        'ms',
        p99s.get(kind)!,
        `one record every ${DUE_GAP_MS} ms, measured from the intended send time, linger.ms=5`,
      ],
    ] as const) {
      figures[`${metric}.${kind}`] = medianFigure(samples, unit, `${source}; ${more}`);
    }
  }
  const ratios = pairedRatios(rates.get('idempotent')!, rates.get('plain')!);
  figures['rate.ratio'] = {
    ...medianFigure(ratios, 'ratio', 'throughput with idempotence / throughput without, per round'),
    label: 'derived',
  };
  const bars = (metric: 'rate' | 'p99', title: string, name: string, unit: string): BarChart => ({
    type: 'bar',
    title,
    source: 'one broker process, the mqlab client, acks=all',
    x: { name: 'producer', unit: '' },
    y: { name, unit },
    categories: KINDS.map((kind) => TITLES[kind]),
    series: [
      {
        name,
        values: KINDS.map((kind) => figures[`${metric}.${kind}`]!.value),
        min: KINDS.map((kind) => figures[`${metric}.${kind}`]!.min!),
        max: KINDS.map((kind) => figures[`${metric}.${kind}`]!.max!),
      },
    ],
  });
  return {
    figures,
    charts: {
      'price-throughput': {
        ...bars('rate', 'Throughput with and without idempotence', 'throughput', 'records/s'),
        caption:
          'Both producers use acks=all. The whiskers span all rounds. If they overlap, the difference is within the noise.',
      },
      'price-p99': {
        ...bars('p99', 'Latency with and without idempotence', 'p99 latency', 'ms'),
        caption: 'Both producers use acks=all. A small difference between the bars is noise.',
      },
    },
    price: [
      { metric: 'throughput', before: 'rate.plain', after: 'rate.idempotent' },
      { metric: 'p99', before: 'p99.plain', after: 'p99.idempotent' },
    ],
  };
}
