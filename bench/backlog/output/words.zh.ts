/** The Chinese text of `mqlab backlog`. */

import { historyZh } from './history-words.zh.ts';
import { omissionZh } from './omission-words.zh.ts';
import { about, count, NAMES_SHOWN_MAX, percent } from './quantities.ts';
import { remedyZh } from './remedy-words.zh.ts';
import { messages, time, units } from './units.zh.ts';
import type { Words } from './words.en.ts';

export const zh: Words = {
  ...remedyZh,
  language: 'zh',
  history: historyZh,
  omitted: omissionZh,
  units,
  time,
  notes: {
    ...historyZh.notes,
    ...omissionZh.notes,
    'rate-from-age': (_, rate) => `假设每秒仍有 ${about(rate)} 条写入，与 --lag 期间相同（--messages-per-second）。`,
    'age-in-minutes': (text, n) => `--lag ${text} 按 ${n} 分钟理解。如果指的是条数，请用 --records ${n}M。`,
    'not-consuming': () =>
      '消费速率为 0，请排查毒消息、一直不返回的调用或反复再平衡。要估算恢复后的消化时间，请改填正常时的速度。',
    'even-keys': (_, lacksLags) =>
      `假设 key 没有倾斜（--input、--hot-key）${lacksLags ? '，各分区积压相同（--partition-lags）' : '，分配策略是 range'}。`,
    'no-producers': () => '假设没有新消息写入（--messages-per-second）。',
    'default-retention': () => '假设保留时间是 Kafka 默认的 7 天（--retention）。',
    'retention-unchecked': () => '积压已超过默认的 7 天，因此没有检查保留时间（--retention）。',
    'age-from-rate': (_, age) => `假设生产速率一直不变，即最早的消息已等了 ${time(age)}（--lag）。`,
    'age-at-retention': (_, age) => `积压相当于 ${time(age)}的流量，超过了保留时间。假设最早的消息马上过期（--lag）。`,
    'age-unknown': () => '假设所有消息都是刚写入的（--lag）。',
    'default-bytes': () => '假设每条消息 1,024 字节（--bytes）。',
    peak: (_, consumers) => `耗时按平均速率计算。要跟上峰值，需要 ${count(consumers)} 个消费者。`,
    'peak-threads': (_, threads) =>
      `耗时按平均速率计算。光加消费者跟不上峰值，至少要 ${count(threads)} 个线程，且负载均匀。`,
    'no-downstream-limit': () => '假设数据库或下游接口扛得住表里的 QPS（--downstream-limit）。',
    'no-read': (topics, lacksKeys) =>
      `没有 ${topics} 的 READ 权限。假设${lacksKeys ? ' key 分布均匀（--input），' : ''}每个 offset 都是一条消息（lag 为 1 的除外）。`,
    'not-sampled': (partitions) => `以下分区没有采样到 key，假设分布均匀：${partitions}。`,
    'no-configs': (topics) =>
      `读不到 ${topics} 的配置（需要 DESCRIBE_CONFIGS 权限）。假设保留 7 天（--retention、--retention-bytes）。`,
    'no-sizes': (topics) => `${topics} 的消息大小未知，因此没有检查 retention.bytes（--bytes）。`,
    'no-timestamps': (topics) => `查不到 ${topics} 的时间戳，假设消息都是刚写入的。`,
    gaps: (topics) => `${topics} 的积压量已扣除事务标记、已回滚的消息和压实留下的空洞。`,
    rebalanced: (_, seconds) => `采样期间发生了再平衡，速率取自之后的 ${time(seconds)}。`,
    'few-commits': (members) => `${members} 的提交次数太少，速率不准，请加大 --sample。`,
    'lower-bound': (members) => `以下成员没有积压，只能测出速度的下限：${members}。`,
    'given-rate': (_, rate) => `按 --consumer-ms-per-record 计算。实测每条 ${about(1000 / rate)} ms。`,
    waiting: (offsets) => `offset 没有动：${offsets}。假设消费者正在处理别的消息。如果之后再看仍然不动，要怀疑毒消息。`,
    'unmeasured-topic': (topics) => `没有测到 ${topics} 的处理耗时，假设与其他主题相同。`,
    concurrent: (_, seconds) =>
      `有成员同时在推进多个分区。如果它是每个分区一个线程，加消费者没有用，消化时间：${time(seconds)}。`,
    uncommitted: (partitions) => `${partitions} 还没有提交过 offset，假设 auto.offset.reset=earliest。`,
    ignored: (partitions) =>
      `${partitions} 既没有新消息也没有进展，其 lag 未计入。假设是 auto.offset.reset=latest，或提交的 offset 少加了 1，否则就是卡住了。`,
    unassigned: (partitions) => `以下分区没有分配给任何成员，未计入：${partitions}。`,
    'manual-assignment': (_, consumers) =>
      `组里没有成员却有提交，可能用了 assign()。假设有 ${count(consumers)} 个消费者。`,
    sticky: (assignor) => `加消费者的方案按 ${assignor} 策略最不利的分配结果计算。`,
    'above-limit': (_, rate) => `目前每秒已处理 ${about(rate)} 条，超过了 --downstream-limit。`,
  },
  space: '',
  list: (names) =>
    names.slice(0, NAMES_SHOWN_MAX).join('、') +
    (names.length > NAMES_SHOWN_MAX ? ` 等 ${count(names.length)} 个` : ''),
  group: (name) => (name === null ? '消费者组' : `消费者组 ${name} `),

  caughtUp: (group) => `${group}没有积压，跟得上生产速率。`,
  draining: (group, seconds) => `${group}预计 ${time(seconds)}后追上。`,
  never: (group) => `按目前的速率，${group}永远追不上。`,
  range: (least, most) =>
    `从采样看，最快 ${time(least)}，${most === Infinity ? '也可能追不上' : `最慢 ${time(most)}`}。`,
  narrower: '加大 --sample 可以缩小范围。',
  seeNotes: '原因见说明。',
  without: (partitions) => `有 ${count(partitions)} 个分区未计入，见说明。`,
  stuck: (group) => `${group}卡住了，不是消费慢，扩容没有用。`,
  probablyStuck: (group) => `${group}很可能卡住了，除非有消费者的提交间隔比采样时间还长。`,
  crashing: (group) => `${group}很可能卡住了：采样期间有成员退出，它们的分区一直没有进展。`,
  unassigned: '未分配',
  noMembers: (group) => `${group}没有成员，积压不会减少。`,
  doubts: {
    'no-commits': (group, seconds) => `${group}可能卡住了，也可能是采样 ${time(seconds)}太短，没等到提交。`,
    'few-commits': (group, seconds) => `${group}在 ${time(seconds)}内提交次数太少，测不出速度。`,
    'one-reading': (group) => `${group}只有一次读数，能看出积压量，算不出速率。`,
    'lag-vanished': (group) => `${group}的最后一次读数没有积压。`,
    'no-progress': (group) => `${group}几乎没有进展，测不出速度。可能是卡住了，也可能正在重启。`,
    rebalancing: (group) =>
      `${group}正在再平衡，或有分区没分配出去。如果一直如此，检查消费者是否反复崩溃，或处理时间是否超过 max.poll.interval.ms。`,
  },
  unlessStuck: (offsets) => `前提是采样期间没有动的分区只是还没轮到：${offsets}。`,
  neverFrom: (rate) => `如果每秒写入达到 ${about(rate)} 条，就永远追不上。`,
  ifStopped: (seconds) => `如果生产者已经停了，需要 ${time(seconds)}。`,
  ifEven: '前提是各分区负载均匀，有热点分区就可能追不上。',
  losesFirst: '有消息可能来不及消费就被删除。',

  labels: {
    lag: '积压',
    observed: '观测',
    traffic: '流量',
    skew: '倾斜',
    slowest: '最慢消费者',
    stuck: '没有进展',
    retention: '过期风险',
    hotKey: '热点 key',
    first: '先止损',
    recommended: '建议',
    chosen: '所选方案',
    missed: '来不及',
    afterward: '后续',
    rehearsal: '演练',
    notes: '说明',
    next: '下一步',
  },
  lag: (records, partitions, consumers) =>
    `${messages(records)}，${count(partitions)} 个分区，${count(consumers)} 个消费者。`,
  rates: (produced, consumed) =>
    `每秒生产 ${about(produced)} 条${consumed === null ? '' : `，消费 ${about(consumed)} 条`}。`,
  idle: (consumers) => `其中 ${count(consumers)} 个没分到分区，加了也没用。`,
  uneven: '分区分不均匀，分得少的消费者帮不上它。',
  needed: (consumers) => `光是跟上生产就要 ${count(consumers)} 个消费者。`,
  noneKeepUp: (threads) => `光加消费者跟不上生产，至少要 ${count(threads)} 个线程，且负载均匀。`,
  slowest: (member, partitions, lag, consumed, produced) =>
    `${member}（${partitions}）还剩 ${messages(lag)}，每秒处理 ${about(consumed)} 条，新增 ${about(produced)} 条。`,
  partition: (index) => `分区 ${index}`,
  others: (seconds) => `其余分区的消化时间：${time(seconds)}。`,
  stall: (partition, offset, member, seconds) => `${partition} 停在 offset ${offset}（${member}，${time(seconds)}）`,
  causes: {
    stuck: '查消费者日志，看这个 offset 或紧随其后的消息是不是毒消息，或者有调用一直没返回。',
    'no-commit': '先查这个 offset 或紧随其后的消息是不是毒消息。处理慢、每次又拉得多的消费者也是这个现象。',
    'member-left':
      '检查是否有毒消息导致消费者崩溃，或处理时间超过了 max.poll.interval.ms。如果是你自己停掉的，请重新运行。',
    'open-transaction': '这里有未结束的事务挡住了 read_committed 消费者，可以用 kafka-transactions.sh 查。',
  },
  orWaiting: '如果是重试或延迟队列，消费者也可能只是在等这条消息到期。',
  sampleLonger: '延长采样时间（例如 --sample 6m），或者给出 --consumer-ms-per-record。',
  needsSpeed:
    '先启动消费者，或者给出 --consumer-ms-per-record 来估算各方案。Flink 等用 assign() 的客户端本来就没有成员，采样要覆盖它的几次提交。',
  deleted: (offsets) => `已有 ${count(offsets)} 个 offset 还没提交就被删除了。`,
  hotKey: (key, share, partition, seconds) =>
    `${partition} 里 ${percent(share)} 的消息属于${key === '' ? '同一个 key' : `“${key}”`}。要保证顺序，${seconds === Infinity ? '就永远追不上' : `至少要 ${time(seconds)}`}。`,

  sampling: '采样中',
  rehearsing: '演练中',
  elapsed: (seconds, of) => `${count(seconds)} / ${count(of)} 秒`,
  extended: '，提交次数太少，已延长采样',
  left: (records) => `还剩 ${count(records)} 条`,
  report: {
    title: '积压处理方案',
    sampled: (instant, seconds) => `采样 ${time(seconds)}，时间都从采样结束（${instant}）算起。`,
    remedies: '方案对比',
    legend:
      '耗时不含上线时间。过期条数是按当前保留配置最多会被删除的未消费消息数。下游 QPS 是峰值，按每条消息调用一次计算。瓶颈是继续扩容收效不大的原因。',
    steps: '操作步骤',
    placeholders: '把命令里大写的占位符换成实际的值。',
    alternative: (remedy) => `备选：${remedy}`,
    chart: '积压随时间的变化',
    rehearsalChart: '演练中的积压',
    timeAxis: '时间',
    lagAxis: '积压',
    records: '条',
    modelSource: '模型计算，不计过期删除',
    rehearsalSource: '在 mqlab 的 broker 上实测',
    deadline: '期限',
    firstLoss: '开始过期',
    predicted: '预测',
    measured: '实测',
    kills: { consumer: '杀掉消费者', dispatcher: '杀掉转发程序' },
    wrote: (path) => `已写入 ${path}`,
  },
};
