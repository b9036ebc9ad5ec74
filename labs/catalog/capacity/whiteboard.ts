/**
 * The plan as arithmetic for a whiteboard. Pure.
 *
 * Invariant: each line is calculated from the rounded numbers that the reader sees, so a calculator gives the same
 * result. The lines are shown only if they arrive at the planner's results, with as few digits as that takes.
 */
import { PARTITION_DISK_SHARE, roundUp, SEGMENT_SECONDS } from '@mqlab/bench/capacity/model/demand.ts';
import { DEFAULT_POLICY } from '@mqlab/bench/capacity/model/question.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { formatQuantity } from '@mqlab/reports/format.ts';
import type { RunLesson } from '@mqlab/reports/run-data.ts';
import type { RunValues } from '../../kit/summary.ts';

const DIGITS = [4, 5, 6, 7, 8, 9, 10] as const;
const EXACT_DIGITS = 14;
const BYTE_UNITS = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'] as const;

/** A number as it is written. Arithmetic uses its rounded value, and a template its text. */
interface Written {
  readonly is: number;
  toString(): string;
}

/** By the number of significant digits. Creating one costs far more than using it. */
const formats: Intl.NumberFormat[] = [];

function written(value: number, digits: number, unit = ''): Written {
  const is = Number(value.toPrecision(digits));
  const power = unit === '' ? 0 : Math.min(BYTE_UNITS.length - 1, Math.max(0, Math.floor(Math.log10(is) / 3)));
  formats[digits] ??= new Intl.NumberFormat('en-US', { maximumSignificantDigits: digits });
  const number = formats[digits].format(is / 1000 ** power);
  return { is, toString: () => (unit === '' ? number : `${number}\u00a0${unit.replace('B', BYTE_UNITS[power]!)}`) };
}

/** An input or a count, which is not rounded. */
const exact = (value: number): Written => written(value, EXACT_DIGITS);

/** Empty if the run has no plan. With thousands of brokers, the rounding of the partitions can also defeat it. */
export function whiteboard(values: RunValues): RunLesson['steps'] {
  if (values.figure('plan-brokers') === undefined) return [];
  for (const digits of DIGITS) {
    const board = new Board(values, digits);
    const steps = board.steps();
    if (board.agrees) return steps;
  }
  return [];
}

class Board {
  agrees = true;
  readonly #values: RunValues;
  readonly #digits: number;

  constructor(values: RunValues, digits: number) {
    this.#values = values;
    this.#digits = digits;
  }

  readonly #plan = (name: string): number => this.#values.value(`plan-${name}`);
  readonly #count = (name: string): Written => exact(this.#plan(name));
  readonly #number = (value: number, unit = ''): Written => written(value, this.#digits, unit);

  /** A result in bytes that the planner also has. */
  #result(value: number, unit: string, name: string): Written {
    const result = this.#number(value, unit);
    const planned = this.#plan(name);
    // A value that ends in 5 can be rounded either way.
    const isTie = Math.abs(result.is / planned - 1) < 1e-6;
    this.agrees &&= isTie || formatQuantity(result.is, 'bytes') === formatQuantity(planned, 'bytes');
    return result;
  }

  /** The end of a line whose quotient is rounded up, and that count. */
  #atLeast(value: number): Written {
    const is = roundUp(value);
    // A quotient just above a whole number must not look like that number.
    const digits = DIGITS.find((each) => each >= this.#digits && roundUp(written(value, each).is) === is);
    const quotient = written(value, digits ?? EXACT_DIGITS);
    return { is, toString: () => `${quotient}${this.#values.say(', so ', '，取 ')}${exact(is)}` };
  }

  /** The largest count, rounded up to a multiple. */
  #largest(counts: readonly Written[], multiple: Written, name: string): Written {
    const count = Math.ceil(Math.max(...counts.map(({ is }) => is)) / multiple.is) * multiple.is;
    this.agrees &&= count === this.#plan(name);
    return exact(count);
  }

  steps(): RunLesson['steps'] {
    const { say } = this.#values;
    const [day, size, factor, replicas] = [
      exact(DAY_SECONDS),
      ...['recordBytes', 'peakFactor', 'replicas'].map(this.#count),
    ];
    const [perDay, messages] = this.#messages();
    const daily = this.#result(perDay.is * size!.is, 'B', 'bytes-per-day');
    const average = this.#number(daily.is / day.is, 'B/s');
    const peak = this.#result(average.is * factor!.is, 'B/s', 'peak-bytes-per-second');
    const stored = this.#number(this.#plan('disk-factor'));
    const ingress = this.#number(peak.is * stored.is, 'B/s');
    const writes = this.#result(ingress.is * replicas!.is, 'B/s', 'peak-writes');
    const [kept, disk, diskLines] = this.#disk(daily, stored);
    const [lag, survivors] = [this.#count('lagSeconds'), this.#count('survivors')];
    const cache = this.#result((writes.is / survivors.is) * lag.is, 'B', 'page-cache');
    const heap = this.#number(this.#plan('heap'), 'B');
    const step = (en: string, zh: string, ...lines: string[]) => ({ title: say(en, zh), lines });
    return [
      step('Messages', '消息数', ...messages),
      step(
        'Bytes',
        '字节数',
        `${say('Per day: ', '每天：')}${perDay} × ${size}\u00a0B = ${daily}`,
        `${say('On average: ', '平均：')}${daily} ÷ ${day}\u00a0s = ${average}`,
      ),
      step(
        'Peak',
        '峰值',
        `${say('With the assumed peak factor: ', '乘以假定的峰值倍数：')}${average} × ${factor} = ${peak}`,
      ),
      step(
        'Replicas',
        '副本',
        `${say('With Kafka’s record format and any compression: ', '计入 Kafka 消息格式的开销和压缩：')}${peak} × ${stored} = ${ingress}`,
        `${say('All replicas write: ', '所有副本共写入：')}${ingress} × ${replicas} = ${writes}`,
      ),
      step('Disk', '磁盘', ...diskLines),
      step('Brokers', 'broker 数', ...this.#brokers(disk, ingress, writes)),
      step('Partitions', '分区数', ...this.#partitions(perDay, ingress, kept)),
      step(
        'Memory per broker',
        '单机内存',
        `${say(
          `Beside a ${heap} heap, page cache for ${lag}\u00a0s of lag, if ${survivors} surviving brokers took all writes: `,
          `除 ${heap} 堆内存外，页缓存要覆盖 ${lag}\u00a0s 的消费延迟，保守地按存活的 ${survivors} 台承担全部写入计算：`,
        )}${writes} ÷ ${survivors} × ${lag}\u00a0s = ${cache}`,
      ),
    ];
  }

  #messages(): [perDay: Written, lines: string[]] {
    const { say, figure } = this.#values;
    const [a, b, label] =
      figure('plan-users') === undefined
        ? [
            written(this.#plan('records-per-second'), DIGITS.at(-1)!),
            exact(DAY_SECONDS),
            say('Rate × seconds per day: ', '每秒条数 × 一天的秒数：'),
          ]
        : [
            this.#count('users'),
            this.#count('messagesPerUser'),
            say('Users × messages per day: ', '用户数 × 每人每天的条数：'),
          ];
    // Whole messages, unless there are only a few.
    const perDay = written(a.is * b.is, Math.max(this.#digits, Math.round(a.is * b.is).toString().length));
    const perSecond = `${say('Per second: ', '每秒：')}${perDay} ÷ ${exact(DAY_SECONDS)} = ${this.#number(perDay.is / DAY_SECONDS)}`;
    return [perDay, [`${label}${a} × ${b} = ${perDay}`, ...(figure('plan-users') === undefined ? [] : [perSecond])]];
  }

  #disk(daily: Written, stored: Written): [kept: Written, disk: Written, lines: string[]] {
    const { say } = this.#values;
    const [replicas, partitions] = [this.#count('replicas'), this.#count('partitions')];
    const days = this.#number(this.#plan('retentionSeconds'));
    const kept = this.#number(daily.is * stored.is * replicas.is * days.is, 'B');
    const [segment, segmentDays] = [this.#number(DEFAULT_POLICY.segmentBytes, 'B'), SEGMENT_SECONDS / DAY_SECONDS];
    // With little traffic, a segment is closed by its age.
    const [bySize, byAge] = [partitions.is * segment.is, daily.is * stored.is * segmentDays];
    const expired = this.#number(Math.min(bySize, byAge) * replicas.is, 'B');
    const fill = exact(this.#plan('disk-fill') / 100);
    const disk = this.#result((kept.is + expired.is) / fill.is, 'B', 'disk');
    const extra =
      bySize <= byAge
        ? `${say('one more per partition (step 7) and replica: ', '每个分区（第 7 步）的每个副本多留一段：')}${partitions} × ${replicas} × ${segment}`
        : `${say(`up to ${segmentDays} more days: `, `最多多留 ${segmentDays} 天：`)}${daily} × ${stored} × ${replicas} × ${segmentDays}`;
    return [
      kept,
      disk,
      [
        `${say('Bytes per day × format × replicas × days: ', '每天的字节数 × 格式开销 × 副本数 × 天数：')}${daily} × ${stored} × ${replicas} × ${days} = ${kept}`,
        `${say('Retention deletes whole segments, so it keeps ', '过期数据按整个日志段删除，')}${extra} = ${expired}`,
        `${say(`On disks that are ${this.#count('disk-fill')}\u00a0% full: `, `磁盘最多用到 ${this.#count('disk-fill')}\u00a0%：`)}(${kept} + ${expired}) ÷ ${fill} = ${disk}`,
      ],
    ];
  }

  #brokers(disk: Written, ingress: Written, writes: Written): string[] {
    const { say } = this.#values;
    const [replicas, groups, zones, lag] = ['replicas', 'consumerGroups', 'zones', 'lagSeconds'].map(this.#plan);
    const target = exact(this.#plan('targetUtilization') / 100);
    const spare = this.#plan('brokers') - this.#plan('survivors');
    const plus = spare === 0 ? '' : ` + ${spare}`;
    const size = this.#number(this.#plan('diskBytes'), 'B');
    const rate = this.#number(this.#plan('diskBytesPerSecond'), 'B/s');
    const link = this.#number(this.#plan('networkBytesPerSecond'), 'B/s');
    const usable = exact(this.#plan('linkEfficiency') / 100);
    // A lagging group reads from disk what the page cache does not hold. Each broker's cache spares this much.
    const cache = this.#number(this.#plan('page-cache-available'), 'B');
    const cached = this.#number(cache.is / (replicas! * lag!), 'B/s');
    const onlyWrites = writes.is / (rate.is * target.is);
    const withReads = groups === 0 ? 0 : (writes.is + ingress.is) / (rate.is * target.is + cached.is);
    const copies = Math.max(replicas!, replicas! - 1 + groups!);
    const bySize = this.#atLeast(disk.is / size.is);
    const hasReads = roundUp(withReads) > roundUp(onlyWrites);
    const byDisk = this.#atLeast((hasReads ? withReads : onlyWrites) + spare);
    const byNetwork = this.#atLeast((ingress.is * copies) / (link.is * usable.is * target.is) + spare);
    const [byCpu, byPartitions, bySafety] = ['cpu', 'partitions', 'safety'].map((name) =>
      this.#count(`brokers-by-${name}`),
    );
    const brokers = this.#largest(
      [bySize, byDisk, byNetwork, byCpu!, byPartitions!, bySafety!],
      exact(zones!),
      'brokers',
    );
    const used = `${this.#count('targetUtilization')}\u00a0%`;
    const margin = say(
      `at ${used} utilization${spare === 0 ? '' : ', plus one spare'}`,
      `利用率 ${used}${spare === 0 ? '' : '，另加一台容错'}`,
    );
    return [
      `${say('Disk size: ', '磁盘容量：')}${disk} ÷ ${size} = ${bySize}`,
      ...(hasReads
        ? [
            `${say('Lagging reads that one page cache serves, from size, replicas and lag: ', '每台的页缓存能分担的落后读取，按其大小、副本数和消费延迟：')}${cache} ÷ (${exact(replicas!)} × ${exact(lag!)}\u00a0s) = ${cached}`,
          ]
        : []),
      hasReads
        ? `${say(`Disk throughput ${margin}, with a lagging group’s reads: `, `磁盘吞吐（${margin}），计入落后的消费者组的读取：`)}(${writes} + ${ingress}) ÷ (${rate} × ${target} + ${cached})${plus} = ${byDisk}`
        : `${say(`Disk throughput ${margin}: `, `磁盘吞吐（${margin}）：`)}${writes} ÷ (${rate} × ${target})${plus} = ${byDisk}`,
      `${say('Network likewise, by the copies in its busier direction, less protocol overhead: ', '网络同理，按 broker 收、发的份数中较多的算，并扣除协议开销：')}${ingress} × ${exact(copies)} ÷ (${link} × ${usable} × ${target})${plus} = ${byNetwork}`,
      say(
        `Availability needs ${bySafety}, for all replicas and for writes after a failure. The planner’s CPU model needs ${byCpu}, and its partition limit ${byPartitions}.`,
        `可用性要 ${bySafety} 台，既放得下所有副本，故障后也还有足够的同步副本。规划器的 CPU 模型要 ${byCpu} 台，分区数上限要 ${byPartitions} 台。`,
      ),
      say(
        `Rounded up to a multiple of ${zones} zones, the highest count is ${brokers}.`,
        `取最大值，再向上取整到可用区数 ${zones} 的倍数，得 ${brokers}。`,
      ),
    ];
  }

  #partitions(perDay: Written, ingress: Written, kept: Written): string[] {
    const { say, figure } = this.#values;
    const [brokers, replicas, factor] = ['brokers', 'replicas', 'peakFactor'].map(this.#count);
    const target = exact(this.#plan('targetUtilization') / 100);
    const rate = this.#number(this.#plan('per-partition'), 'B/s');
    const share = this.#number(this.#plan('diskBytes') * PARTITION_DISK_SHARE, 'B');
    const seconds = exact(this.#plan('consumerMsPerRecord') / 1000);
    const hasConsumers = figure('plan-consumerMsPerRecord') !== undefined && this.#plan('consumerGroups') > 0;
    const byWrites = this.#atLeast(ingress.is / (rate.is * target.is));
    const bySize = this.#atLeast(kept.is / replicas!.is / share.is);
    const byConsumers = hasConsumers
      ? [this.#atLeast(((perDay.is / DAY_SECONDS) * factor!.is * seconds.is) / target.is)]
      : [];
    const isRounded = this.#plan('partitions') % brokers!.is === 0;
    const partitions = this.#largest([byWrites, bySize, ...byConsumers], isRounded ? brokers! : exact(1), 'partitions');
    return [
      `${say('Writes, at an assumed rate per partition: ', '写入，按假定的单分区吞吐：')}${ingress} ÷ (${rate} × ${target}) = ${byWrites}`,
      ...(bySize.is === 1
        ? []
        : [
            `${say('Size, at a tenth of a disk each: ', '大小，每个分区不超过磁盘的十分之一：')}${kept} ÷ ${replicas} ÷ ${share} = ${bySize}`,
          ]),
      ...byConsumers.map(
        (count) =>
          `${say('Consumers, from the peak and their time per message: ', '消费者，按峰值条数和每条的处理时间：')}${perDay} ÷ ${exact(DAY_SECONDS)} × ${factor} × ${seconds}\u00a0s ÷ ${target} = ${count}`,
      ),
      isRounded
        ? say(
            `Rounded up to a multiple of the brokers, the highest count is ${partitions}.`,
            `取最大值，再向上取整到 broker 数的倍数，得 ${partitions}。`,
          )
        : say(
            `A multiple of the brokers would exceed their partition limit, so the count stays at ${partitions}.`,
            `凑成 broker 数的倍数会超过分区数上限，所以直接取最大值 ${partitions}。`,
          ),
    ];
  }
}
