/** The text of the result of a user's lab, in each language. The calls in a story are code, and are not translated. */
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { TargetKind } from '../../targets/target.ts';
import type { LabFault } from '../define-lab.ts';

const en = {
  targets: { sim: 'simulator', local: 'real broker', external: 'your cluster' },
  faults: {
    crash: (time) => `crashes, and restarts after ${time}`,
    pause: (time) => `is paused for ${time}, and its standby takes over`,
    restart: () => 'is asked to shut down, and then restarts',
    rebalance: (_, role) => `${role} the group`,
    resend: (time) => `a record is sent again after ${time}`,
    'slow-store': (time) => `its next store call takes ${time}`,
    'store-error': () => 'its current or next store call throws an error',
    'send-error': () => 'its current or next send throws an error',
    'commit-error': () => 'its next commit fails',
    'lost-request': (_, frame) => `the connection closes before the broker gets its ${frame}`,
    'lost-response': (_, frame) => `the broker has executed its request, but a reset replaces the ${frame}`,
    'slow-request': (time, frame) => `its ${frame} takes ${time} to arrive`,
    'slow-response': (time, frame) => `its ${frame} takes ${time} to arrive`,
    'hung-connection': (_, frame) => `its ${frame} never arrives, and the connection stays open`,
    'rejected-write': () => 'the broker rejects its Produce request with a retriable error',
    outage: (time) => `no broker is reachable for ${time}, and then all connections are reset`,
    'lagging-followers': (time) => `its followers stop replicating for ${time}`,
    'kill-broker': (time) => `is killed, and restarts after ${time}`,
    'disconnect-broker': (time) => `is cut off from the other brokers and the controller for ${time}`,
    'power-loss': (time) => `loses power and its unflushed data, and restarts after ${time}`,
    'add-partitions': (_, topic) => `${topic} gets more partitions`,
    'missing-topic': (time) => `the topics are created only after ${time}`,
    'recreate-topic': (time, topic) => `${topic} is deleted, and created again after ${time}`,
  } as Readonly<Record<LabFault, (time: string, role?: string) => string>>,
  fault: 'FAULT',
  exits: 'exits, and restarts',
  failed: (reason: string) => ` (failed: ${reason})`,
  unanswered: ' (no response)',
  requested: ' (requested)',
  aborted: ' (aborted)',
  unknown: (reason: string) => ` (outcome unknown: ${reason})`,
  acknowledged: (place: string) => ` succeeds${place && `: ${place}`}`,
  withoutAcks: ' (acks=0, no acknowledgement)',
  startsAtEnd: (place: string) => `: no committed offset, so it starts at the end, ${place} (auto.offset.reset)`,
  skips: (id: string, place: string) => `, which skips ${id} at ${place}`,
  cluster: {
    append: (ids: string, place: string, isr: string, isRepeat: boolean) =>
      `appends ${ids}${isRepeat ? ' again' : ''} at ${place} (ISR: ${isr})`,
    replicate: (ids: string, _partition: string) => `replicates ${ids}`,
    isr: (partition: string, isr: string) => `the ISR of ${partition} is now ${isr}`,
    election: (partition: string, isUnclean: boolean, lacked: string) =>
      `is elected leader of ${partition}${isUnclean ? ' from outside the ISR (unclean election)' : ''}${lacked && `, and does not have ${lacked}`}`,
    truncate: (ids: string, partition: string) =>
      `truncates ${partition} to match the new leader, which removes ${ids}`,
    unflushed: (ids: string, partition: string) => `restarts without ${ids}: ${partition} was not flushed to disk`,
    rejoin: (ids: string, partition: string) => `restarts as a follower of ${partition}, without ${ids}`,
    retention: (ids: string, partition: string) => `retention deletes ${ids} from ${partition}`,
    compaction: (ids: string, partition: string) => `compaction removes ${ids} from ${partition}`,
    abort: (ids: string, partition: string) =>
      `the transaction of ${ids} is aborted. It stays in ${partition}, and only read_committed skips it`,
  },
  holds: (partition: string, records: string) => `${partition} holds ${records}`,
  isEmpty: (topic: string) => `${topic} holds no records`,
  omitted: (count: number) => `${count} more steps`,
  findings: {
    'EFFECT-LOSS': ([id]) => `${id} was never applied.`,
    'EFFECT-DUPLICATE': ([id]) => `${id} was applied more than once.`,
    'KEY-ORDER': ([first, second]) =>
      `${second} was applied before ${first}, which has the same key and was sent first.`,
  } as Readonly<Record<string, (ids: readonly string[]) => string>>,
  findingsOfOutput: {
    'EFFECT-LOSS': ([id], topics) => `${id} is lost: it is not in ${topics} at the end.`,
    'EFFECT-DUPLICATE': ([id], places) => `${id} was written more than once: ${places}.`,
    'KEY-ORDER': ([first, second], places) =>
      `${second} can be read before ${first}, which has the same key and came first. They are at ${places}.`,
  } as Readonly<Record<string, (ids: readonly string[], where: string) => string>>,
  stillWaits: (limit: string, detail: string) =>
    `The application still waits after ${limit} without progress. ${detail} Set idleMs above its longest wait. If it would wait for ever, add 'no-stall' to the checks.`,
  unmarked: (topic: string) =>
    `A record is missing or duplicated in ${topic}, which no check covers. Set "output" of that topic to true or false.`,
  ambiguousRewind:
    'Your client committed an older offset right after a rebalance. Its requests do not show whether that was a seek or a stale commit.',
  stalled: (detail: string) => `The application stalls. ${detail}`,
  held: (runs: number) => `No violation in ${runs} ${runs === 1 ? 'run' : 'runs'}.`,
  sampled: (side: string, tried: number, of: number) =>
    `The search of ${side} tried ${tried} of the ${of} ways to place one fault. For all, use fewer records or raise --runs.`,
  searchedRecords: (side: string, count: number, of: number) =>
    `${side} ran without faults on all ${of} records, and with faults on the first ${count}, which reach the same calls.`,
  missed: {
    'lagging-followers': 'The fault lagging-followers never took effect. It needs a topic with two or more replicas.',
    'disconnect-broker': 'The fault disconnect-broker never took effect. It needs a topic with two or more replicas.',
    'add-partitions':
      'The fault add-partitions never took effect: no record was sent after it. Give a record a delayMs.',
    effect: 'The application never calls store.apply, and writes to no topic with "output: true".',
    accept: 'The producer never calls source.accept, so no record can be lost.',
    send: "The lab has a producer's settings, but no program uses the producer of its context. A client that you import has its own options.",
    commit: 'The application never commits a partition that it has polled, so no-rewind cannot fail.',
    'same-key': 'No two records have the same key, so key-order cannot fail.',
    failure: "The simulator's failure did not recur. It may depend on timing, or on the number of brokers.",
  } as Readonly<Record<string, string>>,
  notFired: (fault: string) => `The fault ${fault} never took effect: no run made a call that it applies to.`,
  unjudged: 'A call was still in flight at the end of a run.',
  smallest: (side: string, where: string) => `The failing run of ${side} (${where}):`,
  shrunk: (where: string, kept: number, of: number) => `${where}, shrunk to ${kept} of ${of} records`,
  further: (side: string, detail: string) => `The failing run of ${side} has another violation: ${detail}`,
  replayed: 'The replayed run:',
  legend:
    'p1 is a producer, c1 a consumer, b1 a broker and r1 a record. orders-0@2 is a topic, a partition and an offset.',
  replay: 'Replay, with every step and the output of console.log:',
  times: (times: string) => `Time from the first poll to the last effect, simulated without faults: ${times}.`,
  settings: (side: string, settings: string) => `${side} has ${settings}.`,
  waited: (side: string, limit: string) =>
    `In the failing run of ${side}, a process still had a timer or watched the clock. The run waited ${limit}, and then skipped ahead to its timers.`,
  offeredAgain: "After a crash, the source offers a record again. For a caller that gives up, add 'once: true' to it.",
  noFaults: 'The lab lists no faults, so only the timing and the size of polls varied.',
  lacks: {
    sim: () => '',
    local: (faults) => `Real processes lack the fault ${faults}.`,
    external: (faults) =>
      `On your cluster, mqlab lacks the fault ${faults}. --kill-broker enables kill-broker, and --pause-broker enables lagging-followers.`,
  } as Readonly<Record<TargetKind, (faults: string) => string>>,
  skipped: {
    duration: (side, time) => `${side} ran only in the simulator, because a real run would take ${time}.`,
    faults: (side, faults) => `${side} ran only in the simulator, because it needs the fault ${faults}.`,
    settings: (side, names) => `${side} was not repeated on your cluster, because mqlab cannot set ${names} there.`,
  } as Readonly<Record<'duration' | 'faults' | 'settings', (side: string, detail: string) => string>>,
  notFound: (side: string) =>
    `Look at one run of ${side}: can its records, settings and faults cause the bug? If so, raise --runs.`,
  onePlan:
    'A replay tests one plan. After a code change, the same bug may need another plan. To test a fix, run without --replay.',
  asExpected: 'As expected.',
  inconclusive: 'INCONCLUSIVE: see above.',
  unexpected: {
    fail: (side: string) => `UNEXPECTED: ${side} should fail, but passes.`,
    pass: (side: string) => `UNEXPECTED: ${side} should pass, but fails.`,
    stall: (side: string) => `UNEXPECTED: ${side} stalls. If that is the bug, add 'no-stall' to the checks.`,
    other: (side: string) => `UNEXPECTED: ${side} violates a check that "expect" does not list.`,
  },
  changed: 'This run differs from the one that created the token. The file has changed.',
  otherRelease: (command: string) =>
    `Another release of mqlab created this token, and this one cannot replay the same run. To find the failure again:\n  ${command}`,
  otherClient: (then: string, now: string) => `The token was created with ${then}, and this run has ${now}.`,
  clients: (names: string) => `Client: ${names}.`,
  otherFile: (file: string) => `The token was created for ${file}.`,
  example: (side: string) => `To see every step of one run of ${side}:`,
  searching: 'searching',
  repeating: 'repeating the plan in real time',
  columns: ['Application', 'Target', 'Verdict', 'Result'],
  timeline: 'Timeline',
  diff: 'The bug and its fix',
  method: 'Method',
  methodText: (records: number, faults: string) =>
    `Records: ${records}. Faults: ${faults}. The simulator tries single faults at the calls and requests of the application, then further faults at the points that these open, and then random combinations. A real target repeats one of these plans. The store is always in mqlab's memory. A pass is evidence, not proof.`,
  next: 'Try next',
  report: (file: string) => `Report: ${file}`,
};

const frameZh = (frame = ''): string => frame.replace('request', '请求').replace('response', '响应');

export type Words = typeof en;

const zh: Words = {
  targets: { sim: '模拟器', local: '真实 broker', external: '你的集群' },
  faults: {
    crash: (time) => `宕机，${time} 后重启`,
    pause: (time) => `卡住 ${time}，备用消费者加入`,
    restart: () => '收到停机请求，退出后重启',
    rebalance: (_, role) => (role === 'joins' ? '加入消费者组' : '离开消费者组'),
    resend: (time) => `生产者在 ${time} 后重发一条消息`,
    'slow-store': (time) => `下一次存储调用耗时 ${time}`,
    'store-error': () => '当前或下一次存储调用抛出异常',
    'send-error': () => '当前或下一次发送抛出异常',
    'commit-error': () => '下一次提交失败',
    'lost-request': (_, frame) => `${frameZh(frame)}到达 broker 之前，连接被关闭`,
    'lost-response': (_, frame) => `broker 已执行请求，但连接在 ${frameZh(frame)}到达前被重置`,
    'slow-request': (time, frame) => `${frameZh(frame)}延迟 ${time} 才到达`,
    'slow-response': (time, frame) => `${frameZh(frame)}延迟 ${time} 才到达`,
    'hung-connection': (_, frame) => `${frameZh(frame)}一直没有到达，连接也没有断开`,
    'rejected-write': () => 'broker 以可重试的错误拒绝了它的 Produce 请求',
    outage: (time) => `所有 broker 在 ${time} 内不可达，随后连接全部重置`,
    'lagging-followers': (time) => `它的 follower 停止复制 ${time}`,
    'kill-broker': (time) => `被杀掉，${time} 后重启`,
    'disconnect-broker': (time) => `与其他 broker 和 controller 断开 ${time}`,
    'power-loss': (time) => `断电，丢失未刷盘的数据，${time} 后重启`,
    'add-partitions': (_, topic) => `${topic} 增加分区`,
    'missing-topic': (time) => `主题在 ${time} 后才创建`,
    'recreate-topic': (time, topic) => `${topic} 被删除，${time} 后重建`,
  },
  fault: '故障',
  exits: '退出，随后重启',
  failed: (reason) => `（失败：${reason}）`,
  unanswered: '（没有响应）',
  requested: '（已发出请求）',
  aborted: '（事务已中止）',
  unknown: (reason) => `（结果未知：${reason}）`,
  acknowledged: (place) => ` 成功${place && `：${place}`}`,
  withoutAcks: '（acks=0，不等待确认）',
  startsAtEnd: (place) => `：没有已提交的 offset，从末尾 ${place} 开始消费（auto.offset.reset）`,
  skips: (id, place) => `，跳过了 ${place} 处的 ${id}`,
  cluster: {
    append: (ids, place, isr, isRepeat) => `把 ${ids} ${isRepeat ? '再次' : ''}写入 ${place}（ISR：${isr}）`,
    replicate: (ids) => `从 leader 复制 ${ids}`,
    isr: (partition, isr) => `${partition} 的 ISR 变为 ${isr}`,
    election: (partition, isUnclean, lacked) =>
      `${isUnclean ? '不在 ISR 中，通过 unclean 选举成为' : '当选'} ${partition} 的 leader${lacked && `，但它没有 ${lacked}`}`,
    truncate: (ids, partition) => `按新 leader 截断 ${partition}，${ids} 被删除`,
    unflushed: (ids, partition) => `重启后 ${partition} 里没有 ${ids}，因为还没刷盘`,
    rejoin: (ids, partition) => `重启后成为 ${partition} 的 follower，已经没有 ${ids}`,
    retention: (ids, partition) => `${partition} 里的 ${ids} 被保留策略清理`,
    compaction: (ids, partition) => `${partition} 里的 ${ids} 被日志压实清理`,
    abort: (ids, partition) => `${ids} 所在的事务被中止。消息仍留在 ${partition} 里，只有 read_committed 会跳过`,
  },
  holds: (partition, records) => `${partition} 里有 ${records}`,
  isEmpty: (topic) => `${topic} 里没有消息`,
  omitted: (count) => `省略 ${count} 步`,
  findings: {
    'EFFECT-LOSS': ([id]) => `${id} 一直没有被处理。`,
    'EFFECT-DUPLICATE': ([id]) => `${id} 被重复处理。`,
    'KEY-ORDER': ([first, second]) => `${first} 和 ${second} 的 key 相同，后发的 ${second} 却先被处理。`,
  },
  findingsOfOutput: {
    'EFFECT-LOSS': ([id], topics) => `${id} 丢失：结束时不在 ${topics} 里。`,
    'EFFECT-DUPLICATE': ([id], places) => `${id} 被重复写入：${places}。`,
    'KEY-ORDER': ([first, second], places) =>
      `${first} 和 ${second} 的 key 相同，后到的 ${second} 却可能先被读到。它们位于 ${places}。`,
  },
  stillWaits: (limit, detail) =>
    `应用 ${limit} 没有进展，但仍在等待。${detail} 请把 idleMs 设得比它最长的等待还大。如果它会一直等下去，请在 checks 里加上 'no-stall'。`,
  unmarked: (topic) => `${topic} 里有消息缺失或重复，但没有检查覆盖它。请把该主题的 "output" 设为 true 或 false。`,
  ambiguousRewind: '客户端在再均衡后立刻提交了较旧的 offset。从请求看不出这是 seek 还是过期的提交。',
  stalled: (detail) => `消费停滞。${detail}`,
  held: (runs) => `运行 ${runs} 次，未发现问题。`,
  sampled: (side, tried, of) => `${side} 的 ${of} 个单故障计划只试了 ${tried} 个。可以减少消息条数，或调大 --runs。`,
  searchedRecords: (side, count, of) =>
    `${side} 不带故障运行了全部 ${of} 条消息，带故障运行了前 ${count} 条，两者经过的调用相同。`,
  missed: {
    'lagging-followers': '故障 lagging-followers 从未生效，它需要至少有两个副本的主题。',
    'disconnect-broker': '故障 disconnect-broker 从未生效，它需要至少有两个副本的主题。',
    'add-partitions': '故障 add-partitions 从未生效，因为它之后没有再发送消息。请给某条消息设置 delayMs。',
    effect: '应用从未调用 store.apply，也没有写入标有 "output: true" 的主题。',
    accept: '生产者从未调用 source.accept，不可能判定丢消息。',
    send: '实验设置了生产者参数，但没有程序使用上下文里的 producer。自己导入的客户端要用它自己的选项来配置。',
    commit: '应用从未提交它 poll 过的分区，no-rewind 不可能失败。',
    'same-key': '没有 key 相同的消息，key-order 不可能失败。',
    failure: '模拟器里的故障没有复现，它可能依赖时序或 broker 的数量。',
  },
  notFired: (fault) => `故障 ${fault} 从未生效，没有哪次运行发起了会受它影响的调用。`,
  unjudged: '运行结束时仍有调用没有返回。',
  smallest: (side, where) => `${side} 出错的过程（${where}）：`,
  shrunk: (where, kept, of) => `${where}，已从 ${of} 条消息缩减到 ${kept} 条`,
  further: (side, detail) => `${side} 的这次运行还违反了另一项检查：${detail}`,
  replayed: '重放的过程：',
  legend: 'p1 是生产者，c1 是消费者，b1 是 broker，r1 是消息，orders-0@2 表示主题、分区和 offset。',
  replay: '重放（显示每一步和 console.log 的输出）：',
  times: (times) => `没有故障时，从第一次 poll 到处理完的模拟时间：${times}。`,
  settings: (side, settings) => `${side} 的参数：${settings}。`,
  waited: (side, limit) =>
    `${side} 出错的那次运行中，仍有进程在按时间等待。运行等待了 ${limit}，随后快进到了它的定时器。`,
  offeredAgain: "宕机后，source 会重新提供未接受的消息。如果调用方不会重试，请给消息加上 'once: true'。",
  noFaults: '实验没有列出故障，所以只改变了时序和每次 poll 的条数。',
  lacks: {
    sim: () => '',
    local: (faults) => `真实进程不支持故障 ${faults}。`,
    external: (faults) =>
      `mqlab 无法在你的集群上注入故障 ${faults}。kill-broker 需要 --kill-broker，lagging-followers 需要 --pause-broker。`,
  },
  skipped: {
    duration: (side, time) => `${side} 只在模拟器里运行，因为真实运行一次需要 ${time}。`,
    faults: (side, faults) => `${side} 只在模拟器里运行，因为它需要故障 ${faults}。`,
    settings: (side, names) => `${side} 没有在你的集群上重复，因为 mqlab 无法在那里设置 ${names}。`,
  },
  notFound: (side) => `请查看 ${side} 的某一次运行，确认这些消息、参数和故障能触发问题。如果能，再调大 --runs。`,
  onePlan:
    '重放只运行一个故障计划。代码改动后，同一个问题可能要换一个计划才会出现。要验证修复，请去掉 --replay 再运行。',
  asExpected: '符合预期。',
  inconclusive: '无法判定，原因见上。',
  unexpected: {
    fail: (side) => `不符合预期：${side} 本该出错，却通过了。`,
    pass: (side) => `不符合预期：${side} 本该通过，却出错了。`,
    stall: (side) => `不符合预期：${side} 消费停滞。如果这正是要复现的问题，请在 checks 里加上 'no-stall'。`,
    other: (side) => `不符合预期：${side} 违反了 "expect" 没有列出的检查。`,
  },
  changed: '本次运行与生成令牌的那次不同，实验文件已经变了。',
  otherRelease: (command) =>
    `这个令牌由另一个版本的 mqlab 生成，当前版本无法重放同一次运行。要重新找到这个问题，请运行：\n  ${command}`,
  otherClient: (then, now) => `生成令牌时用的是 ${then}，本次运行用的是 ${now}。`,
  clients: (names) => `客户端：${names}。`,
  otherFile: (file) => `这个令牌是为 ${file} 生成的。`,
  example: (side) => `查看 ${side} 某一次运行的每一步：`,
  searching: '正在搜索',
  repeating: '正在按真实时间重复',
  columns: ['应用', '环境', '结论', '结果'],
  timeline: '时间线',
  diff: '错误写法与修复',
  method: '方法',
  methodText: (records, faults) =>
    `消息 ${records} 条，故障：${faults}。模拟器先在应用的调用和请求处注入单个故障，再在它们引出的新位置追加故障，最后尝试随机组合。真实环境只重复其中一个计划。存储始终在 mqlab 的内存里。通过只是证据，不是证明。`,
  next: '接下来试试',
  report: (file) => `报告：${file}`,
};

export const USER_LAB_WORDS: Readonly<Record<Language, typeof en>> = { en, zh };
