/** What a grade calls the things that the checker observed. The English table determines the type. */
import { definitionOf } from '../../check/service/faults/list.ts';
import { spaced as t } from '../../check/service/phrases/spaced.ts';
import { type Activity, OBSTACLES, type Symptom } from '../../check/service/symptom.ts';
import type { TicketFault } from './catalog.ts';
import type { Lang } from './text.ts';

/** Returns the ticket's name for an effect or a dependency. */
type NameOf = (name: string) => string;

const FAULTS_EN: Readonly<Record<TicketFault, string>> = {
  deadline: 'a message that must be published in time',
  'closed-connection': 'a connection that closes before the response',
  'first-batch': 'errors for the first batch of a new consumer group',
  concurrency: 'a backlog',
  rebalance: 'a rebalance during the work',
  'slow-backlog': 'slow calls during a backlog',
  'bad-record': 'a malformed record',
  'kill-pending': 'a crash while a request is pending',
  'kill-in-transaction': 'a crash between two writes',
  'failing-call': 'a call that hangs and then keeps failing',
  'rejected-write': 'writes that Kafka keeps rejecting',
  'bad-message': 'a malformed message',
  'published-twice': "a publisher's duplicate",
  'not-stored': 'messages that RabbitMQ cannot store',
  'overlapping-publishes': 'failures among overlapping publishes',
  'no-binding': 'messages that no queue is bound for',
  'sale-race': 'concurrent buyers on two instances',
  'sale-lost-response': 'a lost response at each step',
  'sale-expiry': 'a click after keys have expired',
  'sale-kill': 'a crash at each step',
  'sale-kafka-outage': 'orders that Kafka keeps rejecting',
  'sale-redis-outage': 'an outage of Redis',
  'sale-database-outage': 'inserts that keep failing',
};

function faultInEnglish(name: string): string {
  const kind = name.split('@')[0]!;
  return definitionOf(kind)?.title ?? FAULTS_EN[kind as TicketFault] ?? kind;
}

const en = {
  api: 'the API',
  apiCalls: 'the calls to the API',
  table: (name: string) => `the table ${name}`,
  topic: (name: string) => `the topic ${name}`,
  lastOutput: 'Its output ended with:',
  noOutput: 'The service printed nothing.',
  coverage: (tried: number, total: number) => `Only ${tried} of ${total} faults could be tried.`,
  stalledOnce: 'The service stalled once after a fault, and this did not repeat. Run the check again.',
  timeLimit: 'The check reached its time limit.',
  obstacles: OBSTACLES,
  fault: faultInEnglish,
  untried: (fault: string, reason: string) => `${fault}: ${reason}`,
  counter: (done: number, total: number) => ` (${done} of ${total})`,
  /** @param text The checker's own words, which name the places of a fault differently from a ticket. */
  activity(activity: Activity, text: string): string {
    if (activity.type === 'injecting') return faultInEnglish(activity.fault);
    if (activity.type !== 'repeating' || activity.fault === 'none') return text;
    return `reproducing the violation (${activity.kind}) with ${faultInEnglish(activity.fault)}`;
  },

  symptom(symptom: Symptom, nameOf: NameOf): string {
    switch (symptom.type) {
      case 'not-started':
        return `The command could not be started (${symptom.error}).`;
      case 'exited': {
        const how = symptom.signal === null ? `exited with code ${symptom.code}` : `was ended by ${symptom.signal}`;
        return symptom.hasConnected
          ? `The service ${how} before it was ready. It must keep running in the foreground.`
          : `The service ${how} before it connected to Kafka. The broker's address is in KAFKA_BOOTSTRAP_SERVERS.`;
      }
      case 'not-listening':
        return 'The service never listened on the port in PORT.';
      case 'not-connected':
        return 'The service never connected to Kafka. It must use the address in KAFKA_BOOTSTRAP_SERVERS, without TLS or SASL.';
      case 'share-group':
        return 'The service uses a share group, which the check does not support. Use a consumer group.';
      case 'stored-offsets':
        return 'The service skipped the messages that were in the topic. A new group must start at the earliest offset.';
      case 'not-subscribed':
        return `The service connected to Kafka, but never subscribed to ${symptom.topic}.${symptom.others.length > 0 ? ` It requested ${symptom.others.join(', ')}.` : ''}`;
      case 'not-fetching':
        return `The service joined its group, but never fetched from ${symptom.topic}.`;
      case 'send-failed':
        return `The request POST /orders ${symptom.hasTimedOut ? 'timed out' : 'failed'}.\n${symptom.output}`;
      case 'dead-letters':
        return `No valid message was processed. Some went to the dead-letter topic ${symptom.topics.join(', ')}.`;
      case 'crashing':
        return `The service exited ${symptom.exits === 1 ? 'once' : `${symptom.exits} times`} while it handled valid messages.`;
      case 'no-effect':
        return [
          `The service received messages, but none of them appeared in ${nameOf(symptom.effect)}.`,
          ...(symptom.sample === undefined
            ? []
            : [`Each write must contain the id of its message, and the last one was "${symptom.sample}".`]),
          ...(symptom.message === undefined ? [] : [`The first message was ${symptom.message}.`]),
        ].join(' ');
      case 'repeated':
        return `Every message was processed more than once. ${symptom.id} appears ${symptom.times} times in ${nameOf(symptom.effect)}.`;
      case 'rejected':
        return `One step fails for every message: "${symptom.label}" to ${nameOf(symptom.to)} got ${symptom.outcome}.`;
      case 'late':
        return `The messages took ${symptom.seconds} s to take effect, which is too long. Shorten the polling interval.`;
      case 'unpublished':
        return `The service accepted orders, but none of them reached Kafka within ${symptom.seconds} s.`;
      case 'unreadable':
        return 'The check cannot read what the service wrote. If the ticket names a table, it needs the column id.';
      case 'incomplete':
        return 'No message reached every place that the ticket requires.';
      case 'logs-errors':
        return 'The service logs an error for every message.';
      case 'no-commit':
        return 'The service committed no offset. Every message may fail before its commit.';
    }
  },
};

type ObservationWords = typeof en;

const FAULTS_ZH: Readonly<Record<TicketFault, string>> = {
  deadline: '消息是否按时发出',
  'closed-connection': '收到响应之前连接断开',
  'first-batch': '新消费者组的第一批消息全部失败',
  concurrency: '消息积压',
  rebalance: '处理到一半时再平衡',
  'slow-backlog': '积压期间调用变慢',
  'bad-record': '坏消息',
  'kill-pending': '请求还没完成时杀掉进程',
  'kill-in-transaction': '两次写库之间杀掉进程',
  'failing-call': '调用先卡住，再持续报错',
  'rejected-write': 'Kafka 持续拒绝写入',
  'bad-message': '坏消息',
  'published-twice': '重复消息',
  'not-stored': 'RabbitMQ 持续无法保存消息',
  'overlapping-publishes': '并发发布时部分消息失败',
  'no-binding': '消息持续无法路由',
  'sale-race': '两个实例上的并发抢购',
  'sale-lost-response': '每一步的响应丢失',
  'sale-expiry': 'key 过期之后再次点击',
  'sale-kill': '在每一步杀掉进程',
  'sale-kafka-outage': 'Kafka 持续拒绝写入',
  'sale-redis-outage': 'Redis 连不上',
  'sale-database-outage': '写库持续失败',
};

/** The kind in Chinese, without its point. */
function faultInChinese(name: string): string {
  const kind = name.split('@')[0]!;
  return definitionOf(kind)?.titleZh ?? FAULTS_ZH[kind as TicketFault] ?? name;
}

const zh: ObservationWords = {
  api: 'API',
  apiCalls: 'API 收到的请求',
  table: (name) => `${name} 表`,
  topic: (name) => `topic ${name}`,
  lastOutput: '服务最后的输出：',
  noOutput: '服务没有任何输出。',
  coverage: (tried, total) => `计划注入 ${total} 个故障，只成功注入了 ${tried} 个。`,
  stalledOnce: '服务在一次故障后卡住过，但没能复现。请再检查一次。',
  timeLimit: '检查超时了。',
  obstacles: {
    'no-commit': '服务处理完消息后，6 秒内没有提交 offset。',
    unreached: '服务没有再执行到这一步。',
    'not-running': '服务当时没有在运行。',
    'no-acks': 'acks=0 的 Produce 请求没有响应，无法让它报错。',
    'no-confirms': '没有开启发布确认，发布消息不会收到响应，无法让它报错。',
    'exits-on-error': '调用一失败服务就退出，无法让调用持续失败。',
    'no-recovery': '服务没有再次发出恢复时的那些调用。',
    'no-fallback': '服务没有再把这条消息写入死信或重试 topic。',
  },
  fault: faultInChinese,
  untried: (fault, reason) => `${fault}：${reason}`,
  counter: (done, total) => `（${done}/${total}）`,

  activity(activity) {
    switch (activity.type) {
      case 'starting':
        return '正在启动服务';
      case 'starting-broker':
        return '正在启动 RabbitMQ';
      case 'baseline':
        return '先在没有故障时运行一遍';
      case 'examining':
        return '发现异常，正在确认';
      case 'injecting':
        return `注入故障：${faultInChinese(activity.fault)}`;
      case 'repeating':
        return activity.fault === 'none' ? '正在复现' : `正在复现：${faultInChinese(activity.fault)}`;
      case 'waiting':
        return `等待还没生效的消息，最多 ${activity.seconds} 秒`;
    }
  },

  symptom(symptom, nameOf) {
    switch (symptom.type) {
      case 'not-started':
        return `启动命令无法执行（${symptom.error}）。`;
      case 'exited': {
        const how = symptom.signal === null ? `退出了，退出码为 ${symptom.code}` : `被信号 ${symptom.signal} 终止了`;
        return symptom.hasConnected
          ? `服务还没就绪就${how}。它必须一直在前台运行。`
          : `服务还没连上 Kafka 就${how}。broker 的地址在环境变量 KAFKA_BOOTSTRAP_SERVERS 里。`;
      }
      case 'not-listening':
        return '服务始终没有监听环境变量 PORT 指定的端口。';
      case 'not-connected':
        return '服务始终没有连接 Kafka。请使用环境变量 KAFKA_BOOTSTRAP_SERVERS 里的地址，不要启用 TLS 或 SASL。';
      case 'share-group':
        return '服务用的是共享组（share group），检查程序不支持。请改用消费者组。';
      case 'stored-offsets':
        return '服务跳过了 topic 里已有的消息。新的消费者组要从最早的 offset 开始消费。';
      case 'not-subscribed':
        return `服务连上了 Kafka，但没有订阅 ${symptom.topic}。${symptom.others.length > 0 ? `它请求的是 ${symptom.others.join('、')}。` : ''}`;
      case 'not-fetching':
        return `服务加入了消费者组，但始终没有从 ${symptom.topic} 拉取消息。`;
      case 'send-failed':
        return `请求 POST /orders ${symptom.hasTimedOut ? '超时' : '失败'}了。\n${symptom.output}`;
      case 'dead-letters':
        return `正常消息一条也没处理成功，有的还进了死信 topic ${symptom.topics.join('、')}。`;
      case 'crashing':
        return `服务在处理正常消息时退出了 ${symptom.exits} 次。`;
      case 'no-effect':
        return [
          t`服务收到了消息，但没有一条出现在${nameOf(symptom.effect)}中。`,
          symptom.sample === undefined ? '' : `每次写入都要带上消息的 id，而最后一次写入的是“${symptom.sample}”。`,
          symptom.message === undefined ? '' : `第一条消息是 ${symptom.message}。`,
        ].join('');
      case 'repeated':
        return t`每条消息都被重复处理了，例如${symptom.id}在${nameOf(symptom.effect)}中出现了${symptom.times}次。`;
      case 'rejected':
        return t`每条消息都在同一步失败：发往${nameOf(symptom.to)}的请求“${symptom.label}”返回${symptom.outcome}。`;
      case 'late':
        return `消息过了 ${symptom.seconds} 秒才生效，太慢了。请缩短轮询间隔。`;
      case 'unpublished':
        return `服务接受了订单，但 ${symptom.seconds} 秒内没有一条发到 Kafka。`;
      case 'unreadable':
        return '检查程序读不到服务写入的数据。如果工单指定了表，表里必须有 id 列。';
      case 'incomplete':
        return '没有一条消息到达了工单要求的所有地方。';
      case 'logs-errors':
        return '服务每处理一条消息都会打印错误日志。';
      case 'no-commit':
        return '服务没有提交任何 offset，可能每条消息都在提交之前就失败了。';
    }
  },
};

export const OBSERVATION_WORDS: Readonly<Record<Lang, ObservationWords>> = { en, zh };
