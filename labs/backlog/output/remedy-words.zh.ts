/** The Chinese text about loss, remedies and the rehearsal. */
import { about, count, percent, size } from './quantities.ts';
import type { remedyEn } from './remedy-words.en.ts';
import { estimate, messages, time } from './units.zh.ts';

const roles = { consumer: '一个消费者', dispatcher: '转发程序' };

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
    queues: (n) =>
      `每个消费者内部按 key 分 ${count(n)} 个内存队列，一个队列一个线程。只适用于耗时主要在等 I/O 的场景（否则加 --cpu-bound）。`,
    'fan-out': (n) => `按 key 转发到 ${count(n)} 个分区的临时主题，每个分区一个消费者。`,
    'round-robin': (n) => `轮询转发到 ${count(n)} 个分区的临时主题，每个分区一个消费者。同一个 key 的消息会乱序。`,
    skip: () => '先跳到最新的 offset，跳过的消息用另一个消费者组补。',
  },
  limits: { partitions: '分区数', 'hot-key': '热点 key', dispatcher: '转发速度', downstream: '下游', disk: '磁盘空间' },
  noLoss: (isAssumed) => `${isAssumed ? '按说明里的假设，' : ''}未消费的消息不会过期。`,
  lossUnchecked: '没有完整检查，见说明。',
  ifStill: '如果一直没有进展：',
  loss: ({ cause, seconds, records }, partition) =>
    `受 ${cause} 限制，${partition} 里未消费的消息${seconds < 1 ? '随时可能' : `最早 ${time(seconds)}后`}被删除。` +
    (records === Infinity ? '之后会持续丢消息。' : `全组可能丢约 ${messages(records)}。`),
  lossIfLatest: (records) => `如果 auto.offset.reset=latest，届时会跳过全部积压，约 ${messages(records)}。`,

  columns: ['方案', '耗时', '过期条数', '下游 QPS', '顺序', '重复消费', '瓶颈'],
  orders: { kept: '不变', 'per-key': '按 key 有序', lost: '乱序' },
  duplicates: { unchanged: '不变', rebalance: '再平衡时', crash: '崩溃时', replay: '补消费时' },
  moreConsumers: '增加消费者',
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
  missed: (seconds) => `保证 key 有序的方案都无法在 ${time(seconds)}内追上。`,
  fastest: '最快的做法：',
  downstreamNeeded: (calls) => `下游每秒至少要扛住 ${count(Math.ceil(calls))} 次调用才行。`,
  otherwise: '只能加快处理（例如批量写库），或者给生产者限流。',
  fallsBehindAgain: (consumers) =>
    `切回后，原来的消费者还会再积压。要么加快处理，要么分区和消费者都至少有 ${count(consumers)} 个，且负载均匀。`,
  next: '--steps 列出操作命令，--rehearse 演练方案，--out DIR 生成报告。',

  nothingToRehearse: '没有演练：没有能追上的方案，或者没有积压。',
  rehearsed: ({ run, measuredSeconds, produced, lost, duplicated, reordered }) =>
    `预测 ${about(run.predictedSeconds)} 秒，${measuredSeconds === null ? '但用了两倍时间仍未追上' : `实测 ${about(measuredSeconds)} 秒`}。` +
    `共 ${count(produced)} 条消息，丢失 ${count(lost)} 条，重复 ${count(duplicated)} 条，同 key 乱序 ${count(reordered)} 条。`,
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
    startConsumers: (n) => `把消费者调整到 ${count(n)} 个。不要扩分区：已有的消息不会迁移。`,
    queues: (n) =>
      `每个消费者建 ${count(n)} 个有界队列，一个队列一个线程。用 key 哈希的高位选队列，因为同一分区的 key 取模结果相同。没有 key 的消息均匀分配。`,
    watermark: '设置 enable.auto.commit=false。每个分区只提交到最小的未完成 offset。',
    backpressure: '队列满时 pause 分区，但继续 poll。分区被收回时，丢弃排队的消息，等处理中的完成后再提交。',
    idempotent: '保证处理幂等。崩溃或再平衡后，上次提交之后的消息会重复消费。',
    throttle: (calls) => `给消费者限流，合计每秒 ${about(calls)} 次调用。`,
    createTopic:
      '创建临时主题，原主题设了 max.message.bytes 或 min.insync.replicas 的话一并加上。如果名字已被占用，后面各步都换成新名字。',
    stopConsumers: '停掉原来的消费者，等到组里没有成员。',
    startWorkers: (n, group) =>
      `用新的消费者组 ${group} 启动 ${count(n)} 个消费者读临时主题，设置 auto.offset.reset=earliest。`,
    startDispatchers: (n, group) =>
      `用消费者组 ${group} 启动 ${count(n)} 个转发程序，沿用原消费者的 isolation.level，并设置 enable.auto.commit=false 和 auto.offset.reset=earliest。它只转发不做业务，开启 acks=all 和幂等，收到确认后再提交。`,
    byKey: '保留原来的 key，用 murmur2 分区器（librdkafka 里是 murmur2_random）。',
    roundRobin: '轮流发往各个分区。',
    origin: '在 header 里带上原始的主题、分区和 offset，供消费者去重。',
    watch: '观察 lag 和下游系统。',
    scaleBack: '切回：积压清完后，恢复原来的消费者数或线程数。',
    keepScaled: '积压清完后不要切回，原来的规模跟不上生产速率。',
    stopDispatchers: '切回：两个组的 lag 都很小时，停掉转发程序，再等临时组的 lag 降到零。',
    restart: '这之后才能停掉临时消费者、启动原来的消费者，否则新消息会跑到旧消息前面。',
    deleteTopic: '删除临时主题。',
    restoreRetention: '积压清完后，恢复原来的保留配置。如果原来用的是 broker 默认值，改用 --delete-config。',
    saveOffsets: '导出已提交的 offset，复制给一个新的消费者组。确认新组能看到积压，再做下一步。',
    skipToEnd: '把原来的组重置到最新的 offset，保存命令的输出，再启动消费者。',
    replay: (group) =>
      `在消息过期前，用消费者组 ${group}（auto.offset.reset=earliest）补消费到上一步的 offset。旧消息会晚于新消息处理，所以要比较版本号。`,
  },
};
