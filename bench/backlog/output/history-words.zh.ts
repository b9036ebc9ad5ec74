/** The Chinese text about a group's history. */
import type { historyEn } from './history-words.en.ts';
import { about, count, percent, perSecond } from './quantities.ts';
import { messages, time } from './units.zh.ts';

export const historyZh: typeof historyEn = {
  notes: {
    'offsets-jumped': (_, records) =>
      `已提交的 offset 一次跳了 ${count(records)}，没有计入速度。如果是重置了 offset，这些消息就被跳过了。`,
    'offsets-rewound': (_, records) => `已提交的 offset 至少回退了 ${count(records)}，这些消息会重复消费。`,
    'members-changed': () => '最后一次读数之前成员有变动，测得的速度不一定准，请再补一次读数。',
    'slowed-down': (_, ratio) =>
      `之前的消费速度是现在的 ${about(ratio)} 倍。先查变慢的原因再扩容：如果是数据库慢，加线程只会更糟。`,
    'lag-dropped': (_, records) =>
      `但积压一次就少了 ${messages(records)}，请先确认不是 offset 被重置或 exporter 故障。`,
    'lag-frozen': (_, seconds) => `积压已有 ${time(seconds)}完全没变，也可能是 exporter 没有更新。`,
    'lag-turned': (_, seconds) => `积压之前一直在下降。如果只是再平衡之类的短暂停顿，还需要 ${time(seconds)}。`,
    'lag-unchanged': (names) => `${names} 的积压完全没变，看不出是否有人在消费。`,
    'small-growth': (names) => `${names} 的积压有所增长，但数量很少，未计入预测。`,
    parked: (queues, records) => `${queues} 里留存了 ${messages(records)}，没有消费者，也没有增长，未计入。`,
    'all-arrivals-wait': (names) => `${names} 的积压增速与生产速率相当。`,
    'hot-partition': (names) =>
      `${names} 的流量远高于其他分区。如果来自同一个 key，按 key 分流的方案无效（--hot-key）。`,
    'event-times': (topics) => `${topics} 的时间戳不是写入时间，因此没有检查突发流量和周期。`,
    'no-history': (topics) => `没有读取 ${topics} 的历史，因此没有检查突发流量和周期。`,
    'no-lag': (partitions) => `以下分区没有提交过 offset 或缺少最新读数，未计入：${partitions}。`,
    'even-partitions': () => '假设积压均匀分布在各分区。',
    'no-assignment': (_, members) =>
      `读数里没有成员信息，假设${members > 0 ? '分配策略是 range' : '每个分区一个消费者（--consumers）'}。`,
    'given-traffic': (_, rate) => `按给出的生产速率计算。读数显示每秒 ${about(rate)} 条。`,
    'measured-rate': (_, rate) => `能从读数算出速度的成员以读数为准：每条 ${about(1000 / rate)} ms。`,
    rocketmq: () =>
      '这里用的是 Kafka 的术语：分区对应 RocketMQ 的队列，n 个内存队列相当于把消费线程数加到 n 倍。保留时间即 fileReservedTime，没有给出 --retention 时按 48 小时计算。',
    'retention-seen': (topics, seconds) =>
      `从日志起始 offset 看，${topics} 已在删除旧消息，据此假设保留时间为 ${time(seconds)}（--retention），原因也可能是 retention.bytes。`,
    'log-start-moves': (topics) =>
      `${topics} 的日志起始 offset 在前移，假设之后速度不变。请核对 retention.ms 和 retention.bytes。`,
    'last-incomplete': (series) => `最后一次读数缺少 ${series} 的数据，预测以前一次读数为准。`,
    interpolated: (series) => `部分读数缺少 ${series} 的数据，已根据其余读数估算。`,
    'age-before-readings': () => '推算消息等了多久时，假设第一次读数之前的生产速率也一样。',
    'delay-topic': (topics) => `${topics} 的消费延迟固定不变，像是延迟队列，未计入。`,
  },
  delayed: (group, seconds) => `${group}始终落后 ${time(seconds)}，属于固定延迟。如果本来就是延迟消费，不用处理。`,
  notOnPurpose: '如果不是有意延迟，说明消费能力已经没有余量，加 --remedy queues 可以对比各方案。',
  slow: (members) => `${members} 明显比其他成员慢。`,
  level: (names) =>
    `${names === null ? '' : `${names} 的`}积压基本持平。如果是延迟队列，或者积压只相当于几秒的流量，则不用处理。`,
  risen: (from, to, seconds) => `${time(seconds)}内积压从 ${count(from)} 涨到了 ${count(to)}，消费能力已经没有余量。`,
  short: (seconds) => `历史只有 ${time(seconds)}，看不出每天的高峰和低谷。`,
  lagAlone: '只看积压量看不出低谷时有多少余量，实际可能快得多。',
  keepsPace: (group) => `${group}跟得上新消息，但按目前的速率消化不了积压。`,
  range: (least, most) =>
    `从历史看，最快 ${time(least)}，${most === Infinity ? '也可能追不上' : `最慢 ${time(most)}`}。`,
  assumes: ({ pattern, cycle, seconds }) => {
    if (cycle !== undefined) return `前提是流量继续按 ${time(cycle.seconds)}的周期变化。`;
    return pattern === 'irregular'
      ? `流量有波动，按最近 ${time(seconds)}的平均速率计算。`
      : '当前流量与之前的平均值不同，这里假设它保持不变。';
  },

  lag: (records, partitions) => `${messages(records)}${partitions === null ? '' : `，${count(partitions)} 个分区`}。`,
  change: (rate) =>
    perSecond(rate) === '0' ? '没有变化。' : `每秒${rate > 0 ? '增加' : '减少'} ${perSecond(rate)} 条。`,
  onlyTotal: (rate, names) => `总量每秒减少 ${perSecond(rate)} 条，但 ${names} 的积压没有下降。`,
  sampled: (seconds, ofLog) =>
    `采样 ${time(seconds)}${ofLog > seconds ? `，另外查了日志里最近 ${time(ofLog)}的时间戳` : ''}。`,
  read: (readings, seconds) => `${time(seconds)}内的 ${count(readings)} 次读数。`,
  since: (seconds) => `当前速度取自最近 ${time(seconds)}。`,
  backtest: (error) => `用前段数据回测后段，误差为每秒 ${perSecond(error)} 条。`,
  traffic: (topic, { pattern, rate, latestRate, usualRate }) =>
    `${topic} 当前每秒 ${perSecond(latestRate)} 条` +
    (pattern === 'steady' ? '。' : `，平均 ${perSecond(rate)} 条。`) +
    (usualRate === undefined ? '' : `之前平均 ${perSecond(usualRate)} 条。`),
  skew: (partition, lag, share, ratio) =>
    `${partition} 积压最多，有 ${messages(lag)}，占 ${percent(share)}，${ratio === null ? '接近平均值' : `是平均值的 ${about(ratio)} 倍`}。`,
  memberShare: (member, share) => `成员 ${member} 占 ${percent(share)}。`,
  decidedBy: (partition) => `最慢的是 ${partition}。`,
  hidesSkew: '前提是各分区积压均匀。如果集中在少数分区会更久，建议按分区导出。',
  endsAt: (instant) => `预计 ${instant} 前后追上。`,
  noRetention: '未检查，这些读数不足以判断消息何时过期。',

  compared: ({ member, rate, peerRate, peersKeepUp }) =>
    `修复或替换 ${member}：它每秒只处理 ${about(rate)} 条，其他成员${peersKeepUp ? '至少' : '是'} ${about(peerRate)} 条。`,
  repair: '排查它所在的机器、GC 停顿和连接。如果换了实例还是慢，问题就在它分到的消息上。',
  repaired: (seconds) =>
    seconds === null ? '修好后重新运行，即可得到消化时间。' : `恢复到其他成员的速度后，消化时间：${time(seconds)}。`,
  scaleAnyway: '如果仍想扩容，加 --remedy queues。',
  unrepaired: '表里的方案按未修复计算。',

  secondReading:
    '五分钟后再取一次读数，就能得到生产和消费速率、卡住的分区、消化时间和处理方案：--from 第一次 --from 第二次 --interval 5m。',
  secondListing: '五分钟后再取一次读数，就能得到消化时间：--from 第一次 --from 第二次 --interval 5m。',
  noRemedies: 'RabbitMQ 不提供方案估算。',
  queues: {
    subject: (name) => (name === null ? '这组队列' : `队列 ${name} `),
    decidedBy: (queue) => `最慢的队列是 ${queue}。`,
    probablyStuck: (subject) => `${subject}很可能卡住了。`,
    noMembers: (subject) => `${subject}没有消费者，积压不会减少。`,
    orTopic: '如果只看一个队列，请加 --topic。',
  },
  laterReading: '至少隔五分钟再补一次读数，正常的消费者在这段时间内会提交。',
  needs: (flags) => `要检查过期风险并估算各方案，请加上 ${flags.join(' 和 ')}。`,
  noSteps: '操作步骤和命令只支持 Kafka。',
  consumer: '消费者',
  querying: '正在查询 Prometheus',
  chart: '最后一次读数之前的积压',
  chartSource: '来自你提供的读数',
};
