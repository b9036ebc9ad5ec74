/** The Chinese sentences that several faults share. */

import { titleOf } from '../broker-terms.ts';
import type { ERRORS, FaultPhrases } from './faults.en.ts';
import type { Cast, Cause, Phrase, RequestName, When } from './parts.ts';
import { spaced as t } from './spaced.ts';

const ERROR_NAMES = new Map(
  Object.entries({
    deadlock: '死锁',
    'internal-error': '内部错误',
    'item-rejected': '部分条目被拒绝',
    'insert-timeout': '写入超时',
    loading: '正在加载数据',
    'lock-wait-timeout': '锁等待超时',
    'no-bucket': 'bucket 不存在',
    'no-index': '索引不存在',
    'no-table': '表不存在',
    'not-primary': '不是主节点',
    oom: '内存不足',
    'read-only': '节点只读',
    'serialization-failure': '事务串行化冲突',
    'slow-down': '限流',
    'statement-timeout': '语句超时',
    'too-many-parts': '数据 part 过多',
    'write-conflict': '写冲突',
  } satisfies typeof ERRORS),
);

/** The name of a destination such as `queue orders`. */
export function placeOf(destination: string): string {
  return destination.replace(/^queue /, '队列 ').replace(/^exchange /, '交换机 ');
}

function named(request: RequestName, { name }: Cast): string {
  switch (request.type) {
    case 'kafka':
    case 'amqp':
      return t`${request.id === undefined ? '' : t`${request.id}的`}${request.api}请求`;
    case 'call':
      return t`${request.id ?? ''}发往${name(request.to)}的请求`;
    case 'statement':
      return t`发往${name(request.to)}的“${request.label}”请求`;
    case 'next':
      return t`下一个${request.api}请求`;
    case 'next-fetch':
      return t`对${request.partition}的下一次拉取`;
  }
}

/** A sentence about the instance, with its time in a clause of its own. */
function timed(predicate: string, when: When | undefined, cast: Cast): string {
  const clause = when === undefined ? '' : `，${clauseOf(when, cast)}`;
  return t`${cast.who}${predicate}${clause}。`;
}

function clauseOf(when: When, cast: Cast): string {
  switch (when.type) {
    case 'pending':
      return t`此时${named(when.request, cast)}${when.isStill ? '仍未完成' : '还没完成'}`;
    case 'failing':
      return t`此时${named(when.request, cast)}${when.isStill ? '仍在' : '正在'}反复失败`;
    case 'before-arrival':
      return t`此时${named(when.request, cast)}还没送达`;
    case 'before-response':
      return t`此时${named(when.request, cast)}已发出，但还没收到响应`;
    case 'before-sending':
      return t`此时${named(when.request, cast)}还没发出`;
    case 'after-delivery':
      return `此时距${cast.hasQueues ? '收到' : '拉取到'}消息 ${when.ms} 毫秒`;
    case 'before-delayed':
      return '此时该请求还没送达';
    case 'before-commit':
      return cast.hasQueues ? '此时它还没发出下一次确认' : '此时还没到下一次提交 offset 的时间';
    case 'idle':
      return '此时它处于空闲状态';
    case 'stopped-on-error':
      return '因为它出错后就不再处理消息了';
  }
}

/** A predicate for the request, and a label. */
function failure(cause: Cause, c: Cast): Phrase {
  switch (cause.type) {
    case 'closed':
      return ['因连接断开而失败', '连接断开'];
    case 'response-lost':
      return ['已被处理，但响应丢了', '响应丢失'];
    case 'not-stored':
      return cause.hasConfirms ? ['收到了 basic.nack', 'basic.nack'] : [`被 ${c.broker} 丢弃`, '未保存'];
    case 'status':
      return [`返回 HTTP ${cause.status}`, `HTTP ${cause.status}`];
    case 'error': {
      const name = ERROR_NAMES.get(cause.name ?? '');
      const error = name === undefined ? cause.text : `“${name}”${cause.code === undefined ? '' : `（${cause.code}）`}`;
      if (cause.isSilent) return [t`因${error}而失败，但服务端没有返回这个错误`, name ?? cause.text];
      return [t`${cause.isAfterWork ? '已被处理，却' : ''}报错${error}`, name ?? cause.text];
    }
  }
}

function failed(subject: string, cause: Cause, end: string, c: Cast): Phrase {
  const [predicate, label] = failure(cause, c);
  return [t`${subject}${predicate}${end}`, label];
}

export type PartsZh = ReturnType<typeof partsZh>;

export function partsZh(cast: Cast) {
  return {
    ...cast,
    failed: (subject: string, cause: Cause, end: string) => failed(subject, cause, end, cast),
    named: (request: RequestName) => named(request, cast),
    timed: (predicate: string, when?: When) => timed(predicate, when, cast),
  };
}

const KILLED = '被强制杀掉（SIGKILL）';

export const FAULTS_ZH: FaultPhrases = {
  killed: ({ when }, c) => [timed(KILLED, when, c), 'SIGKILL'],
  'killed-acknowledged': ({ id, to, isTopic }, c) => [
    t`${c.who}${KILLED}。${c.hasQueues ? t`队列里已经没有${id}了` : t`它已经把${id}标记为处理完`}，但这条消息发往${isTopic ? placeOf(titleOf(to)) : c.name(to)}的请求还没送达。`,
    'SIGKILL',
  ],
  'killed-overdue': ({ seconds }, c) => [t`${c.who}过了${seconds}秒还没退出，被强制杀掉。`, 'SIGKILL'],
  replaced: (_, c) => [t`${c.who}已被新实例取代，于是被停掉。`, 'SIGKILL'],
  signaled: ({ signal, when }, c) => [timed(`收到 ${signal}`, when, c), signal],
  stopped: (_, c) => [t`${c.who}退出了。`, '已停止'],
  exited: ({ code, signal }, c) => [
    signal === null ? t`${c.who}退出了，退出码为${String(code)}。` : t`${c.who}被信号${signal}终止。`,
    '进程退出',
  ],
  rebalanced: () => ['消费者组开始再平衡。', '再平衡'],
  'killed-between-writes': ({ id }, c) => [t`${c.who}在为${id}写数据库的两步之间${KILLED}。`, 'SIGKILL'],
  'gave-up': ({ to }, c) => [t`${c.who}没等到响应，关闭了到${c.name(to)}的连接。`, '放弃等待'],

  failed: ({ request, cause }, c) => failed(named(request, c), cause, '。', c),
  'kept-failing': ({ request, cause }, c) => failed(named(request, c), cause, '，之后的重试也都会失败。', c),
  'hang-then-errors': ({ id, hangSeconds, seconds }) => [
    t`${hangSeconds}秒后连接断开，此后${seconds}秒内，${id}的所有调用都会失败。`,
    '持续报错',
  ],
  'writes-rejected': ({ id, seconds, error }, c) => [
    t`${c.broker} 连续${seconds}秒拒绝写入${id}，报错${error}。`,
    '写入被拒',
  ],
  'errors-ended': () => ['故障结束，请求不再报错。', '故障结束'],
  'closed-instead': ({ to }, c) => [t`这个请求无法注入该错误，改为断开到${c.name(to)}的连接。`, '连接断开'],

  delayed: ({ request, ms }, c) => [
    t`${named(request, c)}被延迟${ms === undefined ? '' : `了 ${ms} 毫秒`}。`,
    '请求被延迟',
  ],
  'all-delayed': ({ request }, c) => [t`${named(request, c)}被延迟，之后的请求也一样。`, '请求被延迟'],
  arrived: ({ after }) => [
    after === undefined ? '被延迟的请求送达了。' : t`${after}生效之后，被延迟的请求才送达。`,
    '请求送达',
  ],
  'all-arrived': () => ['被延迟的请求都送达了。', '请求送达'],
  'no-response': ({ request }, c) => [t`${named(request, c)}一直没有响应。`, '没有响应'],
  'slow-calls': ({ ms, size }) => [`积压了 ${size} 条消息，同时每次调用都慢了 ${ms} 毫秒。`, '调用变慢'],

  'outage-began': ({ to }, c) => [t`${c.name(to)}开始不可用。它拒绝连接，所以这期间的请求不会列出。`, '不可用'],
  'outage-ended': ({ to }, c) => [t`${c.name(to)}恢复可用。`, '恢复'],
  'kafka-outage-began': ({ isCoordinator }) => [t`${isCoordinator ? '协调器' : 'broker'}开始不可用。`, '不可用'],
  'kafka-outage-ended': ({ isCoordinator }) => [t`${isCoordinator ? '协调器' : 'broker'}恢复可用。`, '恢复'],

  'connection-forced': ({ when }, c) => [timed(`的连接被 ${c.broker} 关闭`, when, c), '连接关闭'],
  'channel-closed': ({ text, when }, c) => [timed(`的一个信道被 ${c.broker} 关闭（${text}）`, when, c), '信道关闭'],
  'confirms-delayed': ({ ids }, c) => [
    `${c.broker} 的确认有延迟，这几条消息同时在等待确认：${ids.join('、')}。`,
    '确认延迟',
  ],
  unroutable: ({ request, isMandatory }, c) => [
    t`${named(request, c)}路由不到任何队列，${c.broker} ${isMandatory ? '退回' : '丢弃'}了这条消息。`,
    '无法路由',
  ],

  'bad-record': ({ id, isTombstone }) =>
    isTombstone ? [t`消息${id}没有 value。`, '墓碑消息'] : [t`消息${id}不是 JSON。`, '坏消息'],
  'new-group': () => ['消费者组没有已提交的 offset，和首次启动时一样。', '新消费者组'],
};
