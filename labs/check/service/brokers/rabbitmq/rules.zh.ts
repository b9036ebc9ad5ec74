/** `rules.ts` in Chinese. */
import { ATOMIC, IDEMPOTENT, LONGER, type RuleZh } from '../rules.zh.ts';
import type { RULES } from './rules.ts';

const AWAIT_CONFIRM =
  '每条消息都要等到 confirm 之后，再向调用方返回成功或 ack 输入消息。收到 basic.nack 或信道关闭时，重新发送或向上报告失败。';
const CONFIRMS = `开启发布确认（publisher confirms）。${AWAIT_CONFIRM}`;
const DEAD_LETTERS =
  '声明队列时加上 x-dead-letter-exchange，并给该交换机绑定一个持久化队列。队列已存在时请改用 policy，因为用不同的参数重新声明会报 PRECONDITION_FAILED。mqlab 看不到 policy，这种情况下请加上 --dead-letter-queue NAME。';
const SETTLE = '遇到临时错误时，用 basic.nack 让消息重新入队，或者不确认直接退出。无法处理的消息应拒绝并转入死信队列。';
const RETURNS = '发送时设置 mandatory=true，并把 basic.return 视为失败。它会先于这条消息的 confirm 到达。';
const BAD_MESSAGE = '只针对这一条消息捕获异常，拒绝它且不重新入队，让它进入死信交换机。';

export const RULES_ZH: Readonly<Record<keyof typeof RULES, RuleZh>> = {
  'automatic-ack': [
    '消费者使用了自动确认，RabbitMQ 一发出消息就把它删除，此时业务还没开始处理。',
    '关闭自动确认，处理完消息后再发送 basic.ack。',
  ],
  'early-ack': ['消息还没处理完就被确认了。', '处理完消息后再发送 basic.ack。如果停机打断了处理，就不要确认。'],
  'multiple-ack': [
    '一次 multiple=true 的确认，把前面还没处理完的消息也一并确认了。',
    '逐条确认消息，使用 multiple=false。',
  ],
  'skipped-redelivery': [
    '服务没有处理重新投递的消息就确认了它。redelivered 标志和内存里的 id，都不能说明业务已经处理完。',
    `像对待普通消息一样处理重新投递的消息。${ATOMIC}`,
  ],
  rejected: [
    '服务拒绝了消息且没有重新入队，队列又没有死信交换机，RabbitMQ 因此丢弃了它。',
    `遇到连接断开这类临时错误时，应当重试或重新入队。只拒绝永远无法处理的消息，并把它保存到死信队列。${DEAD_LETTERS}`,
  ],
  'no-dead-letter-route': [
    '队列的死信交换机不存在，或者没有匹配该 routing key 的绑定，RabbitMQ 因此丢弃了消息。',
    '声明这个交换机，并绑定一个持久化队列。除非队列设置了 x-dead-letter-routing-key，死信会保留原来的 routing key。如果它们是在别处声明的，请用 --dead-letter-queue 指明该队列。',
  ],
  'delivery-limit': [
    '消息达到仲裁队列的投递次数上限后被丢弃，而队列没有死信交换机。从 RabbitMQ 4.0 起，该上限默认为 20。',
    DEAD_LETTERS,
  ],
  expired: ['消息还没处理就被 RabbitMQ 移除了，通常是因为 TTL 或队列长度限制，而队列没有死信交换机。', DEAD_LETTERS],
  'temporary-queue': [
    '队列是排他的或自动删除的，消费者一断开，RabbitMQ 就会连同消息一起删除它。',
    '声明一个有固定名称的持久化队列，不要设置 exclusive 或 auto-delete。如果业务允许漏掉消息，请加上 --expect at-most-once。',
  ],
  purged: ['服务会清空或删除自己的队列，例如在每次启动时。', '只声明队列即可。要修改参数，请使用 policy 或新建队列。'],
  'transient-queue': [
    '队列没有持久化，RabbitMQ 重启后会连同消息一起消失。',
    '把队列声明为 durable。已有的队列需要先删除，或者换一个名称。',
  ],
  'transient-message': [
    '服务发送的是非持久化消息。即使经典队列本身是持久化的，RabbitMQ 重启后也会丢弃这些消息。',
    '发送持久化消息（delivery mode 2）。',
  ],
  'no-confirms': ['服务发送消息时没有开启发布确认，所以 RabbitMQ 没有保存消息时，它无从得知。', CONFIRMS],
  'ignored-confirm': [
    '服务开启了发布确认，却没等到成功的 confirm 就继续了。它没有等待，或者没有检查结果。',
    AWAIT_CONFIRM,
  ],
  'not-mandatory': [
    '消息无法路由到任何队列时，RabbitMQ 会丢弃它，但仍然返回 confirm。不设置 mandatory，发送方就不会知道。',
    `${RETURNS}如果有备份交换机保存这类消息，或者它们本来就不需要消费者，请加上 --faults=-unroutable。`,
  ],
  'ignored-return': [
    'RabbitMQ 退回了消息，服务却当作发送成功。被退回的消息同样会收到 confirm。',
    '把 basic.return 视为失败。它会先于这条消息的 confirm 到达。',
  ],
  'no-recovery': [
    '连接或信道已经关闭，服务却在没有可用连接的情况下继续运行。',
    `连接或信道关闭后，要重新建立并恢复消费，或者直接退出，让服务被重新拉起。${LONGER}`,
  ],
  'stale-ack': [
    '服务发送了一个当前信道上不存在的 delivery tag，RabbitMQ 因此关闭了该信道。每个 tag 只能使用一次，而且只在投递它的信道上有效。',
    '每条消息只确认一次，并且使用投递它的那个信道。如果该信道已关闭，就什么都不要发，RabbitMQ 会重新投递。',
  ],
  'reused-tag': [
    '信道关闭时服务还持有未确认的消息，之后很可能在新信道上确认了它们。同一个 delivery tag 在新信道上对应的是另一条消息，而那条消息还没开始处理。',
    '只在投递消息的那个信道上确认。如果该信道已关闭，就什么都不要发，RabbitMQ 会重新投递。',
  ],
  'ignored-cancel': [
    'RabbitMQ 取消了消费者，服务保持着连接，却不再消费。',
    `收到 basic.cancel 后，重新声明队列并消费，或者直接退出，让服务被重新拉起。${LONGER}`,
  ],
  'never-settled': [
    '服务既没有确认也没有拒绝这条消息。只要信道不关闭，RabbitMQ 就不会重新投递，它还会一直占用一个 prefetch 名额。',
    `每条代码路径都要给出答复：处理完或发现重复时发送 basic.ack，失败时发送 basic.nack。${LONGER}`,
  ],
  'overtaken-redelivery': [
    '后面的消息比前面的消息先回到队列，于是先被重新投递。',
    '把 prefetch 设为 1。或者停机时不要逐条重新入队，直接关闭 channel，未确认的消息会按原顺序回到队列。',
  ],
  'requeue-loop': ['服务把一条每次都会失败的消息重新入队，RabbitMQ 立即再次投递，如此无限循环。', BAD_MESSAGE],

  'key-reused': [
    '两条不同的消息用了同一个幂等键，第二条因此被忽略。',
    '用消息的 id 生成幂等键。delivery tag 在每个信道上都从 1 开始，不能用作幂等键。',
  ],
  'dead-lettered': [
    '这条消息本身没有问题，相关的调用也没有失败，却进了死信队列。',
    '只有确实无法处理的消息才转入死信队列。遇到停机、重新投递或其他消息失败时，应照常处理或重新入队。',
  ],
  'unread-topic': [
    '消息被转到了一个服务并不消费的队列，该队列也不会把它送回来。',
    '给该队列设置 TTL，并配置一个能路由回原队列的死信交换机。如果它是死信队列，请用 --dead-letter-queue 指明。',
  ],
  'poison-batch': ['服务在丢弃坏消息时，把正常的消息也一起丢掉了。', BAD_MESSAGE],
  'gave-up': ['重试次数用完时故障还没结束，服务没有处理完这条消息就确认了它。', SETTLE],
  'gave-up-interrupted': [
    '停机打断了重试，服务随后把这条消息当作处理成功并确认了它。',
    '重试被打断时，不要确认这条消息。',
  ],
  'unawaited-failure': [
    '有一次调用失败了，服务没有处理完这条消息就确认了它。要么异常被吞掉了，要么没有等待调用结果。',
    `等待调用结果，成功后才确认。${SETTLE}`,
  ],
  'failed-fallback': [
    '处理失败后，服务尝试把消息转存到别处，例如重试队列。这次写入没有成功，服务却确认了原消息。',
    '等这次写入成功，或者等到副本的 confirm 之后，再确认原消息。',
  ],
  skipped: ['服务没有处理这条消息就确认了它。', '只确认已处理的消息，其余的重新入队。'],
  'no-reconnect': [
    '到下游的连接断开后，服务吞掉了异常，也没有重连。直到重启之前，后面的消息同样被跳过。',
    '连接出错后重连并重试这条消息，或者不确认直接退出。',
  ],
  'retry-conflict': [
    '数据库和 RabbitMQ 是分别写入的。第一次写库已经成功，重试时因唯一键冲突而失败，始终没有走到发送这一步。',
    '把“记录已存在”视为成功，并照常发送。或者把事件写入本地消息表（outbox），和业务数据放在同一个事务里。',
  ],
  'stored-unsent': [
    'RabbitMQ 没有收到消息，服务也没有从数据库补发。要么转发任务过早放弃了这条记录，要么根本没有转发任务。',
    '收到 RabbitMQ 的 confirm 之后，才能把本地消息表（outbox）的记录标记为已发送或删除。如果还没有这张表，请和业务数据在同一个事务里写入。',
  ],
  'dual-write': [
    '数据库和 RabbitMQ 是分别写入的，只有一边写成功了。',
    '把事件写入本地消息表（outbox），和业务数据放在同一个事务里，收到 confirm 后再删除。注意这种方案可能重复发送。',
  ],
  'unawaited-relay': [
    '还没收到 RabbitMQ 的 confirm，转发任务就把事件当作已发送。',
    '等待并检查 confirm，然后才能把事件标记为已发送或删除。',
  ],
  'unflushed-shutdown': [
    '服务退出时，已经接收的消息还没有收到 confirm。',
    '停机时先停止接收消息，再等待所有未返回的 confirm。',
  ],
  'early-acknowledgement': ['服务已向调用方返回成功，却没有保存这条消息。RabbitMQ 没收到时，也就无法补发。', CONFIRMS],
  republished: [
    '第一次发送的 confirm 没有到达，或者没有被记录，服务于是又发送了一次。',
    '向 RabbitMQ 发送消息只能保证至少一次。请在消费端按 id 去重，并用 --expect at-least-once 来检查。',
  ],
  'no-transaction': [
    '发送和确认是两个步骤，消息重新投递后又产生了一次输出。',
    'RabbitMQ 无法让这两步成为原子操作。请在下游消费端按 id 去重，并加上 --expect NAME=at-least-once。',
  ],
  'repeated-after-commit': [
    '服务已处理完并 ack 了这条消息，之后没有新的投递，却又处理了一遍。',
    '消息处理完后，把它从所有缓冲区和重试列表中移除。',
  ],
  'needless-redelivery': [
    '消息已处理成功，也没有发生任何故障，却又回到了队列。',
    '处理完成后，在投递这条消息的 channel 上 ack。处理耗时较长时，要保证心跳不中断。',
  ],
  'uncommitted-on-shutdown': [
    '服务处理完消息后，没有 ack 就停机了，下一个实例又处理了一遍。',
    '收到 SIGTERM 后，先取消消费者，等正在运行的处理函数结束并 ack，再关闭 channel。',
  ],
  'two-instances': ['两个实例同时处理了这条消息，第二次写入没有被拒绝。', ATOMIC],
  redelivered: ['RabbitMQ 没有收到确认，于是重新投递了消息，而处理逻辑不是幂等的。', IDEMPOTENT],
  'overtaken-produce': [
    '后面的消息已经保存，前面的消息才被重新发送。',
    '有先后要求的消息，要等前一条的 confirm 到达后再发送下一条。',
  ],
  'late-retry': [
    '失败的消息重新入队或等待重试期间，后面的消息先被处理了。',
    '原地重试。如果要重新入队，请把 prefetch 设为 1。',
  ],
  'concurrent-instances': [
    '两个实例竞争消费同一个队列，同时处理了其中的消息。',
    '声明队列时加上 x-single-active-consumer。需要扩容时，按 key 把消息路由到多个这样的队列。',
  ],
  'concurrent-handler': ['同一个队列的消息被并发处理。', '把 prefetch 设为 1，或者处理完一条再开始下一条。'],
  poison: ['这条消息每次投递都会让服务失败。', BAD_MESSAGE],
  'crash-loop': [
    '这条消息每次投递都会让服务失败，服务始终无法越过它。',
    '把已经处理过的消息视为成功。反复失败的消息应拒绝并转入死信队列。',
  ],
  'orphaned-lock': [
    '服务一直在尝试这条消息，调用也都成功，却始终没有处理业务。它可能在等上一次被中断时遗留的锁或占位记录。',
    '给锁设置过期时间。如果已经设置了，请把 --stuck-timeout 调得比它大，或者在检查时缩短它。',
  ],
  'stopped-producer': [
    '故障结束后，服务仍在运行，却不再发送消息。',
    `信道或连接因出错而不可用时，要重新创建，或者直接退出，让服务被重新拉起。${LONGER}`,
  ],
  sequential: ['服务同时处理的消息太少。', '调大 prefetch，并发处理消息，并逐条确认。'],
};
