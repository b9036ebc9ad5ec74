/** What a finding means, in a sentence or two. They state what was observed, and leave the fix to the hints. */
import type { Lang } from '../../exercises/text.ts';
import { type Cost, type Finding, LIMITS, RESPONSE_MS_MAX } from '../grade/violation.ts';
import { excerpt } from '../host/failure.ts';

export type Words = Readonly<Record<Lang, string>>;

const SECONDS = RESPONSE_MS_MAX / 1000;
const REAL_FILES: Words = {
  en: "Keep all data on mqlab's disk, and none in real files.",
  zh: '所有数据都要放在 mqlab 提供的磁盘上，不能写真实文件。',
};

const COSTS: Readonly<Record<Cost, Words>> = {
  fsyncs: { en: 'Fsyncs for the stream of 300 requests', zh: '300 个请求的 fsync 次数' },
  latency: { en: 'Longest wait for an acknowledgement, in ms', zh: '等待确认的最长时间（毫秒）' },
  'disk-bytes': { en: 'Bytes on disk', zh: '磁盘占用的字节数' },
  files: { en: 'Files on disk', zh: '文件个数' },
  'appended-bytes': { en: 'Bytes appended', zh: '累计追加字节数' },
  'recovery-bytes': { en: 'Bytes read by a restart and its first fetch', zh: '重启加上第一次 fetch 读取的字节数' },
  'fetch-bytes': { en: 'Bytes read by one fetch', zh: '单次 fetch 读取的字节数' },
  'sent-bytes': { en: 'Bytes sent to replicate 50 batches', zh: '复制 50 个批次发送的字节数' },
};

export function costWords(cost: Cost, actual: number): Words {
  const [used, limit] = [actual, LIMITS[cost]].map((each) => each.toLocaleString('en-US'));
  return { en: `${COSTS[cost].en}: ${used} (limit ${limit})`, zh: `${COSTS[cost].zh}：${used}（上限 ${limit}）` };
}

/** `m1, m2`, or `m1..m9` for many. */
export function namesText(names: readonly string[] = []): string {
  return names.length > 3 ? `${names[0]}..${names.at(-1)}` : names.join(', ');
}

export function quoted(text: string): string {
  return excerpt(JSON.stringify(text), 70);
}

export function findingWords(finding: Finding): Words {
  const names = namesText(finding.records);
  const [first, second] = finding.records ?? [];
  switch (finding.kind) {
    case 'lost': {
      const { end, promisedEnd, isReplicated } = finding;
      return {
        en: `A fetch says that "end" is ${end}, but after the earlier replies it must be at least ${promisedEnd}.${names && ` To a consumer, ${names} ${second ? 'are' : 'is'} lost.`}${isReplicated ? ` Either the leader lacks the records, or its high watermark did not reach them within ${SECONDS} s.` : ''}`,
        zh: `${names && `${names} 丢了。`}之前的响应表明 end 已经到了 ${promisedEnd}，现在 fetch 返回的 end 却是 ${end}。${isReplicated ? `要么 leader 没有这些消息，要么高水位在 ${SECONDS} 秒内没有追上来。` : ''}`,
      };
    }
    case 'duplicate':
      return {
        en: `${first} has two offsets, ${finding.offsets[0]} and ${finding.offsets[1]}. It is a duplicate, or a reply has the wrong offset.`,
        zh: `${first} 有两个 offset：${finding.offsets[0]} 和 ${finding.offsets[1]}。要么写重复了，要么某个响应里的 offset 不对。`,
      };
    case 'overwritten':
      return {
        en: `Replies put both ${first} and ${second} at offset ${finding.offsets[0]}. An offset must keep its record.`,
        zh: `${first} 和 ${second} 在响应里都占用了 offset ${finding.offsets[0]}。一个 offset 对应的消息不能改变。`,
      };
    case 'reordered':
      return {
        en: `${first} was sent before ${second}, but their offsets are ${finding.offsets.join(' and ')}.`,
        zh: `${first} 先于 ${second} 发送，offset 却分别是 ${finding.offsets.join(' 和 ')}。`,
      };
    case 'corrupt': {
      const { offset, text, expected } = finding;
      return {
        en: `Offset ${offset} has a record that was never produced: ${quoted(text)}.${expected === undefined ? '' : ` The producer sent ${quoted(expected)}.`}`,
        zh: `offset ${offset} 上出现了生产者没有发过的消息：${quoted(text)}。${expected === undefined ? '' : `生产者发送的是 ${quoted(expected)}。`}`,
      };
    }
    case 'wrong-partition':
      return {
        en: `${first} was produced to partition ${finding.expected}, but a fetch from partition ${finding.partition} returned it.`,
        zh: `${first} 写入的是分区 ${finding.expected}，却从分区 ${finding.partition} 读了出来。`,
      };
    case 'too-long': {
      const { partition, end, sent, hasOthers } = finding;
      return {
        en: `By the last reply, partition ${partition} has a length of ${end}, but the number of records sent to it is ${sent}. ${hasOthers ? 'Each partition has its own offsets, from 0.' : `Offsets start at 0, and each plan starts with an empty disk. ${REAL_FILES.en}`}`,
        zh: `从最后一个响应来看，分区 ${partition} 有 ${end} 条消息，但一共只向它发送过 ${sent} 条。${hasOthers ? '每个分区的 offset 各自从 0 开始。' : `offset 从 0 开始，每轮测试都从空磁盘开始。${REAL_FILES.zh}`}`,
      };
    }
    case 'deleted-early':
      return {
        en: `The log has "start" ${finding.start} and "end" ${finding.end}, but it must keep the newest ${finding.retention} durable records.`,
        zh: `日志的 start 是 ${finding.start}，end 是 ${finding.end}，但已落盘的最新 ${finding.retention} 条消息必须保留。`,
      };
    case 'over-max':
      return { en: 'A fetch returned more than "max" records.', zh: 'fetch 返回的消息超过了 max 条。' };
    case 'out-of-range':
      return {
        en: `A fetch returned ${first} for offset ${finding.offset}, although its own "start" is ${finding.start} and its "end" is ${finding.end}. It may return only offsets from "start" and below "end".`,
        zh: `fetch 返回了 offset ${finding.offset} 上的 ${first}，但它自己给出的 start 是 ${finding.start}，end 是 ${finding.end}。只能返回不小于 start 且小于 end 的消息。`,
      };
    case 'premature':
      return {
        en: `The last reply treats ${first} as committed, but it was not yet durable on the disk of ${finding.node}.`,
        zh: `最后一个响应把 ${first} 当成了已提交，但这时它还没有持久化到 ${finding.node} 的磁盘上。`,
      };
    case 'empty-fetch':
      return {
        en: 'A fetch returned no record, although its offset is at least "start" and below "end".',
        zh: 'offset 在 start 和 end 之间，fetch 却没有返回消息。',
      };
    case 'outside-disk':
      return {
        en: `After a restart, your program returned ${first} without having read it from the disk. ${REAL_FILES.en}`,
        zh: `重启之后，程序没有读磁盘就返回了 ${first}。${REAL_FILES.zh}`,
      };
    case 'no-reply':
      return {
        en: `A "${finding.request}" request got no reply within ${SECONDS} s of simulated time.`,
        zh: `${finding.request} 请求在 ${SECONDS} 秒（模拟时间）内没有得到响应。`,
      };
    case 'unexpected-error':
      return finding.error === 'UNSUPPORTED'
        ? { en: `Your program does not handle "${finding.request}" yet.`, zh: `程序还没有实现 ${finding.request}。` }
        : {
            en: `A valid "${finding.request}" request was rejected with ${quoted(finding.error)}.`,
            zh: `合法的 ${finding.request} 请求被拒绝了，错误是 ${quoted(finding.error)}。`,
          };
    case 'missing-error':
      return {
        en: `The last reply, to a "${finding.request}" request, should have been the error ${finding.error}.`,
        zh: `最后得到响应的 ${finding.request} 请求本应返回错误 ${finding.error}。`,
      };
    case 'unstable-route':
      return {
        en: `The key ${finding.key} went to partition ${finding.other}, and later to ${finding.partition}. Its records would lose their order.`,
        zh: `key ${finding.key} 先被分到分区 ${finding.other}，后来又被分到分区 ${finding.partition}，它的消息会乱序。`,
      };
    case 'route-range':
      return {
        en: `The key ${finding.key} went to partition ${finding.partition}. It must be from 0 to ${finding.other - 1}.`,
        zh: `key ${finding.key} 被分到了分区 ${finding.partition}，分区号必须在 0 到 ${finding.other - 1} 之间。`,
      };
    case 'unused-partition':
      return {
        en: `None of 200 keys went to partition ${finding.partition}, so its consumer would be idle.`,
        zh: `200 个 key 没有一个分到分区 ${finding.partition}，它的消费者会一直空闲。`,
      };
    case 'reused-generation':
      return {
        en: `A join got generation ${finding.generation}, after an earlier one had got ${finding.earlier}. That cannot fence the earlier consumer.`,
        zh: `之前已经分配过 generation ${finding.earlier}，这次 join 却得到了 ${finding.generation}，无法隔离旧的消费者。`,
      };
    case 'wrong-committed': {
      const isUnset = finding.expected.every((offset) => offset === -1);
      return {
        en: `The committed offset is ${finding.offset}, but it must be ${finding.expected.join(' or ')}.${isUnset ? ` Nothing was committed for that group and partition. ${REAL_FILES.en}` : ''}`,
        zh: `已提交的 offset 是 ${finding.offset}，正确的值是 ${finding.expected.join(' 或 ')}。${isUnset ? `这个组没有为该分区提交过 offset。${REAL_FILES.zh}` : ''}`,
      };
    }
    default: {
      const { en, zh } = costWords(finding.kind, finding.actual);
      return {
        en: `A limit was exceeded${names && ` for ${names}`}. ${en}.`,
        zh: `${names && `${names} `}超出限制。${zh}。`,
      };
    }
  }
}
