/** The Chinese sentences for what happens in RabbitMQ. */
import { placeOf } from '../../phrases/faults.zh.ts';
import type { Departure, Phrase } from '../../phrases/parts.ts';
import { spaced as t } from '../../phrases/spaced.ts';
import { all } from '../../phrases/zh.ts';
import type { EN } from './story.en.ts';

function departureOf(reason: Exclude<Departure, 'requeued'>, ids: string, queue: string): Phrase {
  const place = queue.startsWith('交换机 ') ? t`绑定到${queue}的持久化队列` : queue;
  const phrases: Record<typeof reason, Phrase> = {
    unacknowledged: [t`信道已关闭，RabbitMQ 把未确认的${ids}放回了队列。`, '重新入队'],
    rejected: [t`${queue}没有死信交换机，RabbitMQ 丢弃了${ids}。`, '丢弃'],
    'no-dead-letter-route': [t`${queue}的死信交换机路由不到任何队列，RabbitMQ 丢弃了${ids}。`, '丢弃'],
    expired: [t`${ids}在${queue}中过期。`, '过期'],
    'delivery-limit': [t`${ids}达到${queue}的投递次数上限，被移出队列。`, '达到投递上限'],
    overflow: [t`${queue}达到长度上限，${ids}被挤出队列。`, '队列已满'],
    removed: [t`RabbitMQ 把${ids}移出了${queue}。`, '移出队列'],
    'no-queue': [t`发布${ids}时，${queue}不存在。`, '队列不存在'],
    deleted: [t`RabbitMQ 删除了${queue}，${ids}还在里面。`, '队列被删除'],
    purged: [t`服务清空或删除了${queue}，${ids}还在里面。`, '队列被清空'],
    'transient-queue': [t`重启后，${queue}连同其中的${ids}一起消失了。`, '队列消失'],
    'transient-message': [t`重启后，${place}里已经没有${ids}了。`, '消息消失'],
  };
  return phrases[reason];
}

export const ZH: typeof EN = {
  stored: (ids, queue) => [t`${all(ids)}被再次发布到${placeOf(queue)}。`, '消息重复发布'],
  delivered: (who, ids, queue, isRedelivered) => [
    t`${who}从${placeOf(queue)}收到${all(ids)}${isRedelivered ? '，消息带有 redelivered 标记' : ''}。`,
    t`${isRedelivered ? '重新投递' : '投递'}${ids.join('、')}`,
  ],
  acknowledged: (who, ids, by) =>
    ({
      ack: [t`${who}确认了${all(ids)}。`, t`确认${ids.join('、')}`],
      multiple: [t`${who}用 multiple=true 确认了后面的一条消息，${all(ids)}也随之被确认。`, '批量确认'],
      auto: [t`${who}用的是自动确认，RabbitMQ 投递后立即删除了${all(ids)}。`, '自动确认'],
      reject: [t`${who}拒绝了${all(ids)}，且不要求重新入队。`, t`拒绝${ids.join('、')}`],
    })[by] as Phrase,
  requeued: (who, ids) => [t`${who}拒绝了${all(ids)}，要求重新入队。`, '重新入队'],
  moved: (ids, queue, reason, to) => {
    if (to.length === 0) return departureOf(reason, all(ids), placeOf(queue));
    const why = reason === 'rejected' ? '' : departureOf(reason, all(ids), placeOf(queue))[0];
    return [t`${why}RabbitMQ 把${why ? '它' : all(ids)}作为死信转到了${all(to.map(placeOf))}。`, '转为死信'];
  },
  published: (who, ids, to, outcome) => [
    t`${who}把${all(ids)}发布到${placeOf(to)}（${outcome === undefined ? '没有收到确认' : outcome ? `结果：${outcome}` : '未开启发布确认'}）。`,
    t`发布${ids.join('、')}`,
  ],
};
