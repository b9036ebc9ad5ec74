/** The result of a run: the drain time of each layout, and the arithmetic behind its speed-up. */
import { formatNumber } from '@mqlab/reports/format.ts';
import { all, type RunValues, type SummaryDraft } from '../../kit/summary.ts';
import { type DrainLayout, FACTOR } from './figures/drain-curve.ts';
import { NO_SPEED_UP_MAX, SPEED_UP_MIN } from './verdicts.ts';

const LAYOUTS: Readonly<Record<DrainLayout, readonly [en: string, zh: string]>> = {
  unchanged: ['1 consumer, 1 partition', '1 个消费者，1 个分区'],
  'more-consumers': ['10 consumers, 1 partition', '10 个消费者，1 个分区'],
  'round-robin': ['10 consumers, 10 partitions, round-robin', '10 个消费者，10 个分区，轮询转发'],
  'by-key': ['10 consumers, 10 partitions, by key', '10 个消费者，10 个分区，按 key 转发'],
};
type Kind = 'sim' | 'local';

export function summarize(values: RunValues): SummaryDraft {
  const { say, figure, value, text, isUndecided } = values;
  const drain = (kind: Kind, layout: DrainLayout) => text(`${kind}-${layout}-drain`);
  const compared = (kind: Kind) =>
    say(
      all`${text(`${kind}-backlog`)} records: 1 consumer ${drain(kind, 'unchanged')}, ten ${drain(kind, 'more-consumers')}, ten with forwarding ${drain(kind, 'by-key')}`,
      all`${text(`${kind}-backlog`)} 条：1 个消费者 ${drain(kind, 'unchanged')}，10 个 ${drain(kind, 'more-consumers')}，10 个加转发 ${drain(kind, 'by-key')}`,
    );
  const shows = (kind: Kind): boolean =>
    value(`${kind}-by-key-speed-up`) >= SPEED_UP_MIN && value(`${kind}-more-consumers-speed-up`) <= NO_SPEED_UP_MAX;
  const hasReal = figure('local-backlog') !== undefined;
  const noisy = hasReal && isUndecided ? say('too noisy to compare', '误差太大，无法比较') : undefined;
  return {
    headline:
      shows('sim') && (!hasReal || isUndecided || shows('local'))
        ? say(
            'More consumers do not drain one partition faster. Forwarding it to ten partitions does.',
            '单个分区的积压，加消费者没有用，转发到十个分区才会变快。',
          )
        : undefined,
    results: { simulatedTime: compared('sim'), broker: noisy ?? compared('local') },
    paragraphs: [
      say(
        all`An outage of ${text('sim-away')} left ${text('sim-backlog')} records in one partition. In simulated time, one consumer drained them in ${drain('sim', 'unchanged')}, and ten consumers in ${drain('sim', 'more-consumers')}. Forwarded by key to a temporary topic with ten partitions, they took ${drain('sim', 'by-key')}.`,
        all`消费者停了 ${text('sim-away')}，一个分区积压了 ${text('sim-backlog')} 条消息。按模拟时间，一个消费者消化完要 ${drain('sim', 'unchanged')}，十个消费者要 ${drain('sim', 'more-consumers')}。按 key 转发到有十个分区的临时主题后，要 ${drain('sim', 'by-key')}。`,
      ),
      arithmetic(values),
    ],
    table: {
      title: say('Drain time by layout', '各方案消化积压的时间'),
      columns: [
        say('Layout', '方案'),
        say('Simulated time', '模拟时间'),
        say('Simulated speed-up', '提速（模拟）'),
        say('Real broker', '真实 broker'),
      ],
      rows: Object.entries(LAYOUTS).map(([layout, names]) => [
        say(...names),
        text(`sim-${layout}-drain`),
        text(`sim-${layout}-speed-up`),
        noisy ?? text(`local-${layout}-drain`),
      ]),
      note: say(
        all`The real broker is mqlab’s. It drained ${text('local-backlog')} records that take ${text('local-record-work')} each. Its times are from one round, so a small difference is noise.`,
        all`真实 broker 指 mqlab 的 broker，积压 ${text('local-backlog')} 条，每条处理 ${text('local-record-work')}。时间来自一轮测量，小的差别属于误差。`,
      ),
    },
  };
}

/** Why ten consumers can be more than ten times as fast. */
function arithmetic({ say, value, text }: RunValues): string | undefined {
  const [rate, arrivals] = [1000 / value('sim-record-work'), value('sim-arrivals')];
  const [slow, fast] = [rate - arrivals, FACTOR * rate - arrivals];
  const [one, ten] = [1, FACTOR].map(
    (count) => `${formatNumber(count * rate)} − ${formatNumber(arrivals)} = ${formatNumber(count * rate - arrivals)}`,
  );
  const [ratio, share] = [formatNumber(fast / slow), text('sim-largest-share')];
  return say(
    all`Ten partitions can be more than ten times as fast, because records keep arriving: drain time = backlog / (consume rate − produce rate). One consumer gains ${one} records/s, and ten gain ${ten}, which is ${ratio}× as much. That needs the even spread of round-robin, which gives up per-key order. By key, the fullest partition got ${share} of the records, and it finishes last.`,
    all`十个分区的提速可以超过十倍，因为新消息还在写入：消化时间 = 积压量 /（消费速率 − 生产速率）。一个消费者每秒净消化 ${one} 条，十个是 ${ten} 条，即 ${ratio} 倍。这要靠轮询把消息分匀，代价是同一个 key 不再有序。按 key 转发时，最满的分区分到 ${share} 的消息，它最后才消化完。`,
  );
}
