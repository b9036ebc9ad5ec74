/** What the server tells the learner. */
import type { Lang } from '../../exercises/text.ts';
import { excerpt, type ProgramFailure } from '../host/failure.ts';
import type { Request } from '../host/protocol.ts';

export type Message = Readonly<Record<Lang, string>>;
export type Report = (message: Message) => void;

/** The server cannot continue because of the learner's program. */
export class ServeFailure extends Error {
  readonly explanation: Message;

  constructor(explanation: Message) {
    super(explanation.en);
    this.name = 'ServeFailure';
    this.explanation = explanation;
  }
}

export const MESSAGES = {
  notPassed: (check: string): Message => ({
    en: `Your program has not passed stage 1 yet. Run: ${check}`,
    zh: `程序还没有通过第 1 关，请先运行：${check}`,
  }),
  failed: (failure: ProgramFailure): Message => ({ en: failure.explain('en'), zh: failure.explain('zh') }),
  exited: (status: string): Message => ({ en: `Your program exited (${status}).`, zh: `程序退出了（${status}）。` }),
  noReply: (type: string, seconds: number): Message => ({
    en: `Your program did not reply to a "${type}" request within ${seconds} s.`,
    zh: `程序在 ${seconds} 秒内没有响应 ${type} 请求。`,
  }),
  restarted: (pid: number): Message => ({
    en: `Restarted your program: pid ${pid}.`,
    zh: `已重启程序：pid ${pid}。`,
  }),
  crashLoop: (count: number): Message => ({
    en: `Your program failed ${count} times in a row, so the server has stopped.`,
    zh: `程序连续失败了 ${count} 次，服务已停止。`,
  }),
  badReply: (request: Request, reply: object): Message => {
    const [sent, got] = [request, reply].map((each) => excerpt(JSON.stringify(each)));
    return {
      en: `Your program's reply does not meet the requirements.\n  request  ${sent}\n  reply    ${got}`,
      zh: `程序的响应不符合要求。\n  请求  ${sent}\n  响应  ${got}`,
    };
  },
  corrupt: (partition: number, offset: number, text: string): Message => ({
    en: `Your program returned a record that was not produced, at offset ${offset} of partition ${partition}: ${excerpt(text)}`,
    zh: `程序在分区 ${partition} 的 offset ${offset} 处返回了一条从未写入的消息：${excerpt(text)}`,
  }),
  mapped: (topic: string, numbers: readonly number[]): Message => ({
    en: `Topic ${topic} is stored in your partition${numbers.length > 1 ? 's' : ''} ${excerpt(numbers.join(', '))}.`,
    zh: `topic ${topic} 对应你的分区 ${excerpt(numbers.join('、'))}。`,
  }),
  unsupported: (what: string): Message => ({
    en: `mqlab course serve does not support ${what}.`,
    zh: `mqlab course serve 不支持 ${what}。`,
  }),
  noTransactions: (): Message => ({
    en: 'mqlab course serve does not support transactions. Remove transactional.id from the producer.',
    zh: 'mqlab course serve 不支持事务，请去掉生产者的 transactional.id。',
  }),
  singleLog: (topic: string | undefined): Message => ({
    en: `Before stage 7, your program has one log, so there is one topic${topic ? ` (${topic})` : ''} with one partition. To replace it, use a new --data-dir.`,
    zh: `第 7 关之前，程序只有一份日志，所以只能有一个单分区的 topic${topic ? `（${topic}）` : ''}。要换 topic，请指定新的 --data-dir。`,
  }),
};
