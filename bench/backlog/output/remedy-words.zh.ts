/** The Chinese text about loss, remedies and the rehearsal. */

import { size } from '../../common/measure/quantities.ts';
import { about, atMost, count, percent } from './quantities.ts';
import type { remedyEn } from './remedy-words.en.ts';
import { estimate, messages, time } from './units.zh.ts';

const roles = { consumer: '一个消费者', dispatcher: '转发程序' };

const members = (n: number | null): string => (n === null ? '消费者' : ` ${count(n)} 个消费者`);
const soon = (seconds: number): string => (seconds < 1 ? '随时可能' : `最早 ${time(seconds)}后`);

export const remedyZh: typeof remedyEn = {
  remedies: {
    wait: () => '维持现状',
    consumers: (n) => `${count(n)} 个消费者`,
    queues: (n) => `每个消费者 ${count(n)} 个内存队列`,
    'fan-out': (n) => `按 key 转发到 ${count(n)} 个分区`,
    'round-robin': (n) => `轮询转发到 ${count(n)} 个分区`,
    skip: () => '先跳过，之后补消费',
  },
  explained: {
    wait: () => '消费者不用调整。',
    consumers: (n) => `把消费者调整到 ${count(n)} 个。`,
    queues: (n, isByKey) =>
      `每个消费者内部${isByKey ? '按 key 分' : '轮询分到'} ${count(n)} 个内存队列，一个队列一个线程。只适用于耗时主要在等 I/O 的场景（否则加 --cpu-bound）。`,
    'fan-out': (n) => `按 key 转发到 ${count(n)} 个分区的临时主题，每个分区一个消费者。`,
    'round-robin': (n) => `轮询转发到 ${count(n)} 个分区的临时主题，每个分区一个消费者。消息会乱序。`,
    skip: () => '先跳到最新的 offset，跳过的消息用另一个消费者组补。',
  },
  limits: {
    partitions: '分区数',
    'hot-key': '热点 key',
    'no-key': '没有 key',
    'key-runs': '同 key 扎堆',
    dispatcher: '转发速度',
    downstream: '下游',
    disk: '磁盘空间',
  },
  noLoss: '未消费的消息不会过期。',
  noLossAssumed: '按给定或假设的保留配置不会过期。请核对主题实际的 retention.ms、retention.bytes 和 cleanup.policy。',
  tombstones: (topics, seconds) =>
    `受 delete.retention.ms 限制，${topics} 里未消费的墓碑消息${soon(seconds)}被清理，消费者会漏掉这些删除操作。`,
  olderValues: (topics) => `${topics} 开启了日志压实，同一个 key 有了新值，未消费的旧值就可能被清理。`,
  losesTombstones: '墓碑消息可能来不及消费就被清理。',
  tiered: (topics) => `${topics} 开启了分层存储，local.retention.* 不会丢消息，但读远端可能更慢。`,
  offsetsExpire: '组里没有成员的时间超过 offsets.retention.minutes（默认 7 天），已提交的 offset 会被删除。',
  delayCompaction: (topics, seconds) => `把 ${topics} 的 min.compaction.lag.ms 调大到 ${time(seconds)}。`,
  unlessLatestOnly: '如果业务只关心每个 key 的最新值，可以不调。',
  resetFirst: '启动或重启之前，先确认所有消费者都设置了 auto.offset.reset=earliest。',
  wouldSkip: (partitions, records) =>
    `${partitions} 没有有效的已提交 offset，用默认值会跳过 ${messages(records)}消息。`,
  lossUnchecked: '没有完整检查，见说明。',
  ifStill: '如果一直没有进展：',
  loss: ({ cause, seconds, records }, partition) =>
    `受 ${cause} 限制，${partition} 里未消费的消息${soon(seconds)}被删除。` +
    (records === Infinity ? '之后会持续丢消息。' : `全组可能丢约 ${messages(records)}。`),
  lossIfLatest: (records) => `如果 auto.offset.reset=latest，届时会跳过全部积压，约 ${messages(records)}。`,

  columns: ['方案', '耗时', '过期条数', '下游 QPS', '顺序', '重复消费', '瓶颈'],
  orders: { kept: '不变', 'per-key': '按 key 有序', lost: '乱序' },
  duplicates: { unchanged: '不变', rebalance: '再平衡时', crash: '崩溃时', replay: '补消费时' },
  moreConsumers: '增加消费者',
  rateLimitOnly: '只加限流',
  withRateLimit: '这是限流后的耗时，消费者必须限流。',
  sameConsumers: '消费者数量不用变。',
  needsRateLimit: (calls) => `需要限流，所有消费者合计每秒 ${atMost(calls)} 次调用。`,
  needsPolls: (settings) => `Java 消费者要设置 ${settings}，否则 poll 间隔可能超时。`,
  orderLabel: '顺序',
  allKeyless: '采样到的消息都没有 key，只有分区内的顺序。要保住这个顺序，加线程也快不了。',
  partlyKeyless: (share) =>
    `${percent(share)} 的消息没有 key。“按 key 有序”的方案把同一分区的这类消息交给一个线程，它们之间有序，但与有 key 的消息之间不保证顺序。`,
  keysUnseen: '假设消息都有 key，且业务只要求同 key 有序。没有 key 的消息仍然有序，但不会变快。',
  keyRuns: '同一个 key 的消息连续出现，会占满一个队列并挡住其他队列，可以试试加大 --queue-capacity。',
  ifAnyOrder: (seconds) => `如果不要求顺序，加 --any-order：轮询转发只要 ${time(seconds)}。`,
  compacted: '可能有',
  estimate,
  endless: '持续过期',
  raise: (topics, seconds, bytes) =>
    `调大保留上限（${topics}），至少 ${[seconds && time(seconds), bytes && `${size(bytes)}/分区`].filter(Boolean).join('、')}。`,
  theTopic: '积压的主题',
  disk: (bytes, free) => `最多多占 ${size(bytes)} 磁盘${bytes > free ? `，但只剩 ${size(free)}` : ''}。`,
  takes: (seconds, calls) => `预计耗时：${time(seconds)}，下游需承受每秒 ${about(calls)} 次调用。`,
  sizedFor: (seconds, isGiven) =>
    `${isGiven ? '' : '没有指定 --within，'}各方案的规模按 ${time(seconds)}追上计算，没留余量，也不含上线时间。`,
  tight: (spare) => `消费能力只富余 ${percent(spare)}，速率稍有偏差就追不上。`,
  missed: (seconds, isOrdered) => `${isOrdered ? '保证顺序的' : '所有'}方案都无法在 ${time(seconds)}内追上。`,
  fastest: '最快的做法：',
  downstreamNeeded: (calls) => `下游每秒至少要扛住 ${count(Math.ceil(calls))} 次调用才行。`,
  otherwise: '只能加快处理（例如批量写库），或者给生产者限流。',
  fallsBehindAgain: (consumers) =>
    `切回后，原来的消费者还会再积压。要么加快处理，要么分区和消费者都至少有 ${count(consumers)} 个，且负载均匀。`,
  next: '--steps 列出操作命令，--rehearse 演练方案，--out DIR 生成报告。',

  nothingToRehearse: '没有演练：没有能追上的方案，或者没有积压。',
  rehearsed: ({ run, measuredSeconds, produced, lost, duplicated, reordered }) =>
    `预测 ${about(run.predictedSeconds)} 秒，${measuredSeconds === null ? '但用了两倍时间仍未追上' : `实测 ${about(measuredSeconds)} 秒`}。` +
    `共 ${count(produced)} 条消息，丢失 ${count(lost)} 条，重复 ${count(duplicated)} 条，乱序 ${count(reordered)} 条。`,
  failed: '演练失败，不要按这些步骤操作。',
  calls: (calls, limit) => `折算到实际规模，每秒最多调用下游 ${about(calls)} 次，上限是 ${atMost(limit)} 次。`,
  replayed: 'key 的先后顺序与采样一致。',
  hadKeyless: (records) => `有 ${count(records)} 条消息没有 key。`,
  hadInvalidOffsets: (partitions) => `有 ${count(partitions)} 个分区没有有效的已提交 offset。`,
  expiryUntested: '演练不包括过期删除和日志压实。',
  killed: (kills) =>
    kills.length === 0 ? '没有注入故障。' : `期间在提交前杀掉了${kills.map(({ role }) => roles[role]).join('和')}。`,
  deduplicated: (records) => `消费者按原始 offset 去重了 ${count(records)} 条。`,
  needsIdempotence: '处理逻辑必须幂等。',
  setup: (records, consumers, of, ms) =>
    `演练用的是 mqlab 自带的 broker，积压 ${count(records)} 条，${count(of)} 个消费者${consumers < of ? `中只跑了最慢的 ${count(consumers)} 个` : ''}。处理逻辑只是等待 ${about(ms)} ms，不是你的代码。`,
  timeScaled: (factor) => `所有速率都乘了 ${about(1 / factor)}。`,
  fewerArrivals: '这个方案余量很小，所以演练时调低了生产速率。',

  steps: {
    checkRetention: '先查当前配置，两个上限都不要调小。',
    logGrows: '期间日志会变大。',
    compactionDeadline: 'max.compaction.lag.ms 也会一并调大，请确认不违反数据删除的时限要求。',
    saveOffsets: '备份已提交的 offset。万一过期，用 --from-file 恢复，否则会从头重新消费。',
    copyOffsets: '导出已提交的 offset，复制给一个新的消费者组。确认新组能看到积压，再做下一步。',
    throttle: (calls) => `给所有消费者加一个共用的限流器，合计每秒 ${atMost(calls)} 次调用。`,
    queues: (n, capacity) => `每个消费者建 ${count(n)} 个容量为 ${count(capacity)} 的队列，一个队列一个线程。`,
    queueByKey: '用 key 哈希的高位选队列，因为同一分区的 key 取模结果相同。',
    watermark: '每个分区只提交到最小的未完成 offset。',
    backpressure: '队列满时 pause 分区，但继续 poll。分区被收回时，丢弃排队的消息，等处理中的完成后再提交。',
    dispatcher: (topic) =>
      `写一个转发程序，把消息原样写入 ${topic}，设置 acks=all 和 enable.idempotence=true。在 header 里带上原始的主题、分区和 offset，收到确认后再提交。`,
    partitionByKey: '按 key 选分区。',
    byPartition: '没有 key 的消息用原分区名代替 key，以保持顺序。',
    inTurn: '消息轮流分配，会乱序。',
    start: {
      consumers: (n, group) => `在消费者组 ${group} 里运行${members(n)}。`,
      workers: (n, group, topic) => `用新的消费者组 ${group} 启动${members(n)}，读 ${topic}。`,
      dispatchers: (n, group, topics) =>
        `用消费者组 ${group} 启动 ${count(n!)} 个转发程序，读 ${topics}，沿用原消费者的 isolation.level。`,
      replayers: (n, group) =>
        `用消费者组 ${group} 启动${members(n)}，补消费到刚才输出的 offset。要赶在消息过期、该组的 offset 过期（offsets.retention.minutes）之前。旧消息会晚于新消息处理，所以要比较版本号。`,
    },
    deduplicate: '按 header 里原始的主题、分区和 offset 去重。',
    severalTopics: '临时主题里混有多个主题的消息，要按原始主题选择反序列化器和处理逻辑。',
    noPartitions: '不要扩分区：已有的消息不会迁移。',
    uncommitted: (partitions) => `${partitions} 没有提交过 offset，会从头消费。如果不需要这些消息，先提交一个 offset。`,
    ifNoFaster: '如果消费速率没有提高，说明瓶颈在下游，请切回，并用 --downstream-limit 重新估算。',
    smallPolls: '一次拉得更多可能超过 max.poll.interval.ms。max.poll.records 已经更小的不用改，librdkafka 没有这一项。',
    settings: '每个实例都要设置：',
    stop: {
      consumers: '停掉原来的消费者，等到组里没有成员。',
      dispatchers: '切回：两个组的 lag 都很小时，停掉转发程序。',
      workers: '这之后才能停掉临时消费者。',
    },
    notRolling: '只有所有实例都已经是 auto.offset.reset=earliest，才可以滚动重启。',
    plain: {
      'make-idempotent': '保证处理幂等，处理完再提交。崩溃或再平衡后，上次提交之后的消息会重复消费。',
      'create-topic':
        '创建临时主题，原主题设了 max.message.bytes 或 min.insync.replicas 的话一并加上。如果名字已被占用，后面各步都换成新名字。',
      watch: '观察 lag 和下游系统。',
      drain: '等临时组在每个有消息的分区上 lag 都降到零，否则新消息会跑到旧消息前面。',
      'scale-back': '切回：积压清完后，恢复原来的消费者数或线程数。',
      'stay-scaled': '积压清完后不要切回，原来的规模跟不上生产速率。',
      'delete-topic': '删除临时主题。',
      'skip-to-end': '把原来的组重置到最新的 offset，保存命令的输出。',
      restore: '积压全部处理完后，恢复原来的配置。如果原来用的是 broker 默认值，改用 --delete-config。',
    },
  },
};
