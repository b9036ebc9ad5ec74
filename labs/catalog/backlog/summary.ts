/** The lesson: a backlog drains faster through more partitions, and only forwarding by key keeps its order. */
import { formatNumber } from '@mqlab/reports/format.ts';
import { all, type RunValues, type SummaryDraft } from '../../kit/summary.ts';
import { type DrainLayout, LAYOUTS, sizeOf } from './layouts.ts';
import type { Bottleneck } from './model.ts';
import { NO_SPEED_UP_MAX, SPEED_UP_MIN } from './verdicts.ts';

type Kind = 'sim' | 'local';
type Text = string | undefined;

/** A bottleneck is the finding if the speed-up is below this share of the factor. Some skew is normal. */
const CAUSES: Readonly<Record<Bottleneck, { en: string; zh: string; below: number }>> = {
  'hot key': { en: 'A hot key', zh: '热点 key ', below: 1 },
  'key skew': { en: 'Key skew', zh: ' key 倾斜', below: 0.7 },
  dispatcher: { en: 'The dispatcher', zh: '转发程序', below: 1 },
  'produce rate': { en: 'The produce rate', zh: '生产速率', below: 0 },
  consumers: { en: 'The number of consumers', zh: '消费者数', below: 0 },
};
const ROUTING: Partial<Record<DrainLayout, readonly [en: string, zh: string]>> = {
  'round-robin': [', round-robin', '，轮询转发'],
  'by-key': [', by key', '，按 key 转发'],
};

/** @param bottleneck The model's, for dispatch by key. */
export function summarize(values: RunValues, bottleneck: Bottleneck = 'consumers'): SummaryDraft {
  const { say, figure, text, isUndecided } = values;
  const [before, after] = [countsOf(values, 'unchanged'), countsOf(values, 'by-key')];
  const drain = (kind: Kind, layout: DrainLayout): Text =>
    neverDrains(values, kind, layout) ? say('never', '追不上') : text(`${kind}-${layout}-drain`);
  const hasMore = values.value('factor') > 1;
  const more = (kind: Kind): Text =>
    hasMore ? all`${say(', ', '，')}${after.consumers} ${drain(kind, 'more-consumers')}` : '';
  const compared = (kind: Kind): Text =>
    say(
      all`${text(`${kind}-backlog`)} records: ${before.consumers} ${drain(kind, 'unchanged')}${more(kind)}, fan-out ${drain(kind, 'by-key')}`,
      all`${text(`${kind}-backlog`)} 条：${before.consumers} ${drain(kind, 'unchanged')}${more(kind)}，转发到多分区 ${drain(kind, 'by-key')}`,
    );
  const hasReal = figure('local-backlog') !== undefined;
  const noisy = hasReal && isUndecided ? say('too noisy to compare', '误差太大，无法比较') : undefined;
  return {
    headline: headline(values, bottleneck),
    results: { simulatedTime: compared('sim'), broker: noisy ?? compared('local') },
    paragraphs: [opening(values)],
    lesson: {
      // With one partition, round-robin cannot separate two events.
      cause:
        values.value('factor') * values.value('partitions') === 1
          ? []
          : [
              say(
                'Kafka keeps the order only within a partition, and each consumer works at its own speed.',
                'Kafka 只保证分区内的顺序，而各个消费者的快慢不一样。',
              ),
            ],
      fix: [
        say(
          'Forward by key, so that all events of an order reach the same partition and the same consumer.',
          '按 key 转发，同一个订单的消息就会进入同一个分区，由同一个消费者处理。',
        ),
      ],
      result: [arithmetic(values, bottleneck)],
      limits: [
        say(
          all`The database must handle ${text('factor')}× the load. If it or the CPU is saturated, more partitions do not help.`,
          all`数据库要扛得住 ${text('factor')} 倍的负载。如果它或 CPU 已经饱和，加分区没有用。`,
        ),
        say(
          'A dispatcher crash forwards records twice, so consumers must deduplicate. Return to the original topic only when the temporary one is drained.',
          '转发程序宕机会重复转发，所以消费者要去重。临时主题消费完之后，才能切回原来的主题。',
        ),
      ],
    },
    details: [outcome(values)],
    table: {
      title: say('Drain time by layout', '各方案消化积压的时间'),
      columns: [say('Layout', '方案'), say('Simulated time', '模拟时间'), say('Records out of order', '乱序条数')],
      rows: LAYOUTS.filter((layout) => hasMore || layout !== 'more-consumers').map((layout) => {
        const { consumers, partitions } = countsOf(values, layout);
        const isExtrapolated = figure(`sim-${layout}-drain`)?.label === 'derived';
        return [
          consumers + say(', ', '，') + partitions + say(...(ROUTING[layout] ?? ['', ''])),
          all`${drain('sim', layout)}${isExtrapolated ? say(' (extrapolated)', '（外推）') : ''}`,
          text(`sim-${layout}-reordered`),
        ];
      }),
      note: undefined,
    },
  };
}

function neverDrains({ figure }: RunValues, kind: Kind, layout: DrainLayout): boolean {
  return figure(`${kind}-${layout}-backlog`) !== undefined && figure(`${kind}-${layout}-drain`) === undefined;
}

/** For example `10 consumers` and `1 partition`. */
function countsOf({ say, value }: RunValues, layout: DrainLayout): Record<'consumers' | 'partitions', string> {
  const { consumers, partitions } = sizeOf({ factor: value('factor'), partitions: value('partitions') }, layout);
  const counted = (count: number, en: string, zh: string): string =>
    `${formatNumber(count)} ${say(count === 1 ? en : `${en}s`, zh)}`;
  return {
    consumers: counted(consumers, 'consumer', '个消费者'),
    partitions: counted(partitions, 'partition', '个分区'),
  };
}

function headline(values: RunValues, bottleneck: Bottleneck): Text {
  const { say, value, text } = values;
  const [factor, speedUp, cause] = [value('factor'), value('sim-by-key-speed-up'), CAUSES[bottleneck]];
  const [source, temporary] = [countsOf(values, 'unchanged').partitions, countsOf(values, 'by-key').partitions];
  if (neverDrains(values, 'sim', 'by-key'))
    return say(
      `${cause.en} defeats the fan-out: with ${temporary}, the backlog never drains.`,
      `受${cause.zh}限制，转发到 ${temporary}后，积压仍然永远消化不完。`,
    );
  if (neverDrains(values, 'sim', 'unchanged'))
    return say(
      `With ${source}, the backlog never drains. Forwarded to ${temporary}, it does.`,
      `只有 ${source}时积压永远消化不完，转发到 ${temporary}后才能追上。`,
    );
  if (factor === 1)
    return say(
      'A factor of 1 adds no consumers, so forwarding by key gains nothing.',
      '倍数为 1 时消费者没有增加，按 key 转发不会变快。',
    );
  if (speedUp < cause.below * factor)
    return say(
      all`${cause.en} limits the fan-out: ${text('factor')}× the consumers give a speed-up of ${text('sim-by-key-speed-up')}.`,
      all`受${cause.zh}限制，消费者扩到 ${text('factor')} 倍，提速只有 ${text('sim-by-key-speed-up')}。`,
    );
  if (!(speedUp >= SPEED_UP_MIN && value('sim-more-consumers-speed-up') <= NO_SPEED_UP_MAX)) return undefined;
  if (value('sim-by-key-reordered') !== 0) return undefined;
  return say(
    `A backlog drains faster through ${temporary}, but stays in order only if forwarded by key.`,
    `把积压转发到 ${temporary}能加快消化，但只有按 key 转发才不会乱序。`,
  );
}

function opening(values: RunValues): Text {
  const { say, value, text } = values;
  const before = countsOf(values, 'unchanged');
  const backlog =
    value('sim-away') >= 1
      ? say(
          all`An outage of ${text('sim-away')} left ${text('sim-backlog')} records in ${before.partitions}.`,
          all`消费者停了 ${text('sim-away')}，${before.partitions}积压了 ${text('sim-backlog')} 条消息。`,
        )
      : say(
          all`The backlog was ${text('sim-backlog')} records in ${before.partitions}.`,
          all`${before.partitions}积压了 ${text('sim-backlog')} 条消息。`,
        );
  const speed = formatNumber(1000 / value('sim-record-work'));
  return say(
    all`${backlog} A consumer processes ${speed} records/s, while ${text('sim-arrivals')} arrive. In a group, each partition has one consumer, so further consumers are idle. A dispatcher therefore forwards the records to a temporary topic with more partitions. The bug is to forward them round-robin.`,
    all`${backlog}一个消费者每秒处理 ${speed} 条，新消息还在以 ${text('sim-arrivals')}的速度写入。同一个消费者组里，一个分区只归一个消费者，多加的消费者只能闲着。所以要用转发程序把消息搬到分区更多的临时主题。常见的错误是轮询转发。`,
  );
}

function outcome(values: RunValues): Text {
  const { say, figure, value, text } = values;
  const [before, after] = [countsOf(values, 'unchanged'), countsOf(values, 'by-key')];
  const caughtUp = (layout: DrainLayout): Text => {
    if (neverDrains(values, 'sim', layout)) return say('never caught up', '永远追不上');
    const time = text(`sim-${layout}-drain`);
    return figure(`sim-${layout}-drain`)?.label === 'derived'
      ? say(all`would need ${time} (extrapolated)`, all`需要 ${time}（外推）`)
      : say(all`needed ${time}`, all`用了 ${time}`);
  };
  const more =
    value('factor') === 1
      ? ''
      : say(
          all`, and ${after.consumers} ${caughtUp('more-consumers')}`,
          all`，${after.consumers}${caughtUp('more-consumers')}`,
        );
  return say(
    all`In simulated time, ${before.consumers} ${caughtUp('unchanged')}${more}. With the records forwarded by key to a temporary topic of ${after.partitions}, ${after.consumers} ${caughtUp('by-key')}.`,
    all`按模拟时间，${before.consumers}${caughtUp('unchanged')}${more}。按 key 转发到有 ${after.partitions}的临时主题后，${caughtUp('by-key')}。`,
  );
}

/** The formula with the numbers of the fullest partition, before and after the fan-out. */
function arithmetic({ say, value, text }: RunValues, bottleneck: Bottleneck): Text {
  const formula = (share: string): string => {
    const [lag, produceRate] = [value('sim-backlog'), value('sim-arrivals')].map(
      (total) => (total * value(share)) / 100,
    );
    const shown = [lag!, 1000 / value('sim-record-work'), produceRate!].map(formatNumber);
    // A calculator has only the rounded numbers.
    const [records, consumed, produced] = shown.map((each) => Number(each.replaceAll(',', '')));
    const time = consumed! > produced! ? ` = ${formatNumber(records! / (consumed! - produced!))}\u00a0s` : '';
    return `${shown[0]} / (${shown[1]} − ${shown[2]})${time}`;
  };
  const [before, after, share] = [formula('sim-source-share'), formula('sim-largest-share'), text('sim-largest-share')];
  const sentences = [
    say(
      all`Without forwarding, the drain takes ${before}. By key, the fullest partition decides. Some keys are busier than others, so it gets ${share} of the backlog and of the new records: ${after}.`,
      all`不转发时，消化时间是 ${before}。按 key 转发时，最满的分区决定时间。各个 key 冷热不均，它分到 ${share} 的积压和新消息：${after}。`,
    ),
    Number.isNaN(value('sim-unchanged-drain')) &&
      say('Unless the difference is positive, the lag never falls.', '差值不为正时，积压永远不会减少。'),
    bottleneck === 'dispatcher' && say('The wait for the dispatcher adds to that.', '此外还要加上等待转发程序的时间。'),
    value('sim-round-robin-speed-up') > value('sim-by-key-speed-up') &&
      say('Round-robin is faster, because it fills the partitions evenly.', '轮询转发把消息分得更匀，所以更快。'),
    value('sim-arrivals') > 0 &&
      value('sim-round-robin-speed-up') > value('factor') &&
      say(
        'With even partitions, the speed-up can exceed the number of consumers, because they also share the new records.',
        '分得匀时，提速可以超过扩容倍数，因为新写入的消息也被分摊了。',
      ),
  ];
  return sentences[0] === undefined ? undefined : sentences.filter(Boolean).join(say(' ', ''));
}
