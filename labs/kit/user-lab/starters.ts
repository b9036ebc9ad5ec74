/** The lab files that mqlab ships. `lab new` copies one, and some also run by name. */
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Language } from '@mqlab/reports/language/languages.ts';

interface StarterTexts {
  /** The English repeats the file's title, because the file does not load without the packages that it imports. */
  readonly title: Readonly<Record<Language, string>>;
  /** The Chinese for each parameter's `about`. */
  readonly parametersZh: Readonly<Record<string, string>>;
}

/** The starters that run by name. */
export const NAMED_STARTERS: Readonly<Record<string, StarterTexts>> = {
  acks: {
    title: { en: 'Acknowledged records and a failing leader', zh: 'leader 出故障时，已确认的消息会丢吗？' },
    parametersZh: {
      acks: '返回确认之前，哪些副本必须已有这条消息。',
      'min.insync.replicas': 'acks=all 写入成功所需的最小 ISR。',
      'unclean.leader.election.enable': 'ISR 之外的副本能否成为 leader。',
    },
  },
  'duplicate-write': {
    title: { en: 'Duplicate writes after a lost response', zh: '响应丢失后的重复写入' },
    parametersZh: {
      'enable.idempotence': 'broker 是否根据 producer id 和序列号识别重试。',
      resend: '发送出错后，应用是否再发一次。',
    },
  },
  reorder: {
    title: { en: 'Retries and the order of a key', zh: '重试与同一个 key 的顺序' },
    parametersZh: {
      'max.in.flight.requests.per.connection': '生产者不等响应就能连续发出的请求数。',
      'enable.idempotence': 'broker 是否只按序列号的顺序接受批次。',
    },
  },
  eos: {
    title: { en: 'Exactly-once from one topic to another', zh: '从一个主题到另一个主题的精确一次' },
    parametersZh: {
      offsets: '由谁提交输入的 offset。',
      'isolation.level': '读取输出主题的隔离级别。Kafka 默认是 read_uncommitted。',
    },
  },
  outbox: {
    title: { en: 'A dual write and the transactional outbox', zh: '双写与事务性发件箱（outbox）' },
    parametersZh: {
      publish: '事件以什么方式写入 Kafka。',
      deduplicate: '消费者是否跳过已经处理过的事件。',
    },
  },
  kafkajs: {
    title: { en: 'Does a kafkajs service lose a record?', zh: '用 kafkajs 写的服务会丢消息吗？' },
    parametersZh: {
      acks: '返回确认之前，哪些副本必须已有这条消息。',
      handler: 'eachMessage 是否等处理完成才返回。',
    },
  },
  platformatic: {
    title: {
      en: 'Does a @platformatic/kafka consumer lose a record?',
      zh: '用 @platformatic/kafka 写的消费者会丢消息吗？',
    },
    parametersZh: {
      commit: '由谁提交 offset。',
      mode: '从哪里开始消费。客户端的默认值是 latest。',
    },
  },
};

/** The catalog's labs with the first three names have their own parameters. */
export const STARTERS: readonly string[] = ['dedup', 'ordering', 'backlog', ...Object.keys(NAMED_STARTERS)];

export const isNamedStarter = (name: string): boolean => Object.hasOwn(NAMED_STARTERS, name);

export const isStarterPath = (path: string): boolean => dirname(path) === dirname(starterPath('dedup'));

export function starterPath(name: string): string {
  return fileURLToPath(new URL(`./starters/${name}.mjs`, import.meta.url));
}
