/**
 * Converts the throughput of a load test into the costs that the model needs. A load test is the substitute where
 * Apache Kafka's CPU time cannot be read: on an external cluster, or on the mqlab broker if Java is missing.
 */

import { formatNumber } from '@mqlab/reports/format.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { RECORDED_CONSTANTS } from '../measurement/kafka/recorded.ts';
import { COMPRESSIONS, type Constant, type Constants } from '../model/constants.ts';
import { type Figures, isDisturbed } from './figures.ts';
import type { CapacityInputs } from './inputs.ts';
import { line, type PlanLine, type PlanSection } from './plan-line.ts';
import { measuredSizes, writeRecordsPerSecond } from './write-model.ts';

/** The share of the maximum that is assumed to be sustainable if no open-loop rate was sustained. */
const SUSTAINED_SHARE_UNKNOWN = 0.25;

export function hasThroughput(figures: Readonly<Figures>): boolean {
  return measuredSizes(figures).length > 0;
}

/** Returns the maximum at this record size, times the share that was sustained at the nearest measured size. */
function sustainedRate(figures: Readonly<Figures>, recordBytes: number): number {
  const distance = (bytes: number): number => Math.abs(Math.log(bytes / recordBytes));
  const tag = Object.entries(figures)
    .filter(([name]) => name.startsWith('record-bytes-'))
    .sort(([, a], [, b]) => distance(a.value) - distance(b.value))
    .map(([name]) => name.slice('record-bytes-'.length))
    .find((each) => figures[`knee-${each}`] !== undefined);
  const share =
    tag === undefined
      ? SUSTAINED_SHARE_UNKNOWN
      : Math.min(1, figures[`knee-${tag}`]!.value / figures[`max-${tag}`]!.value);
  return writeRecordsPerSecond(measuredSizes(figures), recordBytes).value * recordBytes * share;
}

/**
 * A load test measures neither replication, TLS nor the CPU cost of compression. A follower counts as one produce and
 * one fetch, and the recorded surcharges are added.
 *
 * @param cores The cores of a planned broker.
 * @throws Error if `figures` has no produce throughput.
 */
export function constantsOfLoadTest(
  figures: Readonly<Figures>,
  inputs: CapacityInputs,
  cores: number,
): Omit<Constants, 'machine' | 'at' | 'command'> {
  const isExternal = figures.cores === undefined;
  const recorded = RECORDED_CONSTANTS;
  const exactly = (value: number): Constant => {
    const median = Number(value.toPrecision(4));
    return { median, min: median, max: median };
  };
  // The throughput of an external broker is that of all its cores.
  const costAt = (bytesPerSecond: number): number => ((isExternal ? cores : 1) * 1e9) / bytesPerSecond;
  const produce = costAt(sustainedRate(figures, inputs.recordBytes));
  const fetch = figures['fetch-1'] === undefined ? recorded.plaintext.fetch.median : costAt(figures['fetch-1'].value);
  const plus = (base: number, more: Constant, less: Constant) => exactly(base + Math.max(0, more.median - less.median));
  const { tls, plaintext, codecs } = recorded;
  const codecOf = (name: keyof typeof codecs) => {
    const ratio = name === 'none' ? undefined : figures[`disk-factor-${name}`];
    const diskRatio = ratio === undefined ? codecs[name].diskRatio : exactly(ratio.value);
    return [name, { produce: plus(produce, codecs[name].produce, codecs.none.produce), diskRatio }];
  };
  return {
    system: isExternal ? 'an external cluster' : 'the mqlab broker',
    method:
      'Derived from the throughput in the capacity lab. A follower counts as one produce and one fetch. ' +
      `The surcharges for TLS and compression are those recorded for ${recorded.system}.`,
    payload: figures[`disk-factor-${inputs.compression}`] === undefined ? recorded.payload : 'the measured records',
    recordBytes: recorded.recordBytes,
    backgroundLoad: figures['others-per-core']?.value ?? 0,
    plaintext: { produce: exactly(produce), replication: exactly(produce + fetch), fetch: exactly(fetch) },
    tls: {
      produce: plus(produce, tls.produce, plaintext.produce),
      replication: plus(produce + fetch, tls.replication, plaintext.replication),
      fetch: plus(fetch, tls.fetch, plaintext.fetch),
    },
    codecs: Object.fromEntries(COMPRESSIONS.map(codecOf)),
  };
}

/** Adds the lines that describe the load test itself. No result depends on them, but `--json` has always had them. */
export function withLoadTestLines(sections: readonly PlanSection[], figures: Readonly<Figures>): PlanSection[] {
  const ceiling = Object.entries(figures).find(([name]) => /^ceiling-\d/.test(name))?.[1];
  const added: Readonly<Record<string, PlanLine>> = {
    knee: line('generator-ceiling', 'load generator limit', ceiling ?? null),
    heap: line('own-process', 'peak RSS of the mqlab brokers', figures['rss-peak'] ?? null),
  };
  return sections.map((section) => ({
    ...section,
    lines: [...section.lines, ...section.lines.flatMap(({ name }) => added[name] ?? [])],
  }));
}

/** Returns warnings about measurements that are implausible or were disturbed. */
export function disturbanceNotes(figures: Readonly<Figures>, usesFallback: boolean): Bilingual[] {
  const found: Bilingual[] = [];
  const again = en`Measure again on an idle machine.`.zh`请在空闲的机器上重测。`;
  if (isDisturbed(figures)) {
    const share = formatNumber(Number((figures['others-per-core']!.value * 100).toPrecision(2)));
    const effect = usesFallback ? en`comes from a recorded run`.zh`沿用此前的实测值` : en`is too low`.zh`偏低`;
    found.push(
      en`Other programs used ${share} % of the CPUs during the measurement, so the throughput per core ${effect}. ${again}`
        .zh`测量期间其他程序占用了${share} % 的 CPU，所以单核吞吐${effect}。${again}`,
    );
  }
  for (const [name, { value }] of Object.entries(figures)) {
    const tag = /^ceiling-ratio-(.+)$/.exec(name)?.[1];
    if (tag === undefined) continue;
    const bytes = figures[`record-bytes-${tag}`]?.value ?? tag;
    const size = en`Records of ${bytes} B:`.zh`消息大小为${bytes} B 时，`;
    if (value > 1)
      found.push(
        en`${size} the broker was faster than a server that discards all records. Other programs must have disturbed the run. ${again}`
          .zh`${size}broker 比直接丢弃消息的服务端还快，测量肯定受到了其他程序的干扰。${again}`,
      );
    else if (value > 0.8)
      found.push(
        en`${size} the maximum is close to the load generator's limit, so it is a lower bound for the broker.`
          .zh`${size}最大吞吐已接近压测端的上限，只能看作 broker 吞吐的下限。`,
      );
    const p99s = Object.entries(figures).flatMap(([each, figure]) => {
      const percent = new RegExp(`^p99-at-(\\d+)-${tag}$`).exec(each)?.[1];
      return percent === undefined ? [] : [{ percent: Number(percent), ms: figure.value }];
    });
    const isDisturbed = p99s.some((low) => p99s.some((high) => low.percent < high.percent && low.ms > 2 * high.ms));
    if (isDisturbed)
      found.push(
        en`${size} latency was higher at a low load than at a high load. Other programs disturbed the run, and the sustained rate is unreliable.`
          .zh`${size}低负载的延迟反而高于高负载。测量受到了其他程序的干扰，可持续吞吐不可信。`,
      );
  }
  return found;
}
