/** The ways in which a learner's program can stop following the protocol, and their explanations. */
import { visibleName } from '@mqlab/core/support/visible.ts';
import type { Lang } from '../../exercises/text.ts';

const EXPECTED = {
  integer: { en: 'an integer', zh: '整数' },
  count: { en: 'an integer of at least 0', zh: '非负整数' },
  delay: { en: 'from 0 to 2147483647 milliseconds', zh: '毫秒数（0 到 2147483647）' },
  text: { en: 'a string', zh: '字符串' },
  texts: { en: 'an array of strings', zh: '字符串数组' },
  file: {
    en: 'a file name of up to 100 letters, digits, "_", "-" and ".", without a dot at the start',
    zh: '文件名（最多 100 个字母、数字、“_”、“-”或“.”，不能以点开头）',
  },
  base64: { en: 'standard base64 with padding', zh: '带填充的标准 base64' },
  json: { en: 'a JSON value', zh: '任意 JSON 值' },
  node: { en: 'the name of a node', zh: '节点名' },
};

type Cause =
  | { readonly kind: 'exit'; readonly status: string }
  | { readonly kind: 'hang'; readonly seconds: number; readonly unfinished: string }
  | { readonly kind: 'flood'; readonly line: string }
  | { readonly kind: 'event-flood' }
  | { readonly kind: 'not-protocol'; readonly line: string }
  | { readonly kind: 'unknown-command'; readonly line: string; readonly allowed: readonly string[] }
  | {
      readonly kind: 'bad-field';
      readonly line: string;
      readonly field: string;
      readonly expected: keyof typeof EXPECTED;
    }
  | { readonly kind: 'wrong-done'; readonly id: number; readonly expected: number }
  | { readonly kind: 'wrong-reply'; readonly id: number }
  | { readonly kind: 'disk-error'; readonly reason: string };

const LINE_CHARACTERS_SHOWN = 160;

export class ProgramFailure extends Error {
  override readonly cause: Cause;
  /** The type of the event that the program was handling. */
  event = 'recover';

  constructor(cause: Cause) {
    super(cause.kind);
    this.name = 'ProgramFailure';
    this.cause = cause;
  }

  explain(lang: Lang): string {
    return explanationOf(this.cause, this.event)[lang];
  }
}

/** The start of a text that the program printed, without control characters. */
export function excerpt(text: string, charactersMax = LINE_CHARACTERS_SHOWN): string {
  return visibleName(text.length > charactersMax ? `${text.slice(0, charactersMax)}...` : text);
}

function explanationOf(cause: Cause, event: string): Record<Lang, string> {
  const line = 'line' in cause ? excerpt(cause.line) : '';
  switch (cause.kind) {
    case 'exit':
      return {
        en: `Your program exited (${cause.status}) before it had handled the "${event}" event.${cause.status === 'code 0' ? ' It must run until stdin closes.' : ''}`,
        zh: `程序还没处理完 ${event} 事件就退出了（${cause.status}）。${cause.status === 'code 0' ? '它应该一直运行到 stdin 关闭。' : ''}`,
      };
    case 'hang':
      return cause.unfinished === ''
        ? {
            en: `Your program hung: it did not finish the "${event}" event within ${cause.seconds} s. Look for an endless loop, a missing "done", or stdout that is not flushed. Only "read" and "list" have a result to wait for. If it is just slow, raise --timeout.`,
            zh: `程序卡住了：${cause.seconds} 秒内没有处理完 ${event} 事件。请检查是否有死循环、漏写了 done，或者没有 flush stdout。只有 read 和 list 需要等结果。如果只是慢，可以调大 --timeout。`,
          }
        : {
            en: `Your program hung in the "${event}" event, after a line without a line break: ${excerpt(cause.unfinished)}`,
            zh: `程序在处理 ${event} 事件时卡住了，最后一行输出缺少换行符：${excerpt(cause.unfinished)}`,
          };
    case 'flood':
      return {
        en: `Your program flooded its output in one "${event}" event. Look for an endless loop. Its last line was: ${line}`,
        zh: `程序在处理一个 ${event} 事件时不停地输出，请检查是否有死循环。最后一行是：${line}`,
      };
    case 'event-flood':
      return {
        en: 'Your program flooded itself with timers or messages: over 10,000 were waiting, or they caused over 200,000 commands or 1 GiB between two requests. Look for a timer of 0 ms that sets itself again, or for events that each cause several more.',
        zh: '程序产生的定时器或消息太多了：积压超过 10,000 个，或者两次请求之间触发了超过 200,000 条命令或 1 GiB 数据。请检查是否有 0 毫秒的定时器在反复设置自己，或者每个事件都会触发多个新事件。',
      };
    case 'not-protocol':
      return {
        en: `Your program printed a line that is not a command. Stdout takes one JSON object per line, with a "type". Print your own messages to stderr. The line was: ${line}`,
        zh: `程序输出了一行不属于协议的内容。stdout 的每一行都必须是带 type 字段的 JSON 对象，日志请写到 stderr。这一行是：${line}`,
      };
    case 'unknown-command':
      return {
        en: `Your program printed an unknown command. "type" must be one of ${cause.allowed.join(', ')}. The line was: ${line}`,
        zh: `程序输出了未知的命令，type 只能是 ${cause.allowed.join('、')}。这一行是：${line}`,
      };
    case 'bad-field':
      return {
        en: `In the "${event}" event, "${cause.field}" is missing or invalid. It must be ${EXPECTED[cause.expected].en}. The line was: ${line}`,
        zh: `处理 ${event} 事件时，${cause.field} 字段缺失或不合法，它应该是${EXPECTED[cause.expected].zh}。这一行是：${line}`,
      };
    case 'wrong-done':
      return {
        en: `Your program printed "done" for event ${cause.id} during event ${cause.expected}. End each event exactly once, with its own id.`,
        zh: `当前事件的 id 是 ${cause.expected}，done 里的 id 却是 ${cause.id}。每个事件只能结束一次，并且要带上它自己的 id。`,
      };
    case 'wrong-reply':
      return {
        en: `Your program replied to event ${cause.id}, which is not a request or already has a reply.`,
        zh: `程序响应了事件 ${cause.id}，但它不是请求，或者已经响应过了。`,
      };
    case 'disk-error':
      return {
        en: `A disk command failed in the "${event}" event: ${cause.reason}`,
        zh: `处理 ${event} 事件时，磁盘命令执行失败：${cause.reason}`,
      };
  }
}
