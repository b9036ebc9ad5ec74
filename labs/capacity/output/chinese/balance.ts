/** The fullest broker of a running cluster, and its remedies. */
import type { Messages } from './translator.ts';

export const BALANCE: Messages = {
  'Broker {n} is down': 'broker {0}已宕机',
  'Brokers {@} are down': 'broker {0}已宕机',
  'The broker is over its limit': '这台 broker 已超过上限',
  'The fullest of {} is over its limit': '{0}中，负载最高的一台已超过上限',
  'Broker {@} is the fullest: {*}': 'broker {0}负载最高：{1}',
  'Log directory {@} of broker {n} is the fullest: {*}': 'broker {1}的日志目录{0}最满：{2}',
  '{} is at {n} and grows to {n}': '{0}现在用了{1}，会涨到{2}',
  'against {n} with an even spread': '分布均匀时为{0}',
  'Also over the limit: broker[s] {@}': 'broker {0}也超过了上限',
  'Fullest broker': '单台最高',

  'Elect the preferred leaders, which copies no data: {@}': '做一次优先副本选举即可，不用迁移数据：{0}',
  'Reorder the replicas of {} to spread the leaders, which copies no data':
    '调整{0}的副本顺序，把 leader 分散开即可，不用迁移数据',
  'Add {n} broker[s]': '请增加{0}台 broker',
  'Add {n} broker[s], then move {} ({})': '请增加{0}台 broker，再迁移{1}（{2}）',
  'Move {} ({}) to other brokers': '请把{0}（{1}）迁到其他 broker',
  'Move {} ({}) to other log directories': '请把{0}（{1}）迁到其他日志目录',
  'That takes about {} at a throttle of {@}/s': '限流{1}/s，约需{0}',
  'if --network and --disk-throughput are as assumed': '前提是 --network 和 --disk-throughput 的假设值符合实际',
  'No throttle fits beside this load': '当前负载下，剩余带宽不够一次迁完',
  'Move a few partitions at a time, when the traffic is lower': '请在低峰期分批迁移',
  'Then {} is at {n} on the fullest broker': '完成后，单台{0}使用率最高为{1}',
  'An even spread would fit without them, but the search found no such assignment':
    '如果能分布均匀就不用加机器，但没有搜索到这样的方案',
  'New partitions do not take over existing records': '已有的消息不会迁到新分区',
  'You need no more brokers': '不用加机器',
  '--out writes the reassignment and its commands': '加 --out 可生成重分配方案和命令',
  'To find the leaders or replicas to move, use --bootstrap-server instead of --prometheus':
    '要知道该迁哪些 leader 或副本，请把 --prometheus 换成 --bootstrap-server',
  'Restart or replace what is down before you move replicas': '请先恢复或替换宕机的 broker，再迁移副本',
  'It counts toward the tolerated failure': '这次宕机已计入可容忍的故障',
  'A reassignment is in progress, so old and new replicas both count': '分区正在重分配，新旧副本都已计入',
  'Run this again when it is complete': '请在完成后重新评估',
  'The search found no reassignment that brings every broker within its limits':
    '没有找到能让每台 broker 都不超限的重分配方案',
  'Partition {w} alone puts {} at {n}': '仅{0}这一个分区就要占{1}的{2}',
  'Neither moving replicas nor adding brokers helps': '迁移副本和加机器都解决不了',
  'Spread its records over more partitions, or use larger disks or a shorter retention':
    '请把它的消息打散到更多分区，或者换更大的磁盘、缩短保留时间',
  'Spread its records over more partitions, or use larger brokers': '请把它的消息打散到更多分区，或者换更高配的机器',
  'The following alternatives assume an even spread': '以下备选方案都以分布均匀为前提',

  'The plan assumes an even spread over the brokers': '按各 broker 负载均匀估算',
  'Broker {@} has {n} of the data': 'broker {0}存了{1}的数据',
  'Broker {@} has {n} of the ingress': 'broker {0}承担了{1}的写入',
  'Use {n} to judge the fullest broker': '用{0}可按负载最高的 broker 评估',
  'The plan assumes an even spread of the data, because the metrics have no log sizes':
    '指标里没有日志大小，按数据分布均匀估算',
  "Each broker's disk size is its logs plus its free space": '每台 broker 的磁盘容量按它的日志加剩余空间计算',
  'Log directory {@} of broker {n} is offline': 'broker {1}的日志目录{0}已离线',
};
