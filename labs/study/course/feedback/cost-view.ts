/** Where a cost came from. A limit is exceeded by many similar steps, so their totals say more than a story. */
import type { Failure } from '../grade/run.ts';
import type { Happening } from '../sim/timeline.ts';
import type { Words } from './finding-words.ts';
import { isFault } from './story.ts';

const SOURCES_SHOWN = 6;

const number = (value: number): string => value.toLocaleString('en-US');
const isRequest = (step: Happening): boolean => step.kind === 'call' && step.reply === undefined;

/** Returns undefined if the failure is better told as a story. */
export function totalsOf({ kind, timeline }: Failure): Words[] | undefined {
  const since = (isStart: (step: Happening) => boolean) => timeline.slice(timeline.findLastIndex(isStart) + 1);
  switch (kind) {
    case 'fsyncs':
      return totals(timeline, 'produce', 'fsync');
    case 'disk-bytes':
    case 'files':
    case 'appended-bytes':
      return totals(timeline, 'produce', 'append', 'delete');
    case 'recovery-bytes':
      return totals(since(isFault), 'read');
    case 'fetch-bytes':
      return totals(since(isRequest), 'read');
    case 'sent-bytes':
      return totals(timeline, 'produce', 'message');
    default:
      return undefined;
  }
}

const SENTENCES = {
  produce: (_, count, size) => ({
    en: `Produce requests: ${count}, with ${size} bytes of records.`,
    zh: `produce 请求：${count} 个，消息共 ${size} 字节。`,
  }),
  fsync: (file, count) => ({ en: `Fsyncs of "${file}": ${count}.`, zh: `对 ${file} 执行 fsync：${count} 次。` }),
  delete: (file, count) => ({ en: `Deletions of "${file}": ${count}.`, zh: `删除 ${file}：${count} 次。` }),
  append: (file, count, size) => ({
    en: `Appends to "${file}": ${count}, with ${size} bytes.`,
    zh: `向 ${file} 追加：${count} 次，共 ${size} 字节。`,
  }),
  read: (file, count, size) => ({
    en: `Reads of "${file}": ${count}, with ${size} bytes.`,
    zh: `读取 ${file}：${count} 次，共 ${size} 字节。`,
  }),
  message: (link, count, size) => ({
    en: `Messages ${link}: ${count}, with ${size} bytes.`,
    zh: `节点间消息 ${link}：${count} 条，共 ${size} 字节。`,
  }),
} satisfies Record<string, (source: string, count: string, size: string) => Words>;

function totals(timeline: readonly Happening[], ...kinds: (keyof typeof SENTENCES)[]): Words[] {
  return kinds.flatMap((kind) => {
    const sums = new Map<string, { source: string; count: number; bytes: number }>();
    for (const step of timeline.filter((each) => each.kind === kind)) {
      const name = 'file' in step ? step.file : step.kind === 'message' ? `${step.from} -> ${step.node}` : '';
      const pattern = 'file' in step ? name.replace(/\d+/g, '*') : name;
      const { source = name, count = 0, bytes = 0 } = sums.get(pattern) ?? {};
      sums.set(pattern, { source: source === name ? name : pattern, count: count + 1, bytes: bytes + bytesOf(step) });
    }
    return [...sums.values()]
      .sort((a, b) => b.bytes - a.bytes || b.count - a.count)
      .slice(0, SOURCES_SHOWN)
      .map(({ source, count, bytes }) => SENTENCES[kind](source, number(count), number(bytes)));
  });
}

function bytesOf(step: Happening): number {
  if (step.kind === 'produce') return Buffer.byteLength(step.request.records.join(''));
  return step.kind === 'message' ? JSON.stringify(step.body).length : 'bytes' in step ? step.bytes : 0;
}
