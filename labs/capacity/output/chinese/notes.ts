/** The warnings and the assumptions of the model. */
import type { Messages } from './translator.ts';

export const NOTES: Messages = {
  'The topic {*}': '该主题{0}',
  'Topic {w} {*}': '主题{0}{1}',
  'Topic {w} (and {n} more) {*}': '主题{0}（另有{1}个类似）{2}',
  'needs {} on average, {n} at peak, and {n} to stay within {n}':
    '平均需要{0}，峰值需要{1}个，要把使用率控制在{3}以内则需要{2}个',
  'A group can use only one per partition': '同一个组里，一个分区只能由一个消费者消费',
  'gets {n} per partition at peak': '峰值时每个分区要写入{0}',
  'The limit is {n} of {n}': '上限是{1}的{0}',
  'has partitions of {n}, which do not fit a disk, so this plan does not hold': '每个分区有{0}，单盘放不下，方案不成立',
  'has partitions of {n}, which exceed {n} of a disk and are hard to balance': '每个分区有{0}，超过单盘的{1}，很难均衡',
  'cannot load {} evenly with a partition count of {n}': '的{1}个分区无法均摊到{0}',
  'Topics {@} cannot load {} evenly with these partition counts': '主题{0}的分区无法均摊到{1}',
  'uses only {n} of the {n} disks': '只用到{1}块盘中的{0}块',
  'Use {n} partitions': '建议设为{0}个分区',
  'Use a multiple of {n}': '分区数建议取{0}的倍数',
  'Adding partitions to an existing topic can reorder the records of a key':
    '给已有主题加分区，同一个 key 的消息可能乱序',
  'A lower retention.bytes can delete records from the old partitions, even unread ones':
    '调低 retention.bytes 会删除旧分区里超出的消息，没消费的也不例外',
  'Lower it only when you no longer need those': '确认这些消息不再需要之后再调',

  'With one replica, a failed broker makes its partitions unavailable and can lose data':
    '只有一个副本时，broker 一挂，它的分区就不可用，还可能丢数据',
  'Tiered storage needs a RemoteStorageManager plugin, which Apache Kafka does not include':
    '分层存储需要 RemoteStorageManager 插件，Apache Kafka 不自带',
  '{n} is burstable': '{0}是突发性能机型',
  'The plan counts only its baseline of {n} of the cores': '这里只按{0}的基准 CPU 性能计算',
  "The volume is at {n} of the provider's largest size, so it can hardly grow":
    '云盘已达最大规格的{0}，几乎没有扩容空间',
  'Even without traffic, the consumers send {n} fetches per second': '即使没有流量，消费者每秒也会发{0}次 fetch 请求',
  'That can take another {n} of the CPU, which the estimate omits': '这可能再占用{0}的 CPU，估算中没有计入',
  'Run --load-test': '请用 --load-test 压测',
  'Memory is too small for the lag: the page cache holds {} of peak writes':
    '内存不足以覆盖消费延迟：页缓存只能容纳{0}的峰值写入',
  'The plan includes {n} of disk reads per broker for the rest': '其余要读磁盘，已按每台{0}计入',
  'The compression ratio is that of {@} ({*})': '压缩比（{1}）来自样本数据，不是你的消息',
  'sizes the disks': '磁盘容量据此计算',
  'The disks fill up at {*}': '压缩比降到{0}时磁盘会写满',
  'Give --compression-ratio, or --measure --input FILE':
    '请用 --compression-ratio 指定，或用 --measure --input FILE 实测',
  'The CPU time for compressed batches is not included': '没有计入处理压缩批次的 CPU 开销',
  'Name the codec with --compression': '请用 --compression 指定压缩算法',
  'retention.bytes cuts the retention from {} to {}': 'retention.bytes 会把保留时间从{0}缩短到{1}',
  'retention.bytes cuts the retention of {w} from {} to {}': 'retention.bytes 会把{0}的保留时间从{1}缩短到{2}',
  'that of {n} more': '另有{0}个主题也会缩短',
  'An outage of {} exceeds the retention, so consumers lose records': '消费中断{0}就超过了保留时间，消息会在消费前过期',
  'One partition accepted less than the {n} that the plan assumes': '实测的单分区吞吐低于假设的{0}',
  'Measure from a machine near the brokers, or lower --partition-throughput':
    '请在靠近 broker 的机器上重测，或调低 --partition-throughput',
  'With more than {n} brokers, consider larger brokers, tiered storage or several clusters':
    'broker 超过{0}台，建议换更大的机型、用分层存储或拆分集群',

  'Values and prices: {@}': '规格和价格来源：{0}',
  'Values and prices: {*}, {n}': '规格和价格来源：{0}，{1}',
  'Assumed machine: {@}': '假设的机型：{0}',
  'Assumed machine: {n} ({*})': '假设的机型：{0}（{1}）',
  'Amazon MSK standard brokers': 'Amazon MSK 标准版',
  'Amazon MSK Express brokers': 'Amazon MSK Express',
  'Self-managed on Amazon EC2': 'Amazon EC2 自建',
  'Self-managed on Google Compute Engine': 'Google Compute Engine 自建',
  'Self-managed on Azure virtual machines': 'Azure 虚拟机自建',
  'on-demand prices in {n}': '{0}按需计费',
  'pay-as-you-go prices in East US': 'East US 按需计费',
  'Change it with --provider or --instance': '可用 --provider 或 --instance 更换',
  'Assumed from {@}: {*}': '未指定的参数参照{0}：{1}',
  'at most {n} partition replicas per broker': '单台最多{0}个分区副本',
  "Boot disks and the controllers' disks are not priced": '费用不含系统盘和 controller 的磁盘',
  'The hardware that you left open is the cheapest that fits': '未指定的硬件按够用且最便宜的选',
  '--optimize lists the alternatives': '加 --optimize 可列出备选方案',
  'Assumed AWS prices per GiB': '每 GiB 单价参照 AWS',
  'Assumed list prices per GiB': '每 GiB 单价参照目录价',
  'Set yours with --instances': '实际价格请用 --instances 指定',
  'The prices for {@} are yours': '{0}使用你提供的价格',
  'Any cost of {} is that of {@}': '{0}的费用仍按{1}计算',
  'Assumed for CPU': '估算 CPU 时假设',
  'no keys': '消息不带 key',
  'no keys in {n} of {n} topics': '{1}个主题中有{0}个不带 key',
  'This plan is outside the validated range ({n} Kafka brokers, {n} links)':
    '本方案超出了实测验证的范围（{0}台 Kafka broker，带宽{1}）',
  'This plan is within the validated range ({n} Kafka brokers, {n} links)':
    '本方案在实测验证的范围内（{0}台 Kafka broker，带宽{1}）',
  'more brokers': 'broker 更多',
  'faster links': '带宽更高',
  '{} as the bottleneck': '瓶颈在{0}',
  zones: '多可用区',
  'Run --load-test before you buy': '采购前请用 --load-test 压测',
};
