/** The text of a replayed session, in each language. */
import type { Language } from '@mqlab/reports/language/languages.ts';
import { phrasesOf } from '@mqlab/reports/story/phrases.ts';
import type { Finding } from '../../kit/checkers/finding.ts';
import { CONTROLLER, type Command } from './plan.ts';
import type { Session } from './session.ts';

const en = {
  command: commandText,
  end: 'end',
  counts: (counts: Session['judgement']['counts']) => [
    `${counts.sent} orders sent, ${counts.acknowledged} acknowledged, ${counts.refused} rejected, ${counts.paid} paid`,
    `${counts.lost} lost, ${counts.doubled} duplicated, ${counts.overtaken} out of order`,
  ],
  finding: ({ story }: Finding) => story,
  more: (count: number) => `and ${count} more`,
  history: 'history',
};

const zh: typeof en = {
  command: chineseCommandText,
  end: '结束',
  counts: (counts) => [
    `发送 ${counts.sent} 个订单，确认 ${counts.acknowledged} 个，拒绝 ${counts.refused} 个，扣款 ${counts.paid} 个`,
    `丢失 ${counts.lost} 个，重复 ${counts.doubled} 个，乱序 ${counts.overtaken} 个`,
  ],
  finding: ({ name, values, story }) =>
    phrasesOf('zh').outcomes[name]?.replaceAll('{it}', `消息“${values.join('、')}”`) ?? story,
  more: (count) => `另有 ${count} 项`,
  history: '历史记录',
};

export const REPLAY_WORDS: Readonly<Record<Language, typeof en>> = { en, zh };

function nameOf(who: string): string {
  if (who === String(CONTROLLER)) return 'the controller';
  if (who === 'producer') return 'the producer';
  return who.startsWith('c') ? `consumer ${who.slice(1)}` : `broker ${who}`;
}

function commandText(command: Command): string {
  switch (command.do) {
    case 'send': {
      const orders = `${command.count} ${command.count === 1 ? 'order' : 'orders'}`;
      return `send ${orders}${command.key === null ? '' : ` with key ${JSON.stringify(command.key)}`}`;
    }
    case 'stream':
      return command.everyMs === 0 ? 'stop sending orders' : `send an order every ${command.everyMs} ms`;
    case 'set':
      return `set ${command.name} to ${command.value}`;
    case 'kill':
    case 'start':
    case 'pause':
    case 'resume':
      return `${command.do} ${nameOf(command.who)}`;
    case 'cut':
      return `disconnect ${nameOf(command.who)}`;
    case 'join':
      return `reconnect ${nameOf(command.who)}`;
    case 'power-off':
      return `cut the power to ${nameOf(command.who)}`;
    case 'fill-disk':
      return `fill the disk of ${nameOf(command.who)}`;
    case 'free-disk':
      return `free disk space on ${nameOf(command.who)}`;
    case 'lose-answer':
      return 'drop the next Produce response';
  }
}

const CHINESE_ACTIONS = {
  kill: '杀掉进程',
  start: '启动',
  pause: '暂停',
  resume: '恢复运行',
  cut: '断网',
  join: '恢复网络',
  'power-off': '断电',
  'fill-disk': '写满磁盘',
  'free-disk': '清理磁盘',
};

function chineseNameOf(who: string): string {
  if (who === String(CONTROLLER)) return 'controller';
  if (who === 'producer') return '生产者';
  return who.startsWith('c') ? `消费者 ${who.slice(1)}` : `broker ${who}`;
}

function chineseCommandText(command: Command): string {
  switch (command.do) {
    case 'send':
      return `发送 ${command.count} 个订单${command.key === null ? '' : `，key 为 ${JSON.stringify(command.key)}`}`;
    case 'stream':
      return command.everyMs === 0 ? '停止发送订单' : `每 ${command.everyMs} ms 发送一个订单`;
    case 'set':
      return `把 ${command.name} 设为 ${command.value}`;
    case 'lose-answer':
      return '丢弃下一个 Produce 响应';
    default:
      return `${chineseNameOf(command.who)}：${CHINESE_ACTIONS[command.do]}`;
  }
}
