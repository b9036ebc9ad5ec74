/** The words for the limits of a service, in each language. */
import type { Language } from '@mqlab/reports/language/languages.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { ServiceLimit } from '../result.ts';

/** Keys are open, because a history of a later release may have more. */
type By<T> = Readonly<Record<string, T>>;

const en = {
  heading: 'Limits of the service',
  columns: ['Limit', 'Value', 'Result', 'To cross it, add'],
  names: {
    'poll-interval': 'poll interval',
    batch: 'batch',
    'session-timeout': 'session timeout',
    heartbeat: 'heartbeat timeout',
    prefetch: 'prefetch',
    'fetch-size': 'fetch size',
    'producer-buffer': 'producer buffer',
    retries: 'retries',
  } satisfies Record<ServiceLimit['name'], string> as By<string>,
  statuses: { crossed: 'Crossed', avoided: 'Avoided by the service', 'not-crossed': 'Not crossed' } as By<string>,
  amount: (value: string, unit: string) =>
    `${value} ${unit === 'seconds' ? 's' : value === '1' ? unit.slice(0, -1) : unit}`,
  sources: {
    default: (amount) => `${amount} (client default)`,
    'at-least': (amount) => `${amount} or more`,
    'at-most': (amount) => `under ${amount}`,
    unknown: (amount) => `unknown, tried with ${amount}`,
  } as By<(amount: string) => string>,
  of: (name: string, target: string) => `${name} of ${target}`,
  list: (status: string, items: readonly string[]) => `${status}: ${items.join(', ')}.`,
  toCross: 'Not crossed. To cross one, add its options to this command:',
  seeReport: (names: readonly string[]) => `Not crossed (see the report): ${names.join(', ')}.`,
  noOptions: 'none: lower the limit for one check',
  budget: (batch: string, interval: string, budget: string) =>
    `A batch of ${batch} outlasts the poll interval of ${interval} from ${budget} per message.`,
  anyBatch: (interval: string) =>
    `mqlab saw no batches. If the service takes N messages per poll, it outlasts the poll interval from ${interval} / N per message.`,
  measured: (time: string) => ` The handler took ${time}.`,
  unseenBatch: (options?: string) =>
    ` mqlab did not see the size of a batch, so check that setting${options ? `, or add ${options}` : ''}.`,
  pollFix: 'Take fewer records per poll, or raise max.poll.interval.ms, until a full batch takes less than half of it.',
  heartbeat: (timeout: string) =>
    `The service sends no heartbeat while a call is pending. Slow calls outlasted its heartbeat timeout of ${timeout}, and the broker closed the connection and requeued the message. A message whose call is always that slow is processed again and again.`,
  heartbeatFix:
    'Run the handler on another thread than the connection, and acknowledge through the thread of the connection. Or give each call a timeout, so that the whole handler ends within the heartbeat timeout.',
  buffer: (size: string) =>
    `The service accepted every message while the broker was down, without back pressure. A longer outage fills its buffer of ${size}, and what it does then is untested.`,
  bufferFix: (options?: string) =>
    `To fill it, ${options ? `add ${options}, or ` : ''}run one check with a buffer for 100 messages. If that passes, accept this warning.`,
};

const zh: typeof en = {
  heading: '服务的各项上限',
  columns: ['上限', '取值', '结果', '要触发它，请加上'],
  names: {
    'poll-interval': 'poll 间隔',
    batch: '每批条数',
    'session-timeout': '会话超时',
    heartbeat: '心跳超时',
    prefetch: 'prefetch',
    'fetch-size': '单次拉取大小',
    'producer-buffer': '生产者缓冲区',
    retries: '尝试次数',
  } satisfies Record<ServiceLimit['name'], string>,
  statuses: { crossed: '已触发的上限', avoided: '服务自行避开的上限', 'not-crossed': '未触发的上限' },
  amount: (value, unit) => `${value} ${{ seconds: '秒', messages: '条', bytes: '字节', attempts: '次' }[unit] ?? unit}`,
  sources: {
    default: (amount) => `${amount}（客户端默认值）`,
    'at-least': (amount) => `至少 ${amount}`,
    'at-most': (amount) => `不到 ${amount}`,
    unknown: (amount) => `未知，已试过 ${amount}`,
  },
  of: (name, target) => t`${target}的${name}`,
  list: (status, items) => `${status}：${items.join('、')}。`,
  toCross: '以下上限未触发。要触发某一项，请在本次命令中加上对应的选项：',
  seeReport: (names) => `未触发的上限（详见报告）：${names.join('、')}。`,
  noOptions: '没有可用的选项，请临时调低这项上限',
  budget: (batch, interval, budget) => t`每批${batch}，poll 间隔为${interval}，每条消息耗时达到${budget}就会超时。`,
  anyBatch: (interval) =>
    t`mqlab 没有观察到批量拉取。如果服务每次 poll 取 N 条，每条消息耗时达到${interval}的 1/N 就会超过 poll 间隔。`,
  measured: (time) => t`实测每条${time}。`,
  unseenBatch: (options) => `mqlab 没有观察到实际的每批条数，请核对这项配置${options ? `，或者加上 ${options}` : ''}。`,
  pollFix: '减少每次 poll 的条数，或者调大 max.poll.interval.ms，让满载一批的耗时不到它的一半。',
  heartbeat: (timeout) =>
    t`调用未返回期间，服务不发送心跳。慢调用超过了${timeout}的心跳超时，broker 因此关闭了连接，消息重新入队。如果某条消息的调用总是这么慢，它就会被反复处理。`,
  heartbeatFix:
    '把处理函数放到连接所在线程之外执行，再通过连接的线程确认消息。或者给每次调用设置超时，让整个处理函数在心跳超时之内结束。',
  buffer: (size) =>
    t`broker 不可用期间，服务接受了所有消息，没有任何背压。生产者缓冲区的容量是${size}，故障再久一些就会写满，而写满之后的行为没有测过。`,
  bufferFix: (options) =>
    `要写满缓冲区，请${options ? `加上 ${options}，或者` : ''}把它调到 100 条消息的大小再检查一次。如果通过，就可以接受这条警告。`,
};

export const LIMIT_WORDS: Readonly<Record<Language, typeof en>> = { en, zh };
