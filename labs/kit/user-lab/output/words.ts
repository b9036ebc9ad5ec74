/** The text of the result of a user's lab, in each language. The calls in a story are code, and are not translated. */
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { LabFault } from '../define-lab.ts';

const en = {
  targets: { sim: 'simulator', local: 'real broker', external: 'your cluster' },
  faults: {
    crash: (time) => `crashes, and restarts after ${time}`,
    pause: (time) => `is paused for ${time}, and a standby consumer joins`,
    restart: () => 'is asked to shut down, and then restarts',
    rebalance: () => 'another consumer joins or leaves its group',
    resend: (time) => `the producer sends a record again after ${time}`,
    'slow-store': (time) => `its next store call takes ${time}`,
    'store-error': () => 'its current or next store call throws an error',
    'send-error': () => 'its current or next send throws an error',
  } as Readonly<Record<LabFault, (time: string) => string>>,
  fault: 'FAULT',
  exits: 'exits with an error, and restarts',
  outcomes: { ok: '', fail: ' (failed)', info: ' (no response)' },
  omitted: (count: number) => `${count} more steps`,
  findings: {
    'EFFECT-LOSS': ([id]) => `${id} was never applied.`,
    'EFFECT-DUPLICATE': ([id]) => `${id} was applied more than once.`,
    'KEY-ORDER': ([first, second]) =>
      `${second} was applied before ${first}, which has the same key and was sent first.`,
  } as Readonly<Record<string, (ids: readonly string[]) => string>>,
  stalled: (detail: string) => `The application stalls. ${detail}`,
  held: (runs: number) => `No violation in ${runs} ${runs === 1 ? 'run' : 'runs'}.`,
  missed: {
    effect: 'The application never calls store.apply, so there is nothing to check.',
    'same-key': 'No two records have the same key, so key-order cannot fail.',
    failure: "The simulator's failure did not recur with real timing.",
  } as Readonly<Record<string, string>>,
  notFired: (fault: string) =>
    `The fault ${fault} never took effect, because the application made no call that it applies to.`,
  unjudged: 'A call was still in flight at the end of a run.',
  smallest: (side: string, where: string) => `The failing run of ${side} (${where}):`,
  replayed: 'The replayed run:',
  legend: 'p1 is the producer, c1, c2, … are consumers, and orders-0@2 is a topic, a partition and an offset.',
  replay: 'Replay, with every step and the output of console.log:',
  times: (times: string) => `Time from the first poll to the last effect, simulated without faults: ${times}.`,
  noFaults: 'The lab lists no faults, so only the timing and the size of polls varied.',
  tooLong: (side: string, time: string) => `${side} was not repeated in real time, because its run would take ${time}.`,
  asExpected: 'As expected.',
  inconclusive: 'INCONCLUSIVE: see above.',
  unexpected: {
    fail: (side: string) =>
      `UNEXPECTED: ${side} should fail, but passes. Try other faults or records, or a higher --runs.`,
    pass: (side: string) => `UNEXPECTED: ${side} should pass, but fails.`,
    stall: (side: string) => `UNEXPECTED: ${side} stalls. If that is the bug, add 'no-stall' to the checks.`,
  },
  changed: 'This run differs from the one that created the token. The file or the release of mqlab has changed.',
  searching: 'searching',
  repeating: 'repeating the plan in real time',
  columns: ['Application', 'Target', 'Verdict', 'Result'],
  timeline: 'Timeline',
  diff: 'The bug and its fix',
  method: 'Method',
  methodText: (records: number, faults: string) =>
    `Records: ${records}. Faults: ${faults}. The simulator tries single faults before and after the calls of the application, and then random combinations. A real target repeats one of these plans. The store is always in mqlab's memory. A pass is evidence, not proof.`,
  next: 'Try next',
  report: (file: string) => `Report: ${file}`,
};

const zh: typeof en = {
  targets: { sim: '模拟器', local: '真实 broker', external: '你的集群' },
  faults: {
    crash: (time) => `宕机，${time} 后重启`,
    pause: (time) => `卡住 ${time}，备用消费者加入`,
    restart: () => '收到停机请求，退出后重启',
    rebalance: () => '另一个消费者加入或离开消费者组',
    resend: (time) => `生产者在 ${time} 后重发一条消息`,
    'slow-store': (time) => `下一次存储调用耗时 ${time}`,
    'store-error': () => '当前或下一次存储调用抛出异常',
    'send-error': () => '当前或下一次发送抛出异常',
  },
  fault: '故障',
  exits: '异常退出，随后重启',
  outcomes: { ok: '', fail: '（失败）', info: '（没有响应）' },
  omitted: (count) => `省略 ${count} 步`,
  findings: {
    'EFFECT-LOSS': ([id]) => `${id} 一直没有被处理。`,
    'EFFECT-DUPLICATE': ([id]) => `${id} 被重复处理。`,
    'KEY-ORDER': ([first, second]) => `${first} 和 ${second} 的 key 相同，后发的 ${second} 却先被处理。`,
  },
  stalled: (detail) => `消费停滞。${detail}`,
  held: (runs) => `运行 ${runs} 次，未发现问题。`,
  missed: {
    effect: '应用从未调用 store.apply，没有可检查的内容。',
    'same-key': '没有 key 相同的消息，key-order 不可能失败。',
    failure: '模拟器里的故障在真实时序下没有复现。',
  },
  notFired: (fault) => `故障 ${fault} 从未生效，因为应用没有发起会受它影响的调用。`,
  unjudged: '运行结束时仍有调用没有返回。',
  smallest: (side, where) => `${side} 出错的过程（${where}）：`,
  replayed: '重放的过程：',
  legend: 'p1 是生产者，c1、c2 等是消费者，orders-0@2 表示主题、分区和 offset。',
  replay: '重放（显示每一步和 console.log 的输出）：',
  times: (times) => `没有故障时，从第一次 poll 到处理完的模拟时间：${times}。`,
  noFaults: '实验没有列出故障，所以只改变了时序和每次 poll 的条数。',
  tooLong: (side, time) => `${side} 没有按真实时间重复，因为一次运行需要 ${time}。`,
  asExpected: '符合预期。',
  inconclusive: '无法判定，原因见上。',
  unexpected: {
    fail: (side) => `不符合预期：${side} 本该出错，却通过了。可以换其他故障或消息，或调大 --runs。`,
    pass: (side) => `不符合预期：${side} 本该通过，却出错了。`,
    stall: (side) => `不符合预期：${side} 消费停滞。如果这正是要复现的问题，请在 checks 里加上 'no-stall'。`,
  },
  changed: '本次运行与生成令牌的那次不同，实验文件或 mqlab 的版本已经变了。',
  searching: '正在搜索',
  repeating: '正在按真实时间重复',
  columns: ['应用', '环境', '结论', '结果'],
  timeline: '时间线',
  diff: '错误写法与修复',
  method: '方法',
  methodText: (records, faults) =>
    `消息 ${records} 条，故障：${faults}。模拟器先在应用的调用前后注入单个故障，再尝试随机组合。真实环境只重复其中一个计划。存储始终在 mqlab 的内存里。通过只是证据，不是证明。`,
  next: '接下来试试',
  report: (file) => `报告：${file}`,
};

export const USER_LAB_WORDS: Readonly<Record<Language, typeof en>> = { en, zh };
