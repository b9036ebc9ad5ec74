/** The result of a run: the drain time of each layout, and the arithmetic behind it. */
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
      all`${text(`${kind}-backlog`)} 条：${before.consumers} ${drain(kind, 'unchanged')}${more(kind)}，加转发 ${drain(kind, 'by-key')}`,
    );
  const hasReal = figure('local-backlog') !== undefined;
  const noisy = hasReal && isUndecided ? say('too noisy to compare', '误差太大，无法比较') : undefined;
  return {
    headline: headline(values, bottleneck),
    results: { simulatedTime: compared('sim'), broker: noisy ?? compared('local') },
    paragraphs: [outcome(values), arithmetic(values, bottleneck)],
    table: {
      title: say('Drain time by layout', '各方案消化积压的时间'),
      columns: [
        say('Layout', '方案'),
        say('Simulated time', '模拟时间'),
        say('Simulated speed-up', '提速（模拟）'),
        say('Real broker', '真实 broker'),
      ],
      rows: LAYOUTS.filter((layout) => hasMore || layout !== 'more-consumers').map((layout) => {
        const { consumers, partitions } = countsOf(values, layout);
        return [
          consumers + say(', ', '，') + partitions + say(...(ROUTING[layout] ?? ['', ''])),
          drain('sim', layout),
          text(`sim-${layout}-speed-up`) ?? (drain('sim', layout) && '–'),
          noisy ?? drain('local', layout),
        ];
      }),
      note: say(
        all`The real broker is mqlab’s. It drained ${text('local-backlog')} records that take ${text('local-record-work')} each. Its times are from one round, so a small difference is noise.`,
        all`真实 broker 指 mqlab 的 broker，积压 ${text('local-backlog')} 条，每条处理 ${text('local-record-work')}。时间来自一轮测量，小的差别属于误差。`,
      ),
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
  return say(
    `More consumers do not drain ${source} faster. Forwarding to ${temporary} does.`,
    `${source}的积压，加消费者没有用，转发到 ${temporary}才会变快。`,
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
  const more =
    value('factor') === 1
      ? ''
      : say(
          all`, and ${after.consumers} ${caughtUp('more-consumers')}`,
          all`，${after.consumers}${caughtUp('more-consumers')}`,
        );
  return say(
    all`${backlog} In simulated time, ${before.consumers} ${caughtUp('unchanged')}${more}. With the records forwarded by key to a temporary topic of ${after.partitions}, ${after.consumers} ${caughtUp('by-key')}.`,
    all`${backlog}按模拟时间，${before.consumers}${caughtUp('unchanged')}${more}。按 key 转发到有 ${after.partitions}的临时主题后，${caughtUp('by-key')}。`,
  );
}

/** The formula with the numbers of the fullest partition, before and after the fan-out. */
function arithmetic({ say, value, text }: RunValues, bottleneck: Bottleneck): Text {
  const formula = (share: string): string => {
    const [lag, produceRate] = [value('sim-backlog'), value('sim-arrivals')].map(
      (total) => (total * value(share)) / 100,
    );
    return `${formatNumber(lag!)} / (${formatNumber(1000 / value('sim-record-work'))} − ${formatNumber(produceRate!)})`;
  };
  const [before, after, share] = [formula('sim-source-share'), formula('sim-largest-share'), text('sim-largest-share')];
  const sentences = [
    say(
      all`The fullest partition decides: drain time in seconds = lag / (consume rate − produce rate). Without a fan-out, that is ${before}. By key, the fullest partition gets ${share} of the records: ${after}.`,
      all`最满的分区决定消化时间：秒数 = 积压量 /（消费速率 − 生产速率）。不转发时是 ${before}。按 key 转发时，最满的分区分到 ${share} 的消息，即 ${after}。`,
    ),
    Number.isNaN(value('sim-unchanged-drain')) &&
      say('Unless the difference is positive, the lag never falls.', '差值不为正时，积压永远不会减少。'),
    bottleneck === 'dispatcher' && say('The wait for the dispatcher adds to that.', '此外还要加上等待转发程序的时间。'),
    value('sim-arrivals') > 0 &&
      value('sim-round-robin-speed-up') > value('factor') &&
      say(
        'A speed-up can exceed the factor, because the consumers also share the new records.',
        '提速可以超过扩容倍数，因为新写入的消息也被分摊了。',
      ),
    value('sim-round-robin-reordered') > 0 &&
      say(
        all`Round-robin fills the partitions evenly, but it processed ${text('sim-round-robin-reordered')} of the records out of order.`,
        all`轮询转发能把消息分匀，但有 ${text('sim-round-robin-reordered')} 条消息被乱序处理。`,
      ),
  ];
  return sentences[0] === undefined ? undefined : sentences.filter(Boolean).join(say(' ', ''));
}
