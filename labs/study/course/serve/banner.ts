/** What the server prints at startup: who does what at this stage, and commands to try. */

import { called } from '@mqlab/core/cli/kit/called.ts';
import { killCommand } from '@mqlab/core/cli/kit/kill-command.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Lang } from '../../exercises/text.ts';
import { SINCE } from '../host/stages.ts';
import type { Message } from './messages.ts';
import type { CourseServer, ServeOptions } from './server.ts';

const OFFSETS = { since: SINCE.groups, en: 'committed offsets', zh: '已提交的 offset' };
const PARTS: readonly (Message & { readonly since: number })[] = [
  { since: 1, en: 'records', zh: '存储消息' },
  { since: SINCE.log, en: 'recovery', zh: '崩溃恢复' },
  { since: SINCE.fsync, en: 'fsync', zh: 'fsync' },
  { since: SINCE.groupCommit, en: 'group commit', zh: '组提交' },
  { since: SINCE.retention, en: 'retention', zh: '清理旧数据' },
  { since: SINCE.idempotence, en: 'deduplication', zh: '去重' },
  { since: SINCE.partitions, en: 'partitions', zh: '多分区' },
  OFFSETS,
];

export function bannerOf(server: CourseServer, { stage, retention }: ServeOptions, lang: Lang): string {
  const { disk, program, topic = 'orders' } = server;
  const address = addressText(server.address);
  const text = (en: string, zh: string): string => ({ en, zh })[lang];
  const list = (parts: readonly Message[]): string => parts.map((part) => part[lang]).join(text(', ', '、'));
  const yours = list(PARTS.filter(({ since }) => since <= stage));
  const missing = list(PARTS.filter((part) => part.since > stage && part !== OFFSETS));
  const ours = list([
    { en: 'the Kafka protocol, topics, producer ids, rebalances', zh: 'Kafka 协议、topic 元数据、生产者 ID、再平衡' },
    ...(stage < OFFSETS.since ? [OFFSETS] : []),
  ]);
  const count = retention.toLocaleString('en-US');
  const isSingle = stage < SINCE.partitions;
  const perf = `--bootstrap-server ${address} --topic ${isSingle ? topic : 'perf'} --num-records 100000`;
  const lines = [
    text(
      `Serving your stage ${stage} program as one node: pid ${program.pid}.`,
      `正在以单节点运行你第 ${stage} 关的程序：pid ${program.pid}。`,
    ),
    text(`  Yours:     ${yours}`, `  你负责：${yours}`),
    text(`  mqlab's:   ${ours}`, `  mqlab 负责：${ours}`),
    missing !== '' && text(`  Not yet:   ${missing}`, `  尚未实现：${missing}`),
    isSingle && text('  Limit:     one topic with one partition', '  限制：只能有一个单分区的 topic'),
    stage >= SINCE.retention &&
      text(
        `  Retention: at least the newest ${count} records per partition`,
        `  保留：每个分区至少保留最新的 ${count} 条消息`,
      ),
    text(`  Your disk: ${disk}`, `  你的磁盘：${disk}`),
    '',
    text('Try these in another terminal:', '在另一个终端里试试：'),
    `  echo hello | kcat -b ${address} -t ${topic} -P`,
    `  kcat -b ${address} -t ${topic} -C -e`,
    `  ${called(`perf produce ${perf} --record-size 100`)}`,
    `  ${called(`perf consume ${perf}`)}`,
    '',
    text(
      `If you kill your program (${killCommand(program.pid, 'SIGKILL')}), mqlab restarts it. Press Ctrl-C to stop.`,
      `强杀程序（${killCommand(program.pid, 'SIGKILL')}）后，mqlab 会重启它。按 Ctrl-C 停止服务。`,
    ),
  ];
  return lines.filter((line) => line !== false).join('\n');
}
